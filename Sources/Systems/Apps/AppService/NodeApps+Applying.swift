import System
import Control
import AppFormat
import AppManager
import AppSigning
import Artifacts
import Bytes
import JSON
import Logging
import Model

extension NodeApps {
  /// Applies the specification of an app: installs or updates it, sets capabilities and settings, and starts it if it
  /// should run and no user has stopped it.
  ///
  /// - Parameter isHalted: a new app is only installed.
  /// - Returns: the resulting state, also after a failure or a rollback.
  public func apply(
    _ spec: AppSpec, _ id: WorkloadID, _ key: ResourceKey, isHalted: Bool = false
  ) async -> Result<AppObservation?, NodeFailure> {
    do {
      let tenant = try await tenant(key.owner)
      if let other = records.values.first(where: {
        $0.name == key.name && $0.workload != id && $0.owner.isExactly(key.owner)
      }) {
        let state =
          other.isSetAside ? "has left its data; see `aetherd data list`" : "is still being removed"
        throw NodeFailure(.node, code: "NameTaken", message: "the previous app \(other.name) \(state)")
      }
      if let record = records[id], record.isSetAside {
        records[id]?.isSetAside = false
        if !record.isHalted { await tenant.manager.resume(record.name, starts: !spec.isStopped) }
      }
      var record = records[id] ?? Record(workload: id, owner: key.owner, name: key.name, isHalted: isHalted)
      if records[id] == nil { try write(record, tenant) }
      records[id] = record
      do {
        record = try await take(spec, record, tenant)
      } catch {
        // Nothing was installed, so that there is nothing to remove later. If the manager is closing, this is not
        // certain.
        if (try? await Self.has(key.name, tenant.manager)) == false { forget(record, tenant) }
        throw error
      }
      record.fingerprint = spec.fingerprint.text
      (record.startedAt, record.ceiling) = (records[id]?.startedAt, records[id]?.ceiling)
      // The app may have failed and been rolled back since.
      if record.rollback.isEmpty { record.rollback = records[id]?.rollback ?? "" }
      try write(record, tenant)
      records[id] = record
      return .success(await observe(id))
    } catch {
      return .failure(NodeFailure(apps: error))
    }
  }

  func setAside(_ id: WorkloadID) async -> Result<AppObservation?, NodeFailure> {
    guard let (tenant, name) = await find(id) else { return .success(nil) }
    records[id]?.isSetAside = true
    await tenant.manager.halt(name)
    do { if let record = records[id] { try write(record, tenant) } } catch { return .failure(NodeFailure(apps: error)) }
    return .success(await observe(id))
  }

  /// Stops and uninstalls an app.
  public func remove(_ id: WorkloadID) async -> Result<AppObservation?, NodeFailure> {
    guard let record = records[id] else { return .success(nil) }
    do {
      let tenant = try await tenant(record.owner)
      do throws(AppError) {
        try await tenant.manager.uninstall(record.name)
      } catch {
        if case .notFound = error {} else { throw error }
      }
      if let name = AppName(record.name) { tenant.runner.forget(name) }
      forget(record, tenant)
      await tenant.manager.resume(record.name, starts: false)
      return .success(nil)
    } catch {
      return .failure(NodeFailure(apps: error))
    }
  }

  private func take(_ spec: AppSpec, _ before: Record, _ tenant: Tenant) async throws -> Record {
    var record = before
    let (manager, name) = (tenant.manager, record.name)
    let source = spec.source.digest + (spec.manifest.map { "+" + Fingerprint.text(of: $0) } ?? "")
    let installed = try? await manager.info(name)
    // First, so that no other change starts it, and so that it stops even if one of them fails.
    if spec.isStopped, installed != nil { try await manager.disable(name) }
    let isOtherNetwork = record.allowsLocalAddresses != spec.allowsLocalAddresses
    record.allowsLocalAddresses = spec.allowsLocalAddresses
    tenant.rules.setLocalAddresses(spec.allowsLocalAddresses, for: name)
    var isNew = installed == nil
    var isChanged = false
    let registry = options.manager.rules.capabilities
    let given = CapabilitySet(mask: spec.capabilities.map { registry.capabilities(named: $0).mask } ?? 0)
    // A version that did not start may do so now, since the change may have fixed the cause.
    let isReplaced = installed.map { !record.version.isEmpty && $0.versionID.hex != record.version } ?? false
    if isNew || record.source != source || isReplaced {
      let (bytes, image) = try await checked(spec, name, owner: tenant.owner)
      if installed != nil {
        // Sets the new version's capabilities before it starts, within the specified list.
        try await setCapabilities(of: record, ceiling: spec.ceiling(registry), given: given, tenant, image)
      }
      record.source = source
      record.version = image.id.hex
      record.rollback = ""
      records[record.workload]?.rollback = ""
      do throws(AppError) {
        let result = try await manager.install(
          bytes, name: name, sidecar: spec.manifest, source: .http, settings: spec.settings,
          desired: spec.isStopped ? .disabled : .unset)
        isNew = result.outcome == .installed
        isChanged = true
      } catch {
        switch error {
        case .rolledBack(let failure): record.rollback = "\(failure)"
        // It is installed but failed to start, which its state reports.
        case .start: break
        default: throw error
        }
      }
    } else if let settings = try? await manager.settings(name), isOtherNetwork || settings != spec.settings {
      try await manager.configure(name, spec.settings)
      isChanged = isOtherNetwork || !settings.isSameLaunch(as: spec.settings)
      if isChanged, !spec.isStopped, case .running? = installed?.state {
        try await setCapabilities(of: record, ceiling: spec.ceiling(registry), given: given, tenant)
        try await Self.tolerating { () async throws(AppError) in try await manager.restart(name) }
        return record
      }
    }
    try await setCapabilities(of: record, ceiling: spec.ceiling(registry), given: given, tenant)
    guard !spec.isStopped else { return record }
    let info = try await manager.info(name)
    if info.desired == .disabled {
      if record.isHalted {
        try await manager.setDesire(of: name, .running)
      } else {
        try await Self.tolerating { () async throws(AppError) in try await manager.enable(name) }
      }
      return record
    }
    let isIdle = info.startCount == 0 && info.desired == .unset
    guard spec.isAutostarted, !record.isHalted, info.desired != .stopped, isNew || isChanged || isIdle,
      info.versionID.hex == record.version
    else { return record }
    try await Self.tolerating { () async throws(AppError) in try await manager.start(name) }
    return record
  }

  /// Ignores a failed start: the command succeeded, and the app's state reports the failure.
  private static func tolerating(_ body: () async throws(AppError) -> Void) async throws(AppError) {
    do throws(AppError) { try await body() } catch {
      switch error {
      case .start, .rolledBack, .overtaken: break
      default: throw error
      }
    }
  }

  @concurrent
  private static func image(
    _ bytes: [UInt8], _ name: String, _ manifest: [UInt8]?, _ rules: AppInstallRules
  ) async throws(AppError) -> AppImage {
    try AppImage(bytes, name: name, sidecar: manifest, rules: rules)
  }

  /// The bytes of an app, if this node accepts them.
  func checked(_ spec: AppSpec, _ name: String, owner: String) async throws -> (bytes: [UInt8], image: AppImage) {
    let bytes = try await bytes(of: spec, owner: owner)
    let image = try await Self.image(bytes, name, spec.manifest, options.manager.rules)
    if !spec.allowsUnsigned, image.signers.isEmpty { throw AppError.signing(.unsigned) }
    return (bytes, image)
  }

  private func bytes(of spec: AppSpec, owner: String) async throws -> [UInt8] {
    switch spec.source {
    case .data(let bytes): return bytes
    case .artifact(let digest):
      try await artifacts.obtain(digest, owner: owner)
      return try await artifacts.bytes(of: digest, owner: owner)
    }
  }

  /// Grants an app the capabilities that its manifest requests within a ceiling, and revokes all others. Revokes first.
  ///
  /// - Parameters:
  ///   - ceiling: `nil`: unchanged.
  ///   - given: granted by name, for a program without a manifest, which cannot request any; `nil`: unchanged.
  ///   - next: a version that is about to be installed.
  func setCapabilities(
    of record: Record, ceiling: CapabilitySet?, given: CapabilitySet? = nil, _ tenant: Tenant, _ next: AppImage? = nil
  ) async throws(AppError) {
    let registry = options.manager.rules.capabilities
    let info = try await tenant.manager.info(record.name)
    if let ceiling { records[record.workload]?.ceiling = ceiling }
    let most =
      ceiling ?? records[record.workload]?.ceiling ?? CapabilitySet(mask: registry.registered.mask & ~info.revoked.mask)
    let hasManifest = next.map { $0.manifest != AppManifest() } ?? info.hasManifest
    let asked = info.requested.union(next?.requested ?? []).union(hasManifest ? [] : given ?? info.granted)
    let granted = asked.intersection(most)
    // Capabilities within the ceiling that the manifest does not request are not revoked: a later version may request
    // them.
    let closed = (registry.registered.mask & ~most.mask) | (info.granted.mask & ~granted.mask)
    if info.revoked.mask & closed != closed {
      try await tenant.manager.revoke(record.name, registry.names(of: CapabilitySet(mask: closed)))
    }
    if info.granted.mask & granted.mask != granted.mask || info.revoked.containsAny(of: granted) {
      try await tenant.manager.grant(record.name, registry.names(of: granted))
    }
  }

  // MARK: Files

  func write(_ record: Record, _ tenant: Tenant) throws(SystemError) {
    try Files.replace(
      "\(tenant.folder)/declared/\(record.workload).json", with: record.json.bytes(), mode: 0o600, durable: true)
  }

  private func forget(_ record: Record, _ tenant: Tenant) {
    records[record.workload] = nil
    tenant.rules.setLocalAddresses(false, for: record.name)
    try? Files.removeTree("\(tenant.folder)/declared/\(record.workload).json")
  }
}

extension NodeApps.Record {
  var json: JSON {
    [
      "uid": .string(workload), "name": .string(name), "fingerprint": .string(fingerprint), "source": .string(source),
      "version": .string(version), "rollback": .string(rollback), "allowsLocalAddresses": .bool(allowsLocalAddresses),
      "ceiling": ceiling.map { .string(String($0.mask, radix: 16)) } ?? .null, "halted": .bool(isHalted),
      "setAside": .bool(isSetAside),
    ]
  }

  init?(json: JSON, owner: String) {
    guard let workload = json["uid"]?.stringValue, let name = json["name"]?.stringValue,
      let fingerprint = json["fingerprint"]?.stringValue, let source = json["source"]?.stringValue,
      let version = json["version"]?.stringValue, let rollback = json["rollback"]?.stringValue,
      let allowsLocalAddresses = json["allowsLocalAddresses"]?.boolValue
    else { return nil }
    self.init(workload: workload, owner: owner, name: name)
    self.fingerprint = fingerprint
    self.source = source
    self.version = version
    self.rollback = rollback
    self.allowsLocalAddresses = allowsLocalAddresses
    // Earlier releases did not write the remaining fields.
    isHalted = json["halted"] == true
    isSetAside = json["setAside"] == true
    ceiling = json["ceiling"]?.stringValue.flatMap { UInt64($0, radix: 16) }.map(CapabilitySet.init(mask:))
  }
}

extension AppSpec {
  var settings: AppSettings {
    AppSettings(
      restart: restart.map {
        AppRestartPolicy(
          isEnabled: $0.isEnabled, retriesMax: $0.retriesMax, delayMilliseconds: $0.delayMilliseconds)
      }, isAutostarted: isAutostarted, priority: priority, quotas: quotas, arguments: arguments,
      environment: environment)
  }
}

extension AppSettings {
  /// Whether the app can keep running when its settings change from one to the other.
  fileprivate func isSameLaunch(as other: AppSettings) -> Bool {
    quotas == other.quotas && arguments == other.arguments && environment == other.environment
  }
}

extension Fingerprint {
  fileprivate static func text(of bytes: [UInt8]) -> String { String(hash(bytes), radix: 16) }
}

extension NodeFailure {
  /// Why a specification could not be applied. It is tried again later, since a missing key or artifact may arrive.
  init(apps error: any Error) {
    switch error {
    case let failure as NodeFailure: self = failure
    case let error as ArtifactError: self.init(.node, code: error.code, message: error.description)
    case let error as AppError: self.init(.node, code: error.code, message: error.description)
    case let error as SystemError: self.init(.node, code: "Storage", message: error.description)
    case let error as APIError: self.init(.node, code: "Unavailable", message: error.message)
    default: self.init(.node, code: "Unavailable", message: "\(error)")
    }
  }
}

extension ArtifactError {
  fileprivate var code: String {
    if case .noArtifact = self { return "NoArtifact" }
    return "Storage"
  }
}

extension AppError {
  /// The error code: one CamelCase word.
  fileprivate var code: String {
    switch self {
    case .signing: "Untrusted"
    case .format, .invalid, .invalidName, .tooLarge: "InvalidApp"
    case .tooManyApps, .tooManyRunning: "NodeFull"
    case .busy: "Busy"
    case .storage, .damaged, .inUse: "Storage"
    default: "Refused"
    }
  }
}
