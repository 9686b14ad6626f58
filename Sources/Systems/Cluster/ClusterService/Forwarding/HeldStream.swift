import Async
import JSON
import Model
import Net
import Synchronization
import Tunnels

/// A stream to another node that stays open for as long as something refers to it, such as the body of a response.
final class HeldStream: Tunnel {
  private let stream: any Tunnel
  private let task: Task<Void, Never>
  private let unread = Mutex<[UInt8]>([])

  /// - Parameter send: runs beside those who read; the stream is closed if it fails.
  init(
    _ purpose: String, _ request: JSON, to peer: Peer, over links: any Links, _ seat: StreamSeats.Seat? = nil,
    send: @escaping @Sendable (any Tunnel) async throws -> Void = { _ in }
  ) async throws {
    let (opened, opening) = AsyncThrowingStream.makeStream(of: (any Tunnel).self)
    // Detached, so that a stream which outlives its first request does not count for the owner of that.
    let task = Task.detached {
      defer { withExtendedLifetime(seat) {} }
      do {
        try await links.open(purpose, request, to: peer) { stream in
          opening.yield(stream)
          try await send(stream)
          try await untilCancelled()
        }
      } catch { opening.finish(throwing: error) }
    }
    var streams = opened.makeAsyncIterator()
    guard let stream = try await streams.next() else {
      task.cancel()
      throw CancellationError()
    }
    (self.stream, self.task) = (stream, task)
  }

  deinit { close() }

  func close() { task.cancel() }

  func read() async throws -> [UInt8]? {
    let rest = unread.withLock { exchange(&$0, with: []) }
    return rest.isEmpty ? try await stream.read() : rest
  }

  /// - Returns: without its line feed; `nil` if it is longer, or the stream ends first.
  func readLine(bytesMax: Int) async throws -> [UInt8]? {
    var line: [UInt8] = []
    while line.count <= bytesMax, let piece = try await read() {
      guard let end = piece.firstIndex(of: 10) else {
        line += piece
        continue
      }
      unread.withLock { $0 = Array(piece[(end + 1)...]) }
      return line.count + end <= bytesMax ? line + piece[..<end] : nil
    }
    return nil
  }

  /// - Returns: `nil` if the stream ends first, or more has come.
  func read(exactly count: Int) async throws -> [UInt8]? {
    var bytes = unread.withLock { exchange(&$0, with: []) }
    while bytes.count < count, let piece = try await stream.read() { bytes += piece }
    return bytes.count == count ? bytes : nil
  }

  func write(_ bytes: [UInt8]) async throws { try await stream.write(bytes) }
  func endOutput() async { await stream.endOutput() }
  func requirePresence() async throws { try await stream.requirePresence() }
}

extension Tunnel {
  /// All up to its end.
  func readAll(bytesMax: Int) async throws -> [UInt8] {
    var all: [UInt8] = []
    while let piece = try await read() {
      guard all.count + piece.count <= bytesMax else { throw APIError(.tooLarge, "more than \(bytesMax) bytes") }
      all += piece
    }
    return all
  }
}
