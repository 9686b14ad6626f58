import AppFormat
import AppManager
import Confinement
import Dialer
import Glibc
import Model
import Mosquitto
import Synchronization
import System

/// Runs the apps of one owner in a child, which exists from the first start until they are uninstalled. Their logs, the audit
/// log and the connection to the broker are here in the daemon. If the child crashes, so do its apps.
public final class ConfinedApps: AppRunner {
  /// What the daemon lets them do.
  public struct Powers: Sendable {
    var broker: MQTTOptions?
    var updater: (any HostUpdater)?
    var ownerMay: @Sendable (AppServices.NodeUse) async -> Bool
    /// Whether they may start and stop the app with this name.
    var mayControl: @Sendable (String) async -> Bool

    public init(
      broker: MQTTOptions?, updater: (any HostUpdater)?,
      ownerMay: @escaping @Sendable (AppServices.NodeUse) async -> Bool,
      mayControl: @escaping @Sendable (String) async -> Bool
    ) {
      self.broker = broker
      self.updater = updater
      self.ownerMay = ownerMay
      self.mayControl = mayControl
    }
  }

  struct State {
    var process: (child: Child, setup: Task<Bool, any Error>)?
    /// Those that have been started, and are still installed.
    var apps: Set<String> = []
    var runs: [Int: ConfinedRun] = [:]
    var logs: [String: AppLog] = [:]
    var subscriptions: [Int: (request: AppMessage, receive: @Sendable ([UInt8]) -> Void)] = [:]
    var lastNumber = 0
    /// Of earlier children, and of the present one.
    var code = (earlier: CodeFigures(), present: CodeFigures())
    var control: ManagedApps?
    var broker: MosquittoClient?
  }

  /// For answers that take no work.
  static let patience = Duration.seconds(30)
  /// Certificate authorities, sensors and batteries.
  private static let readable = [
    "/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/pki/tls/cert.pem", "/usr/lib/ssl", "/usr/share/ca-certificates",
    "/usr/local/share/ca-certificates", "/sys/devices", "/sys/bus/iio", "/sys/class/power_supply",
  ]

  public let audit: AuditLog
  let owner: String
  let powers: Powers
  let state = Mutex(State())
  private let folder: String

  /// - Parameter folder: of the owner; the manager's is `apps` in it.
  public init(owner: String, folder: String, _ powers: Powers, audit sink: @escaping @Sendable (AuditLog.Entry) -> Void)
    throws
  {
    self.owner = owner
    self.folder = folder
    self.powers = powers
    audit = AuditLog(sink: sink)
    let broker = try powers.broker.map { try MQTTHub.client($0) { [weak self] in self?.pass($0) } }
    state.withLock { $0.broker = broker }
  }

  deinit { state.withLock { $0.broker }?.close() }

  var channel: Channel? { state.withLock { $0.process?.child.channel } }

  private func spawn(_ state: inout State) throws -> (child: Child, setup: Task<Bool, any Error>) {
    let writable = ["code", "settings", "apps"].map { "\(folder)/\($0)" }
    for path in writable { try Files.makeDirectories(path, mode: 0o700) }
    let authorities = ["SSL_CERT_FILE", "SSL_CERT_DIR"].compactMap { (name: String) in
      getenv(name).map { String(cString: $0) }
    }
    let child = try Child(.apps, writable: writable, readable: Self.readable + authorities.filter { $0.hasPrefix("/") })
    try child.listen(handle) { self.ended(child) }
    let setup = AppMessage.Setup(
      owner: owner, folder: folder, deniedNetworks: Dialer.shared.denied.map { "\($0)" },
      hasUpdater: powers.updater != nil,
      broker: powers.broker.map { .init(node: $0.node, usual: $0.topics, ofApps: $0.topicsOfApps) })
    let begun = child.channel.begin(AppMessage.begin(setup), for: Bool.self)
    for subscription in state.subscriptions.values { child.channel.post(subscription.request) }
    if state.broker?.isConnected == true { child.channel.post(AppMessage.broker(.connected)) }
    state.code.earlier.add(exchange(&state.code.present, with: CodeFigures()))
    return (child, Task { try await Thread.attempt(name: "apps") { try begun.wait() } })
  }

  private func ended(_ child: Child) {
    let lost = state.withLock { state in
      if state.process?.child === child { state.process = nil }
      return state.runs.filter { $0.value.child === child }.keys.compactMap { state.runs.removeValue(forKey: $0) }
    }
    for run in lost { run.end(.killed(.other("the process that runs its owner's apps has exited"))) }
  }

  // MARK: For the manager

  public func start(_ launch: AppLaunch, onExit: @escaping @Sendable (AppExit) -> Void) async throws(AppStartError)
    -> any RunningApp
  {
    _ = log(of: launch.name)
    let run: ConfinedRun
    let setup: Task<Bool, any Error>
    do {
      (run, setup) = try state.withLock { state in
        let process = try state.process.flatMap { $0.child.channel.isOpen ? $0 : nil } ?? spawn(&state)
        state.process = process
        state.apps.insert(launch.name.text)
        state.lastNumber += 1
        let run = ConfinedRun(state.lastNumber, in: process.child)
        state.runs[run.number] = run
        return (run, process.setup)
      }
    } catch { throw .host("\(error)") }
    var failure: AppStartError?
    do {
      do { _ = try await setup.value } catch {
        run.child.kill()
        throw error
      }
      failure = try await run.child.channel.ask(
        AppMessage.start(run: run.number, Launch(launch)), for: AppStartError?.self)
    } catch { failure = .host("\(error)") }
    if let failure {
      state.withLock { $0.runs[run.number] = nil }
      throw failure
    }
    run.whenEnded(onExit)
    return run
  }

  public func note(_ event: AppSecurityEvent) { audit.note(event) }

  public func attach(_ manager: AppManager) {
    state.withLock { $0.control = ManagedApps(manager, mayControl: powers.mayControl) }
  }

  public func tell(_ event: AppLifecycleEvent) {
    channel?.post(AppMessage.publish(topic: AppLifecycleEvent.topic, event.payload, app: nil))
    if event.change == .uninstalled { forget(event.name) }
  }

  /// Deletes an app's log and settings. If that fails, the next app with its name finds them.
  public func forget(_ name: AppName) {
    channel?.post(AppMessage.forget(app: name.text))
    try? Files.removeTree("\(folder)/settings/\(name.text)")
    state.withLock { $0.logs.removeValue(forKey: name.text) }?.close()
    state.withLock { state in
      state.apps.remove(name.text)
      return state.apps.isEmpty && state.runs.isEmpty ? state.process.take() : nil
    }?.child.kill()
  }

  // MARK: For the API

  /// It continues over restarts.
  public func log(of name: AppName) -> AppLog {
    state.withLock { state in
      let log = state.logs[name.text] ?? AppLog()
      state.logs[name.text] = log
      return log
    }
  }

  public var codeFigures: CodeFigures {
    var code = state.withLock { $0.code }
    code.earlier.add(code.present)
    return code.earlier
  }

  /// `nil` without a child that answers.
  private func ask<Answer: Decodable & Sendable>(_ message: AppMessage) async -> Answer? {
    try? await channel?.ask(message, for: Answer.self, within: Self.patience)
  }

  /// Brings statistics and the audit log up to date; otherwise they are up to a second old.
  public func refresh() async { _ = await ask(.report) as Bool? }

  /// Starts that; the result waits briefly.
  public func beginRefresh() -> Channel.Pending<Bool>? {
    channel?.begin(AppMessage.report, for: Bool.self, within: .milliseconds(250))
  }

  /// A PNG; empty if the screen does not show that app.
  public func picture(of app: String) async -> [UInt8] { await ask(.picture(app: app)) ?? [] }

  public func frame(of app: String, since version: UInt64?) async -> AppFrame {
    await ask(.frame(app: app, since: version)) ?? AppFrame()
  }

  /// - Returns: false if buttons are to be held, and the app does not have the screen.
  public func hold(_ held: [UInt32], releasing others: [UInt32], for app: String) async -> Bool {
    await ask(.buttons(app: app, held: held, released: others)) ?? held.isEmpty
  }

  /// - Returns: whether the app has taken it.
  public func publish(_ topic: String, _ bytes: [UInt8], to app: String) async -> Bool {
    (await ask(.publish(topic: topic, bytes, app: app)) ?? 0) > 0
  }

  /// - Returns: ends the subscription; `nil` if nobody can publish to the topic.
  public func subscribe(_ topic: String, from app: String, _ receive: @escaping @Sendable ([UInt8]) -> Void) -> (
    @Sendable () -> Void
  )? {
    guard (try? TopicPattern(topic)) != nil else { return nil }
    let number = state.withLock { state in
      state.lastNumber += 1
      state.subscriptions[state.lastNumber] = (.subscribe(state.lastNumber, topic: topic, sender: app), receive)
      return state.lastNumber
    }
    channel?.post(AppMessage.subscribe(number, topic: topic, sender: app))
    return { [self] in
      _ = state.withLock { $0.subscriptions.removeValue(forKey: number) }
      channel?.post(AppMessage.unsubscribe(number))
    }
  }
}
