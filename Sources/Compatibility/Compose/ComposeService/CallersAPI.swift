import ClusterAPI
import ComposePlanning
import ComposeSchema
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model

/// Calls the daemon's API within the process as one user, so that access rules, quotas and the audit log apply as they do
/// to the command line.
struct CallersAPI: ProjectAPI {
  private static let responseBytesMax = 64 << 20
  private static let attemptsMax = 5
  private static let methods: [String: HTTPMethod] = ["GET": .get, "POST": .post, "PUT": .put, "DELETE": .delete]

  /// The name of the project.
  var name: String
  let client: InProcessClient
  /// The run that makes the calls, or `nil` if a request does.
  var run: Run?
  /// The owner for whom an automatic update makes the calls.
  var owner: String?

  func report(_ message: String) { run?.report(V1.ComposeRunEvent(message: message)) }
  func warn(_ message: String) { run?.report(V1.ComposeRunEvent(warning: message)) }

  func call(_ method: String, _ path: String, body: JSON?) async throws -> JSON {
    guard let method = Self.methods[method] else { preconditionFailure("Compose does not use the method \(method)") }
    let content = try await Self.content(of: open(method, path, body, accept: "application/json"))
    return try await Gateway.compute {
      content.isEmpty
        ? .null : try JSON.parse(content, limits: JSONLimits(depthMax: 128, sizeMax: Self.responseBytesMax))
    }
  }

  func text(at path: String) async throws -> String {
    String(decoding: try await Self.content(of: open(.get, path, accept: "text/plain")), as: UTF8.self)
  }

  /// Pulls an image with the owner's secret for its registry.
  func pull(_ image: String) async throws {
    report("pulling \(image)")
    defer { run?.log.update { $0.activity = nil } }
    let response = try await open(.post, "/v1/image-pulls", ["name": .string(image)], accept: "application/x-ndjson")
    _ = try await response.readLines { line in
      let progress = V1.PullProgress(line)
      guard progress.has(.layers) else { return }
      let text = "pulling \(image): \(progress.bytes >> 20) MiB, \(progress.layersDone) of \(progress.layers) layers"
      run?.log.update { $0.activity = text }
    }
  }

  /// Sends a request, and returns the response if it is successful. It retries if the caller is rate limited.
  func open(_ method: HTTPMethod, _ path: String, _ body: JSON? = .none, accept: String) async throws -> HTTPResponse {
    let content = body == .none ? [] : try await Gateway.compute { body?.bytes() ?? [] }
    var headers = headers(type: "application/json", accept: accept)
    headers.add("content-length", String(content.count))
    var attempt = 1
    while true {
      try Task.checkCancellation()
      let response = try await client.send(method, path, headers: headers, body: HTTPRequestBody(content: content))
      guard let error = try await Self.error(in: response) else { return response }
      // A large project takes more requests than the caller's rate limit allows at once. A run has time to wait.
      guard error.code == .rateLimited, run != nil || attempt < Self.attemptsMax else { throw error }
      try await Task.sleep(for: .seconds(min(error.retryAfterSeconds ?? 1, 5)))
      attempt += 1
    }
  }

  func upload(_ body: HTTPRequestBody, to path: String, type: String) async throws {
    let response = try await client.send(
      .put, path, headers: headers(type: type, accept: "application/json"), body: body)
    if let error = try await Self.error(in: response) { throw error }
  }

  /// Posts binary content to a route that answers with lines of JSON.
  func stream(_ body: HTTPRequestBody, to path: String) async throws -> HTTPResponse {
    let headers = headers(type: "application/octet-stream", accept: "application/x-ndjson")
    let response = try await client.send(.post, path, headers: headers, body: body)
    if let error = try await Self.error(in: response) { throw error }
    return response
  }

  private func headers(type: String, accept: String) -> HTTPHeaders {
    var headers: HTTPHeaders = ["content-type": type, "accept": accept]
    if let owner = run?.owner ?? owner { headers.add("aether-owner", PercentCoding.encode(owner)) }
    return headers
  }

  private static func content(of response: HTTPResponse) async throws -> [UInt8] {
    try await response.collectBody(bytesMax: responseBytesMax, describedAs: "an answer of the API")
  }

  private static func error(in response: HTTPResponse) async throws -> APIError? {
    guard !response.status.isSuccess else { return nil }
    return APIError(envelope: try JSON.parse(await content(of: response)))
      ?? APIError(.internal, "the API answers \(response.status)")
  }
}
