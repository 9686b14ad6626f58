import Consensus
import JSON
import Model

/// Proposal, validation and vote.
extension SwarmState {
  /// Open ones of one account. All of one member together are bounded by their size.
  static let openPerProposerMax = 64
  static let openBytesPerMemberMax = 4 << 20
  static let closedMax = 1000
  static let closedBytesMax = 4 << 20
  /// In legacy mode, where every ballot is kept.
  private static let votesMax = 1024

  mutating func propose(_ json: JSON, through member: String) throws(APIError) -> UInt64 {
    let (proposal, proposer) = (try Proposal(json["proposal"].text), json["proposer"].text.cut(to: 255))
    let others = open.filter { $0.member == member }
    let own = others.filter { $0.proposer.isExactly(proposer) }
    if let same = own.first(where: { $0.proposal.text.isExactly(proposal.text) }) { return same.id }
    guard own.count < Self.openPerProposerMax, others.reduce(0, { $0 + $1.byteCount }) < Self.openBytesPerMemberMax
    else {
      throw APIError(.failedPrecondition, "too many initiatives are open; decide or withdraw some first")
    }
    try check(proposal)
    var initiative = Initiative(
      id: totals["proposed", default: 0] + 1, proposal: proposal, proposer: proposer, member: member,
      warrant: json["warrant"].text.cut(to: 2048), createdAt: time)
    if version >= 2 { initiative.difference = json["difference"].text.cut(to: Initiative.differenceBytesMax) }
    // What a node holds back for approval was proposed by no voter.
    let needsDeposit = charter.rules.deposit > 0 && json["held"] != true
    let ballot = json["ballot"].flatMap { $0.isNull ? .none : $0 }
    try requireOthersToSuffice(besides: proposer, depositor: needsDeposit ? try ballot.map(Ballot.init)?.name : nil)
    if needsDeposit { initiative.deposit = try deposit(ballot, for: proposal) }
    totals["proposed"] = initiative.id
    drawValidators(for: &initiative)
    initiative.time = time + charter.rules.validationPeriod
    open.append(initiative)
    note("proposed", initiative.id, "\(proposer) proposes: \(proposal.title)")
    return initiative.id
  }

  /// The voters and validators that may not approve a proposal, since it is theirs.
  private func barred(proposer: String, depositor: String?) -> Set<String> {
    guard !charter.rules.allowsSelfApproval else { return [] }
    let voters = charter.voters.filter { $0.proposer.isExactly(proposer) || $0.name == depositor }.map(\.name)
    let validators = charter.validators.filter { validator in
      proposer.isExactly(validator.key == nil ? SwarmAgent.account(of: validator.name) : validator.name)
    }
    return Set(voters + validators.map(\.name))
  }

  /// Those of ``Initiative/awaited`` that can still approve it.
  public func awaited(for initiative: Initiative) -> [String] {
    let barred = barred(proposer: initiative.proposer, depositor: initiative.deposit?.voter)
    return initiative.awaited.filter { name in
      !barred.contains(name) && (initiative.phase != .voting || charter.voters.contains { $0.name == name })
    }
  }

  private func requireOthersToSuffice(besides proposer: String, depositor: String?) throws(APIError) {
    let barred = barred(proposer: proposer, depositor: depositor)
    guard !barred.isEmpty, !charter.canApprove(without: barred) else { return }
    throw APIError(
      .failedPrecondition,
      "voting.selfApproval is false, and the other voters are too few without \(barred.sorted().joined(separator: ", ")); somebody who is not a voter must propose it"
    )
  }

  /// Changes of who takes part need none, or a validator that is lost could never be replaced.
  private func drawValidators(for initiative: inout Initiative) {
    let fields = Set(initiative.proposal.fields.objectValue?.names ?? []).subtracting(["title", "description"])
    guard
      fields.isEmpty || !fields.isSubset(of: ["member", "voters", "validators", "agents"])
        || bringsWork(initiative.proposal)
    else { return }
    let seed = Ballot.subject(swarm: swarm, initiative: initiative.id, proposal: "")
    let barred = barred(proposer: initiative.proposer, depositor: initiative.deposit?.voter)
    let others = charter.validators.filter { !barred.contains($0.name) }
    let drawn = (others.isEmpty ? charter.validators : others).map {
      (rank: cluster.hash(Array((seed + $0.name).utf8)).first, name: $0.name)
    }
    initiative.validators = drawn.sorted { $0.rank < $1.rank }.prefix(charter.rules.assigned).map(\.name)
    initiative.attestationsNeeded = min(charter.rules.needed, initiative.validators.count)
  }

  /// Whether it does more with agents than to remove or move them.
  private func bringsWork(_ proposal: Proposal) -> Bool {
    proposal.fields["agents"].items.contains { entry in
      let present = charter.group(entry["name"].text)?.json.with(["member": .none])
      return entry["roles"] != nil && entry.with(["member": .none]).bytes(.canonical) != present?.bytes(.canonical)
    }
  }

  /// Open initiatives lose the ballots of those who have been removed or replaced, such as a thief's.
  mutating func discardBallots(since old: Charter) {
    let voters = Set(
      old.voters.filter { one in charter.voters.contains { ($0.name, $0.key) == (one.name, one.key) } }.map(\.name))
    let validators = Set(
      old.validators.filter { one in charter.validators.contains { $0.json == one.json } }.map(\.name))
    for index in open.indices {
      var initiative = open[index]
      if initiative.phase == .voting {
        initiative.votes.removeAll { !voters.contains($0.name) }
        // From version 2 they still count for the threshold: a smaller one could approve it without another vote.
        initiative.electorate.removeAll { one in version < 2 && !charter.voters.contains { $0.name == one.name } }
      } else if initiative.phase == .validating, !validators.isSuperset(of: initiative.validators) {
        drawValidators(for: &initiative)
        let kept = validators.intersection(initiative.validators)
        initiative.attestations.removeAll { !kept.contains($0.name) }
      }
      open[index] = initiative
    }
  }

  private mutating func deposit(_ json: JSON?, for proposal: Proposal) throws(APIError) -> (String, UInt64) {
    let amount = charter.rules.deposit
    guard let ballot = try json.map(Ballot.init), ballot.role == .proposer,
      let index = charter.voters.firstIndex(where: { $0.name == ballot.name }),
      ballot.subject == Ballot.subject(swarm: swarm, proposal: proposal.text),
      ballot.number > charter.voters[index].number,
      isGenuine(ballot, key: charter.voters[index].key), hasKey(ballot.name)
    else { throw APIError(.forbidden, "a proposal needs a deposit of \(amount), signed by a voter") }
    let locked = open.reduce(0) { $0 + ($1.deposit?.voter == ballot.name ? $1.deposit?.amount ?? 0 : 0) }
    guard locked + amount < charter.voters[index].stake else {
      throw APIError(
        .failedPrecondition,
        "\(ballot.name) has a stake of \(charter.voters[index].stake), of which \(locked) is locked; the deposit is \(amount)"
      )
    }
    charter.voters[index].number = ballot.number
    return (ballot.name, amount)
  }

  mutating func cast(_ ballot: Ballot, on id: UInt64, through member: String) throws(APIError) {
    let isVote = ballot.role == .voter
    let index = try place(of: id, in: isVote ? .voting : .validating)
    let initiative = open[index]
    let names = isVote ? initiative.electorate.map(\.name) : initiative.validators
    guard ballot.role != .proposer, names.contains(where: { $0.isExactly(ballot.name) }) else {
      throw APIError(
        .forbidden,
        "\(ballot.name.cut(to: 63)) is no \(ballot.role) of initiative \(id); these are: \(names.prefix(20).joined(separator: ", "))"
      )
    }
    // Today's key counts, so that replacing a stolen one takes effect at once.
    let validator = isVote ? nil : charter.validators.first { $0.name == ballot.name }
    let key = isVote ? charter.voters.first { $0.name == ballot.name }?.key : validator?.key
    guard ballot.subject == Ballot.subject(swarm: swarm, initiative: id, proposal: initiative.proposal.text),
      key.map({ isGenuine(ballot, key: $0) }) ?? (validator?.member == member), !isVote || hasKey(ballot.name)
    else { throw APIError(.forbidden, "the ballot is not signed by \(ballot.name), or is for another initiative") }
    guard
      ballot.choice != .approve
        || !barred(proposer: initiative.proposer, depositor: initiative.deposit?.voter).contains(ballot.name)
    else {
      throw APIError(.forbidden, "\(ballot.name) has proposed initiative \(id), and voting.selfApproval is false")
    }
    var ballots = isVote ? initiative.votes : initiative.attestations
    guard ballots.allSatisfy({ $0.name != ballot.name || $0.number < ballot.number }), ballots.count < Self.votesMax
    else {
      throw APIError(.conflict, "\(ballot.name) has cast this ballot already, or a later one")
    }
    if !isVote || initiative.voting?["mode"] != "legacy" { ballots.removeAll { $0.name == ballot.name } }
    if isVote { open[index].votes = ballots + [ballot] } else { open[index].attestations = ballots + [ballot] }
    let reason = ballot.fields["reason"].text
    note(
      isVote ? "voted" : "validated", id, "\(ballot.name): \(ballot.choice)" + (reason.isEmpty ? "" : " (\(reason))"))
  }

  private func isGenuine(_ ballot: Ballot, key: Key) -> Bool {
    ballot.isSigned(by: key) && (version < 2 || !key.hasSmallOrder)
  }

  /// Anybody can sign for the placeholder of an agent's key.
  private func hasKey(_ voter: String) -> Bool {
    !charter.voters.contains { $0.name == voter && $0.isAgent && $0.key == .zero }
  }

  /// Only the node that has the resources can tell.
  mutating func supersede(_ id: UInt64, _ message: String, by member: String) throws(APIError) {
    let initiative = try initiative(id)
    let index = try place(of: id, in: initiative.phase == .validating ? .validating : .voting)
    guard initiative.member == member else { throw APIError(.forbidden, "initiative \(id) is not of \(member)") }
    close(index, as: .superseded, message.cut(to: 400))
  }

  mutating func withdraw(_ id: UInt64, by proposer: String, through member: String) throws(APIError) {
    let initiative = try initiative(id)
    if initiative.phase == .voting, !initiative.votes.isEmpty { try requireVersion(2, for: "withdrawing after a vote") }
    let index = try place(of: id, in: initiative.phase == .validating ? .validating : .voting)
    guard initiative.proposer.isExactly(proposer), initiative.member == member else {
      throw APIError(
        .forbidden, "only \(initiative.proposer), through \(initiative.member), can withdraw initiative \(id)")
    }
    close(index, as: .withdrawn, "by \(proposer)")
  }

  func place(of id: UInt64, in phase: Initiative.Phase) throws(APIError) -> Int {
    guard let index = open.firstIndex(where: { $0.id == id && $0.phase == phase }) else {
      throw APIError(.failedPrecondition, "initiative \(id) is \(try initiative(id).phase), not \(phase)")
    }
    return index
  }

  /// Does all that ballots, reports and the time have made possible.
  mutating func advance() {
    defer { assertInvariants() }
    for index in open.indices {
      if open[index].phase == .validating { validate(index) }
      if open[index].phase == .voting { count(index) }
      if open[index].phase == .approved { enact(index) }
      if open[index].phase == .executing { supervise(index) }
    }
    if version >= 2 {
      superviseAgents()
      updateLoadDemand()
    }
    guard open.contains(where: { !$0.phase.isOpen }) else { return }
    closed += open.filter { !$0.phase.isOpen }
    open.removeAll { !$0.phase.isOpen }
    var bytes = closed.reduce(0) { $0 + $1.byteCount }
    while closed.count > Self.closedMax || bytes > Self.closedBytesMax { bytes -= closed.removeFirst().byteCount }
  }

  private mutating func validate(_ index: Int) {
    let initiative = open[index]
    let approvals = initiative.attestations.count { $0.choice == .approve }
    if approvals >= initiative.attestationsNeeded {
      (open[index].phase, open[index].time) = (.voting, time + charter.rules.votingPeriod)
      (open[index].electorate, open[index].voting) = (charter.voters, charter.rules.json["voting"])
    } else if initiative.attestations.count(where: { $0.choice == .reject })
      > initiative.validators.count - initiative.attestationsNeeded
    {
      if let (name, amount) = initiative.deposit, let voter = charter.voters.firstIndex(where: { $0.name == name }) {
        let burned = min(amount, charter.voters[voter].stake - 1)
        charter.voters[voter].stake -= burned
        totals["burned", default: 0] += burned
      }
      close(index, as: .rejected, "by its validators")
    } else if time >= initiative.time {
      close(index, as: .expired, "\(approvals) of \(initiative.attestationsNeeded) validators approved in time")
    }
  }

  private mutating func count(_ index: Int) {
    let isApproved = open[index].votes.isEmpty ? nil : open[index].tally?.isApproved
    guard isApproved != nil || time >= open[index].time else { return }
    totals["decided", default: 0] += 1
    guard let isApproved else { return close(index, as: .expired, "too few votes in time") }
    guard isApproved else { return close(index, as: .rejected, "by the vote") }
    (open[index].phase, open[index].time) = (.approved, 0)
    totals["approved", default: 0] += 1
    note("approved", open[index].id, open[index].proposal.title)
  }

  mutating func close(_ index: Int, as phase: Initiative.Phase, _ message: String) {
    assert(open[index].phase.isOpen && !phase.isOpen, "an initiative ends once")
    (open[index].phase, open[index].time, open[index].message) = (phase, time, message)
    note(phase.rawValue, open[index].id, message.isEmpty ? open[index].proposal.title : message)
  }

  /// What a receipt says.
  func certificate(of initiative: Initiative) -> JSON {
    func choices(_ ballots: [Ballot]) -> JSON {
      .object(JSONObject(ballots.map { ($0.name, .string($0.choice.rawValue)) }))
    }
    return initiative.summary.with([
      "subject": .string(Ballot.subject(swarm: swarm, initiative: initiative.id, proposal: initiative.proposal.text)),
      "attestations": choices(initiative.attestations), "votes": choices(initiative.votes),
      "tasks": .array(initiative.tasks.map { ["name": .string($0.name), "state": $0.json["state"] ?? .null] }),
    ])
  }
}
