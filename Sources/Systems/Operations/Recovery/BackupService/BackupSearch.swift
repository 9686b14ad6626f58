import BackupFormat
import Model

/// Finds the backup of one node from which an item is restored.
struct BackupSearch: Sendable {
  private let request: FetchRequest
  private let restic: Restic
  /// The snapshots under the node's name. Those that are tried first come last.
  private let snapshots: [Snapshot]

  init(_ request: FetchRequest, in repository: NodeRepository) async throws {
    self.request = request
    restic = repository.restic
    let all = try await repository.snapshotsOfNode()
    // Another host with the same name may have written to the repository more recently.
    let own = request.repository.node == nil ? try repository.recordedInstallation() : nil
    snapshots = all.filter { $0.installation != own } + all.filter { $0.installation == own }
  }

  /// Returns the requested backup if it has the item. If none is requested, it tries the node's latest backup, and
  /// then the last one of each other node that had the same name.
  func backupWithItem(into folder: String) async throws -> (download: Download, isOfPredecessor: Bool)? {
    var triedInstallations: Set<String> = []
    for snapshot in snapshots.reversed() where snapshot.hasManifest && snapshot.run.id == request.run ?? snapshot.run.id
    {
      guard triedInstallations.insert(snapshot.installation).inserted else { continue }
      let download = try await Download(restic, run: nil, among: [snapshot], into: folder)
      if hasItem(download.manifest) { return (download, triedInstallations.count > 1) }
    }
    return nil
  }

  /// Returns the error for an item that ``backupWithItem(into:)`` has not found. It says where else to look.
  func errorForAbsence() async throws -> APIError {
    let download = try await Download(restic, run: request.run, among: snapshots, into: "")
    let snapshot = download.snapshot
    let text =
      "the \(snapshot.role.rawValue) backup \(snapshot.run.id) of \(snapshot.host) has no \(request.item.title)"
    guard case .hostPath(let path, _) = request.item else {
      return APIError(.notFound, text + "; see --from, --node and --of")
    }
    let below = download.manifest.hostPaths.map(\.path).filter { $0.lies(in: path) }
    if !below.isEmpty { return APIError(.notFound, "\(text), only \(below.prefix(10).joined(separator: ", "))") }
    let finished = Set(snapshots.filter(\.hasManifest).map(\.run))
    let other = snapshots.last { $0.role == .host && finished.contains($0.run) && $0.paths.contains(where: path.lies) }
    return APIError(.notFound, text + (other.map { "; try --from \($0.run.id)" } ?? ""))
  }

  /// Returns the warning for a restore from an incomplete backup, or `nil` if the backup is complete.
  ///
  /// It throws if the item's disk was not mounted during that backup, unless the user has chosen the backup.
  func checkCompleteness(of download: Download) throws(APIError) -> String? {
    let snapshot = download.snapshot
    guard snapshot.role == .incomplete else { return nil }
    let lastComplete = snapshots.last { $0.role == .complete && $0.installation == snapshot.installation }
    if request.run == nil, let disk = missingDisk(in: download.manifest) {
      let alternative = lastComplete.map { ", or the last complete one with --from \($0.run.id)" } ?? ""
      throw APIError(
        .failedPrecondition,
        "the disk at \(disk) was not mounted during the latest backup; restore that with --from \(snapshot.run.id)"
          + alternative)
    }
    let alternative = lastComplete.map { "; the last complete one is \($0.run.id)" } ?? ""
    let problem = download.manifest.problems.first ?? ""
    return "backup \(snapshot.run.id) is incomplete (\(problem.prefix(300)))" + alternative
  }

  /// Returns the mount point of a disk that would have held files of the item, if a backup lacks one.
  private func missingDisk(in manifest: Manifest) -> String? {
    guard case .hostPath(let path, _) = request.item, let realPath = manifest.hostPath(holding: path)?.realPath else {
      return nil
    }
    return manifest.missingDisks.first { realPath.lies(in: $0) || $0.lies(in: realPath) }
  }

  private func hasItem(_ manifest: Manifest) -> Bool {
    switch request.item {
    case .resource(let key, _): manifest.resources.contains { $0.resource.key == key }
    case .hostPath(let path, _): manifest.hostPath(holding: path) != nil
    }
  }
}
