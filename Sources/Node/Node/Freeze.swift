import Glibc
import Linux
import System

/// Freezes whole control groups for a short time. Unlike a pause it changes no status, and clients only wait.
///
/// A shell process thaws them when its input ends, so they also continue if this process is killed.
public final class Freeze: Sendable {
  private static let script = #"trap '' HUP INT TERM; read -r _; for group; do echo 0 >"$group/cgroup.freeze"; done"#

  private let watchdog: ChildProgram?

  /// Blocks until they are frozen, for up to five seconds. Groups that do not exist are skipped.
  ///
  /// - Parameter groups: directories of the unified hierarchy.
  public init(_ groups: [String]) throws(SystemError) {
    watchdog = groups.isEmpty ? nil : try ChildProgram(["sh", "-c", Self.script, "aether-thaw"] + groups)
    for group in groups {
      do { try Files.write("1", to: group + "/cgroup.freeze") } catch {
        guard Files.exists(group) else { continue }
        thaw()
        throw error
      }
    }
    let deadline = ContinuousClock.now + .seconds(5)
    for group in groups {
      while .now < deadline, (try? Files.text(group + "/cgroup.events"))?.contains("frozen 0") == true { usleep(500) }
    }
  }

  /// Blocks.
  public func thaw() { watchdog?.finish() }
}

extension NodeRuntime {
  /// The directory of a cell in the unified hierarchy; `nil` if it has none.
  public func controlGroup(ofCell id: String) async -> String? { try? await cell(id).group?.unifiedDirectory }

  /// Whether a ``Freeze`` holds it.
  public func isFrozen(cell id: String) async -> Bool { (try? await cell(id).group?.events().frozen) == true }
}
