import Artifacts
import ClusterAPI
import Gateway
import Images
import JSON
import Model
import OperationsSchema
import Secrets

/// What work needs on its node besides its resource: secrets, images, artifacts, and its own data.
struct Content: Sendable {
  private static let asking = "moves"

  let mover: LeaderMoves
  private let context: ServiceContext
  private let links: any Links
  private let moves: NodeMoves
  private let library: Library

  /// Before the control loop starts.
  init(_ context: ServiceContext, _ links: any Links) throws {
    (self.context, self.links, moves) = (context, links, try NodeMoves(context))
    mover = LeaderMoves(context, links, moves)
    library = Library(context, links, mover)
    guard context.membership.node != nil else { return }
    context.service((any ImageKeeper).self)?.setOrigin(library)
    for (service, store) in library.artifacts {
      store.source.withLock { [library] in $0 = { try await library.obtain($0, owner: $1, of: service) } }
    }
  }

  /// On a control plane, before the control loop starts.
  func reclaimArrivals() async throws { try await moves.reclaimArrivals(in: context.folders.state) }

  /// Answers other nodes from now on. Before links are started.
  ///
  /// - Returns: its work in the background, until that is cancelled.
  func serve(_ gateway: Gateway, isControlPlane: Bool) async -> Task<Void, Never> {
    await moves.start(gateway.controller)
    handleStreams()
    let membership = context.membership
    return Task {
      await withDiscardingTaskGroup { tasks in
        func every(_ interval: Duration, _ work: @escaping @Sendable () async throws -> Void) {
          // What fails, as it does without a leader, is done in a later round.
          tasks.addTask { while (try? await Task.sleep(for: interval)) != nil { try? await work() } }
        }
        tasks.addTask { await moves.watch.run(following: context.store) { await moves.review() } }
        every(.milliseconds(500)) {
          try await moves.watch.untilThereAreMoves()
          await moves.settle(asking: abandoned)
        }
        if isControlPlane {
          tasks.addTask { await mover.watch.run(following: context.store) { await mover.review() } }
          every(.seconds(2)) { if !membership.isLeader { try await library.catchUp() } }
        } else {
          every(.seconds(600)) { try await library.removeUnnamed() }
        }
      }
    }
  }

  private func handleStreams() {
    links.handle(Library.images) { try await library.serveImage(to: $0, $1, Frames($2)) }
    links.handle(Library.artifacts) { try await library.serveArtifact(to: $0, $1, Frames($2)) }
    links.handle(Library.comparing) { try await library.compare(with: $0, $1, Frames($2)) }
    for purpose in [NodeMoves.sending, NodeMoves.receiving] {
      links.handle(purpose) { peer, request, stream in
        guard peer == .leader else { throw APIError(.forbidden, "only the leader moves workloads") }
        try await moves.answer(purpose, request, Frames(stream))
      }
    }
    links.handle(Self.asking) { peer, _, stream in
      switch peer {
      case .leader: throw APIError(.forbidden, "only the leader knows of moves")
      case .worker(let node), .follower(let node):
        let frames = Frames(stream)
        let held = try await (frames.document().arrayValue ?? []).map { try HeldResource($0) }
        try await frames.send(.array(mover.abandoned(among: held, on: node).map(JSON.string)))
      }
    }
  }

  @Sendable private func abandoned(among held: [HeldResource]) async throws -> [String] {
    if context.membership.isLeader { return try await mover.abandoned(among: held, on: context.membership.node ?? "") }
    // As many as fit into a frame; the others follow when these are settled.
    let question = JSON.array(held.prefix(5000).map(\.json))
    return try await links.open(Self.asking, [:], to: .leader) { stream in
      let frames = Frames(stream)
      try await frames.send(question)
      return try await Optional(frames.document()).words
    }
  }

  // MARK: Secrets

  private var keys: SecretKeys? { context.service((any SecretKeeper).self)?.keys }

  /// A resource as the leader sends it to a worker. The values of a secret are in the clear: it must not be stored.
  func export(_ resource: Resource) -> Resource {
    guard resource.kind == V1.Secret.kind, let keys else { return resource }
    var resource = resource
    // One that cannot be opened stays sealed, and the work that needs it reports that, as on a single machine.
    resource.spec = (try? SecretSpec.unsealed(resource.spec, of: resource.key, by: keys)) ?? resource.spec
    return resource
  }

  /// An exported resource as a worker stores it. The same values give the same specification.
  func `import`(_ resource: Resource, previous: Resource?) throws(APIError) -> Resource {
    guard resource.kind == V1.Secret.kind, let keys else { return resource }
    try SecretSpec.check(resource.spec)
    var resource = resource
    if let previous, export(previous).spec == resource.spec {
      resource.spec = previous.spec
    } else if !SecretSpec.hasSealedValues(resource.spec) {
      resource.spec = try SecretSpec.sealed(resource.spec, of: resource.key, by: keys)
    }
    return resource
  }
}
