import Async
import HTTP
import HTTPServer
import JSON
import Model
import Store
import WebSocket

/// Statuses with the figures that change too often to be stored, for clients that ask again and again: over one
/// WebSocket, which is one entry of the audit log.
extension Gateway {
  var liveRoute: Route { Route(.get, "/v1/live", live) }

  private static let liveNamesMax = 256
  private static let livePause = Duration.milliseconds(100)

  @Sendable private func live(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    try request.checkQuery([])
    return try WebSocketUpgrade.response(to: request) { [self] socket in
      try await race([
        { [self] in try await answerStatuses(on: socket, for: caller) },
        {
          try await Gateway.untilCallerIsRefused()
          await socket.close(.policyViolation, reason: "the token is no longer valid")
        },
      ])
    }
  }

  private func answerStatuses(on socket: WebSocket, for caller: Caller) async throws {
    while let message = try await socket.receive() {
      guard case .text(let text) = message, let names = (try? JSON.parse(text))?.arrayValue,
        names.count <= Gateway.liveNamesMax, names.allSatisfy({ $0.stringValue?.contains("/") == true })
      else {
        return await socket.close(
          .policyViolation, reason: "accepted: a JSON array of up to \(Gateway.liveNamesMax) strings KIND/NAME")
      }
      var found: [Resource] = []
      for parts in names.compactMap({ $0.stringValue?.split(separator: "/", maxSplits: 1).map(String.init) }) {
        guard parts.count == 2, let kind = kinds[parts[0]]?.kind, allows(.get, kind: kind, name: parts[1], by: caller),
          let resource = try? await store.get(
            ResourceKey(owner: caller.owner(of: kinds[kind]), kind: kind, name: parts[1]))
        else { continue }
        found.append(resource)
      }
      let items = await controller.withLiveStatus(found).map(shown).map { resource -> JSON in
        [
          "kind": .string(resource.kind), "name": .string(resource.metadata.name),
          "revision": .integer(resource.metadata.revision), "status": resource.status,
        ]
      }
      try await socket.send((["items": .array(items)] as JSON).text())
      try await Task.sleep(for: Gateway.livePause)
    }
  }
}
