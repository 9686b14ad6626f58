import AppFormat
import AppManager
import AppsSchema
import Artifacts
import Bytes
import Control
import Crypto
import JSON
import Logging
import Model
import Records
import Synchronization
import System

/// The runner for the apps of one owner.
public protocol NodeAppRunner: AppRunner {
  /// Deletes an app's log; called when the app is uninstalled.
  func forget(_ name: AppName)
  /// Sets the manager that uses this runner, before it starts any app.
  func attach(_ manager: AppManager)
  /// Sends a lifecycle event to subscribed apps.
  func tell(_ event: AppLifecycleEvent)
}

/// All apps of the node. Each owner has a separate manager, runner and folder, so that names, messages, settings and
/// logs of different owners never mix.
///
/// One file per app stores its resource and the specification in effect, so that the next daemon can continue. The file
/// is written before the installation; apps without one are removed on startup.
public actor NodeApps {
  public struct Options: Sendable {
    /// A folder for the node's apps alone, created if missing.
    public var root: String
    public var manager: AppManagerOptions
    public var makeRunner: @Sendable (_ owner: String, _ folder: String) throws -> any NodeAppRunner

    public init(
      root: String, manager: AppManagerOptions,
      makeRunner: @escaping @Sendable (_ owner: String, _ folder: String) throws -> any NodeAppRunner
    ) {
      self.root = root
      self.manager = manager
      // Privileged capabilities come only from an operator's list, whoever signed the app.
      self.manager.unsignedCapabilities = CapabilitySet(mask: ~CapabilitySet.privileged.mask)
      self.makeRunner = makeRunner
    }
  }

  public enum Report: Sendable {
    case changed(AppObservation)
    case removed(WorkloadID)
  }

  /// The manager, runner and folder of one owner.
  public struct Tenant: Sendable {
    public let owner: String
    public let manager: AppManager
    public let runner: any NodeAppRunner
    let rules: LaunchRules
    let folder: String
  }

  /// What the node stores about an app in addition to its manager.
  struct Record: Sendable, Equatable {
    var workload: WorkloadID
    var owner: String
    var name: String
    /// Fingerprint of the specification in effect; "" until the first is applied.
    var fingerprint = ""
    /// Digest of the bytes installed or tried last.
    var source = ""
    /// The version installed from them. A different one runs after a failed start or a rollback.
    var version = ""
    /// Why a different version runs, if known.
    var rollback = ""
    var allowsLocalAddresses = false
    /// What its specification allows, which the previous version needs after a rollback. Older records lack it.
    var ceiling: CapabilitySet?
    /// It moves between nodes, and does not start, not with the next daemon either.
    var isHalted = false
    /// The store does not know it. It does not start until it is applied again.
    var isSetAside = false
    /// The last start, if it happened since the daemon started.
    var startedAt: Timestamp?
  }

  let options: Options
  public nonisolated let artifacts: ArtifactStore
  let log = Logger("apps")
  var records: [WorkloadID: Record] = [:]
  private var tenants: [ExactString: Task<Tenant, any Error>] = [:]
  /// Managers by owner, for access without waiting for this actor.
  private nonisolated let managers = Mutex<[ExactString: AppManager]>([:])
  private var work: [Task<Void, Never>] = []
  private var listeners: [AsyncStream<Report>.Continuation] = []
  private var number: UInt64 = 0
  private var isClosed = false

  /// - Parameter artifacts: the store of uploaded apps.
  public init(_ options: Options, artifacts: ArtifactStore) {
    self.options = options
    self.artifacts = artifacts
  }

  // MARK: Lifecycle

  /// Opens the stored apps, and starts in the background those that were running when the node shut down.
  ///
  /// - Parameters:
  ///   - stopped: apps with `spec.stopped`, which the last daemon may not have applied any more.
  ///   - placed: waits until it is known which apps still belong on this node, and returns them; `nil`: all do.
  public func open(
    stopped: Set<WorkloadID> = [], placed: @escaping @Sendable () async -> Set<WorkloadID>? = { nil }
  ) async throws {
    let folder = "\(options.root)/owners"
    try Files.makeDirectories(folder, mode: 0o700)
    for name in try Files.names(in: folder).sorted() {
      // A folder without the owner's name was never used.
      guard let owner = try? Files.text("\(folder)/\(name)/owner") else { continue }
      do {
        let tenant = try await tenant(owner)
        try await adopt(tenant)
        for record in stopped.compactMap({ records[$0] }) where record.owner.isExactly(owner) {
          try await tenant.manager.disable(record.name)
        }
        work.append(Task { await self.startAtBoot(tenant, placed: placed()) })
      } catch {
        // Apps of other owners still run; these report the error in their status.
        log.error("the apps of an owner could not be opened", ["owner": .string(owner), "error": .init(error)])
      }
    }
  }

  private func startAtBoot(_ tenant: Tenant, placed: Set<WorkloadID>?) async {
    let departed = records.values.filter { $0.owner.isExactly(tenant.owner) && placed?.contains($0.workload) == false }
    await tenant.manager.startAtBoot(except: Set(departed.map(\.name)))
  }

  /// Stops all apps gracefully; the next daemon starts them again.
  public func close() async {
    isClosed = true
    let tenants = tenants.values
    await withTaskGroup(of: Void.self) { group in
      for tenant in tenants { group.addTask { await (try? tenant.value)?.manager.close() } }
    }
    for task in work {
      task.cancel()
      await task.value
    }
    for listener in listeners { listener.finish() }
    listeners = []
  }

  /// The manager, runner and folder of an owner, created if missing.
  func tenant(_ owner: String) async throws -> Tenant {
    if isClosed { throw AppError.closed }
    let name = ExactString(owner)
    if let known = tenants[name] {
      do { return try await known.value } catch {
        tenants[name] = nil
        throw error
      }
    }
    let folder = "\(options.root)/owners/\(Hex.encode(Digest.sha256(owner.utf8).prefix(16)))"
    let options = options
    let opening = Task<Tenant, any Error> {
      try Files.makeDirectories("\(folder)/declared", mode: 0o700)
      try Files.replace("\(folder)/owner", with: Array(owner.utf8), mode: 0o600, durable: true)
      let runner = try options.makeRunner(owner, folder)
      let rules = LaunchRules(runner)
      let manager = try await AppManager.open(root: "\(folder)/apps", options: options.manager, runner: rules)
      runner.attach(manager)
      return Tenant(owner: owner, manager: manager, runner: runner, rules: rules, folder: folder)
    }
    tenants[name] = opening
    do {
      let tenant = try await opening.value
      managers.withLock { $0[name] = tenant.manager }
      let events = tenant.manager.subscribe(bufferMax: 4096)
      work.append(Task { [weak self] in for await event in events.events { await self?.take(event, tenant) } })
      return tenant
    } catch {
      tenants[name] = nil
      throw error
    }
  }

  /// Reads which resource each app belongs to; apps without a resource are removed, unless an unreadable file may be
  /// the reason.
  private func adopt(_ tenant: Tenant) async throws {
    let folder = "\(tenant.folder)/declared"
    var names: Set<String> = []
    var isComplete = true
    for file in try Files.names(in: folder) {
      do {
        let json = try JSON.parse(try Files.read("\(folder)/\(file)"))
        guard let record = Record(json: json, owner: tenant.owner) else { throw RecordError.notOne }
        guard try await Self.has(record.name, tenant.manager) else {
          // Written before an installation that did not complete.
          try Files.removeTree("\(folder)/\(file)")
          continue
        }
        records[record.workload] = record
        if record.isHalted || record.isSetAside { await tenant.manager.halt(record.name) }
        tenant.rules.setLocalAddresses(record.allowsLocalAddresses, for: record.name)
        names.insert(record.name)
      } catch {
        isComplete = false
        log.error("the resource of an app could not be read", ["file": .string(file), "error": .init(error)])
      }
    }
    guard isComplete else { return }
    for app in await tenant.manager.list() where !names.contains(app.name.text) {
      log.warning("removed an app without a resource", ["app": .string(app.name.text)])
      do {
        try await tenant.manager.uninstall(app.name.text)
      } catch {
        log.error(
          "an app without a resource could not be removed", ["app": .string(app.name.text), "error": .init(error)])
      }
    }
  }

  private enum RecordError: Error { case notOne }

  /// False only if the manager is certain that it has no such app.
  static func has(_ name: String, _ manager: AppManager) async throws(AppError) -> Bool {
    do throws(AppError) {
      _ = try await manager.info(name)
      return true
    } catch {
      if case .notFound = error { return false }
      throw error
    }
  }

  // MARK: Observation

  /// All apps.
  public func list() async -> [AppObservation] {
    var observations: [AppObservation] = []
    for record in records.values {
      if let observed = await observe(record.workload) { observations.append(observed) }
    }
    return observations
  }

  /// Reports from now on.
  public func reports() -> AsyncStream<Report> {
    let (stream, continuation) = AsyncStream.makeStream(of: Report.self)
    listeners.append(continuation)
    return stream
  }

  /// The manager that runs the app of a resource, and the app's name.
  public func find(_ workload: WorkloadID) async -> (tenant: Tenant, name: String)? {
    guard let record = records[workload], let tenant = try? await tenant(record.owner) else { return nil }
    return (tenant, record.name)
  }

  /// The manager of an owner; `nil` if nothing was ever installed for it.
  public func manager(owner: String) async -> AppManager? {
    guard let known = tenants[ExactString(owner)] else { return nil }
    return try? await known.value.manager
  }

  /// The same, created if missing.
  public func openManager(owner: String) async -> AppManager? { try? await tenant(owner).manager }

  public func usage(of workload: WorkloadID) async -> WorkloadUsage? {
    guard let (tenant, name) = await find(workload), let statistics = try? await tenant.manager.statistics(name) else {
      return nil
    }
    let (seconds, attoseconds) = statistics.executionTime.components
    return WorkloadUsage(
      cpuNanoseconds: UInt64(clamping: seconds) * 1_000_000_000 + UInt64(clamping: attoseconds / 1_000_000_000),
      memoryBytes: UInt64(clamping: statistics.memoryBytes), memoryLimitBytes: nil, taskCount: 1)
  }

  /// Metrics of the apps of all owners, by owner and name. Never blocks.
  public nonisolated var figures: [(owner: String, figures: AppFigures)] {
    managers.withLock { $0 }.sorted { $0.key < $1.key }.flatMap { owner, manager in
      manager.figures.map { (owner.text, $0) }
    }
  }

  private func take(_ event: AppLifecycleEvent, _ tenant: Tenant) async {
    tenant.runner.tell(event)
    guard
      let id = records.values.first(where: { $0.name == event.name.text && $0.owner.isExactly(tenant.owner) })?.workload
    else { return }
    switch event.change {
    case .started: records[id]?.startedAt = Timestamp(milliseconds: event.at)
    case .rolledBack(let failure): records[id]?.rollback = failure.map { "\($0)" } ?? "rolled back by a user"
    default: break
    }
    if case .rolledBack = event.change, let record = records[id] {
      // The previous version has its own manifest.
      do {
        try await setCapabilities(of: record, ceiling: nil, tenant)
        // Reads the record again, since another specification may have been applied meanwhile.
        if let record = records[id] { try write(record, tenant) }
      } catch {
        log.error(
          "the capabilities of an app that was rolled back may differ from its specification",
          ["app": .string(record.name), "error": .init(error)])
      }
    }
    guard let observed = await observe(id) else { return tell(.removed(id)) }
    tell(.changed(observed))
  }

  private func tell(_ report: Report) { for listener in listeners { listener.yield(report) } }

  /// `nil` if its manager does not have it.
  func observe(_ id: WorkloadID) async -> AppObservation? {
    number += 1
    let number = number
    guard let (tenant, name) = await find(id), let info = try? await tenant.manager.info(name) else { return nil }
    let crash = (try? await tenant.manager.crashes(name))?.last
    guard let record = records[id] else { return nil }
    let registry = options.manager.rules.capabilities
    var details = V1.App.Status(
      version: info.version.nonEmpty, sha256: Hex.encode(info.sha256), signed: info.isAttested,
      capabilities: .init(
        granted: registry.names(of: info.capabilities),
        denied: registry.names(of: CapabilitySet(mask: info.requested.mask & ~info.capabilities.mask))),
      restarts: Int64(clamping: info.restartTotal),
      crashes: Int64(clamping: info.crashTotal),
      lastCrash: crash.map { .init($0.report) })
    if case .running = info.state { details.startedAt = record.startedAt }
    let isReplaced = record.version != info.versionID.hex && !record.fingerprint.isEmpty
    var observation = AppObservation(
      workload: id, fingerprint: Fingerprint(text: record.fingerprint), number: number,
      state: AppObservation.State(info.state), failure: info.state.failure ?? "",
      rollback: isReplaced
        ? (record.rollback.isEmpty ? "the previous version runs" : "the previous version runs: \(record.rollback)")
        : nil,
      details: details.object)
    observation.isSetAside = record.isSetAside
    observation.isDisabled = info.desired == .disabled
    return observation
  }
}

extension AppObservation.State {
  init(_ state: AppState) {
    switch state {
    case .new, .installed: self = .installed
    case .starting, .replacing: self = .starting
    case .running: self = .running
    case .stopping, .removing, .removed: self = .stopping
    case .stopped(exitCode: nil): self = .stopped
    case .stopped: self = .completed
    case .error(_, let restartAt): self = restartAt == nil ? .failed : .backOff
    case .failed: self = .failed
    }
  }
}

extension AppState {
  fileprivate var failure: String? {
    switch self {
    case .error(let failure, _), .failed(let failure): "\(failure)"
    default: nil
    }
  }
}

extension AppCrash {
  /// The JSON representation of a failure.
  public var report: JSON {
    V1.AppCrash(
      at: Timestamp(milliseconds: at), kind: failure.kind.rawValue, reason: failure.reason, version: version,
      uptimeMilliseconds: uptimeMilliseconds, exitCode: failure.kind == .exit ? Int64(failure.code) : nil,
      backTrace: failure.backTrace.nonEmpty
    ).json
  }
}
