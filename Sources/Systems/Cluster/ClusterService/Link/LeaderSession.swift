import Async
import GRPC
import Model
import Net
import NodeProtocol
import Store
import Synchronization
import Tunnels

/// Makes connections to one address of a control plane.
struct Dialler: Sendable {
  /// Short, since a leader that has frozen still accepts connections.
  private static let connectTimeout = Duration.seconds(4)

  let address: String
  let group: EventLoopGroup

  func client(_ tls: TLSContext) throws -> (client: GRPCClient, loop: EventLoop) {
    guard let (host, port) = NodeNames.hostAndPort(address) else {
      throw APIError.invalid(address, "is not a valid address")
    }
    var configuration = GRPCClientConfiguration()
    (configuration.connect.tls, configuration.connect.peerName) = (tls, .spiffeID(LinkAuthority.serverID))
    (configuration.connect.timeout, configuration.backoffMax) = (Self.connectTimeout, .milliseconds(1))
    configuration.authority = LinkAuthority.serverName
    let loop = group.next()
    return (GRPCClient(.host(host, port: port), on: loop, configuration: configuration), loop)
  }

  /// For one call.
  func withClient<Value>(_ tls: TLSContext, _ body: (Link.ClusterClient) async throws -> Value) async throws -> Value {
    let client = try client(tls).client
    defer { Task { await client.close() } }
    return try await body(Link.ClusterClient(client))
  }
}

/// A node's side of its session.
final class LeaderSession: StreamOpener {
  private static let idleMax = 16

  let outbox = Channel<Link.Up>(capacity: 2)
  private let dialler: Dialler
  private let tls: @Sendable () throws -> TLSContext
  private let (opened, accepted) = (StreamTable(to: .leader), StreamTable(to: .leader))
  /// A stream has a connection to itself, so that one whose reader is slow holds up no other, nor the session.
  private let idle = Mutex<[(client: GRPCClient, loop: EventLoop)]>([])
  private let declarations = Monitor((open: [UInt64: Channel<Link.Declared>](), last: UInt64(0), isClosed: false))

  init(_ dialler: Dialler, tls: @escaping @Sendable () throws -> TLSContext) {
    (self.dialler, self.tls) = (dialler, tls)
  }

  func close() {
    outbox.finish(throwing: Peer.leader.notConnected)
    opened.closeAll()
    accepted.closeAll()
    idle.withLock { $0 = [] }
    declarations.update { $0.isClosed = true }
    for answer in declarations.value.open.values { answer.finish() }
  }

  // MARK: Streams

  func open<Value: Sendable>(
    _ open: Link.Open, _ body: @Sendable (any Tunnel) async throws -> Value
  ) async throws -> Value {
    let (id, stream) = try opened.add()
    defer { opened.close(id) }
    async let _: Void = carry(stream, first: .open(open))
    return try await stream.use(body)
  }

  func answer(_ dial: Link.Dial, _ links: NodeLinks) {
    // The leader has the same limit; it gives up a stream that is not answered.
    guard let open = dial.open, let (id, stream) = try? accepted.add(dial.id) else { return }
    Task {
      defer { accepted.close(id) }
      try await race(
        on: globalConcurrentExecutor,
        [
          { await self.carry(stream, first: .answer(id)) }, { try await links.serve(stream, open, of: .leader) },
        ])
    }
  }

  func hangUp(_ id: UInt64) { accepted.close(id) }

  private func carry(_ stream: LinkStream, first: Link.Frame.Body) async {
    do {
      let (client, loop) = try idle.withLock { $0.popLast() } ?? dialler.client(tls())
      let options = GRPCCallOptions(onEnd: { _, _ in stream.close() })
      let call = try await Link.ClusterClient(client).stream(options: options)
      defer { call.cancel() }
      try await call.send(Link.Frame(body: first))
      await stream.carry(on: loop, send: { try await call.send($0) }, receive: { try await call.replies.next() })
      call.cancel()
      idle.withLock { if $0.count < Self.idleMax { $0.append((client, loop)) } }
    } catch { stream.close() }
  }

  // MARK: Declarations

  func take(_ answer: Link.Declared) { declarations.update { $0.open.removeValue(forKey: answer.id) }?.post(answer) }

  /// The answer comes after the changes that it has caused, so the store has them when this returns.
  func declare(_ writes: [Write], in store: ResourceStore) async throws -> [WriteOutcome] {
    var (sent, before) = ([Link.Write](), [Resource?]())
    for write in writes {
      before.append(try await store.find(write.key))
      sent.append(try Link.Write(write, local: before[before.count - 1]))
    }
    guard sent.reduce(0, { $0 + ($1.resource?.byteCount ?? 0) }) <= 3 << 20 else {
      throw APIError(.tooLarge, "a node can declare up to 3 MiB at once")
    }
    let answers = Channel<Link.Declared>(capacity: 1)
    let id = try await declarations.when { state -> UInt64? in
      guard !state.isClosed else { throw Peer.leader.notConnected }
      guard state.open.count < NodeSession.declarationsMax else { return nil }
      state.last += 1
      state.open[state.last] = answers
      return state.last
    }
    outbox.post(Link.Up(body: .declaration(Link.Declaration(id: id, writes: sent))))
    guard let answer = try await answers.receive() else {
      throw APIError(
        .unavailable, "the connection to the control plane was lost; the change may have been made",
        retryAfterSeconds: 1)
    }
    if let error = APIError(sent: answer.error) {
      // Callers read again and retry after these.
      let (key, now) = (writes[0].key, try await store.find(writes[0].key)?.metadata.revision)
      switch error.code {
      case .notFound where now == nil: throw StoreError.notFound(key)
      case .alreadyExists: throw StoreError.alreadyExists(key)
      case .conflict where error.field == "metadata.revision":
        throw StoreError.conflict(key, expected: before[0]?.metadata.revision ?? 0, current: now ?? 0)
      default: throw error
      }
    }
    var outcomes: [WriteOutcome] = []
    for (index, action) in zip(writes.indices, answer.outcomes) {
      let key = writes[index].key
      guard let resource = try await store.find(key) ?? before[index] else {
        throw APIError(.unavailable, "\(key.kind) \(key.name) has been stored, but is not placed on this node")
      }
      outcomes.append(WriteOutcome(WriteOutcome.Action(rawValue: action) ?? .updated, resource))
    }
    return outcomes
  }
}

extension Link.Write {
  /// Revisions differ between the two stores: an expected one is compared here, and the generation on the leader.
  fileprivate init(_ write: Write, local: Model.Resource?) throws {
    var (wanted, uid, expected): (Model.Resource?, String?, Int64?)
    switch write {
    case .create(let resource): (wanted, uid, expected) = (resource, nil, nil)
    case .apply(let resource, let revision): (wanted, uid, expected) = (resource, nil, revision)
    case .update(let resource, let revision):
      (wanted, uid, expected) = (resource, resource.metadata.uid.isEmpty ? nil : resource.metadata.uid, revision)
    case .delete(_, let wantedUID, let revision): (wanted, uid, expected) = (nil, wantedUID, revision)
    default: throw APIError(.unimplemented, "a worker cannot write a status together with a declaration")
    }
    let revision = local?.metadata.revision ?? 0
    switch (write, local) {
    case (.update, nil), (.delete, nil): throw StoreError.notFound(write.key)
    case (.create, .some): throw StoreError.alreadyExists(write.key)
    case (.apply, let local?) where local.isDeleting: throw StoreError.deleting(write.key)
    default: break
    }
    if let uid, let local, uid != local.metadata.uid {
      throw StoreError.replaced(write.key, expected: uid, current: local.metadata.uid)
    }
    if let expected, expected != revision {
      throw StoreError.conflict(write.key, expected: expected, current: revision)
    }
    wanted?.status = [:]
    var resource = wanted.map(Link.Resource.init) ?? Link.Resource(key: Link.Key(write.key))
    resource.uid = local?.metadata.uid ?? ""
    resource.generation = expected == nil ? 0 : local?.metadata.generation ?? 0
    self.init(action: wanted == nil ? .delete : local == nil ? .create : .update, resource: resource)
  }
}
