import Async
import JSON
import Model
import Tunnels

/// A stream between nodes on which each side sends its whole state, as a line of JSON, whenever that changes.
extension Tunnel {
  private static var documentBytesMax: Int { 256 << 20 }

  /// Sends the newest document whenever it has changed and the stream has room, until the stream fails.
  ///
  /// - Parameter select: Returns the document for a state, or `nil` if there is none yet.
  public func sendDocuments<Value>(of state: Monitor<Value>, _ select: (Value) -> JSON?) async throws {
    var sent: JSON?
    while true {
      let next = try await state.when { value -> JSON? in
        guard let document = select(value), document != sent else { return .none }
        return document
      }
      try await write(next.bytes(.compact) + [UInt8(ascii: "\n")])
      sent = next
    }
  }

  /// Calls `onDocument` with each document that arrives, until the stream ends.
  public func receiveDocuments(_ onDocument: (JSON) async throws -> Void) async throws {
    var line: [UInt8] = []
    while let piece = try await read() {
      let parts = piece.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
      for (index, part) in parts.enumerated() {
        if index > 0 { try await onDocument(JSON.parse(exchange(&line, with: []))) }
        line += part
      }
      guard line.count <= Self.documentBytesMax else { throw APIError(.tooLarge, "a node has sent too long a line") }
    }
  }
}
