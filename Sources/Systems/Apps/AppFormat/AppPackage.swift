import Packages
import Bytes

/// An app and its files in one package: `.akpkg`, a gzip-compressed tar archive.
public struct AppPackage: Sendable, Equatable {
  /// `app.wasm`.
  public var module: [UInt8]
  /// `manifest.json`, as it is written.
  public var manifest: [UInt8]
  /// `model.tflite`.
  public var model: [UInt8]?
  /// `icon_32.bmp`.
  public var icon: [UInt8]?
  public var signatures: [PackageSignature]

  public init(
    module: [UInt8], manifest: [UInt8], model: [UInt8]? = nil, icon: [UInt8]? = nil, signatures: [PackageSignature] = []
  ) {
    self.module = module
    self.manifest = manifest
    self.model = model
    self.icon = icon
    self.signatures = signatures
  }

  /// Default size limit of the unpacked archive.
  public static let unpackedBytesMax = 4 << 20
  /// Size limit of the unpacked archive with the largest modules that a node can be configured to accept.
  public static let largeBytesMax = 68 << 20

  /// Reads a package. Members with other names are skipped; sizes are checked, contents are not.
  public init(_ bytes: [UInt8], unpackedBytesMax: Int = Self.unpackedBytesMax) throws(AppFormatError) {
    let archive = try Gzip.unpack(bytes, outputMax: unpackedBytesMax)
    let members: [Tar.Member]
    do throws(ArchiveError) { members = try Tar.read(archive) } catch {
      throw .archive(error.reason, offset: error.offset)
    }
    func member(_ name: String) -> [UInt8]? { members.first { $0.name == name }?.contents }
    guard let module = member("app.wasm") else { throw .missingMember("app.wasm") }
    guard let manifest = member("manifest.json") else { throw .missingMember("manifest.json") }
    guard manifest.count <= AppManifest.packageBytesMax else {
      throw .manifestTooLarge(bytes: manifest.count, bytesMax: AppManifest.packageBytesMax)
    }
    self.init(module: module, manifest: manifest, model: member("model.tflite"), icon: member("icon_32.bmp"))
    for algorithm in SignatureAlgorithm.allCases {
      guard let bytes = member(algorithm.memberName) else { continue }
      guard bytes.count == algorithm.length else {
        throw .archive("\(algorithm.memberName) has \(bytes.count) bytes; expected \(algorithm.length)", offset: 0)
      }
      signatures.append(PackageSignature(algorithm: algorithm, bytes: bytes))
    }
  }

  /// The packed file. Equal packages give equal bytes.
  public func packed(unpackedBytesMax: Int = Self.unpackedBytesMax) throws(AppFormatError) -> [UInt8] {
    guard manifest.count <= AppManifest.packageBytesMax else {
      throw .manifestTooLarge(bytes: manifest.count, bytesMax: AppManifest.packageBytesMax)
    }
    var members = [
      Tar.Member(name: "manifest.json", contents: manifest), Tar.Member(name: "app.wasm", contents: module),
    ]
    if let model { members.append(Tar.Member(name: "model.tflite", contents: model)) }
    if let icon { members.append(Tar.Member(name: "icon_32.bmp", contents: icon)) }
    for signature in signatures {
      members.append(Tar.Member(name: signature.algorithm.memberName, contents: signature.bytes))
    }
    let archive = Tar.write(members)
    guard archive.count <= unpackedBytesMax else {
      throw .tooLarge(bytes: archive.count, bytesMax: unpackedBytesMax)
    }
    return Gzip.pack(archive)
  }

  /// The signed bytes: `manifest.json`, `app.wasm` and `model.tflite`, concatenated.
  public var signedBytes: [UInt8] { manifest + module + (model ?? []) }

  /// SHA-256 over ``signedBytes``.
  public var digest: [UInt8] { SHA256.digest(signedBytes) }
}
