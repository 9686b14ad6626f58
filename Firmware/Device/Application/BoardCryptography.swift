import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import Flash
import Port
import Sodium

/// libsodium, and random bytes from ChaCha20 under a key that no earlier start has had.
///
/// Sendable because there is one thread, and interrupt handlers do not use objects.
final class BoardCryptography: DeviceCryptography, @unchecked Sendable {
  static let shared = BoardCryptography()
  private static var tagSize: Int { 16 }

  private let seed = try? StoredSeed(BoardFlash(), .ofPort)
  private var key: [UInt8] = []
  /// Why its random bytes cannot be relied on.
  private(set) var problem: StaticString?

  private init() { renewKey() }

  /// - Returns: whether the bytes are in flash.
  func provision(_ bytes: [UInt8]) -> Bool {
    guard (try? seed?.add(bytes)) != nil else { return false }
    renewKey()
    return true
  }

  private func renewKey() {
    var noise = [UInt8](repeating: 0, count: 16)
    port_noise(&noise)
    let stored = try? seed?.nextKey()
    key = SHA256.digest(key + (stored ?? []) + noise)
    problem = seed?.isProvisioned == true ? nil : "no seed for random numbers; type: board seed RANDOM_TEXT"
    if stored == nil { problem = "the count of starts cannot be written to flash" }
  }

  /// Each call replaces the key, so that memory does not reveal earlier results.
  func random(_ count: Int) -> [UInt8] {
    var stream = [UInt8](repeating: 0, count: 32 + count)
    crypto_stream_chacha20_ietf(&stream, UInt64(32 + count), [UInt8](repeating: 0, count: 12), key)
    key = Array(stream[..<32])
    return Array(stream[32...])
  }

  func seal(_ message: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8] {
    guard key.count == 32, nonce.count == 12 else { return [] }
    var sealed = [UInt8](repeating: 0, count: message.count + Self.tagSize)
    crypto_aead_chacha20poly1305_ietf_encrypt(
      &sealed, nil, message, UInt64(message.count), context, UInt64(context.count), nil, nonce, key)
    return sealed
  }

  func open(_ sealed: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8]? {
    guard key.count == 32, nonce.count == 12, sealed.count >= Self.tagSize else { return nil }
    var message = [UInt8](repeating: 0, count: sealed.count - Self.tagSize)
    let result = crypto_aead_chacha20poly1305_ietf_decrypt(
      &message, nil, nil, sealed, UInt64(sealed.count), context, UInt64(context.count), nonce, key)
    return result == 0 ? message : nil
  }

  func verifies(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool {
    isValidSignature(signature, of: message, publicKey: publicKey)
  }
}

/// For lwIP's ports, sequence numbers and query identifiers.
@c public func network_random() -> UInt32 { BoardCryptography.shared.random(4).reduce(0) { $0 << 8 | UInt32($1) } }

/// For Swift's hash tables.
@c(arc4random_buf) public func seedHashing(_ bytes: UnsafeMutableRawPointer, _ count: Int) {
  bytes.copyMemory(from: BoardCryptography.shared.random(count), byteCount: count)
}
