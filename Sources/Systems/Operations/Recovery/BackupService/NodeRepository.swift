import Async
import BackupFormat
import Bytes
import Crypto
import Glibc
import Model
import Store
import System

/// Locks by name, which the backups and restores of one node share.
final class NamedLocks: Sendable {
  private let held = Monitor<Set<String>>([])

  func isHeld(_ name: String) -> Bool { held.value.contains(name) }

  /// Waits until none of the locks is held, and then takes all of them.
  func acquire(_ names: [String]) async throws {
    try await held.when { held -> Bool? in
      guard held.isDisjoint(with: names) else { return nil }
      held.formUnion(names)
      return true
    }
  }

  func release(_ names: [String]) { held.update { $0.subtract(names) } }
}

/// One repository, as this node uses it for one request.
struct NodeRepository: Sendable {
  /// The reasons for which work on one repository takes turns. Work on other repositories never waits for it.
  enum Purpose: String {
    /// Backups and verifications share the staging folder and the markers.
    case writing
    /// A backup must not be removed while a restore reads it.
    case pruning
  }

  /// How long the storage may take to list the snapshots, if the backup's own timeout is not shorter.
  private static let openingTimeout = Duration.seconds(300)

  let restic: Restic
  let locks: NamedLocks
  /// The host name under which restic stores the snapshots of the node that the request is about.
  let host: String
  private let request: RepositoryRequest
  private let layout: StateLayout

  /// Creates the folder for restic's cache. It throws if the repository is inside the state folder.
  init(
    _ request: RepositoryRequest, _ layout: StateLayout, _ locks: NamedLocks, report: @escaping Restic.ProgressHandler
  )
    throws
  {
    self.request = request
    self.layout = layout
    self.locks = locks
    host =
      request.node ?? layout.context.membership.node ?? (try? Files.text("/proc/sys/kernel/hostname")) ?? "localhost"
    var restic = request.restic
    try Files.makeDirectories(layout.workFolder, mode: 0o700)
    restic.cache = layout.workFolder + "/cache"
    restic.onWarning = report
    self.restic = restic
    guard let folder = restic.localFolder else { return }
    let stateFolders = Set(try (layout.folders() + ["."]).map(layout.source))
    guard !sequence(first: folder, next: ResourceName.parent).map(Files.resolved).contains(where: stateFolders.contains)
    else {
      throw APIError.invalid("spec.repository", "is in the daemon's state folder", accepted: "a folder on another disk")
    }
  }

  /// A short name for the repository, for the names of files.
  var digest: String { Hex.encode(Digest.sha256(restic.repository.utf8).prefix(8)) }
  /// The folder in which a backup collects the files that it uploads.
  var staging: String { "\(layout.workFolder)/staging-\(digest)" }

  /// Whether the repository would be lost with the state, as when its own disk is not mounted.
  var sharesDiskWithState: Bool {
    var repository = stat()
    var state = stat()
    guard let folder = restic.localFolder else { return false }
    return stat(folder, &repository) == 0 && stat(layout.state, &state) == 0 && repository.st_dev == state.st_dev
  }

  func isBusy(_ purpose: Purpose) -> Bool { locks.isHeld("\(purpose) \(digest)") }

  /// Runs `work` once no other work for that purpose uses the repository.
  func exclusively<Value>(for purpose: Purpose, _ work: () async throws -> Value) async throws -> Value {
    let name = "\(purpose) \(digest)"
    if isBusy(purpose) { restic.onWarning("waiting for another backup or restore of this repository") }
    try await locks.acquire([name])
    defer { locks.release([name]) }
    return try await work()
  }

  /// Returns all snapshots. It throws if the storage does not answer.
  func snapshots() async throws -> [Snapshot] {
    guard let snapshots = try await withTimeout(Self.openingTimeout, { try await restic.snapshots() }) else {
      throw APIError(.requestTimeout, "the repository could not be opened within \(Self.openingTimeout)")
    }
    return snapshots
  }

  /// Returns the node's snapshots. Outside a cluster, they include those from before the host was renamed.
  func snapshotsOfNode() async throws -> [Snapshot] {
    let all = try await snapshots()
    guard layout.context.membership.node == nil, request.node == nil else { return all.filter { $0.host == host } }
    let own = all.filter { $0.host == host || $0.plan == request.plan }
    return own.isEmpty && Set(all.map(\.host)).count == 1 ? all : own
  }

  /// Returns all snapshots and removes stale locks. With `creates`, a missing repository is initialised.
  func openForWriting(creates: Bool) async throws -> [Snapshot] {
    do {
      let snapshots = try await snapshots()
      // This removes only the locks of processes that have ended.
      try await restic.run(["unlock"])
      return snapshots
    } catch let error as APIError where error.cause == .neverCreated {
      guard creates else {
        throw APIError(
          .unavailable,
          "the repository has been used before, and is not created again (`restic init` does that): \(error.message)")
      }
      try await restic.run(["init"])
      return []
    }
  }

  /// Gives the repository its present password, if it still has the previous one.
  func changePassword(from previous: String) async throws {
    do {
      _ = try await snapshots()
    } catch let error as APIError where error.isWrongPassword {
      try await restic.changePassword(from: previous)
    }
  }

  /// Returns the path of a file that records a fact about the repository. These files are backed up too.
  func markerPath(_ fact: String) throws -> String { try "\(markerFolder())/\(digest)-\(fact)" }

  /// Returns the ``Snapshot/installation`` of this node, which is chosen before its first backup.
  func installation() async throws -> String {
    let folder = try markerFolder()
    let file = folder + "/installation"
    try await locks.acquire([file])
    defer { locks.release([file]) }
    if !Files.exists(file) {
      let hasOlderBackups = try Files.names(in: folder).contains { $0.contains("-used-by-") }
      let id = hasOlderBackups ? "" : StoreOptions.randomUID()
      try Files.replace(file, with: Array(id.utf8), durable: true)
    }
    return try Files.text(file)
  }

  /// Returns the ``Snapshot/installation`` of this node, or `nil` before its first backup.
  func recordedInstallation() throws -> String? {
    let file = "\(layout.state)/\(StateRestore.repositoriesFolder)/installation"
    return Files.exists(file) ? try Files.text(file) : nil
  }

  private func markerFolder() throws -> String {
    let folder = "\(layout.state)/\(StateRestore.repositoriesFolder)"
    try Files.makeDirectories(folder, mode: 0o700)
    return folder
  }
}
