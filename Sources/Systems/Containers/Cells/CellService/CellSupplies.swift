import NodeAPI
import Control
import Images
import Linux
import Model
import Node
import Secrets
import Synchronization
import System

/// What cells and processes get from other systems: images, secrets, volumes and identities.
public struct CellSupplies: Sendable {
  private let images: (any ImageProvider)?
  let values: ValueSupply
  var volumes: (any VolumeProvider)?
  var tenants: TenantDaemons?
  var workloadSockets: (any WorkloadSocketProvider)?
  var changes: ValueChanges?
  var layers: WritableLayers?
  /// The pinned images of read-only cells, which have no writable layer whose record would name the image.
  var pins: ImagePins?
  var logs: KeptLogs?
  var startGate: StartGate?
  /// Images that cells wait for.
  private let awaited = Awaited()

  private final class Awaited: Sendable {
    let names = Mutex<[WorkloadID: (image: String, owner: String, since: ContinuousClock.Instant)]>([:])
  }

  public init(images: (any ImageProvider)? = nil, secrets: (any SecretSource)? = nil) {
    self.images = images
    values = ValueSupply(secrets)
  }

  /// Adds the image's layers and defaults to a cell, and the identity of its own daemon if it has one. It reopens the
  /// cell's writable layer, pulls the image if needed, and holds it in the store.
  func supply(_ cell: inout CellConfiguration, _ spec: CellSpec) async throws(NodeFailure) {
    if spec.hasDaemon {
      do { try tenants?.supply(&cell) } catch {
        throw NodeFailure(.node, code: "NoIdentity", message: "spec.daemon: \(error)")
      }
    }
    let owner = cell.owner
    let kept: StoredImage?
    do { kept = try await layers?.reopen(cell, spec) } catch {
      throw NodeFailure(.node, code: "FilesUnavailable", message: (error as? APIError)?.message ?? "\(error)")
    }
    if kept == nil, spec.hadFiles == .own { throw Self.missingFiles("delete the cell and create it again") }
    guard case .image(let name, let pull) = spec.root else { return }
    guard let images else { throw NodeFailure(.node, code: "NoImages", message: "this daemon has no images") }
    let id = cell.id
    awaited.names.withLock { $0[id] = (name, owner, .now) }
    defer { awaited.names.withLock { _ = $0.removeValue(forKey: id) } }
    let volumes: [String]
    do throws(ImageError) {
      // Its files fit only the image that they were written over, whichever has the name now.
      var found = kept
      if found == nil, let digest = pins?.digest(spec.fingerprint.text, of: id) ?? spec.pinnedImage {
        do throws(ImageError) { found = try await images.image(digest, owner: owner, pull: .never) } catch {
          // It is for another architecture, or the store was lost. The tag is all that is left.
          guard error.kind == .notFound else { throw error }
        }
      }
      let image = if let found { found } else { try await images.image(name, owner: owner, pull: pull) }
      if kept == nil {
        images.release(id)
        try images.hold(image, by: id)
      }
      cell.root.layers = image.layers
      cell.root.isImage = true
      if spec.rootMode == .overlay {
        cell.root.mode = .overlay(upper: try images.snapshot(for: id))
        cell.root.isDurable = !spec.removesItself
      }
      cell.defaults = ProcessDefaults(image.configuration)
      cell.neededUsers = ImageUsers.ids(inLayers: image.layers, user: cell.defaults.user)
      if let name = cell.hostname { cell.defaults.environment["HOSTNAME"] = name }
      volumes = image.configuration.volumes
    } catch {
      throw NodeFailure(.node, code: "ImageUnavailable", message: "spec.root.image: \(error)")
    }
    // A replica can be replaced at any time, unless its image says that it keeps data among its own files.
    if kept == nil, spec.hadFiles == .ofReplica,
      volumes.contains(where: { path in !spec.mounts.contains { (path + "/").hasPrefix($0.target + "/") } })
    {
      throw Self.missingFiles("restart its pod or deployment")
    }
    if kept == nil, spec.hadFiles == .ofReplica { cell.labels[CellDriver.Label.lostFiles] = "true" }
  }

  /// Makes a read-only cell that exists on the node come back with the same image, until its specification changes.
  func pinImage(of cell: CellConfiguration) async {
    guard let pins, let key = cell.labels[CellDriver.Label.fingerprint] else { return }
    pins.release(of: cell.id) { $0 == key }
    guard cell.root.isImage, cell.root.mode == .readOnly, !pins.has(key, of: cell.id),
      let digest = pins.images.heldImage(of: cell.id)
    else { return }
    pins.pin(digest, owner: cell.owner, as: key, of: cell.id)
    // If this fails, only a power cut in the next seconds loses the pin.
    try? await Thread.attempt(name: "pin") { [id = cell.id] in try pins.images.sync(holder: pins.holder(key, of: id)) }
  }

  private static func missingFiles(_ advice: String) -> NodeFailure {
    NodeFailure(
      .node, code: DataLocation.missingReason,
      message: "its writable layer is missing; put the folder images back into the daemon's state and "
        + "restart the daemon, or \(advice) to start empty")
  }

  /// Returns a message about the download's progress for each of the cells that waits for its image.
  func progress(of workloads: [WorkloadID]) -> [WorkloadID: String] {
    let waiting = awaited.names.withLock { $0 }
    guard !waiting.isEmpty else { return [:] }
    var messages: [WorkloadID: String] = [:]
    for workload in workloads {
      guard let (image, owner, since) = waiting[workload] else { continue }
      // An image that the node has is found at once, which is not worth a message.
      let search = ContinuousClock.now - since > .seconds(1) ? "looking for image \(image)" : nil
      messages[workload] = images?.progress(of: image, owner: owner) ?? search
    }
    return messages
  }

  /// Releases a cell's volumes and identity, and its image unless its files are kept.
  func release(_ cell: WorkloadID, keepsFiles: Bool = false) {
    if !keepsFiles, layers?.folder(cell).isKept != true { images?.release(cell) }
    volumes?.release(cell)
    tenants?.release(cell)
    workloadSockets?.closeSocket(of: cell)
  }

  /// Releases the images, volumes and identities of all cells that are not in `cells`.
  ///
  /// - Parameter declared: The cells that are still declared, which keep their files.
  func keepOnly(_ cells: Set<WorkloadID>, declared: Set<WorkloadID>) {
    for cell in (images?.holders ?? []).union(tenants?.cells ?? []).subtracting(cells)
    where ![Sandbox.prefix, ImageHolder.kubernetesPrefix, ImageStore.trashPrefix, ImagePins.holderPrefix].contains(
      where: cell.hasPrefix)
    {
      release(cell, keepsFiles: declared.contains(cell))
    }
  }
}
