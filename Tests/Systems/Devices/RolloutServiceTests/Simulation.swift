import Async
import JSON
import Model
import PythonPeer

@testable import RolloutService

/// A fleet, its rollouts and their records, in virtual time. The identity of a release says how it behaves.
final class Simulation: Surroundings {
  enum Character: CaseIterable {
    case honest
    /// Says that it runs whatever it is sent, and is well.
    case boasts
    /// Says that it is unhealthy after every update.
    case complains
    /// Is not heard of again once it has been told to update.
    case vanishes
    /// Accepts every order and carries out none.
    case ignores
  }

  struct Device {
    var character = Character.honest
    var view = DeviceView(isOnline: true, instance: 1, image: "old", version: "old")
    var isAway = false
    var isBooting = false
    var isDead = false
    var staged: Release?
    var keepsPrevious = true
    /// The order that is on its way.
    var order: DeviceOrder?
    var everRan: Set<String> = []
  }

  private struct Event: Comparable {
    var at: Timestamp
    var number: Int

    static func < (left: Event, right: Event) -> Bool { (left.at, left.number) < (right.at, right.number) }
  }

  var devices: [String: Device] = [:]
  let names: [String]
  var queue = RolloutQueue()
  var releases = ["old": Simulation.release("old")]
  var random: SeededNumbers
  /// Of each order, and of each round.
  var (interruptionRate, crashRate) = (0.0, 0.0)
  private(set) var now = Timestamp(milliseconds: 0)
  private(set) var violations: Set<String> = []
  private(set) var looks = 0
  private var events = Heap<Event>()
  private var actions: [Int: () -> Void] = [:]
  private var eventCount = 0
  private var heads: [String: JSON] = [:]
  private var pages: [String: JSON] = [:]

  static func release(_ name: String, counter: Int64 = 0) -> Release {
    Release(artifact: name, identity: name, version: name, securityCounter: counter)
  }

  init(devices count: Int, seed: UInt64) {
    random = SeededNumbers(seed: seed)
    names = (0..<count).map { "d\($0)" }
    for name in names { devices[name] = Device() }
  }

  func view(of device: String, at now: Timestamp) -> DeviceView? {
    looks += 1
    guard let device = devices[device] else { return nil }
    guard !device.isAway, !device.isBooting, !device.isDead else { return DeviceView() }
    var view = device.view
    if let opening = view.opensAt, opening <= now { view.opensAt = nil }
    return view
  }

  func release(withIdentity identity: String) -> Release? { releases[identity] }

  subscript(id: String) -> RolloutCore { queue.cores[queue.index(of: id)!] }
  func running(_ image: String) -> [String] { names.filter { devices[$0]?.view.image == image } }

  func start(_ release: Release, _ spec: JSON = [:]) throws {
    releases[release.identity] = release
    let core = RolloutCore(
      id: release.identity, try RolloutSpec(spec.with(["firmware": "any"])), approval: nil, release, devices: names,
      self,
      at: now)
    queue.add(core, at: now)
    round(mayCrash: false)
  }

  func declare(_ id: String, _ change: (inout RolloutSpec) -> Void) { change(&queue.cores[queue.index(of: id)!].spec) }

  func change(_ name: String, _ body: (inout Device) -> Void) {
    if devices[name] != nil { body(&devices[name]!) }
    queue.touch(name)
  }

  func after(_ seconds: ClosedRange<Int>, _ action: @escaping () -> Void) {
    eventCount += 1
    actions[eventCount] = action
    events.insert(Event(at: now + .seconds(Int.random(in: seconds, using: &random)), number: eventCount))
  }

  func run(for duration: Duration) {
    let end = now + duration
    for _ in 0..<100_000 {
      while let event = events.first, event.at <= now { actions.removeValue(forKey: events.popFirst()!.number)?() }
      guard let next = [round(mayCrash: true), events.first?.at].compactMap(\.self).min(), next <= end else {
        return now = end
      }
      now = max(now, next)
    }
    violations.insert("it does not come to rest")
  }

  private func chance(_ rate: Double) -> Bool { rate > 0 && Double.random(in: 0..<1, using: &random) < rate }

  /// As the daemon does it, and killed between any two steps.
  @discardableResult private func round(mayCrash: Bool) -> Timestamp? {
    let wake = queue.advance(self, at: now)
    for index in queue.cores.indices {
      let core = queue.cores[index]
      if core.tally.slots > core.spec.concurrency { violations.insert("more devices at a time than allowed") }
      if core.tally.updating + core.tally[.updated] > core.head.targets[core.head.stage] {
        violations.insert("more devices than the stage has")
      }
      if crashRate > 0 {
        for page in core.pages(of: core.changed) {
          if mayCrash, chance(crashRate / 4) { return crash() }
          pages[page.name] = page.value
        }
        heads[core.id] = core.headRecord
      }
      queue.cores[index].changed = []
    }
    if mayCrash, chance(crashRate) { return crash() }
    for order in queue.takeOrders() { deliver(order) }
    return wake
  }

  private func crash() -> Timestamp {
    queue.cores = queue.cores.map {
      RolloutCore(id: $0.id, $0.spec, approval: nil, head: heads[$0.id]!, pages: pages, at: now)!
    }
    for name in names {
      devices[name]?.order = nil
      guard devices[name]?.isAway == false else { continue }
      devices[name]?.isAway = true
      after(1...3) { self.change(name) { $0.isAway = false } }
    }
    return now
  }

  // MARK: Devices

  private func deliver(_ order: DeviceOrder) {
    let name = order.device
    if let other = devices[name]?.order, other.rollout != order.rollout {
      violations.insert("two rollouts at one device")
    }
    devices[name]?.order = order.action == .cancel ? nil : order
    guard order.action != .cancel else { return }
    // It takes effect at once, while its answer may be lost.
    let isHeard = view(of: name, at: now)?.isOnline == true && !chance(interruptionRate)
    let outcome = isHeard ? obey(order.action, name) : .interrupted("no answer")
    after(1...4) { [self] in
      guard devices[name]?.order == order else { return }
      devices[name]?.order = nil
      queue.finished(order, chance(interruptionRate) ? .interrupted("no answer") : outcome, at: now)
    }
  }

  private func obey(_ action: DeviceOrder.Action, _ name: String) -> DeviceOrder.Outcome {
    let device = devices[name]!
    if device.character == .ignores { return .accepted }
    switch action {
    case .cancel: break
    case .send(let release, _):
      if release.identity == "unsigned" { return .refused("not trusted") }
      devices[name]?.staged = release
    case .apply:
      guard let release = device.staged else { return .refused("nothing was sent") }
      boot(name, release)
    case .restore(let release):
      guard release.securityCounter >= device.view.securityCounter else { return .refused("not trusted") }
      boot(name, release)
    case .revert:
      guard let previous = device.view.previous else { return .refused("no previous image") }
      guard device.view.securityCounter <= releases[previous]?.securityCounter ?? 0 else {
        return .refused("not trusted")
      }
      reset(name) {
        ($0.view.image, $0.view.previous, $0.view.problems, $0.view.isOnTrial) = (previous, nil, [], false)
      }
    }
    return .accepted
  }

  private func reset(_ name: String, _ body: @escaping (inout Device) -> Void) {
    change(name) {
      $0.isBooting = true
      $0.view.instance += 1
      body(&$0)
    }
    after(2...6) { self.change(name) { $0.isBooting = false } }
  }

  private func boot(_ name: String, _ release: Release) {
    let (before, character) = (devices[name]!.view.image, devices[name]!.character)
    let kind = character == .boasts ? "good" : String(release.identity.prefix { $0 != "-" })
    reset(name) {
      ($0.view.image, $0.view.isOnTrial, $0.view.rejected, $0.view.problems) = (release.identity, true, nil, [])
      $0.view.previous = $0.keepsPrevious ? before : nil
      ($0.isDead, $0.staged) = (character == .vanishes || kind == "silent", nil)
      $0.everRan.insert(release.identity)
    }
    let instance = devices[name]!.view.instance
    after(8...12) { [self] in
      guard devices[name]?.view.instance == instance else { return }
      if kind == "broken" {
        return reset(name) {
          ($0.view.image, $0.view.isOnTrial, $0.view.previous) = (before, false, nil)
          ($0.view.rejected, $0.view.reason) = (release.identity, "its checks failed")
        }
      }
      change(name) {
        ($0.view.isOnTrial, $0.view.securityCounter) = (false, max($0.view.securityCounter, release.securityCounter))
      }
      if kind == "resets" { keepResetting(name, release) }
      guard kind == "sickens" || character == .complains else { return }
      after(10...20) { self.change(name) { if $0.view.image == release.identity { $0.view.problems = ["hot"] } } }
    }
  }

  private func keepResetting(_ name: String, _ release: Release) {
    after(20...30) { [self] in
      guard devices[name]?.view.image == release.identity else { return }
      reset(name) { _ in }
      keepResetting(name, release)
    }
  }
}
