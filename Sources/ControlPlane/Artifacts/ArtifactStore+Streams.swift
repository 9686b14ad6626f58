import Bytes
import Crypto
import Glibc
import System

extension ArtifactStore {
  private static let pieceBytes = 256 << 10

  /// Makes an artifact of a stream, such as the body of a request.
  public nonisolated func store(
    _ stream: some AsyncSequence<[UInt8], any Error> & Sendable, owner: String, digest: String? = nil
  ) async throws -> StoredArtifact {
    let upload = try await begin(owner: owner, digest: digest)
    do {
      try await write(upload.id, owner: owner, offset: 0, stream: stream)
      return try await commit(upload.id, owner: owner)
    } catch {
      try? await abort(upload.id, owner: owner)
      throw error
    }
  }

  /// - Returns: the total number of bytes received.
  @discardableResult
  public nonisolated func write(
    _ id: String, owner: String, offset: Int, stream: some AsyncSequence<[UInt8], any Error> & Sendable
  ) async throws -> Int {
    var (offset, piece) = (offset, [UInt8]())
    var received = offset
    for try await bytes in stream {
      if piece.isEmpty { piece = bytes } else { piece += bytes }
      guard piece.count >= Self.pieceBytes else { continue }
      received = try await write(id, owner: owner, offset: offset, piece)
      offset += piece.count
      piece.removeAll(keepingCapacity: true)
    }
    guard !piece.isEmpty else { return received }
    return try await write(id, owner: owner, offset: offset, piece)
  }

  /// Reads a file piece by piece. Blocks.
  public static func read(
    _ path: String, _ take: (ArraySlice<UInt8>) throws(SystemError) -> Void
  ) throws(SystemError) {
    let file = try FileDescriptor.open(path)
    var piece = [UInt8](repeating: 0, count: 1 << 20)
    while true {
      let count = piece.withUnsafeMutableBytes { Glibc.read(file.raw, $0.baseAddress, $0.count) }
      if count < 0, errno == EINTR { continue }
      guard count >= 0 else { throw SystemError("read", path, errno: errno) }
      guard count > 0 else { return }
      try take(piece[..<count])
    }
  }

  /// Adds the artifacts of the store in one folder to that in another, and checks their digests. Blocks.
  ///
  /// - Returns: their number.
  public static func copy(_ source: String, to target: String) throws(ArtifactError) -> Int {
    var count = 0
    do throws(SystemError) {
      for owner in try Files.names(in: source) where Files.isDirectory("\(source)/\(owner)") {
        for digest in try Files.names(in: "\(source)/\(owner)") where isDigest(digest) {
          try Files.makeDirectories("\(target)/\(owner)", mode: 0o700)
          try copy("\(source)/\(owner)/\(digest)", to: "\(target)/\(owner)/\(digest)", digest: digest)
          try Files.sync(directory: "\(target)/\(owner)")
          count += 1
        }
      }
    } catch {
      throw .storage(error)
    }
    return count
  }

  private static func copy(_ source: String, to target: String, digest: String) throws(SystemError) {
    let partial = target + ".partial"
    defer { unlink(partial) }
    let file = try FileDescriptor.open(partial, O_WRONLY | O_CREAT | O_TRUNC, mode: 0o600)
    var hash: Digest? = Digest()
    try read(source) { (piece) throws(SystemError) in
      hash?.update(piece)
      try file.writeAll(piece)
    }
    guard Hex.encode(hash.take()?.finish() ?? []) == digest else { throw SystemError("verify", source, errno: EIO) }
    guard fdatasync(file.raw) == 0, rename(partial, target) == 0 else {
      throw SystemError("write", target, errno: errno)
    }
  }
}
