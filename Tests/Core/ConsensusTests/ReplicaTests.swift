import Testing

@testable import Consensus

@Suite struct ReplicaTests {
  @Test func oneBatchCostsOneProposalThreePreparesAndFourCommits() {
    let swarm = Swarm(checkpointInterval: 128)
    swarm.call()
    let before = swarm.sent.count
    #expect(swarm.call()?.answer.outcome == Outcome(.ok, [2]))
    #expect(swarm.sent[before...].map(\.code).sorted() == [1, 2, 2, 2, 3, 3, 3, 3, 8, 8, 8, 8, 10])
  }

  @Test func requestsOfOneEventShareAProposal() {
    let swarm = Swarm(checkpointInterval: 128)
    let requests = Party.all[5...].map { (request: $0.request(.register), sender: $0.id) }
    swarm.step(0, .requests(requests))
    swarm.run()
    #expect(swarm.replicas.allSatisfy { $0.executed == 1 && $0.sessionCount == 3 })
  }

  @Test func forgeryAmongRequestsIsHeldAgainstItsSenderAlone() {
    let swarm = Swarm(checkpointInterval: 128)
    var requests = Party.all[5...].map { (request: $0.request(.register), sender: $0.id) }
    requests[1].request.signature = requests[0].request.signature
    swarm.step(0, .requests(requests))
    swarm.run()
    #expect(swarm.blamed == [Party.all[6].id])
    #expect(swarm.replicas.allSatisfy { $0.executed == 1 && $0.sessionCount == 2 })
  }

  @Test func isolatedBackupKeepsItsViewAndIsolatedPrimaryIsReplaced() {
    let swarm = Swarm()
    for (loner, view) in [(3, 0), (0, 1)] as [(Int, UInt64)] {
      swarm.isolate(loner)
      for _ in 0..<12 { #expect(swarm.call() != nil) }
      #expect(swarm.replicas[loner].target == 0)
      swarm.isolate(nil)
      #expect(swarm.run { swarm.agrees && swarm.replicas.allSatisfy { $0.view == view } })
    }
  }

  /// Each that is executed before an earlier one is refused, and would wait for a later retry.
  @Test func retriesKeepTheOrderOfRequests() {
    let swarm = Swarm(checkpointInterval: 128)
    swarm.call()
    swarm.tickInterval = 10
    let begin = swarm.now.monotonic
    swarm.isLost = { [unowned swarm] from, _, _ in from == Swarm.customer && swarm.now.monotonic < begin + 2000 }
    #expect(swarm.call(times: 32))
    let refused = swarm.sent.count {
      if case .reply(let reply) = $0 { reply.answer.outcome.code == .gap } else { false }
    }
    #expect(refused == 0)
  }

  @Test func oneQuickAnswerDoesNotMakeAClientImpatient() {
    let swarm = Swarm(checkpointInterval: 128)
    func call(unheardFor time: Milliseconds) {
      let end = swarm.now.monotonic + time
      swarm.isLost = { [unowned swarm] from, _, _ in from == Swarm.customer && swarm.now.monotonic < end }
      #expect(swarm.call() != nil)
    }
    call(unheardFor: 0)
    call(unheardFor: 2000)
    call(unheardFor: 0)
    let before = swarm.sent.count
    call(unheardFor: 1000)
    let requests = swarm.sent[before...].filter { $0.code == 10 }
    #expect(requests.count == 2)
  }

  /// The primary ignores one request and orders others, each time hiding the batch from another backup.
  @Test(arguments: [100, 600] as [Milliseconds])
  func censorIsReplacedEvenIfBackupsLagOrStall(tickInterval: Milliseconds) {
    let swarm = Swarm(checkpointInterval: 128)
    swarm.tickInterval = tickInterval
    swarm.isLost = { from, to, message in
      if case .prePrepare(let proposal, _) = message { return from == 0 && to == proposal.seq % 3 + 1 }
      return to == 0 && message.code == 10
    }
    for backup in 1...3 { swarm.deliver(.request(Party.all[5].request(.register)), from: 5, to: backup) }
    var number: UInt64 = 0
    swarm.run {
      number += 1
      swarm.deliver(.request(Party.all[6].request(.operation, number: number)), from: 6, to: 0)
      return swarm.replicas[1].view > 0 || number > 60
    }
    #expect(swarm.replicas[1].view == 1)
  }

  /// The primary ignores one request and ends the epoch, while no suspicion gets through.
  @Test func censorGetsNoVotesInTheNextEpochUntilTheRequestIsExecuted() {
    let swarm = Swarm()
    let ignored = Party.all[5].request(.register)
    swarm.call()
    swarm.isLost = { from, to, message in message.code == 5 || message.code == 10 && to == 0 && from != Swarm.customer }
    for backup in 1...3 { swarm.deliver(.request(ignored), from: 5, to: backup) }
    swarm.run { swarm.now.monotonic > Parameters().requestTimeout }
    swarm.call(Counter.reweigh)
    #expect(swarm.run { swarm.replicas.allSatisfy { $0.configuration.epoch == 1 } })

    let handover = swarm.replicas[1].executed
    swarm.run { swarm.now.monotonic > 5 * Parameters().heartbeat }
    #expect(swarm.replicas[0].accepted > handover)
    #expect(swarm.replicas.allSatisfy { $0.executed == handover && $0.view == 0 })

    swarm.isolate(nil)
    #expect(swarm.run { swarm.agrees && swarm.replicas.allSatisfy { $0.pendingRequests == 0 } })
    #expect(swarm.replicas.allSatisfy { $0.view == 1 && !$0.watch.censors.bars(Party.all[0].id) })
  }

  @Test func requestThatIsNotOverdueBarsNobody() {
    let swarm = Swarm()
    swarm.call()
    for backup in 1...3 { swarm.deliver(.request(Party.all[5].request(.register)), from: 5, to: backup) }
    swarm.call(Counter.reweigh)
    #expect(swarm.replicas[1].configuration.epoch == 1 && swarm.replicas[1].pendingRequests == 1)
    #expect(swarm.run { swarm.replicas.allSatisfy { $0.pendingRequests == 0 } })
    #expect(!swarm.sent.contains { $0.code == 5 })
  }

  /// One member is down, so every vote is needed.
  @Test func membersThatBarEachOtherStillFindAPrimary() {
    let swarm = Swarm()
    swarm.isolate(3)
    for member in 0...2 {
      swarm.deliver(.request(Party.all[5].request(.register)), from: 5, to: member)
      swarm.replicas[member].watch.censors.noteProposal(by: Party.all[(member + 1) % 3].id, at: 1, timeout: 0)
      swarm.replicas[member].watch.censors.beginEpoch()
    }
    #expect(swarm.run { swarm.replicas.allSatisfy { $0.pendingRequests == 0 } })
    #expect(swarm.replicas[0].view == 2)
  }

  @Test func batchLargerThanAnyHonestOneIsRefused() {
    let swarm = Swarm()
    let requests = Array(repeating: Party.all[5].request(.register), count: Replica.requestsPerProposal + 1)
    let batch = Batch(epoch: 0, seq: 1, timestamp: UInt64(swarm.now.wall), requests: requests, in: cluster)
    let proposal = Statement(
      .prePrepare, cluster: cluster.id, epoch: 0, seq: 1, aux: batch.timestamp, digest: batch.digest)
    swarm.deliver(.prePrepare(proposal.signed(by: 0), batch), from: 0, to: 1)
    #expect(swarm.blamed == [Party.all[0].id] && swarm.sent.map(\.code) == [5])
  }

  @Test func oneMemberCannotFillThePool() {
    let swarm = Swarm()
    let payload = [UInt8](repeating: 0, count: WireLimits.payloadBytes)
    for number: UInt64 in 0..<10 {
      swarm.deliver(.request(Party.all[3].request(.operation, payload, number: number)), from: 3, to: 1)
    }
    #expect(swarm.replicas[1].pendingRequests == 8)
  }

  @Test func memberThatLostItsLogVotesInTheNextEpoch() {
    let swarm = Swarm()
    swarm.call()
    swarm.loseLog(of: 2)
    #expect(swarm.replicas[2].mode == .recovering)
    #expect(swarm.run { swarm.agrees })
    #expect(swarm.replicas[2].configuration.epoch == 1 && swarm.replicas[0].configuration.members[2].nonce == ID(7, 7))
  }

  @Test func catchesUpOverMoreEpochsThanFitIntoOneMessage() {
    let swarm = Swarm()
    swarm.isolate(3)
    while swarm.replicas[0].configuration.epoch < WireLimits.handoversPerMessage + 3 { swarm.call(Counter.reweigh) }
    swarm.isolate(nil)
    #expect(swarm.run { swarm.agrees })
  }

  @Test func offeredKeyCannotBeClaimedByAnotherClient() throws {
    let swarm = Swarm()
    swarm.step(2, .offer(key: Party.all[7].key, as: Party.all[2].key))
    guard case .request(let offer) = try #require(swarm.sent.last) else { throw CancellationError() }
    swarm.deliver(.request(Party.all[3].request(.ready, offer.payload)), from: 3, to: 0)
    swarm.run()
    #expect(swarm.replicas[0].executed == 2 && swarm.counters[0].offers.map(\.client) == [offer.client])
  }

  @Test func equivocatingPrimaryIsConvictedAndReplaced() {
    let swarm = Swarm()
    swarm.isolate(0)
    for backup in 1...3 {
      let batch = Batch(epoch: 0, seq: 1, timestamp: UInt64(swarm.now.wall) + UInt64(backup % 2), in: cluster)
      let proposal = Statement(
        .prePrepare, cluster: cluster.id, epoch: 0, seq: 1, aux: batch.timestamp, digest: batch.digest)
      swarm.deliver(.prePrepare(proposal.signed(by: 0), batch), from: 0, to: backup)
    }
    #expect(swarm.run { swarm.counters[1...].allSatisfy { $0.convicts == [Party.all[0].id] } })
    #expect(swarm.replicas[1].view == 1)
  }

  @Test func poolDoesNotGrowBehindAStuckRequest() {
    var pool = RequestPool()
    let requests = (0..<200).map {
      Request(client: .zero, session: 1, number: $0, kind: .operation, payload: [], in: cluster)
    }
    pool.add(requests[0], from: .zero)
    for request in requests[1...] {
      pool.add(request, from: .zero)
      if request.number != 100 { pool.remove(request) }
    }
    #expect(pool.backlog <= 4 && pool.takeBatch(max: 8).map(\.number) == [0, 100])
  }
}
