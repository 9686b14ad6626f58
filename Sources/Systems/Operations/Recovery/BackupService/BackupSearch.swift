import BackupFormat
import Model

/// Finds the backup of one node from which an item is restored.
struct BackupSearch: Sendable {
  private let request: FetchRequest
  private let restic: Restic
  private let snapshots: [Snapshot]

  /// - Parameter snapshots: The snapshots of the node, in the order in which they were made.
  init(_ request: FetchRequest, _ restic: Restic, _ snapshots: [Snapshot]) {
    self.request = request
    self.restic = restic
    self.snapshots = snapshots
  }

  /// Returns the requested backup if it has the item. If none is requested, it tries the latest backup, and then the
  /// last one of each earlier node that had the same name.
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

  private func hasItem(_ manifest: Manifest) -> Bool {
    switch request.item {
    case .resource(let key, _): manifest.resources.contains { $0.resource.key == key }
    case .hostPath(let path, _): manifest.hostPath(holding: path) != nil
    }
  }
}
