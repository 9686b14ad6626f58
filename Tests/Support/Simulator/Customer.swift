import Consensus

/// An honest client that keeps a few requests outstanding.
final class Customer {
  let id: ID
  private unowned let world: World
  private let endpoint: Int
  private let window: Int
  private var client: Client
  private var open: [UInt64: (payload: [UInt8], floor: UInt64)] = [:]
  private var waitingSinceEpoch: UInt64?

  init(endpoint: Int, in world: World) {
    let key = Scenario.key(of: Scenario.id(100 + endpoint))
    client = Client(
      world.cluster, chain: EpochChain(genesis: world.genesis), parameters: world.scenario.parameters, key: key,
      nonce: world.chance.next()
    ) { QuickCrypto.sign($0, with: key) }
    (self.world, self.endpoint, id, window) = (world, endpoint, client.id, world.chance.pick([1, 1, 2, 10]))
  }

  var isIdle: Bool { open.isEmpty }

  /// How many epochs have ended without an answer, since the first call that found it waiting.
  func epochsWaited(until epoch: UInt64) -> UInt64 {
    guard !isIdle else { return 0 }
    let since = min(waitingSinceEpoch ?? epoch, epoch)
    waitingSinceEpoch = since
    return epoch - since
  }

  func tick() {
    perform(client.tick(at: world.time))
    while open.count < window, world.wantsMore, world.chance.percent(60) {
      let (tag, count) = (world.chance.next(), world.chance.within(1...world.scenario.operationsPerRequest))
      var payload = WireEncoder()
      payload.u64(tag)
      payload.u8(UInt8(world.issued * world.scenario.memberships.count / world.operationsWanted))
      for _ in 0..<3 * count { payload.u8(UInt8(truncatingIfNeeded: world.chance.next())) }
      world.issued += count
      open[tag] = (payload.bytes, world.highestAnswer)
      world.oracle.submitted[payload.bytes] = id
      perform(client.submit(payload.bytes, wantsReceipt: tag % 16 == 0, tag: tag, at: world.time))
    }
  }

  func receive(_ message: Message, from sender: ID) {
    world.events += 1
    perform(client.receive(message, from: sender, at: world.time))
  }

  private func perform(_ effects: [Client.Effect]) {
    for effect in effects {
      switch effect {
      case .send(let message, let receiver):
        for node in world.nodes where receiver ?? node.id == node.id { world.carry(message, endpoint, node.index) }
      case .finished(let tag, let answer, let receipt):
        guard let (payload, floor) = open.removeValue(forKey: tag) else {
          return world.oracle.require(false, "S6: two answers")
        }
        waitingSinceEpoch = nil
        let count = (payload.count - 9) / 3
        guard answer.outcome.code == .ok else {
          world.issued -= count
          continue
        }
        world.oracle.answered(payload, with: answer, after: floor)
        world.oracle.require(tag % 16 != 0 || (try? receipt?.verify(in: world.cluster)) != nil, "S6: no valid receipt")
        (world.highestAnswer, world.answeredAt) = (max(world.highestAnswer, answer.seq), world.time)
        world.answered += count
      }
    }
  }
}
