import Arguments
import CLinux
import Gateway
import Glibc
import HostPrograms
import JSON
import Linux
import Net
import System

/// The `aetherd doctor` command, which checks that the host has what the daemon and its systems need.
struct Doctor {
  static let command = Command(
    "doctor", "Check this host, and print the command that fixes each problem",
    discussion: """
      Checks the kernel, cgroups, firewall, the rules for nftables, AppArmor, the programs that Aether
      calls, disk, clock and ports. It changes nothing and needs no running daemon. Exits with status 1
      if a check fails; warnings do not count.
      """,
    options: [.value("output", "o", "FORMAT", "Output format", default: "text", choices: ["text", "json"])]
  ) { arguments in
    let watchdog = ProgramWatchdog()
    try watchdog.start()
    var results = Doctor(configuration: try Configuration(arguments)).diagnoses
    results += watchdog.diagnoses
    printOut(arguments.value("output") == "json" ? JSON.array(results.map(\.json)).text() : Doctor.text(results))
    return results.contains { if case .failed = $0.verdict { true } else { false } } ? 1 : 0
  }

  /// The earliest plausible time, in Unix seconds: 2026-12-01, which is before the release of this version.
  private static let earliestSeconds: Int64 = 1_796_083_200
  private static let freeBytesMin: UInt64 = 512 << 20
  private static let freeBytesAdvised: UInt64 = 5 << 30

  let configuration: Configuration

  private var diagnoses: [Diagnosis] {
    let folders = ServiceFolders(state: configuration.paths.state, runtime: configuration.paths.runtime)
    let systemChecks = configuration.services.flatMap { $0.diagnoses + $0.diagnoses(of: folders) }
    return systemChecks + versionChecks + [diskCheck] + folderChecks + [clockCheck] + portChecks
  }

  private static func text(_ results: [Diagnosis]) -> String {
    func padded(_ text: String, _ width: Int) -> String { text + String(repeating: " ", count: width - text.count) }
    var lines: [String] = []
    for diagnosis in results {
      lines.append(padded(diagnosis.status, 9) + padded(diagnosis.subject, 12) + diagnosis.message)
      if let fix = diagnosis.fix { lines.append(padded("", 21) + "fix: " + fix) }
    }
    if results.contains(where: { $0.fix != nil }) { lines.append("\nRun the fixes as root, then check again.") }
    return lines.joined(separator: "\n")
  }

  /// Returns the path quoted for a shell, if it needs that.
  private static func quoted(_ path: String) -> String {
    let isPlain = path.allSatisfy { $0.isLetter || $0.isNumber || "/._-".contains($0) }
    return isPlain ? path : "'" + path.replacing("'", with: #"'\''"#) + "'"
  }

  /// The checks of the installed programs' versions. A missing program is reported by the systems that need it.
  private var versionChecks: [Diagnosis] {
    var problems: [Diagnosis] = []
    var others: [String] = []
    for program in HostProgram.all {
      guard let path = program.path else { continue }
      let version: ProgramVersion?
      do { version = try program.queryVersion(at: path) } catch {
        let message = "\(program.purpose) need \(program.name), but \(error)"
        problems.append(Diagnosis("versions", message, .warning(fix: program.repairCommand(on: .current))))
        continue
      }
      guard let version else {
        others.append("\(program.name) (unknown version)")
        continue
      }
      if program.accepts(version) {
        others.append("\(program.name) \(version)")
        continue
      }
      let message =
        "\(path) has version \(version), but \(program.purpose) need \(program.acceptedVersions): \(program.reason)"
      problems.append(Diagnosis("versions", message, .warning(fix: program.upgradeCommand(on: .current))))
    }
    return problems + (others.isEmpty ? [] : [Diagnosis("versions", others.joined(separator: ", "))])
  }

  /// The state folder, or its nearest existing parent if the daemon has not created it yet.
  private var existingFolder: String {
    var folder = configuration.paths.state
    while access(folder, F_OK) != 0, folder != "/" {
      folder = "/" + folder.split(separator: "/").dropLast().joined(separator: "/")
    }
    return folder
  }

  /// The first problem with the location of the runtime folder or the state folder, if there is one.
  private var folderChecks: [Diagnosis] {
    let state = configuration.paths.state
    let elsewhere = "aetherd run --root /srv/aether"
    if let problem = ControlSocket.problem(in: configuration.paths.runtime) {
      return [Diagnosis("folder", problem, .failed(fix: elsewhere))]
    }
    if state.contains(",") {
      return [Diagnosis("folder", "images cannot run from \(state), which has a comma", .warning(fix: elsewhere))]
    }
    let isOverlay = #"[ "$(stat -f -c %T "$0")" = overlayfs ]"#
    guard (try? runProgram(["sh", "-c", isOverlay, existingFolder])) == 0 else { return [] }
    let fix = "mount --mkdir --bind FOLDER-ON-A-DISK \(Self.quoted(state))  # for a container: a volume there"
    return [Diagnosis("folder", "images cannot run from \(state), which is on overlayfs", .warning(fix: fix))]
  }

  /// The check that the state folder's file system is writable, and has free inodes and space.
  private var diskCheck: Diagnosis {
    let folder = existingFolder
    var disk = statvfs()
    statvfs(folder, &disk)
    let path = Self.quoted(folder)
    if disk.f_flag & UInt(ST_RDONLY) != 0 {
      let fix = "mount -o remount,rw \"$(findmnt -no TARGET -T \(path))\""
      return Diagnosis("disk", "\(folder) is on a read-only file system", .failed(fix: fix))
    }
    if disk.f_files > 0, disk.f_favail < 1000 {
      let fix = "aether image prune; du --inodes -xd 2 \(path) | sort -n | tail"
      return Diagnosis("disk", "\(folder) has room for only \(disk.f_favail) more files", .failed(fix: fix))
    }
    let free = UInt64(disk.f_bavail) * UInt64(disk.f_frsize)
    let message =
      "\(folder) has " + (free < Self.freeBytesAdvised ? "only \(free >> 20) MiB" : "\(free >> 30) GiB") + " free"
    let fix = "aether image prune; du -xhd 2 \(path) | sort -h | tail"
    if free < Self.freeBytesMin { return Diagnosis("disk", message, .failed(fix: fix)) }
    return Diagnosis("disk", message, free < Self.freeBytesAdvised ? .warning(fix: fix) : .ok)
  }

  private var clockCheck: Diagnosis {
    let fix = "timedatectl set-ntp true || { \(Distribution.current.install(["chrony"])); }"
    if SystemClock.wall / 1_000_000_000 < Self.earliestSeconds {
      return Diagnosis("clock", "the date is in the past, so certificates and tokens are refused", .failed(fix: fix))
    }
    if clinux_clock_is_synchronized() == 1 { return Diagnosis("clock", "synchronized") }
    return Diagnosis("clock", "not synchronized; schedules, tokens and certificates depend on it", .warning(fix: fix))
  }

  private var portChecks: [Diagnosis] {
    let listeners = configuration.listeners
    let daemon = ControlSocket.daemon(in: configuration.paths.runtime)
    let problems = listeners.indices.compactMap { index in
      conflict(of: listeners[index], daemon: daemon)
        ?? configurationProblem(in: listeners[index], after: listeners[..<index])
    }
    guard problems.isEmpty else { return problems }
    let numbers = listeners.map { "\($0.address.port)" }.joined(separator: ", ")
    return [Diagnosis("ports", "\(numbers): free" + (daemon == .none ? "" : ", or in use by the daemon"))]
  }

  /// Returns a failure if a listener has the same address as an earlier one, or if its address cannot be bound.
  private func configurationProblem(in listener: ServiceListener, after earlier: ArraySlice<ServiceListener>)
    -> Diagnosis?
  {
    let fix = "editor \(Self.quoted(configuration.paths.configuration))"
    if let other = earlier.first(where: { $0.address == listener.address && $0.isUDP == listener.isUDP }) {
      return Diagnosis(
        "ports", "`\(other.field)` and `\(listener.field)` are both \(listener.address)", .failed(fix: fix))
    }
    // Ports that are in use have already been checked. Only the address and the permission are tested here.
    let isPrivileged = listener.address.port < 1024 && geteuid() != 0 && !listener.isUDP
    guard let problem = Listener.problem(binding: isPrivileged ? listener.address : listener.address.with(port: 0))
    else {
      return nil
    }
    return Diagnosis("ports", "`\(listener.field)` is \(listener.address): \(problem)", .failed(fix: fix))
  }

  /// Returns a failure if a program other than the daemon or its route proxy listens at the listener's address.
  private func conflict(of listener: ServiceListener, daemon: ControlSocket.Daemon) -> Diagnosis? {
    let wanted = listener.address.bytes
    let other = ListeningSocket.all(isUDP: listener.isUDP).first { socket in
      guard socket.port == listener.address.port else { return false }
      let (shorter, longer) = socket.address.count <= wanted.count ? (socket.address, wanted) : (wanted, socket.address)
      // The wildcard of IPv6 includes IPv4.
      return shorter == longer || longer.allSatisfy { $0 == 0 }
        || (shorter.count == longer.count && shorter.allSatisfy { $0 == 0 })
    }
    guard let other else { return nil }
    let holder = other.holder
    if let holder, daemon == .running(pid: holder.pid) { return nil }
    if holder?.name == "aether-routes", listener.field.hasPrefix("routes.") { return nil }
    // Without root the holder is unknown, and may well be the daemon.
    if holder == nil, daemon != .none, geteuid() != 0 { return nil }
    let name = holder.map { "\($0.name) (pid \($0.pid))" } ?? "another program"
    let message =
      "\(listener.address) is in use by \(name); stop it, or change `\(listener.field)` in \(configuration.paths.configuration)"
    let fix = holder.map(Self.stopCommand) ?? "ss -lnp 'sport = :\(listener.address.port)'"
    return Diagnosis("ports", message, .failed(fix: fix))
  }

  /// Returns the command that stops a process, through its systemd unit if it has one.
  private static func stopCommand(_ holder: (pid: Int32, name: String)) -> String {
    let groups = ((try? Files.text("/proc/\(holder.pid)/cgroup")) ?? "").split(separator: "\n")
    let path = groups.first { $0.hasPrefix("0::/system.slice/") }?.split(separator: "/")
    guard let unit = path?.last, unit.hasSuffix(".service") else { return "kill \(holder.pid)" }
    return "systemctl stop \(quoted(String(unit)))"
  }
}

extension SocketAddress {
  /// The IP address in network byte order.
  fileprivate var bytes: [UInt8] {
    switch self {
    case .ipv4(let address, _): withUnsafeBytes(of: address.bigEndian) { Array($0) }
    case .ipv6(let high, let low, _, _): [high.bigEndian, low.bigEndian].withUnsafeBytes { Array($0) }
    default: []
    }
  }
}
