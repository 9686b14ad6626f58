import CLinux
import Glibc
import System

/// A device file of the node or a directory with such files, and where it appears in a cell.
public struct CellDevice: Sendable, Equatable {
  /// Of one directory.
  private static let countMax = 512
  private static let entriesMax = 8192
  /// Those of the node would take the place of the cell's own.
  private static let ownTargets = Set(
    ["null", "zero", "full", "random", "urandom", "tty", "ptmx"].map { "/dev/" + $0 })

  public var source: String
  public var target: String
  /// The mode and owners in the cell; nil: the same numbers as on the node. Not stored.
  public var permissions: UInt32?
  public var user: UInt32?
  public var group: UInt32?
  /// It was not asked for by name, so the cell does without it once it is unplugged.
  var isOptional = false
  /// False once its links were resolved and checked.
  var followsLinks = true

  public init(source: String, target: String) {
    self.source = source
    self.target = target
  }

  /// Itself, or the devices that are in its directory now. Other files would be mounted without the checks that
  /// `mounts` get.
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
        if status.isDevice, !Self.ownTargets.contains(entry.target) { found.append(entry) }
      }
    }
    guard found.count <= Self.countMax else { throw tooLarge }
    guard !found.isEmpty else { throw .invalid(field: "devices", message: "the directory \(source) has no devices") }
    return found
  }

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
  /// /dev. There is no list of allowed devices, so those that a cell makes itself must not work. The devices of a guest
  /// are its cell's own.
  static func devices(_ cell: CellConfiguration) -> [MountStep] {
    let isClosed = cell.capabilities.contains(.mknod) && !cell.exposure.isPrivileged && cell.role != .machineWork
    return [MountStep(AI_MOUNT_DEVICES, [.create, isClosed ? .noDevices : []], target: "/dev")]
      + cell.devices.map { device in
        let numbers = [device.permissions, device.user, device.group].map { $0.map { String($0) } ?? "-1" }
        let options = numbers + [device.isOptional || cell.exposure.isPrivileged ? "1" : "0"]
        return MountStep(
          AI_MOUNT_DEVICE, .create, source: device.source, target: device.target,
          options: options.joined(separator: " ") + (device.followsLinks ? "" : MountStep.noSymlinks))
      }
  }
}
