import Consensus

/// What never goes back while a replica has its log.
struct Position {
  var (epoch, view, target, stable): (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)

  func follows(_ old: Position) -> Bool {
    stable >= old.stable && (epoch > old.epoch || epoch == old.epoch && view >= old.view && target >= old.target)
  }
}

/// A machine that runs a replica.
final class Node {
  let id: ID
  let index: Int
  let disk: Disk
  var replica: Replica?
  var bank: Bank?
  /// `nil`: honest.
  var adversary: Adversary?
  /// Counts restarts, so that what the disk owed to an earlier process is dropped.
  var life = 0
  var pausedUntil: Milliseconds = 0
  var clockOffset: Milliseconds = 0
  /// In millionths.
  var drift: Milliseconds = 0
  var isSyncing = false
  var wantedPosition: UInt64?
  var staysDown = false

  // What the oracle notes.
  var nonce = ID.zero
  var durable: Set<Statement> = []
  var leftFor: Signed?
  var lastDecision = Hash.zero
  var highestPrepare: UInt64 = 0
  /// Where it was when it last asked for a sync that then ended: no restart may take it back behind that.
  var kept = Position()
  var position = Position()
  var inspected = Hash.zero

  init(id: ID, index: Int, _ chance: Chance) { (self.id, self.index, disk) = (id, index, Disk(chance)) }
}

extension Replica {
  /// Mutating only so that it is not copied out of its optional, which would take a tenth of the time.
  fileprivate mutating func show(to oracle: Oracle, as node: Node) { oracle.inspect(self, of: node) }
}

extension World {
  func moment(of node: Node) -> Moment {
    let elapsed = time + time * node.drift / 1_000_000
    return Moment(monotonic: elapsed + 1000, wall: 1_800_000_000_000 + elapsed + node.clockOffset)
  }

  func start(_ node: Node) {
    guard node.replica == nil, !node.staysDown else { return }
    var log = node.disk.read()
    let isHonest = node.adversary == nil
    oracle.require((log?.count ?? .max) >= node.disk.durable.count, "S9: a damaged log passed for a whole one")
    oracle.require(log != nil || scenario.fragile.contains(node.id), "S9: a torn tail passed for damage")
    if log == nil { (tally["logs lost"], node.kept) = (tally["logs lost", default: 0] + 1, Position()) }
    if node.adversary?.has(.forgetsAtRestart) == true { log = [.start(nonce: .zero)] }
    let records = log ?? [.start(nonce: chance.hash().first)]
    if case .start(let nonce) = records[0] { node.nonce = nonce }
    let bank = Bank(memberships: scenario.memberships, oracle: isHonest ? oracle : nil)
    (node.bank, node.highestPrepare, node.position) = (bank, 0, node.kept)
    node.replica = Replica(
      id: node.id, cluster: cluster, genesis: genesis, parameters: scenario.parameters, application: bank, log: records,
      at: moment(of: node)
    ) { [unowned node, oracle] key in
      guard key.point.first == node.id else { return nil }
      return { statement in
        oracle.signed(statement, with: key)
        if isHonest { oracle.signs(statement, as: node) }
        return QuickCrypto.sign(statement, with: key)
      }
    }
  }

  func crash(_ node: Node) {
    guard node.replica != nil else { return }
    (node.replica, node.isSyncing, node.wantedPosition) = (nil, false, nil)
    node.life += 1
    node.disk.crash(isDamaged: scenario.fragile.contains(node.id) && chance.percent(scenario.amnesia))
    tally["crashes", default: 0] += 1
    after(chance.delay(mean: chance.pick([10, 500, 3000]))) { $0.start(node) }
  }

  func step(_ node: Node, _ event: Replica.Event) {
    guard let effects = node.replica?.step(event, at: moment(of: node)) else { return }
    events += 1
    let isHonest = node.adversary == nil
    for effect in effects {
      switch effect {
      case .send(let message, let receiver):
        if isHonest { oracle.sent(message, by: node) }
        send(message, from: node, to: receiver)
      case .append(let record):
        if isHonest { oracle.logged(record, by: node) }
        node.disk.unsynced.append(record)
      case .sync(let position): node.wantedPosition = position
      case .executed(let batch):
        if isHonest { oracle.executed(batch, by: node) }
        if node.adversary?.accomplice.session == 0,
          batch.requests.contains(where: { $0.kind == .register && $0.key.point.first == node.id })
        {
          node.adversary?.accomplice.session = batch.seq
        }
      case .misbehaved(let peer):
        oracle.require(!isHonest || scenario.byzantine.contains(peer), "S16: an honest peer was blamed")
      }
    }
    trace = mix(trace &+ UInt64(effects.count) &+ UInt64(time))
    if isHonest { node.replica?.show(to: oracle, as: node) }
    sync(node)
  }

  private func sync(_ node: Node) {
    guard !node.isSyncing, let position = node.wantedPosition.take() else { return }
    node.isSyncing = true
    let (life, count) = (node.life, node.disk.unsynced.count)
    // Only a voter logs that it has left a view.
    var kept = node.position
    if [.learner, .recovering].contains(node.replica?.mode) { kept.target = kept.view }
    after(chance.delay(mean: isStormy ? scenario.diskMean : 1)) { world in
      guard node.life == life else { return }
      for record in node.disk.unsynced.prefix(count) where node.adversary == nil {
        world.oracle.synced(record, by: node)
      }
      node.disk.sync(count)
      (node.isSyncing, node.kept) = (false, kept)
      world.step(node, .durable(position))
    }
  }
}
