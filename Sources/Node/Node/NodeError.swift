import System
import CLinux
import Glibc
import Linux

/// Why a node command failed. A failed command leaves nothing behind.
public enum NodeError: Error, Sendable, Equatable {
  /// A field of the configuration is invalid; `message` says what is accepted.
  case invalid(field: String, message: String)
  case cellExists(String)
  case noSuchCell(String)
  case processExists(String)
  case noSuchProcess(String)
  /// The process is not running, which the command requires.
  case notRunning(String)
  case stillRunning(String)
  /// The cell is paused; nothing can run in it before it is resumed.
  case paused(String)
  /// Requires something that this machine or user lacks.
  case unavailable(feature: String, reason: String)
  /// A system call failed, with its `errno` and the object it was applied to.
  case failed(step: String, subject: String, errno: Int32)
  /// The supervisor violated the protocol or did not answer.
  case supervisor(String)
  /// Another daemon uses the same state directory.
  case inUse(String)
  /// A file or directory cannot be read, and running cells cannot be adopted without it.
  case unreadable(path: String, reason: String)

  /// A stable error code for logs and APIs.
  public var code: String {
    switch self {
    case .invalid: "invalid"
    case .cellExists, .processExists: "exists"
    case .noSuchCell, .noSuchProcess: "notFound"
    case .notRunning, .stillRunning, .paused: "wrongState"
    case .unavailable: "unavailable"
    case .failed: "failed"
    case .supervisor: "supervisor"
    case .inUse: "inUse"
    case .unreadable: "unreadable"
    }
  }

  public init(_ error: any Error, step: String) {
    switch error {
    case let error as NodeError: self = error
    case let error as SystemError: self = .failed(step: error.call, subject: error.subject, errno: error.errno)
    case let error as CgroupLimitError: self = .init(error)
    default: self = .supervisor("\(step): \(error)")
    }
  }

  init(_ error: CgroupLimitError) {
    switch error {
    case .noController(let limit, _), .onlyUnified(let limit):
      self = .unavailable(feature: "limits.\(limit)", reason: error.description)
    case .outOfRange(let limit, let accepted):
      self = .invalid(field: "limits.\(limit)", message: "expected \(accepted)")
    }
  }
}

extension NodeError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .invalid(let field, let message): "\(field): \(message)"
    case .cellExists(let id): "cell \(id) already exists"
    case .noSuchCell(let id): "cell \(id) does not exist"
    case .processExists(let id): "process \(id) already exists"
    case .noSuchProcess(let id): "process \(id) does not exist"
    case .notRunning(let id): "\(id) is not running"
    case .stillRunning(let id): "\(id) is still running"
    case .paused: "the cell is paused; resume it first (spec.paused: false)"
    case .unavailable(let feature, let reason): "\(feature) is not available: \(reason)"
    case .failed("mount", let subject, EISDIR):
      "mount \(subject): Is a directory; a file can be mounted only on a file"
    case .failed("mount", let subject, ENOTDIR):
      "mount \(subject): Not a directory; a directory cannot be mounted on a file, and nothing below one"
    case .failed("mount", let subject, EROFS):
      "mount \(subject): Read-only file system; create the mount point in the read-only directory that contains it"
    case .failed(let step, let subject, let errno):
      subject.isEmpty
        ? "\(step): \(SystemError.message(errno: errno))" : "\(step) \(subject): \(SystemError.message(errno: errno))"
    case .supervisor(let message): "supervisor: \(message)"
    case .inUse(let path): "\(path) is in use by another daemon"
    case .unreadable(let path, let reason):
      "cannot read \(path): \(reason). The cells keep running. Repair it and start the daemon again, or delete it to "
        + "have what it describes killed, and restarted if its restart policy says so"
    }
  }
}

extension NodeError {
  /// Converts a failure reported by a supervisor.
  init(step: UInt32, subject: String, errno: Int32, role: CellConfiguration.Role) {
    guard step == AI_STEP_OWNERS.rawValue else {
      self = .failed(step: stepName(step), subject: subject, errno: errno)
      return
    }
    let alternative =
      switch role {
      case .declared: ", or set namespaces.user: false for a cell (--userns host)"
      case .jail: ", or set keepOwners: false for a mount with a source"
      default: ""
      }
    self = .unavailable(
      feature: "\(subject) with mapped owners",
      reason:
        "its file system does not support idmapped mounts (\(SystemError.message(errno: errno))); "
        + "use ext4, XFS or Btrfs, or give a volume a size\(alternative)")
  }
}

/// The name of the supervisor's step (`enum ai_step`).
func stepName(_ step: UInt32) -> String {
  let names = [
    "", "protocol", "join control group", "make namespaces", "map users", "make cgroup namespace",
    "raise loopback interface", "make mounts private", "mount root file system", "mount", "change root",
    "set hostname", "limit capabilities", "listen", "exists", "find process", "start process", "open terminal",
    "open pipe", "set resource limit", "become user", "apply seccomp filter", "enter directory", "execute",
    "send signal", "open socket", "allocate memory", "keep owners", "set sysctl",
  ]
  return Int(step) < names.count ? names[Int(step)] : "step \(step)"
}
