import Bytes
import Crypto
import Glibc
import HostPrograms
import Linux
import Model
import Net
import System

/// The process of this control plane's etcd member. It outlives the daemon, and the next daemon finds it by its command
/// line. All methods block.
final class EtcdProcess: Sendable {
  /// The size of the database at which etcd refuses writes.
  static let quotaBytes: Int64 = 2 << 30
  /// The variable in which a process carries its ``configuration``.
  private static let configurationVariable = "AETHER_CONFIGURATION="
  private static let stopMilliseconds: Int32 = 10_000

  /// A digest of everything that etcd reads only when it starts: its program, its arguments and the trusted CAs.
  let configuration: String
  private let handle: Pidfd

  private init(pid: Int32, configuration: String) throws(SystemError) {
    handle = try Pidfd(pid: pid)
    self.configuration = configuration
  }

  var isRunning: Bool {
    guard handle.waitUntilEnded(milliseconds: 0) else { return true }
    handle.reap()
    return false
  }

  /// Stops the process. A member that leads in Raft hands over to another one first.
  func stop() {
    for signal in [SIGTERM, SIGKILL] where isRunning {
      // This fails only if the process has just ended.
      try? handle.send(signal: signal)
      _ = handle.waitUntilEnded(milliseconds: Self.stopMilliseconds)
    }
    handle.reap()
  }

  // MARK: Finding

  /// Returns the process that uses the data in a folder, if there is one.
  static func find(in folder: EtcdFolder) throws(SystemError) -> EtcdProcess? {
    guard Files.exists(folder.path) else { return nil }
    for name in try Files.names(in: "/proc") {
      guard let pid = Int32(name), uses(folder, pid: pid) else { continue }
      let variable = strings(in: "/proc/\(pid)/environ").first { $0.hasPrefix(configurationVariable) } ?? ""
      let configuration = String(variable.dropFirst(configurationVariable.count))
      // The second check makes sure that the pid was not reused in between.
      if let process = try? EtcdProcess(pid: pid, configuration: configuration), uses(folder, pid: pid) {
        return process
      }
    }
    return nil
  }

  private static func uses(_ folder: EtcdFolder, pid: Int32) -> Bool {
    var status = stat()
    // Other users could imitate the command line.
    guard stat("/proc/\(pid)", &status) == 0, status.st_uid == EtcdFolder.user || status.st_uid == geteuid() else {
      return false
    }
    let words = strings(in: "/proc/\(pid)/cmdline")
    return words.contains("--data-dir=\(folder.data)") && words.contains("--peer-key-file=\(folder.identity)")
  }

  /// Returns the null-terminated strings of a file in /proc, or none if the process is gone.
  private static func strings(in path: String) -> [String] {
    ((try? Files.read(path)) ?? []).split(separator: 0).map { String(decoding: $0, as: UTF8.self) }
  }

  // MARK: Starting

  /// Returns the installed etcd and its version, or throws an error that says how to get a usable one.
  static func program() throws(APIError) -> (path: String, version: String) {
    let program = HostProgram.etcd
    guard let path = program.path else {
      throw APIError(.failedPrecondition, "etcd is not installed on this host; install the package etcd-server")
    }
    let found: ProgramVersion?
    do {
      found = try program.queryVersion(at: path)
    } catch {
      throw APIError(.failedPrecondition, error.description)
    }
    guard let version = found, program.accepts(version) else {
      throw APIError(
        .failedPrecondition,
        "\(path) has version \(found?.description ?? "unknown"); accepted: \(program.acceptedVersions)")
    }
    return (path, version.description)
  }

  /// Starts etcd without privileges.
  ///
  /// - Parameter phase: What the member does at this start.
  static func start(_ record: EtcdRecord, as phase: EtcdRecord.Phase, in folder: EtcdFolder) throws -> EtcdProcess {
    guard phase == .founding || phase == .joining || folder.hasData else {
      throw APIError(
        .failedPrecondition, "the data of etcd in \(folder.data) is missing; see docs/reference/etcd.md, Failures")
    }
    let path = try program().path
    try folder.makeDataFolder()
    let digest = try wantedConfiguration(of: record, in: folder)
    var command = [path] + arguments(of: record, in: folder)
    if let user = EtcdFolder.user {
      let identity = ["--reuid=\(user)", "--regid=\(user)", "--clear-groups"]
      command = ["setpriv"] + identity + ["--no-new-privs", "--bounding-set=-all", "--"] + command
    }
    let input = try FileDescriptor.open("/dev/null")
    let log = try folder.openLog()
    let pid = try spawn(
      command, environment: variables(of: record, as: phase) + [configurationVariable + digest],
      streams: [input.raw, log.raw, log.raw], hasOwnGroup: true)
    withExtendedLifetime(input) {}
    withExtendedLifetime(log) {}
    return try EtcdProcess(pid: pid, configuration: digest)
  }

  /// Returns the ``configuration`` of a process that would be started now.
  static func wantedConfiguration(of record: EtcdRecord, in folder: EtcdFolder) throws -> String {
    var parts = arguments(of: record, in: folder)
    parts += try Certificate.bundle(pem: Files.text(folder.trusted)).map(\.fingerprintHex).sorted()
    var status = stat()
    if let path = HostProgram.etcd.path, stat(path, &status) == 0 {
      parts.append("\(path) \(status.st_ino) \(status.st_mtim.tv_sec)")
    }
    return Hex.encode(Digest.sha256(parts.joined(separator: "\n").utf8))
  }

  private static func arguments(of record: EtcdRecord, in folder: EtcdFolder) -> [String] {
    [
      "--name=\(record.name)",
      "--data-dir=\(folder.data)",
      "--listen-client-urls=https://\(record.clientAddress)",
      "--advertise-client-urls=https://\(record.clientAddress)",
      "--cert-file=\(folder.identity)",
      "--key-file=\(folder.identity)",
      "--trusted-ca-file=\(folder.trusted)",
      "--client-cert-auth",
      "--client-cert-allowed-hostname=\(EtcdFolder.memberName)",
      "--enable-grpc-gateway=false",
      "--listen-peer-urls=https://\(record.listen)",
      "--initial-advertise-peer-urls=\(record.peerURL)",
      "--peer-cert-file=\(folder.identity)",
      "--peer-key-file=\(folder.identity)",
      "--peer-trusted-ca-file=\(folder.trusted)",
      "--peer-client-cert-auth",
      "--peer-cert-allowed-hostname=\(EtcdFolder.memberName)",
      // A host with several addresses may connect from another one than it advertises.
      "--experimental-peer-skip-client-san-verification",
      // A member that returns from a partition does not depose the leader.
      "--pre-vote",
      // etcd keeps the entries since its last snapshot in memory, by default 100,000.
      "--snapshot-count=10000",
      "--quota-backend-bytes=\(quotaBytes)",
      "--logger=zap",
      "--log-outputs=stderr",
      "--log-level=warn",
    ]
  }

  /// Returns the settings that matter for one start only, and so are not part of the ``configuration``.
  private static func variables(of record: EtcdRecord, as phase: EtcdRecord.Phase) -> [String] {
    let members = phase == .joining ? record.initialMembers : [record.name: record.peerURL]
    var variables = [
      "ETCD_INITIAL_CLUSTER=" + members.map { "\($0.key)=\($0.value)" }.sorted().joined(separator: ","),
      "ETCD_INITIAL_CLUSTER_STATE=" + (phase == .founding ? "new" : "existing"),
    ]
    // etcd derives the cluster's ID from this, so members of an earlier cluster at the same addresses are refused.
    if phase == .founding { variables.append("ETCD_INITIAL_CLUSTER_TOKEN=" + Hex.encode(SecureRandom.bytes(16))) }
    if phase == .recovering { variables.append("ETCD_FORCE_NEW_CLUSTER=true") }
    #if arch(arm64)
      // etcd 3.4 refuses to start on this processor otherwise.
      variables.append("ETCD_UNSUPPORTED_ARCH=arm64")
    #endif
    return variables
  }
}
