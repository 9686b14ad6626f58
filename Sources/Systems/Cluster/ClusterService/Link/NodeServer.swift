import Async
import ClusterAPI
import ClusterSchema
import Crypto
import GRPC
import Gateway
import HTTP
import HTTPServer
import JSON
import Logging
import Model
import Net
import NodeProtocol
import Store

/// The Node API of a control plane. All of them listen; only the leader accepts calls.
struct NodeServer: Link.ClusterService {
  let settings: ClusterSettings
  let context: ServiceContext
  let gateway: Gateway
  let content: Content
  let authority: LinkAuthority
  let roster: Roster
  let links: NodeLinks
  let group: EventLoopGroup
  private let logger = Logger("cluster")

  func bind() throws -> HTTPServer {
    var configuration = HTTPServerConfiguration()
    // Each stream has a connection of its own, which is used again when the stream is reset.
    configuration.limits.http2.concurrentStreams = 8
    (configuration.limits.http2.resetBurst, configuration.limits.http2.resetsPerSecond) = (10_000, 5000)
    configuration.limits.bodyBytes = .max
    var small = GRPCLimits()
    small.receivedMessageBytes = 16 << 10
    let (nodes, strangers) = (GRPCRouter([self]), GRPCRouter([self], limits: small))
    let (address, tls) = (try settings.listenAddress(), try authority.server())
    do {
      return try HTTPServer.bind(address, group: group, tls: tls, configuration: configuration) { stream in
        (stream.peer.certificate == nil ? strangers : nodes).accept(stream)
      }
    } catch { throw APIError(.unavailable, "cannot listen for nodes at \(address) (cluster.listen): \(error)") }
  }

  /// Runs a call on the leader.
  func leading<Value>(_ call: () async throws -> Value) async throws -> Value {
    guard context.membership.isLeader, roster.addresses.value != nil else {
      throw GRPCError(.unavailable, "this control plane is not the leader")
    }
    do { return try await call() } catch { throw APIError(link: error).status }
  }

  /// A worker's certificate counts only while its Node exists and has its key, which is how it is revoked.
  private func caller(_ call: GRPCContext) async throws -> (peer: Peer, node: Typed<V1.Node>, key: PublicKey) {
    let holder = try Holder.of(call.peer.certificate)
    guard let node = try await context.store.find(V1.Node.self, NodeRecord.key(holder.name)), !node.isDeleting,
      holder.peer == .follower(holder.name) || node.status.key == holder.fingerprint
    else { throw NodeRecord.removed(holder.name, holder.peer) }
    return (holder.peer, node, holder.key)
  }

  func negotiate(_ low: UInt32, _ high: UInt32, version: String) throws(APIError) -> UInt32 {
    if let number = ProtocolNumbers.common(min: low, max: high) { return number }
    let (own, isOld) = (ProtocolNumbers.spoken, high < ProtocolNumbers.spoken.lowerBound)
    throw APIError(
      .failedPrecondition,
      "version \(version.prefix(40)) is too \(isOld ? "old" : "new"): it speaks protocols \(low) to \(high), and the "
        + "control plane (\(gateway.configuration.version)) \(own.lowerBound) to \(own.upperBound); update the "
        + (isOld ? "node" : "control plane first"))
  }

  /// - Parameter key: of a worker.
  func welcome(_ name: String, key: PublicKey?, protocol number: UInt32) throws -> Link.Welcome {
    var welcome = Link.Welcome(protocol: number, addresses: roster.addresses.value ?? [])
    welcome.timeoutMilliseconds = UInt32(settings.timeout / .milliseconds(1))
    welcome.leader = context.membership.node ?? ""
    guard let key else { return welcome }
    welcome.configuration = gateway.configuration.settings.members("policy", "quotas", "rate").bytes(.canonical)
    welcome.certificate = try authority.issue(worker: name, for: key, lifetime: settings.certificateLifetime).pem
    welcome.authority = authority.bundle
    return welcome
  }

  // MARK: Sessions

  func session(
    _ requests: GRPCRequests<Link.Up>, _ responses: GRPCResponses<Link.Down>, _ call: GRPCContext
  ) async throws {
    try await leading {
      let (peer, node, key) = try await caller(call)
      let (heartbeats, outbox) = (Heartbeats(timeout: settings.timeout), Channel<Link.Down>(capacity: 4))
      let receive: @Sendable () async throws -> Link.Up? = {
        let message = try await heartbeats.listen { try await requests.next() }
        if case .heartbeat(let beat) = message?.body {
          roster.note(beat, of: node.metadata.name)
        }
        return message
      }
      do {
        try await race(
          on: globalConcurrentExecutor,
          [
            { while let message = try await outbox.receive() { try await responses.send(message) } },
            {
              try await heartbeats.run {
                if outbox.isEmpty { outbox.post(Link.Down(body: .heartbeat(Link.Nothing()))) }
              }
            },
            {
              guard case .hello(let hello) = try await receive()?.body else {
                throw APIError.invalid("the first message", "is not a hello")
              }
              let (session, number) = try await admit(peer, node, hello, from: call.peer.address, outbox)
              defer { roster.remove(session) }
              defer { session.end(peer.notConnected) }
              try await run(session, key: key, protocol: number, receive)
            },
          ])
      } catch {
        // Cancelling the job that reads cancels the call, and so the other jobs, which may overtake the cause.
        let isCancelled = error is CancellationError || (error as? GRPCError)?.code == .cancelled
        let cause = isCancelled ? outbox.failure ?? error : error
        let reason = APIError(link: cause).message
        logger.info("a session has ended", ["node": .string(node.metadata.name), "reason": .string(reason)])
        throw cause
      }
    }
  }

  private func admit(
    _ peer: Peer, _ node: Typed<V1.Node>, _ hello: Link.Hello, from address: SocketAddress, _ outbox: Channel<Link.Down>
  ) async throws -> (NodeSession, UInt32) {
    let name = node.metadata.name
    do {
      let number = try negotiate(hello.protocolMin, hello.protocolMax, version: hello.version)
      guard hello.storeProblem.isEmpty || peer == .worker(name) else {
        throw APIError(.failedPrecondition, String(hello.storeProblem.prefix(500)))
      }
      var facts = try hello.facts(role: peer == .worker(name) ? .worker : .follower, address: address.host)
      facts.protocol = Int64(number)
      let isAhead = hello.epoch > node.status.epoch
      guard hello.epoch < 1 << 50 else { throw APIError.invalid("hello.epoch", "is too large") }
      facts[.awaitsRecovery] = .some(isAhead ? true : .null)
      let session = NodeSession(peer, of: node, hello, facts: facts, outbox: outbox, timeout: settings.timeout)
      try await roster.add(session)
      logger.info("a node has connected", ["node": .string(name), "version": .string(hello.version)])
      return (session, number)
    } catch let refusal as APIError {
      roster.note(refusal.message, of: name)
      throw refusal
    }
  }

  private func run(
    _ session: NodeSession, key: PublicKey, protocol number: UInt32,
    _ receive: @escaping @Sendable () async throws -> Link.Up?
  ) async throws {
    let isWorker = session.peer == .worker(session.name)
    let greet: @Sendable () async throws -> [String] = {
      let welcome = try welcome(session.name, key: isWorker ? key : nil, protocol: number)
      try await session.outbox.send(Link.Down(body: .welcome(welcome)))
      return welcome.addresses
    }
    let first = try await greet()
    let renew: Job = {
      var told = first
      while true {
        try await withTimeout(min(settings.certificateLifetime / 3, .seconds(86_400))) { [told] in
          try await roster.addresses.wait { $0 != told }
        }
        told = try await greet()
      }
    }
    guard isWorker else { return try await session.run([renew, { while try await receive() != nil {} }]) }
    if session.awaitsRecovery {
      return try await session.run([renew, { try await session.refuse(receive) }])
    }
    let feed = Feed(node: session.name, gateway, content, to: session.outbox, awaitsDigests: session.hello.sendsDigests)
    let declarations = Declarations(node: session.name, gateway: gateway, audit: context.audit)
    try await session.run([renew, feed.run, { try await session.take(receive, feed, declarations) }])
  }

  // MARK: Streams

  func stream(
    _ requests: GRPCRequests<Link.Frame>, _ responses: GRPCResponses<Link.Frame>, _ call: GRPCContext
  ) async throws {
    try await leading {
      let (peer, node, _) = try await caller(call)
      guard let session = roster[node.metadata.name], session.peer == peer, session.uid == node.metadata.uid else {
        throw peer.notConnected
      }
      let first = Monitor<Link.Frame?>(nil)
      try await withTimeout(settings.timeout) {
        let frame = try await requests.next()
        first.update { $0 = frame }
      }
      let carry: @Sendable (LinkStream) async -> Void = { [loop = call.peer.loop] stream in
        await stream.carry(on: loop, send: { try await responses.send($0) }, receive: { try await requests.next() })
      }
      switch first.value?.body {
      case .answer(let id): if let stream = session.opened[id] { await carry(stream) }
      case .open(let open):
        let (id, stream) = try session.accepted.add()
        defer { session.accepted.close(id) }
        try await race(
          on: globalConcurrentExecutor, [{ await carry(stream) }, { try await links.serve(stream, open, of: peer) }])
      default: throw APIError.invalid("the first frame", "is neither open nor answer")
      }
    }
  }

  func leave(_ request: Link.Nothing, _ call: GRPCContext) async throws -> Link.Nothing {
    try await leading {
      let (peer, node, _) = try await caller(call)
      // The node has ended its own session before. One that goes on belongs to the machine of which this is a copy.
      try await withTimeout(settings.timeout * 2) { try await roster.untilAbsent(node.metadata.name) }
      guard peer == .worker(node.metadata.name), roster[node.metadata.name] == nil else {
        throw APIError(.alreadyExists, "another host is connected as node \(node.metadata.name)")
      }
      try await context.store.delete(node.key, uid: node.metadata.uid)
      record("left", node.metadata.name, by: NodeRecord.owner, from: call)
      return Link.Nothing()
    }
  }

  func record(_ event: String, _ name: String, by user: String, from call: GRPCContext) {
    let detail = "from \(call.peer.address.host)"
    context.audit.record(
      AuditLog.WorkloadEntry(time: .now(), user: user, kind: NodeRecord.kind, name: name, event: event, detail: detail))
  }
}

extension GRPCRequests {
  fileprivate func next() async throws -> Request? {
    var iterator = makeAsyncIterator()
    return try await iterator.next()
  }
}
