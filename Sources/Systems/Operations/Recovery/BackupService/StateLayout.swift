import Archive
import BackupFormat
import ClusterAPI
import Control
import Gateway
import Glibc
import Model
import Node
import Store
import System

/// Describes the contents of the state folder and who writes to them. A "path" is relative to that folder, and a
/// "source" is absolute.
struct StateLayout: Sendable {
  /// A set of folders that must be copied at the same moment.
  struct Group: Sendable {
    var title: String
    var folders: [String] = []
    var hostRoots: [HostRoot] = []
    /// Whether the folders hold the daemon's own files, which belong to no resource.
    var belongsToDaemon = false
  }

  let context: ServiceContext
  let owners: [String: any DataOwner]
  private let participants: [any BackupParticipant]
  private let node: NodeRuntime?

  init(_ context: ServiceContext) {
    self.context = context
    owners = context.dataOwners
    participants = context.services.compactMap { $0 as? any BackupParticipant }
    node = context.service((any NodeProvider).self)?.node
  }

  var state: String { context.folders.state }
  /// The folder for restic's cache and for staged files.
  var workFolder: String { state + "/backup-work" }

  /// Returns the absolute path, with links resolved, for a path in the state folder.
  func source(_ path: String) -> String { Files.resolved("\(state)/\(path)") }

  /// Returns the entries of the state folder that are backed up as plain files or folders.
  private func names() throws -> [String] {
    // The backup has a consistent copy of the store in place of its files and those of etcd.
    let excluded = ["store", "store-cache", "etcd", "trash", "backup-work"] + participants.compactMap(\.database)
    return try Files.names(in: state).filter { !StateRestore.isTransient($0) && !excluded.contains($0) }.sorted()
  }

  /// Returns the daemon's own folders without symbolic links, including those on other disks.
  func ownFolders() throws -> [String] {
    try (folders() + ["."]).map(source) + [Files.resolved(context.folders.runtime)]
  }

  /// Returns the folders directly in the state folder. They may be links to other disks.
  func folders() throws -> [String] { try names().filter { Files.isDirectory(source($0)) } }

  /// Returns the paths in a folder that are not backed up: the trash and scratch files.
  func skipped(in path: String) async throws -> Set<TreePath> {
    let folder = "\(state)/\(path)"
    var paths = owners.values.map(\.trash).filter(Files.exists)
    for participant in participants { paths += try await participant.scratchFiles(in: folder) }
    return paths.below(folder)
  }

  /// Copies the files directly in the state folder, the databases of services, and the configuration.
  func copyFiles(to staging: String) async throws {
    try Files.makeDirectories(staging + "/files", mode: 0o700)
    for participant in participants {
      if let name = participant.database { try await participant.checkpoint(to: "\(staging)/files/\(name)") }
    }
    try await Thread.attempt(name: "backup") {
      var copies = try names().filter { !$0.hasSuffix(".new") }.map { (source: "\(state)/\($0)", name: "files/\($0)") }
      if let file = context.configurationFile, Files.exists(file) { copies.append((file, "aetherd.yaml")) }
      if let folder = context.configurationFile.flatMap({ StateRestore(state: state).folder(ofConfiguration: $0) }),
        Files.exists(folder)
      {
        try SystemProgram.run(["cp", "-aT", folder + "/.", staging + "/configuration"], input: .open("/dev/null"))
      }
      for (source, name) in copies {
        var status = stat()
        // A link to a disk that is not mounted fails the backup.
        guard stat(source, &status) != 0 || status.st_mode & S_IFMT == S_IFREG else { continue }
        try SystemProgram.run(["cp", "-pLT", source, "\(staging)/\(name)"], input: .open("/dev/null"))
      }
    }
  }

  /// Returns the resources that have data on this node, and the titles of those whose data is missing.
  func resources() async throws -> (held: [Manifest.HeldResource], missing: [String]) {
    var held: [Manifest.HeldResource] = []
    var missing: [String] = []
    for (kind, owner) in owners.sorted(by: { $0.key < $1.key }) {
      // Resources that are being deleted are included, since a volume stays in use until its cells have ended.
      for var resource in try await context.store.all(kind: kind)
      where context.membership.hosts(resource) && !context.membership.wouldRepresent(resource) {
        let files = try? await owner.files(of: resource).filter { Files.exists($0.value) }
        let hadData = resource.status[DataLocation.statusField] != nil && DataLocation.isHere(resource)
        if files == nil || files == [:] && hadData, try await context.store.find(resource.key)?.isDeleting == false {
          missing.append(resource.title)
        }
        guard let paths = files?.mapValues({ String($0.dropFirst(state.count + 1)) }), !paths.isEmpty else { continue }
        let folders = paths.filter { Files.isDirectory("\(state)/\($0.value)") }
        resource.status = [:]
        held.append(.init(resource: resource, folders: folders, singleFiles: paths.filter { folders[$0.key] == nil }))
      }
    }
    return (held, missing)
  }

  /// Returns one group for each resource and each host path. Groups are merged where one cell writes to several, since a
  /// database may have its log on another volume than its tables.
  func groups(of resources: [Manifest.HeldResource], and hostRoots: [HostRoot]) async -> [Group] {
    var groups = resources.map { Group(title: $0.resource.title, folders: $0.folders.values.sorted()) }
    groups += hostRoots.map { Group(title: $0.path, hostRoots: [$0]) }
    var indices: [String: Int] = [:]
    for (index, group) in groups.enumerated() { for path in sources(of: group) { indices[path] = index } }
    for cell in await cells() {
      let written = Set(cell.writtenFolders.compactMap { indices[$0] }).sorted()
      for other in written.dropFirst() {
        for path in sources(of: groups[other]) { indices[path] = written[0] }
        groups[written[0]].folders += exchange(&groups[other].folders, with: [])
        groups[written[0]].hostRoots += exchange(&groups[other].hostRoots, with: [])
        groups[written[0]].title += ", " + groups[other].title
      }
    }
    return groups.filter { !$0.folders.isEmpty || !$0.hostRoots.isEmpty }
  }

  private func sources(of group: Group) -> [String] { group.folders.map(source) + group.hostRoots.map(\.path) }
  private func cells() async -> [CellConfiguration] { await node?.list().map(\.configuration) ?? [] }

  /// Returns the cgroups of all cells that can write to a group's folders, including sandboxes and hypervisors.
  func controlGroups(writingTo group: Group) async -> [String] {
    let sources = Set(sources(of: group))
    var controlGroups: [String] = []
    for cell in await cells() {
      // A cell that has mounted the whole host is a tool for its administration, not an application with data there.
      let mountsFolderAbove = cell.writtenPaths.contains { path in
        path != "/" && group.hostRoots.contains { $0.path.lies(in: path) }
      }
      guard mountsFolderAbove || cell.writtenFolders.contains(where: sources.contains) else { continue }
      if let controlGroup = await node?.controlGroup(ofCell: cell.id) { controlGroups.append(controlGroup) }
    }
    return controlGroups
  }

  /// Returns the cgroups of those of the cells that run on this node.
  func controlGroups(ofCells ids: [String]) async -> [String] {
    var controlGroups: [String] = []
    for id in ids { if let group = await node?.controlGroup(ofCell: id) { controlGroups.append(group) } }
    return controlGroups
  }

  /// Throws unless a real host path holds only the data of these cells.
  func requireOwnHostPath(_ path: String, ofCells ids: [String]) async throws {
    guard try !ownFolders().contains(where: { $0.lies(in: path) || path.lies(in: $0) }) else {
      throw APIError(.failedPrecondition, "it has files of the daemon")
    }
    let others = await cells().filter { !ids.contains($0.id) }
    guard others.contains(where: { $0.writtenPaths.contains { $0.lies(in: path) } }) else { return }
    throw APIError(.failedPrecondition, "a workload outside the application writes there too")
  }

  /// Returns the paths of the node that its cells can write to now.
  func writtenPaths() async -> [String] { Array(Set(await cells().flatMap(\.writtenPaths))) }
}

extension CellConfiguration {
  fileprivate var writableLayer: String? {
    if case .overlay(let upper?) = root.mode { Files.resolved(upper) } else { nil }
  }

  /// The paths of the node that the cell can write to.
  fileprivate var writtenPaths: [String] {
    let bound = (mounts + provided).map { mount -> String? in
      if case .bind(let source, _, false, _, _) = mount { Files.resolved(source) } else { nil }
    }
    let writableRoot = root.mode == .readWrite ? root.layers.map(Files.resolved) : []
    return (bound + [writableLayer]).compactMap { $0 } + writableRoot
  }

  /// The paths of the node that the cell can write to, and all their ancestors.
  fileprivate var writtenFolders: [String] { writtenPaths.flatMap { sequence(first: $0, next: ResourceName.parent) } }
}

extension Resource {
  var title: String { "\(kind.lowercased()) \(metadata.name) of \(metadata.owner)" }
}

extension Sequence<String> {
  /// Returns the paths that are inside `folder`, relative to it.
  func below(_ folder: String) -> Set<TreePath> {
    let prefix = (folder + "/").utf8
    return Set(filter { $0.utf8.starts(with: prefix) }.compactMap { TreePath(Array($0.utf8.dropFirst(prefix.count))) })
  }
}
