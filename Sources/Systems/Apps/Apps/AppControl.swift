import AppFormat
import AppManager

/// What apps can do with other apps, implemented by the app manager. Names come from apps and may be invalid.
public protocol AppControl: Sendable {
  /// Every installed app.
  func apps() async -> [AppListing]
  /// Does nothing if the app is already running.
  func start(_ name: String) async throws(AppControlError)
  func stop(_ name: String) async throws(AppControlError)
  /// Stops one app and starts another.
  func switchApp(from: String, to: String) async throws(AppControlError)
  /// A newer version that can be installed; `nil` if there is none.
  func availableUpdate(of name: String) async -> String?
  /// Installs the available update. The calling app may be stopped before this returns.
  func requestUpdate(of name: String) async throws(AppControlError)
  /// Names of modules in the import folder.
  func importable() async -> [String]
  func install(imported name: String) async throws(AppControlError)
  /// Runs a module without installing it.
  func run(imported name: String) async throws(AppControlError)
}

/// An app as listed for other apps.
public struct AppListing: Codable, Sendable, Equatable {
  public var name: String
  public var phase: AppPhase

  public init(name: String, phase: AppPhase) {
    self.name = name
    self.phase = phase
  }
}

/// The error number that an app gets, positive.
public struct AppControlError: Codable, Error, Sendable, Equatable {
  public var errno: Int32

  public init(errno: Int32) { self.errno = errno == 0 ? 5 : abs(errno) }

  public static let notPermitted = AppControlError(errno: 1)
  public static let notFound = AppControlError(errno: 2)
  public static let notSupported = AppControlError(errno: 95)
}

/// The app manager, adapted for calls from apps.
public struct ManagedApps: AppControl {
  private let manager: AppManager
  private let mayControl: @Sendable (String) async -> Bool

  /// - Parameter mayControl: whether apps may start and stop the one with this name.
  public init(_ manager: AppManager, mayControl: @escaping @Sendable (String) async -> Bool = { _ in true }) {
    (self.manager, self.mayControl) = (manager, mayControl)
  }

  public func apps() async -> [AppListing] {
    await manager.list().map { AppListing(name: $0.name.text, phase: $0.state.phase) }
  }

  public func start(_ name: String) async throws(AppControlError) {
    guard await mayControl(name) else { throw .notPermitted }
    do throws(AppError) { try await manager.start(name) } catch { throw AppControlError(errno: error.errno) }
  }

  public func stop(_ name: String) async throws(AppControlError) {
    guard await mayControl(name) else { throw .notPermitted }
    do throws(AppError) { try await manager.stop(name) } catch { throw AppControlError(errno: error.errno) }
  }

  public func switchApp(from: String, to name: String) async throws(AppControlError) {
    // Checked first, so that a wrong name does not stop the calling app.
    do throws(AppError) { _ = try await manager.info(name) } catch { throw AppControlError(errno: error.errno) }
    guard await mayControl(name) else { throw .notPermitted }
    do throws(AppError) { try await manager.stop(from) } catch { throw AppControlError(errno: error.errno) }
    try await start(name)
  }
}

extension AppControl {
  /// The installed version is the declared one, which an app cannot change.
  public func availableUpdate(of name: String) async -> String? { nil }
  public func requestUpdate(of name: String) async throws(AppControlError) { throw .notFound }
  public func importable() async -> [String] { [] }
  public func install(imported name: String) async throws(AppControlError) { throw .notSupported }
  /// Quotas, capabilities and audit belong to the resource that declares an app: an undeclared app cannot run.
  public func run(imported name: String) async throws(AppControlError) { throw .notSupported }
}
