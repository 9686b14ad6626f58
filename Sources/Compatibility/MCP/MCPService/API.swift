import AgentsSchema
import CommonSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// The daemon's REST API, called within the process with the credentials of one request. Tools have no other way to
/// resources, so owners, rules, quotas, approval and the audit log apply as for any client.
struct API: Sendable {
  typealias Query = [(name: String, value: String)]

  let kinds: KindRegistry
  private let workloads: [Workload]
  let progress = Progress()
  /// Only to wait for changes, never to read them.
  let store: ResourceStore
  private let client: InProcessClient
  private let context: HTTPContext

  init(_ router: Router, _ gateway: Gateway, as request: HTTPRequest, _ context: HTTPContext) {
    self.context = context
    client = InProcessClient(router, asSenderOf: request.head, context)
    kinds = gateway.kinds
    store = gateway.store
    workloads = gateway.workloads
  }

  var owner: String { get throws { try context.caller().user } }

  /// - Parameter isOwn: without those whose parts answer.
  func kinds(with verb: Verb, isOwn: Bool = false) -> [KindDefinition] {
    workloads.filter { isOwn ? $0.answersItself(verb) : $0.verbs.contains(verb) }.compactMap { kinds[$0.kind] }
  }

  /// Where a verb goes for a workload, or for `POD/CONTAINER`.
  func route(of verb: Verb, _ target: Target) async throws -> String {
    guard target.name.contains("/"), workloads.contains(where: { $0.kind == target.kind.kind && $0.hasContainers })
    else {
      return target.route(verb.segment)
    }
    let match = try await find(target.name, kind: target.kind.kind, for: verb)
    let whole = Target(kind: target.kind, name: match.name).route(verb.segment)
    return match.name == target.name ? whole : whole + "?container=" + ResourceName.leaf(target.name)
  }

  func kind(_ name: String) throws(APIError) -> KindDefinition {
    guard let kind = kinds[name.lowercased()] ?? kinds[name] else {
      throw .invalid(
        "kind", "is \"\(name.prefix(80))\"", accepted: kinds.kinds.map(\.singular).joined(separator: ", "))
    }
    return kind
  }

  @discardableResult
  func call(_ method: HTTPMethod, _ path: String, _ query: Query = [], body: JSON? = .none) async throws -> JSON {
    try await send(method, path, query, content: body?.bytes() ?? []).json()
  }

  /// - Throws: ``APIError`` for a response that is not a success.
  func send(
    _ method: HTTPMethod, _ path: String, _ query: Query = [], content: [UInt8] = [],
    type: String = "application/json", accept: String = "application/json"
  ) async throws -> HTTPResponse {
    let headers: HTTPHeaders = ["content-type": type, "content-length": String(content.count), "accept": accept]
    let response = try await client.send(
      method, path, query: query, headers: headers, body: HTTPRequestBody(content: content))
    if response.status.isSuccess { return response }
    if let error = APIError(envelope: try await response.json()) { throw error }
    // The routes that agents share with Aura Swarm have its errors, and the cause in a header.
    throw APIError(
      APIError.Code.allCases.first { $0.httpStatus == response.status.code } ?? .internal,
      response.headers["aether-reason"] ?? "the API answers \(response.status)")
  }
}

/// A resource, by kind and name.
struct Target: Sendable, CustomStringConvertible {
  var kind: KindDefinition
  var name: String

  var isAgent: Bool { kind.kind == V1.Agent.kind }
  var description: String { "\(kind.singular) \(name)" }
  /// The path of the resource itself.
  var resource: String { kind.collection + "/" + PercentCoding.encode(name) }

  /// The path of one of its kind's own routes.
  func route(_ suffix: String) -> String { "/v1/\(kind.plural)/\(PercentCoding.encode(name))/\(suffix)" }
}

extension KindDefinition {
  var collection: String { "/v1/resources/" + plural }
}

extension HTTPResponse {
  func json() async throws -> JSON { try JSON.parse(await collectBody(bytesMax: JSONLimits().sizeMax)) }
}
