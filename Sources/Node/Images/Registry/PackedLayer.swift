import Bytes
import Compression
import Crypto
import Synchronization
import System

/// The digests and size of a layer as a registry stores it: a tar archive, compressed with gzip.
///
/// The archive is never stored, so a push needs neither disk space nor much memory. It is made once to learn its digest,
/// and again if the registry lacks it.
struct PackedLayer: Sendable {
  /// Writes the tar archive. It blocks, and must write the same bytes each time.
  typealias Source = @Sendable (@escaping Workspace.Sink) throws -> Void

  /// The gzip level. Its output is almost as small as that of the default level, 6, in about half the time.
  private static let level: Int32 = 4

  /// The digest of the uncompressed tar archive.
  var contentDigest: String
  /// The digest of the compressed archive.
  var digest: String
  var size: Int

  private final class CountingDigest {
    private var digest: Digest? = Digest()
    private(set) var count = 0

    func add(_ bytes: UnsafeRawBufferPointer) {
      digest?.update(bytes.assumingMemoryBound(to: UInt8.self))
      count += bytes.count
    }

    func finish() -> String { "sha256:" + Hex.encode(digest.take()?.finish() ?? []) }
  }

  private final class Flag: Sendable { let isSet = Atomic(false) }

  /// Packs a layer without storing it, to compute its digests and size.
  static func measure(_ source: @escaping Source) async throws(ImageError) -> PackedLayer {
    let cancellation = Flag()
    do {
      return try await withTaskCancellationHandler {
        try await Thread.attempt(name: "image-pack") {
          let content = CountingDigest()
          let packed = CountingDigest()
          try write(source, observing: content.add) { bytes in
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

  /// Writes the compressed archive to `sink`. It blocks.
  ///
  /// - Parameter onUncompressed: Receives the bytes before they are compressed.
  static func write(
    _ source: Source, observing onUncompressed: @escaping (UnsafeRawBufferPointer) -> Void = { _ in },
    to sink: @escaping Workspace.Sink
  ) throws {
    let compressor = GzipCompressor(level: level)
    try source { bytes in
      onUncompressed(bytes)
      return compressor.compress(bytes, to: sink)
    }
    guard compressor.finish(to: sink) else { throw ImageError.cancelled }
  }
}
