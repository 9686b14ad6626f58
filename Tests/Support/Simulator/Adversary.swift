import Consensus

/// Makes a node Byzantine: its replica is the real one, but all that it sends is tampered with and signed again.
final class Adversary {
  enum Behaviour: CaseIterable {
    case silent, silentAsPrimary, silentToSome
    case equivocatesProposals, equivocatesVotes, votesForEverything
    case replays, delays, sendsGarbage, shiftsNumbers, inflatesNumbers, proposesOldBatches, forgetsAtRestart
    case alwaysSuspects, neverSuspects, liesInViewChanges, liesInNewViews, floods, servesWrongState
    case liesInStatus, liesAboutResults, tampersWithRequests, colludesWithClient, hasTwin
    /// Reads the honest replicas' state, and backs each in what it believes.
    case adapts
    case censorsInTurns
  }

  unowned let world: World
  unowned let node: Node
  let behaviours: [Behaviour]
  let chance: Chance
  /// In percent.
  private let eagerness: Int
  /// The endpoints that are told the other story.
  var dupes: UInt64
  var seen: [Message] = []
  private var suspicions: [Signed] = []
  var requests: [Request] = []
  /// For each slot, the batch that the dupes got.
  var alternatives: [UInt64: Hash] = [:]

  init(_ behaviours: [Behaviour], of node: Node, in world: World) {
    (self.behaviours, self.node, self.world, chance) = (behaviours, node, world, world.chance)
    (eagerness, dupes) = (chance.pick([5, 30, 100]), chance.next())
  }

  func has(_ behaviour: Behaviour) -> Bool { behaviours.contains(behaviour) }
  func does(_ behaviour: Behaviour) -> Bool { has(behaviour) && chance.percent(eagerness) }
  func isDupe(_ endpoint: Int) -> Bool { dupes >> endpoint & 1 == 1 }

  func sign(_ statement: Statement) -> Signed {
    let members = node.replica?.chain[statement.epoch]
    let (own, key) = (
      statement.by(members?.index(of: node.id) ?? 0), members?.member(node.id)?.key ?? Scenario.key(of: node.id)
    )
    world.oracle.signed(own, with: key)
    return Signed(own, QuickCrypto.sign(own, with: key))
  }

  func send(_ original: Message, to endpoint: Int) {
    if has(.silent) || has(.silentAsPrimary) && node.replica?.primary == node.id { return }
    if has(.silentToSome) || has(.hasTwin), isDupe(endpoint) { return }
    if has(.neverSuspects), original.code == Statement.Kind.suspect.rawValue { return }
    var message = falsify(original, for: endpoint)
    if does(.sendsGarbage) {
      guard let damaged = Message(bytes: chance.damage(message.bytes), in: world.cluster) else { return }
      message = chance.percent(50) ? damaged : restate(damaged) { _ in }
    }
    world.carry(message, node.index, endpoint, late: has(.delays) ? world.scenario.parameters.requestTimeout - 80 : 0)
  }

  func observe(_ message: Message) {
    if message.code != Statement.Kind.status.rawValue || chance.percent(5) {
      if seen.count < 256 { seen.append(message) } else { seen[chance.below(chance.percent(90) ? 32 : 256)] = message }
    }
    switch message {
    case .request(let request):
      requests = (requests + [request]).suffix(32)
      if does(.liesAboutResults) { answerEarly(request) }
    case .vote(let vote) where vote.kind == .suspect:
      if suspicions.count < 8 { suspicions.append(vote) }
    case .prePrepare(let signed, _), .vote(let signed):
      guard signed.kind.rawValue <= 3,
        !world.scenario.byzantine.contains(signed.signature.s.first) || signed.kind == .prePrepare
      else { return }
      if does(.votesForEverything) { for other in world.nodes { back(signed, at: other.index) } }
      if does(.replays), chance.percent(30), signed.kind == .prepare {
        var relabelled = signed
        relabelled.statement.kind = .commit
        inject(.vote(relabelled))
      }
    default: break
    }
  }

  /// Claims a result for a request that has not been ordered.
  private func answerEarly(_ request: Request) {
    guard let endpoint = (node.index..<world.endpoints).first(where: { world.id(of: $0) == request.client }),
      let replica = node.replica
    else { return }
    let answer = Answer(request, seq: replica.executed + 1, Outcome(.ok, [6, 6, 6]))
    world.carry(.reply(Reply(epoch: replica.configuration.epoch, view: 0, answer: answer)), node.index, endpoint)
  }

  func back(_ proposal: Signed, at endpoint: Int) {
    for kind in [Statement.Kind.commit, .prepare] where kind == .commit || eagerness != 30 {
      world.carry(.vote(sign(proposal.echo(kind))), node.index, endpoint)
    }
  }

  private func inject(_ message: Message) {
    let victim = chance.pick(world.nodes)
    if victim.adversary == nil { world.carry(message, node.index, victim.index) }
  }

  /// What it does unprompted.
  func tick() {
    takeTurn()
    guard let replica = node.replica, world.isStormy || chance.percent(20) else { return }
    func statement(_ kind: Statement.Kind, view: UInt64, seq: UInt64 = 0, digest: Hash = .zero) -> Statement {
      Statement(
        kind, cluster: world.cluster.id, epoch: replica.configuration.epoch, view: view, seq: seq, digest: digest)
    }
    if does(.replays), !seen.isEmpty {
      let old = chance.pick(seen)
      inject(old)
      // Old signatures in the current epoch, and one that it made in another swarm.
      let victim = chance.pick(world.nodes).index
      for var vote in suspicions where vote.epoch < replica.configuration.epoch && chance.percent(30) {
        vote.statement.epoch = replica.configuration.epoch
        world.carry(.vote(vote), node.index, victim)
      }
      if chance.percent(5) { inject(restate(old) { $0.cluster = ID(3, 4) }) }
    }
    if does(.alwaysSuspects) {
      inject(.vote(sign(statement(.suspect, view: replica.target + UInt64(chance.below(3))))))
    }
    if has(.forgetsAtRestart), chance.below(100) == 0 { world.crash(node) }
    if does(.floods) {
      let (view, seq) = (replica.view + UInt64(chance.below(20)), replica.executed + UInt64(chance.below(300)))
      inject(.vote(sign(statement(chance.pick([.prepare, .commit]), view: view, seq: seq, digest: chance.hash()))))
      inject(.fetchBody(seq: replica.executed, digest: world.oracle.history[replica.executed] ?? .zero))
      inject(
        chance.pick([.fetchHandovers(since: 0), .fetchState(root: chance.hash(), pages: []), .fetchViewChanges([])]))
      inject(chance.pick([.pages([Page([1], in: world.cluster)]), .pageHashes([chance.hash()])]))
    }
    if does(.liesInStatus) {
      let vote = sign(
        statement(.commit, view: replica.view, seq: replica.executed + 1, digest: null(at: replica.executed + 1)))
      inject(.committed(QuorumCertificate(vote.statement, from: forgeQuorum(vote))))
      var recovery = statement(.recovery, view: 0, digest: world.cluster.hash(ID(9, 9).bytes))
      recovery.aux = 1
      let forged = Signed(recovery.by(UInt16(chance.below(4))), .zero)
      if chance.percent(10) { inject(.request(request(.rejoin, forged.bytes + ID(9, 9).bytes))) }
    }
    if does(.colludesWithClient), chance.percent(20) { collude() }
    guard does(.adapts) else { return }
    for other in world.nodes where other.adversary == nil {
      for case .accepted(let proposal) in other.disk.unsynced { back(proposal, at: other.index) }
      for case .prepared(let entry) in other.disk.unsynced where world.isStormy && chance.percent(10) {
        back(entry.proposal, at: other.index)
        (world.muted, world.favourite) = ([2, 3, 16], other.index)
      }
    }
  }

  func null(at seq: UInt64) -> Hash {
    Batch(epoch: node.replica?.configuration.epoch ?? 0, seq: seq, in: world.cluster).digest
  }

  /// Its own vote many times, or in the name of others.
  func forgeQuorum(_ vote: Signed) -> [Signed] {
    let count = UInt16(node.replica?.configuration.members.count ?? 4)
    return chance.percent(50)
      ? Array(repeating: vote, count: 12) : (0..<count).map { Signed(vote.statement.by($0), vote.signature) }
  }

  /// The session and last request of its own client.
  var accomplice: (session: UInt64, number: UInt64) = (0, 0)

  /// Numbers that are used twice or skipped, and requests that only one replica gets.
  private func collude() {
    guard accomplice.session != 0 else { return inject(.request(request(.register, []))) }
    accomplice.number += UInt64(chance.pick([0, 1, 1]))
    for _ in 0..<2 {
      let payload = chance.hash().first.bytes.prefix(8) + [0, 2, 1, 3]
      inject(
        .request(
          request(
            .receipted, Array(payload), session: accomplice.session, number: accomplice.number + UInt64(chance.below(2))
          )))
    }
  }

  func request(_ kind: Request.Kind, _ payload: [UInt8], session: UInt64 = 0, number: UInt64 = 0) -> Request {
    let key = Scenario.key(of: node.id)
    return Request(
      client: world.cluster.client(with: key), session: session, number: number, kind: kind, payload: payload,
      in: world.cluster
    )
    .signed(epoch: 0, key: key, by: { QuickCrypto.sign($0, with: key) }, in: world.cluster)
  }
}
