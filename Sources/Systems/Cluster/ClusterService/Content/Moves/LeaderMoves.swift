import Async
import ClusterAPI
import ClusterSchema
import Control
import Gateway
import JSON
import Model
import Store
import Synchronization
import Tunnels

/// The leader's side of moves: it connects source and target, and knows which moves are under way.
///
/// It stores nothing. A move that it does not know of will never be completed, so whatever a node still holds for one is
/// settled by the resource's label alone.
actor LeaderMoves: Mover {
  /// A move ends when no byte has passed for this long. A grace period may take most of it.
  private static let silenceMax = Duration.seconds(1800)
  private static let retryDelayMax = Duration.seconds(1800)

  private struct Move {
    var resource: Resource
    var target: String
  }

  private let store: ResourceStore
  private let membership: Membership
  private let kinds: MovableKinds
  private let links: any Links
  private let own: NodeMoves
  /// By uid.
  private var moves: [String: Move] = [:] { didSet { watch.noteChange(hasMoves: !moves.isEmpty) } }
  nonisolated let watch = MoveWatch()
  /// Attempts that have stopped work in vain, by target and uids.
  private var failures: [[String]: (count: Int, retryAt: ContinuousClock.Instant, error: any Error)] = [:]

  init(_ context: ServiceContext, _ links: any Links, _ own: NodeMoves) {
    (store, membership, kinds, self.links, self.own) = (
      context.store, context.membership, MovableKinds(context), links, own
    )
  }

  func prepare(_ resources: [Resource], for node: String) async throws {
    let moving = resources.filter { $0.metadata.node ?? node != node && kinds.moves($0) }
    for resource in moving { moves[resource.metadata.uid] = Move(resource: resource, target: node) }
    do {
      for case (let source?, let group) in Dictionary(grouping: moving, by: \.metadata.node) {
        try await copy(group, from: source, to: node)
      }
    } catch {
      abandon(moving)
      throw error
    }
  }

  func abandon(_ resources: [Resource]) { for resource in resources { moves[resource.metadata.uid] = nil } }

  /// What is about to be placed on a node.
  func resources(movingTo node: String) -> [Resource] { moves.values.filter { $0.target == node }.map(\.resource) }

  /// Forgets the moves that have been completed.
  ///
  /// - Returns: whether all could be read.
  func review() async -> Bool {
    var isComplete = true
    for (uid, move) in moves {
      let stored: Resource?
      do { stored = try await store.find(move.resource.key) } catch {
        isComplete = false
        continue
      }
      guard stored?.metadata.uid != uid || stored?.metadata.node != move.resource.metadata.node,
        moves[uid]?.resource.metadata.revision == move.resource.metadata.revision
      else { continue }
      moves[uid] = nil
    }
    return isComplete
  }

  /// - Returns: the uids of those for which the node need not wait any longer: it keeps what it has halted, and will not
  ///   get what it has received.
  func abandoned(among held: [HeldResource], on node: String) async throws -> [String] {
    var abandoned: [String] = []
    for entry in held {
      // In this order: a move is forgotten only after its label has changed.
      if let move = moves[entry.uid], entry.isArriving ? move.target == node : move.resource.metadata.node == node {
        continue
      }
      let stored = try await store.find(entry.key)
      let isThere = stored?.metadata.uid == entry.uid && stored?.metadata.node == node
      if isThere != entry.isArriving { abandoned.append(entry.uid) }
    }
    return abandoned
  }

  // MARK: Copying

  private func copy(_ resources: [Resource], from source: String, to target: String) async throws {
    let attempt = [target] + resources.map(\.metadata.uid)
    failures = failures.filter { $0.value.retryAt + Self.retryDelayMax > .now }
    if let failure = failures[attempt], failure.retryAt > .now { throw failure.error }
    let progress = Progress()
    do {
      let watch: Job = {
        while case let deadline = progress.last.withLock({ $0 }) + Self.silenceMax, deadline > .now {
          try await Task.sleep(until: deadline)
        }
        throw APIError(.unavailable, "\(source) or \(target) has stopped answering")
      }
      try await race(
        on: globalConcurrentExecutor, [watch, { try await self.relay(resources, from: source, to: target, progress) }])
      failures[attempt] = nil
    } catch {
      // Each attempt interrupts the work, so one that keeps failing is made less and less often.
      if progress.hasHalted.load(ordering: .relaxed) {
        let count = failures[attempt]?.count ?? 0
        let delay = Backoff(first: .seconds(5), last: Self.retryDelayMax).delay(failures: 2 * count + 1)
        failures[attempt] = (count + 1, .now + delay, error)
      }
      throw error
    }
  }

  private final class Progress: Sendable {
    let last = Mutex(ContinuousClock.now)
    let hasHalted = Atomic(false)
  }

  private nonisolated func relay(_ resources: [Resource], from source: String, to target: String, _ progress: Progress)
    async throws
  {
    let (all, withData) = (resources.map(\.json), resources.filter(kinds.keepsData).map(\.json))
    let request = MoveRequest(target: target).json
    try await open(NodeMoves.receiving, request, on: target) { receiver in
      try await receiver.send(list: withData)
      // It has found no reason against them.
      _ = try await receiver.document()
      try await self.open(NodeMoves.sending, request, on: source) { sender in
        try await sender.send(list: all)
        progress.hasHalted.store(true, ordering: .relaxed)
        while let piece = try await sender.stream.read() {
          progress.last.withLock { $0 = .now }
          do { try await receiver.stream.write(piece) } catch {
            // Which has the reason.
            _ = try await receiver.stream.read()
            throw error
          }
        }
      }
      await receiver.stream.endOutput()
      // Everything is on its disk.
      _ = try await receiver.document()
    }
    // The target continues from the stored statuses, and would take a process that still runs there for a lost one.
    for resource in resources where !kinds.keepsData(resource) {
      let stored = try await store.wait(for: resource) { Hold.isFinal($0.status) || $0.metadata.node != source }
      if let stored, stored.metadata.node != source { throw APIError(.conflict, "\(resource.key) has left \(source)") }
    }
  }

  private nonisolated func open(
    _ purpose: String, _ request: JSON, on node: String, _ body: @Sendable (Frames) async throws -> Void
  ) async throws {
    if node == membership.node {
      return try await Loopback.open(to: { try await self.own.answer(purpose, request, Frames($0)) }) {
        try await body(Frames($0))
      }
    }
    let role = try await store.get(V1.Node.self, NodeRecord.key(node)).status.role
    guard role != .kubernetes else {
      throw APIError(.failedPrecondition, "data cannot be copied to or from Kubernetes (node \(node))")
    }
    try await links.open(purpose, request, to: role == .worker ? .worker(node) : .follower(node)) {
      try await body(Frames($0))
    }
  }
}

/// What the kinds of this daemon say about moves.
struct MovableKinds: Sendable {
  private var sites: [String: Site] = [:]
  private(set) var keepers: [String: any DataKeeper] = [:]

  init(_ context: ServiceContext) {
    for service in context.services {
      for kind in type(of: service).kinds.map(\.definition) {
        (sites[kind.kind], keepers[kind.kind]) = (kind.site, service as? any DataKeeper)
      }
    }
  }

  private func needs(_ resource: Resource) -> NodeNeeds? {
    if case .node(let needs) = sites[resource.kind] { needs(resource) } else { nil }
  }

  /// Work on devices goes on, whichever node speaks for it.
  func moves(_ resource: Resource) -> Bool { needs(resource)?.needsLeader == false }
  func keepsData(_ resource: Resource) -> Bool { keepers[resource.kind] != nil }
}
