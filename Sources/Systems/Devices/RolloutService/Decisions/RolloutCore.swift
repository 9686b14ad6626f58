import Async
import FirmwareFiles
import Model
import Update

/// The decisions of one rollout that has started, without I/O, clock or randomness.
///
/// It looks only at devices that have changed or whose time has come. A stage is a number of devices, not a set: it
/// takes the next ones that are there, in an order that follows from the names. `changed` must be stored before
/// `orders` are carried out; then a core that is made from what was stored can always continue.
struct RolloutCore: Sendable {
  enum Phase: String, Sendable {
    case running = "Running"
    case completed = "Completed"
    case withdrawing = "Withdrawing"
    case withdrawn = "Withdrawn"
  }

  /// What is stored besides the members.
  struct Head: Sendable, Equatable {
    var release: Release
    /// How many devices are updated by the end of each stage.
    var targets: [Int]
    var startedAt: Timestamp
    var finishedAt: Timestamp?
    var phase = Phase.running
    var stage = 0
    /// Why it is withdrawn.
    var reason = ""
    var cause = ""
    /// How many devices have joined since the start; `nil` if none may, as in the rollouts of version 0.1.
    var joined: Int?
  }

  private struct Timer: Comparable {
    var at: Timestamp
    var index: Int

    static func < (left: Timer, right: Timer) -> Bool { (left.at, left.index) < (right.at, right.index) }
  }

  let id: String
  var spec: RolloutSpec
  /// Who has approved it.
  var approval: String?
  private(set) var head: Head
  private(set) var members: [Member]
  private(set) var tally: Tally
  /// Members whose record has changed.
  var changed: Set<Int> = []
  var orders: [DeviceOrder] = []
  /// Devices that this rollout has started, or found up to date.
  var claimed: [String] = []
  /// Devices that are no longer busy.
  var freed: [String] = []

  private var indexes: [String: Int]
  private var due: Set<Int> = []
  private var timers = Heap<Timer>()
  /// Members that wait for a slot: to be updated, and to be brought back.
  private var starts = Heap<Int>()
  private var returns = Heap<Int>()
  /// Members that wait and are online, but cannot be started now.
  private var delayed: Set<Int> = []
  private var orderCount = 0
  /// Until then devices that are away are waited for, since they may just be reconnecting.
  private var patientUntil: Timestamp
  private var isPatient = true

  /// Starts a rollout.
  init(
    id: String, _ spec: RolloutSpec, approval: String?, _ release: Release, devices: [String],
    _ surroundings: some Surroundings, at now: Timestamp
  ) {
    let ranked = devices.map { (RolloutCore.rank($0, release), $0) }.sorted(by: <)
    let members = ranked.map { _, name in
      var member = Member(name, since: now)
      member.exempt(surroundings.view(of: name, at: now), release, spec.selector, approval: approval)
      return member
    }
    var head = Head(release: release, targets: spec.targets(of: members.count { $0.state == .waiting }), startedAt: now)
    if spec.deviceName == nil, spec.stages.last == .share(RolloutSpec.Amount.whole) { head.joined = 0 }
    self.init(id: id, spec, approval: approval, head, members, at: now)
    changed = Set(members.indices)
  }

  /// Continues with what was stored.
  init(id: String, _ spec: RolloutSpec, approval: String?, _ head: Head, _ stored: [Member], at now: Timestamp) {
    (self.id, self.spec, self.approval, self.head, members) = (id, spec, approval, head, stored)
    indexes = Dictionary(stored.indices.map { (stored[$0].name, $0) }) { first, _ in first }
    tally = Tally(stages: head.targets.count)
    patientUntil = now + min(spec.deadline, .seconds(60))
    for index in members.indices {
      if members[index].isUpdating {
        members[index].deadline = now + spec.deadline + (members[index].state == .soaking ? spec.soak : .zero)
      }
      // Members are stored before the head.
      self.head.stage = min(max(self.head.stage, members[index].stage ?? 0), head.targets.count - 1)
      tally.add(members[index], 1)
    }
    due = Set(members.indices)
    if head.joined != nil { planForLaterDevices() }
  }

  /// FNV-1a with a final mix: the same devices go first whenever a release is rolled out, and others for the next one.
  private static func rank(_ name: String, _ release: Release) -> UInt64 {
    var hash: UInt64 = 0xCBF2_9CE4_8422_2325
    for byte in (release.identity.prefix(16) + name).utf8 { hash = (hash ^ UInt64(byte)) &* 0x100_0000_01B3 }
    hash = (hash ^ hash >> 32) &* 0x9E37_79B9_7F4A_7C15
    return hash ^ hash >> 29
  }

  func member(_ name: String) -> Member? { indexes[name].map { members[$0] } }

  var isWithdrawn: Bool { head.phase == .withdrawing || head.phase == .withdrawn }
  var isFinished: Bool { head.phase == .completed || head.phase == .withdrawn }
  var tolerance: Int { spec.maxFailures.of(head.targets[head.stage], roundsUp: false) }
  /// Devices that wait and are not online.
  var away: Int { max(0, tally[.waiting] - delayed.count - starts.count) }

  var delayedCount: Int { delayed.count }

  /// When to call ``advance(_:isHeld:at:)`` at the latest.
  var wakeAt: Timestamp? { [timers.first?.at, isPatient ? patientUntil : nil].compactMap(\.self).min() }
  var hasDue: Bool { !due.isEmpty }

  // MARK: Events

  /// The view of a device may have changed.
  mutating func touch(_ device: String) {
    if let index = indexes[device] { due.insert(index) }
  }

  /// Takes in a device that was enrolled or labeled after the start, if the rollout is for all that match.
  ///
  /// - Returns: whether this rollout decides about the device, so that no earlier one should.
  mutating func offer(_ device: String, _ view: DeviceView, _ surroundings: some Surroundings, at now: Timestamp)
    -> Bool
  {
    let (known, matches) = (member(device), spec.selector.matches(view.labels))
    if let known, known.state == .waiting || known.isUpdating || known.isBusy { return true }
    // A device that enrols again and still runs the firmware remains updated, so that an abort rolls it back.
    if let known, known.state == .updated, view.image == head.release.identity { return matches }
    // It is settled, unless another device has been enrolled under its name, or its labels have come back.
    if let known, view.createdAt ?? known.since <= known.since, known.note != Member.unmatched {
      return matches && known.isDecided && !(isWithdrawn && known.state == .reverted)
    }
    guard let joined = head.joined, matches, !isWithdrawn, !spec.isAborted else { return false }
    guard spec.includesLaterDevices, surroundings.release(withIdentity: head.release.identity) != nil else {
      return true
    }
    var member = Member(device, since: now)
    member.exempt(view, head.release, spec.selector, approval: approval)
    if member.state == .waiting, let own = FirmwareVersion(view.version),
      let offered = FirmwareVersion(head.release.version), own > offered
    {
      member.enter(.skipped, Member.newer, at: now)
    }
    let index = indexes[device] ?? members.count
    if index < members.count {
      tally.add(members[index], -1)
      members[index] = member
    } else {
      members.append(member)
    }
    indexes[device] = index
    tally.add(member, 1)
    head.joined = joined + 1
    planForLaterDevices()
    changed.insert(index)
    due.insert(index)
    return member.isDecided
  }

  private mutating func planForLaterDevices() {
    let total = tally.updating + tally[.updated] + tally[.waiting]
    // A fleet that was too small for all stages gets the others now, so that nobody passes the canary.
    for target in head.phase == .running ? spec.targets(of: total).dropFirst(head.targets.count) : [] {
      head.targets.append(max(target, head.targets.last ?? 0))
      tally.addStage()
    }
    let last = head.targets.count - 1
    head.targets[last] = max(head.targets[last], total)
  }

  /// A later rollout decides about the device from now on.
  mutating func release(_ device: String, at now: Timestamp) {
    guard let index = indexes[device], !members[index].isReleased else { return }
    delayed.remove(index)
    change(index) { member, _ in
      if member.state == .waiting || member.state == .reverting || member.isUpdating {
        member.enter(.skipped, "a later rollout has taken it over", at: now)
      }
      member.isReleased = true
    }
  }

  mutating func finished(_ order: DeviceOrder, _ outcome: DeviceOrder.Outcome, at now: Timestamp) {
    guard let index = indexes[order.device], members[index].command == order.number else { return }
    change(index) { member, _ in member.take(outcome, of: order.action, at: now) }
    due.insert(index)
  }

  /// - Parameter isHeld: whether another rollout is changing the device.
  mutating func advance(_ surroundings: some Surroundings, isHeld: (String) -> Bool, at now: Timestamp) {
    while let timer = timers.first, timer.at <= now {
      _ = timers.popFirst()
      if members[timer.index].timer == timer.at {
        members[timer.index].timer = nil
        due.insert(timer.index)
      }
    }
    if now >= patientUntil { isPatient = false }
    if spec.isAborted { withdraw("Aborted", "it was aborted", at: now) }
    // A withdrawal makes every member due; the second pass sees them before anything else is started.
    for _ in 0..<2 {
      for index in exchange(&due, with: []).sorted() { look(index, surroundings, at: now) }
      if head.phase == .running, tally.failed > tolerance { stop(at: now) }
    }
    repeat { fillSlots(surroundings, isHeld, at: now) } while nextStage(at: now)
    if isWithdrawn {
      // A withdrawal that has ended does not begin again when a device returns.
      let isDone = tally.slots == 0 && returns.first == nil && (tally[.reverting] == 0 || !isPatient)
      if isDone, head.phase == .withdrawing, due.isEmpty { (head.phase, head.finishedAt) = (.withdrawn, now) }
    }
    assertInvariants()
  }

  /// Checks what can be checked without visiting every member.
  private func assertInvariants() {
    assert(head.targets.indices.contains(head.stage), "the current stage does not exist")
    assert(tally.stages.count == head.targets.count, "the tally has other stages than the rollout")
    assert(Member.State.allCases.reduce(0) { $0 + tally[$1] } == members.count, "a member is not counted exactly once")
    assert(
      (0...tally[.sending] + tally[.installing] + tally[.reverting]).contains(tally.slots),
      "a slot is held by a member that is not being changed")
  }

  // MARK: Devices

  private mutating func look(_ index: Int, _ surroundings: some Surroundings, at now: Timestamp) {
    guard !members[index].isReleased else { return }
    let view = surroundings.view(of: members[index].name, at: now)
    let rules = Member.Rules(release: head.release, spec: spec, phase: head.phase, now: now)
    let (approval, selector) = (approval, spec.selector)
    delayed.remove(index)
    change(index) { member, actions in
      if member.state == .waiting, !rules.isWithdrawn {
        member.exempt(view, rules.release, selector, approval: approval)
      }
      member.judge(view, rules, surroundings, &actions)
    }
    let member = members[index]
    let graceEnd = member.state == .reverting ? member.since + Member.grace : nil
    var wake = [member.deadline, member.readyAt, graceEnd].compactMap(\.self).filter { $0 > now }.min()
    if let view, view.isOnline, !member.isQueued {
      if member.state == .reverting, member.deadline == nil {
        members[index].isQueued = true
        returns.insert(index)
      } else if member.state == .waiting, view.isOnTrial || view.opensAt != nil {
        delayed.insert(index)
        wake = view.opensAt
      } else if member.state == .waiting {
        members[index].isQueued = true
        starts.insert(index)
      }
    }
    if let wake, member.timer.map({ wake < $0 }) ?? true {
      members[index].timer = wake
      timers.insert(Timer(at: wake, index: index))
    }
  }

  private mutating func fillSlots(_ surroundings: some Surroundings, _ isHeld: (String) -> Bool, at now: Timestamp) {
    while tally.slots < spec.concurrency, let index = returns.popFirst() {
      members[index].isQueued = false
      guard members[index].state == .reverting, !members[index].isReleased else { continue }
      let deadline = now + spec.deadline
      change(index) { member, _ in member.deadline = deadline }
      look(index, surroundings, at: now)
    }
    guard !isWithdrawn, !spec.isPaused, tally.failed <= tolerance else { return }
    while tally.slots < spec.concurrency, tally.updating + tally[.updated] < head.targets[head.stage],
      let index = starts.popFirst()
    {
      members[index].isQueued = false
      let name = members[index].name
      guard members[index].state == .waiting else { continue }
      if let view = surroundings.view(of: name, at: now), view.isOnline, !view.isOnTrial, view.opensAt == nil,
        view.image != head.release.identity
      {
        guard !isHeld(name) else {
          delayed.insert(index)
          continue
        }
        let (stage, deadline) = (head.stage, now + spec.deadline)
        change(index) { member, _ in
          member.enter(.sending, at: now)
          (member.stage, member.deadline) = (stage, deadline)
          (member.fromImage, member.fromVersion) = (view.image, view.version)
        }
      }
      look(index, surroundings, at: now)
    }
  }

  /// Every change of a member's state passes here.
  private mutating func change(_ index: Int, _ body: (inout Member, inout [DeviceOrder.Action]) -> Void) {
    let before = members[index]
    var (member, actions) = (before, [DeviceOrder.Action]())
    body(&member, &actions)
    for action in actions {
      orderCount += 1
      member.command = action == .cancel ? nil : orderCount
      orders.append(DeviceOrder(rollout: id, device: member.name, number: orderCount, action: action))
    }
    guard member != before else { return }
    members[index] = member
    tally.add(before, -1)
    tally.add(member, 1)
    if !member.isStored(as: before) { changed.insert(index) }
    // An earlier rollout may take in a device that this one has given up.
    let isGivenUp = isWithdrawn && before.state == .waiting && member.state == .skipped
    if before.isBusy && !member.isBusy || isGivenUp { freed.append(member.name) }
    if before.state == .waiting, member.state == .sending || member.state == .current { claimed.append(member.name) }
  }

  // MARK: Stages

  /// - Returns: whether another stage has begun.
  private mutating func nextStage(at now: Timestamp) -> Bool {
    guard head.phase == .running, !spec.isPaused, tally.updating == 0 else { return false }
    let isLast = head.stage == head.targets.count - 1
    let isFull = tally[.updated] >= head.targets[head.stage]
    // Only the last stage leaves out devices that are away: the others exist to try the release on enough of them.
    let onlyAwayAreLeft = isLast && !isPatient && tally[.updated] > 0 && away == tally[.waiting]
    guard isFull || tally[.waiting] == 0 || onlyAwayAreLeft else { return false }
    if !isLast {
      head.stage += 1
      return true
    }
    if tally[.updated] == 0, tally.failed > 0 {
      stop(at: now)
    } else {
      (head.phase, head.finishedAt) = (.completed, now)
      for index in members.indices where isFull && members[index].state == .waiting {
        change(index) { member, _ in member.enter(.skipped, "the last stage was complete without it", at: now) }
      }
    }
    return false
  }

  private mutating func stop(at now: Timestamp) {
    let example = members.first { $0.failure != nil }.map { "; \($0.name): \($0.failure ?? "")" } ?? ""
    let limit = tally.failed > tolerance ? "\(tolerance) tolerated" : "none updated"
    withdraw("TooManyFailures", "\(tally.failed) failed in stage \(head.stage + 1) (\(limit))\(example)", at: now)
  }

  private mutating func withdraw(_ reason: String, _ cause: String, at now: Timestamp) {
    guard !isWithdrawn else { return }
    (head.phase, head.reason, head.cause, head.finishedAt) = (.withdrawing, reason, cause, nil)
    due = Set(members.indices)
  }
}
