import Async
import Control
import HTTP
import HTTPServer
import JSON
import Model
import Store
import WebSocket

/// Serves statuses with the metrics that change too often to be stored. Clients poll them over one WebSocket, which
/// makes only one entry in the audit log.
struct LiveRoute: Sendable {
  private static let namesMax = 256
  /// The shortest time between two answers.
  private static let answerInterval = Duration.milliseconds(100)

  let store: ResourceStore
  let kinds: KindRegistry
  let controller: Controller
  let authorizer: Authorizer

  var route: Route { Route(.get, "/v1/live", live) }

  @Sendable private func live(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    try request.checkQuery([])
    return try WebSocketUpgrade.response(to: request) { socket in
      try await race([
        { try await answerStatuses(on: socket, for: caller) },
        {
          try await Share.untilCallerIsRefused()
          await socket.close(.policyViolation, reason: "the token is no longer valid")
        },
      ])
    }
  }

  private func answerStatuses(on socket: WebSocket, for caller: Caller) async throws {
    while let message = try await socket.receive() {
      guard case .text(let text) = message, let names = (try? JSON.parse(text))?.arrayValue,
        names.count <= Self.namesMax, names.allSatisfy({ $0.stringValue?.contains("/") == true })
      else {
        return await socket.close(
          .policyViolation, reason: "accepted: a JSON array of up to \(Self.namesMax) strings KIND/NAME")
      }
      var found: [Resource] = []
      for name in names.compactMap(\.stringValue) {
        if let resource = await findReadable(name, by: caller) { found.append(resource) }
      }
      let items = await controller.withLiveStatus(found).map(kinds.withImpliedStatus).map { resource -> JSON in
        [
          "kind": .string(resource.kind), "name": .string(resource.metadata.name),
          "revision": .integer(resource.metadata.revision), "status": resource.status,
        ]
      }
      try await socket.send((["items": .array(items)] as JSON).text())
      try await Task.sleep(for: Self.answerInterval)
    }
  }

  /// Returns the resource that `KIND/NAME` names, or `nil` if it cannot be read or the caller may not read it.
  private func findReadable(_ reference: String, by caller: Caller) async -> Resource? {
    let parts = reference.split(separator: "/", maxSplits: 1).map(String.init)
    guard parts.count == 2, let kind = kinds[parts[0]] else { return nil }
    let key = ResourceKey(owner: caller.owner(of: kind), kind: kind.kind, name: parts[1])
    guard authorizer.allowsReading(key, by: caller) else { return nil }
    return try? await store.get(key)
  }
}
