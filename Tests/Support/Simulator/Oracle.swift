import Consensus

/// Sees every signature, record and message, and checks the invariants with arithmetic of its own.
final class Oracle {
  private let scenario: Scenario
  private(set) var violation: String?
  private(set) var convictions = 0
  private var configurations: [UInt64: Configuration] = [:]
  private var epochEnds: [UInt64: UInt64] = [:]
  /// Who has really signed what.
  private var signers: [Statement: [Key]] = [:]
  private var suspicions: [Statement] = []
  private var published: [Statement: Statement] = [:]
  private var prepared: [Statement: Hash] = [:]
  private var roots: [UInt64: Hash] = [:]
  private(set) var history: [UInt64: Hash] = [:]
  private var logHashes: [UInt64: Hash] = [:]
  private var results: [[UInt8]: (seq: UInt64, value: [UInt8])] = [:]
  /// The payloads that honest clients have submitted.
  var submitted: [[UInt8]: ID] = [:]
  var honestClients: [ID] = []

  init(_ scenario: Scenario) { self.scenario = scenario }

  /// - Parameter always: it holds even when too many are faulty.
  func require(_ condition: Bool, always: Bool = false, _ message: @autoclosure () -> String) {
    if !condition, violation == nil, always || scenario.load != .overwhelming { violation = message() }
  }

  func signed(_ statement: Statement, with key: Key) {
    guard statement.kind.rawValue < Statement.Kind.viewChange.rawValue else { return }
    var common = statement.by(Statement.outsider)
    if statement.kind == .prePrepare { (common.kind, common.aux) = (.prepare, 0) }
    if statement.kind == .suspect, signers[common] == nil { suspicions.append(common) }
    if signers[common]?.contains(key) != true { signers[common, default: []].append(key) }
  }

  private func isQuorum(_ keys: [Key], in epoch: UInt64) -> Bool {
    var balance = 0
    for member in configurations[epoch]?.members ?? [] {
      balance += Int(member.weight) * (keys.contains(member.key) ? 1 : -2)
    }
    return balance > 0
  }

  private func hasQuorum(_ statement: Statement) -> Bool {
    isQuorum(signers[statement.by(Statement.outsider)] ?? [], in: statement.epoch)
  }

  private func isGenuine(_ signed: Signed) -> Bool {
    QuickCrypto.sign(signed.statement, with: Key(signed.signature.s)) == signed.signature
  }

  /// After every event of an honest replica.
  func inspect(_ replica: borrowing Replica, of node: Node) {
    if case .halted(let reason) = replica.mode { require(false, "S2: an honest replica halted: \(reason)") }
    let (executed, hash) = (replica.executed, replica.logHash)
    if hash != node.inspected {
      require(logHashes.updateValue(hash, forKey: executed) ?? hash == hash, "S2: two log hashes at \(executed)")
    }
    let position = Position(
      epoch: replica.configuration.epoch, view: replica.view, target: replica.target, stable: replica.stableCheckpoint)
    require(position.follows(node.position), "S10: went back from \(node.position) to \(position)")
    (node.inspected, node.position) = (hash, position)
    require(node.highestPrepare <= executed + scenario.parameters.pipeline, "S19: voted too far ahead")
    require(replica.sessionCount <= scenario.parameters.sessionsMax, "S14: too many sessions")
    require(executed <= replica.stableCheckpoint + scenario.parameters.window, "S14: executed beyond the window")
    require(replica.pendingRequests <= 16 * (scenario.clients + 1) + 128 * 16, "S14: the pool outgrew its shares")
    for entry in replica.evidence { accused(entry.member) }
  }

  func know(_ configuration: Configuration) {
    let known = configurations.updateValue(configuration, forKey: configuration.epoch)
    require(known ?? configuration == configuration, "S19: two configurations of epoch \(configuration.epoch)")
  }

  private func accused(_ member: ID) {
    require(scenario.byzantine.contains(member), always: true, "S16: evidence against an honest member")
  }

  func convicted(_ member: ID) {
    convictions += 1
    accused(member)
  }

  func logged(_ record: Record, by node: Node) {
    switch record {
    case .prepared(let entry):
      require(hasQuorum(entry.prepares.statement), "S3: prepared without a quorum")
      require(entry.proposal.seq <= epochEnds[entry.proposal.epoch] ?? .max, "S19: prepared above the barrier")
    case .committed(let certificate):
      require(
        certificate.statement.kind == .commit && hasQuorum(certificate.statement), "S13: committed without a quorum")
      node.lastDecision = certificate.statement.digest
    case .checkpoint(let checkpoint, let handovers, _):
      for handover in handovers {
        handover.next.map(know)
        epochEnds[handover.certificate.statement.epoch] = handover.seq
      }
      require(hasQuorum(checkpoint.certificate.statement), "S11: stable without a quorum")
    case .leftView(let change):
      require(change.suspects.allSatisfy(isGenuine), "S13: counted a forged suspicion")
      let relevant = suspicions.filter { $0.epoch == change.signed.epoch && $0.view >= change.signed.view - 1 }
      require(
        isQuorum(relevant.flatMap { signers[$0] ?? [] }, in: change.signed.epoch), "L3: left a view without a quorum")
    case .enteredView(let proof): check(proof)
    default: break
    }
  }

  private func check(_ proof: ViewProof) {
    let low = proof.changes.map(\.signed.seq).max() ?? 0
    let entries = proof.changes.flatMap(\.entries).map(\.proposal).filter { $0.seq > low }
    require(entries.allSatisfy { hasQuorum($0.echo(.prepare)) }, "S12: a new view rests on a forged entry")
    let expected = (low..<(entries.map(\.seq).max() ?? low)).map { before in
      entries.filter { $0.seq == before + 1 }.max { $0.view < $1.view }?.digest
        ?? Batch(epoch: proof.newView.signed.epoch, seq: before + 1, in: QuickCrypto.cluster).digest
    }
    require(proof.newView.proposals.map(\.digest) == expected, "S12: a new view breaks the rule")
  }

  /// An honest replica signs; the signature may never leave it.
  func signs(_ statement: Statement, as node: Node) {
    guard statement.kind.rawValue < Statement.Kind.reply.rawValue else { return }
    if statement.kind == .prepare { node.highestPrepare = max(node.highestPrepare, statement.seq) }
    if statement.kind == .checkpoint {
      let root = statement.digest
      require(roots.updateValue(root, forKey: statement.seq) ?? root == root, "S2: two states at \(statement.seq)")
    }
    guard let member = configurations[statement.epoch]?.member(node.id) else { return }
    require(member.nonce == node.nonce, always: true, "S17: voted after losing its log")
  }

  func sent(_ message: Message, by node: Node) {
    let signed: Signed
    switch message {
    case .prePrepare(let own, _), .vote(let own): signed = own
    case .viewChange(let change): signed = change.signed
    case .newView(let newView): signed = newView.signed
    default: return
    }
    require(isGenuine(signed), "S13: passed on a forged \(signed.kind)")
    guard signed.signature.s.first == node.id, let subject = signed.statement.subject else { return }
    if let earlier = published.updateValue(signed.statement, forKey: subject) {
      return require(earlier == signed.statement, always: true, "S8: signed twice: \(signed.kind)")
    }
    guard signed.kind != .checkpoint else { return }
    require(node.durable.contains(signed.echo(signed.kind)), "S9: \(signed.kind) left before it was durable")
    if signed.kind == .viewChange { node.leftFor = signed }
    guard let change = node.leftFor, change.epoch == signed.epoch else { return }
    require(signed.view >= change.view, "S10: a vote below the target view")
  }

  /// Before this a crash may undo the record, and nobody has heard of it.
  func synced(_ record: Record, by node: Node) {
    node.durable.formUnion(promises(of: record))
    guard case .prepared(let entry) = record, let slot = entry.proposal.statement.subject else { return }
    let digest = entry.proposal.digest
    require(prepared.updateValue(digest, forKey: slot) ?? digest == digest, "S3: two batches prepared in one view")
  }

  /// What a record allows its replica to say.
  private func promises(of record: Record) -> [Statement] {
    switch record {
    case .accepted(let proposal): [proposal.echo(.prePrepare), proposal.echo(.prepare)]
    case .prepared(let entry): [entry.proposal.echo(.commit)]
    case .leftView(let change): [change.signed.echo(.viewChange)]
    case .enteredView(let proof):
      [proof.newView.signed.echo(.newView)] + proof.newView.proposals.map { $0.echo(.prePrepare) }
    default: []
    }
  }

  func executed(_ batch: Batch, by node: Node) {
    require(batch.digest == node.lastDecision, "S4: executed another batch than was decided")
    require(
      history.updateValue(batch.digest, forKey: batch.seq) ?? batch.digest == batch.digest, "S1: a fork at \(batch.seq)"
    )
  }

  func applied(_ payload: [UInt8], by client: ID, seq: UInt64, result: [UInt8]) {
    guard honestClients.contains(client) else { return }
    require(submitted[payload] == client, "S4: executed what the client never signed")
    require(results.updateValue((seq, result), forKey: payload) ?? (seq, result) == (seq, result), "S5: executed twice")
  }

  /// - Parameter floor: the highest slot of an answer that any client had when this request was submitted.
  func answered(_ payload: [UInt8], with answer: Answer, after floor: UInt64) {
    require(results[payload] ?? (0, []) == (answer.seq, answer.outcome.value), "S6: a client accepted a wrong answer")
    require(answer.seq > floor, "S7: not linearizable")
  }
}
