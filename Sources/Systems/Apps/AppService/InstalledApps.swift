import AppDevices
import AppFormat
import AppManager
import Apps
import AppsSchema
import Bytes
import CommonSchema
import Control
import JSON
import Model
import Wiring

/// The apps installed on this node, as the API presents them.
struct InstalledApps: Sendable {
  let apps: NodeApps
  let runtimes: AppRuntimes
  let allowsUnsigned: Bool

  /// The capability names known on this node.
  let capabilities = CapabilityRegistry()
  /// The battery that apps see on this machine.
  let battery = Battery(DeviceOptions().battery)

  private func find(_ app: Resource) async throws(APIError) -> (tenant: NodeApps.Tenant, name: String) {
    try app.requireOnNode()
    guard let found = await apps.find(app.metadata.uid) else { throw APIError(notInstalled: app) }
    return found
  }

  // MARK: Reading

  func state(of app: Resource) async throws(APIError) -> JSON {
    let (tenant, name) = try await find(app)
    await runtimes[tenant.owner]?.refresh()
    return try await told { () async throws(AppError) in
      json(try await tenant.manager.info(name), try await tenant.manager.statistics(name))
    }
  }

  private func json(_ info: AppInfo, _ statistics: AppStatistics?) -> JSON {
    return V1.AppState(
      name: info.name.text, version: info.version, state: info.state.word, sha256: Hex.encode(info.sha256),
      size: Int64(info.moduleBytes), signed: info.isAttested, source: info.source.word, autostart: info.isAutostarted,
      priority: Int64(info.priority), starts: Int64(clamping: info.startCount),
      crashes: Int64(clamping: info.crashTotal),
      crashesInARow: Int64(info.crashCount),
      capabilities: .init(
        requested: capabilities.names(of: info.requested), granted: capabilities.names(of: info.capabilities),
        denied: capabilities.names(of: CapabilitySet(mask: info.requested.mask & ~info.capabilities.mask))),
      restart: .init(
        policy: info.restart.isEnabled ? "onFailure" : "never", maxRetries: Int64(info.restart.retriesMax),
        delayMilliseconds: Int64(info.restart.delayMilliseconds)),
      commands: info.commands, previousVersion: info.previousVersion, onTrial: info.isOnTrial ? true : nil,
      statistics: statistics.map { .init($0.json) }
    ).json
  }

  func statistics(of app: Resource) async throws(APIError) -> JSON {
    let (tenant, name) = try await find(app)
    await runtimes[tenant.owner]?.refresh()
    let statistics = try await told { () async throws(AppError) in try await tenant.manager.statistics(name) }
    guard let statistics else { throw APIError(.failedPrecondition, "app \(name) is not running") }
    return statistics.json
  }

  func crashes(of app: Resource) async throws(APIError) -> [JSON] {
    let (tenant, name) = try await find(app)
    return try await told { () async throws(AppError) in try await tenant.manager.crashes(name).map { $0.report } }
  }

  func audit(of app: Resource) async throws(APIError) -> [JSON] {
    let (tenant, name) = try await find(app)
    await runtimes[tenant.owner]?.refresh()
    return (runtimes[tenant.owner]?.audit.entries ?? []).filter { $0.app == name }.map { entry in
      [
        "number": .integer(Int64(clamping: entry.number)),
        "time": .string(Timestamp(milliseconds: entry.time).description), "event": .string(entry.event.name),
        "detail": .string(entry.detail), "count": .integer(Int64(clamping: entry.count)),
        "tag": .string(Hex.encode(entry.tag)),
      ]
    }
  }

  func screen(of app: Resource) async throws(APIError) -> [UInt8] {
    let (tenant, name) = try await find(app)
    guard let png = await runtimes[tenant.owner]?.picture(of: name), !png.isEmpty else {
      throw APIError(.failedPrecondition, "app \(name) has not drawn anything")
    }
    return png
  }

  /// The screen that an app shares with the others of its owner, and the name by which that knows it.
  func display(of app: Resource) async throws(APIError) -> (ConfinedApps, String) {
    let (tenant, name) = try await find(app)
    guard let screen = runtimes[tenant.owner] else {
      throw APIError(.failedPrecondition, "app \(name) has not been started yet")
    }
    return (screen, name)
  }

  func list(owner: String) async -> [AppInfo] { await apps.manager(owner: owner)?.list() ?? [] }

  func logs(of app: Resource, _ request: AppLogRequest) async throws(APIError) -> AsyncStream<[AppLogLine]> {
    let (tenant, name) = try await find(app)
    guard let runtime = runtimes[tenant.owner], let appName = AppName(name) else {
      throw APIError(.failedPrecondition, "app \(name) has not been started yet")
    }
    return runtime.log(of: appName).stream(request)
  }

  func events(owner: String) async -> AsyncStream<JSON> {
    guard let manager = await apps.openManager(owner: owner) else { return AsyncStream { $0.finish() } }
    let subscription = manager.subscribe()
    return AsyncStream { continuation in
      let task = Task {
        for await event in subscription.events { continuation.yield(event.json) }
        continuation.finish()
      }
      continuation.onTermination = { _ in
        subscription.cancel()
        task.cancel()
      }
    }
  }

  // MARK: Changing

  func perform(_ action: AppAction, on app: Resource) async throws(APIError) -> JSON {
    let (tenant, name) = try await find(app)
    try await told { () async throws(AppError) in
      switch action {
      case .start: try await tenant.manager.start(name)
      case .stop: try await tenant.manager.stop(name)
      case .restart: try await tenant.manager.restart(name)
      case .rollback: try await tenant.manager.rollBack(name)
      }
    }
    return try await state(of: app)
  }

  /// An owner's apps share the buttons, so only the app on the screen may have them pressed.
  func hold(_ buttons: [AppButton], for app: Resource) async throws {
    let (tenant, name) = try await find(app)
    // So that a client that has vanished leaves none held beyond the next request.
    let others = AppButton.allCases.filter { !buttons.contains($0) }.map(\.rawValue)
    guard await runtimes[tenant.owner]?.hold(buttons.map(\.rawValue), releasing: others, for: name) ?? buttons.isEmpty
    else {
      throw APIError(.failedPrecondition, "app \(name) does not have the screen, to which the buttons belong")
    }
  }

  func send(_ command: [UInt8], timeout: Duration, to app: Resource) async throws(APIError) -> [UInt8] {
    let (tenant, name) = try await find(app)
    let reply = try await told { () async throws(AppError) in
      try await tenant.manager.send(name, command, timeout: timeout)
    }
    switch reply {
    case .answer(let bytes): return bytes
    case .notListening:
      throw APIError(.failedPrecondition, "app \(name) does not accept commands, or is not running")
    case .timeout: throw APIError(.requestTimeout, "app \(name) did not answer within \(timeout)")
    }
  }

  private func told<Value: Sendable>(
    _ body: () async throws(AppError) -> Value
  ) async throws(APIError) -> Value {
    do throws(AppError) { return try await body() } catch { throw APIError(app: error) }
  }
}

extension AppLog {
  /// Streams the log from the oldest line kept, or from where the request says.
  fileprivate func stream(_ request: AppLogRequest) -> AsyncStream<[AppLogLine]> {
    let reader = LogReader(self, request)
    return AsyncStream(unfolding: { await reader.next() }, onCancel: { reader.cancel() })
  }
}

/// Reads lines from a log on demand: a slow reader buffers nothing, and misses lines that the log drops meanwhile.
private final class LogReader: @unchecked Sendable {
  // Sendable: only the stream's single reader uses `position` and `hasRead`, and it awaits each answer.
  private let log: AppLog
  private let follows: Bool
  private let wakes: AsyncStream<Void>
  private let wake: AsyncStream<Void>.Continuation
  private var token: UInt64 = 0
  private var position: UInt64
  private static let linesMax = 256

  init(_ log: AppLog, _ request: AppLogRequest) {
    self.log = log
    follows = request.follow
    (wakes, wake) = AsyncStream.makeStream(bufferingPolicy: .bufferingNewest(1))
    position = request.from ?? 0
    if let tail = request.tail {
      let next = log.nextNumber
      position = max(position, next > UInt64(tail) ? next - UInt64(tail) : 0)
    }
    let wake = wake
    if follows { token = log.watch { wake.yield() } }
  }

  deinit { if follows { log.unwatch(token) } }

  func cancel() { wake.finish() }

  func next() async -> [AppLogLine]? {
    while true {
      let lines = log.lines(from: position, max: LogReader.linesMax)
      if let last = lines.last {
        position = last.number + 1
        return lines.map { line in
          AppLogLine(
            number: line.number, time: Timestamp(milliseconds: line.time), level: line.level.rawValue, text: line.text)
        }
      }
      guard follows, !log.isClosed else { return nil }
      var iterator = wakes.makeAsyncIterator()
      guard await iterator.next() != nil else { return nil }
    }
  }
}

extension AppStatistics {
  var json: JSON {
    func microseconds(_ duration: Duration) -> JSON {
      let (seconds, attoseconds) = duration.components
      return .integer(seconds * 1_000_000 + attoseconds / 1_000_000_000_000)
    }
    var json: JSONObject = [
      "executionMicroseconds": microseconds(executionTime), "loadMicroseconds": microseconds(loadTime),
      "calls": .integer(Int64(clamping: callCount)), "memoryBytes": .integer(Int64(memoryBytes)),
      "memoryPeakBytes": .integer(Int64(memoryPeakBytes)), "storageBytes": .integer(Int64(storageBytes)),
      "handles": .integer(Int64(handleCount)), "denied": .integer(Int64(clamping: deniedCount)),
      "rateLimited": .integer(Int64(clamping: rateLimitedCount)),
      "droppedMessages": .integer(Int64(clamping: droppedMessageCount)),
      "logLines": .integer(Int64(clamping: logLineCount)),
      "droppedLogLines": .integer(Int64(clamping: droppedLogLineCount)),
    ]
    if let fuelUsed { json["fuelUsed"] = .integer(Int64(clamping: fuelUsed)) }
    return .object(json)
  }
}

extension AppLifecycleEvent {
  var json: JSON {
    [
      "type": "lifecycle", "sequence": .integer(Int64(clamping: sequence)),
      "time": .string(Timestamp(milliseconds: at).description), "app": .string(name.text),
      "state": .string(phase.word), "change": .string("\(change)"),
    ]
  }
}

extension APIError {
  /// Converts an error of the app manager to an API error.
  init(app error: AppError) {
    let code: Code =
      switch error {
      case .notFound: .notFound
      case .invalidName, .invalid, .format: .invalid
      case .signing: .forbidden
      case .tooLarge: .tooLarge
      case .busy, .overtaken: .conflict
      case .preloaded, .noPreviousVersion, .disabled, .start, .rolledBack, .tooManyApps, .tooManyRunning:
        .failedPrecondition
      case .damaged, .storage, .inUse, .closed: .unavailable
      }
    self.init(code, error.description)
  }
}

extension APIError {
  /// The answer to a request for an app that the node does not have.
  init(notInstalled app: Resource) {
    // After a restart of the daemon, an app keeps its stored phase until the controller reaches it.
    if app.phase == "Running" || app.commonStatus.reason == "Installing" {
      self.init(.unavailable, "app \(app.metadata.name) is being installed or started again; try again")
    } else if app.phase == "Failed" {
      let cause = app.commonStatus.message ?? ""
      self.init(.failedPrecondition, "app \(app.metadata.name) cannot run: \(cause)")
    } else {
      self.init(.failedPrecondition, "app \(app.metadata.name) is not installed yet")
    }
  }
}
