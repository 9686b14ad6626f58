import Consensus

/// The swarm and the mix of faults that a seed stands for.
struct Scenario {
  /// How much weight is Byzantine, and so what can be expected.
  enum Load {
    /// Less than a third: safety and progress.
    case tolerable
    /// Safety only.
    case exactlyAThird
    /// Only that nobody crashes or is framed.
    case overwhelming
  }

  var load = Load.tolerable
  var parameters = Parameters()
  /// The founders, then each change of members.
  var memberships: [[Member]] = []
  var byzantine: [ID] = []
  /// Honest, but the others are a quorum without them: they may lose their logs or stay down.
  var fragile: [ID] = []
  var clients: Int
  var operationsPerRequest: Int
  var stormLength: Milliseconds
  var delayMin: Int
  var delayMean: Int
  var diskMean: Int
  // In percent, per message.
  var loss: Int
  var duplication: Int
  // In percent, per 100 ms.
  var partitions: Int
  var clogs: Int
  var crashes: Int
  var pauses: Int
  var clockJumps: Int
  /// In percent, per crash.
  var amnesia: Int
  /// After the storm messages take longer than the timeouts.
  var staysSlow: Bool
  /// The primaries of the first views of every epoch are Byzantine, and take turns to ignore a client.
  var hasCensors: Bool

  static func id(_ number: Int) -> ID { ID(UInt64(number + 1), 0) }
  /// A key shows whose it is.
  static func key(of id: ID, generation: Int = 0) -> Key { Key(Hash(id, ID(UInt64(generation), 7))) }

  init(_ chance: Chance) {
    // Short, so that even a few clients have several proposals in flight.
    parameters.linger = Parameters.wan.linger
    parameters.checkpointInterval = chance.pick([4, 8, 8, 16, 16, 32, 128])
    clients = chance.percent(10) ? chance.within(9...32) : chance.within(1...8)
    if chance.percent(10) { parameters.sessionsMax = max(2, clients - 1) }
    operationsPerRequest = chance.pick([8, 16, 32])
    stormLength = Milliseconds(chance.within(3000...25_000))
    (delayMin, delayMean) = (chance.maybe(30), chance.pick([1, 5, 30, 30, 100]))
    diskMean = chance.percent(3) ? 1000 : chance.pick([1, 1, 5, 30, 100])
    (loss, duplication) = (chance.maybe(30), chance.maybe(50))
    (partitions, clogs, crashes) = (chance.maybe(10), chance.maybe(20), chance.maybe(10))
    (pauses, clockJumps, amnesia) = (chance.maybe(3), chance.maybe(2), chance.percent(50) ? 50 : 0)
    staysSlow = chance.percent(2)
    hasCensors = chance.percent(3)
    if hasCensors { foundWithCensors(chance) } else { found(chance) }
    for _ in 0..<(load == .tolerable ? chance.maybe(5) : 0) { planChange(chance) }
  }

  var ids: [ID] { Set(memberships.joined().map(\.id)).sorted() }

  private mutating func found(_ chance: Chance) {
    let (count, style, dice) = (
      chance.pick([4, 4, 4, 4, 4, 5, 5, 6, 7, chance.within(8...10)]), chance.below(4), chance.below(100)
    )
    var weights = (0..<count).map { [1, chance.within(1...100), 100, $0 < 3 ? 50 : 1][style] }
    let first = chance.below(count)
    if style == 2 { weights[first] = (count - 1) * 50 - 1 }
    if dice < 15 {
      load = dice < 10 ? .exactlyAThird : .overwhelming
      weights = weights.map { 2 * $0 }
      weights[first] = (weights.reduce(0, +) - weights[first]) / (dice < 10 ? 2 : 1)
      byzantine = [Self.id(first)]
    }
    memberships = [
      weights.enumerated().map { Member(id: Self.id($0), key: Self.key(of: Self.id($0)), weight: UInt64($1)) }
    ]
    let share = chance.pick([0, 70, 100, 100])
    for id in (0..<count).map({ Self.id(($0 + (dice % 2 == 0 ? 0 : first)) % count) })
    where tolerates(memberships[0], and: id) {
      if chance.percent(share) { byzantine.append(id) } else { fragile.append(id) }
    }
  }

  private mutating func foundWithCensors(_ chance: Chance) {
    // Short enough for one primary to end an epoch within the timeout.
    parameters.checkpointInterval = chance.pick([4, 4, 8])
    let founders = (0..<chance.pick([7, 7, 7, 8, 10])).map(Self.id)
    memberships = [founders.map { Member(id: $0, key: Self.key(of: $0), weight: 1) }]
    for id in founders where tolerates(memberships[0], and: id) { byzantine.append(id) }
  }

  private mutating func planChange(_ chance: Chance) {
    var members = memberships[memberships.count - 1]
    let (index, newcomer) = (chance.below(members.count), Self.id(ids.count))
    switch chance.below(4) {
    case 0: members.append(Member(id: newcomer, key: Self.key(of: newcomer), weight: members[index].weight))
    case 1: members.remove(at: index)
    case 2: members[index].weight = UInt64(chance.within(1...2 * Int(members[index].weight)))
    default: members[index].key = Self.key(of: members[index].id, generation: memberships.count)
    }
    if members.count >= 4, tolerates(members) { memberships.append(members) }
  }

  private func tolerates(_ members: [Member], and other: ID = .zero) -> Bool {
    let unreliable = byzantine + fragile + [other]
    return 3 * members.filter { unreliable.contains($0.id) }.reduce(0) { $0 + $1.weight }
      < members.reduce(0) { $0 + $1.weight }
  }
}
