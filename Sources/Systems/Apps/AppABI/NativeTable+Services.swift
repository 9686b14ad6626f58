import AppFormat

extension NativeTable {
  /// Cryptography, host updates, inference.
  static var services: [NativeFunction] {
    let crypto = Row(family: .crypto, capabilities: [.crypto])
    let update = Row(family: .update, capabilities: [.otaTrigger])
    let ai = Row(family: .ai, capabilities: [.aiInfer], support: .notBuilt)
    return [
      crypto(
        "crypto_sha256", "data[] digest[32]=", lengths: ["data": .message(0...65536)],
        "At most 65,536 bytes, as for all functions here; −EMSGSIZE above."),
      crypto(
        "crypto_hmac_sha256", "key[] data[] digest[32]=",
        lengths: ["key": .valid(1...64), "data": .message(0...65536)], "The key has 1 to 64 bytes."),
      crypto(
        "crypto_aes256_encrypt", "key[32] iv[16] data[] out[~]=", lengths: ["data": .message(0...65536)],
        "CBC without padding; whole blocks of 16 bytes."),
      crypto(
        "crypto_aes256_decrypt", "key[32] iv[16] data[] out[~]=", lengths: ["data": .message(0...65536)],
        "CBC without padding; whole blocks of 16 bytes."),
      crypto(
        "crypto_aes256_ctr", "key[32] counter[16] data[] out[~]=", lengths: ["data": .valid(1...65536)],
        "Any length; the counter block is not updated."),
      crypto("crypto_random", "into[]=", lengths: ["into": .valid(0...65536)], "Random bytes."),
      crypto("crypto_ed25519_keygen", "seed[32]= public[32]=", "Generates a key pair."),
      crypto(
        "crypto_ed25519_sign", "seed[32] message[] signature[64]=", lengths: ["message": .valid(0...65536)], "Signs."),
      crypto("crypto_p256_keygen", "private[32]= public[65]=", "Generates a key pair."),
      crypto(
        "crypto_p256_sign", "private[32] message[] signature[64]=", lengths: ["message": .valid(0...65536)],
        "Signs the message's SHA-256; the signature is r and s."),

      update("ota_check", "url$", "1 if the URL (https only) offers an update for the host, else 0."),
      update("ota_fetch_and_apply", "url$", "Downloads, verifies and stages an update."),
      update(
        "ota_get_state", "", "0 idle, 1 in progress, 2 receiving, 3 validating, 4 installing, 5 complete, 6 error."),
      update("ota_confirm", "", "Confirms the running version."),
      update("ota_rollback", "", "Returns to the previous version."),

      ai("aiinfer_load", "model[]", "Loads a model; returns its handle, 0 to 3."),
      ai("aiinfer_run", "model input[] output[]=", "Runs inference."),
      ai("aiinfer_unload", "model", "Unloads the model."),
    ]
  }
}
