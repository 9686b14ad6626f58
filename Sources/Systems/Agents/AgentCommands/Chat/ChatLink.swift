import AgentsSchema
import Client
import CommonSchema
import JSON
import Model
import WebSocket

/// A chat that outlasts its connections: no prompt is lost or run twice, and no event is lost or repeated.
package actor ChatLink {
  private static let attemptsMax = 60

  private let client: SocketClient
  private let name: String
  /// Whether it shows the last turns, and those of other clients.
  private let followsAll: Bool
  /// Whether it wakes an agent that is hibernated in the middle of a turn.
  private let wakesAgain: Bool
  private var socket: WebSocket?
  /// Prompts, cancellations and permissions of turns that have not ended, by request.
  private var pending: [JSON] = []
  private var seq: Int64
  private var failures = 0

  package init(_ name: String, _ client: SocketClient, followsAll: Bool, after seq: Int64 = 0, wakesAgain: Bool = false)
  {
    (self.name, self.client, self.followsAll, self.seq, self.wakesAgain) = (name, client, followsAll, seq, wakesAgain)
  }

  package static func prompt(_ text: String) throws(APIError) -> JSON {
    let id = JSON.string("req-" + String(UInt64.random(in: 0 ... .max), radix: 36))
    let message: JSON = ["type": "prompt", "request_id": id, "key": id, "prompt": .string(text)]
    guard message.bytes().count <= 1 << 20 else {
      throw .invalid("the message", "is too long", accepted: "1 MiB as JSON; aether agent files --put accepts more")
    }
    return message
  }

  /// The answer to a `permission_request`.
  package static func permission(_ request: JSON, option: JSON) -> JSON {
    request.members("request_id", "permission_id").with(["type": "permission", "option_id": option])
  }

  /// If that fails, it is sent on the next connection.
  package func send(_ message: JSON) async {
    pending.append(message)
    try? await socket?.send(message.text())
  }

  /// - Parameter take: gets each event, and returns whether more are wanted.
  /// - Throws: why the chat has ended before that.
  package func run(_ take: @Sendable (JSON) throws -> Bool) async throws {
    // An image's own runtime knows neither keys nor numbers.
    let isResumable =
      try await client.client.resource(V1.Agent.self, at: AgentCommands.resource(name)).spec.speaks != .websocket
    // Its image may take minutes. The connection tells what has gone wrong.
    if !followsAll { _ = try? await AgentCommands.settle(name, client.client) }
    while true {
      let query = isResumable ? "?protocol=record" + (!followsAll ? "" : seq == 0 ? "&tail=20" : "&after=\(seq)") : ""
      do {
        let opened = try await client.connect(AgentCommands.path(name) + "/chat" + query)
        guard let end = try await converse(opened, take) else { return }
        guard isResumable, [1006, StreamEnd.restart.code].contains(end.code) || (wakesAgain && end == .hibernated)
        else {
          throw APIError(.conflict, end.reason.isEmpty ? "the chat has ended with \(end.code)" : end.reason)
        }
      } catch let error as APIError where error.code == .unavailable && failures > 0 && failures < Self.attemptsMax {}
      failures += 1
      if failures > Self.attemptsMax { throw APIError(.unavailable, "the connection to the agent keeps dropping") }
      try await Task.sleep(for: .milliseconds(min(100 * failures, 2000)))
    }
  }

  /// - Returns: how the other side has closed the connection, if it has.
  private func converse(_ opened: WebSocket, _ take: (JSON) throws -> Bool) async throws -> StreamEnd? {
    socket = opened
    defer { socket = nil }
    for message in pending { try? await opened.send(message.text()) }
    while let message = try? await opened.receive() {
      guard case .text(let text) = message, let event = try? JSON.parse(text, limits: JSONLimits(depthMax: 96)) else {
        continue
      }
      if let number = event["seq"]?.integerValue {
        guard number > seq else { continue }
        (seq, failures) = (number, 0)
      }
      if Transcript.endings.contains(event["type"].text) {
        pending.removeAll { $0["request_id"] == event["request_id"] }
      }
      if event["type"] == "permission_answer" { pending.removeAll { $0["permission_id"] == event["permission_id"] } }
      if try !take(event) {
        await opened.close()
        return nil
      }
    }
    let end = await opened.loop.run { opened.closeStatus }
    await opened.close()
    return pending.isEmpty && !followsAll ? nil : end.map { StreamEnd(code: $0.code.rawValue, reason: $0.reason) }
  }
}
