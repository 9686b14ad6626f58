import Consensus

/// Links between all nodes and customers, which the storm cuts, clogs, and makes lose and repeat messages.
extension World {
  struct Link {
    var isCut = false
    var cloggedUntil: Milliseconds = 0
  }

  var endpoints: Int { nodes.count + customers.count }
  func id(of endpoint: Int) -> ID { endpoint < nodes.count ? nodes[endpoint].id : customers[endpoint - nodes.count].id }

  func send(_ message: Message, from node: Node, to receiver: ID?) {
    for endpoint in 0..<(receiver == nil ? nodes.count : endpoints) {
      guard id(of: endpoint) != node.id, receiver ?? id(of: endpoint) == id(of: endpoint) else { continue }
      if let adversary = node.adversary {
        adversary.send(message, to: endpoint)
      } else {
        carry(message, node.index, endpoint)
      }
    }
  }

  func carry(_ message: Message, _ from: Int, _ to: Int, late: Milliseconds = 0) {
    guard isStormy else {
      let delay = scenario.staysSlow ? 1200 : 2 + Milliseconds(chance.below(8))
      return after(late + delay) { $0.deliver(message, from, to) }
    }
    let link = links[from * endpoints + to]
    guard !link.isCut, !chance.percent(scenario.loss), !muted.contains(message.code) || to == favourite else { return }
    for _ in 0..<(chance.percent(scenario.duplication) ? 2 : 1) {
      let delay =
        max(0, link.cloggedUntil - time) + Milliseconds(scenario.delayMin) + chance.delay(mean: scenario.delayMean)
      after(late + delay) { $0.deliver(message, from, to) }
    }
  }

  private func deliver(_ message: Message, _ from: Int, _ to: Int) {
    var message = message
    // What liars send always goes through the decoder; of the rest, a sample.
    let isHonest = from >= nodes.count || nodes[from].adversary == nil
    if !isHonest || chance.below(32) == 0 {
      let bytes = message.bytes
      guard let decoded = Message(bytes: bytes, in: cluster) else {
        return oracle.require(!isHonest, "S18: cannot read \(message)")
      }
      message = decoded
      trace ^= cluster.hash(bytes).first.first
    }
    guard to < nodes.count else { return customers[to - nodes.count].receive(message, from: id(of: from)) }
    let node = nodes[to]
    guard let mode = node.replica?.mode else { return }
    guard node.pausedUntil <= time else { return after(node.pausedUntil - time) { $0.deliver(message, from, to) } }
    log?("\(time) ms  \(from) → \(to) (\(mode))  \(Coverage.describe(message))")
    coverage.note(message, in: mode)
    guard node.adversary?.ignores(message) != true else { return }
    node.adversary?.observe(message)
    step(node, .received(message, from: id(of: from)))
    node.adversary?.takeTurn()
  }

  /// Every 100 ms.
  func rage() {
    if chance.percent(scenario.partitions) { partition() } else if chance.percent(5) { mend() }
    if chance.percent(scenario.clogs) {
      links[chance.below(links.count)].cloggedUntil = time + chance.delay(mean: 2500)
    }
    if chance.percent(scenario.crashes) {
      for node in chance.percent(10) ? nodes : [chance.pick(nodes)] { crash(node) }
    }
    if chance.percent(scenario.pauses) { chance.pick(nodes).pausedUntil = time + chance.delay(mean: 1500) }
    if chance.percent(scenario.clockJumps) {
      chance.pick(nodes).clockOffset = chance.pick([-3_600_000, -10_000, 0, 10_000, 3_600_000])
    }
  }

  private func mend() {
    muted = []
    for index in links.indices { links[index].isCut = false }
  }

  private func partition() {
    mend()
    let (style, isOneWay, loner) = (chance.below(5), chance.percent(30), chance.below(nodes.count))
    // The schedule that an adversary would pick: one replica alone prepares or commits, and then the view changes.
    if style >= 3 { return (muted, favourite) = (chance.pick([[2, 16], [3, 16], [4, 21]]), loner) }
    let sides = (0..<endpoints).map { style == 0 ? $0 == loner : chance.percent(50) }
    for index in links.indices {
      let (from, to) = index.quotientAndRemainder(dividingBy: endpoints)
      links[index].isCut =
        style == 2 ? chance.percent(30) : sides[from] != sides[to] && (!isOneWay || sides[from] == (loner % 2 == 0))
    }
  }
}
