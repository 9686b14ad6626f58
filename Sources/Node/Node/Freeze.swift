import Glibc
import Linux
import System

/// Freezes whole control groups for a short time. Unlike a pause, it changes no status, and clients only see a delay.
///
/// A shell process thaws the groups when its input ends, so they also continue if this process is killed.
public final class Freeze: Sendable {
  private static let script = #"trap '' HUP INT TERM; read -r _; for group; do echo 0 >"$group/cgroup.freeze"; done"#

  private let watchdog: ChildProgram?

  /// Freezes the groups, and blocks for up to five seconds until they are frozen. Groups that do not exist are skipped.
  ///
  /// - Parameter groups: Directories in the unified cgroup hierarchy.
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

  /// Thaws the groups, and blocks until that is done.
  public func thaw() { watchdog?.finish() }
}

extension NodeRuntime {
  /// Returns the directory of a cell in the unified cgroup hierarchy, or `nil` if it has none.
  public func controlGroup(ofCell id: String) async -> String? { try? await cell(id).group?.unifiedDirectory }

  /// Returns whether the cell's control group is frozen, as by a ``Freeze``.
  public func isFrozen(cell id: String) async -> Bool { (try? await cell(id).group?.events().frozen) == true }
}
