import Glibc
import Model
import System

/// Finds the daemon of this machine: a Unix socket that its administrators may open.
public enum LocalDaemon {
  public static let scheme = "unix://"

  public enum Socket: Equatable {
    case open(String)
    /// The socket exists, but this account may not open it.
    case refused(String)
    case absent
  }

  /// The default paths of daemon sockets: the user's own daemon, then the machine's.
  public static var sockets: [String] {
    let system = "/run/aether/aetherd.sock"
    guard geteuid() != 0, let home else { return [system] }
    return [home + "/.local/share/aether/run/aetherd.sock", system]
  }

  public static func find(among paths: [String] = sockets) -> Socket {
    var refused: String?
    for path in paths {
      switch connect(path) {
      case 0: return .open(path)
      case EACCES, EPERM: refused = refused ?? path
      // The file does not exist, or nothing listens on it any more.
      default: continue
      }
    }
    return refused.map { .refused($0) } ?? .absent
  }

  /// - Returns: 0, or errno of connect(2).
  private static func connect(_ path: String) -> Int32 {
    do throws(SystemError) { _ = try LocalConnection(path) } catch { return error.errno }
    return 0
  }

  /// The context when none is selected.
  public static func context(_ socket: Socket = find()) throws(APIError) -> Context {
    switch socket {
    case .open(let path): return Context(name: "this machine", server: scheme + path)
    case .refused(let path): throw refusal(path)
    case .absent:
      throw APIError(
        .unavailable,
        "no daemon runs on this host, and no context is set: start aetherd, or use another one with `aether login`")
    }
  }

  /// An error that says how to get access.
  public static func refusal(_ path: String) -> APIError {
    var status = stat()
    var who = "another account"
    var remedy = ""
    if stat(path, &status) == 0 {
      who = getpwuid(status.st_uid).map { String(cString: $0.pointee.pw_name) } ?? "user \(status.st_uid)"
      if status.st_mode & S_IWGRP != 0, let group = getgrgid(status.st_gid).map({ String(cString: $0.pointee.gr_name) })
      {
        who += " and the group \(group)"
        remedy = "`sudo usermod -aG \(group) \(accountName)` and log in to the host again, or "
      } else if status.st_uid == 0 {
        remedy = "use sudo, or "
      }
    }
    return APIError(
      .forbidden,
      "\(path) can be opened only by \(who): \(remedy)log in with a token: `aether login --token FILE` (or --dev)")
  }

  /// The certificate authority of a daemon on this machine.
  public static func authority() -> String {
    let home = home ?? ""
    let candidates = ["/var/lib/aether/pki/bundle.pem", home + "/.local/share/aether/pki/bundle.pem"]
    return geteuid() == 0 ? candidates[0] : candidates.first { access($0, R_OK) == 0 } ?? candidates[1]
  }

  /// The account's home directory. systemd starts services and timers of root without `HOME`.
  static var home: String? {
    getenv("HOME").map { String(cString: $0) } ?? getpwuid(geteuid()).map { String(cString: $0.pointee.pw_dir) }
  }

  public static var accountName: String {
    getenv("USER").map { String(cString: $0) } ?? getpwuid(geteuid()).map { String(cString: $0.pointee.pw_name) } ?? ""
  }

  /// The account's name in the form that the development issuer accepts.
  public static var developmentUser: String {
    let plain = accountName.filter { $0.isASCII && ($0.isLetter || $0.isNumber) }
    return plain.isEmpty ? "user" : plain
  }
}
