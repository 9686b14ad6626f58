import Async
import ClusterAPI
import ClusterSchema
import JSON
import Logging
import Model
import NodeProtocol
import Store
import System

/// The sessions that the leader has, and the statuses of the Nodes that follow from them. One loop writes those, so that
/// the end of a session cannot overtake the start of the next.
final class Roster: Sendable {
  private struct State {
    var sessions: [String: NodeSession] = [:]
    var refusals: [String: String] = [:]
    var pressures: [String: Link.Heartbeat] = [:]
    var isStale = true
  }

  /// Of all control planes, the leader's first; `nil` until the statuses have been written once.
  let addresses = Monitor<[String]?>(nil)
  /// The uids whose data an administrator has given up in a recovery.
  let discarded = Monitor<Set<String>>([])
  private let state = Monitor(State())
  private let name: String
  private let store: ResourceStore
  private let links: NodeLinks
  private let timeout: Duration
  private let logger = Logger("cluster")

  init(of name: String, _ store: ResourceStore, _ links: NodeLinks, timeout: Duration) {
    (self.name, self.store, self.links, self.timeout) = (name, store, links, timeout)
  }

  subscript(name: String) -> NodeSession? { state.value.sessions[name] }

  var sessions: [NodeSession] { Array(state.value.sessions.values) }

  /// Takes the place of an earlier session of the same process. That of another process is either dead, which shows
  /// within the timeout, or on a machine with a copy of the disk, which keeps its place.
  func add(_ session: NodeSession) async throws {
    let name = session.name
    if let earlier = self[name], earlier.hello.instance == session.hello.instance {
      earlier.end(APIError(.unavailable, "the node has reconnected"))
    }
    try await withTimeout(timeout * 2) { try await self.untilAbsent(name) }
    try state.update { state in
      guard name != self.name, state.sessions[name] == nil else {
        throw APIError(
          .alreadyExists,
          "a second host, at \(session.facts.address ?? ""), claims to be node \(name); if it is a copy, run "
            + "`aether node leave --force` there, and join it under another name")
      }
      state.sessions[name] = session
      // In the same step, so that no status shows it cordoned without the reason.
      state.refusals[name] = session.awaitsRecovery ? Recovery.advice : nil
      state.isStale = true
      links.set(session, to: session.peer)
    }
  }

  func untilAbsent(_ name: String) async throws { try await state.wait { $0.sessions[name] == nil } }

  func remove(_ session: NodeSession) {
    state.update { state in
      guard state.sessions[session.name] === session else { return }
      (state.sessions[session.name], state.isStale) = (nil, true)
      links.set(nil, to: session.peer)
    }
  }

  func note(_ refusal: String, of name: String) { state.update { ($0.refusals[name], $0.isStale) = (refusal, true) } }

  /// - Parameter own: what the leader's own Node has.
  func run(own: V1.Node.Status) async {
    while !Task.isCancelled {
      do {
        try await race(
          on: globalConcurrentExecutor,
          [
            followNodes, followOwnPressure,
            { [self] in
              while true {
                state.update { $0.isStale = false }
                try await reconcile(own)
                try await withTimeout(timeout) { [state] in try await state.wait(until: \.isStale) }
              }
            },
          ])
      } catch {
        guard (try? await Task.sleep(for: .seconds(1))) != nil else { return }
        logger.error("cannot write the statuses of nodes", ["error": .init(error)])
      }
    }
  }

  /// Only the beginning and the end of a shortage are stored.
  func note(_ beat: Link.Heartbeat, of node: String) {
    let known = state.value.pressures[node]
    guard
      known?.diskPressure.isEmpty != beat.diskPressure.isEmpty
        || known?.memoryPressure.isEmpty != beat.memoryPressure.isEmpty
    else { return }
    state.update {
      $0.pressures[node] = beat
      $0.isStale = true
    }
  }

  @Sendable private func followOwnPressure() async throws {
    while true {
      note(.current(state: store.path), of: name)
      try await Task.sleep(for: .seconds(10))
    }
  }

  @Sendable private func followNodes() async throws {
    await store.follow(ChangeFilter(kind: NodeRecord.kind), logger: logger) {
      state.update { $0.isStale = true }
    } take: { changes in
      if changes.contains(where: { $0.type != .updated || $0.resource.isDeleting }) {
        state.update { $0.isStale = true }
      }
    }
  }

  private func reconcile(_ own: V1.Node.Status) async throws {
    let known = state.value
    var nodes = try await store.all(V1.Node.self, owner: NodeRecord.owner)
    if !nodes.contains(where: { $0.metadata.name == name }) {
      nodes.append(Typed(expecting: try await store.create(NodeRecord.new(name, status: [:]))))
    }
    let present = Set(nodes.filter { !$0.isDeleting }.map(\.metadata.uid))
    for session in known.sessions.values where !present.contains(session.uid) {
      session.end(NodeRecord.removed(session.name, session.peer))
    }
    var planes = own.addresses
    for node in nodes {
      let (name, role) = (node.metadata.name, node.status.role)
      var fields = V1.Node.Status(connected: false)
      if name == self.name {
        fields = own
        fields.connected = true
      } else if let session = known.sessions[name], present.contains(session.uid) {
        fields = session.facts
        fields.connected = true
      } else if role == .leader {
        fields.role = .follower
      } else if role != .worker, role != .follower {
        // Somebody else speaks for it.
        continue
      }
      if let beat = known.pressures[name] {
        fields[.diskPressure] = .some(String(beat.diskPressure.prefix(200)).nonEmpty?.json ?? .null)
        fields[.memoryPressure] = .some(String(beat.memoryPressure.prefix(200)).nonEmpty?.json ?? .null)
      }
      if let refusal = known.refusals[name] {
        fields.refusal = refusal
      } else if fields.connected {
        fields[.refusal] = .some(.null)
      }
      if !node.isDeleting { planes += (fields.has(.addresses) ? fields : node.status).addresses }
      guard fields.changes(node) else { continue }
      do { try await store.report(fields, ofNode: name) } catch { guard case .notFound = error else { throw error } }
    }
    let names = Set(nodes.map(\.metadata.name))
    state.update { $0.refusals = $0.refusals.filter { names.contains($0.key) } }
    addresses.update { $0 = Array(planes.distinct.prefix(NodeNames.addressesMax)) }
  }
}

extension NodeRecord {
  static func new(_ name: String, labels: [String: String] = [:], status: JSON) -> Resource {
    let metadata = Metadata(name: name, owner: owner, labels: labels, finalizers: NodeKind.definition.finalizers)
    return Resource(kind: kind, metadata: metadata, status: status)
  }

  static func removed(_ name: String, _ peer: Peer) -> APIError {
    let advice =
      peer == .worker(name)
      ? ", or has joined after its backup; `aether node join` with a new token keeps its data, and "
        + "`aether node leave --force` deletes it" : "; stop its daemon"
    return APIError(.notFound, "node \(name) has been removed from the cluster" + advice)
  }
}

extension Array where Element: Hashable {
  var distinct: [Element] {
    var seen: Set<Element> = []
    return filter { seen.insert($0).inserted }
  }
}

extension Link.Hello {
  /// For the status of its Node.
  func facts(role: V1.Node.Status.Role, address: String) throws(APIError) -> V1.Node.Status {
    let texts = [version, instance] + kinds + labels.keys + labels.values
    guard kinds.count <= 256, labels.count <= 128,
      texts.allSatisfy({ Labels.isValid($0.replacing("+", with: "-"), min: 0) })
    else { throw .invalid("hello", "has too many kinds or labels, or an invalid one") }
    try NodeNames.check(addresses: addresses, field: "hello.addresses")
    func bounded(_ amount: Int64) -> Int64 { min(max(amount, 0), 1 << 50) }
    let capacity = NodeRecord.Amounts(
      millicores: bounded(millicores), memoryBytes: bounded(memoryBytes), workloads: bounded(workloads))
    // A worker must not be able to lure other nodes.
    return .init(
      role: role, version: version, address: address, addresses: role == .worker ? nil : addresses,
      capacity: capacity.status, kinds: kinds, labels: Members(sorting: labels.filter { $0.key != Metadata.nodeLabel }))
  }
}
