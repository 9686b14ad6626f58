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
import Model
import Store
import System

/// The trash of one node. An entry is the file `trash/UID` in the state folder, and its data is the folder `UID` in
/// ``DataOwner/trash``.
///
/// Data is moved back when the store declares its uid on this node again. The entry is written before data moves in and
/// removed after it has moved out, so the daemon can be killed at any point.
public actor Trash {
  private static let erasingSuffix = ".erasing"
  /// The name of the folder in ``DataOwner/trash`` into which a backup is downloaded. Nothing is erased to make room
  /// for it.
  public static let downloadName = "download" + erasingSuffix
  /// How long an entry is protected from erasure after it is claimed for a restore.
  private static let claimDuration = Duration.seconds(600)

  private struct Scope: Hashable {
    var kind: String
    var owner: ExactString
  }

  private let settings: TrashSettings
  private let directory: String
  private let store: ResourceStore
  private let membership: Membership
  /// The services that own data, by kind.
  private let owners: [String: any DataOwner]
  private let kinds: KindRegistry
  /// The kinds whose drivers do not list their data.
  private let unlistedKinds: Set<String>
  private let images: TrashedImages?
  private let logger = Logger("trash")
  private var controller: Controller?
  private var entries: [String: TrashEntry] = [:]
  /// The uids whose files are being moved or erased.
  private var busy: Set<String> = []
  /// The entries that are about to be restored, each with the time until which it is protected.
  private var claims: [String: ContinuousClock.Instant] = [:]
  /// A cache of the uids that the store declared at a revision. It is dropped after each sweep.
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
    unlistedKinds = Set(controlled.filter { !$0.listsData }.map(\.definition.kind))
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

  /// Returns the service whose trash folder holds a resource's data. Images use that of cells, since they are on the
  /// same disk as the cells' writable layers.
  private func owner(of resource: Resource) -> (any DataOwner)? {
    owners[resource.kind == TrashedImages.kind ? V1.Cell.kind : resource.kind]
  }

  private func folder(of resource: Resource) throws(APIError) -> String {
    guard let owner = owner(of: resource) else {
      throw APIError(.unimplemented, "this version does not know the kind \(resource.kind)")
    }
    return "\(owner.trash)/\(resource.metadata.uid)"
  }

  // MARK: Moving data in

  /// Moves the data of a deleted resource to the trash, unless it is meant to be erased immediately.
  ///
  /// - Returns: Whether the trash has an entry for the resource.
  func take(_ resource: Resource) async throws -> Bool {
    let uid = resource.metadata.uid
    guard let owner = owners[resource.kind], !owner.skipsTrash, !resource.metadata.skipsTrash, settings.keep > .zero,
      !resource.removesItself, kinds[resource.kind]?.keepsData(resource) == true,
      !membership.wouldRepresent(resource)
    else { return entries[uid] != nil }
    guard busy.insert(uid).inserted else { throw APIError(.conflict, "it is being restored") }
    defer { busy.remove(uid) }
    try await owner.retire(resource)
    let files = try await owner.files(of: resource).filter { Files.exists($0.value) }
    guard !files.isEmpty else { return entries[uid] != nil }
    var item = TrashItem(resource)
    item.files = files
    try add(item)
    return true
  }

  /// Moves files that a service has collected to the trash, unless the trash is turned off.
  func keep(_ item: TrashItem) async throws {
    guard settings.keep > .zero else { return }
    try add(item)
    await controller?.hold([item.resource.metadata.uid: .trash])
  }

  private func add(_ item: TrashItem) throws {
    // Even the folders need space, so on a full disk some is borrowed from the reserve.
    let giveBack = DiskSpace(at: store.path)?.isFull == true ? DiskReserve.borrow(256 << 10) : nil
    defer { giveBack?() }
    let folder = try folder(of: item.resource)
    try record(item)
    try Files.makeDirectories(folder, mode: 0o700)
    for (name, source) in item.files where !Files.exists("\(folder)/\(name)") {
      try Self.move(source, to: "\(folder)/\(name)")
    }
    sweeps.wake()
  }

  /// Finishes interrupted deletions before the control loop starts, since the loop sends no removal for data that a
  /// driver does not list.
  func finishDeletions() async {
    for kind in unlistedKinds where owners[kind] != nil {
      await loggingErrors("finish a deletion") {
        for resource in try await store.all(kind: kind, passing: .deleting) { await finishDeletion(of: resource) }
      }
    }
  }

  /// Moves the data of a deleted resource to the trash and releases it, if its driver does not list data.
  ///
  /// - Returns: `false` if that has failed.
  @discardableResult
  func finishDeletion(of resource: Resource) async -> Bool {
    guard unlistedKinds.contains(resource.kind), let owner = owners[resource.kind] else { return true }
    let uid = resource.metadata.uid
    // The control loop also finds some of these, such as snapshots, and tries until it succeeds.
    guard !busy.contains(uid) else { return true }
    var isFinished = false
    await loggingErrors("finish a deletion") {
      if try await take(resource) {
        membership.initialHolds.withLock { $0[uid] = .trash }
        await controller?.hold([uid: .trash])
      }
      try await owner.release(uid, hasLeft: true)
      isFinished = true
    }
    return isFinished
  }

  /// Moves a folder into the trash. A file is hard-linked instead, so that the driver still finds it when it removes
  /// it.
  private static func move(_ source: String, to target: String) throws {
    let parent = String(target[..<(target.lastIndex(of: "/") ?? target.endIndex)])
    try Files.makeDirectories(parent, mode: 0o700)
    guard (Files.isDirectory(source) ? rename(source, target) : link(source, target)) == 0 else {
      throw SystemError("move", source, errno: errno)
    }
    try Files.sync(directory: parent)
  }

  /// Takes in data from a backup, for a resource that is about to be declared.
  ///
  /// - Parameter source: A folder on the same file system as the data of the resource's service.
  public func put(_ source: String, for resource: Resource) async throws {
    claims[resource.metadata.uid] = .now + Self.claimDuration
    try record(TrashItem(resource))
    try Self.move(source, to: folder(of: resource))
    await controller?.hold([resource.metadata.uid: .trash])
  }

  /// Writes an entry durably, and holds the image that it needs.
  private func record(_ item: TrashItem) throws {
    var entry = TrashEntry(
      resource: item.resource, deletedAt: .now(), parts: item.parts.map(TrashEntry.Part.resource), name: item.name)
    if let digest = item.image { try images?.hold(digest, for: entry) }
    entry.resource.status = [:]
    try Files.makeDirectories(directory, mode: 0o700)
    try Files.replace("\(directory)/\(entry.uid)", with: entry.json.bytes(), mode: 0o600, durable: true)
    entries[entry.uid] = entry
  }

  // MARK: Requests

  /// Returns entries in the form of the API.
  ///
  /// - Parameters:
  ///   - owner: The owner whose entries are wanted, or `nil` for all owners.
  ///   - uid: The only entry that is wanted, or `nil` for all.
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

  /// Returns the folders that hold an owner's data in the trash.
  public func folders(of owner: String) -> [String] {
    entries.values.filter { $0.resource.metadata.owner.isExactly(owner) }.compactMap { try? folder(of: $0.resource) }
  }

  /// Returns an entry, and protects it from the limits of the trash for ``claimDuration``.
  func claim(_ uid: String) throws -> TrashEntry {
    guard let entry = entries[uid], Files.exists(try folder(of: entry.resource)) else {
      throw APIError(.notFound, "the data of \(uid.prefix(80)) is not in the trash, or its disk is not mounted")
    }
    claims[uid] = .now + Self.claimDuration
    return entry
  }

  func restoreImage(_ uid: String, as name: String?) async throws {
    let entry = try claim(uid)
    try await images?.restore(entry, as: name)
    try Files.removeTree(folder(of: entry.resource))
    try await forget(uid)
  }

  /// Erases an entry and its data. It throws if the resource has been declared again or its data is being moved.
  func erase(_ uid: String, because reason: String) async throws {
    guard let entry = entries[uid] else { return }
    guard try await !isDeclared(entry), entries[uid] != nil, !busy.contains(uid) else {
      throw APIError(.conflict, "\(entry.resource.metadata.name) is being moved; try again")
    }
    // The folder is renamed first, so that half-erased data can never be restored.
    let folder = try folder(of: entry.resource)
    try Files.move(folder, over: folder + Self.erasingSuffix)
    try await forget(uid)
    logger.info("erasing data: \(reason)", ["resource": .init(entry.resource.key), "uid": .string(uid)])
    try await Thread.attempt(name: "trash") { try Files.removeTree(folder + Self.erasingSuffix) }
  }

  /// Returns whether the store declares the entry's uid, under any name. The store is read again only after a write,
  /// since entries are erased by the thousand.
  private func isDeclared(_ entry: TrashEntry) async throws -> Bool {
    let scope = Scope(kind: entry.resource.kind, owner: ExactString(entry.resource.metadata.owner))
    let revision = store.revision
    if let cached = declared[scope], cached.revision == revision { return cached.uids.contains(entry.uid) }
    let stored = try await store.all(kind: scope.kind, owner: scope.owner.text)
    let uids = Set(stored.filter { !$0.isDeleting }.map(\.metadata.uid))
    declared[scope] = (revision, uids)
    return uids.contains(entry.uid)
  }

  /// Removes an entry whose data is gone, and releases its resource and its image.
  private func forget(_ uid: String) async throws {
    try Files.removeTree("\(directory)/\(uid)")
    let entry = entries.removeValue(forKey: uid)
    claims[uid] = nil
    try Files.sync(directory: directory)
    await controller?.release([uid])
    if let entry { try await images?.release(entry) }
  }

  // MARK: Moving data out

  /// Restores the data of resources that are declared again and enforces the limits, until the task is cancelled.
  func run(_ controller: Controller) async {
    self.controller = controller
    await controller.hold(entries.mapValues { _ in .trash })
    async let following: Void = followStore()
    for trash in Set(owners.values.map(\.trash)) where Files.exists(trash) {
      await loggingErrors("finish erasing") {
        for name in try Files.names(in: trash) where name.hasSuffix(Self.erasingSuffix) {
          try await Thread.attempt(name: "trash") { try Files.removeTree("\(trash)/\(name)") }
        }
      }
    }
    sweeps.wake()
    // Deletions often come by the thousand, so sweeps are spaced out.
    await sweeps.run(pause: .milliseconds(500)) { _ in
      await sweep()
      return .seconds(15)
    }
    await following
  }

  /// Watches the store for resources whose data is in the trash. After a failure it starts over, which retries whatever
  /// is not back yet.
  private func followStore() async {
    await store.follow(logger: logger) {
      var resources: [Resource] = []
      for kind in Set(entries.values.map(\.resource.kind)) { resources += try await store.all(kind: kind) }
      try await putBack(resources)
    } take: { changes in
      try await putBack(changes.map(\.resource))
    }
  }

  /// Moves the data of these resources back. A failure does not hold up the others, and is thrown at the end.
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
      // The control loop must know the resource first, or it would treat the data as orphaned.
      if owner.driver != nil { try await controller?.untilAtRest(uid, atMost: .seconds(10)) }
      // This fails if the disk is not mounted.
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

  /// Erases the entries that have expired or exceed the limits, in the order of ``TrashEntry/erasureOrder``.
  private func sweep() async {
    defer { declared = [:] }
    await measure(Array(entries.keys))
    var bytes = entries.values.reduce(0) { $0 + ($1.bytes ?? 0) }
    var count = entries.count
    for entry in entries.values.sorted(by: { $0.erasureOrder < $1.erasureOrder }) where !Task.isCancelled {
      defer {
        bytes -= entry.bytes ?? 0
        count -= 1
      }
      let isClaimed = claims[entry.uid].map { $0 >= .now } ?? false
      guard !isClaimed, !busy.contains(entry.uid), let owner = owner(of: entry.resource) else { continue }
      let isDownloading = Files.exists("\(owner.trash)/\(Self.downloadName)")
      // There is no space to read if the disk is not mounted.
      guard !isDownloading, let space = DiskSpace(at: owner.trash),
        let reason = settings.reasonToErase(age: .now() - entry.deletedAt, count: count, bytes: bytes, space: space)
      else { continue }
      await loggingErrors("erase data") { try await erase(entry.uid, because: reason) }
    }
  }

  /// Fills in the sizes of these entries, and erases those of images that have been pruned.
  private func measure(_ uids: [String]) async {
    for entry in uids.compactMap({ entries[$0] }) where entry.isImage && claims[entry.uid] == nil {
      if entry.bytes != nil, images?.store.heldImage(of: TrashedImages.holder(entry)) != nil { continue }
      if let image = images?.image(of: entry) {
        entries[entry.uid]?.bytes = Int64(image.byteCount)
      } else if (try? Files.exists(folder(of: entry.resource))) == true {
        await loggingErrors("forget an image") { try await erase(entry.uid, because: "it is pruned") }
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

  /// Runs `work`, and only logs a failure.
  private func loggingErrors(_ purpose: String, _ work: () async throws -> Void) async {
    do { try await work() } catch {
      if !Task.isCancelled { logger.warning("cannot " + purpose, ["error": .init(error)]) }
    }
  }
}
