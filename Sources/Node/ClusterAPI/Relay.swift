import CommonSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Tunnels

/// Reaches work on the other nodes of a cluster.
public protocol Relay: Sendable {
  /// Has the node of a resource answer a request of an authorized caller. Waits briefly if it has not arrived there yet.
  ///
  /// - Parameter pattern: that of the request's route.
  /// - Returns: `nil` if this daemon runs the resource; the request's content has not been read then.
  /// - Throws: ``APIError`` `unavailable` that names the node if it cannot be reached.
  func respond(to request: HTTPRequest, _ context: HTTPContext, route pattern: String, about resource: Resource)
    async throws -> HTTPResponse?
  /// The same for a request without a caller, whose proof only the node can check. No header is left out in either
  /// direction.
  func pass(_ request: HTTPRequest, from peer: HTTPPeer, to resource: Resource) async throws -> HTTPResponse
  /// Sends a request of this daemon itself, for ``NodeCall``.
  func ask(_ node: String, _ request: HTTPRequest) async throws -> HTTPResponse
  /// Waits briefly for the scheduler.
  ///
  /// - Throws: ``APIError`` that says why the resource is on no node.
  func placed(_ resource: Resource) async throws -> Resource
  /// The uids of those cells of other nodes that take clients. Cells of nodes that do not answer are not among them.
  func serving(among cells: [Resource]) async -> Set<String>
  /// Connects to a port of such a cell. The connection counts as a client of the cell, which a drain waits for.
  ///
  /// - Returns: a socket, which the caller closes.
  func connect(toPort port: UInt16, of cell: Resource, on loop: EventLoop) async throws -> Int32
  /// Answers the streams that other nodes open to the leader. Before the cluster's service serves.
  func accept(_ purpose: String, _ handler: @escaping @Sendable (_ node: String, JSON, any Tunnel) async throws -> Void)
  /// Keeps such a stream open until this daemon leads, or the task is cancelled.
  func subscribe(_ purpose: String, _ request: JSON, _ body: @escaping @Sendable (any Tunnel) async throws -> Void)
    async
  /// Returns when the leader next refuses this node, since it is not in the cluster.
  func untilRemoved() async throws
  /// Opens one, whose handler sends an empty line and then carries a connection.
  ///
  /// - Returns: a socket, which the caller closes.
  func connect(_ purpose: String, _ request: JSON, on loop: EventLoop) async throws -> Int32
}

/// The service that joins daemons.
public protocol RelayProvider: Sendable {
  /// `nil` on a single machine.
  var relay: (any Relay)? { get }
}

extension Gateway {
  /// `nil` on a single machine.
  public var relay: (any Relay)? { membership.node == nil ? nil : service((any RelayProvider).self)?.relay }

  /// Has the node of a workload carry out an action of `control`.
  ///
  /// - Parameter signal: for `reload`.
  /// - Returns: false if it is on this node.
  public func relay(action: String, signal: String? = nil, of resource: Resource, _ context: HTTPContext) async throws
    -> Bool
  {
    let plural = try kinds.require(resource.kind).plural
    let head = HTTPRequestHead(
      method: .post, path: "/v1/\(plural)/\(PercentCoding.encode(resource.metadata.name))/control",
      headers: ["content-type": "application/json"])
    let content = JSON.object(["action": .string(action)]).with(["signal": signal.map { .string($0) }])
    // Its answer is of no use: it has the revision of that node's store.
    return try await relay?.respond(
      to: HTTPRequest(head: head, body: HTTPRequestBody(content: content.bytes())), context,
      route: "/v1/\(plural)/{name}/control", about: resource) != nil
  }

  /// The service that runs a resource in place of a daemon.
  public func backend(of resource: Resource) -> (any NodeBackend)? {
    guard let node = resource.metadata.node else { return nil }
    return services.lazy.compactMap { $0 as? any NodeBackend }.first { $0.node == node }
  }
}

extension Resource {
  /// Whether its status says more than that it has been placed on a node.
  public var isDecided: Bool { observedGeneration > 0 || commonStatus.reason != nil }
}

extension HTTPRequest {
  /// A request for a WebSocket within this process.
  public init(webSocket path: String, query: String? = nil, protocols: [String] = []) {
    // The key only guards against caches on the way, and there are none.
    let headers: HTTPHeaders = [
      "upgrade": "websocket", "connection": "Upgrade", "sec-websocket-version": "13",
      "sec-websocket-key": "AAAAAAAAAAAAAAAAAAAAAA==", "sec-websocket-protocol": protocols.joined(separator: ", "),
    ]
    self.init(head: HTTPRequestHead(method: .get, path: path, query: query, headers: headers))
  }
}

extension HTTPResponse {
  /// For a response that others have made: without the headers that speak for the whole host.
  public mutating func removeHostWideHeaders() {
    for name in [
      "alt-svc", "clear-site-data", "nel", "report-to", "service-worker-allowed", "set-cookie",
      "strict-transport-security", "www-authenticate",
    ] { headers.remove(name) }
  }

  /// The same, and neither a page nor a part of one.
  public mutating func makeInert() {
    removeHostWideHeaders()
    let type = (headers["content-type"] ?? "").lowercased()
    if ["html", "xml", "script", "css", "multipart"].contains(where: type.contains) {
      headers.set("content-type", "application/octet-stream")
    } else if let type = headers["content-type"] {
      // Browsers take the last of several.
      headers.set("content-type", type)
    }
    headers.set("content-security-policy", "sandbox; default-src 'none'")
    headers.set("x-content-type-options", "nosniff")
  }
}
