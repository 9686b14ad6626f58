import AppManager
import Synchronization

/// Adds to each start a setting that the app manager does not store: whether the app may connect to local addresses.
final class LaunchRules: AppRunner {
  private let runner: any AppRunner
  /// Names of apps that may connect to this machine and to link-local networks.
  private let local = Mutex<Set<String>>([])

  init(_ runner: any AppRunner) { self.runner = runner }

  func setLocalAddresses(_ isAllowed: Bool, for name: String) {
    local.withLock { local in
      if isAllowed { local.insert(name) } else { local.remove(name) }
    }
  }

  func start(
    _ launch: AppLaunch, onExit: @escaping @Sendable (AppExit) -> Void
  ) async throws(AppStartError) -> any RunningApp {
    var launch = launch
    launch.allowsLocalAddresses = local.withLock { $0.contains(launch.name.text) }
    return try await runner.start(launch, onExit: onExit)
  }
  func note(_ event: AppSecurityEvent) { runner.note(event) }
}
