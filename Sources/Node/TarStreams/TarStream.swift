import Archive
import Dispatch
import Synchronization
import System

/// Connects the reader and writer of archives, which block, to streams of tasks. Only one piece is in memory at a time.
public enum TarStream {
  /// Runs `produce` on a thread of its own, and gives what it writes to `sink`.
  public static func write(
    _ produce: @escaping @Sendable (@escaping (UnsafeRawBufferPointer) -> Bool) throws -> Void,
    to sink: @escaping @Sendable ([UInt8]) async throws -> Void
  ) async throws {
    try await Thread.attempt(name: "aether-tar") {
      var failure: (any Error)?
      do {
        try produce { bytes in
          let piece = Array(bytes)
          do { try wait { try await sink(piece) } } catch { failure = error }
          return failure == nil
        }
      } catch { throw failure ?? error }
    }
  }

  /// Runs `consume` on a thread of its own, then reads the stream to its end, which may have a checksum.
  ///
  /// - Parameter next: the next bytes; `nil` at the end. It is called by one task at a time.
  public static func read(
    from next: @escaping @Sendable () async throws -> [UInt8]?,
    _ consume: @escaping @Sendable (TarReader) throws -> Void
  ) async throws {
    try await Thread.attempt(name: "aether-tar") {
      var buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 0, alignment: 16)
      defer { buffer.deallocate() }
      var (failure, isAtEnd) = (nil as (any Error)?, false)
      func take() -> UnsafeRawBufferPointer? {
        while !isAtEnd {
          var piece: [UInt8]?
          do { piece = try wait(for: next) } catch { failure = error }
          isAtEnd = piece == nil
          guard let piece, !piece.isEmpty else { continue }
          if piece.count > buffer.count {
            buffer.deallocate()
            buffer = .allocate(byteCount: piece.count, alignment: 16)
          }
          buffer.copyBytes(from: piece)
          return UnsafeRawBufferPointer(rebasing: buffer[..<piece.count])
        }
        return nil
      }
      do { try consume(try TarReader(take)) } catch { throw failure ?? error }
      while take() != nil {}
      if let failure { throw failure }
    }
  }

  /// The same for the body of a request or response.
  public static func read<Body: AsyncSequence & Sendable>(
    _ body: Body, _ consume: @escaping @Sendable (TarReader) throws -> Void
  ) async throws where Body.Element == [UInt8], Body.AsyncIterator: SendableMetatype {
    let pieces = Pieces(body.makeAsyncIterator())
    try await read(from: { try await pieces.iterator.next() }, consume)
  }

  // Safe: one task at a time asks for the next piece, and each has ended before the next starts.
  private final class Pieces<Iterator>: @unchecked Sendable {
    var iterator: Iterator
    init(_ iterator: Iterator) { self.iterator = iterator }
  }

  private final class Outcome<Value: Sendable>: Sendable {
    let result = Mutex<Result<Value, any Error>>(.failure(CancellationError()))
  }

  private static func wait<Value: Sendable>(for work: @escaping @Sendable () async throws -> Value) throws -> Value {
    let (outcome, done) = (Outcome<Value>(), DispatchSemaphore(value: 0))
    Task {
      let result: Result<Value, any Error>
      do { result = .success(try await work()) } catch { result = .failure(error) }
      outcome.result.withLock { $0 = result }
      done.signal()
    }
    done.wait()
    return try outcome.result.withLock { $0 }.get()
  }
}
