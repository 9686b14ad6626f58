import PythonPeer
import Testing

@testable import Consensus

extension Message {
  /// Of every kind, as honest replicas sent them.
  static let samples = Swarm.eventful().sent
  static let kinds = Dictionary(grouping: samples, by: \.code).sorted { $0.key < $1.key }.map(\.value)
}

@Suite struct FuzzTests {
  @Test func samplesHaveEveryKind() {
    #expect(Message.kinds.map { $0[0].code } == Array(1...10) + Array(16...24))
  }

  /// What can be decoded has no other encoding.
  private func fuzz<Value: Canonical>(_ values: [Value], rounds: Int, using numbers: inout SeededNumbers) {
    let samples = values.map(\.bytes)
    for bytes in samples.shuffled(using: &numbers).prefix(40) {
      #expect(Value(bytes: bytes, in: cluster)?.bytes == bytes)
      #expect(Value(bytes: bytes + [0], in: cluster) == nil && Value(bytes: bytes.dropLast(), in: cluster) == nil)
    }
    for _ in 0..<rounds {
      let bytes = numbers.damage(samples.randomElement(using: &numbers)!)
      guard let value = Value(bytes: bytes, in: cluster) else { continue }
      #expect(value.bytes == bytes)
      _ = try? (value as? Receipt)?.verify(in: cluster)
      _ = (value as? Evidence)?.culprit(among: Swarm.genesis, in: cluster)
    }
  }

  @Test func decoders() {
    var numbers = SeededNumbers.forTest("decoders")
    for kind in Message.kinds { fuzz(kind, rounds: 500, using: &numbers) }
    let records = Swarm.eventful().records + [.halted(.signGuard)]
    let kinds = Dictionary(grouping: records) { $0.bytes[0] }
    for code: UInt8 in 0..<9 { fuzz(kinds[code]!, rounds: 400, using: &numbers) }
    fuzz([Receipt.sample], rounds: 1000, using: &numbers)
    let evidence: [Evidence] = records.flatMap { record -> [Evidence] in
      guard case .enteredView(let proof) = record else { return [] }
      let signed = proof.newView.signed
      return [.wrongNewView(proof), .equivocation(signed, signed), .hiddenEntry(commit: signed, proof.changes[0])]
    }
    #expect(evidence.allSatisfy { $0.culprit(among: Swarm.genesis, in: cluster) == nil })
    fuzz(evidence, rounds: 1000, using: &numbers)
  }

  /// The traitor leads view 0, view 1, or none of the first.
  @Test(arguments: [0, 1, 3]) func byzantineMember(traitor: Int) {
    var forger = Forger(member: traitor, numbers: .forTest("byzantineMember"))
    let swarm = Swarm()
    let honest = (0..<4).filter { $0 != traitor }
    for round in 0..<12 {
      // Messages for the present state get further than old ones.
      let recent = swarm.sent.suffix(60)
      for samples in Message.kinds {
        let pool = samples.suffix(3) + recent.filter { $0.code == samples[0].code }
        for _ in 0..<6 {
          forger.present = swarm.replicas[honest[0]]
          forger.time = UInt64(swarm.now.wall)
          let forged = forger.forge(forger.pick(forger.pick([samples, Array(pool)])))
          guard let message = Message(bytes: forged, in: cluster) else { continue }
          swarm.deliver(message, from: traitor, to: forger.pick(honest + honest + [Swarm.customer]))
        }
      }
      #expect(swarm.call()?.answer.outcome == Outcome(.ok, [UInt8(round + 1)]))
      // The next round meets a view change that has just begun.
      if round % 4 == 1 { for index in honest { swarm.step(index, .suspect) } }
      if round % 4 == 1 { for message in swarm.sent.suffix(3) { swarm.deliver(message, from: traitor, to: honest[0]) } }
    }
    let replicas = { honest.map { swarm.replicas[$0] } }
    #expect(swarm.run { replicas().allSatisfy { $0.mode == .normal && $0.logHash == replicas()[0].logHash } })
    let accused = honest.flatMap { swarm.counters[$0].convicts + swarm.replicas[$0].evidence.map(\.member) }
    #expect(swarm.blamed.union(accused) == [Party.all[traitor].id])
  }
}

/// Changes messages, and makes digests and its own signatures fit, so that they get past the first checks.
private struct Forger {
  let member: Int
  var numbers: SeededNumbers
  var present: Replica?
  var time: UInt64 = 0

  mutating func pick<Element>(_ elements: [Element]) -> Element { elements.randomElement(using: &numbers)! }

  private mutating func number(_ old: UInt64, near present: UInt64) -> UInt64 {
    pick([old, present, present, present, present + 1, present &- 1, present + 8, present + 17, 0, (1 << 61) - 1])
  }

  private mutating func restate(_ old: Statement) -> Statement {
    var new = old.by(UInt16(member))
    new.epoch = pick([0, 0, 0, 0, 0, 1])
    if new.kind != .checkpoint { new.view = number(old.view, near: present!.target) }
    if new.kind != .suspect { new.seq = number(old.seq, near: present!.executed + 1) }
    if [.status, .checkpoint].contains(new.kind) { new.aux = pick([old.aux, old.aux, 0, 1, .max]) }
    return new
  }

  private mutating func sign(_ old: Signed) -> Signed { restate(old.statement).signed(by: member) }

  /// Drops, repeats or reorders.
  private mutating func mangle<Element>(_ list: [Element]) -> [Element] {
    pick([list, list, [], list + list, list.reversed(), Array(list.dropFirst())])
  }

  /// The samples are from another history: left whole, a checkpoint would be the work of a whole quorum of traitors.
  private func withoutQuorum(_ old: StableCheckpoint) -> StableCheckpoint {
    var checkpoint = old
    checkpoint.certificate.votes.removeLast(2)
    return checkpoint
  }

  private mutating func request() -> Request {
    let proof = Statement(pick([.recovery, .ready, .commit]), cluster: cluster.id, epoch: 0).signed(by: member)
    let payloads = [[], proof.bytes + ID.zero.bytes, Evidence.equivocation(proof, proof).bytes]
    let payload = pick(payloads + [proof.bytes + Key.zero.bytes + proof.signature.bytes])
    return Party.all[member].request(
      Request.Kind(pick([0, 1, 2, 3, 4, 5])), pick([payload, numbers.damage(payload)]), session: pick([0, .max]),
      number: pick([0, 1, .max]))
  }

  mutating func forge(_ message: Message) -> [UInt8] {
    let bytes = rebuild(message).bytes
    return pick([bytes, bytes, bytes, numbers.damage(bytes)])
  }

  private mutating func rebuild(_ message: Message) -> Message {
    let signer = Party.all[member].sign
    switch message {
    case .prePrepare(let proposal, _):
      var statement = restate(proposal.statement)
      let batch = Batch(
        epoch: statement.epoch, seq: statement.seq, timestamp: pick([time, time, time, 0, (1 << 61) - 1]),
        requests: mangle([request(), request()]), in: cluster)
      (statement.digest, statement.aux) = (batch.digest, batch.timestamp)
      return .prePrepare(statement.signed(by: member), pick([batch, batch, nil]))
    case .vote(let vote): return .vote(sign(vote))
    case .viewChange(let old):
      let suspects = pick([old.suspects, present!.viewChanges.first?.suspects ?? []])
      return .viewChange(
        ViewChange(
          restate(old.signed.statement), checkpoint: pick([old.checkpoint.map(withoutQuorum), present!.stable, nil]),
          entries: mangle(old.entries), suspects: mangle(suspects), in: cluster, by: signer))
    case .newView(let old):
      let basis = pick([old.basis, present!.viewChanges.map { $0.digest(in: cluster) }])
      return .newView(
        NewView(
          restate(old.signed.statement), basis: mangle(basis), proposals: mangle(old.proposals).map { sign($0) },
          in: cluster, by: signer))
    case .status(var status):
      (status.signed, status.slots) = (sign(status.signed), mangle(status.slots))
      (status.target, status.clock) = (number(status.target, near: present!.target), number(0, near: time))
      (status.heard.bits, status.isUrgent) = (numbers.next(), true)
      status.seal(in: cluster, by: signer)
      return .status(status)
    case .request: return .request(request())
    case .reply(let old): return .reply(Reply(epoch: number(0, near: 0), view: number(0, near: 0), answer: old.answer))
    case .committed(let old):
      let vote = sign(old.signed[0])
      return .committed(QuorumCertificate(vote.statement, from: mangle([vote, vote])))
    case .fetchBody(let seq, let digest): return .fetchBody(seq: number(seq, near: present!.executed), digest: digest)
    case .body(let old): return .body(Batch(epoch: 0, seq: number(old.seq, near: present!.executed), in: cluster))
    case .fetchViewChanges(let digests): return .fetchViewChanges(mangle(digests))
    case .fetchHandovers(let epoch): return .fetchHandovers(since: number(epoch, near: 0))
    case .checkpoints(let old):
      return .checkpoints(mangle(old).map(withoutQuorum) + mangle(present!.stable.map { [$0] } ?? []))
    case .fetchState(let root, let pages):
      return .fetchState(root: pick([root, present!.snapshots[0].root]), pages: mangle(pages))
    case .pageHashes(let hashes): return .pageHashes(mangle(hashes))
    case .pages(let pages): return .pages(mangle(pages))
    }
  }
}
