import Archive
import Async
import ClusterAPI
import ContainersSchema
import Control
import Gateway
import Glibc
import Images
import JSON
import Logging
import MachinesSchema
import Model
import Store
import System

/// The trash of one node. `trash/UID` in the state is the entry; the data is in the folder `UID` of ``DataOwner/trash``.
///
/// Data goes back when the store declares its uid on this node again. The entry is written before data moves in and removed
/// after it has moved out, so that a daemon can be killed at any point.
public actor Trash {
  private static let erasingSuffix = ".erasing"
  /// Of the folder in ``DataOwner/trash`` for what is on its way from a backup. Nothing is erased to make room for it.
  public static let downloadName = "download" + erasingSuffix

  private struct Scope: Hashable {
    var kind: String
    var owner: ExactString
  }

  private let settings: TrashSettings
  private let directory: String
  private let store: ResourceStore
  private let membership: Membership
  private let owners: [String: any DataOwner]
  private let kinds: KindRegistry
  /// The kinds whose drivers may not list their data.
  private let unlisted: Set<String>
  private let images: TrashedImages?
  private let logger = Logger("trash")
  private var controller: Controller?
  private var entries: [String: TrashEntry] = [:]
  /// The uids whose files are being moved or erased.
  private var busy: Set<String> = []
  /// Until when entries are kept because they are about to be declared.
  private var claims: [String: ContinuousClock.Instant] = [:]
  /// What the store declared at a revision. Dropped after each sweep.
  private var declared: [Scope: (revision: Int64, uids: Set<String>)] = [:]
  private let sweeps = WorkQueue<Never>()

  private nonisolated let executor = QueueExecutor("aether.trash")
  public nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ settings: TrashSettings, _ context: ServiceContext) throws {
    self.settings = settings
    directory = context.folders.state + "/trash"
    store = context.store
    membership = context.membership
    owners = context.dataOwners
    let controlled = context.services.flatMap { type(of: $0).kinds }
    kinds = KindRegistry(controlled.map(\.definition))
    unlisted = Set(controlled.filter { !$0.listsData }.map(\.definition.kind))
    var found: [String: TrashEntry] = [:]
    let uids = Files.exists(directory) ? try Files.names(in: directory) : []
    let images = context.service((any ImageLibrary).self).map { TrashedImages(store: $0.store) }
    images?.releaseAll(except: Set(uids))
    self.images = images
    for uid in uids where !uid.hasSuffix(".new") {
      do { found[uid] = try TrashEntry(JSON.parse(Files.read("\(directory)/\(uid)", limit: .max))) } catch {
        Logger("trash").error(
          "an entry cannot be read; its data is kept", ["uid": .string(uid), "error": .init(error)])
      }
    }
    entries = found
    context.membership.initialHolds.withLock { $0.merge(found.mapValues { _ in .trash }) { $1 } }
  }

  /// Images are on the disk of the files that are written over them.
  private func owner(of resource: Resource) -> (any DataOwner)? {
    owners[resource.kind == TrashedImages.kind ? V1.Cell.kind : resource.kind]
  }

  private func folder(of resource: Resource) throws(APIError) -> String {
    guard let owner = owner(of: resource) else {
      throw APIError(.unimplemented, "this version does not know the kind \(resource.kind)")
    }
    return "\(owner.trash)/\(resource.metadata.uid)"
  }

  // MARK: In

  func take(_ resource: Resource) async throws -> Bool {
    let uid = resource.metadata.uid
    guard let owner = owners[resource.kind], !owner.skipsTrash, !resource.metadata.skipsTrash, settings.keep > .zero,
      resource.machineSpec.autoRemove != true, kinds[resource.kind]?.keepsData(resource) == true,
      !membership.wouldRepresent(resource)
    else { return entries[uid] != nil }
    guard busy.insert(uid).inserted else { throw APIError(.conflict, "it is being restored") }
    defer { busy.remove(uid) }
    try await owner.retire(resource)
    let files = try await owner.files(of: resource).filter { Files.exists($0.value) }
    guard !files.isEmpty else { return entries[uid] != nil }
    var remains = Remains(resource)
    remains.files = files
    try add(remains)
    return true
  }

  func keep(_ remains: Remains) async throws {
    guard settings.keep > .zero else { return }
    try add(remains)
    await controller?.hold([remains.resource.metadata.uid: .trash])
  }

  private func add(_ remains: Remains) throws {
    // Folders take space too.
    let giveBack = DiskSpace(at: store.path)?.isFull == true ? DiskReserve.borrow(256 << 10) : nil
    defer { giveBack?() }
    let folder = try folder(of: remains.resource)
    try record(remains)
    try Files.makeDirectories(folder, mode: 0o700)
    for (name, source) in remains.files where !Files.exists("\(folder)/\(name)") {
      try Self.move(source, to: "\(folder)/\(name)")
    }
    sweeps.wake()
  }

  /// Before the control loop starts, which sends no removal for data that a driver does not list.
  func finishDeletions() async {
    for kind in unlisted where owners[kind] != nil {
      await attempt("finish a deletion") {
        for resource in try await store.all(kind: kind, passing: .deleting) { await finishDeletion(of: resource) }
      }
    }
  }

  @discardableResult
  func finishDeletion(of resource: Resource) async -> Bool {
    guard unlisted.contains(resource.kind), let owner = owners[resource.kind] else { return true }
    let uid = resource.metadata.uid
    // The control loop also finds some of these, such as snapshots, and tries until it succeeds.
    guard !busy.contains(uid) else { return true }
    var isFinished = false
    await attempt("finish a deletion") {
      if try await take(resource) {
        membership.initialHolds.withLock { $0[uid] = .trash }
        await controller?.hold([uid: .trash])
      }
      try await owner.release(uid, hasLeft: true)
      isFinished = true
    }
    return isFinished
  }

  /// A file stays in its place too, for the driver that removes it.
  private static func move(_ source: String, to target: String) throws {
    let parent = String(target[..<(target.lastIndex(of: "/") ?? target.endIndex)])
    try Files.makeDirectories(parent, mode: 0o700)
    guard (Files.isDirectory(source) ? rename(source, target) : link(source, target)) == 0 else {
      throw SystemError("move", source, errno: errno)
    }
    try Files.sync(directory: parent)
  }

  /// Takes data from a backup, for a resource that is about to be declared.
  ///
  /// - Parameter source: a folder on the file system of its service's data.
  public func put(_ source: String, for resource: Resource) async throws {
    claims[resource.metadata.uid] = .now + .seconds(600)
    try record(Remains(resource))
    try Self.move(source, to: folder(of: resource))
    await controller?.hold([resource.metadata.uid: .trash])
  }

  private func record(_ remains: Remains) throws {
    var entry = TrashEntry(
      resource: remains.resource, deletedAt: .now(), parts: remains.parts.map(\.json), name: remains.name)
    if let digest = remains.image { try images?.hold(digest, for: entry) }
    entry.resource.status = [:]
    try Files.makeDirectories(directory, mode: 0o700)
    try Files.replace("\(directory)/\(entry.uid)", with: entry.json.bytes(), mode: 0o600, durable: true)
    entries[entry.uid] = entry
  }

  // MARK: Requests

  /// - Parameters:
  ///   - owner: `nil`: of all owners.
  ///   - uid: `nil`: all entries.
  func list(owner: String?, uid: String?) async -> [JSON] {
    await measure(uid.map { [$0] } ?? Array(entries.keys))
    let uids = uid.map { [$0] } ?? Array(entries.keys)
    return uids.compactMap { entries[$0] }.filter { owner?.isExactly($0.resource.metadata.owner) ?? true }.map {
      entry in
      [
        "id": .string(entry.uid), "kind": .string(entry.resource.kind), "name": .string(entry.resource.metadata.name),
        "owner": .string(entry.resource.metadata.owner), "bytes": .integer(entry.bytes ?? 0),
        "deletedAt": .string(entry.deletedAt.description),
        "expiresAt": .string((entry.deletedAt + settings.keep).description),
      ]
    }
  }

  public func folders(of owner: String) -> [String] {
    entries.values.filter { $0.resource.metadata.owner.isExactly(owner) }.compactMap { try? folder(of: $0.resource) }
  }

  /// Keeps an entry for some minutes, whatever the limits say.
  func claim(_ uid: String) throws -> TrashEntry {
    guard let entry = entries[uid], Files.exists(try folder(of: entry.resource)) else {
      throw APIError(.notFound, "the data of \(uid.prefix(80)) is not in the trash, or its disk is not mounted")
    }
    claims[uid] = .now + .seconds(600)
    return entry
  }

  func restoreImage(_ uid: String, as name: String?) async throws {
    let entry = try claim(uid)
    try await images?.restore(entry, as: name)
    try Files.removeTree(folder(of: entry.resource))
    try await forget(uid)
  }

  func erase(_ uid: String, because reason: String) async throws {
    guard let entry = entries[uid] else { return }
    guard try await !isDeclared(entry), entries[uid] != nil, !busy.contains(uid) else {
      throw APIError(.conflict, "\(entry.resource.metadata.name) is being moved; try again")
    }
    // Renamed first, so that half of the data never comes back.
    let folder = try folder(of: entry.resource)
    try Files.move(folder, over: folder + Self.erasingSuffix)
    try await forget(uid)
    logger.info("erasing data: \(reason)", ["resource": .init(entry.resource.key), "uid": .string(uid)])
    try await Thread.attempt(name: "trash") { try Files.removeTree(folder + Self.erasingSuffix) }
  }

  /// It may have another name by now. The store is read again only after a write, since entries are erased in thousands.
  private func isDeclared(_ entry: TrashEntry) async throws -> Bool {
    let scope = Scope(kind: entry.resource.kind, owner: ExactString(entry.resource.metadata.owner))
    let revision = store.revision
    if let known = declared[scope], known.revision == revision { return known.uids.contains(entry.uid) }
    let stored = try await store.all(kind: scope.kind, owner: scope.owner.text)
    let uids = Set(stored.filter { !$0.isDeleting }.map(\.metadata.uid))
    declared[scope] = (revision, uids)
    return uids.contains(entry.uid)
  }

  private func forget(_ uid: String) async throws {
    try Files.removeTree("\(directory)/\(uid)")
    let entry = entries.removeValue(forKey: uid)
    claims[uid] = nil
    try Files.sync(directory: directory)
    await controller?.release([uid])
    if let entry { try await images?.release(entry) }
  }

  // MARK: Out

  /// Until the task is cancelled.
  func run(_ controller: Controller) async {
    self.controller = controller
    await controller.hold(entries.mapValues { _ in .trash })
    async let following: Void = followStore()
    for trash in Set(owners.values.map(\.trash)) where Files.exists(trash) {
      await attempt("finish erasing") {
        for name in try Files.names(in: trash) where name.hasSuffix(Self.erasingSuffix) {
          try await Thread.attempt(name: "trash") { try Files.removeTree("\(trash)/\(name)") }
        }
      }
    }
    sweeps.wake()
    // Deletions often come in thousands.
    await sweeps.run(pause: .milliseconds(500)) { _ in
      await sweep()
      return .seconds(15)
    }
    await following
  }

  /// After a failure it starts over, which retries what is not back yet.
  private func followStore() async {
    await store.follow(logger: logger) {
      var resources: [Resource] = []
      for kind in Set(entries.values.map(\.resource.kind)) { resources += try await store.all(kind: kind) }
      try await putBack(resources)
    } take: { changes in
      try await putBack(changes.map(\.resource))
    }
  }

  /// One that fails does not hold up the others.
  private func putBack(_ resources: [Resource]) async throws {
    var failure: (any Error)?
    for resource in resources where entries[resource.metadata.uid] != nil {
      do { try await putBack(resource.key, uid: resource.metadata.uid) } catch { failure = error }
    }
    if let failure { throw failure }
  }

  private func putBack(_ key: ResourceKey, uid: String) async throws {
    guard let resource = try await store.find(key), resource.metadata.uid == uid, !resource.isDeleting,
      membership.hosts(resource), let owner = owners[key.kind], entries[uid] != nil, busy.insert(uid).inserted
    else { return }
    defer { busy.remove(uid) }
    let folder = try folder(of: resource)
    do {
      // The loop must know the resource, or it would take the data for an orphan's.
      if owner.driver != nil { try await controller?.untilAtRest(uid, atMost: .seconds(10)) }
      // Fails if its disk is not mounted.
      try Files.sync(directory: owner.trash)
      try await owner.adopt(resource, from: folder)
      try await Thread.attempt(name: "trash") { try FileTree.syncFileSystem(of: owner.trash) }
      try await owner.release(uid, hasLeft: false)
    } catch {
      var hold = Hold.trash
      hold.message = "its data cannot be restored yet: \((error as? APIError)?.message ?? "\(error)")"
      await controller?.hold([uid: hold])
      throw error
    }
    try Files.removeTree(folder)
    try await forget(uid)
  }

  // MARK: Limits

  private func sweep() async {
    defer { declared = [:] }
    await measure(Array(entries.keys))
    var bytes = entries.values.reduce(0) { $0 + ($1.bytes ?? 0) }
    var count = entries.count
    for entry in entries.values.sorted(by: { $0.rank < $1.rank }) where !Task.isCancelled {
      defer {
        bytes -= entry.bytes ?? 0
        count -= 1
      }
      guard claims[entry.uid].map({ $0 < .now }) ?? true, !busy.contains(entry.uid),
        let owner = owner(of: entry.resource),
        !Files.exists("\(owner.trash)/\(Self.downloadName)"),
        // Its disk may not be mounted.
        let space = DiskSpace(at: owner.trash),
        let reason = settings.verdict(age: .now() - entry.deletedAt, count: count, bytes: bytes, space: space)
      else { continue }
      await attempt("erase data") { try await erase(entry.uid, because: reason) }
    }
  }

  private func measure(_ uids: [String]) async {
    for entry in uids.compactMap({ entries[$0] }) where entry.isImage && claims[entry.uid] == nil {
      if entry.bytes != nil, images?.store.heldImage(of: TrashedImages.holder(entry)) != nil { continue }
      if let image = images?.image(of: entry) {
        entries[entry.uid]?.bytes = Int64(image.byteCount)
      } else if (try? Files.exists(folder(of: entry.resource))) == true {
        await attempt("forget an image") { try await erase(entry.uid, because: "it is pruned") }
      }
    }
    var folders: [String: String] = [:]
    for entry in uids.compactMap({ entries[$0] }) where entry.bytes == nil && !busy.contains(entry.uid) {
      folders[entry.uid] = try? folder(of: entry.resource)
    }
    guard !folders.isEmpty else { return }
    let sizes = await Thread.run(name: "trash") { [folders] in
      folders.mapValues { folder in
        var bytes: Int64 = 0
        FileTree.visit(folder) { bytes += Int64($0.st_blocks) * 512 / Int64(max(1, $0.st_nlink)) }
        return bytes
      }
    }
    for (uid, bytes) in sizes { entries[uid]?.bytes = bytes }
  }

  private func attempt(_ purpose: String, _ work: () async throws -> Void) async {
    do { try await work() } catch {
      if !Task.isCancelled { logger.warning("cannot " + purpose, ["error": .init(error)]) }
    }
  }
}
