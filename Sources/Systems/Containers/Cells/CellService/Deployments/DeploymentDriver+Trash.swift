import ContainersSchema
import Control
import Gateway
import Logging
import Model
import Node
import Store

/// Puts deleted pods and deployments into the trash, and gives their files back to the replicas of restored ones.
///
/// The node of each container moves its writable layer to the trash as an item of its own. The item of the pod has only
/// its definition, and the list of those containers.
extension DeploymentDriver {
  /// Records a pod or deployment that is being deleted in the trash. A failure does not prevent the deletion.
  func moveToTrash(_ command: DeploymentCommand) async throws(StoreError) {
    guard let workload = try await store.find(command.key).flatMap(ReplicatedWorkload.init(_:)) else { return }
    if !workload.metadata.skipsTrash, let trash = try await servingGateway().service((any DataTrash).self) {
      // After a rollback, the spec has the revision that failed, and not the one that ran.
      let status = workload.status
      let running = status.history.last { $0.revision == status.revision }
      let isRunningSpec = running?.template == workload.template.fingerprint
      let isRolledBack = status.history.last?.outcome == .rolledBack
      var resource = workload.untyped
      var kept = V1.Deployment.Status(resource.status).only(.homes, .numbers)
      if let running, isRunningSpec || isRolledBack, let undo = try? RevisionUndo(resource, to: running.revision) {
        resource = undo.resource
        kept.restoredFiles = try await containers(of: workload, version: running.version)
      }
      resource.status = kept.json
      do { try await trash.keep(TrashItem(resource)) } catch {
        Logger("deployments").warning(
          "a deleted workload is not in the trash", ["resource": .init(command.key), "error": .init(error)])
      }
    }
    activities.withLock { $0[command.workload].isInTrash = true }
  }

  /// Returns the containers of a revision that may have files, each with the uid of its cell as `id`.
  private func containers(of workload: ReplicatedWorkload, version: String) async throws(StoreError)
    -> [V1.RestoredFiles]
  {
    var containers: [V1.RestoredFiles] = []
    for cell in try await store.all(V1.Cell.self, inside: workload.key) {
      guard cell.untyped.replicated == workload.key, cell.metadata.labels[Replica.versionLabel] == version,
        !cell.isDeleting, CellKind.hasOwnFiles(cell), let (number, container) = cell.placeInWorkload
      else { continue }
      containers.append(
        V1.RestoredFiles(
          id: cell.metadata.uid, replica: Int64(number), container: container, image: cell.spec.root.image ?? "",
          node: cell.metadata.node))
    }
    guard workload.status.numbers.isEmpty else { return containers }
    // The new replicas are numbered without gaps.
    let numbers = Set(containers.map(\.replica)).sorted()
    return containers.map { container in
      var renumbered = container
      renumbered.replica = Int64(numbers.count { $0 <= container.replica })
      return renumbered
    }
  }

  /// Returns the writes that create the parts of a replica.
  ///
  /// A container that has files in the trash gets the id of that item as its uid, and the replica is placed on the node
  /// of those files. That node then moves them back.
  func creations(of parts: [Resource], restoring files: [V1.RestoredFiles]) async throws(StoreError) -> [Write] {
    let cells = parts.compactMap(Typed<V1.Cell>.init(_:))
    guard !files.isEmpty, let outer = cells.first else { return parts.map(Write.create) }
    // The files of a container can also be restored as a cell of their own.
    let usedUIDs = Set(try await store.all(V1.Cell.self, owner: outer.metadata.owner).map(\.metadata.uid))
    var restored: [ResourceKey: V1.RestoredFiles] = [:]
    for cell in cells {
      guard let (number, container) = cell.placeInWorkload else { continue }
      restored[cell.key] = files.first { candidate in
        let isOfReplica = outer.metadata.onlyNode.map { $0 == candidate.node } ?? (candidate.replica == number)
        let isOfContainer = candidate.container == container && candidate.image == cell.spec.root.image
        return isOfReplica && isOfContainer && !usedUIDs.contains(candidate.id)
      }
    }
    guard let first = restored.values.first else { return parts.map(Write.create) }
    return parts.flatMap { part -> [Write] in
      guard part.kind != V1.Volume.kind else { return [.create(part)] }
      var placed = part
      placed.metadata.uid = restored[part.key]?.id ?? StoreOptions.randomUID()
      placed.metadata.generation = 1
      placed.metadata.createdAt = .now()
      placed.metadata.node = first.node
      return [.require(part.key, revision: 0), .mirror(placed)]
    }
  }
}

extension Typed<V1.Cell> {
  /// The number of the replica that this cell is part of, and the name of its container, which is empty for a
  /// deployment.
  fileprivate var placeInWorkload: (number: Int, container: String)? {
    let container = metadata.labels[PodTemplate.containerLabel]
    let replica = spec.replica == true ? metadata.name : ResourceName.parent(metadata.name) ?? ""
    return ReplicaSlot(cell: replica).map { ($0.number, spec.replica == true ? "" : container ?? "") }
  }
}
