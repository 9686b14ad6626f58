import JSON
import Logging
import Model
import OperationsSchema
import Store
import System

/// Reports that etcd does not answer, to the alerts that watch it.
///
/// Without etcd there is no leader and no status can be written, so every control plane runs this for itself. It reads
/// alerts and secrets from the store's cache. What it has sent is kept in files, because a leader restarts when it
/// loses etcd.
actor QuorumWatcher {
  private static let interval = Duration.seconds(1)

  /// An alert that has yet to be told the end of an outage.
  private struct Report {
    var notifier: Notifier
    var task: Task<Void, Never>
  }

  private let node: String
  private let folder: String
  private let environment: AlertEnvironment
  private let logger = Logger("alerts")
  /// The reports by the uids of their alerts, which are also the names of their files.
  private var reports: [String: Report] = [:]

  init(node: String, folder: String, _ environment: AlertEnvironment) {
    self.node = node
    self.folder = folder
    self.environment = environment
  }

  /// Runs until the task is cancelled. It returns at once if the store is not in etcd.
  func run() async {
    guard let etcd = environment.store.shared else { return }
    var unfinished = Set((try? Files.names(in: folder)) ?? [])
    repeat {
      let isDown = etcd.isDown
      guard isDown || !reports.isEmpty || !unfinished.isEmpty else { continue }
      do {
        try await update(isDown: isDown, unfinished: unfinished)
        unfinished = []
      } catch {
        logger.error("cannot read the alerts to report on etcd", ["error": .init(error)])
      }
    } while (try? await Task.sleep(for: Self.interval)) != nil
    for report in reports.values { report.task.cancel() }
    for report in reports.values { await report.task.value }
  }

  /// Tells each alert how etcd is, and ends the reports that have nothing left to send.
  ///
  /// - Parameter unfinished: The reports that an earlier daemon has left.
  private func update(isDown: Bool, unfinished: Set<String>) async throws {
    var ended = unfinished.union(reports.keys)
    for alert in try await environment.store.all(kind: V1.Alert.kind) where !alert.isDeleting {
      let uid = alert.metadata.uid
      guard isDown || ended.contains(uid), var spec = try? AlertSpec(alert.spec), !spec.isStopped else { continue }
      // Only the leader sends heartbeats, so that a monitor notices when there is none.
      spec.heartbeat = nil
      let privilege = Privilege(of: alert.metadata.owner, environment.access)
      let scope = WatchScope(owner: alert.metadata.owner, requestedOwners: spec.owners, privilege: privilege)
      guard Symptoms(spec, scope: scope).watchesQuorum else { continue }
      let status = reports[uid] == nil ? savedStatus(of: uid) : [:]
      let notifier = (reports[uid] ?? startReport(for: alert)).notifier
      await notifier.load(spec, generation: alert.metadata.generation, status: status, privilege: privilege) {
        [node] symptoms, now in symptoms.observeQuorum(isLost: isDown, from: node, at: now)
      }
      if await notifier.core?.isIdle == true { ended.insert(uid) } else { ended.remove(uid) }
    }
    for uid in ended { await endReport(uid) }
  }

  private func startReport(for alert: Resource) -> Report {
    let path = path(of: alert.metadata.uid)
    let notifier = Notifier(alert.key, environment) { [folder] status in
      try Files.makeDirectories(folder, mode: 0o700)
      try Files.replace(path, with: status.bytes(), mode: 0o600, durable: false)
    }
    let report = Report(notifier: notifier, task: Task { await notifier.run() })
    reports[alert.metadata.uid] = report
    return report
  }

  private func endReport(_ uid: String) async {
    if let report = reports.removeValue(forKey: uid) {
      report.task.cancel()
      await report.task.value
    }
    // A file that stays is read again by the next daemon, which then finds nothing to send.
    try? Files.removeTree(path(of: uid))
  }

  /// Returns the status that an earlier daemon has saved. Without one, a notice may be sent a second time.
  private func savedStatus(of uid: String) -> JSON { (try? JSON.parse(Files.read(path(of: uid)))) ?? [:] }

  private func path(of uid: String) -> String { "\(folder)/\(uid)" }
}
