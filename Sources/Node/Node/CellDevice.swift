import CLinux
import Glibc
import System

/// A device file of the node or a directory with such files, and where it appears in a cell.
public struct CellDevice: Sendable, Equatable {
  /// The maximum number of devices in one directory.
  private static let countMax = 512
  private static let entriesMax = 8192
  /// The devices that every cell has its own version of. They are skipped in a directory, so that the node's do not
  /// replace them.
  private static let standardTargets = Set(
    ["null", "zero", "full", "random", "urandom", "tty", "ptmx"].map { "/dev/" + $0 })

  public var source: String
  public var target: String
  /// The file mode in the cell. If the mode, the user or the group is `nil`, it has the same number as on the node.
  /// These three are not stored.
  public var permissions: UInt32?
  public var user: UInt32?
  public var group: UInt32?
  /// Whether the cell starts without the device once it is unplugged. That applies to devices that were not requested
  /// by name.
  var isOptional = false
  /// Whether symbolic links in ``source`` are followed. It is `false` once they have been resolved and checked.
  var followsLinks = true

  public init(source: String, target: String) {
    self.source = source
    self.target = target
  }

  /// Returns this device, or the devices that are in this directory now. Other files are left out, since they would be
  /// mounted without the checks that `mounts` get.
  func files() throws(NodeError) -> [CellDevice] {
    var top = stat()
    guard stat(source, &top) == 0, top.isDevice || top.isDirectory else {
      throw .invalid(field: "devices", message: "\(source) is not a device of this node")
    }
    if top.isDevice { return [self] }
    var found: [CellDevice] = []
    var pending = [self]
    var entryCount = 0
    while let directory = pending.popLast() {
      let names: [String]
      do throws(SystemError) { names = try Files.names(in: directory.source) } catch {
        throw NodeError(error, step: "list devices")
      }
      entryCount += names.count
      guard entryCount <= Self.entriesMax else { throw tooLarge }
      for entry in names.sorted().map(directory.entry) {
        var status = stat()
        guard lstat(entry.source, &status) == 0 else { continue }
        if status.isDirectory, status.st_dev == top.st_dev { pending.append(entry) }
        if status.isDevice, !Self.standardTargets.contains(entry.target) { found.append(entry) }
      }
    }
    guard found.count <= Self.countMax else { throw tooLarge }
    guard !found.isEmpty else { throw .invalid(field: "devices", message: "the directory \(source) has no devices") }
    return found
  }

  /// Returns the entry `name` of this directory as an optional device.
  private func entry(_ name: String) -> CellDevice {
    var entry = self
    entry.isOptional = true
    entry.source += source.hasSuffix("/") ? name : "/" + name
    entry.target += target.hasSuffix("/") ? name : "/" + name
    return entry
  }

  private var tooLarge: NodeError {
    .invalid(
      field: "devices",
      message:
        "\(source) has more than \(Self.countMax) devices or \(Self.entriesMax) files; name those that are needed")
  }
}

extension stat {
  fileprivate var isDevice: Bool { [S_IFCHR, S_IFBLK].contains(st_mode & S_IFMT) }
  fileprivate var isDirectory: Bool { st_mode & S_IFMT == S_IFDIR }
}

extension MountPlan {
  /// Returns the steps that set up /dev. There is no allowlist of devices, so device files that a cell creates itself
  /// must not work. In a guest they may, since all its devices belong to its cell.
  static func devices(_ cell: CellConfiguration) -> [MountStep] {
    let forbidsNewDevices =
      cell.capabilities.contains(.mknod) && !cell.exposure.isPrivileged && cell.role != .machineWork
    return [MountStep(AI_MOUNT_DEVICES, [.create, forbidsNewDevices ? .noDevices : []], target: "/dev")]
      + cell.devices.map { device in
        let numbers = [device.permissions, device.user, device.group].map { $0.map { String($0) } ?? "-1" }
        let options = numbers + [device.isOptional || cell.exposure.isPrivileged ? "1" : "0"]
        return MountStep(
          AI_MOUNT_DEVICE, .create, source: device.source, target: device.target,
          options: options.joined(separator: " ") + (device.followsLinks ? "" : MountStep.noSymlinks))
      }
  }
}
