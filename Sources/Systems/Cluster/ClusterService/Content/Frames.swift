import Archive
import Bytes
import Crypto
import Glibc
import JSON
import Model
import Synchronization
import System
import TarStreams
import Tunnels

/// Documents and sequences of bytes in a stream between nodes. For one reader.
///
/// A frame is its kind in a byte, its length in four, and its contents. A sequence ends with its SHA-256.
final class Frames: Sendable {
  enum Kind: UInt8 { case document = 1, bytes, end }

  /// The description of an image, with the largest configuration.
  static let bytesMax = 8 << 20
  private static let headerBytes = 5

  let stream: any Tunnel
  private let pending = Mutex<[UInt8]>([])

  init(_ stream: any Tunnel) { self.stream = stream }

  static let broken = APIError(.unavailable, "the transfer between the nodes was interrupted")

  private func write(_ kind: Kind, _ contents: [UInt8]) async throws {
    let length = [24, 16, 8, 0].map { UInt8(truncatingIfNeeded: contents.count >> $0) }
    try await stream.write([kind.rawValue] + length + contents)
  }

  private func read() async throws -> (kind: Kind, contents: [UInt8]) {
    let header = try await take(Self.headerBytes)
    let length = header.dropFirst().reduce(0) { $0 << 8 | Int($1) }
    guard let kind = Kind(rawValue: header[0]), length <= Self.bytesMax else { throw Self.broken }
    return (kind, try await take(length))
  }

  private func take(_ count: Int) async throws -> [UInt8] {
    while pending.withLock({ $0.count < count }) {
      guard let piece = try await stream.read() else { throw Self.broken }
      pending.withLock { $0 += piece }
    }
    return pending.withLock { pending in
      defer { pending.removeFirst(count) }
      return Array(pending[..<count])
    }
  }

  // MARK: Documents

  func send(_ document: JSON) async throws { try await write(.document, document.bytes()) }

  func document() async throws -> JSON {
    guard case (.document, let bytes) = try await read(), let json = try? JSON.parse(bytes) else { throw Self.broken }
    return json
  }

  /// Any number of documents, which together may be larger than a frame.
  func send(list: [JSON]) async throws {
    for document in list { try await send(document) }
    try await send(.null)
  }

  func list(countMax: Int) async throws -> [JSON] {
    var list: [JSON] = []
    while case let document = try await document(), !document.isNull {
      guard list.count < countMax else { throw Self.broken }
      list.append(document)
    }
    return list
  }

  // MARK: Sequences of bytes

  private final class Hash: Sendable {
    private let digest = Mutex<Digest?>(Digest())

    func add(_ bytes: [UInt8]) { digest.withLock { $0?.update(bytes) } }
    func finish() -> [UInt8] { digest.withLock { $0.take()?.finish() ?? [] } }
  }

  /// - Parameter produce: runs on a thread of its own; its sink returns false when the other side is gone.
  func send(bytes produce: @escaping @Sendable (@escaping (UnsafeRawBufferPointer) -> Bool) throws -> Void) async throws
  {
    let hash = Hash()
    try await TarStream.write(produce) { piece in
      hash.add(piece)
      try await self.write(.bytes, piece)
    }
    try await write(.end, hash.finish())
  }

  /// - Returns: a function that gives the pieces of the next sequence, and `nil` once all are known to be intact.
  func pieces() -> @Sendable () async throws -> [UInt8]? {
    let hash = Hash()
    return {
      let (kind, contents) = try await self.read()
      guard kind == .bytes else {
        guard kind == .end, contents == hash.finish() else {
          throw APIError(.unavailable, "the data received from the other node is damaged")
        }
        return nil
      }
      hash.add(contents)
      return contents
    }
  }

  /// Sends the contents of a folder, or a file under its name, as a tar archive.
  func send(archiveOf path: String) async throws {
    try await send { sink in
      guard !Files.isDirectory(path), let slash = path.lastIndex(of: "/") else {
        return try FolderArchive.write(path, to: sink)
      }
      try FolderArchive.write(String(path[slash...].dropFirst()), in: String(path[..<slash]), to: sink)
    }
  }
}
