import Async
import AutomataSchema
import CommonSchema
import Crypto
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import WireFormats

/// Takes the values that are posted to a wire.
struct Webhook: Peer {
  static let tokenBytesMin = 16

  let token: Secret?

  init(_ attempt: Attempt) throws {
    token = Self.token(in: attempt.secret)
    if let name = attempt.spec.secret, token?.count ?? 0 < Self.tokenBytesMin {
      throw APIError(.failedPrecondition, "secret \(name) needs a token of at least \(Self.tokenBytesMin) bytes")
    }
  }

  static func token(in secret: [String: Secret]) -> Secret? {
    Attempt.text("token", in: secret).map { Secret(Array($0.utf8)) }
  }

  func receive(into wire: Wire) async throws {
    wire.state.withLock { $0.webhook = self }
    defer { wire.state.withLock { $0.webhook = nil } }
    wire.noteConnected()
    try await untilCancelled()
  }
}

/// The route of webhooks.
struct WebhookRoutes: Sendable {
  let wires: Wires
  let remote: RemoteWebhooks

  func all(_ gateway: Gateway) -> [Route] {
    [Route(.post, "/v1/wires/{name}/values") { request, context in try await take(request, context, gateway) }]
  }

  private func take(_ request: HTTPRequest, _ context: HTTPContext, _ gateway: Gateway) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let resource = try await gateway.store.get(try gateway.key(kind: V1.Wire.kind, context))
    let name = resource.metadata.name
    guard Typed<V1.Wire>(resource)?.spec.from.webhook != nil else {
      throw APIError(.failedPrecondition, "wire \(name) has no from.webhook")
    }
    guard let wire = wires[resource.metadata.uid], wire.state.withLock({ $0.webhook != nil }) else {
      throw APIError(.failedPrecondition, "wire \(name) is not connected: \(resource.commonStatus.message ?? "")")
    }
    let message = try await request.body.collect(upTo: Conversion.messageBytesMax)
    switch try await wire.take(message: message) {
    case .success(let value): return .json(["value": value])
    case .failure(let misfit): throw APIError(.invalid, "body: \(misfit)", field: "body")
    }
  }

  /// With the token of a wire, a request to its webhook counts as one of its owner. All others go on unchanged.
  @Sendable func admit(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws -> HTTPResponse
  {
    guard request.method == .post, request.path.hasPrefix("/v1/wires/"),
      case let parts = request.path.split(separator: "/", omittingEmptySubsequences: false), parts.count == 5,
      parts[4] == "values", let name = PercentCoding.decode(parts[3]), let header = request.headers["authorization"],
      header.lowercased().hasPrefix("bearer ")
    else { return try await next(request, context) }
    let offered = Secret(Array(header.utf8.dropFirst(7)))
    let found = wires.all.filter { wire in wire.key.name == name && wire.state.withLock { $0.webhook?.token == offered }
    }
    let owners = found.map(\.key.owner) + (await remote.owners(ofWire: name, withToken: offered))
    guard owners.count == 1 else { return try await next(request, context) }
    var (request, context) = (request, context)
    request.head.headers.remove("aether-owner")
    context[Admission.self] = .workload(owner: owners[0])
    return try await next(request, context)
  }
}
