import System
import CLinux
import Glibc
import KernelEvents
import Linux

/// The features that are available on this machine to this user.
public struct NodeFeatures: Sendable, Equatable {
  public struct Feature: Sendable, Equatable {
    public var name: String
    /// nil: available. Otherwise why it is not, and what would help.
    public var reason: String?

    public var isAvailable: Bool { reason == nil }
  }

  public var features: [Feature]

  public subscript(name: String) -> Feature? { features.first { $0.name == name } }

  /// Detects the features without changing anything.
  public static func probe() -> NodeFeatures {
    let isRoot = geteuid() == 0
    let hierarchy = try? CgroupHierarchy.detect()
    var features: [Feature] = []
    func add(_ name: String, _ reason: String?) { features.append(Feature(name: name, reason: reason)) }

    var program: String?
    do throws(NodeError) { _ = try InitProgram.find() } catch { program = error.description }
    add("supervisor", program)

    let lacking = Capabilities([.sysAdmin, .setuid, .setgid, .setpcap, .kill]).subtracting(.effective)
    let privileged =
      isRoot
      ? (lacking.isEmpty ? nil : "root lacks \(lacking.memberNames.joined(separator: ", "))")
      : "needs root; without it a cell needs a user namespace"
    add("namespaces", privileged)
    add("userNamespace", userNamespaceReason(isRoot: isRoot))

    let groups = controlGroupsReason
    add("cgroups", groups.map { "\($0); limits, pause, statistics and killing whole process trees are not available" })
    if let hierarchy {
      for controller in CgroupHierarchy.controllers {
        add(
          "cgroups.\(controller)",
          groups ?? (hierarchy.offers(controller) ? nil : "the kernel does not offer the \(controller) controller"))
      }
      add(
        "cgroups.memory.high",
        groups
          ?? (hierarchy.unifiedControllers.contains("memory")
            ? nil
            : hierarchy.offers("memory")
              ? "the memory controller is in use by cgroup v1; boot with cgroup_no_v1=all"
              : "the memory controller is off; boot with cgroup_enable=memory"))
    }
    let types = (try? Files.text("/proc/filesystems")) ?? ""
    add(
      "network",
      !isRoot
        ? "needs root; without it a cell has loopback only"
        : PacketFilter.program == nil ? "the program nft is missing (package nftables)" : nil)
    // The kernel loads the module at the first mount.
    let modules = "/lib/modules/\((try? Files.text("/proc/sys/kernel/osrelease")) ?? "")/modules.dep"
    let hasOverlay = types.contains("\toverlay") || (try? Files.text(modules))?.contains("/overlay.ko") == true
    add("overlay", hasOverlay ? nil : "the kernel does not support overlay file systems")
    let status = (try? Files.text("/proc/self/status")) ?? ""
    add("seccomp", status.contains("\nSeccomp:") ? nil : "the kernel was built without seccomp")
    add("kernelEvents", KernelEvents.unavailableReason)
    return NodeFeatures(features: features)
  }

  /// Why control groups are not available to this user; nil: they are.
  static var controlGroupsReason: String? {
    guard geteuid() == 0 else { return "control groups need root" }
    guard let hierarchy = try? CgroupHierarchy.detect() else { return "cgroup v2 is not mounted" }
    for mount in [hierarchy.unified] + hierarchy.legacy.values.sorted() where access(mount, W_OK) != 0 {
      return "\(mount) cannot be written (\(SystemError.message(errno: errno))); in a container, mount it read-write"
    }
    return nil
  }

  private static func userNamespaceReason(isRoot: Bool) -> String? {
    guard Files.exists("/proc/self/ns/user") else { return "the kernel was built without user namespaces" }
    if (try? Files.text("/proc/sys/user/max_user_namespaces")) == "0" { return "user.max_user_namespaces is 0" }
    if isRoot { return nil }
    if (try? Files.text("/proc/sys/kernel/unprivileged_userns_clone")) == "0" {
      return "kernel.unprivileged_userns_clone is 0"
    }
    return isRestrictedByAppArmor ? "kernel.apparmor_restrict_unprivileged_userns is 1" : nil
  }

  /// Whether this program may create user namespaces only as root, for want of the profile that `aether doctor` gives.
  public static var isRestrictedByAppArmor: Bool {
    (try? Files.text("/proc/sys/kernel/apparmor_restrict_unprivileged_userns")) == "1"
      && (try? Files.text("/proc/self/attr/apparmor/current"))?.hasPrefix("aetherd ") != true
  }
}
