import Model

/// The rollouts of one owner that have started, oldest first, and who of them decides about a device.
///
/// A rollout starts only when the earlier ones that share a device with it have finished. Those keep their duties
/// towards devices that were away, until the later one takes such a device over.
struct RolloutQueue: Sendable {
  var cores: [RolloutCore] = []
  /// Devices that have changed, and so may have to join a rollout.
  var touched: Set<String> = []

  func index(of id: String) -> Int? { cores.firstIndex { $0.id == id } }

  /// An unfinished rollout that has one of the devices.
  func blocker(of devices: [String]) -> RolloutCore? {
    cores.first { core in
      !core.isFinished && devices.contains { core.member($0).map { !$0.isReleased && $0.state != .skipped } ?? false }
    }
  }

  /// Adds a rollout that starts now.
  mutating func add(_ core: RolloutCore, at now: Timestamp) {
    for index in cores.indices {
      for member in core.members where member.state != .skipped {
        guard let earlier = cores[index].member(member.name) else { continue }
        if earlier.state == .waiting || member.state == .current && !earlier.isBusy {
          cores[index].release(member.name, at: now)
        }
      }
    }
    cores.append(core)
  }

  /// - Returns: the orders that end what it had begun.
  mutating func remove(_ id: String) -> [DeviceOrder] {
    guard let index = index(of: id) else { return [] }
    let busy = cores.remove(at: index).members.filter(\.isBusy)
    for member in busy { touch(member.name) }
    return busy.filter(\.holdsSlot).map { DeviceOrder(rollout: id, device: $0.name, number: 0, action: .cancel) }
  }

  mutating func touch(_ device: String) {
    touched.insert(device)
    for index in cores.indices { cores[index].touch(device) }
  }

  mutating func finished(_ order: DeviceOrder, _ outcome: DeviceOrder.Outcome, at now: Timestamp) {
    if let index = index(of: order.rollout) { cores[index].finished(order, outcome, at: now) }
  }

  /// - Returns: when to call again at the latest.
  mutating func advance(_ surroundings: some Surroundings, at now: Timestamp) -> Timestamp? {
    // Only a device that is online has said what it is and what it runs. The latest rollout that is for it takes it.
    for name in exchange(&touched, with: []).sorted() {
      guard let view = surroundings.view(of: name, at: now), view.isOnline else { continue }
      for index in cores.indices.reversed() where cores[index].offer(name, view, surroundings, at: now) { break }
    }
    for index in cores.indices {
      var core = cores.remove(at: index)
      core.advance(surroundings, isHeld: { name in cores.contains { $0.member(name)?.isBusy == true } }, at: now)
      for name in exchange(&core.claimed, with: []) {
        for earlier in 0..<index where cores[earlier].member(name)?.isBusy == false {
          cores[earlier].release(name, at: now)
        }
      }
      for name in exchange(&core.freed, with: []) { touch(name) }
      cores.insert(core, at: index)
    }
    return !touched.isEmpty || cores.contains(where: \.hasDue) ? now : cores.compactMap(\.wakeAt).min()
  }

  mutating func takeOrders() -> [DeviceOrder] { cores.indices.flatMap { exchange(&cores[$0].orders, with: []) } }
}
