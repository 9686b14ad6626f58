import System
import AppFormat
import Bytes
import Crypto
import Linux
import Logging

/// The result of an installation.
public struct AppInstallResult: Sendable, Equatable {
  public enum Outcome: Sendable, Equatable {
    case installed
    /// The previous version; the app was restarted if it was running.
    case updated(from: AppVersionID)
    /// The same bytes were already installed.
    case unchanged
  }

  public var info: AppInfo
  public var outcome: Outcome
  /// A problem that the author should know about.
  public var warning: AppManifest.ABIWarning?
  /// Capabilities in the manifest that this node does not know; they have no effect.
  public var unknownCapabilities: [String]
}

extension AppManager {
  /// Installs an app, or replaces the one with the same name: that one is stopped, replaced, and restarted if it was
  /// running. If the new version does not start, the previous one is restored and `rolledBack` is thrown.
  ///
  /// - Parameters:
  ///   - bytes: a module (`.wasm`) or a package (`.akpkg`).
  ///   - name: overrides the manifest's; without either it is `app_` and the CRC-32 of the first 256 bytes.
  ///   - sidecar: a manifest for a module without an embedded one.
  ///   - settings: for a new app; a replaced app keeps its settings if this is `nil`.
  ///   - desired: for a new app.
  public func install(
    _ bytes: [UInt8], name: String? = nil, sidecar: [UInt8]? = nil, source: AppSource = .http,
    settings: AppSettings? = nil, desired: AppDesire = .unset
  ) async throws(AppError) -> AppInstallResult {
    if isClosed { throw .closed }
    if let field = settings?.invalidField { throw .invalid(field, wanted: "a value within the documented bounds") }
    let image = try await checked(bytes, name, sidecar)
    if isClosed { throw .closed }
    if let entry = entries[image.name] { return try await update(entry, image, source, settings) }
    guard entries.count < options.appsMax else { throw .tooManyApps(max: options.appsMax) }
    var record = AppRecord(
      name: image.name, number: AppRegistry.freeNumber(Set(entries.values.map(\.core.record.number))),
      isPreloaded: source == .firmware, current: image.version(source, installedAt: now.unixMilliseconds / 1000),
      settings: settings ?? AppSettings())
    record.desired = desired
    entryCount += 1
    let entry = AppEntry(
      AppCore(installing: record, timing: options.timing), image.manifest, serial: entryCount)
    entry.image = image
    entries[image.name] = entry
    send(.install, to: entry)
    if let error = entry.episode.storage { throw .storage(error) }
    return result(.installed, entry, image)
  }

  /// Validates the image, and records signatures and malformed modules in the audit log.
  private func checked(_ bytes: [UInt8], _ name: String?, _ sidecar: [UInt8]?) async throws(AppError) -> AppImage {
    do throws(AppError) {
      let image = try await Self.image(bytes, name, sidecar, options.rules)
      if !image.signers.isEmpty {
        let keys = image.signers.map { Hex.encode($0) }.joined(separator: " ")
        runner.note(AppSecurityEvent(.signatureValid, app: image.name.text, detail: "keys \(keys)"))
      }
      return image
    } catch {
      switch error {
      case .signing(let reason):
        runner.note(AppSecurityEvent(.signatureFailure, app: name ?? "", detail: reason.description))
      case .format(let reason) where reason.concernsModule:
        runner.note(AppSecurityEvent(.integrityFailure, app: name ?? "", detail: reason.description))
      default: break
      }
      throw error
    }
  }

  /// Unpacking and hashing megabytes must not block the manager's queue.
  @concurrent
  private static func image(
    _ bytes: [UInt8], _ name: String?, _ sidecar: [UInt8]?, _ rules: AppInstallRules
  ) async throws(AppError) -> AppImage {
    try AppImage(bytes, name: name, sidecar: sidecar, rules: rules)
  }

  private func result(
    _ outcome: AppInstallResult.Outcome, _ entry: AppEntry, _ image: AppImage
  ) -> AppInstallResult {
    noteGrants(entry)
    return AppInstallResult(
      info: info(of: entry), outcome: outcome, warning: image.warning, unknownCapabilities: image.unknownCapabilities)
  }

  private func update(
    _ entry: AppEntry, _ image: AppImage, _ source: AppSource, _ settings: AppSettings?
  ) async throws(AppError) -> AppInstallResult {
    var version = image.version(source, installedAt: now.unixMilliseconds / 1000)
    try check(.update(version), entry)
    let old = entry.core.record
    do throws(SystemError) {
      try registry.addVersion(image, to: entry.name)
    } catch {
      throw .storage(error)
    }
    if old.current.id == version.id {
      (version.source, version.installedAt) = (old.current.source, old.current.installedAt)
      if version == old.current {
        if let settings, settings != old.settings { try configure(entry.name.text, settings) }
        return result(.unchanged, entry, image)
      }
    }
    entry.image = image
    // Saved together with the version.
    if let settings { entry.core.setSettings(settings) }
    let episode = await settled(entry, behind: .update(version))
    if let error = episode.storage {
      if settings != nil, entry.core.state != .removed {
        entry.core.setSettings(old.settings)
        write(entry)
      }
      throw .storage(error)
    }
    if let failure = episode.rollback { throw .rolledBack(failure) }
    if let failure = episode.startFailure { throw .start(failure) }
    return result(.updated(from: old.current.id), entry, image)
  }
}
