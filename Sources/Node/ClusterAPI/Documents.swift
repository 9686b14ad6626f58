import Async
import JSON
import Model
import Tunnels

/// A stream between nodes on which each side sends its whole state, as a line of JSON, whenever that changes.
extension Tunnel {
  private static var documentBytesMax: Int { 256 << 20 }

  /// Sends the newest one whenever there is room, until the stream fails.
  ///
  /// - Parameter select: `nil` while there is none.
  public func sendDocuments<Value>(of state: Monitor<Value>, _ select: (Value) -> JSON?) async throws {
    var sent: JSON?
    while true {
      let next = try await state.when { value -> JSON? in
        guard let document = select(value), document != sent else { return .none }
        return document
      }
      try await write(next.bytes(.compact) + [10])
      sent = next
    }
  }

  /// Until the stream ends.
  public func receiveDocuments(_ take: (JSON) async throws -> Void) async throws {
    var line: [UInt8] = []
    while let piece = try await read() {
      for (index, part) in piece.split(separator: 10, omittingEmptySubsequences: false).enumerated() {
        if index > 0 { try await take(JSON.parse(exchange(&line, with: []))) }
        line += part
      }
      guard line.count <= Self.documentBytesMax else { throw APIError(.tooLarge, "a node has sent too long a line") }
    }
  }
}
