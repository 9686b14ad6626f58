import Sodium

func isValidSignature(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool {
  signature.count == 64 && publicKey.count == 32
    && crypto_sign_ed25519_verify_detached(signature, message, UInt64(message.count), publicKey) == 0
}
