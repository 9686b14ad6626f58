import CArchive
import Glibc
import Linux
import System

/// The file systems that are mounted on this node.
struct MountTable: Sendable {
  private struct Mount {
    var device: String
    var point: String
    var type: String
  }

  private static let networkTypes = ["nfs", "nfs4", "cifs", "smb3", "ceph", "9p", "virtiofs"]
  /// The types that show files of other mounts or of the kernel, and that come and go with containers.
  private static let derivedTypes = [
    "overlay", "squashfs", "proc", "sysfs", "nsfs", "devpts", "devtmpfs", "mqueue", "cgroup", "cgroup2", "autofs",
  ]

  private let mounts: [Mount]

  init() throws {
    let table = String(decoding: try Files.read("/proc/self/mountinfo", limit: 64 << 20), as: UTF8.self)
    // proc(5): the third field of a line is the device, the fifth is the mount point, and the type follows a hyphen.
    mounts = table.split(separator: "\n").compactMap { line in
      let fields = line.split(separator: " ")
      guard fields.count > 4, let type = fields.drop(while: { $0 != "-" }).dropFirst().first else { return nil }
      return Mount(device: String(fields[2]), point: CgroupHierarchy.unescape(fields[4]), type: String(type))
    }
  }

  /// The mount points of the file systems that hold files of their own, apart from the root.
  var diskMountPoints: Set<String> {
    Set(mounts.filter { $0.point != "/" && !Self.derivedTypes.contains($0.type) }.map(\.point))
  }

  /// Returns whether the times of a device's files come from another host's clock.
  func isNetworkFileSystem(_ device: dev_t) -> Bool {
    let number = "\(gnu_dev_major(device)):\(gnu_dev_minor(device))"
    guard let type = mounts.first(where: { $0.device == number })?.type else { return false }
    return Self.networkTypes.contains(type) || type.hasPrefix("fuse.")
  }
}
