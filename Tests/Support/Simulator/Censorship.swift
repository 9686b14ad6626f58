import Consensus

/// Primaries that take turns to ignore the first customer. When the first is replaced, the next rejoins before its own
/// time is up, and the new epoch begins with the first again.
extension Adversary {
  func ignores(_ message: Message) -> Bool {
    guard has(.censorsInTurns), case .request(let request) = message else { return false }
    return request.client == world.customers[0].id
  }

  /// Called whenever its replica may have moved on.
  func takeTurn() {
    guard has(.censorsInTurns), let replica = node.replica else { return }
    if replica.mode == .recovering, let member = replica.configuration.member(node.id) {
      return resume(with: member.nonce)
    }
    guard replica.mode == .normal, replica.primary == node.id, replica.pendingRequests == 0, !world.customers[0].isIdle
    else { return }
    // A member may rejoin only once in several checkpoints, so all use up slots as fast as they can.
    let payload = replica.view == 0 ? [] : rejoining(replica.chain)
    world.step(node, .received(.request(request(.rejoin, payload, number: chance.next())), from: node.id))
  }

  private func rejoining(_ chain: EpochChain) -> [UInt8] {
    let nonces = (0...chain.latest.epoch).compactMap { chain[$0]?.member(node.id)?.nonce }
    let incarnation = UInt64(zip(nonces, nonces.dropFirst()).count { $0 != $1 }) + 1
    let nonce = ID(incarnation, 9)
    let recovery = Statement(
      .recovery, cluster: world.cluster.id, epoch: chain.latest.epoch, aux: incarnation,
      digest: world.cluster.hash(nonce.bytes))
    return sign(recovery).bytes + nonce.bytes
  }

  /// It has not really lost its log, and goes on with it under the new nonce.
  private func resume(with nonce: ID) {
    let records = node.disk.durable + node.disk.unsynced
    guard let start = records.lastIndex(where: \.isStart) else { return }
    node.stop()
    node.disk.unsynced = []
    world.boot(node, from: [.start(nonce: nonce)] + records[(start + 1)...])
  }
}
