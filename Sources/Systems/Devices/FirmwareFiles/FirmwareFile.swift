import Bytes
import Crypto
import Flash
import JSON
import Update

public struct FirmwareFileError: Error, Sendable, Equatable, CustomStringConvertible {
  public var description: String

  public init(_ description: String) { self.description = description }
  init(_ error: FirmwareError) { description = "\(error.reason)" }
}

/// An MCUboot image, an `.akfw` bundle or a delta. A device takes the bytes of each as they are.
public struct FirmwareFile: Sendable {
  public enum Format: String, Sendable { case image, bundle, delta }

  public static let bytesMax = DeltaHeader.imageBytesMax

  public let bytes: [UInt8]
  public let format: Format
  /// For a delta: what it says of its result.
  public let image: FirmwareImage
  /// Of a delta.
  public let base: (digest: [UInt8], version: FirmwareVersion)?

  /// Checks structure, checksum and digest, but not who has signed it. Takes time in proportion to the size.
  public init(_ bytes: [UInt8]) throws(FirmwareFileError) {
    guard bytes.count <= Self.bytesMax else { throw FirmwareFileError("firmware has at most \(Self.bytesMax) bytes") }
    self.bytes = bytes
    format = bytes.starts(with: DeltaHeader.magic) ? .delta : FirmwareBundle.begins(bytes) ? .bundle : .image
    let content = format == .bundle ? try Self.content(ofBundle: bytes) : bytes
    do {
      let header = format == .delta ? try DeltaHeader(bytes) : nil
      base = header.map { ($0.baseDigest, $0.baseVersion) }
      if let header { image = try header.target(in: bytes) } else { image = try FirmwareImage(content) }
    } catch {
      throw FirmwareFileError(error)
    }
  }

  public var version: FirmwareVersion { image.release.version }
  /// What a device that runs the image describes as `firmware.sha256`; not the digest of the file.
  public var digest: [UInt8] { image.release.digest }
  public var securityCounter: UInt32 { image.release.securityCounter }

  /// The board that the image names.
  public var board: String? {
    image.board.isEmpty
      ? nil : String(decoding: image.board.prefix(64).map { (0x21..<0x7F).contains($0) ? $0 : 0x3F }, as: UTF8.self)
  }

  /// The image without bundle and padding; `nil` for a delta.
  public var imageBytes: [UInt8]? {
    format == .delta
      ? nil : Array(bytes.dropFirst(format == .bundle ? FirmwareBundle.headerSize : 0).prefix(image.size))
  }

  /// Whether `key` has signed the image, and the bundle if it is one.
  public func isSigned(by key: PublicKey) -> Bool {
    guard let raw = try? key.firmwareKey() else { return false }
    guard image.isSigned(byOneOf: [raw], { signature, digest, _ in key.verifies(signature, of: digest) }) else {
      return false
    }
    let signed = FirmwareBundle.signedOffset
    return format != .bundle || key.verifies(bytes[6..<signed], of: bytes[signed...])
  }

  public var json: JSON {
    var object: JSONObject = [
      "format": .string(format.rawValue), "size": .integer(Int64(bytes.count)), "version": .string("\(version)"),
      "sha256": .string(Hex.encode(digest)), "securityCounter": .integer(Int64(securityCounter)),
      "imageSize": .integer(Int64(image.size)), "headerSize": .integer(Int64(image.headerSize)),
      "signedBy": .array(image.signatures.map { .string(Hex.encode($0.keyHash)) }),
    ]
    object["board"] = board.map(JSON.string)
    object["base"] = base.map { ["version": .string("\($0.version)"), "sha256": .string(Hex.encode($0.digest))] }
    return .object(object)
  }

  // MARK: Writing

  /// Makes a signed image out of code that was linked to run `headerSize` bytes into the primary slot.
  ///
  /// - Parameter board: by default the one that the code describes, if it does.
  public static func sign(
    code: [UInt8], version: FirmwareVersion, securityCounter: UInt32? = nil, headerSize: Int = FirmwareImage.headerSize,
    board: String? = nil, key: PrivateKey
  ) throws(FirmwareFileError) -> FirmwareFile {
    guard (32...65_535).contains(headerSize) else {
      throw FirmwareFileError("the header size is \(headerSize); accepted: 32 to 65535")
    }
    let publicKey = try key.publicKey.firmwareKey()
    let described = try BoardDescription(in: code)?.name
    if let board, let described, board != described {
      throw FirmwareFileError("the code was built for the board \(described), not \(board)")
    }
    let name = Array((board ?? described ?? "").utf8)
    let file = try FirmwareFile(
      FirmwareImage.make(
        code: code, version: version, securityCounter: securityCounter, headerSize: headerSize, board: name
      ) {
        digest in (try? key.sign(digest)).map { (publicKey, $0) }
      })
    guard !file.image.signatures.isEmpty else { throw FirmwareFileError("the key cannot sign") }
    return file
  }

  /// The image as an `.akfw`.
  public func bundled(key: PrivateKey) throws(FirmwareFileError) -> FirmwareFile {
    guard let imageBytes else { throw FirmwareFileError("a delta cannot be put into a bundle") }
    _ = try key.publicKey.firmwareKey()
    var signed: [UInt8] = []
    signed.append(little: UInt32(imageBytes.count))
    signed.append(little: crc32(imageBytes))
    signed += imageBytes
    let signature: [UInt8]
    do { signature = try key.sign(signed) } catch { throw FirmwareFileError("the key cannot sign: \(error)") }
    return try FirmwareFile(FirmwareBundle.magic + [1, 0] + signature + signed)
  }

  private static func content(ofBundle bytes: [UInt8]) throws(FirmwareFileError) -> [UInt8] {
    guard bytes.count >= FirmwareBundle.headerSize else { throw FirmwareFileError("the bundle is truncated") }
    let (format, size) = (bytes.little(2, at: 4), bytes.little(4, at: FirmwareBundle.signedOffset))
    guard format == 1 else { throw FirmwareFileError("the bundle has format \(format); accepted: 1") }
    let content = Array(bytes[FirmwareBundle.headerSize...])
    guard size == content.count else {
      throw FirmwareFileError("the bundle announces an image of \(size) bytes, and has \(content.count)")
    }
    guard crc32(content) == bytes.little(4, at: FirmwareBundle.signedOffset + 4) else {
      throw FirmwareFileError("the bundle does not match its CRC-32")
    }
    return content
  }
}

extension PublicKey {
  /// The 32 bytes that a device keeps.
  public func firmwareKey() throws(FirmwareFileError) -> [UInt8] {
    guard case .ed25519(let bytes)? = try? components() else {
      throw FirmwareFileError("the key is of type \(algorithm); accepted: Ed25519")
    }
    return bytes
  }
}

extension FirmwareVersion: LosslessStringConvertible {
  /// `MAJOR[.MINOR[.REVISION]][+BUILD]`, as imgtool accepts it.
  public init?(_ text: String) {
    let halves = text.split(separator: "+", omittingEmptySubsequences: false)
    let parts = halves[0].split(separator: ".", omittingEmptySubsequences: false)
    let all = parts + ["0", "0"]
    guard halves.count <= 2, parts.count <= 3, !text.contains("-"), let major = UInt8(all[0]),
      let minor = UInt8(all[1]),
      let revision = UInt16(all[2]), let build = halves.count == 2 ? UInt32(halves[1]) : 0
    else { return nil }
    self.init(major, minor, revision, build: build)
  }

  public var description: String { String(decoding: text, as: UTF8.self) }
}
