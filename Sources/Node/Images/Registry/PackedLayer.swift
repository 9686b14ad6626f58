import Bytes
import Compression
import Crypto
import Synchronization
import System

/// What the files of a layer become for a registry: a tar archive, compressed with gzip.
///
/// The archive is never stored, so a push needs neither disk space nor much memory. It is made once to learn its digest,
/// and again if the registry lacks it.
struct PackedLayer: Sendable {
  /// Writes the tar archive, the same each time. Blocks.
  typealias Source = @Sendable (@escaping Workspace.Sink) throws -> Void

  /// Almost as small as the usual level, 6, in about half the time.
  private static let level: Int32 = 4

  /// Of the tar archive.
  var contentDigest: String
  var digest: String
  var size: Int

  private final class Sum {
    private var digest: Digest? = Digest()
    private(set) var count = 0

    func add(_ bytes: UnsafeRawBufferPointer) {
      digest?.update(bytes.assumingMemoryBound(to: UInt8.self))
      count += bytes.count
    }

    func finish() -> String { "sha256:" + Hex.encode(digest.take()?.finish() ?? []) }
  }

  private final class Flag: Sendable { let isSet = Atomic(false) }

  static func measure(_ source: @escaping Source) async throws(ImageError) -> PackedLayer {
    let cancellation = Flag()
    do {
      return try await withTaskCancellationHandler {
        try await Thread.attempt(name: "image-pack") {
          let (content, packed) = (Sum(), Sum())
          try write(source, noting: content.add) { bytes in
            packed.add(bytes)
            return !cancellation.isSet.load(ordering: .relaxed)
          }
          return PackedLayer(contentDigest: content.finish(), digest: packed.finish(), size: packed.count)
        }
      } onCancel: {
        cancellation.isSet.store(true, ordering: .relaxed)
      }
    } catch {
      throw Task.isCancelled ? .cancelled : ImageError(.unavailable, "cannot pack a layer: \(error)")
    }
  }

  /// Writes the compressed archive. Blocks.
  ///
  /// - Parameter note: sees the bytes before they are compressed.
  static func write(
    _ source: Source, noting note: @escaping (UnsafeRawBufferPointer) -> Void = { _ in },
    to sink: @escaping Workspace.Sink
  ) throws {
    let compressor = GzipCompressor(level: level)
    try source { bytes in
      note(bytes)
      return compressor.compress(bytes, to: sink)
    }
    guard compressor.finish(to: sink) else { throw ImageError.cancelled }
  }
}
