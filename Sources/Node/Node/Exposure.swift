import CLinux
import Linux

/// What a cell sees of the node and its kernel, where that is not as usual.
public struct Exposure: Sendable, Equatable {
  /// How a bind mount relates to the mounts below its source (mount_namespaces(7)).
  public struct Bind: Sendable, Equatable {
    public enum Propagation: String, Sendable { case none, fromNode, both }

    public var propagation: Propagation
    /// Whether read-only applies to them as well.
    public var isReadOnlyBelow: Bool

    public init(propagation: Propagation, isReadOnlyBelow: Bool) {
      self.propagation = propagation
      self.isReadOnlyBelow = isReadOnlyBelow
    }
  }

  /// Nothing in /proc and /sys is masked or read-only, and devices work in /dev and in bind mounts.
  public var isPrivileged = false
  /// Paths that are masked, and that are read-only, instead of the usual ones in /proc and /sys.
  public var masked: [String]?
  public var readOnly: [String]?
  /// Whether a read-only root gets an empty /run and /tmp in memory.
  public var hasScratch = true
  /// Whether an image gets the files that Docker adds: /.dockerenv, /etc/mtab and /dev/mqueue.
  public var hasEngineFiles = false
  /// By target.
  public var binds: [String: Bind] = [:]

  public init() {}

  /// The propagation of the mounts that have one, by target.
  var propagatingBinds: [String: Bind.Propagation] { binds.mapValues(\.propagation).filter { $0.value != .none } }

  /// - Parameter steps: a mount, and the masks in it.
  func adjust(_ steps: [MountStep]) -> [MountStep] {
    guard var mount = steps.first, mount.operation == AI_MOUNT_BIND else { return steps }
    if isPrivileged { mount.attributes.subtract([.noDevices, .noSetUser]) }
    guard let bind = binds[mount.target] else { return [mount] + steps.dropFirst() }
    let options = [
      (bind.propagation == .fromNode, AI_BIND_FOLLOWS), (bind.propagation == .both, AI_BIND_SHARES),
      (!bind.isReadOnlyBelow, AI_BIND_TOP_ONLY),
    ]
    mount.options = options.filter(\.0).map(\.1).joined(separator: ",")
    // Masks would appear on the node as well.
    return bind.propagation == .both ? [mount] : [mount] + steps.dropFirst()
  }
}

/// Names of kernel settings, as sysctl(8) reads them.
enum Sysctl {
  /// Below /proc/sys. In a name that begins with dots, a slash stands for the dot in the name of an interface.
  static func path(_ name: String) -> String {
    guard name.first(where: { $0 == "." || $0 == "/" }) == "." else { return name }
    return String(name.map { $0 == "." ? "/" : $0 == "/" ? "." : $0 })
  }

  /// The namespace that has a value of its own; nil: there is one for the whole node.
  static func namespace(of name: String) -> Namespaces? {
    let path = path(name)
    let parts = path.split(separator: "/", omittingEmptySubsequences: false)
    guard path.utf8.count < 256, !path.utf8.contains(0), !parts.contains(where: { $0.isEmpty || $0.first == "." })
    else { return nil }
    let ipc = ["msgmax", "msgmnb", "msgmni", "sem", "shmall", "shmmax", "shmmni", "shm_rmid_forced"]
    if path.hasPrefix("fs/mqueue/") || ipc.contains(where: { path == "kernel/" + $0 }) { return .ipc }
    return path.hasPrefix("net/") ? .network : path == "kernel/domainname" ? .uts : nil
  }
}

extension CellConfiguration {
  func validateExposure() throws(NodeError) {
    if sysctls.count > Int(AI_SYSCTLS_MAX) { throw .invalid(field: "sysctls", message: "at most \(AI_SYSCTLS_MAX)") }
    for (name, value) in sysctls {
      let field = "sysctls.\(name.prefix(100))"
      guard let namespace = Sysctl.namespace(of: name) else {
        throw .invalid(
          field: field,
          message: "would change the whole node; accepted: net.*, fs.mqueue.*, kernel.msg*, kernel.sem, "
            + "kernel.shm* and kernel.domainname")
      }
      // The network of a guest is that of its only cell.
      guard namespaces.subtracting(podNamespaces).contains(namespace) || role == .machineWork else {
        throw .invalid(field: field, message: "belongs to a namespace that is shared with the node or the pod")
      }
      guard (1...1024).contains(value.utf8.count), !value.utf8.contains(0) else {
        throw .invalid(field: field, message: "expected 1 to 1024 bytes without NUL")
      }
    }
    if !devices.isEmpty, !namespaces.contains(.mount) || root.isShared {
      throw .invalid(field: "devices", message: "the cell has the node's /dev")
    }
    let paths = [
      ("devices", devices.flatMap { [$0.source, $0.target] }), ("mounts.target", provided.map(\.target)),
      ("maskedPaths", exposure.masked ?? []), ("readOnlyPaths", exposure.readOnly ?? []),
      ("groupParent", groupParent.map { ["/" + $0] } ?? []),
    ]
    for (field, paths) in paths { for path in paths { try validatePath(path, field: field) } }
  }
}
