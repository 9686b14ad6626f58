import Consensus
import Crypto
import Net
import System

/// Why a request has no result.
public enum SubmitError: Error, Equatable, Sendable {
  case tooLarge
  /// It was never sent, and will not be executed.
  case notSent
  /// It may have been executed, or may still be.
  case unknownOutcome
}

/// The calls of one client, each with its deadline.
final class Session: @unchecked Sendable {
  // Sendable: confined to `loop`.

  typealias Result = (answer: Answer, receipt: Receipt?)
  private typealias Call = (
    deadline: MonotonicInstant, continuation: CheckedContinuation<Swift.Result<Result, SubmitError>, Never>
  )

  private static let callsMax = 4096

  private let loop: EventLoop
  private var client: Client
  private var calls: [UInt64: Call] = [:]
  private var tag: UInt64 = 0
  /// `nil` once it has ended.
  var send: ((Message, ID?) -> Void)?

  init(_ cluster: Cluster, chain: EpochChain, parameters: Parameters, key: SigningKey, loop: EventLoop) {
    self.loop = loop
    client = Client(
      cluster, chain: chain, parameters: parameters, key: key.key, nonce: ID.random().first, signer: key.sign)
  }

  var id: ID { client.id }
  var isIdle: Bool { calls.isEmpty && client.isIdle }

  func submit(_ payload: [UInt8], wantsReceipt: Bool, timeout: Duration) async throws(SubmitError) -> Result {
    guard payload.count <= WireLimits.payloadBytes else { throw .tooLarge }
    let result: Swift.Result<Result, SubmitError> = await withCheckedContinuation { continuation in
      loop.execute { [self] in
        guard send != nil, calls.count < Self.callsMax else {
          return continuation.resume(returning: .failure(.notSent))
        }
        tag += 1
        calls[tag] = (loop.now + timeout, continuation)
        perform(client.submit(payload, wantsReceipt: wantsReceipt, tag: tag, at: Moment.now.monotonic))
      }
    }
    return try result.get()
  }

  func receive(_ message: Message, from sender: ID) {
    perform(client.receive(message, from: sender, at: Moment.now.monotonic))
  }

  func tick() {
    perform(client.tick(at: Moment.now.monotonic))
    for (tag, call) in calls where call.deadline <= loop.now { giveUp(tag) }
  }

  func end() {
    send = nil
    for tag in calls.keys { giveUp(tag) }
  }

  private func giveUp(_ tag: UInt64) {
    calls.removeValue(forKey: tag)?.continuation.resume(
      returning: .failure(client.withdraw(tag) ? .notSent : .unknownOutcome))
  }

  private func perform(_ effects: [Client.Effect]) {
    for effect in effects {
      switch effect {
      case .send(let message, let receiver): send?(message, receiver)
      case .finished(let tag, let answer, let receipt):
        calls.removeValue(forKey: tag)?.continuation.resume(
          returning: answer.outcome.code == .sessionEvicted ? .failure(.unknownOutcome) : .success((answer, receipt)))
      }
    }
  }
}

/// A client that is no member. The application must admit its key.
public final class RemoteClient: Sendable {
  private static let tickInterval = Duration.milliseconds(50)

  private let mesh: Mesh
  private let session: Session

  public init(
    _ cluster: Cluster, genesis: Configuration, contacts: [Contact], parameters: Parameters, key: SigningKey,
    loop: EventLoop
  ) throws {
    mesh = try Mesh(cluster, keys: [key], own: nil, parameters: parameters, loop: loop)
    session = Session(cluster, chain: EpochChain(genesis: genesis), parameters: parameters, key: key, loop: loop)
    loop.execute { [self] in
      (mesh.contacts, session.send) = (contacts, mesh.send)
      mesh.deliver = { [session] message, link in link.identity.map { session.receive(message, from: $0.sender) } }
      tick()
    }
  }

  /// Has the payload executed exactly once.
  public func submit(_ payload: [UInt8], wantsReceipt: Bool = false, timeout: Duration) async throws(SubmitError) -> (
    answer: Answer, receipt: Receipt?
  ) {
    try await session.submit(payload, wantsReceipt: wantsReceipt, timeout: timeout)
  }

  public func close() async {
    await mesh.loop.run { [session] in session.end() }
    await mesh.close()
  }

  private func tick() {
    guard session.send != nil else { return }
    mesh.maintain()
    session.tick()
    mesh.loop.schedule(after: Self.tickInterval, tick)
  }
}

extension Moment {
  static var now: Moment { Moment(monotonic: SystemClock.monotonic / 1_000_000, wall: SystemClock.wall / 1_000_000) }
}
