import Async
import ClusterAPI
import CommonSchema
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Node
import Store
import Synchronization

/// Lets one gateway answer for the work of all nodes. Described in `docs/reference/cluster.md`.
final class Forwarding: Sendable {
  /// What exists while the daemon serves.
  struct Serving {
    var gateway: Gateway
    var router: Router
    var relayed: RelayedRouter
    var group: EventLoopGroup
    var backends: [any NodeBackend]
  }

  /// Whether a caller is still admitted.
  typealias Check = @Sendable () async -> Bool

  /// For the scheduler to place a resource, and for its node to learn of it.
  static let patience = Duration.seconds(10)
  /// Within this time after its creation, requests wait for a resource to start. On one machine it has started by the
  /// time of the next command.
  private static let startTime = Duration.seconds(3)

  let store: ResourceStore
  let membership: Membership
  let links: any Links
  let runtime: NodeRuntime?
  let seats = StreamSeats()
  let idle = IdleStreams()
  /// Of the relayed requests in progress, by ticket.
  let admissions = Mutex<[String: (peer: Peer, check: Check)]>([:])
  /// The nodes that have not answered in time, and not since.
  let silent = Mutex<Set<String>>([])
  private let current = Mutex<Serving?>(nil)

  init(_ context: ServiceContext, _ links: any Links) {
    (store, membership, self.links) = (context.store, context.membership, links)
    runtime = context.service((any NodeProvider).self)?.node
  }

  /// Before the links are started.
  ///
  /// - Parameter isControlPlane: a worker asks nobody.
  /// - Returns: ends it.
  func serve(_ gateway: Gateway, on group: EventLoopGroup, isControlPlane: Bool) -> @Sendable () -> Void {
    let serving = Serving(
      gateway: gateway, router: gateway.router(), relayed: gateway.relayedRouter(), group: group,
      backends: gateway.services.compactMap { $0 as? any NodeBackend })
    current.withLock { $0 = serving }
    links.handle(RelayedRequest.purpose) { try await self.answer(RelayedRequest($1), of: $0, on: $2) }
    links.handle(RelayedRequest.seriesPurpose) { peer, _, stream in try await self.answerEach(of: peer, on: stream) }
    links.handle(Self.admissionPurpose) { try await self.tellAdmission($1, to: $0, on: $2) }
    links.handle(Question.purpose) { try await self.answer(question: $1, of: $0, on: $2) }
    links.handle(Self.portPurpose) { try await self.answer(port: $1, of: $0, on: $2) }
    if isControlPlane { membership.others = self }
    return { [self] in
      membership.others = nil
      current.withLock { $0 = nil }
    }
  }

  func serving() throws(APIError) -> Serving {
    guard let serving = current.withLock({ $0 }) else {
      throw APIError(.unavailable, "the daemon is starting or stopping")
    }
    return serving
  }

  var isFollower: Bool { !membership.isLeader && membership.others != nil }

  /// Workers answer, and ask for nothing.
  func requireControlPlane(_ peer: Peer) throws(APIError) {
    if case .worker = peer { throw APIError(.forbidden, "only a control plane may ask for this") }
  }

  // MARK: Finding nodes

  func backend(of node: String?) -> (any NodeBackend)? { backends.first { $0.node == node } }

  var backends: [any NodeBackend] {
    let all = membership.isLeader ? current.withLock { $0?.backends } : nil
    return (all ?? []).filter { $0.node != nil }
  }

  /// - Throws: `unavailable` if there is no link to it.
  func peer(_ node: String) async throws -> Peer {
    guard membership.isLeader else {
      throw APIError(
        .unavailable, "node \(node) is reached through a control plane, and this is node \(membership.node ?? "")")
    }
    guard let peer = try await store.find(NodeRecord.key(node)).flatMap({ Peer(NodeRecord($0)) }) else {
      throw APIError(.unavailable, "node \(node) is not connected; see aether get node \(node)", retryAfterSeconds: 1)
    }
    return peer
  }

  /// The other daemons that are connected. None unless this one leads.
  func peers() async -> [Peer] {
    guard membership.isLeader else { return [] }
    // Without the store the request fails elsewhere.
    let nodes = (try? await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner)) ?? []
    return nodes.filter { $0.metadata.name != membership.node }.compactMap { Peer(NodeRecord($0)) }
  }

  func placed(_ resource: Resource) async throws -> Resource {
    if resource.metadata.node != nil { return resource }
    let now = try await wait(for: resource, atMost: Self.patience) {
      $0.metadata.node != nil || $0.commonStatus.reason == "Unschedulable"
    }
    guard now.metadata.node == nil else { return now }
    let reason = now.commonStatus.message ?? "the scheduler has not placed it yet"
    throw APIError(.failedPrecondition, "\(now.kind.lowercased()) \(now.metadata.name) is not on any node: \(reason)")
  }

  /// Also waits for a new resource to start.
  func settled(_ resource: Resource) async throws -> Resource {
    @Sendable func hasStarted(_ resource: Resource) -> Bool {
      !["Pending", "Creating"].contains(resource.phase ?? "Pending")
    }
    let resource = try await placed(resource)
    let left = min(Self.startTime, resource.metadata.createdAt + Self.startTime - .now())
    guard left > .zero, !hasStarted(resource) else { return resource }
    return try await placed(wait(for: resource, atMost: left, until: hasStarted))
  }

  /// - Returns: the resource as it is then.
  private func wait(for resource: Resource, atMost time: Duration, until isDone: @escaping @Sendable (Resource) -> Bool)
    async throws -> Resource
  {
    _ = try await withTimeout(time) { [store] in try await store.wait(for: resource, until: isDone) }
    return try await store.get(resource.key)
  }
}

extension Peer {
  /// `nil` for a node without a link.
  fileprivate init?(_ node: NodeRecord) {
    guard node.isConnected else { return nil }
    switch node.role {
    case .worker: self = .worker(node.name)
    case .follower: self = .follower(node.name)
    default: return nil
    }
  }

  var nodeName: String? {
    switch self {
    case .leader: nil
    case .worker(let name), .follower(let name): name
    }
  }
}
