import ClusterAPI
import Crypto
import Glibc
import Identity
import JSON
import Model
import Net
import System

/// The files of this control plane's etcd member. Only `data` can be changed by etcd itself. All methods block.
struct EtcdFolder: Sendable {
  /// The DNS name that members require in each other's certificates. Workers have the same CA, but never get this name.
  static let memberName = "etcd.nodes.aether"
  private static let logBytesMax = 4 << 20
  /// What etcd logs before it exits, once it has learned that it is no longer a member.
  private static let removalMessage = "the member has been permanently removed from the cluster"

  /// The user and group ID of etcd, or `nil` if the daemon is not root and so cannot choose one.
  ///
  /// Confined children have this ID plus their pid, so no other process has it. In particular, the service of the
  /// distribution's package cannot read the member's key.
  static var user: UInt32? { geteuid() == 0 ? 0x7700_0000 : nil }

  private let state: String

  init(state: String) { self.state = Files.resolved(state) }

  var path: String { state + "/etcd" }
  var data: String { path + "/data" }
  /// The key and the certificate, which the member and its daemon both use.
  var identity: String { path + "/member.pem" }
  /// The certificates of the trusted CAs, starting with the one that has issued ``identity``.
  var trusted: String { path + "/trusted.pem" }
  var log: String { path + "/etcd.log" }
  private var previousLog: String { log + ".1" }

  var hasData: Bool { Files.isDirectory(data + "/member/wal") }

  /// Throws if the user of etcd could not reach this folder.
  func requireAccessible() throws(APIError) {
    guard Self.user != nil else { return }
    var parent = ""
    for component in state.split(separator: "/") {
      parent += "/\(component)"
      var status = stat()
      guard stat(parent, &status) == 0, status.st_mode & 0o001 == 0 else { continue }
      throw APIError(
        .failedPrecondition, "etcd runs without privileges, and cannot enter \(parent); run `chmod o+x \(parent)`")
    }
  }

  // MARK: Credentials

  /// Issues a new key and certificate, unless the present ones are from the same CAs and for the same address.
  func updateCredentials(of record: EtcdRecord, from authority: LinkAuthority) throws {
    var names: [SubjectAltName] = [.dns(Self.memberName), .ip([127, 0, 0, 1])]
    if let host = NodeNames.hostAndPort(record.address)?.host, let name = ServerNames.name(host), !names.contains(name)
    {
      names.append(name)
    }
    // Files that cannot be read are replaced.
    let presentNames = (try? Certificate(pem: Files.text(identity)))?.altNames ?? []
    let presentTrust = (try? Certificate.bundle(pem: Files.text(trusted))) ?? []
    if presentTrust == authority.trusted, names.allSatisfy(presentNames.contains) { return }

    try makeFolder(path, mode: 0o711)
    let key = try PrivateKey.generate(.p256)
    let temporary = identity + ".new"
    try key.store(temporary, with: try authority.issueForEtcd(key.publicKey, names: names))
    try giveToEtcd(temporary)
    guard Glibc.rename(temporary, identity) == 0 else { throw SystemError("rename", identity, errno: errno) }
    try ProtectedFile.write(Array(authority.bundle.utf8), to: trusted, mode: 0o644)
  }

  // MARK: Data

  func makeDataFolder() throws(SystemError) {
    try makeFolder(data, mode: 0o700)
    try giveToEtcd(data)
  }

  /// Moves the data to `replaced`, in place of what was there, and forgets the log that belongs to it.
  func setDataAside() throws(SystemError) {
    try Files.move(data, over: path + "/replaced")
    try Files.move(log, over: previousLog)
  }

  private func makeFolder(_ folder: String, mode: UInt32) throws(SystemError) {
    try Files.makeDirectories(folder, mode: mode)
    // The umask must not keep etcd out.
    guard chmod(folder, mode) == 0 else { throw SystemError("chmod", folder, errno: errno) }
  }

  private func giveToEtcd(_ file: String) throws(SystemError) {
    guard let user = Self.user else { return }
    guard lchown(file, user, user) == 0 else { throw SystemError("chown", file, errno: errno) }
  }

  // MARK: Log

  /// Opens an empty log for a new process, and keeps that of the previous one.
  func openLog() throws(SystemError) -> FileDescriptor {
    try Files.move(log, over: previousLog)
    return try FileDescriptor.open(log, O_WRONLY | O_CREAT | O_APPEND, mode: 0o600)
  }

  /// Empties the log if it has grown too large, and keeps its end as the previous log.
  func trimLog() throws(SystemError) {
    var status = stat()
    guard stat(log, &status) == 0, status.st_size > Self.logBytesMax else { return }
    try Files.replace(previousLog, with: try endOfLog(), mode: 0o600, durable: false)
    guard truncate(log, 0) == 0 else { throw SystemError("truncate", log, errno: errno) }
  }

  /// Whether the last process has ended because its member was removed from the cluster.
  var wasRemoved: Bool { lastEntries.contains { $0["error"]?.stringValue == Self.removalMessage } }

  /// The last entry of the log, which usually says why etcd has ended.
  var lastProblem: String {
    guard let entry = lastEntries.last else { return "see \(log)" }
    let parts = [entry["msg"]?.stringValue, entry["error"]?.stringValue].compactMap { $0 }
    return "\(parts.joined(separator: ": ").prefix(300)); see \(log)"
  }

  /// The last entries of the log. Lines that are not JSON, such as those of a panic, are left out.
  private var lastEntries: [JSON] {
    let lines = ((try? endOfLog()) ?? []).split(separator: UInt8(ascii: "\n"))
    return lines.suffix(1000).compactMap { try? JSON.parse(Array($0)) }
  }

  private func endOfLog() throws(SystemError) -> [UInt8] {
    let file = try FileDescriptor.open(log)
    let size = lseek(file.raw, 0, SEEK_END)
    lseek(file.raw, max(0, size - off_t(Self.logBytesMax)), SEEK_SET)
    return try file.readAll(limit: Self.logBytesMax)
  }
}
