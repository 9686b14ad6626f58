import Arguments
import Async
import CommonSchema
import JSON
import Model
import WebSocket

/// `aether watch`: a stream of changes that continues after lost connections.
public enum WatchCommand {
  public static let watch = Command(
    "watch", "Print changes as they happen",
    discussion: """
      Prints the existing resources first, then every change. After a lost connection it resumes where it stopped, so
      that no change is missed or repeated.
      """,
    options: [
      .value("selector", "l", "LABELS", "Only resources with labels such as tier=web,env!=test"),
      .value("since", nil, "REVISION", "Only changes after this revision"),
      .value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"]), OwnerScope.option,
    ],
    operands: [Operand("KIND", "only these kinds, such as cells", .any, completion: .dynamic("kinds"))]
  ) { arguments in
    var position: Int64?
    if let since = arguments.value("since") {
      guard let revision = Int64(since), revision >= 0 else {
        throw UsageError("--since is \"\(since)\"; accepted: a revision such as 42", path: arguments.path)
      }
      position = revision
    }
    let scope = try OwnerScope(arguments)
    let client = scope.client
    var query: [String] = []
    var plurals: [String] = []
    for name in arguments.allOperands("KIND") { plurals.append(try await client.kind(name).plural) }
    if !plurals.isEmpty { query.append("kinds=\(plurals.joined(separator: ","))") }
    if let selector = arguments.value("selector") { query.append("selector=\(APIClient.segment(selector))") }
    let isJSON = arguments.value("output") == "json"
    if !isJSON {
      await scope.noteOtherOwners(have: "resources", of: plurals.nonEmpty, selector: arguments.value("selector"))
    }
    let stream = WatchStream(sockets: try SocketClient(scope.reader), query: query) { event in
      try Output.write(isJSON ? event.json.text() + "\n" : line(event, showsOwner: scope.isAll))
    }
    try await stream.run(from: position)
    return 0
  }

  private static func line(_ event: V1.WatchEvent, showsOwner: Bool) -> String {
    guard let resource = event.resource else { return "" }
    func column(_ value: String, _ width: Int) -> String {
      value + String(repeating: " ", count: max(0, width - value.count) + 2)
    }
    let status = resource.commonStatus
    let owner = showsOwner ? column(Readable.line(resource.metadata.owner), 12) : ""
    return column(Timestamp.now().description, 24) + column(event.type, 7) + owner + column(resource.kind, 8)
      + column(resource.metadata.name, 24) + column(status.phase ?? "Pending", 11)
      + Readable.line(status.message ?? "") + "\n"
  }
}

/// The connection of a watch, which is reopened when it is lost.
struct WatchStream {
  let sockets: SocketClient
  let query: [String]
  let take: (V1.WatchEvent) throws -> Void

  /// Runs until it is cancelled, or the daemon rejects it permanently.
  func run(from start: Int64?) async throws {
    var position = start
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(5))
    var hasConnected = false
    while true {
      do {
        let socket = try await open(position)
        if hasConnected { Output.error("reconnected") }
        hasConnected = true
        let began = ContinuousClock.now
        // The delay is reset only after a longer connection, not after one that ended immediately, as with an expired
        // token.
        defer { if ContinuousClock.now - began > .seconds(10) { backoff.reset() } }
        try await follow(socket, &position)
        Output.error("the connection ended")
      } catch let error as APIError where error.code == .compacted {
        Output.error("changes were missed: \(error.message); listing again")
        position = nil
        continue
      } catch let error as APIError where error.code == .unavailable || error.code == .rateLimited {
        // A failure of the first attempt is final: a wrong address is more likely than a restart.
        guard hasConnected else { throw error }
        Output.error("\(error.message); retrying")
      } catch let error as WebSocketError {
        Output.error("connection lost: \(error); retrying")
      }
      try await Task.sleep(for: backoff.next())
    }
  }

  private func open(_ position: Int64?) async throws -> WebSocket {
    let parts = query + (position.map { ["since=\($0)"] } ?? [])
    return try await sockets.connect("/v1/watch" + (parts.isEmpty ? "" : "?" + parts.joined(separator: "&")))
  }

  private func follow(_ socket: WebSocket, _ position: inout Int64?) async throws {
    // Events before `synced` describe the existing resources; only after it is there a revision to resume from.
    var isSynced = position != nil
    while let message = try await socket.receive() {
      guard case .text(let text) = message else { continue }
      let event = V1.WatchEvent(try JSON.parse(text, limits: JSONLimits(depthMax: 128, sizeMax: 8 << 20)))
      switch event.type {
      case "error":
        throw APIError(envelope: event.json) ?? APIError(.internal, "the daemon ended the watch: \(text.prefix(200))")
      case "synced":
        isSynced = true
        position = event.revision
      default:
        if isSynced, let revision = event.revision { position = revision }
      }
      try take(event)
    }
  }
}
