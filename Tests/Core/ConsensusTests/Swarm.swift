import Crypto

@testable import Consensus

/// SHA-256 and Ed25519 of OpenSSL.
let cluster = Cluster(
  id: ID(padding: Array(1...16)), sha256: { Hash(padding: Digest.sha256($0 + $1)) },
  verifies: { signed, key in
    (try? PublicKey(ed25519: key.bytes))?.verifies(signed.signature.bytes, of: signed.statement.bytes) == true
  })

/// A member or client. The seed of its key is its number, 32 times.
struct Party {
  static let all = (0..<8).map(Party.init)
  let id: ID
  let key: Key
  private let secret: PrivateKey

  init(_ number: UInt8) {
    id = ID(padding: [number + 1])
    secret = try! PrivateKey(ed25519Seed: Secret([UInt8](repeating: number, count: 32)))
    key = Key(padding: try! secret.publicKey.der().suffix(32))
  }

  func sign(_ statement: Statement) -> Signature { Signature(padding: try! secret.sign(statement.bytes)) }

  func request(_ kind: Request.Kind, _ payload: [UInt8] = [], session: UInt64 = 0, number: UInt64 = 0) -> Request {
    Request(
      client: cluster.client(with: key), session: session, number: number, kind: kind, payload: payload, in: cluster
    )
    .signed(epoch: 0, key: key, by: sign, in: cluster)
  }
}

func configuration(_ weights: [UInt64], epoch: UInt64 = 0) -> Configuration {
  Configuration(epoch: epoch, members: zip(Party.all, weights).map { Member(id: $0.id, key: $0.key, weight: $1) })
}

extension Statement {
  func signed(by member: Int) -> Signed { Signed(by(UInt16(member)), by: Party.all[member].sign) }
  func signed(by members: [Int]) -> [Signed] { members.map(signed) }
}

/// Counts operations. The payload `reweigh` changes the weight of the first member, and so ends the epoch.
final class Counter: Application {
  static let reweigh: [UInt8] = [0xEE]
  private var (count, isHeavy) = (UInt8(0), false)
  private(set) var offers: [(key: Key, client: ID)] = []
  private(set) var convicts: [ID] = []

  var members: [Member] { configuration([isHeavy ? 4 : 3, 3, 3, 3]).members }

  func begin(seq: UInt64, time: UInt64, configuration: Configuration) {}
  func admits(_ client: ID) -> Bool { true }
  func accept(_ key: Key, from client: ID) { offers.append((key, client)) }
  func convict(_ member: ID, by evidence: Evidence) { convicts.append(member) }
  func snapshot() -> [UInt8] { [count, isHeavy ? 1 : 0] }

  func execute(_ payload: [UInt8], by client: ID) -> Outcome {
    (count, isHeavy) = (count &+ 1, isHeavy != (payload == Self.reweigh))
    return Outcome(.ok, [count])
  }

  func restore(_ snapshot: [UInt8]) -> Bool {
    (count, isHeavy) = (snapshot[0], snapshot[1] == 1)
    return true
  }
}

/// Four replicas and a client with real cryptography, on a network without delay.
final class Swarm {
  static let genesis = configuration([3, 3, 3, 3])
  /// The index of the client, and of its key.
  static let customer = 4

  var replicas: [Replica] = []
  var counters: [Counter] = []
  var isLost: (_ from: Int, _ to: Int, Message) -> Bool = { _, _, _ in false }
  var tickInterval: Milliseconds = 100
  private(set) var sent: [Message] = []
  private(set) var records: [Record] = []
  private(set) var blamed: Set<ID> = []
  private(set) var now = Moment(monotonic: 0, wall: 1_800_000_000_000)
  private var parameters = Parameters()
  private var client: Client
  private var queue: [(from: Int, to: Int, message: Message)] = []
  private var finished: (answer: Answer, receipt: Receipt?)?

  init(checkpointInterval: UInt64 = 4) {
    parameters.checkpointInterval = checkpointInterval
    let party = Party.all[Self.customer]
    client = Client(
      cluster, chain: EpochChain(genesis: Self.genesis), parameters: parameters, key: party.key, nonce: 1,
      signer: party.sign)
    counters = (0..<4).map { _ in Counter() }
    replicas = (0..<4).map { replica($0, nonce: .zero) }
  }

  private func replica(_ index: Int, nonce: ID) -> Replica {
    Replica(
      id: Party.all[index].id, cluster: cluster, genesis: Self.genesis, parameters: parameters,
      application: counters[index], log: [.start(nonce: nonce)], at: now
    ) { key in [Party.all[index], Party.all[7]].first { $0.key == key }?.sign }
  }

  func loseLog(of index: Int) {
    counters[index] = Counter()
    replicas[index] = replica(index, nonce: ID(7, 7))
  }

  /// Time passes without ticks, and the wall clock by more, as when a host is suspended.
  func rest(for time: Milliseconds, losing lost: Int? = nil) {
    now = Moment(monotonic: now.monotonic + time, wall: now.wall + 2 * time)
    for index in replicas.indices { replicas[index].resume(at: now) { $0 != lost.map(id) } }
  }

  func isolate(_ index: Int?) { isLost = { from, to, _ in from == index || to == index } }

  private func id(_ index: Int) -> ID { index == Self.customer ? client.id : Party.all[index].id }

  func step(_ index: Int, _ event: Replica.Event) {
    for effect in replicas[index].step(event, at: now) {
      switch effect {
      case .send(let message, let receiver): post(message, from: index, to: receiver)
      case .append(let record): records.append(record)
      case .sync(let position): step(index, .durable(position))
      case .misbehaved(let peer): blamed.insert(peer)
      case .executed: break
      }
    }
  }

  private func perform(_ effects: [Client.Effect]) {
    for effect in effects {
      switch effect {
      case .send(let message, let receiver): post(message, from: Self.customer, to: receiver)
      case .finished(_, let answer, let receipt): finished = (answer, receipt)
      }
    }
  }

  private func post(_ message: Message, from: Int, to receiver: ID?) {
    sent.append(message)
    for to in 0...Self.customer where to != from && (receiver.map { $0 == id(to) } ?? (to != Self.customer)) {
      if !isLost(from, to, message) { queue.append((from, to, message)) }
    }
  }

  func deliver(_ message: Message, from: Int, to: Int) {
    guard to == Self.customer else { return step(to, .received(message, from: id(from))) }
    perform(client.receive(message, from: id(from), at: now.monotonic))
  }

  /// Delivers all messages; then lets time pass, for at most ten minutes.
  @discardableResult
  func run(until isDone: () -> Bool = { true }) -> Bool {
    for _ in 0..<6000 {
      while !queue.isEmpty {
        let (from, to, message) = queue.removeFirst()
        deliver(message, from: from, to: to)
      }
      if isDone() { return true }
      now = Moment(monotonic: now.monotonic + tickInterval, wall: now.wall + tickInterval)
      perform(client.tick(at: now.monotonic))
      for index in replicas.indices { step(index, .tick) }
    }
    return false
  }

  @discardableResult
  func call(_ payload: [UInt8] = [1], wantsReceipt: Bool = false) -> (answer: Answer, receipt: Receipt?)? {
    perform(client.submit(payload, wantsReceipt: wantsReceipt, tag: 1, at: now.monotonic))
    run { finished != nil }
    return finished.take()
  }

  /// Submits all at once, and returns whether all were answered.
  func call(times count: Int) -> Bool {
    for tag in 0..<count { perform(client.submit([1], wantsReceipt: false, tag: UInt64(tag), at: now.monotonic)) }
    defer { finished = nil }
    return run { client.isIdle }
  }

  var agrees: Bool { replicas.allSatisfy { $0.mode == .normal && $0.logHash == replicas[0].logHash } }

  /// Sends every kind of message: two view changes, repair of a lost proposal, a lost log, a new key, a receipt.
  static func eventful() -> Swarm {
    let swarm = Swarm()
    swarm.call()
    swarm.step(0, .suspect)
    swarm.run()
    swarm.isLost = { _, to, message in to == 3 && message.code == 1 }
    for _ in 0..<4 { swarm.call() }
    swarm.isLost = { from, to, message in message.code == 6 && (from, to) == (1, 0) }
    swarm.step(1, .suspect)
    swarm.run { swarm.agrees }
    swarm.isolate(nil)
    swarm.loseLog(of: 3)
    swarm.run { swarm.agrees }
    swarm.step(2, .offer(key: Party.all[7].key, as: Party.all[2].key))
    swarm.call(wantsReceipt: true)
    return swarm
  }
}
