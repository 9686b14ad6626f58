import Bytes
import Consensus
import JSON
import Model

/// Changes of members, voters, validators and rules.
extension SwarmState {
  /// How long an invited member has to join, or a member to show its new key.
  private static let keyPeriod: UInt64 = 24 * 3_600_000

  /// Refuses what could not be carried out as things stand.
  public func check(_ proposal: Proposal) throws(APIError) {
    try requireVersion(for: proposal)
    let next = try amended(by: proposal)
    for list in ["tasks", "onFailure"] {
      for (index, task) in proposal.fields[list].items.enumerated() {
        if task["prompt"] != nil, next.executor(of: task) == nil {
          let names = next.agents.filter { $0.has(.executor) }.map(\.name)
          throw .invalid(
            "initiative.\(list)[\(index)].agent", "names no executor",
            accepted: names.isEmpty ? "an agent with that role; the swarm has none" : names.joined(separator: ", "))
        }
        guard let name = task["member"]?.stringValue, charter.seat(name) == nil else { continue }
        throw unknownMember("initiative.\(list)[\(index)].member", name)
      }
    }
  }

  /// Changes of members take turns, one for each epoch.
  private var isSettled: Bool {
    let wanted = charter.members
    return wanted.count == epochMembers.count
      && wanted.allSatisfy { one in
        epochMembers.contains { ($0.id, $0.key, $0.weight) == (one.id, one.key, one.weight) }
      }
  }

  mutating func enact(_ index: Int) {
    let proposal = open[index].proposal
    guard proposal.fields["member"] == nil || isSettled else { return }
    do {
      let next = try amended(by: proposal)
      depart(charter.seats.filter { next.seat($0.name) == nil })
      discardBallots(since: exchange(&charter, with: next))
    } catch { return close(index, as: .failed, error.message) }
    (open[index].phase, open[index].time) = (.executing, proposal.fields["member"] == nil ? 0 : time + Self.keyPeriod)
    open[index].plan(compensation: false)
  }

  /// Whether the epoch that the initiative asks for has begun. It fails if a key does not come.
  mutating func hasChangedMembers(_ index: Int) -> Bool {
    guard let change = open[index].proposal.fields["member"] else { return true }
    let name = change["name"].text
    if change["action"] != "remove", charter.seat(name) == nil {
      close(index, as: .failed, "\(name) has been removed")
      return false
    }
    guard ["add", "rotate"].contains(change["action"].text),
      let place = charter.seats.firstIndex(where: { $0.name == name && $0.awaitsKey })
    else { return isSettled }
    guard time >= open[index].time else { return false }
    charter.seats[place].awaitsKey = false
    if charter.seats[place].isInvited { depart([charter.seats.remove(at: place)]) }
    close(index, as: .failed, "\(name) has not shown its key in time")
    return false
  }

  mutating func accept(_ key: Key, from client: ID) {
    guard let seat = seat(of: client), seat.awaitsKey, isSettled,
      !charter.seats.contains(where: { $0.keys.contains(key) }),
      let index = charter.seats.firstIndex(where: { $0.id == seat.id })
    else { return }
    (charter.seats[index].formerKey, charter.seats[index].key) = (seat.key, key)
    (charter.seats[index].awaitsKey, charter.seats[index].isInvited) = (false, false)
    note("member", 0, seat.isInvited ? "\(seat.name) has joined" : "\(seat.name) has a new key")
  }

  mutating func convict(_ member: ID, by evidence: Evidence) {
    guard let index = charter.seats.firstIndex(where: { $0.id == member }) else { return }
    let (seat, accused, proof) = (charter.seats[index], evidence.accused, evidence.bytes)
    let burned = min(seat.stake * charter.rules.penalty / 100, seat.stake - 1)
    charter.seats[index].stake -= burned
    totals["burned", default: 0] += burned
    let offence =
      switch evidence {
      case .equivocation: "signed two messages that contradict each other"
      case .hiddenEntry: "hid a vote in a view change"
      case .wrongNewView: "began a view against the rules"
      }
    let conviction = JSON.fields([
      "member": .string(seat.name), "offence": .string(offence), "epoch": .count(accused.epoch),
      "view": .count(accused.view),
      "slot": .count(accused.seq), "burned": .count(burned), "time": .time(time),
      "proof": proof.count <= 8192 ? .string(Base64.encode(proof)) : .none,
    ])
    convictions = (convictions + [conviction]).suffix(WireLimits.members)
    note("convicted", 0, "\(seat.name) \(offence), and loses \(burned) of its stake")
  }

  private mutating func depart(_ seats: [Seat]) {
    departed = (departed + seats.map(\.id)).suffix(4 * WireLimits.members)
  }

  public func amended(by proposal: Proposal) throws(APIError) -> Charter {
    var next = charter
    let fields = proposal.fields
    guard ["member", "voters", "validators", "rules", "agents"].contains(where: { fields[$0] != nil }) else {
      return next
    }
    if let rules = fields["rules"] { next.rules = try charter.rules.changed(by: rules) }
    for (index, change) in fields["agents"].items.enumerated() {
      try next.amend(agent: change, path: "initiative.agents[\(index)]")
    }
    for list in ["voters", "validators"] {
      for (index, change) in fields[list].items.enumerated() where next.group(change["name"].text) != nil {
        throw .invalid("initiative.\(list)[\(index)].name", "is that of an agent", accepted: "a change in agents")
      }
    }
    for (index, change) in fields["voters"].items.enumerated() {
      let place = next.voters.firstIndex { $0.name == change["name"].text }
      let old: JSON = place.map { next.voters[$0].json } ?? ["name": change["name"] ?? "", "stake": 1000]
      let voter = try Voter(
        old.with([
          "stake": change["stake"] ?? old["stake"], "key": change["key"] ?? old["key"],
          "account": change["account"] ?? old["account"],
        ]),
        path: "initiative.voters[\(index)]")
      next.voters.replaceSubrange(
        place.map { $0..<$0 + 1 } ?? next.voters.count..<next.voters.count, with: voter.stake == 0 ? [] : [voter])
    }
    for (index, change) in fields["validators"].items.enumerated() {
      let isKnown = next.validators.contains { $0.name == change["name"].text }
      next.validators.removeAll { $0.name == change["name"].text }
      guard !isKnown || change.objectValue?.count != 1 else { continue }
      next.validators.append(
        try Validator(change, defaultMember: next.seats[0].name, path: "initiative.validators[\(index)]"))
    }
    let change = fields["member"]
    if let change { try apply(change, to: &next.seats) }
    // An invitation is judged as if it were taken up.
    var joined = next
    for index in joined.seats.indices where joined.seats[index].name == change?["name"].text {
      joined.seats[index].isInvited = false
    }
    try joined.check(prefix: "", allowsDominant: change == nil || change?["forced"] == true)
    return next
  }

  private func apply(_ change: JSON, to seats: inout [Seat]) throws(APIError) {
    let (name, action, path) = (change["name"].text, change["action"].text, "initiative.member")
    let before = charter.seat(name)
    let allowed =
      ["add": ["stake", "capacity", "address", "invitation"], "change": ["stake", "capacity", "address"]][action] ?? []
    if let extra = change.objectValue?.names.first(where: { !(allowed + ["name", "action", "forced"]).contains($0) }) {
      throw .invalid("\(path).\(extra)", "is not for the action \(action)")
    }
    if action == "add" {
      let key = try change["invitation"].key(path + ".invitation")
      let id = cluster.client(with: key)
      guard before == nil, !departed.contains(id), !seats.contains(where: { $0.id == id || $0.keys.contains(key) })
      else {
        throw APIError(.alreadyExists, "member \(name), or one with its invitation, exists already")
      }
      guard change["address"] != nil else { throw .invalid(path + ".address", "is missing", accepted: "HOST:PORT") }
      seats.append(
        Seat(name: name, id: id, key: key, address: "", stake: 1000, capacity: 4, isInvited: true, awaitsKey: true))
    }
    guard let index = seats.firstIndex(where: { $0.name == name }) else { throw unknownMember(path + ".name", name) }
    if let stake = change["stake"] { seats[index].stake = Optional(stake).count }
    if let capacity = change["capacity"] { seats[index].capacity = Optional(capacity).count }
    if let address = change["address"]?.stringValue { seats[index].address = address }
    if action == "rotate" { seats[index].awaitsKey = true }
    let (old, new) = (before?.stake ?? 0, action == "remove" ? 0 : seats[index].stake)
    if action == "remove" { seats.remove(at: index) }
    let (moved, total) = (max(old, new) - min(old, new), charter.members.reduce(0) { $0 + $1.weight })
    guard 3 * moved <= total || change["forced"] == true else {
      throw .invalid(
        path + ".stake", "moves \(moved) of \(total)", accepted: "up to a third at a time, unless it is forced")
    }
  }

  private func unknownMember(_ field: String, _ name: String) -> APIError {
    .invalid(field, "is \(name)", accepted: charter.seats.map(\.name).joined(separator: ", "))
  }
}
