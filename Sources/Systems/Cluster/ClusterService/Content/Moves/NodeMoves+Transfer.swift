import Archive
import Async
import ClusterAPI
import Control
import Glibc
import JSON
import Model
import Store
import System
import TarStreams

/// The two ends of a copy. The leader sends each a list of resources, and then passes on what the source sends: for each
/// resource with data the names of its parts, and an archive of each.
extension NodeMoves {
  private static let resourcesMax = 1_000_000
  /// What a node keeps free for its own work, whatever another one sends.
  private static let reserveBytes: UInt = 256 << 20

  func answer(_ purpose: String, _ request: JSON, _ frames: Frames) async throws {
    let target = try MoveRequest(request).target
    let resources = try await frames.list(countMax: Self.resourcesMax).map { try Resource(json: $0) }
    let (isTarget, uids) = (purpose == Self.receiving, resources.map(\.metadata.uid))
    try await claim(resources, asTarget: isTarget)
    defer { busy.subtract(uids) }
    let entries = resources.map {
      HeldResource($0, isArriving: isTarget, keepsData: kinds.keepsData($0), target: target)
    }
    do {
      try await isTarget ? receive(resources, entries, frames) : send(resources, entries, frames)
    } catch { throw APIError(moving: error) }
  }

  /// Waits until an earlier move of these resources has ended here, and the store has followed it.
  private func claim(_ resources: [Resource], asTarget: Bool) async throws {
    var late = resources
    let deadline = ContinuousClock.now + .seconds(10)
    while .now < deadline {
      let seen = changes.value
      let revision = store.revision
      var rest: [Resource] = []
      for resource in late {
        if try await (hosted(resource.key, resource.metadata.uid) != nil) == asTarget { rest.append(resource) }
      }
      late =
        rest + resources.filter { busy.contains($0.metadata.uid) || held[$0.metadata.uid]?.isArriving == !asTarget }
      if late.isEmpty { return busy.formUnion(resources.map(\.metadata.uid)) }
      late = Array(Dictionary(late.map { ($0.metadata.uid, $0) }) { $1 }.values)
      try await withTimeout(deadline - .now) { [changes, store] in
        try await race([
          { try await changes.wait { $0 != seen } }, { try await store.nextChange(after: revision, ChangeFilter()) },
        ])
      }
    }
    throw APIError(
      .unavailable, "node \(membership.node ?? "") has not finished an earlier move of \(late.first?.title ?? "")")
  }

  // MARK: Source

  private func send(_ resources: [Resource], _ entries: [HeldResource], _ frames: Frames) async throws {
    try await hold(entries)
    // Cells let go of their volumes first, and wires deliver their last values.
    for entry in entries {
      while try await controller?.untilAtRest(entry.uid, atMost: .seconds(1)) == false {
        guard try await hosted(entry.key, entry.uid) != nil else { throw APIError(.conflict, "\(entry.key) has left") }
      }
    }
    var parts: [String: [String: String]] = [:]
    // Agents come before the apps and automata that are their tools.
    for (kind, group) in Dictionary(grouping: resources, by: \.kind).sorted(by: { $0.key < $1.key }) {
      var present: [Resource] = []
      for resource in group { present.append(try await hosted(resource.key, resource.metadata.uid) ?? resource) }
      parts.merge(try await kinds.keepers[kind]?.halt(present) ?? [:]) { $1 }
      // It would start empty there.
      for resource in present where parts[resource.metadata.uid, default: [:]].isEmpty && DataLocation.isHere(resource)
      {
        throw APIError(.failedPrecondition, "the data of \(resource.title) is missing on its node")
      }
    }
    for entry in entries where entry.keepsData {
      let own = (parts[entry.uid] ?? [:]).sorted { $0.key < $1.key }
      try await frames.send(MoveHeader(uid: entry.uid, parts: own.map(\.key)).json)
      for (_, path) in own { try await frames.send(archiveOf: path) }
    }
  }

  // MARK: Target

  private func receive(_ resources: [Resource], _ entries: [HeldResource], _ frames: Frames) async throws {
    for resource in resources {
      try await about(resource) { try await keeper(of: resource).checkArrival(of: resource) }
    }
    try await frames.send(true)
    // An earlier copy stays until this one is complete.
    func partial(_ resource: Resource) throws -> String {
      "\(try keeper(of: resource).staging)/\(resource.metadata.uid).partial"
    }
    do {
      for resource in resources {
        try await about(resource) { try await receive(resource, into: partial(resource), frames) }
      }
      try await sync(entries)
      for resource in resources {
        let keeper = try keeper(of: resource)
        let folder = "\(keeper.staging)/\(resource.metadata.uid)"
        try await discard(folder, of: keeper)
        try Files.move(partial(resource), over: folder)
      }
      for folder in try Set(resources.map { try keeper(of: $0).staging }) { try Files.sync(directory: folder) }
      try await hold(entries)
    } catch {
      // What stays is removed by the next attempt, or the next daemon.
      for resource in resources { try? await discard(partial(resource), of: keeper(of: resource)) }
      throw error
    }
    try await frames.send(true)
  }

  private func receive(_ resource: Resource, into folder: String, _ frames: Frames) async throws {
    let keeper = try keeper(of: resource)
    guard let header = MoveHeader(try await frames.document()), header.uid == resource.metadata.uid else {
      throw Frames.broken
    }
    try await discard(folder, of: keeper)
    try Files.makeDirectories(folder, mode: 0o700)
    let parts = header.parts.map { name in
      ArrivingPart(name: name) { try await Self.unpack(frames, into: $0, as: $1, on: keeper.staging) }
    }
    try await keeper.receive(resource, parts, into: folder)
  }

  /// - Parameter disk: a folder on the file system that must not become full.
  static func unpack(_ frames: Frames, into folder: String, as contents: ArrivingPart.Contents, on disk: String)
    async throws
  {
    try Files.makeDirectories(folder, mode: 0o755)
    let next = frames.pieces()
    try await TarStream.read(from: {
      var space = statvfs()
      if statvfs(disk, &space) == 0, space.f_bavail * space.f_frsize < reserveBytes {
        throw APIError(.storageFull, "the disk of that node is full")
      }
      return try await next()
    }) { archive in
      var marks: [String] = []
      if case .overlay(let kept) = contents { marks = kept }
      try Extraction(into: folder, isExact: contents != .plain, overlayMarks: marks).unpack(archive)
      if contents == .plain { try requirePlain(folder) }
    }
  }

  /// The daemon would follow a link to any file of this node, and wait for ever at a FIFO.
  private static func requirePlain(_ folder: String) throws {
    var waiting = [folder]
    while let path = waiting.popLast() {
      var status = stat()
      guard lstat(path, &status) == 0, [S_IFDIR, S_IFREG].contains(status.st_mode & S_IFMT) else {
        throw APIError(
          .failedPrecondition, "\(path.dropFirst(folder.count).suffix(200)) is neither a file nor a folder")
      }
      if status.st_mode & S_IFMT == S_IFDIR { waiting += try Files.names(in: path).map { "\(path)/\($0)" } }
    }
  }

  private func keeper(of resource: Resource) throws -> any DataKeeper {
    guard let keeper = kinds.keepers[resource.kind] else {
      throw APIError(
        .failedPrecondition, "this version cannot receive the data of a \(resource.kind); upgrade the node")
    }
    return keeper
  }

  private func about(_ resource: Resource, _ work: () async throws -> Void) async throws {
    do { try await work() } catch {
      var error = APIError(moving: error)
      error.message = "\(resource.title): \(error.message)"
      throw error
    }
  }
}

extension Resource {
  fileprivate var title: String { "\(kind.lowercased()) \(metadata.name)" }
}
