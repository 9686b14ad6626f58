/// Has requests executed exactly once, and believes a result when members of more than a third of the weight give it.
public struct Client {
  public enum Effect {
    /// `nil`: to all members.
    case send(Message, to: ID?)
    case finished(tag: UInt64, Answer, Receipt?)
  }

  private struct Call {
    var tag: UInt64
    var request: Request
    var sentAt: Milliseconds
    var retryAt: Milliseconds
    var retries = 0
    var replies: [(member: UInt16, reply: Reply)] = []
  }

  public let id: ID
  public private(set) var chain: EpochChain
  private let cluster: Cluster
  private let key: Key
  private let signer: Signer
  private let timeout: Milliseconds
  private var schedule: PrimarySchedule
  private var view: UInt64 = 0
  private var session: UInt64 = 0
  private var isRegistered = false
  private var number: UInt64 = 0
  private var nonce: UInt64
  /// Of recent calls. It falls gradually: the first of a burst is answered at once, and its next call waits for all others.
  private var latency: Milliseconds = 0
  private var waiting: [(tag: UInt64, kind: Request.Kind, payload: [UInt8])] = []
  private var calls: [Call] = []

  /// - Parameter nonce: random; tells this client from earlier ones with the same key.
  public init(
    _ cluster: Cluster, chain: EpochChain, parameters: Parameters, key: Key, nonce: UInt64, signer: @escaping Signer
  ) {
    (self.cluster, self.chain, self.key, self.nonce, self.signer) = (cluster, chain, key, nonce, signer)
    (id, timeout, schedule) = (cluster.client(with: key), parameters.clientTimeout, PrimarySchedule(chain.latest))
  }

  /// Whether it needs no ticks.
  public var isIdle: Bool { calls.isEmpty && waiting.isEmpty }

  public mutating func submit(_ payload: [UInt8], wantsReceipt: Bool, tag: UInt64, at now: Milliseconds) -> [Effect] {
    precondition(payload.count <= WireLimits.payloadBytes)
    waiting.append((tag, wantsReceipt ? .receipted : .operation, payload))
    return sendWaiting(at: now)
  }

  /// - Returns: whether it had not been sent. Otherwise it may still be executed.
  public mutating func withdraw(_ tag: UInt64) -> Bool {
    guard let index = waiting.firstIndex(where: { $0.tag == tag }) else { return false }
    waiting.remove(at: index)
    return true
  }

  /// Retries all calls together and in order, since members refuse a request that comes before an earlier one.
  public mutating func tick(at now: Milliseconds) -> [Effect] {
    guard calls.contains(where: { $0.retryAt <= now }) else { return [] }
    var effects: [Effect] = []
    for index in calls.indices {
      calls[index].retries += 1
      let jitter = Milliseconds(calls[index].request.digest.first.first % UInt64(timeout))
      calls[index].retryAt = now + timeout << min(calls[index].retries, 3) + jitter
      effects.append(.send(.request(calls[index].request), to: nil))
    }
    return effects
  }

  public mutating func receive(_ message: Message, from sender: ID, at now: Milliseconds) -> [Effect] {
    switch message {
    case .checkpoints(let handovers):
      guard handovers.count(where: { chain.follow($0, in: cluster) }) > 0 else { return [] }
      (schedule, view) = (PrimarySchedule(chain.latest), 0)
      for index in calls.indices { (calls[index].replies, calls[index].retryAt) = ([], now) }
      return tick(at: now)
    case .reply(let reply):
      guard let index = calls.firstIndex(where: { $0.request.digest == reply.answer.request }) else { return [] }
      if reply.epoch > chain.latest.epoch { return [.send(.fetchHandovers(since: chain.latest.epoch), to: sender)] }
      guard let member = chain.latest.index(of: sender) else { return [] }
      return count(reply, of: member, for: index, at: now)
    default: return []
    }
  }

  private mutating func count(_ reply: Reply, of member: UInt16, for index: Int, at now: Milliseconds) -> [Effect] {
    let (request, answer, members) = (calls[index].request, reply.answer, chain.latest)
    // The retry takes care of these.
    guard answer.outcome.code != .busy, answer.outcome.code != .gap else { return [] }
    func signed(_ member: UInt16, _ reply: Reply) -> Signed {
      Signed(reply.statement(to: request, by: member, in: cluster), reply.signature ?? .zero)
    }
    let needsReceipt = request.kind == .receipted && answer.outcome.code == .ok
    if needsReceipt, !members.verifies(signed(member, reply), in: cluster) { return [] }
    calls[index].replies.removeAll { $0.member == member }
    calls[index].replies.append((member, reply))
    let matching = calls[index].replies.filter { $0.reply.answer == answer }
    let weight = matching.reduce(0) { $0 + members.weight(of: $1.member) }
    guard needsReceipt ? members.isQuorum(weight) : members.isWeak(weight) else { return [] }

    let call = calls.remove(at: index)
    latency = max(now - call.sentAt, latency / 2)
    view = max(view, matching.map { $0.reply.epoch == members.epoch ? $0.reply.view : 0 }.min() ?? 0)
    var finished = [call.tag]
    if request.kind == .register {
      (session, number, isRegistered) = (answer.seq, 0, answer.outcome.code == .ok)
      finished = answer.outcome.code == .unauthorized ? waiting.map { $0.tag } : []
      waiting.removeFirst(finished.count)
    } else if answer.outcome.code == .sessionEvicted {
      finished += calls.map { $0.tag }
      (calls, isRegistered) = ([], false)
    }
    let receipt =
      needsReceipt
      ? Receipt(cluster: cluster.id, chain: chain, replies: matching.map(signed), result: answer.outcome.value) : nil
    return finished.map { .finished(tag: $0, answer, receipt) } + sendWaiting(at: now)
  }

  private mutating func sendWaiting(at now: Milliseconds) -> [Effect] {
    guard isRegistered else {
      guard calls.isEmpty, !waiting.isEmpty else { return [] }
      nonce &+= 1
      return [send((0, .register, []), number: nonce, to: nil, at: now)]
    }
    var effects: [Effect] = []
    while !waiting.isEmpty, number + 1 < (calls.first?.request.number ?? number) + UInt64(WireLimits.sessionWindow) {
      number += 1
      effects.append(
        send(waiting.removeFirst(), number: number, to: chain.latest.members[Int(schedule[view])].id, at: now))
    }
    return effects
  }

  private mutating func send(
    _ call: (tag: UInt64, kind: Request.Kind, payload: [UInt8]), number: UInt64, to member: ID?, at now: Milliseconds
  ) -> Effect {
    let request = Request(
      client: id, session: session, number: number, kind: call.kind, payload: call.payload, in: cluster
    )
    .signed(epoch: chain.latest.epoch, key: key, by: signer, in: cluster)
    // Retries must not add to the load of a swarm that is merely busy.
    let patience = min(max(timeout, 3 * latency), 16 * timeout)
    calls.append(Call(tag: call.tag, request: request, sentAt: now, retryAt: now + patience))
    return .send(.request(request), to: member)
  }
}
