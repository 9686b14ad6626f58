import Async
import HTTPServer
import JSON

/// Writes server-sent events (HTML standard, section 9.2).
public struct ServerEvents: Sendable {
  /// Proxies and clients give up on a response that is silent for a minute.
  private static let keepAlive = Duration.seconds(15)

  private let writer: HTTPBodyWriter

  public func send(_ json: JSON, as event: String? = nil) async throws {
    try await writer.write(Array(((event.map { "event: \($0)\n" } ?? "") + "data: ").utf8) + json.bytes() + [10, 10])
  }

  /// - Parameter line: without a line break.
  public func send(line: String) async throws { try await writer.write("data: \(line)\n\n") }

  /// A response that lasts as long as `body`, which is cancelled when the client is gone.
  public static func response(_ body: @escaping @Sendable (ServerEvents) async throws -> Void) -> HTTPResponse {
    HTTPResponse(
      headers: ["content-type": "text/event-stream", "cache-control": "no-store", "x-accel-buffering": "no"],
      body: .stream(length: nil) { writer in
        try await race([
          { try await body(ServerEvents(writer: writer)) },
          {
            while true {
              try await Task.sleep(for: keepAlive)
              try await writer.write(":\n\n")
            }
          },
        ])
      })
  }
}
