import Consensus

/// A whole swarm under one seed, in virtual time. First a storm, in which anything may fail and safety must hold; then
/// calm, in which the liars go on and the honest must finish the work and converge.
public final class World {
  private static let tickInterval: Milliseconds = 50
  /// Several faulty primaries in a row, with timeouts that the storm has doubled six times.
  private static let patience: Milliseconds = 900_000
  /// Each of up to three faulty primaries may end an epoch, and so may what is older than the client's request.
  private static let epochsPatience: UInt64 = 20

  let cluster = QuickCrypto.cluster
  let chance: Chance
  let scenario: Scenario
  let genesis: Configuration
  let oracle: Oracle
  let operationsWanted: Int
  var nodes: [Node] = []
  var customers: [Customer] = []
  var links: [Link] = []
  /// Kinds of messages that only reach the favourite.
  var muted: [UInt8] = []
  var favourite = 0
  var issued = 0
  var highestAnswer: UInt64 = 0
  var answeredAt: Milliseconds = 0
  private(set) var isStormy = true
  /// A ring with one entry per millisecond.
  private var calendar = [[(World) -> Void]](repeating: [], count: 8192)

  public private(set) var time: Milliseconds = 0
  public internal(set) var events = 0
  public internal(set) var answered = 0
  public internal(set) var coverage = Coverage()
  public internal(set) var tally: [String: Int] = [:]
  /// Equal for equal runs.
  public internal(set) var trace: UInt64 = 0
  public var log: ((String) -> Void)?

  public init(seed: UInt64, operations: Int) {
    chance = Chance(seed: mix(seed))
    scenario = Scenario(chance)
    (genesis, oracle, operationsWanted) = (
      Configuration(epoch: 0, members: scenario.memberships[0]), Oracle(scenario), operations
    )
    oracle.know(genesis)
    for id in scenario.ids { addNode(id) }
    customers = (0..<scenario.clients).map { Customer(endpoint: nodes.count + $0, in: self) }
    oracle.honestClients = customers.map(\.id)
    links = Array(repeating: Link(), count: endpoints * endpoints)
    for node in nodes { start(node) }
  }

  private func addNode(_ id: ID) {
    var behaviours = (0..<chance.pick([1, 1, 2, 4])).map { _ in chance.pick(Adversary.Behaviour.allCases) }
    if scenario.load != .tolerable { behaviours.append(chance.pick([.equivocatesProposals, .hasTwin])) }
    if scenario.hasCensors { behaviours = [.censorsInTurns] + (chance.percent(25) ? behaviours : []) }
    let isByzantine = scenario.byzantine.contains(id)
    for copy in 0..<(isByzantine && behaviours.contains(.hasTwin) ? 2 : 1) {
      let node = Node(id: id, index: nodes.count, chance)
      (node.clockOffset, node.drift) = (
        Milliseconds(chance.within(-4000...4000)), Milliseconds(chance.within(-500...500))
      )
      if isByzantine { node.adversary = Adversary(behaviours, of: node, in: self) }
      if copy == 1, let dupes = nodes.last?.adversary?.dupes { node.adversary?.dupes = ~dupes }
      nodes.append(node)
    }
  }

  /// Whether two or more primaries take turns to ignore a client.
  public var hasCensors: Bool { scenario.hasCensors }

  /// The work is spread over the storm, and a fifth is left for the calm.
  var wantsMore: Bool {
    issued < (isStormy ? operationsWanted * 4 / 5 * Int(time) / Int(scenario.stormLength) : operationsWanted)
  }

  func after(_ delay: Milliseconds, _ action: @escaping (World) -> Void) {
    let reach = Milliseconds(calendar.count - 1)
    guard delay <= reach else { return after(reach) { $0.after(delay - reach, action) } }
    calendar[Int(time + max(1, delay)) % calendar.count].append(action)
  }

  /// - Returns: the invariant that was broken.
  public func run() -> String? {
    while oracle.violation == nil, time < scenario.stormLength { tick() }
    if oracle.violation == nil { calmDown() }
    tally["epochs"] = Int(core.map(\.configuration.epoch).max() ?? 0)
    tally["views"] = Int(core.map(\.view).max() ?? 0)
    tally["runs with censors"] = hasCensors ? 1 : 0
    tally["runs with a conviction"] = min(1, oracle.convictions)
    tally["runs with all operations"] = answered >= operationsWanted ? 1 : 0
    return oracle.violation
  }

  private var core: [Replica] { nodes.filter { $0.adversary == nil }.compactMap(\.replica) }

  private func calmDown() {
    (isStormy, answeredAt) = (false, time)
    for node in nodes {
      node.staysDown = scenario.fragile.contains(node.id) && chance.percent(30)
      (node.pausedUntil, node.clockOffset) = (0, node.clockOffset % 4000)
      if node.staysDown { crash(node) } else { start(node) }
    }
    var (deposed, reign) = (0, core[0])
    while oracle.violation == nil, wantsMore || !customers.allSatisfy(\.isIdle) || !hasConverged {
      for _ in 0..<4 { tick() }
      guard scenario.load == .tolerable else { if time - answeredAt > 4000 { return } else { continue } }
      oracle.require(
        time - answeredAt < Self.patience, answered < operationsWanted ? "L1: no progress" : "L2: no convergence")
      for customer in customers {
        let epochs = customer.epochsWaited(until: reign.configuration.epoch)
        oracle.require(
          epochs <= Self.epochsPatience || scenario.staysSlow, "L4: a client waits through epoch after epoch")
      }
      guard let latest = core.max(by: { ($0.configuration.epoch, $0.target) < ($1.configuration.epoch, $1.target) })
      else { return }
      let isReliable = !(scenario.byzantine + scenario.fragile).contains(reign.primary)
      if latest.configuration.epoch == reign.configuration.epoch, latest.target > reign.target, isReliable {
        deposed += 1
      }
      reign = latest
      oracle.require(deposed <= 4 || scenario.staysSlow, "L3: honest primaries are replaced again and again")
    }
  }

  /// All have executed what was answered, are in one view, and vote unless they are no members.
  private var hasConverged: Bool {
    let replicas = core
    return replicas.allSatisfy {
      $0.executed >= highestAnswer && $0.configuration == replicas[0].configuration && $0.view == replicas[0].view
        && $0.stableCheckpoint == replicas[0].stableCheckpoint && [.normal, .learner].contains($0.mode)
    }
  }

  private func tick() {
    for _ in 0..<Self.tickInterval where oracle.violation == nil {
      time += 1
      let place = Int(time) % calendar.count
      guard !calendar[place].isEmpty else { continue }
      for action in calendar[place] { action(self) }
      calendar[place].removeAll(keepingCapacity: true)
    }
    if isStormy, time % 100 == 0 { rage() }
    for customer in customers { customer.tick() }
    for node in nodes where node.pausedUntil <= time {
      step(node, .tick)
      node.adversary?.tick()
      if time % 500 == 0, let key = node.bank?.awaitedKey { step(node, .offer(key: key, as: key)) }
    }
  }

  /// The scenario and the state of every replica.
  public var report: String {
    let lines = nodes.map { node in
      let role = node.adversary.map { $0.behaviours.map { "\($0)" }.joined(separator: ", ") } ?? "honest"
      guard let replica = node.replica else { return "\(node.index): down; \(role)" }
      return
        "\(node.index): \(replica.mode), weight \(replica.configuration.member(node.id)?.weight ?? 0), epoch \(replica.configuration.epoch), "
        + "view \(replica.view) → \(replica.target) led by \(replica.primary.first - 1), executed \(replica.executed), "
        + "stable \(replica.stableCheckpoint), \(replica.pendingRequests) pending; \(role)"
    }
    let head =
      "at \(time) ms, storm until \(scenario.stormLength), \(answered) answered, \(scenario.load), \(customers.count) clients, "
      + "\(scenario.parameters.sessionsMax) sessions, checkpoints every \(scenario.parameters.checkpointInterval)\(scenario.staysSlow ? ", slow" : "")"
    return ([head] + lines).joined(separator: "\n")
  }
}
