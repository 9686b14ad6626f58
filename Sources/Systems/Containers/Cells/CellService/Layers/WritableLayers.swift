import Async
import ClusterAPI
import CommonSchema
import ContainersSchema
import Control
import Gateway
import Images
import Logging
import Model
import Node
import Store
import Synchronization
import System

/// Manages the writable layers of cells. Removing a cell from the node leaves its layer in place. The layer goes to the
/// trash when the store says that the cell is deleted, changed or on another node.
final class WritableLayers: Sendable {
  let state: String
  /// The trash, which is set before the control loop starts.
  let trash = Mutex<(any DataTrash)?>(nil)

  private let images: ImageStore
  private let node: NodeRuntime
  private let store: ResourceStore
  private let membership: Membership
  private let logger = Logger("cells")
  /// The last state of removed cells that still have a layer.
  private let removed = Mutex<[WorkloadID: Typed<V1.Cell>]>([:])
  /// The cells whose layers are being worked on.
  private let busy = Monitor<Set<WorkloadID>>([])

  init(_ images: ImageStore, _ node: NodeRuntime, _ context: ServiceContext) {
    self.images = images
    self.node = node
    state = context.folders.state
    store = context.store
    membership = context.membership
  }

  func folder(_ cell: WorkloadID) -> LayerFolder { LayerFolder(ofCell: cell, state: state) }

  // MARK: Keeping

  /// Prepares the existing layer of a cell that is about to be created. A layer from another spec moves to the trash.
  ///
  /// - Returns: The image below the layer, or `nil` if the cell starts without one.
  func reopen(_ cell: CellConfiguration, _ spec: CellSpec) async throws -> StoredImage? {
    try await exclusively(cell.id) {
      if !folder(cell.id).isKept, Files.exists(folder(cell.id).path),
        let stored = try await store.find(V1.Cell.self, V1.Cell.key(owner: cell.owner, name: cell.name))
      {
        try await recover(stored)
      }
      guard let record = try folder(cell.id).read() else { return nil }
      let isAdopted = record.cell.metadata.name != cell.name
      guard isAdopted || [spec.fingerprint.text, spec.earlierFingerprint?.text].contains(record.fingerprint) else {
        let current = try await store.find(record.cell.key)
        try await discard(cell.id, record, deleted: nil, purges: current?.metadata.skipsTrash == true)
        return nil
      }
      try folder(cell.id).prepare()
      return try hold(record, by: cell.id)
    }
  }

  /// Makes the cell a holder of the image below its layer, and returns that image.
  private func hold(_ record: LayerFolder.Record, by cell: WorkloadID) throws -> StoredImage {
    guard let image = try? images.image(record.image, owner: record.cell.metadata.owner) else {
      throw APIError(.failedPrecondition, "its files need the image \(record.image); pull or load that again")
    }
    if images.heldImage(of: cell) == nil { try images.hold(image, by: cell) }
    return image
  }

  /// Writes the record that makes a cell's layer outlast the cell. The cell must exist on the node.
  func keep(_ cell: CellConfiguration) async throws {
    guard cell.root.isImage, case .overlay(upper: .some) = cell.root.mode,
      let fingerprint = cell.labels[CellDriver.Label.fingerprint], let image = images.heldImage(of: cell.id)
    else { return }
    let earlier = try folder(cell.id).read()
    guard earlier?.fingerprint != fingerprint || earlier?.cell.metadata.name != cell.name,
      var resource = try await store.find(V1.Cell.self, V1.Cell.key(owner: cell.owner, name: cell.name)),
      resource.metadata.uid == cell.id, resource.spec.autoRemove != true
    else { return }
    resource.status = .empty
    try await write(LayerFolder.Record(cell: resource, image: image, fingerprint: fingerprint), to: folder(cell.id))
  }

  /// Writes missing records when the daemon starts, for layers of earlier versions and layers that have lost theirs.
  func record(running: [CellConfiguration], declared: [Typed<V1.Cell>]) async {
    for cell in running {
      await attempt("the files of cell \(cell.name) will not survive a reboot") { try await keep(cell) }
    }
    for cell in declared {
      await attempt("cannot record the files of cell \(cell.metadata.name)") { try await recover(cell) }
    }
  }

  /// Recreates the record of a layer from the stored cell.
  private func recover(_ cell: Typed<V1.Cell>) async throws {
    let folder = folder(cell.metadata.uid)
    guard !folder.isKept, Files.exists(folder.path), try !Files.names(in: folder.path).isEmpty,
      let image = images.heldImage(of: cell.metadata.uid), cell.spec.autoRemove != true
    else { return }
    let spec = try CellSpec(cell.untyped.spec)
    var record = LayerFolder.Record(cell: cell, image: image, fingerprint: "")
    record.cell.status = .empty
    // Without a fingerprint the layer goes to the trash, since it may be from another spec.
    if case .image(let name, _) = spec.root, (try? images.image(name, owner: cell.metadata.owner))?.digest == image {
      record.fingerprint = spec.fingerprint.text
    }
    try await write(record, to: folder)
  }

  private func write(_ record: LayerFolder.Record, to folder: LayerFolder) async throws {
    try await Thread.attempt(name: "layer") { [images] in
      try images.sync(holder: record.cell.metadata.uid)
      try folder.write(record)
    }
  }

  /// Records a process, so that it is restored with its cell.
  ///
  /// - Parameter key: The key of the process, or `nil` if it is being removed.
  func note(process uid: WorkloadID, _ key: ResourceKey?, in cell: WorkloadID) async {
    await attempt("cannot record a process beside the files of its cell") {
      guard let record = try folder(cell).read(), !record.cell.isPartOfReplica else { return }
      if let key {
        guard let process = try await store.find(V1.Process.self, key),
          process.metadata.annotations["aether/job-uid"] == nil
        else {
          return
        }
        try folder(cell).note(process, uid: uid)
      } else if try await store.find(record.cell.key)?.isDeleting == false {
        try folder(cell).note(nil, uid: uid)
      }
    }
  }

  /// Moves a layer from the trash or a backup into place. It does nothing if the layer has already been moved.
  func adopt(_ source: LayerFolder, for cell: Typed<V1.Cell>) async throws {
    guard var record = try source.read() else { return }
    record.cell = cell
    record.fingerprint = try CellSpec(cell.untyped.spec).fingerprint.text
    _ = try hold(record, by: cell.metadata.uid)
    try await write(record, to: source)
    try Files.move(source.path, over: folder(cell.metadata.uid).path)
  }

  // MARK: Discarding

  /// Discards the layer of a cell that is not on the node, if the store has recorded that the cell will not return.
  func review(_ id: WorkloadID) async {
    guard folder(id).isKept, (try? await node.host(of: id).status(cell: id)) == nil else { return }
    await attempt("the files of a cell that is gone are kept") {
      try await exclusively(id) {
        guard let record = try folder(id).read() else { return }
        let stored = try await store.find(V1.Cell.self, record.cell.key).flatMap { $0.metadata.uid == id ? $0 : nil }
        let removal = removed.withLock { $0.removeValue(forKey: id) }
        guard let last = stored ?? removal, stored == nil || last.isDeleting || isElsewhere(last) else { return }
        // A layer that was missing when its cell was deleted is kept, since its disk has only now come back.
        guard last.status.reason ?? "" != DataLocation.missingReason || last.metadata.skipsTrash else { return }
        try await discard(id, record, deleted: last.isDeleting ? last : nil, purges: isPurged(last))
      }
    }
  }

  private func isElsewhere(_ cell: Typed<V1.Cell>) -> Bool {
    cell.metadata.node != nil && !membership.hosts(cell.untyped)
  }

  /// Returns whether the layer is erased instead of trashed, because the cell or one around it asks for that.
  private func isPurged(_ cell: Typed<V1.Cell>) async throws -> Bool {
    if cell.metadata.skipsTrash || cell.spec.autoRemove == true { return true }
    guard let name = ResourceName.parent(cell.metadata.name),
      let outer = try await store.find(V1.Cell.self, V1.Cell.key(owner: cell.metadata.owner, name: name))
    else { return false }
    return try await isPurged(outer)
  }

  /// Moves a layer to the trash unless it is blank or purged, and releases its image.
  ///
  /// - Parameter deleted: The deleted cell, or `nil` if the cell continues without this layer.
  private func discard(_ id: WorkloadID, _ record: LayerFolder.Record, deleted: Typed<V1.Cell>?, purges: Bool)
    async throws
  {
    let folder = folder(id)
    if !purges, await !Thread.run(name: "layer", { folder.isBlank }) {
      var item = TrashItem(record.cell.bareCell.untyped)
      if let deleted, !deleted.isPartOfReplica, deleted.bareCell.spec == record.cell.bareCell.spec {
        item.resource = deleted.untyped
        item.parts = folder.parts()
      } else {
        item.name = record.cell.bareName
      }
      item.resource.metadata.uid = StoreOptions.randomUID()
      item.files = ["layer": folder.path]
      item.image = record.image
      item.origin = id
      try await trash.withLock { $0 }?.keep(item)
    }
    images.release(id)
  }

  /// Discards the layers of deleted or moved cells until the task is cancelled. This covers stopped and waiting cells,
  /// which have nothing on the node that the control loop would remove.
  func follow() async {
    await store.follow(ChangeFilter(kind: V1.Cell.kind), logger: logger) {
      let kept = images.holders.filter { folder($0).isKept }
      let unknown = try await kept.subtracting(store.all(kind: V1.Cell.kind).map(\.metadata.uid))
      let removals = unknown.isEmpty ? [:] : try await store.lastRemovals(of: unknown)
      removed.withLock { $0.merge(removals.compactMapValues(Typed<V1.Cell>.init(_:))) { $1 } }
      for id in kept { await review(id) }
    } take: { changes in
      for change in changes {
        guard let cell = Typed<V1.Cell>(change.resource), change.type == .deleted || isElsewhere(cell) else { continue }
        let id = cell.metadata.uid
        guard folder(id).isKept else { continue }
        if change.type == .deleted { removed.withLock { $0[id] = cell } }
        await review(id)
      }
    }
  }

  /// Runs `work` once no other task is working on the cell's layer.
  private func exclusively<Value>(_ id: WorkloadID, _ work: () async throws -> Value) async throws -> Value {
    try await busy.when { $0.insert(id).inserted ? true : nil }
    defer { busy.update { _ = $0.remove(id) } }
    return try await work()
  }

  /// Runs `work`, and logs `consequence` as a warning if it fails.
  private func attempt(_ consequence: String, _ work: () async throws -> Void) async {
    do { try await work() } catch {
      if !Task.isCancelled { logger.warning(consequence, ["error": .init(error)]) }
    }
  }
}
