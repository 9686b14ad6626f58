import Signing
import Packages
import Crypto

/// Reads a host package as a stream, and returns nothing that was not signed with a trusted key.
///
/// A package is a tar archive: `manifest.json`, its signatures (`sig.ed25519`, `sig.rsa2048`), then the files in the
/// manifest's order.
public struct HostPackageReader: ~Copyable {
  public enum Output: Sendable {
    /// The signature is valid. With the exact bytes of the manifest, whose SHA-256 identifies the release.
    case opened(HostManifest, bytes: [UInt8])
    case begin(HostManifest.File)
    /// Content of the current file. It is verified only at the end of the file.
    case bytes(ArraySlice<UInt8>)
    /// The current file is complete and matches its digest.
    case end(HostManifest.File)
  }

  private enum Place {
    case header
    case member(name: String, size: Int)
    case file(HostManifest.File, left: Int)
    case padding(Int)
    case end
  }

  /// A signature covers these bytes, followed by the exact bytes of the manifest. The prefix keeps signatures of apps
  /// from being valid for a host.
  static let signedPrefix = Array("aether-host 1\n".utf8)

  private let trust: TrustedKeys
  private var place = Place.header
  /// Received bytes that are not processed yet: part of a small file, or nothing.
  private var waiting: [UInt8] = []
  private var offset = 0
  private var manifestBytes: [UInt8]?
  private var signatures: [PackageSignature] = []
  private var digest: Digest?
  private var filesRead = 0

  /// Set once its signature has been verified.
  public private(set) var manifest: HostManifest?

  /// - Parameter trust: the keys whose signatures are accepted.
  public init(_ trust: TrustedKeys) {
    var trust = trust
    trust.requiresSignature = true
    self.trust = trust
  }

  /// Processes the next bytes of the package.
  public mutating func take(
    _ bytes: [UInt8], _ hand: (Output) throws(HostPackageError) -> Void
  ) throws(HostPackageError) {
    waiting += bytes
    var used = 0
    while try step(&used, hand) {}
    waiting.removeFirst(used)
    offset += used
  }

  /// - Throws: ``HostPackageError/truncated`` if the package is incomplete.
  public func finish() throws(HostPackageError) {
    guard case .end = place else { throw .truncated }
  }

  /// - Returns: false when it needs more bytes.
  private mutating func step(
    _ used: inout Int, _ hand: (Output) throws(HostPackageError) -> Void
  ) throws(HostPackageError) -> Bool {
    let available = waiting.count - used
    switch place {
    case .header:
      guard available >= Tar.blockSize else { return false }
      let header = try header(waiting[used..<used + Tar.blockSize], at: offset + used)
      used += Tar.blockSize
      try enter(header, hand)
    case .member(let name, let size):
      guard available >= size else { return false }
      try take(member: name, Array(waiting[used..<used + size]))
      used += size
      place = .padding(Tar.padding(after: size))
    case .file(let file, let left):
      let count = min(left, available)
      if count > 0 {
        let bytes = waiting[used..<used + count]
        digest?.update(bytes)
        try hand(.bytes(bytes))
        used += count
      }
      place = .file(file, left: left - count)
      guard left == count else { return false }
      guard digest.take()?.finish() == file.sha256 else { throw .digest(path: file.path) }
      filesRead += 1
      try hand(.end(file))
      place = .padding(Tar.padding(after: file.size))
    case .padding(let left):
      let count = min(left, available)
      used += count
      place = left == count ? .header : .padding(left - count)
      return left == count
    case .end:
      guard waiting[used...].allSatisfy({ $0 == 0 }) else {
        throw .layout("there is data after the end of the archive")
      }
      used = waiting.count
      return false
    }
    return true
  }

  private func header(_ block: ArraySlice<UInt8>, at offset: Int) throws(HostPackageError) -> Tar.Header? {
    do throws(ArchiveError) { return try Tar.Header(block, at: offset, allowsFolders: true) } catch {
      throw .archive(error)
    }
  }

  /// Starts the next member according to its header; `nil`: end of the archive.
  private mutating func enter(
    _ header: Tar.Header?, _ hand: (Output) throws(HostPackageError) -> Void
  ) throws(HostPackageError) {
    guard let header else {
      guard let manifest, filesRead == manifest.files.count else { throw .truncated }
      place = .end
      return
    }
    guard header.isFile else { throw .layout("\(header.name) is not a regular file") }
    if manifestBytes == nil {
      guard header.name == HostManifest.memberName, header.size <= HostManifest.bytesMax else {
        throw .layout("the first file is not \(HostManifest.memberName) with at most \(HostManifest.bytesMax) bytes")
      }
      place = .member(name: header.name, size: header.size)
      return
    }
    if manifest == nil {
      if let algorithm = SignatureAlgorithm.allCases.first(where: { $0.memberName == header.name }) {
        guard header.size == algorithm.length, !signatures.contains(where: { $0.algorithm == algorithm }) else {
          throw .layout("\(header.name) has \(header.size) bytes, or is a duplicate")
        }
        place = .member(name: header.name, size: header.size)
        return
      }
      try open(hand)
    }
    guard let manifest, filesRead < manifest.files.count else { throw .layout("\(header.name) is not in the manifest") }
    let file = manifest.files[filesRead]
    guard header.name == file.path, header.size == file.size else {
      throw .layout("found \(header.name) with \(header.size) bytes instead of \(file.path) with \(file.size)")
    }
    digest = Digest(.sha256)
    try hand(.begin(file))
    place = .file(file, left: file.size)
  }

  private mutating func take(member name: String, _ bytes: [UInt8]) throws(HostPackageError) {
    guard manifestBytes != nil else {
      manifestBytes = bytes
      return
    }
    for algorithm in SignatureAlgorithm.allCases where algorithm.memberName == name {
      signatures.append(PackageSignature(algorithm: algorithm, bytes: bytes))
    }
  }

  /// The manifest and its signatures are complete: verifies them before anything in the manifest is used.
  private mutating func open(_ hand: (Output) throws(HostPackageError) -> Void) throws(HostPackageError) {
    let bytes = manifestBytes ?? []
    do throws(SigningError) {
      _ = try trust.verify(signatures, of: Self.signedPrefix + bytes)
    } catch {
      throw .trust(error)
    }
    let manifest = try HostManifest(json: bytes)
    self.manifest = manifest
    try hand(.opened(manifest, bytes: bytes))
  }
}
