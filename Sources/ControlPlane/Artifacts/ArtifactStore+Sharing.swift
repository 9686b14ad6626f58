import Bytes
import Crypto
import Glibc
import System

/// A service that has artifacts, which the nodes of a cluster share.
public protocol ArtifactKeeper: Sendable {
  var artifacts: ArtifactStore { get }
}

/// Between the stores of several nodes, an artifact is named by its owner's folder and its digest.
extension ArtifactStore {
  public static func name(of digest: String, owner: String) -> String { "\(folderName(owner))/\(digest)" }

  /// Asks ``source`` for an artifact that is not here.
  public nonisolated func obtain(_ digest: String, owner: String) async throws {
    guard Self.isDigest(digest), path(of: digest, owner: owner) == nil else { return }
    try await source.withLock { $0 }?(digest, owner)
  }

  /// Of all owners.
  public var names: [String] {
    ((try? Files.names(in: root)) ?? []).flatMap { folder in
      ((try? Files.names(in: "\(root)/\(folder)")) ?? []).filter(Self.isDigest).map { "\(folder)/\($0)" }
    }
  }

  /// `nil` if there is no such artifact.
  public nonisolated func path(named name: String) -> String? {
    Self.parts(of: name) != nil && Files.exists("\(root)/\(name)") ? "\(root)/\(name)" : nil
  }

  public func remove(named name: String) { if let path = path(named: name) { unlink(path) } }

  /// Adds an artifact of another store, if its bytes have the digest in its name.
  ///
  /// - Parameter next: `nil` at the end.
  public func add(named name: String, _ next: @Sendable () async throws -> [UInt8]?) async throws {
    guard let (owner, digest) = Self.parts(of: name) else { throw ArtifactError.noArtifact(name) }
    // Among the uploads, where it expires if the daemon dies.
    let (folder, partial) = ("\(root)/\(owner)", "\(root)/\(owner)/uploads/\(Hex.encode(SecureRandom.bytes(16)))")
    try Files.makeDirectories(folder + "/uploads", mode: 0o700)
    let file = try FileDescriptor.open(partial, O_WRONLY | O_CREAT | O_EXCL, mode: 0o600)
    defer { unlink(partial) }
    var hash = Digest()
    var size = 0
    while let piece = try await next() {
      size += piece.count
      guard size <= limits.artifactBytesMax else {
        throw ArtifactError.tooLarge(bytes: size, bytesMax: limits.artifactBytesMax)
      }
      hash.update(piece)
      try file.writeAll(piece)
    }
    let received = Hex.encode(hash.finish())
    guard received == digest else { throw ArtifactError.digestMismatch(received) }
    guard fdatasync(file.raw) == 0, rename(partial, "\(root)/\(name)") == 0 else {
      throw SystemError("write", partial, errno: errno)
    }
    try Files.sync(directory: folder)
    if limits.evicts { evict(in: folder, keeping: digest) }
  }

  private static func parts(of name: String) -> (owner: String, digest: String)? {
    let parts = name.split(separator: "/", omittingEmptySubsequences: false).map(String.init)
    return parts.count == 2 && isHex(parts[0], 32) && isDigest(parts[1]) ? (parts[0], parts[1]) : nil
  }
}
