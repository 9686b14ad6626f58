import System
import Glibc

/// Where control groups are mounted on this machine.
///
/// There are two kinds of hosts. Usually all controllers are in cgroup v2. On a hybrid host, v1 hierarchies have most
/// of the controllers; there a workload has one v2 group for identification, kill, freeze and events, and v1 groups for
/// its limits.
public struct CgroupHierarchy: Sendable, Equatable {
  /// Mount point of cgroup v2.
  public var unified: String
  /// Controllers available in v2.
  public var unifiedControllers: Set<String>
  /// Mount point of v1 by controller, for controllers that are in use by v1.
  public var legacy: [String: String]

  public init(unified: String, unifiedControllers: Set<String>, legacy: [String: String] = [:]) {
    self.unified = unified
    self.unifiedControllers = unifiedControllers
    self.legacy = legacy
  }

  /// The controllers used for limits and statistics.
  public static let controllers = ["cpu", "cpuset", "io", "memory", "pids", "hugetlb"]

  /// The name of a controller in v1.
  public static func legacyName(_ controller: String) -> String { controller == "io" ? "blkio" : controller }

  /// True if v1 has at least one of `controllers`.
  public var isHybrid: Bool { CgroupHierarchy.controllers.contains { legacy[CgroupHierarchy.legacyName($0)] != nil } }

  /// The relevant controllers of v2, in a fixed order.
  public var usableUnifiedControllers: [String] {
    CgroupHierarchy.controllers.filter { unifiedControllers.contains($0) }
  }

  /// Whether `controller` is available in either version.
  public func offers(_ controller: String) -> Bool {
    unifiedControllers.contains(controller) || legacy[CgroupHierarchy.legacyName(controller)] != nil
  }

  /// Parses the mounts in /proc/PID/mountinfo; nil if cgroup v2 is not mounted.
  public static func parse(mountInfo: String) -> (unified: String, legacy: [String: String])? {
    var unified: String?
    var legacy: [String: String] = [:]
    for line in mountInfo.split(separator: "\n") {
      let fields = line.split(separator: " ")
      guard fields.count >= 10, let dash = fields.firstIndex(of: "-"), dash + 3 < fields.count else { continue }
      let point = unescape(fields[4])
      switch fields[dash + 1] {
      case "cgroup2": unified = unified ?? point
      case "cgroup":
        for option in fields[dash + 3].split(separator: ",") where legacy[String(option)] == nil {
          if legacyControllers.contains(String(option)) { legacy[String(option)] = point }
        }
      default: continue
      }
    }
    // Usually both are one hierarchy.
    if legacy["cpuacct"] == legacy["cpu"] { legacy["cpuacct"] = nil }
    return unified.map { ($0, legacy) }
  }

  private static let legacyControllers: Set<String> = ["cpu", "cpuacct", "cpuset", "blkio", "memory", "pids"]

  /// In mountinfo, space, tab, newline and backslash are escaped as three octal digits.
  public static func unescape(_ text: Substring) -> String {
    guard text.contains("\\") else { return String(text) }
    var bytes: [UInt8] = []
    var rest = Array(text.utf8)[...]
    while let byte = rest.popFirst() {
      if byte == UInt8(ascii: "\\"), rest.count >= 3,
        let code = UInt8(String(decoding: rest.prefix(3), as: UTF8.self), radix: 8)
      {
        bytes.append(code)
        rest = rest.dropFirst(3)
      } else {
        bytes.append(byte)
      }
    }
    return String(decoding: bytes, as: UTF8.self)
  }

  /// Detects the configuration of this machine.
  public static func detect() throws(SystemError) -> CgroupHierarchy {
    let mountInfo = String(decoding: try Files.read("/proc/self/mountinfo", limit: 16 << 20), as: UTF8.self)
    guard let found = parse(mountInfo: mountInfo) else {
      throw SystemError("find cgroup2 mount", "/proc/self/mountinfo", errno: ENOENT)
    }
    // If the root group visible in a container has processes, its child groups can only use controllers that are
    // already enabled. The root group of the machine does not have this file.
    let isOccupied =
      Files.exists(found.unified + "/cgroup.events")
      && (try? Files.text(found.unified + "/cgroup.procs"))?.isEmpty == false
    let list = found.unified + (isOccupied ? "/cgroup.subtree_control" : "/cgroup.controllers")
    var offered = Set(try Files.text(list).split(separator: " ").map(String.init))
    // Often the only one that a hybrid host leaves to v2. With it, groups could contain either processes or children.
    if !found.legacy.isEmpty { offered.remove("hugetlb") }
    return CgroupHierarchy(unified: found.unified, unifiedControllers: offered, legacy: found.legacy)
  }
}
