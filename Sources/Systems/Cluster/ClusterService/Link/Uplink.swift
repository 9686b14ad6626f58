import Async
import ClusterAPI
import ClusterSchema
import Crypto
import GRPC
import Gateway
import JSON
import Logging
import Model
import Net
import NodeProtocol
import Store
import System

/// Keeps a session with the leader, for a worker or a follower.
final class Uplink: Sendable {
  struct State {
    var session: LeaderSession?
    var leader: String?
    /// Why there is no session; `nil` during the first attempt.
    var problem: String?
    var saved: SavedNode
    var redials = 0
    /// Of the last attempt.
    var address = ""
    /// Whether the store has followed a full list of the leader, or its word that this node was removed.
    var hasSynced = false
  }

  /// How long a starting worker waits for its own first attempt to connect, and for the leader's list.
  private static let firstSyncStepMax = Duration.seconds(10)

  let state: Monitor<State>
  private let settings: ClusterSettings
  private let context: ServiceContext
  private let links: NodeLinks
  private let content: Content
  private let overlay: OverlayNode?
  /// `nil` on a worker.
  private let authority: LinkAuthority?
  private let key: PrivateKey?
  private let logger = Logger("cluster")

  init(
    _ saved: SavedNode, _ settings: ClusterSettings, _ context: ServiceContext, _ links: NodeLinks, _ content: Content,
    _ overlay: OverlayNode?, authority: LinkAuthority?
  ) async throws {
    state = Monitor(State(problem: "the daemon is starting", saved: saved))
    (self.settings, self.context, self.links, self.content) = (settings, context, links, content)
    self.overlay = overlay
    (self.authority, key) = (authority, authority == nil ? try await SavedNode.key(in: context.folders.state) : nil)
  }

  /// `nil` while it is reached through something else than its own address.
  var leaderHost: (name: String, host: String)? {
    let now = state.value
    guard let name = now.leader, now.saved.worker?.through.isEmpty == true else { return nil }
    return NodeNames.hostAndPort(now.address).map { (name, $0.host) }
  }

  /// Ends the session, and dials at once.
  func redial() { state.update { $0.redials += 1 } }

  @Sendable func tls() throws -> TLSContext {
    let saved = state.value.saved
    if let authority { return try authority.follower(saved.name) }
    // The control plane would only close the connection.
    if let end = try? Certificate(pem: saved.worker?.certificate ?? "").notAfter, end < .now() {
      throw APIError(
        .unauthenticated,
        "its certificate has expired at \(end); if this host's clock is right, run `aether node join` with a new token")
    }
    return try TLSContext(
      client: TLSConfiguration(authority: saved.worker?.authority ?? "", chain: saved.worker?.certificate, key: key))
  }

  func addresses() async throws -> [String] {
    let saved = state.value.saved
    if let worker = saved.worker {
      let found = overlay?.planeAddresses.value ?? []
      return worker.through.isEmpty ? (worker.addresses + found + worker.firstAddresses).distinct : worker.through
    }
    let nodes = try await context.store.all(V1.Node.self, owner: NodeRecord.owner)
    return nodes.filter { $0.metadata.name != saved.name }.flatMap { $0.status.addresses }.distinct
  }

  @Sendable func declare(_ writes: [Write]) async throws(StoreError) -> [WriteOutcome] {
    do {
      // A daemon that has just started gets the time to dial.
      try await withTimeout(settings.timeout) { [state] in
        try await state.wait { $0.session != nil || $0.problem != nil }
      }
      guard let session = state.value.session else {
        throw APIError(
          .unavailable, "node \(state.value.saved.name) is cut off from its control plane, where changes are made",
          retryAfterSeconds: 1)
      }
      return try await session.declare(writes, in: context.store)
    } catch { throw error as? StoreError ?? .refused(APIError(link: error)) }
  }

  /// Waits until the leader has said what belongs on this worker, or until there is no point in waiting.
  ///
  /// - Parameter dialTime: How long the leader has to accept a connection.
  func waitForFirstSync(dialTime: Duration) async {
    // The daemon dials once all its services serve.
    await state.wait(atMost: Self.firstSyncStepMax) { !$0.address.isEmpty }
    await state.wait(atMost: dialTime) { $0.hasSynced || $0.session != nil }
    await state.wait(atMost: Self.firstSyncStepMax) { $0.hasSynced || $0.session == nil }
  }

  // MARK: Dialling

  /// Until the task is cancelled.
  func run(_ hello: Link.Hello, _ kinds: KindRegistry, on group: EventLoopGroup) async throws {
    var (failures, lastUsed) = (0, String?.none)
    while true {
      let redials = state.value.redials
      let redialled: Job = { [state] in try await state.wait { $0.redials != redials } }
      var (problems, refusal) = ([String](), APIError?.none)
      // The one that has just failed may be frozen, and would take the longest.
      let known = (try? await addresses()) ?? []
      for address in known.filter({ $0 != lastUsed }) + known.filter({ $0 == lastUsed }) {
        let (session, start) = (LeaderSession(Dialler(address: address, group: group), tls: tls), ContinuousClock.now)
        state.update { $0.address = address }
        var failure = APIError(.unavailable, "the session has ended")
        do {
          try await race(
            on: globalConcurrentExecutor,
            [redialled, { try await self.hold(session, at: address, hello, kinds, group) }])
        } catch {
          failure = APIError(link: error)
        }
        let wasConnected = state.update { $0.session.take() } != nil
        links.set(nil, to: .leader)
        session.close()
        try Task.checkCancellation()
        problems.append("\(address): \(failure.message)")
        if failure.code != .unavailable { refusal = failure }
        if wasConnected { lastUsed = address }
        if wasConnected, start + .seconds(2) < .now { failures = 0 }
        if wasConnected || refusal != nil || state.value.redials != redials { break }
      }
      note(
        refusal?.message ?? (problems.isEmpty ? "no other control plane is known" : problems.joined(separator: "; ")))
      if refusal?.code == .notFound, authority == nil { await endRemovedWork(kinds) }
      failures += 1
      let mayPassSoon = refusal == nil || storeProblem != nil
      let pause = Backoff(first: .milliseconds(100), last: .seconds(mayPassSoon ? 2 : 10)).delay(failures: failures)
      try await withTimeout(pause * Double.random(in: 0.5...1), redialled)
    }
  }

  private func note(_ problem: String) {
    if problem != state.value.problem { logger.warning("not connected to the leader", ["reason": .string(problem)]) }
    state.update { ($0.problem, $0.leader) = (problem, nil) }
  }

  /// It has been started on other nodes. Data stays until somebody decides about it.
  private func endRemovedWork(_ kinds: KindRegistry) async {
    await overlay?.forgetOthers()
    links.removals.update { $0 += 1 }
    do {
      try await Mirror.discard(in: context.store, kinds) { kinds[$0.kind]?.needs(of: $0).keepsData != true }
    } catch { logger.error("cannot stop the workloads of a removed node", ["error": .init(error)]) }
    state.update { $0.hasSynced = true }
  }

  // MARK: A follower without etcd

  /// Why this follower cannot read the store, or `nil` if it can.
  ///
  /// It then learns of no new, changed or deleted workloads, so it must not count as connected.
  private var storeProblem: String? {
    guard context.store.etcd?.isDown == true else { return nil }
    let name = state.value.saved.name
    return ManagedEtcd.failure.map { "the etcd member of \(name) does not run: \($0)" } ?? "\(name) cannot reach etcd"
  }

  /// Throws once the store has been down for the timeout of a session, which outlasts an election or a restart of etcd.
  @Sendable private func untilStoreIsLost() async throws {
    var lastAnswer = ContinuousClock.now
    while true {
      try await Task.sleep(for: .seconds(1))
      guard let problem = storeProblem else {
        lastAnswer = .now
        continue
      }
      if lastAnswer + settings.timeout < .now { throw APIError(.unavailable, problem) }
    }
  }

  // MARK: One session

  private func hold(
    _ session: LeaderSession, at address: String, _ hello: Link.Hello, _ kinds: KindRegistry, _ group: EventLoopGroup
  ) async throws {
    try await Dialler(address: address, group: group).withClient(tls()) { client in
      let call = try await client.session()
      let (heartbeats, outbox) = (Heartbeats(timeout: settings.timeout), session.outbox)
      let mirror = authority == nil ? Mirror(context.store, kinds, content, links) : nil
      var hello = hello
      hello.epoch = state.value.saved.worker?.epoch ?? 0
      hello.sendsDigests = mirror != nil
      hello.storeProblem = storeProblem ?? ""
      outbox.post(Link.Up(body: .hello(hello)))
      var jobs: [Job] = [
        {
          // The reader gets the reason for which sending fails.
          while let message = try await outbox.receive(), (try? await call.send(message)) != nil {}
          try await untilCancelled()
        },
        { [folder = context.folders.state] in
          try await heartbeats.run {
            if outbox.isEmpty { outbox.post(Link.Up(body: .heartbeat(.current(state: folder)))) }
          }
        },
        { [self] in
          while let message = try await heartbeats.listen({ try await call.replies.next() }) {
            switch message.body {
            case .welcome(let welcome):
              heartbeats.set(timeout: .milliseconds(max(1000, welcome.timeoutMilliseconds)))
              let isFirst = state.value.session == nil
              try await take(welcome, session)
              if isFirst { try await mirror?.sendDigests(to: outbox) }
            case .epoch(let epoch): try await save { $0.worker?.epoch = epoch }
            case .changes(let changes):
              try await mirror?.apply(changes)
              if changes.endsList { state.update { $0.hasSynced = true } }
            case .declared(let answer): session.take(answer)
            case .dial(let dial): session.answer(dial, links)
            case .hangUp(let id): session.hangUp(id)
            default: continue
            }
          }
        },
      ]
      if let mirror { jobs += [mirror.follow, mirror.untilIncomplete, { try await mirror.report(to: outbox) }] }
      if context.store.isShared { jobs.append(untilStoreIsLost) }
      try await race(on: globalConcurrentExecutor, jobs)
    }
  }

  /// With a full disk the session must go on, since it brings the deletions that make room. The next call writes it all.
  ///
  /// - Returns: whether it is on the disk.
  @discardableResult
  private func save(_ change: (inout SavedNode) throws -> Void) async throws -> Bool {
    var saved = state.value.saved
    try change(&saved)
    state.update { $0.saved = saved }
    do { try await saved.write(in: context.folders.state) } catch {
      logger.error("cannot save this node's cluster membership", ["error": .init(error)])
      return false
    }
    return true
  }

  private func take(_ welcome: Link.Welcome, _ session: LeaderSession) async throws {
    guard ProtocolNumbers.spoken.contains(welcome.protocol) else {
      throw APIError(.failedPrecondition, "the control plane has chosen the unknown protocol \(welcome.protocol)")
    }
    if authority == nil, try await save({ try $0.take(welcome) }),
      state.value.saved.configuration != settings.saved?.configuration
    {
      context.restart("to use the control plane's policy, quotas and rate")
    }
    links.set(session, to: .leader)
    if state.value.session == nil { logger.info("connected to the leader", ["leader": .string(welcome.leader)]) }
    state.update { ($0.session, $0.leader, $0.problem) = (session, welcome.leader, nil) }
  }
}

extension SavedNode {
  mutating func take(_ welcome: Link.Welcome) throws {
    configuration = try JSON(object: welcome.configuration, "configuration")
    guard var worker else { return }
    _ = (try Certificate(pem: welcome.certificate), try Certificate(pem: welcome.authority))
    (worker.certificate, worker.authority, worker.addresses) = (
      welcome.certificate, welcome.authority, welcome.addresses
    )
    self.worker = worker
  }
}
