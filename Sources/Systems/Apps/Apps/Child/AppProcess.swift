import AppDevices
import AppFormat
import AppManager
import Confinement
import Dialer
import Linux
import Net
import Synchronization
import System

extension Role {
  /// The child process that compiles and runs the apps of one owner. It keeps one capability, for apps that may listen
  /// on a port below 1024.
  public static let apps = Role(
    "apps", calls: [.files, .network, .machineCode], capabilities: .netBindService,
    serve: { daemon in
      var process: AppProcess?
      daemon.serve { (message: AppMessage, call) in
        do {
          if case .begin(let setup) = message { process = try AppProcess(setup, daemon) }
          try process?.handle(message, call)
        } catch { call.fail("\(error)") }
      }
    })
}

/// Runs an ``AppRuntime`` in the child process, and carries out the daemon's messages.
private final class AppProcess: Sendable {
  private struct State {
    var runs: [Int: AppThread] = [:]
    var subscriptions: [Int: Subscription] = [:]
    /// What the daemon was last told, so that only changes are reported.
    var reported: (runs: [Int: AppStatistics], code: CodeFigures) = ([:], CodeFigures())
    /// The audit events that have not been reported yet.
    var events: [AppRequest.Event] = []
  }

  private static let reportInterval = Duration.seconds(1)
  /// Once a report has this many events, a new event is merged with any equal one, and not only with the last.
  private static let eventsMax = 64
  /// Once a report has this many events, new ones that apps can cause at will are dropped.
  private static let guestEventsMax = 16 * eventsMax

  private let daemon: Channel
  private let runtime: AppRuntime
  private let services: DaemonServices
  private let state = Mutex(State())

  init(_ setup: AppMessage.Setup, _ daemon: Channel) throws {
    self.daemon = daemon
    runtime = try AppRuntime(AppRuntime.Options(cacheFolder: setup.folder + "/code", dataFolder: setup.folder))
    services = DaemonServices(daemon)
    try services.attach(to: runtime.services, setup)
    Dialer.shared.denied = setup.deniedNetworks.compactMap { IPNetwork($0) }
    runtime.audit.relay.withLock { $0 = recordAuditEvent }
    Task { while daemon.isOpen, (try? await Task.sleep(for: Self.reportInterval)) != nil { report() } }
  }

  /// Adds an audit event to the next report.
  @Sendable private func recordAuditEvent(_ event: AuditLog.Event, _ app: String, _ detail: String) {
    state.withLock { state in
      let earlier = state.events.suffix(state.events.count < Self.eventsMax ? 1 : .max)
      if let index = earlier.lastIndex(where: { ($0.event, $0.app, $0.detail) == (event, app, detail) }) {
        state.events[index].count += 1
      } else if state.events.count < Self.guestEventsMax || !event.isOfGuest {
        state.events.append(.init(event: event, app: app, detail: detail, count: 1))
      }
    }
  }

  /// Sends the daemon whatever has changed since the last report.
  ///
  /// - Parameter run: The only run whose statistics are wanted, or `nil` for all.
  private func report(run: Int? = nil) {
    let code = runtime.codeFigures
    state.withLock { state in
      let changed = state.runs.filter { $0.key == run ?? $0.key }.mapValues { $0.statistics() }
        .filter { state.reported.runs[$0] != $1 }
      guard !changed.isEmpty || !state.events.isEmpty || code != state.reported.code else { return }
      daemon.post(AppRequest.report(changed, exchange(&state.events, with: []), code))
      state.reported.runs.merge(changed) { $1 }
      state.reported.code = code
    }
  }

  /// Sends a message from an app's thread, which blocks while the daemon is behind with reading.
  private func send(_ request: AppRequest) {
    daemon.post(request)
    daemon.flush()
  }

  private subscript(run: Int) -> AppThread? { state.withLock { $0.runs[run] } }

  func handle(_ message: AppMessage, _ call: Channel.Call) throws {
    let bus = runtime.services.messages
    let devices = runtime.services.devices
    switch message {
    case .begin: break
    case .start(let run, let launch):
      call.run { try await self.start(run, launch.appLaunch(module: Files.read(launch.modulePath, limit: .max))) }
      return
    case .stop(let run): self[run]?.interrupt()
    case .grant(let run, let mask): self[run]?.setGrants(CapabilitySet(mask: mask))
    case .command(let run, let bytes, let timeout):
      call.run { await self[run]?.command(bytes, timeout: timeout) ?? .notListening }
      return
    case .forget(let app): devices.screen.forget(app)
    case .report: report()
    case .publish(let topic, let bytes, let app): return call.answer(bus.publish(topic, bytes, to: app).delivered)
    case .subscribe(let number, let topic, let sender):
      state.withLock { state in
        guard state.subscriptions[number] == nil else { return }
        state.subscriptions[number] = bus.subscribe(topic, from: sender) { _, bytes, _ in
          self.send(.message(subscription: number, bytes))
        }
      }
    case .unsubscribe(let number): state.withLock { $0.subscriptions.removeValue(forKey: number) }.map(bus.unsubscribe)
    case .picture(let app): return call.answer(devices.screen.app == app ? devices.screen.png() : [])
    case .frame(let app, let version): return call.answer(devices.screen.frame(of: app, since: version))
    case .buttons(let app, let held, let released):
      guard held.isEmpty || devices.screen.owner?.app == app else { return call.answer(false) }
      for button in released { try devices.input.release(button) }
      for button in held { try devices.input.press(button) }
    case .broker(let event):
      services.updateConnectionState(event)
      runtime.services.mqtt.handle(event)
    }
    call.answer(true)
  }

  /// Starts an app on a thread of its own, and relays its log and its exit to the daemon. Returns `nil` on success.
  private func start(_ run: Int, _ launch: AppLaunch) async -> AppStartError? {
    let name = launch.name.text
    runtime.log(of: launch.name).relay.withLock { $0 = { self.send(.log(app: name, $0, $1)) } }
    let thread = AppThread(runtime: runtime, launch: launch) { [self] exit in
      end(run)
      daemon.post(AppRequest.exited(run: run, exit))
    }
    state.withLock { $0.runs[run] = thread }
    let error = await thread.bringUp()
    if error != nil { end(run) }
    return error
  }

  /// Reports the final statistics of a run, and forgets it.
  private func end(_ run: Int) {
    report(run: run)
    state.withLock { state in
      state.runs[run] = nil
      state.reported.runs[run] = nil
    }
  }
}

extension Screen {
  /// Returns what the app has drawn since `version`. The result has no version if the screen does not show that app.
  fileprivate func frame(of name: String, since version: UInt64?) -> AppFrame {
    guard app == name else { return AppFrame() }
    let next: Frame? = if let version { changes(since: version) } else { frame }
    guard app == name else { return AppFrame() }
    guard let next else { return AppFrame(version: version) }
    let sizes = [next.screenWidth, next.screenHeight, next.area.left, next.area.top, next.area.width, next.area.height]
    let header = sizes.flatMap { [UInt8(truncatingIfNeeded: $0), UInt8(truncatingIfNeeded: $0 >> 8)] }
    return AppFrame(version: next.version, message: header + next.bytes)
  }
}
