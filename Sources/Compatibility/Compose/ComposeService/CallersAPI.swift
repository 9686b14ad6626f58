import ComposePlanning
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// Calls the daemon's API within the process with the credentials of one request, so that access rules, quotas and the
/// audit log apply as they do to the command line.
struct CallersAPI: ProjectAPI {
  private static let responseBytesMax = 64 << 20
  private static let attemptsMax = 5

  /// The name of the project.
  var name: String
  let client: InProcessClient

  func call(_ method: String, _ path: String, body: JSON?) async throws -> JSON {
    let responseBody = try await send(method == "GET" ? .get : .post, path, body, accept: "application/json")
    return try await Gateway.compute {
      try JSON.parse(responseBody, limits: JSONLimits(depthMax: 128, sizeMax: Self.responseBytesMax))
    }
  }

  func text(at path: String) async throws -> String {
    String(decoding: try await send(.get, path, .none, accept: "text/plain"), as: UTF8.self)
  }

  /// Sends a request, and returns the body of a successful response. It retries if the caller is rate limited.
  private func send(_ method: HTTPMethod, _ path: String, _ body: JSON?, accept: String) async throws -> [UInt8] {
    let content = body == .none ? [] : try await Gateway.compute { body?.bytes() ?? [] }
    let headers: HTTPHeaders = [
      "content-type": "application/json", "content-length": String(content.count), "accept": accept,
    ]
    var attempt = 1
    while true {
      let response = try await client.send(method, path, headers: headers, body: HTTPRequestBody(content: content))
      let responseBody = try await response.collectBody(
        bytesMax: Self.responseBytesMax, describedAs: "an answer of the API")
      if response.status.isSuccess { return responseBody }
      let error =
        APIError(envelope: try JSON.parse(responseBody)) ?? APIError(.internal, "the API answers \(response.status)")
      // A large project takes more requests than the caller's rate limit allows at once.
      guard error.code == .rateLimited, attempt < Self.attemptsMax else { throw error }
      try await Task.sleep(for: .seconds(min(error.retryAfterSeconds ?? 1, 5)))
      attempt += 1
    }
  }
}
