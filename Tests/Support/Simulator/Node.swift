import Consensus

/// What never goes back while a replica has its log.
struct Position {
  var (epoch, view, target, stable): (UInt64, UInt64, UInt64, UInt64) = (0, 0, 0, 0)

  func follows(_ old: Position) -> Bool {
    stable >= old.stable && (epoch > old.epoch || epoch == old.epoch && view >= old.view && target >= old.target)
  }
}

/// A sync that has ended, and that the replica has not been told of.
struct FinishedSync {
  var position: UInt64
  var records: [Record]
  /// How many records the file had afterwards.
  var recordCount: Int
  var kept: Position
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
  var progress = LogProgress()
  var unreported: [FinishedSync] = []
  var staysDown = false

  // What the oracle notes.
  var nonce = ID.zero
  var durable: Set<Statement> = []
  /// How many records of the current file the replica was told are durable.
  var reportedCount = 1
  var leftFor: Signed?
  var lastDecision = Hash.zero
  var highestPrepare: UInt64 = 0
  /// Where it was when it last asked for a sync that was then reported: no restart may take it back behind that.
  var kept = Position()
  var position = Position()
  var inspected = Hash.zero

  init(id: ID, index: Int, _ chance: Chance) { (self.id, self.index, disk) = (id, index, Disk(chance)) }

  func stop() {
    replica = nil
    isSyncing = false
    wantedPosition = nil
    progress = LogProgress()
    unreported = []
    life += 1
  }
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
    // Damage may go unnoticed only in records on which no message can have relied.
    let expected = node.disk.isDamaged ? node.reportedCount : node.disk.durable.count
    oracle.require((log?.count ?? .max) >= expected, "S9: a damaged log passed for a whole one")
    oracle.require(log != nil || node.disk.isDamaged, "S9: a torn tail passed for damage")
    if log == nil { (tally["logs lost"], node.kept) = (tally["logs lost", default: 0] + 1, Position()) }
    if node.adversary?.has(.forgetsAtRestart) == true { log = [.start(nonce: .zero)] }
    boot(node, from: log ?? [.start(nonce: chance.hash().first)])
  }

  func boot(_ node: Node, from records: [Record]) {
    let isHonest = node.adversary == nil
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
    node.stop()
    let damages = scenario.fragile.contains(node.id) && chance.percent(scenario.amnesia)
    node.disk.crash(damages: damages)
    if damages { tally["logs damaged", default: 0] += 1 }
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
    guard !node.isSyncing, node.wantedPosition != nil || node.progress.needsSync else { return }
    node.isSyncing = true
    let position = node.wantedPosition.take()
    let life = node.life
    let records = position == nil ? [] : node.disk.unsynced
    // Only a voter logs that it has left a view.
    var kept = node.position
    if [.learner, .recovering].contains(node.replica?.mode) { kept.target = kept.view }
    after(chance.delay(mean: isStormy ? scenario.diskMean : 1)) { world in
      guard node.life == life else { return }
      node.disk.sync(records.count)
      node.isSyncing = false
      if let position {
        node.unreported.append(
          FinishedSync(position: position, records: records, recordCount: node.disk.durable.count, kept: kept))
      }
      guard let durable = node.progress.didSync(records, upTo: position) else { return world.sync(node) }
      world.report(durable, to: node)
    }
  }

  private func report(_ position: UInt64, to node: Node) {
    while let sync = node.unreported.first, sync.position <= position {
      node.unreported.removeFirst()
      for record in sync.records where node.adversary == nil { oracle.synced(record, by: node) }
      node.reportedCount = sync.recordCount
      node.kept = sync.kept
    }
    step(node, .durable(position))
    // The worst moment for damage: votes have just left.
    if isStormy, scenario.amnesia > 0, scenario.fragile.contains(node.id), chance.below(100) == 0 { crash(node) }
  }
}
