import HTTP
import HTTPServer
import JSON
import Model

/// Routes that list and end open requests, such as watches and `exec` sessions.
struct ConnectionRoutes: Sendable {
  let tracker: RequestTracker

  var all: [Route] { [Route(.get, "/v1/connections", list), Route(.delete, "/v1/connections/{id}", end)] }

  @Sendable private func list(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.requireAccept("application/json")
    let summaries = try visibleRequests(request, context).map(\.summary).sorted { $0.startedAt < $1.startedAt }
    return try .json(text: JSON.object(["items": .array(summaries.map(\.json))]).bytes())
  }

  @Sendable private func end(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let id = context.parameter("id")
    guard let open = try visibleRequests(request, context).first(where: { $0.summary.id == id }) else {
      throw APIError(.notFound, "connection \"\(id.prefix(80))\" is not open")
    }
    open.end()
    return HTTPResponse(status: .noContent)
  }

  /// Returns the open requests other than this one. Administrators see all of them, and other callers their own.
  private func visibleRequests(_ request: HTTPRequest, _ context: HTTPContext) throws -> [OpenRequest] {
    try request.checkQuery([])
    let caller = try context.caller()
    return tracker.openRequests.filter { open in
      guard open !== Share.current?.request, !open.isEnded else { return false }
      return caller.isAdministrator || open.summary.account.isExactly(caller.account)
    }
  }
}

extension OpenRequest.Summary {
  private static let shownPathLengthMax = 200

  fileprivate var json: JSON {
    [
      "id": .string(id), "user": .string(account), "owner": .string(owner), "method": .string(method),
      "path": .string(String(path.prefix(Self.shownPathLengthMax))), "address": .string(address.description),
      "startedAt": .string(startedAt.description),
    ]
  }
}
