import Bytes
import Checksums
import Crypto

/// A password hash in one of the formats that `htpasswd` writes.
enum PasswordHash {
  case bcrypt(String)
  /// The digest is kept in its text encoding, as it appears in the file.
  case apr1(salt: [UInt8], digest: [UInt8])
  case sha1([UInt8])

  /// The supported formats, for error messages.
  static let accepted = "bcrypt with a cost of 4 to 14 (htpasswd -B), $apr1$ or {SHA}"
  /// The accepted bcrypt costs. The highest takes about a second, and all owners share the threads that hash.
  private static let costs = 4...14
  private static let sha1ByteCount = 20
  private static let apr1SaltLengthMax = 8
  private static let apr1DigestLength = 22
  private static let bcryptSaltLength = 22
  private static let bcryptDigestLength = 31
  /// The Base64 alphabet of crypt(3).
  private static let alphabet = Array("./0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)

  init?(_ text: String) {
    let parts = text.utf8.split(separator: UInt8(ascii: "$"), omittingEmptySubsequences: false).map(Array.init)
    if text.hasPrefix("{SHA}") {
      guard let digest = try? Base64.decode(text.utf8.dropFirst(5)), digest.count == Self.sha1ByteCount else {
        return nil
      }
      self = .sha1(digest)
    } else if text.hasPrefix("$apr1$") {
      guard parts.count == 4, parts[2].count <= Self.apr1SaltLengthMax, parts[3].count == Self.apr1DigestLength else {
        return nil
      }
      self = .apr1(salt: parts[2], digest: parts[3])
    } else {
      // The format is `$2y$COST$`, followed by the salt and the digest.
      guard ["$2a$", "$2b$", "$2y$"].contains(where: text.hasPrefix), parts.count == 4, parts[2].count == 2,
        let cost = Int(String(decoding: parts[2], as: UTF8.self)), Self.costs.contains(cost),
        parts[3].count == Self.bcryptSaltLength + Self.bcryptDigestLength,
        parts[3].allSatisfy(Self.alphabet.contains)
      else { return nil }
      self = .bcrypt(text)
    }
  }

  /// Returns whether this is the hash of `password`. Hashing is slow by design, so do not call it on an event loop.
  func matches(_ password: [UInt8]) -> Bool {
    switch self {
    case .bcrypt(let text):
      // The salt is not compared, because its last character has several spellings.
      let length = Self.bcryptDigestLength
      return constantTimeEqual(
        Array(PasswordCrypt.hash(password, like: text)?.suffix(length) ?? []), Array(text.utf8.suffix(length)))
    case .apr1(let salt, let digest): return constantTimeEqual(Self.hashAPR1(password, salt: salt), digest)
    case .sha1(let digest): return constantTimeEqual(Self.checksum(.sha1, password), digest)
    }
  }

  /// Computes MD5-crypt with Apache's prefix, which libcrypt does not support.
  private static func hashAPR1(_ password: [UInt8], salt: [UInt8]) -> [UInt8] {
    let alternate = checksum(.md5, password + salt + password)
    guard !alternate.isEmpty else { return [] }
    var input = password + Array("$apr1$".utf8) + salt
    input += password.indices.map { alternate[$0 % 16] }
    var bits = password.count
    while bits > 0 {
      input.append(bits & 1 == 1 ? 0 : password[0])
      bits >>= 1
    }
    var digest = checksum(.md5, input)
    for round in 0..<1000 {
      input = round % 2 == 1 ? password : digest
      if round % 3 != 0 { input += salt }
      if round % 7 != 0 { input += password }
      input += round % 2 == 1 ? digest : password
      digest = checksum(.md5, input)
    }
    guard !digest.isEmpty else { return [] }
    // MD5-crypt encodes the bytes of the digest in this order, six bits to a character.
    let groups: [[Int]] = [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]]
    var text: [UInt8] = []
    for group in groups {
      var value = 0
      for index in group { value = value << 8 | Int(digest[index]) }
      for _ in 0...group.count {
        text.append(alphabet[value & 63])
        value >>= 6
      }
    }
    return text
  }

  /// Returns the digest of `bytes`. If OpenSSL's configuration forbids the algorithm, the result is empty and matches
  /// nothing.
  private static func checksum(_ algorithm: Checksum.Algorithm, _ bytes: [UInt8]) -> [UInt8] {
    let checksum = Checksum(algorithm)
    checksum?.update(bytes[...])
    return checksum?.finish() ?? []
  }
}
