import Async
import ClusterSchema
import Crypto
import Gateway
import JSON
import Model
import NodeProtocol
import Store
import Tunnels

/// The leader's side of the session of one node.
final class NodeSession: StreamOpener {
  /// Of one node at a time.
  static let declarationsMax = 64

  let peer: Peer
  let name: String
  let hello: Link.Hello
  /// What the Node's status has of it.
  let facts: V1.Node.Status
  let uid: String
  let outbox: Channel<Link.Down>
  /// Those that the leader has opened, and those that the node has.
  let (opened, accepted): (StreamTable, StreamTable)
  private let timeout: Duration
  private let hasEnded = Monitor(false)

  init(
    _ peer: Peer, of node: Typed<V1.Node>, _ hello: Link.Hello, facts: V1.Node.Status, outbox: Channel<Link.Down>,
    timeout: Duration
  ) {
    (self.peer, name, uid, self.hello) = (peer, node.metadata.name, node.metadata.uid, hello)
    (self.facts, self.outbox, self.timeout) = (facts, outbox, timeout)
    (opened, accepted) = (StreamTable(to: peer), StreamTable(to: peer))
  }

  var awaitsRecovery: Bool { facts.awaitsRecovery }

  /// The node is told the first reason, which the outbox keeps.
  func end(_ reason: APIError) {
    outbox.finish(throwing: reason)
    hasEnded.update { $0 = true }
    opened.closeAll()
    accepted.closeAll()
  }

  /// Runs the jobs until one of them or the session ends. A failure ends the session before the other jobs are
  /// cancelled, so that their errors cannot take its place.
  func run(_ jobs: [Job]) async throws {
    let guarded = jobs.map { job -> Job in
      { [self] in
        do { try await job() } catch { end(Task.isCancelled ? peer.notConnected : APIError(link: error)) }
      }
    }
    try await race(on: globalConcurrentExecutor, guarded + [{ [hasEnded] in try await hasEnded.wait { $0 } }])
    if let reason = outbox.failure { throw reason }
  }

  func open<Value: Sendable>(
    _ open: Link.Open, _ body: @Sendable (any Tunnel) async throws -> Value
  ) async throws -> Value {
    let (id, stream) = try opened.add()
    defer { opened.close(id) }
    do { try await outbox.send(Link.Down(body: .dial(Link.Dial(id: id, open: open)))) } catch is APIError {
      throw peer.notConnected
    }
    // The end of the call waits behind data that the handler does not read.
    defer { if !stream.hasEnded { outbox.post(Link.Down(body: .hangUp(id))) } }
    try await stream.requireAttached(within: timeout * 3)
    return try await stream.use(body)
  }

  /// For a worker that awaits recovery.
  func refuse(_ receive: @Sendable () async throws -> Link.Up?) async throws {
    let refusal = APIError(.unavailable, "node \(name) is waiting: \(Recovery.advice)").json().bytes()
    while let message = try await receive() {
      guard case .declaration(let declaration) = message.body else { continue }
      try await outbox.send(Link.Down(body: .declared(Link.Declared(id: declaration.id, error: refusal))))
    }
  }

  /// Takes the messages of a worker until it ends the session.
  func take(
    _ receive: @Sendable () async throws -> Link.Up?, _ feed: Feed, _ declarations: Declarations
  ) async throws {
    let running = Monitor(0)
    try await withThrowingDiscardingTaskGroup { group in
      defer { group.cancelAll() }
      while let message = try await receive() {
        switch message.body {
        case .reports(let reports): try await feed.store(reports.reports)
        case .digests(let page): try feed.take(page)
        case .declaration(let declaration):
          try await running.when { count -> Bool? in
            guard count < Self.declarationsMax else { return nil }
            count += 1
            return true
          }
          group.addTask { [outbox] in
            defer { running.update { $0 -= 1 } }
            var answer = Link.Declared(id: declaration.id)
            do { answer.outcomes = try await declarations.carryOut(declaration.writes).map(\.action.rawValue) } catch {
              answer.error = APIError(link: error).json().bytes()
            }
            try await feed.catchUp()
            try await outbox.send(Link.Down(body: .declared(answer)))
          }
        default: continue
        }
      }
    }
  }
}
