import AppFormat
import AppManager
import Confinement
import Dialer
import Glibc
import Model
import Mosquitto
import Synchronization
import System

/// Runs the apps of one owner in a child process, which exists from the first start until all of them are uninstalled.
///
/// Their logs, the audit log and the connection to the broker stay in the daemon. If the child crashes, so do its apps.
public final class ConfinedApps: AppRunner {
  /// What the daemon allows the owner's apps to do.
  public struct Permissions: Sendable {
    var broker: MQTTOptions?
    var updater: (any HostUpdater)?
    /// Returns whether the owner has permission for a use of the node.
    var ownerMay: @Sendable (AppServices.NodeUse) async -> Bool
    /// Returns whether the apps may start and stop the app with this name.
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
    /// The child, and the task that waits until it is set up.
    var process: (child: Child, setup: Task<Bool, any Error>)?
    /// The names of the apps that have been started and are still installed.
    var apps: Set<String> = []
    var runs: [Int: ConfinedRun] = [:]
    var logs: [String: AppLog] = [:]
    /// The subscriptions by number, each with the message that renews it in a new child.
    var subscriptions: [Int: (request: AppMessage, receive: @Sendable ([UInt8]) -> Void)] = [:]
    /// The number that was last given to a run or a subscription.
    var lastNumber = 0
    /// The metrics of compiled code, summed over earlier children, and those of the current child.
    var code = (earlier: CodeFigures(), current: CodeFigures())
    var control: ManagedApps?
    var broker: MosquittoClient?
  }

  /// How long to wait for a reply that needs no real work.
  static let replyTimeout = Duration.seconds(30)
  /// The paths that the child may read: CA certificates, sensors and batteries.
  private static let readable = [
    "/etc/ssl/certs", "/etc/ssl/openssl.cnf", "/etc/pki/tls/cert.pem", "/usr/lib/ssl", "/usr/share/ca-certificates",
    "/usr/local/share/ca-certificates", "/sys/devices", "/sys/bus/iio", "/sys/class/power_supply",
  ]

  public let audit: AuditLog
  let owner: String
  let permissions: Permissions
  let state = Mutex(State())
  private let folder: String

  /// - Parameter folder: The owner's folder. The app manager uses `apps` inside it.
  public init(
    owner: String, folder: String, _ permissions: Permissions, audit sink: @escaping @Sendable (AuditLog.Entry) -> Void
  )
    throws
  {
    self.owner = owner
    self.folder = folder
    self.permissions = permissions
    audit = AuditLog(sink: sink)
    let broker = try permissions.broker.map { try MQTTHub.client($0) { [weak self] in self?.forwardBrokerEvent($0) } }
    state.withLock { $0.broker = broker }
  }

  deinit { state.withLock { $0.broker }?.close() }

  var channel: Channel? { state.withLock { $0.process?.child.channel } }

  /// Starts a child and sends it the setup and the existing subscriptions.
  private func spawn(_ state: inout State) throws -> (child: Child, setup: Task<Bool, any Error>) {
    let writable = ["code", "settings", "apps"].map { "\(folder)/\($0)" }
    for path in writable { try Files.makeDirectories(path, mode: 0o700) }
    let caPaths = ["SSL_CERT_FILE", "SSL_CERT_DIR"].compactMap { (name: String) in
      getenv(name).map { String(cString: $0) }
    }
    let child = try Child(.apps, writable: writable, readable: Self.readable + caPaths.filter { $0.hasPrefix("/") })
    try child.listen(handle) { self.ended(child) }
    let setup = AppMessage.Setup(
      owner: owner, folder: folder,
      deniedNetworks: Dialer.shared.isOffline ? ["0.0.0.0/0", "::/0"] : Dialer.shared.denied.map { "\($0)" },
      hasUpdater: permissions.updater != nil,
      broker: permissions.broker.map { .init(node: $0.node, topics: $0.topics, topicsOfApps: $0.topicsOfApps) })
    let begun = child.channel.begin(AppMessage.begin(setup), for: Bool.self)
    for subscription in state.subscriptions.values { child.channel.post(subscription.request) }
    if state.broker?.isConnected == true { child.channel.post(AppMessage.broker(.connected)) }
    state.code.earlier.add(exchange(&state.code.current, with: CodeFigures()))
    return (child, Task { try await Thread.attempt(name: "apps") { try begun.wait() } })
  }

  /// Reports all runs of a child that has exited as killed.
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
        AppMessage.start(run: run.number, LaunchParameters(launch)), for: AppStartError?.self)
    } catch { failure = .host("\(error)") }
    if let failure {
      state.withLock { $0.runs[run.number] = nil }
      throw failure
    }
    run.whenEnded(onExit)
    return run
  }

  /// Writes a security event into the audit log.
  public func note(_ event: AppSecurityEvent) { audit.note(event) }

  /// Lets apps list, start and stop the apps of this manager.
  public func attach(_ manager: AppManager) {
    state.withLock { $0.control = ManagedApps(manager, mayControl: permissions.mayControl) }
  }

  /// Publishes a lifecycle event on the apps' message bus. An uninstall also deletes the app's log and settings.
  public func tell(_ event: AppLifecycleEvent) {
    channel?.post(AppMessage.publish(topic: AppLifecycleEvent.topic, event.payload, app: nil))
    if event.change == .uninstalled { forget(event.name) }
  }

  /// Deletes an app's log and settings, and ends the child if no app is left. If the settings cannot be deleted, the
  /// next app with that name finds them.
  public func forget(_ name: AppName) {
    channel?.post(AppMessage.forget(app: name.text))
    try? Files.removeTree("\(folder)/settings/\(name.text)")
    state.withLock { $0.logs.removeValue(forKey: name.text) }?.close()
    let unusedProcess = state.withLock { state in
      state.apps.remove(name.text)
      return state.apps.isEmpty && state.runs.isEmpty ? state.process.take() : nil
    }
    unusedProcess?.child.kill()
  }

  // MARK: For the API

  /// Returns an app's log, which continues across restarts of the app.
  public func log(of name: AppName) -> AppLog {
    state.withLock { state in
      let log = state.logs[name.text] ?? AppLog()
      state.logs[name.text] = log
      return log
    }
  }

  /// The metrics of compiled code, summed over all children so far.
  public var codeFigures: CodeFigures {
    var code = state.withLock { $0.code }
    code.earlier.add(code.current)
    return code.earlier
  }

  /// Sends a message to the child and returns its reply, or `nil` if there is no child or it does not reply.
  private func ask<Answer: Decodable & Sendable>(_ message: AppMessage) async -> Answer? {
    try? await channel?.ask(message, for: Answer.self, within: Self.replyTimeout)
  }

  /// Brings statistics and the audit log up to date; otherwise they are up to a second old.
  public func refresh() async { _ = await ask(.report) as Bool? }

  /// Starts a ``refresh()`` for a caller that blocks. Waiting for the result takes 250 ms at most.
  public func beginRefresh() -> Channel.Pending<Bool>? {
    channel?.begin(AppMessage.report, for: Bool.self, within: .milliseconds(250))
  }

  /// Returns a PNG of the screen, or no bytes if the screen does not show that app.
  public func picture(of app: String) async -> [UInt8] { await ask(.picture(app: app)) ?? [] }

  /// Returns what an app has drawn since `version`, or the whole screen if that is `nil`.
  public func frame(of app: String, since version: UInt64?) async -> AppFrame {
    await ask(.frame(app: app, since: version)) ?? AppFrame()
  }

  /// Presses the buttons `held` and releases `others`.
  ///
  /// - Returns: `false` if buttons are to be pressed but the app does not have the screen.
  public func hold(_ held: [UInt32], releasing others: [UInt32], for app: String) async -> Bool {
    await ask(.buttons(app: app, held: held, released: others)) ?? held.isEmpty
  }

  /// Sends a message to an app over the message bus, and returns whether it was delivered.
  public func publish(_ topic: String, _ bytes: [UInt8], to app: String) async -> Bool {
    (await ask(.publish(topic: topic, bytes, app: app)) ?? 0) > 0
  }

  /// Passes the messages that an app publishes on a topic to `receive`.
  ///
  /// - Returns: A function that ends the subscription, or `nil` if the topic is not valid.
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
