import Archive
import Bytes
import Compression
import Crypto
import Synchronization
import System

extension Digest {
  /// The digest as images write it.
  fileprivate consuming func text() -> String { "sha256:" + Hex.encode(finish()) }
}

/// The uncompressed bytes of a ``DecodingStream``, on the thread that reads them.
final class ContentReader {
  private let pipe: BytePipe
  private var digest: Digest? = Digest()

  init(_ pipe: BytePipe) { self.pipe = pipe }

  /// The next bytes, valid until the following call; `nil` at the end.
  func next() -> UnsafeRawBufferPointer? {
    guard let bytes = pipe.read() else { return nil }
    digest?.update(bytes.assumingMemoryBound(to: UInt8.self))
    return bytes
  }

  /// For contents whose digest nobody needs.
  func stopHashing() { digest = nil }

  /// Reads what is left. Returns the digest of all bytes; empty after ``stopHashing()``.
  func finish() -> String {
    while next() != nil {}
    return digest.take()?.text() ?? ""
  }
}

/// Takes a layer or an archive as it arrives, compressed or not, and gives its contents to a reader on another thread:
/// one processor decompresses while another writes files. Calls block while the reader is behind.
final class DecodingStream<Output: Sendable> {
  typealias Read = @Sendable (ContentReader) throws(ImageError) -> Output

  private final class Outcome: Sendable {
    let value = Mutex<Result<Output, ImageError>?>(nil)
  }

  private static var unsupported: [([UInt8], String)] {
    [([0xFD, 0x37, 0x7A, 0x58], "xz"), (Array("BZh".utf8), "bzip2")]
  }

  private let pipe = BytePipe()
  private let outcome = Outcome()
  private var thread: Thread?
  /// The first bytes, until there are enough to tell the format.
  private var start: [UInt8] = []
  private var decompressor: Decompressor?
  private var digest: Digest?
  private let isHashed: Bool
  private let inflationFloor: Int
  private var buffer: UnsafeMutableRawBufferPointer?
  private var filled = 0
  private var contentCount = 0

  /// - Parameters:
  ///   - isHashed: whether ``finish()`` gives the digest of compressed bytes.
  ///   - read: runs on a thread of its own, and may stop before the end.
  init(
    _ name: String, isHashed: Bool, inflationFloor: Int = Limits.inflationFloor, _ read: @escaping Read
  ) throws(ImageError) {
    self.isHashed = isHashed
    self.inflationFloor = inflationFloor
    do throws(SystemError) {
      thread = try Thread(name: name, takesSignals: false) { [pipe, outcome] in
        let reader = ContentReader(pipe)
        do throws(ImageError) {
          let output = try read(reader)
          while pipe.read() != nil {}
          outcome.value.withLock { $0 = .success(output) }
        } catch {
          outcome.value.withLock { $0 = .failure(error) }
          pipe.abandon()
        }
      }
    } catch {
      throw ImageError(error)
    }
  }

  deinit { cancel() }

  func write(_ bytes: UnsafeRawBufferPointer) throws(ImageError) {
    if decompressor != nil { return try decode(bytes) }
    start += bytes
    if start.count >= Decompressor.Format.signatureLength { try begin() }
  }

  private func begin() throws(ImageError) {
    for (signature, name) in Self.unsupported where start.starts(with: signature) {
      throw ImageError(.unsupported, "it is compressed with \(name); accepted: gzip, zstd and none")
    }
    let format = Decompressor.Format(signature: start)
    decompressor = Decompressor(format)
    // Uncompressed bytes are hashed by the reader.
    if isHashed, format != .none { digest = Digest() }
    let first = start
    start = []
    try first.withUnsafeBufferPointer { bytes throws(ImageError) in try decode(UnsafeRawBufferPointer(bytes)) }
  }

  private func decode(_ bytes: UnsafeRawBufferPointer) throws(ImageError) {
    guard let decompressor else { return }
    digest?.update(bytes.assumingMemoryBound(to: UInt8.self))
    var input = bytes
    while true {
      let buffer = try nextBuffer()
      let count: Int
      do throws(Compression.Failure) {
        count = try decompressor.decompress(&input, into: UnsafeMutableRawBufferPointer(rebasing: buffer[filled...]))
      } catch {
        throw ImageError(.refused, "\(error) at offset \(error.offset)")
      }
      contentCount += count
      filled += count
      guard contentCount <= max(inflationFloor, decompressor.offset * Limits.inflationMax) else {
        throw ImageError(
          .refused,
          "more than \(Limits.inflationMax) times larger than its compressed form of \(decompressor.offset) bytes")
      }
      if filled < buffer.count { return }
      passOn()
    }
  }

  private func nextBuffer() throws(ImageError) -> UnsafeMutableRawBufferPointer {
    if let buffer { return buffer }
    buffer = pipe.nextFree()
    if let buffer { return buffer }
    _ = try result()
    throw ImageError(.refused, "there is more data than expected")
  }

  private func passOn() {
    pipe.pass(filled)
    buffer = nil
    filled = 0
  }

  /// Waits for the reader.
  ///
  /// - Returns: its result, and the digest of the bytes as they came; `nil` if they were not compressed.
  func finish() throws(ImageError) -> (output: Output, digest: String?) {
    if decompressor == nil { try begin() }
    guard decompressor?.isComplete == true else { throw ImageError(.refused, "the compressed data ends early") }
    if filled > 0 { passOn() }
    _ = try nextBuffer()
    passOn()
    return (try result(), digest.take()?.text())
  }

  private func result() throws(ImageError) -> Output {
    thread?.join()
    thread = nil
    guard let result = outcome.value.withLock({ $0 }) else { throw .cancelled }
    return try result.get()
  }

  /// Ends the reader, whose result is lost, and waits for it. Does nothing after the end.
  func cancel() {
    guard let thread else { return }
    filled = 0
    if buffer != nil || pipe.nextFree() != nil { passOn() }
    thread.join()
    self.thread = nil
  }
}
