import Async
import JSON
import Logging
import Model

/// Runs the core of one alert: sends the notices that are due and the heartbeats, and saves the status. A watcher
/// tells it what happens.
actor Notifier {
  private static let saveRetryDelay = Duration.seconds(2)
  /// Changes that come faster are handled together.
  private static let pause = Duration.milliseconds(20)

  private let key: ResourceKey
  private let environment: AlertEnvironment
  private let saveStatus: @Sendable (JSON) async throws -> Void
  private let logger = Logger("alerts")
  private let steps = WorkQueue<Never>()
  private var clock = WallClock()
  private var savedStatus: JSON?
  private var deliveries: [Recipient: Task<Void, Never>] = [:]
  private var heartbeats: Task<Void, Never>?
  /// The core, which is `nil` until the alert has been loaded.
  private(set) var core: AlertCore?

  init(_ key: ResourceKey, _ environment: AlertEnvironment, saveStatus: @escaping @Sendable (JSON) async throws -> Void)
  {
    self.key = key
    self.environment = environment
    self.saveStatus = saveStatus
  }

  /// Runs until ``finish()`` is called or the task is cancelled.
  func run() async {
    await steps.run(pause: Self.pause) { _ in await step()?.timeToSleep }
    heartbeats?.cancel()
    for task in deliveries.values { task.cancel() }
    // What was accepted in the last moment must not be sent again.
    await save()
  }

  nonisolated func finish() { steps.finish() }

  /// Takes on a spec, and in the same step the symptoms that `observe` finds.
  ///
  /// - Parameter status: The saved status, which is used only by the first call.
  func load(
    _ spec: AlertSpec, generation: Int64, status: JSON, privilege: Privilege,
    observe: @Sendable (inout Symptoms, Timestamp) -> Void
  ) {
    let now = now()
    if core?.generation != generation {
      let status = core?.status(at: now) ?? status
      core = AlertCore(key, spec, generation: generation, status: status, privilege: privilege, at: now)
      heartbeats?.cancel()
      heartbeats = spec.isStopped ? nil : spec.heartbeat.map { heartbeat in Task { await send(heartbeat) } }
    }
    // The privilege decides what can be observed, and observing a list forgets that the privilege is too low.
    core?.setPrivilege(privilege, at: now)
    update(observe)
    core?.setPrivilege(privilege, at: now)
    steps.wake()
  }

  /// Lets a watcher change the symptoms.
  func update(_ observe: @Sendable (inout Symptoms, Timestamp) -> Void) {
    let now = now()
    guard var updated = core.take() else { return }
    let before = updated.symptoms.all
    observe(&updated.symptoms, now)
    if updated.symptoms.all != before { steps.wake() }
    core = updated
  }

  /// Returns the time for the core. If the wall clock has jumped, it first moves the core's timers along.
  private func now() -> Timestamp {
    let reading = clock.read()
    if let jump = reading.jump {
      core?.shiftTimers(by: jump)
      steps.wake()
    }
    return reading.now
  }

  /// Starts the deliveries that are due, saves the status, and returns when it must be called again at the latest.
  private func step() async -> Timestamp? {
    let now = now()
    dropLostPrivilege(at: now)
    core?.advance(to: now)
    guard let present = core else { return nil }
    for delivery in present.deliveries(at: now, except: Set(deliveries.keys)) {
      let task = Task { await deliver(delivery, present.spec) }
      for recipient in delivery.recipients { deliveries[recipient] = task }
    }
    // Notices are sent even if the status cannot be saved, as with a full disk.
    return await save() ? present.wakeAt(after: now) : now + Self.saveRetryDelay
  }

  /// Checks the owner's privilege before anything is sent or saved, so that nothing gets out after they have lost it.
  private func dropLostPrivilege(at now: Timestamp) {
    guard let known = core?.symptoms.scope.privilege, known != .user else { return }
    let privilege = Privilege(of: key.owner, environment.access)
    if privilege != known { core?.setPrivilege(privilege, at: now) }
  }

  private func deliver(_ delivery: Delivery, _ spec: AlertSpec) async {
    let outcomes = await environment.sender.deliver(delivery, of: key, spec)
    let now = now()
    for (recipient, outcome) in outcomes {
      if case .dropped(let message) = outcome {
        logger.warning(
          "a notice was not delivered to a recipient", ["resource": .init(key), "error": .string(message)])
      }
      core?.noteDelivery(of: delivery.notice, to: recipient, outcome, at: now)
    }
    for recipient in delivery.recipients { deliveries[recipient] = nil }
    steps.wake()
  }

  /// Sends heartbeats until the task is cancelled. One that has failed is retried before the monitor would miss it.
  private func send(_ heartbeat: Heartbeat) async {
    var backoff = AlertCore.backoff
    var lastError: String??
    while !Task.isCancelled {
      let start = ContinuousClock.now
      let error = await heartbeat.send(owner: key.owner, environment.sender)
      guard !Task.isCancelled else { return }
      if lastError != .some(error?.message) {
        lastError = .some(error?.message)
        let now = now()
        core?.noteHeartbeat(error: error?.message, at: now)
        steps.wake()
      }
      var delay = max(.zero, heartbeat.interval - start.duration(to: .now))
      if let error {
        delay = max(min(delay, backoff.next()), error.retryAfter ?? .zero)
      } else {
        backoff.reset()
      }
      try? await Task.sleep(long: delay)
    }
  }

  /// Saves the status if it has changed, and returns whether it is saved.
  @discardableResult
  private func save() async -> Bool {
    let now = now()
    guard let status = core?.status(at: now), status != savedStatus else { return true }
    do { try await saveStatus(status) } catch {
      logger.error("cannot store the status", ["resource": .init(key), "error": .init(error)])
      return false
    }
    savedStatus = status
    return true
  }
}
