import ClusterAPI
import ClusterSchema
import ContainersSchema
import Control
import Gateway
import HTTP
import HTTPServer
import Images
import JSON
import Model
import Net
import OperationsSchema
import Store
import Synchronization

/// Keeps the data of deleted resources for some days. Each node has its own trash, and the leader answers for all of
/// them.
public final class TrashService: Service, DataTrash, DataRetention {
  public static var contract: [UInt8] { PackageResources.trash_yaml }

  public let trash: Trash
  private let listCall: NodeCall
  private let claimCall: NodeCall
  private let eraseCall: NodeCall
  private let restoreImageCall: NodeCall
  /// The ids of the items that a request is working on.
  private let busyIDs = Mutex<Set<String>>([])

  public init(_ settings: TrashSettings, _ context: ServiceContext) async throws {
    let trash = try Trash(settings, context)
    self.trash = trash
    await trash.finishDeletions()
    listCall = NodeCall("trash-list") { request, _ in
      let request = try ListRequest(request)
      return .array(await trash.list(owner: request.owner, uid: request.id))
    }
    claimCall = NodeCall("trash-claim") { request, _ in try await trash.claim(ItemRequest(request).id).json }
    eraseCall = NodeCall("trash-erase") { request, _ in
      try await trash.erase(ItemRequest(request).id, because: "it is purged")
      return true
    }
    restoreImageCall = NodeCall("trash-image") { request, _ in
      let request = try ItemRequest(request)
      try await trash.restoreImage(request.id, as: request.name)
      return true
    }
    for owner in context.dataOwners.values { owner.use(self) }
  }

  /// Moves files that a service has collected to the trash, unless the trash is turned off.
  public func keep(_ item: TrashItem) async throws { try await trash.moveIn(item) }
  /// Moves the data of a deleted resource to the trash, unless it is meant to be erased immediately. Returns whether
  /// the trash has an entry for the resource.
  public func take(_ deleted: Resource) async throws -> Bool { try await trash.moveIn(dataOf: deleted) }
  public func finishDeletion(of deleted: Resource) async -> Bool { await trash.finishDeletion(of: deleted) }
  public func erasesData(of resource: Resource) async -> Bool { await trash.erasesData(of: resource) }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let task = Task { await trash.run(gateway.controller) }
    return {
      task.cancel()
      await task.value
    }
  }

  public func stop(endsWork: Bool) async {}

  public func routes(_ gateway: Gateway) -> [Route] {
    [
      listCall.route, claimCall.route, eraseCall.route, restoreImageCall.route,
      Route(.get, "/v1/trash") { [self] request, context in
        try request.checkQuery([])
        try request.requireAccept("application/json")
        let (items, unreachable) = try await list(for: context.caller(), gateway)
        var answer: JSONObject = ["items": .array(items), "unreachable": .array(unreachable.map(JSON.string))]
        let pending = try await pendingDeletions(on: unreachable, for: context.caller(), gateway)
        if !pending.isEmpty { answer["pending"] = .array(pending) }
        return .json(JSON.object(answer))
      },
      Route(.post, "/v1/trash/{id}/restore") { [self] request, context in
        try request.checkQuery(["name"])
        try request.requireAccept("application/json")
        return try await withItem(context, gateway, .apply) { item, caller in
          .resource(try await restore(item, as: request.query("name").first, gateway, by: caller), status: .created)
        }
      },
      Route(.delete, "/v1/trash/{id}") { [self] request, context in
        try request.checkQuery([])
        return try await withItem(context, gateway, .delete) { item, caller in
          if gateway.hasApprovals(caller.user) {
            do {
              let entry = try TrashEntry(await claimCall(ItemRequest(id: item.id).json, on: item.node, gateway))
              try await gateway.requireApproval(toErase: entry.resource, by: caller)
            } catch let error as APIError where error.code == .notFound {
              // The entry has no data to lose, so no approval is needed.
            }
          }
          try await eraseCall(ItemRequest(id: item.id).json, on: item.node, gateway)
          return HTTPResponse(status: .noContent)
        }
      },
    ]
  }

  /// Declares an item's resource and its parts again, which makes its node move the data back. An image gets its names
  /// back instead.
  private func restore(_ item: V1.Trash.Item, as name: String?, _ gateway: Gateway, by caller: Caller) async throws
    -> Resource
  {
    let entry = try TrashEntry(await claimCall(ItemRequest(id: item.id).json, on: item.node, gateway))
    var resource = entry.resource
    resource.metadata.owner = caller.user
    if entry.isImage {
      // This needs the same permission as loading an image, since any cell of the owner may use it.
      try gateway.authorize(
        .apply, kind: V1.Cell.kind, caller.user.isExactly(caller.account) ? .some : .every, by: caller)
      try await restoreImageCall(ItemRequest(id: item.id, name: name).json, on: item.node, gateway)
      resource.metadata.name = name ?? resource.metadata.name
      return resource
    }
    let name = name ?? entry.name ?? resource.metadata.name
    let restorers = gateway.services.compactMap { $0 as? any TrashRestorer }
    if let restorer = restorers.first(where: { $0.restoredKind == resource.kind }) {
      var trashed = TrashItem(resource)
      trashed.name = name
      for case .resource(let part) in entry.parts { trashed.parts.append(part) }
      let restored = try await restorer.restore(trashed, from: item.node, gateway, by: caller)
      try await eraseCall(ItemRequest(id: item.id).json, on: item.node, gateway)
      return restored
    }
    if gateway.kinds[resource.kind]?.trashKeepsDefinition == true {
      return try await restoreReplicated(resource, from: item, as: name, gateway, by: caller)
    }
    let declared = try await gateway.redeclare(resource, as: name, on: item.node, by: caller)
    // The entry is gone by now, so a part that fails or waits for approval must not keep the others from being created.
    var failures: [APIError] = []
    for case .unreadable(_, let cause) in entry.parts {
      failures.append(APIError(cause.code, "without a part that cannot be read: \(cause.message)"))
    }
    for case .resource(var part) in entry.parts where gateway.kinds[part.kind]?.parentKind == resource.kind {
      part.metadata = Metadata(name: "\(name)/\(part.metadata.name)", owner: caller.user, labels: part.metadata.labels)
      do { _ = try await gateway.create(part, by: caller) } catch {
        let cause = APIError(wrapping: error)
        failures.append(APIError(cause.code, "without \(part.metadata.name): \(cause.message)"))
      }
    }
    if let worst = failures.first(where: { $0.code != .approvalPending }) ?? failures.first {
      let causes = failures.map(\.message).joined(separator: "; and ")
      throw APIError(worst.code, "\(name) was restored with its files, but \(causes)")
    }
    return declared
  }

  /// Declares a pod or deployment again. Its first replicas take the files of their containers from the trash.
  private func restoreReplicated(
    _ deleted: Resource, from item: V1.Trash.Item, as name: String, _ gateway: Gateway, by caller: Caller
  ) async throws -> Resource {
    // These fields are the same in the status of a pod.
    var status = V1.Deployment.Status(deleted.status).only(.homes, .numbers, .restoredFiles)
    status.restoredFiles = try await claim(status.restoredFiles, gateway, by: caller)
    var resource = deleted
    resource.metadata.name = name
    resource.metadata.uid = StoreOptions.randomUID()
    resource.metadata.generation = 1
    resource.metadata.createdAt = .now()
    resource.status = status.json
    // The trash does not keep the image of a container that wrote nothing. Its tag is resolved again if it is gone.
    let images = gateway.service((any ImageLibrary).self)?.store
    resource.metadata.pinnedImages = resource.metadata.pinnedImages.filter {
      (try? images?.image($0.value, owner: caller.user)) != nil
    }
    resource = try await gateway.admitted(resource, previous: nil)
    // The restore checks the caller's permissions under both names.
    resource.metadata.name = deleted.metadata.name
    let declared = try await gateway.redeclare(resource, as: name, on: nil, by: caller)
    try await eraseCall(ItemRequest(id: item.id).json, on: item.node, gateway)
    return declared
  }

  /// Finds the files of a deleted pod's containers in the trash, and protects them from the sweep.
  ///
  /// - Parameter files: The containers, each with the uid of its cell as `id`.
  /// - Returns: Those that have files in the trash, each with the id of its item.
  private func claim(_ files: [V1.RestoredFiles], _ gateway: Gateway, by caller: Caller) async throws
    -> [V1.RestoredFiles]
  {
    let (listed, unreachable) = try await list(for: caller, gateway)
    let items = listed.map { V1.Trash.Item($0) }.filter { $0.owner.isExactly(caller.user) }
    var claimed: [V1.RestoredFiles] = []
    for var container in files {
      if let node = container.node, unreachable.contains(node) {
        throw APIError(.unavailable, "node \(node) may have files of its containers, and does not answer")
      }
      let candidates = items.filter { $0.origin == container.id && (container.node ?? $0.node) == $0.node }
      guard let item = candidates.last else { continue }
      try await claimCall(ItemRequest(id: item.id).json, on: item.node, gateway)
      container.id = item.id
      container.node = item.node
      claimed.append(container)
    }
    return claimed
  }

  /// Collects the items that the caller may see from all nodes.
  ///
  /// - Parameter id: The only item that is needed. Nodes of earlier versions still answer with all.
  /// - Returns: The items, oldest first, and the nodes that did not answer.
  private func list(for caller: Caller, id: String? = nil, _ gateway: Gateway) async throws -> (
    items: [JSON], unreachable: [String]
  ) {
    let request = ListRequest(owner: caller.listedOwner, id: id).json
    var items: [(item: JSON, order: Timestamp)] = []
    var unreachable: [String] = []
    for (node, _) in try await gateway.daemons() {
      guard
        let found = try? await listCall(request, on: node, gateway).arrayValue
      else {
        unreachable.append(node ?? "")
        continue
      }
      // A node knows the true order of its own items, so dates only decide between nodes.
      var order = Timestamp(milliseconds: .min)
      for item in found {
        order = max(order, V1.Trash.Item(item).deletedAt)
        items.append((item.with(["node": node.map(JSON.string)]), order))
      }
    }
    let visible = items.sorted { $0.order < $1.order }.map(\.item).filter {
      gateway.allows(.get, kind: V1.Trash.Item($0).kind, name: V1.Trash.Item($0).name, by: caller)
    }
    return (visible, unreachable)
  }

  /// Returns the deleted resources that the caller may see and that wait for one of these nodes.
  private func pendingDeletions(on nodes: [String], for caller: Caller, _ gateway: Gateway) async throws -> [JSON] {
    var pending: [JSON] = []
    for name in nodes where !name.isEmpty {
      guard let node = try await gateway.store.find(V1.Node.self, NodeRecord.key(name)) else { continue }
      for entry in node.status.pendingDeletions {
        let isListed = caller.listedOwner.map { $0.isExactly(entry.owner) } ?? true
        guard isListed, gateway.allows(.get, kind: entry.kind, name: entry.name, by: caller) else { continue }
        pending.append(entry.json.with(["node": .string(name)]))
      }
    }
    return pending
  }

  /// Finds the item that the request names, authorizes `action` on it, and runs `body` while no other request may use
  /// it.
  private func withItem(
    _ context: HTTPContext, _ gateway: Gateway, _ action: AccessAction,
    _ body: (V1.Trash.Item, Caller) async throws -> HTTPResponse
  ) async throws -> HTTPResponse {
    let id = context.parameter("id")
    let caller = try context.caller()
    let items = try await list(for: caller, id: id, gateway).items.map { V1.Trash.Item($0) }
    guard let item = items.first(where: { $0.id == id && $0.owner.isExactly(caller.user) }) else {
      throw APIError(.notFound, "\"\(id.prefix(80))\" is not in the trash")
    }
    try gateway.authorize(action, kind: item.kind, name: item.name, by: caller)
    guard busyIDs.withLock({ $0.insert(id).inserted }) else {
      throw APIError(.conflict, "another request is working on it")
    }
    defer { busyIDs.withLock { _ = $0.remove(id) } }
    return try await body(item, caller)
  }
}
