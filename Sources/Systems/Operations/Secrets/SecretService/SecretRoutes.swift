import Gateway
import HTTP
import HTTPServer
import JSON

/// Routes for secrets, beyond those that every kind has.
struct SecretRoutes: Sendable {
  let service: SecretService

  var all: [Route] { [Route(.post, "/v1/secret-keys", rotate)] }

  @Sendable private func rotate(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    try context.caller().requireAdministrator()
    let count = try await service.rotate()
    return .json(["sealed": .integer(Int64(count.sealed)), "unreadable": .integer(Int64(count.unreadable))])
  }
}
