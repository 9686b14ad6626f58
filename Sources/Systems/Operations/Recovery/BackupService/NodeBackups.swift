import Archive
import Async
import BackupFormat
import Bytes
import ClusterAPI
import Control
import Crypto
import Gateway
import Glibc
import JSON
import Model
import Store
import System
import TrashService

/// Carries out the leader's requests on this node's repository. Every request has the fields `restic`, `spec` and
/// `plan`, which is the uid of the Backup.
actor NodeBackups {
  private let layout: StateLayout
  private let trash: Trash?
  /// The host name under which restic stores this node's snapshots.
  private let host: String
  private let isBusy = Monitor(false)

  init(_ context: ServiceContext) {
    layout = StateLayout(context)
    trash = context.service(TrashService.self)?.trash
    host = context.membership.node ?? (try? Files.text("/proc/sys/kernel/hostname")) ?? "localhost"
  }

  /// Returns the restic client for a request, and creates the folder for its cache. It throws if the repository is
  /// inside the state folder.
  private func restic(_ request: RepositoryRequest) throws -> Restic {
    var restic = request.restic
    try Files.makeDirectories(layout.workFolder, mode: 0o700)
    restic.cache = layout.workFolder + "/cache"
    guard !Restic.isRemote(restic.repository) else { return restic }
    let stateFolders = Set(try (layout.folders() + ["."]).map(layout.source))
    guard
      !sequence(first: restic.repository, next: ResourceName.parent).contains(where: {
        stateFolders.contains(Files.resolved($0))
      })
    else {
      throw APIError.invalid("spec.repository", "is in the daemon's state folder", accepted: "a folder on another disk")
    }
    return restic
  }

  /// Runs one operation at a time. Operations share folders, and a repository cannot be read while it is pruned.
  private func exclusively(_ report: NodeCall.ProgressHandler, _ work: () async throws -> JSON) async throws -> JSON {
    if isBusy.value { report("waiting for another backup or restore") }
    try await isBusy.when { exchange(&$0, with: true) ? nil : true }
    defer { isBusy.update { $0 = false } }
    return try await work()
  }

  /// Returns this node's snapshots. Outside a cluster, they include those from before the host was renamed.
  private func ownSnapshots(_ restic: Restic, _ request: RepositoryRequest) async throws -> [Snapshot] {
    let all = try await restic.snapshots()
    guard layout.context.membership.node == nil else { return all.filter { $0.host == host } }
    let own = all.filter { $0.host == host || $0.plan == request.plan }
    return own.isEmpty && Set(all.map(\.host)).count == 1 ? all : own
  }

  /// Returns whether the repository would be lost with the state, as when its own disk is not mounted.
  private func sharesDisk(_ restic: Restic) -> Bool {
    var repository = stat()
    var state = stat()
    return stat(restic.repository, &repository) == 0 && stat(layout.state, &state) == 0
      && repository.st_dev == state.st_dev
  }

  // MARK: Backing up

  /// Makes a backup, verifies the repository and prunes old backups.
  func backUp(_ request: BackUpRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    try await exclusively(report) {
      let restic = try restic(request.repository)
      let spec = try BackupSpec(request.repository.spec)
      let plan = request.repository.plan
      guard DiskSpace(at: layout.state)?.isFull != true else {
        throw APIError(
          .failedPrecondition, "the disk of the state directory is full, and a backup needs room for its copies")
      }
      report("opening the repository")
      let usedMarker = try markerPath("used-by-" + plan, restic)
      let earlier = try await openRepository(restic, creates: request.creates && !Files.exists(usedMarker)).filter {
        $0.plan == plan && $0.host == host
      }
      if !Files.exists(usedMarker) { try Files.replace(usedMarker, with: [], durable: false) }
      let lastRun = earlier.last { $0.role == .complete }?.run
      var capture = Capture(
        layout, restic, pauseLimit: spec.pauseLimit,
        arguments: { [host] in ["--host=" + host, "--tag=" + Snapshot.tags(plan: plan, run: request.run, $0)] },
        onProgress: report)
      do {
        try await capture.run(
          parent: earlier.last { $0.run == lastRun && $0.role == .base }?.id, problems: request.problems)
      } catch {
        // Prune anyway, so that a smaller `keep` makes room for the next attempt. The first error is the one to report.
        if (error as? APIError)?.cause == .diskFull, try !Files.exists(markerPath("unverified", restic)) {
          try? await prune(earlier.filter { $0.run <= lastRun ?? "" }, plan: plan, spec, restic, report)
        }
        throw error
      }
      var problems = capture.manifest.problems
      do {
        try await verify(restic, percent: spec.verifiedPercent, report)
        // Old backups may have what this one lacks.
        if problems.isEmpty, !earlier.isEmpty { try await prune(earlier, plan: plan, spec, restic, report) }
      } catch { problems.append(error.message) }
      return [
        "problems": JSON(texts: problems),
        "warnings": JSON(
          texts: capture.manifest.warnings
            + (sharesDisk(restic) ? ["the repository is on the same disk as the state"] : [])),
        "addedBytes": .integer(capture.addedBytes),
        "pauseMilliseconds": .integer(Int64(capture.longestPause / .milliseconds(1))),
      ]
    }
  }

  /// Returns the repository's snapshots and removes stale locks. With `creates`, a missing repository is initialised.
  private func openRepository(_ restic: Restic, creates: Bool) async throws -> [Snapshot] {
    do {
      let snapshots = try await restic.snapshots()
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

  /// Removes the snapshots of the earlier runs that `spec.keep` does not retain.
  private func prune(
    _ earlier: [Snapshot], plan: String, _ spec: BackupSpec, _ restic: Restic, _ report: NodeCall.ProgressHandler
  ) async throws {
    report("removing old backups")
    let selection = ["--host=" + host, "--tag=plan=\(plan),role=complete", "--group-by=host"]
    let groups = try await restic.run(["forget", "--dry-run", "--json"] + selection + spec.retention).last.items
    let kept = Set(groups.flatMap { $0["keep"].items }.compactMap(Snapshot.init).map(\.run))
    guard !kept.isEmpty else { throw APIError(.unavailable, "restic would keep no backup; nothing is removed") }
    let old = earlier.filter { !kept.contains($0.run) }
    // Manifests go first, so that no backup is listed whose parts are gone.
    for hasManifest in [true, false] {
      let ids = old.filter { $0.hasManifest == hasManifest }.map(\.id)
      if !ids.isEmpty { try await restic.run(["forget"] + (hasManifest ? [] : ["--prune"]) + ids) }
    }
  }

  /// Checks the repository and a sample of its data. After a failure all data is read until a check passes, since
  /// another sample would most likely miss the damage.
  private func verify(_ restic: Restic, percent: Int64, _ report: NodeCall.ProgressHandler) async throws {
    report("verifying the repository")
    let unverifiedMarker = try markerPath("unverified", restic)
    let percent = Files.exists(unverifiedMarker) ? 100 : percent
    do {
      try await restic.run(
        ["check"] + (percent == 0 ? [] : [percent == 100 ? "--read-data" : "--read-data-subset=\(percent)%"]))
    } catch {
      if !Task.isCancelled { try Files.replace(unverifiedMarker, with: [], durable: true) }
      throw error
    }
    try Files.removeTree(unverifiedMarker)
  }

  /// Returns the path of an empty file that records a fact about a repository. These files are backed up too.
  private func markerPath(_ fact: String, _ restic: Restic) throws -> String {
    let folder = layout.state + "/repositories"
    try Files.makeDirectories(folder, mode: 0o700)
    return "\(folder)/\(Hex.encode(Digest.sha256(restic.repository.utf8).prefix(8)))-\(fact)"
  }

  // MARK: Reading

  /// Checks the repository, reading all of its data.
  func verify(_ request: RepositoryRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    try await exclusively(report) {
      _ = try await openRepository(restic(request), creates: false)
      try await verify(restic(request), percent: 100, report)
      return true
    }
  }

  /// Returns the id of each backup of this node, and whether it is complete.
  func list(_ request: RepositoryRequest) async throws -> JSON {
    .array(
      try await ownSnapshots(restic(request), request).filter(\.hasManifest).map {
        ["id": .string($0.run), "complete": .bool($0.role == .complete)]
      })
  }

  /// Downloads a copy of one resource into the trash, under a new uid.
  ///
  /// - Returns: The resource of the copy, with the original's name.
  func fetch(_ request: FetchRequest, _ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    let key = request.key
    guard let owner = layout.owners[key.kind], let trash else { throw APIError(.invalid, "a \(key.kind) has no data") }
    return try await exclusively(report) {
      let restic = try restic(request.repository)
      // After a crash, the next daemon erases a folder of that name.
      let work = "\(owner.trash)/\(Trash.downloadName)"
      try await Thread.attempt(name: "backup") { try Files.removeTree(work) }
      defer { try? Files.removeTree(work) }
      let download = try await Download(
        restic, run: request.run, among: ownSnapshots(restic, request.repository), into: work + "/download")
      let folders = Dictionary(download.manifest.folders.map { ($0.path, $0) }) { $1 }
      guard let held = download.manifest.resources.first(where: { $0.resource.key == key }),
        case let parts = held.files.compactMapValues({ folders[$0] }), parts.count == held.files.count
      else {
        throw APIError(
          .notFound,
          "the \(download.snapshot.role.rawValue) backup \(download.snapshot.run) of \(host) has no \(key.kind.lowercased()) \(key.name) of \(key.owner); see --from, --node and --of"
        )
      }
      try await Self.leavingRoom(on: owner.trash) {
        try await download.fetch(Array(parts.values), report)
        report("unpacking")
        try await Thread.attempt(name: "backup") {
          for (name, part) in parts { try download.assemble(part, at: "\(work)/data/\(name)") }
        }
      }
      var resource = owner.copy(of: held.resource)
      resource.metadata.uid = StoreOptions.randomUID()
      resource.metadata.createdAt = .now()
      if resource.metadata.deletedAt.take() != nil { resource.metadata.skipsTrash = false }
      var copy = resource
      copy.metadata.name = request.copyName
      try await owner.reassign(work + "/data", to: copy)
      try await Thread.attempt(name: "backup") { try FileTree.syncFileSystem(of: work) }
      try await trash.put(work + "/data", for: resource)
      return resource.json
    }
  }

  /// Runs `work`, and cancels it before it fills a disk that workloads write to.
  private static func leavingRoom(on folder: String, _ work: @escaping @Sendable () async throws -> Void) async throws {
    @Sendable func check() throws {
      guard let pressure = DiskSpace.pressure(at: folder) else { return }
      throw APIError(.failedPrecondition, "the copy does not fit on the disk (\(pressure)); make room first")
    }
    try await withThrowingTaskGroup(of: Void.self) { group in
      group.addTask(operation: work)
      group.addTask { while (try? await Task.sleep(for: .milliseconds(50))) != nil { try check() } }
      defer { group.cancelAll() }
      let result = await group.nextResult()
      try check()
      try result?.get()
    }
  }
}
