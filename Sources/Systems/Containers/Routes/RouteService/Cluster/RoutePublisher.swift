import Async
import Bytes
import ClusterAPI
import ClusterSchema
import Crypto
import Dialer
import Gateway
import JSON
import Logging
import Model
import Net
import Node
import Store
import System

/// On the leader: makes the plan of each node from the routes that the leader serves.
actor RoutePublisher {
  /// With the value `false`, a node gets neither routes nor their keys. Only the declared label counts.
  static let label = "aether/routes"

  private struct Published {
    /// By node.
    var plans: [String: JSON] = [:]
    var serving: Set<String> = []
    var challenges: JSON = [:]
  }

  private nonisolated let published = Monitor(Published())
  private let name: String
  private let store: ResourceStore
  private let link: ProxyLink
  private let inherited: JSON?
  private let folder: String
  /// For when this control plane no longer leads; `nil` if it is the only one.
  private let saved: SavedPlan?
  private var lastSaved: JSON?
  /// The nodes that have subscribed, and whether they have addresses of their own.
  private var subscribers: [String: Bool] = [:]
  private var key: Crypto.Secret?

  init(_ link: ProxyLink, _ settings: RouteSettings, _ context: ServiceContext) {
    self.link = link
    name = context.membership.node ?? ""
    store = context.store
    inherited = settings.inherited
    folder = context.folders.state + "/routes"
    saved = store.isShared ? SavedPlan(context) : nil
  }

  /// - Parameter wake: asks for another ``publish(_:cells:)``.
  nonisolated func accept(over relay: any Relay, on group: EventLoopGroup, wake: @escaping @Sendable () -> Void) {
    relay.accept(NodePlan.purpose) { [self] node, request, stream in
      await subscribe(node, listens: request["listens"] == true)
      wake()
      let sending: @Sendable () async throws -> Void = { [published] in
        try await stream.sendDocuments(of: published) {
          $0.plans[node]?.with(["challenges": $0.serving.contains(node) ? $0.challenges : nil])
        }
      }
      try await race(on: globalConcurrentExecutor, [sending, { while try await stream.read() != nil {} }])
    }
    relay.accept(ProxyLink.portPurpose) { [published, link] node, request, stream in
      guard published.value.serving.contains(node) else { throw APIError(.forbidden, "node \(node) serves no routes") }
      try await link.carry(to: request, over: stream, on: group.next())
    }
  }

  private func subscribe(_ node: String, listens: Bool) {
    if subscribers.updateValue(listens, forKey: node) != listens { published.update { $0.plans[node] = nil } }
  }

  /// Until the task is cancelled.
  func followChallenges() async {
    var known: [String: ChallengeAnswer] = [:]
    while let all = try? await link.challenges.when({ $0 == known ? nil : $0 }) {
      known = all
      published.update { $0.challenges = .object(JSONObject(all.map { ($0.key, $0.value.json) })) }
    }
  }

  /// - Parameter cells: the targets of the routes.
  /// - Returns: the leader's own part.
  func publish(_ routes: [String: ServedRoute], cells: [Resource]) async throws(StoreError) -> PeerPlan {
    let nodes = try await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner).filter { !$0.isDeleting }
    let places = Dictionary(cells.map { ($0.metadata.uid, $0.metadata.node ?? "") }) { $1 }
    let targets = Dictionary(grouping: Set(routes.values.flatMap(\.plan.targets))) { places[$0.cell] ?? "" }
    let serving = Set(places.keys.filter(link.isServing))
    let allowed = nodes.filter { $0.metadata.name == name || $0.metadata.labels[Self.label] != "false" }
    // A node that has missed a change of a login must not reach the targets on others.
    let logins = routes.filter { $0.value.spec.login != nil }.sorted { $0.key < $1.key }.flatMap { _, route in
      route.declared.bytes(.canonical) + (route.plan.users?.text ?? "").utf8
    }
    let ranges = routes.isEmpty ? [:] : ranges(of: nodes, logins: logins)
    var plans: [String: NodePlan] = [:]
    for node in nodes.map(NodeRecord.init) where node.name == name || subscribers[node.name] != nil {
      var plan = NodePlan()
      if let token = ranges[node.name]?.token {
        plan.peers.own = Set(targets[node.name] ?? [])
        plan.peers.token = token
        plan.peers.origins = Set(
          allowed.filter { $0.metadata.name != node.name }.compactMap { ranges[$0.metadata.name]?.address })
      }
      // A worker on the leader's own host would take the leader's ports.
      let inherits = inherited != nil && IPNetwork(address: node.resource.nodeStatus.address ?? "")?.isOwn == false
      if allowed.contains(where: { $0.metadata.name == node.name }), subscribers[node.name] != false || inherits {
        plan.routes = routes
        plan.settings = inherited
        plan.serving = serving.filter { places[$0] != node.name }
        plan.peers.nodes = ranges.sorted { $0.key < $1.key }.compactMap { other, range in
          guard other != node.name, let cells = targets[other]?.map(\.cell) else { return nil }
          return PeerPlan.Node(index: range.index, token: range.token, cells: Set(cells).sorted())
        }
      }
      plans[node.name] = plan
    }
    let documents = plans.filter { $0.key != name || saved != nil }.mapValues(\.json)
    published.update {
      $0.plans = documents
      $0.serving = Set(plans.filter { !$0.value.routes.isEmpty }.keys)
    }
    await save(documents[name]?.with(["serving": .none]))
    return plans[name]?.peers ?? PeerPlan()
  }

  private func save(_ plan: JSON?) async {
    if let plan, plan != lastSaved, await saved?.write(plan) == true { lastSaved = plan }
  }

  /// Of the nodes that can have tunnels. Without the key, all traffic goes through the leader.
  private func ranges(of nodes: [Resource], logins: [UInt8]) -> [String: (index: UInt8, address: String, token: String)]
  {
    let known = nodes.filter { $0.nodeStatus.overlay?.publicKey != nil }.compactMap { node in
      node.nodeStatus.overlay?.range.flatMap { IPNetwork($0) }.map { (node, $0) }
    }
    guard known.count > 1 else { return [:] }
    let key: Crypto.Secret
    do { key = try relayKey() } catch {
      Logger("routes").warning("without the relay key, requests go through the leader", ["error": .init(error)])
      return [:]
    }
    let digest = Digest.sha256(logins)
    return known.reduce(into: [:]) { all, each in
      let token = Hex.encode(hmacSHA256(digest + each.0.metadata.uid.utf8, key: key))
      all[each.0.metadata.name] = (Overlay.index(of: each.1), "\(each.1.address(1))", token)
    }
  }

  /// Control planes share it, so that tokens outlast a leader.
  private func relayKey() throws -> Crypto.Secret {
    let path = folder + "/relay.key"
    if let known = try key ?? ProtectedFile.read(path) {
      key = known
      return known
    }
    let new = Crypto.Secret.random(32)
    try Files.makeDirectories(folder, mode: 0o700)
    try ProtectedFile.write(new, to: path)
    key = new
    return new
  }
}
