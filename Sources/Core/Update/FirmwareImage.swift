import Bytes
import Flash

/// Checks an Ed25519 signature.
public typealias SignatureCheck = (_ signature: [UInt8], _ message: [UInt8], _ publicKey: [UInt8]) -> Bool

/// The header and TLVs of an image in MCUboot's format, whose numbers are little-endian:
///
///     header, padded to its size · code · protected TLVs · TLVs
///
/// The digest covers all but the last; signatures are of the digest.
public struct FirmwareImage: Sendable, Equatable {
  public struct Signature: Sendable, Equatable {
    /// See ``FirmwareImage/keyHash(of:)``.
    public var keyHash: [UInt8]
    public var bytes: [UInt8]
  }

  /// The first 32 bytes of an image.
  struct Header {
    static var size: Int { 32 }

    var headerSize: Int
    var codeSize: Int
    var protectedSize: Int
    var version: FirmwareVersion

    init(_ bytes: [UInt8], capacity: Int) throws(FirmwareError) {
      guard bytes.count >= Self.size, bytes.little(4, at: 0) == FirmwareImage.magic else { throw .notAnImage }
      // Flags ask for decryption, decompression or another address.
      guard bytes.little(4, at: 16) == 0 else { throw .unsupported }
      headerSize = Int(bytes.little(2, at: 8))
      protectedSize = Int(bytes.little(2, at: 10))
      guard headerSize >= Self.size, protectedSize <= FirmwareImage.tlvBytesMax else { throw .malformed }
      let code = bytes.little(4, at: 12)
      guard Int64(code) <= Int64(capacity - headerSize - protectedSize - 4) else { throw .tooLarge }
      codeSize = Int(code)
      version = FirmwareVersion(bytes, at: 20)
    }
  }

  private enum Tag: UInt32 {
    case keyHash = 0x01, publicKey = 0x02, sha256 = 0x10, ed25519 = 0x24, dependency = 0x40, securityCounter = 0x50
    /// From the range that MCUboot leaves to vendors.
    case board = 0xAEB0
  }

  public static var magic: UInt32 { 0x96F3_B83D }
  /// The usual size of the header: enough to align a vector table of 256 entries.
  public static var headerSize: Int { 0x400 }
  /// For each of the two areas.
  static var tlvBytesMax: Int { 4096 }
  private static var protectedMagic: UInt32 { 0x6908 }
  private static var plainMagic: UInt32 { 0x6907 }

  /// As the image states it; see ``checkDigest(_:)``.
  public private(set) var release: FirmwareRelease
  /// Where the code begins.
  public let headerSize: Int
  public let codeSize: Int
  /// Including the TLVs.
  public let size: Int
  /// Those by Ed25519 keys.
  public private(set) var signatures: [Signature] = []
  /// The board that it was built for; empty if it does not say.
  public private(set) var board: [UInt8] = []
  private let hashedSize: Int

  /// - Parameter read: gives bytes of the image; it is asked for none beyond `capacity`.
  init(capacity: Int, read: (Range<Int>) throws(FirmwareError) -> [UInt8]) throws(FirmwareError) {
    let header = try Header(try read(0..<min(capacity, Header.size)), capacity: capacity)
    headerSize = header.headerSize
    codeSize = header.codeSize
    hashedSize = headerSize + codeSize + header.protectedSize
    let plainSize = Int(try read(hashedSize..<hashedSize + 4).little(2, at: 2))
    guard plainSize <= Self.tlvBytesMax else { throw .malformed }
    guard plainSize <= capacity - hashedSize else { throw .tooLarge }
    size = hashedSize + plainSize
    release = FirmwareRelease(digest: [], version: header.version, securityCounter: 0)

    if header.protectedSize > 0 {
      for (tag, value) in try Self.entries(try read(headerSize + codeSize..<hashedSize), magic: Self.protectedMagic) {
        guard tag != .dependency else { throw .unsupported }
        if tag == .board { board = value }
        guard tag == .securityCounter else { continue }
        guard value.count == 4 else { throw .malformed }
        release.securityCounter = value.little(4, at: 0)
      }
    }
    var keyHash: [UInt8] = []
    for (tag, value) in try Self.entries(try read(hashedSize..<size), magic: Self.plainMagic) {
      switch tag {
      case .sha256:
        guard value.count == 32, release.digest.isEmpty else { throw .malformed }
        release.digest = value
      case .keyHash: keyHash = value
      case .publicKey: keyHash = SHA256.digest(value)
      case .ed25519: signatures.append(Signature(keyHash: keyHash, bytes: value))
      // Anybody could have added them here.
      case .dependency, .securityCounter, .board: throw .malformed
      }
    }
    guard !release.digest.isEmpty else { throw .unsupported }
  }

  /// Reads an image in memory and checks its digest. Padding may follow it.
  public init(_ bytes: [UInt8]) throws(FirmwareError) {
    do { try self.init(capacity: bytes.count) { Array(bytes[$0]) } } catch {
      throw error == .tooLarge ? .malformed : error
    }
    try checkDigest { Array(bytes[$0]) }
  }

  func checkDigest(_ read: (Range<Int>) throws(FirmwareError) -> [UInt8]) throws(FirmwareError) {
    var hash = SHA256()
    for offset in stride(from: 0, to: hashedSize, by: 1024) {
      hash.update(try read(offset..<min(hashedSize, offset + 1024)))
    }
    guard hash.finish() == release.digest else { throw .wrongDigest }
  }

  /// - Parameter keys: Ed25519, 32 bytes each.
  public func isSigned(byOneOf keys: [[UInt8]], _ verify: SignatureCheck) -> Bool {
    keys.contains { key in
      let hash = Self.keyHash(of: key)
      guard let signature = signatures.first(where: { $0.keyHash == hash }) else { return false }
      return signature.bytes.count == 64 && verify(signature.bytes, release.digest, key)
    }
  }

  /// The SHA-256 of an Ed25519 key in the form SubjectPublicKeyInfo (RFC 8410).
  public static func keyHash(of key: [UInt8]) -> [UInt8] {
    SHA256.digest([0x30, 0x2A, 0x30, 0x05, 0x06, 0x03, 0x2B, 0x65, 0x70, 0x03, 0x21, 0x00] + key)
  }

  /// The known entries of an area: u16 magic, u16 size, and for each entry u16 tag, u16 length, value.
  private static func entries(_ area: [UInt8], magic: UInt32) throws(FirmwareError) -> [(Tag, [UInt8])] {
    guard area.count >= 4, area.little(2, at: 0) == magic, area.little(2, at: 2) == area.count else { throw .malformed }
    var entries: [(Tag, [UInt8])] = []
    var offset = 4
    while offset < area.count {
      guard offset + 4 <= area.count else { throw .malformed }
      let end = offset + 4 + Int(area.little(2, at: offset + 2))
      guard end <= area.count else { throw .malformed }
      if let tag = Tag(rawValue: area.little(2, at: offset)) { entries.append((tag, Array(area[offset + 4..<end]))) }
      offset = end
    }
    return entries
  }

  // MARK: Writing

  /// Makes an image, as `imgtool sign --pad-header` does.
  ///
  /// - Parameters:
  ///   - headerSize: 32 to 65535.
  ///   - sign: gives a key and its signature of the digest; `nil` for an image without one.
  public static func make(
    code: [UInt8], version: FirmwareVersion, securityCounter: UInt32? = nil, headerSize: Int = headerSize,
    board: [UInt8] = [],
    sign: (_ digest: [UInt8]) -> (publicKey: [UInt8], signature: [UInt8])? = { _ in nil }
  ) -> [UInt8] {
    var claims: [(Tag, [UInt8])] = board.isEmpty ? [] : [(.board, board)]
    if let securityCounter {
      var value: [UInt8] = []
      value.append(little: securityCounter)
      claims.insert((.securityCounter, value), at: 0)
    }
    let protected = claims.isEmpty ? [] : area(claims, magic: protectedMagic)
    var image: [UInt8] = []
    image.append(little: magic)
    image.append(little: 0)
    image.append(little: UInt32(headerSize), 2)
    image.append(little: UInt32(protected.count), 2)
    image.append(little: UInt32(code.count))
    image.append(little: 0)
    image += version.bytes
    image.append(little: 0)
    image += [UInt8](repeating: 0xFF, count: headerSize - Header.size)
    image += code
    image += protected
    let digest = SHA256.digest(image)
    var entries = [(Tag.sha256, digest)]
    if let (key, signature) = sign(digest) { entries += [(.keyHash, keyHash(of: key)), (.ed25519, signature)] }
    return image + area(entries, magic: plainMagic)
  }

  private static func area(_ entries: [(Tag, [UInt8])], magic: UInt32) -> [UInt8] {
    var bytes: [UInt8] = []
    bytes.append(little: magic, 2)
    bytes.append(little: UInt32(entries.reduce(4) { $0 + 4 + $1.1.count }), 2)
    for (tag, value) in entries {
      bytes.append(little: tag.rawValue, 2)
      bytes.append(little: UInt32(value.count), 2)
      bytes += value
    }
    return bytes
  }
}
