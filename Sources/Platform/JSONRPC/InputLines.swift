import Glibc
import System

/// The lines of standard input that are not blank, as ``LineSplitter`` gives them.
public struct InputLines: Sendable {
  private var splitter: LineSplitter
  private var hasEnded = false

  public init(bytesMax: Int) { splitter = LineSplitter(bytesMax: bytesMax) }

  /// - Returns: `nil` at the end.
  public mutating func next() async -> [[UInt8]]? {
    if hasEnded { return nil }
    let piece = await Thread.run(name: "input", Self.read)
    hasEnded = piece == nil
    // The last line may lack its line break.
    return splitter.add(piece ?? [10]).filter { $0.contains { $0 > 32 } }
  }

  /// Clients on Node.js make the input non-blocking.
  @Sendable private static func read() -> [UInt8]? {
    var piece = [UInt8](repeating: 0, count: 64 << 10)
    while true {
      var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
      poll(&input, 1, -1)
      let count = Glibc.read(STDIN_FILENO, &piece, piece.count)
      if count > 0 { return Array(piece[..<count]) }
      if count == 0 || (errno != EINTR && errno != EAGAIN) { return nil }
    }
  }
}
