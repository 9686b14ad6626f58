import AgentsSchema
import AppsSchema
import Archive
import AutomataSchema
import BackupFormat
import ClusterAPI
import ContainersSchema
import Gateway
import JSON
import MachinesSchema
import Model
import Store

/// Restores one resource or host path from the backups of any node, onto any node. It runs on the leader.
struct BackupRestorer: Sendable {
  private static let restorableKinds = [
    V1.Volume.kind, V1.Machine.kind, V1.MachineSnapshot.kind, V1.Agent.kind, V1.Cell.kind, V1.App.kind,
    V1.Automaton.kind,
  ]

  private let sources: BackupSources
  private let calls: BackupCalls
  private let gateway: Gateway
  private let caller: Caller
  private let item: RestoreItem
  private let run: String?
  /// The node whose backups the user has named.
  private let sourceNode: String?
  /// The node that the user wants the data on.
  private let targetNode: String?

  /// Reads and checks a request (`BackupRestore` in schemas/backups.yaml).
  init(_ document: JSON, from backup: Resource, by caller: Caller, _ calls: BackupCalls, _ gateway: Gateway)
    async throws
  {
    self.calls = calls
    self.gateway = gateway
    self.caller = caller
    var reader = try FieldReader(document, path: "")
    if let path = try reader.optionalString("path") {
      let target = try reader.optionalString("as")
      item = .hostPath(
        try Self.absolutePath(path, field: "path"),
        target: try Self.absolutePath(target ?? path, field: target == nil ? "path" : "as"))
    } else {
      item = try Self.resource(&reader, owner: caller.user, gateway.kinds)
    }
    sourceNode = try reader.optionalString("node")
    targetNode = try reader.optionalString("onto")
    run = try reader.optionalString("from")
    try reader.refuseUnknown()
    if case .resource(let key, let name) = item,
      try await gateway.store.find(ResourceKey(owner: key.owner, kind: key.kind, name: name)) != nil
    {
      throw APIError(.alreadyExists, "\(key.kind.lowercased()) \(name) exists; delete it, or use --as NAME")
    }
    sources = try await BackupSources(of: backup, gateway)
    if let sourceNode, !ResourceName.isValid(sourceNode) || sourceNode.contains("/") {
      throw APIError.invalid("node", "is \"\(sourceNode.prefix(80))\"", accepted: "the name of a node")
    }
    let connected = sources.members.filter { $0.presence == .connected }.compactMap(\.node)
    if let targetNode, !connected.contains(targetNode) {
      let accepted = connected.isEmpty ? "none outside a cluster" : connected.joined(separator: ", ")
      throw APIError.invalid(
        "onto", "is \"\(targetNode.prefix(80))\", which is not a connected node", accepted: accepted)
    }
  }

  private static func absolutePath(_ text: String, field: String) throws(APIError) -> String {
    guard text.hasPrefix("/"), let path = TreePath(text), !path.isTop else {
      throw .invalid(field, "is \"\(text.prefix(80))\"", accepted: "an absolute path without .., other than /")
    }
    return path.absolute
  }

  private static func resource(_ reader: inout FieldReader, owner: String, _ kinds: KindRegistry) throws(APIError)
    -> RestoreItem
  {
    let key = ResourceKey(
      owner: try reader.optionalString("owner") ?? owner, kind: try reader.string("kind"),
      name: try reader.string("name"))
    let name = try reader.optionalString("as") ?? key.name
    guard restorableKinds.contains(key.kind) else {
      throw .invalid("kind", "is \"\(key.kind.prefix(80))\"", accepted: restorableKinds.joined(separator: ", "))
    }
    guard ResourceName.isValid(name, allowsUnderscores: kinds[key.kind]?.allowsUnderscores == true) else {
      throw .invalid(name == key.name ? "name" : "as", "is \"\(name.prefix(80))\"", accepted: ResourceName.accepted)
    }
    return .resource(key, copyName: name)
  }

  /// Restores the item, and returns the declared resource or the restored `path` with its `node`.
  func restore(_ report: @escaping NodeCall.ProgressHandler) async throws -> JSON {
    let (node, result) = try await withDeadline(sources.spec.timeout, of: "the restore", report: report) { report in
      try await fetchFromRightSource(report)
    }
    guard case .resource(let key, let name) = item else { return result.with(["node": node.map(JSON.string)]) }
    var resource = try Resource(json: result)
    guard resource.key == key else { throw APIError(.unavailable, "the node restored a different resource") }
    // A copy is not part of the original's set or Compose project, which would prune it.
    if name != key.name {
      resource.metadata.labels = resource.metadata.labels.filter { !$0.key.hasPrefix("aether/") }
    }
    // A resource that is tied to its old node could not stay where its data is now.
    if let pinned = try resource.metadata.placement()?.node, pinned != node {
      resource.metadata.declaredPlacement = resource.metadata.declaredPlacement?.with(["node": node.map(JSON.string)])
    }
    do { return try await gateway.redeclare(resource, as: name, on: node, by: caller).json } catch {
      throw APIError(
        .failedPrecondition, "\(error.message). The data is in the trash: aether trash restore \(resource.metadata.uid)"
      )
    }
  }

  /// Fetches the item from the node that it is on, or else from the only node whose backup has it.
  private func fetchFromRightSource(_ report: @escaping NodeCall.ProgressHandler) async throws -> (String?, JSON) {
    var candidates = sourceNode.map(sources.sources) ?? sources.all
    if candidates.count == 1 { return try await fetch(from: candidates[0], report) }
    var absence: APIError?
    if sourceNode == nil, case .resource(let key, _) = item,
      let node = try await gateway.store.find(key)?.metadata.node,
      let present = sources.members.first(where: { $0.node == node })
    {
      do { return try await fetch(from: present, report) } catch let error as APIError where error.code == .notFound {
        // It has moved there since the backup.
        absence = error
        candidates.removeAll { $0.node == node }
      }
    }
    return try await fetch(from: find(among: candidates, otherwise: absence, report), report)
  }

  /// Returns the only source whose backup has the item.
  private func find(
    among candidates: [BackupSource], otherwise absence: APIError?, _ report: @escaping NodeCall.ProgressHandler
  ) async throws -> BackupSource {
    var holders: [BackupSource] = []
    var holdersByPredecessor: [BackupSource] = []
    var problems: [String] = []
    for source in candidates {
      report(source.prefix + "looking for " + item.title)
      let request = FetchRequest(repository: source.reader.request, item: item, run: run)
      do {
        let answer = try await calls.find(request.json, on: source.reader.node, gateway, onProgress: report)
        switch ItemPresence(answer) {
        case .inRequestedBackup: holders.append(source)
        case .inBackupOfPredecessor: holdersByPredecessor.append(source)
        case .absent: break
        }
      } catch {
        try Task.checkCancellation()
        if !source.isEmpty(given: error) { problems.append(source.prefix + error.message) }
      }
    }
    // The backups of a removed node never change, so they are older than those of a node that has the item now.
    if holders.contains(where: { $0.presence == .connected }) {
      holders.removeAll { $0.presence == .removed }
    } else {
      holders += holdersByPredecessor
    }
    guard holders.count < 2 else {
      let nodes = holders.compactMap(\.node).joined(separator: ", ")
      throw APIError(.conflict, "the backups of several nodes have \(item.title); choose with --node: \(nodes)")
    }
    guard let holder = holders.first else {
      let which = run.map { "backup \"\($0.prefix(80))\"" } ?? "latest backup"
      let whose = sourceNode.map { "node \($0)" } ?? "any node"
      let text = absence?.message ?? "\(item.title) is not in the \(which) of \(whose); see --from, --node and --of"
      throw APIError(.notFound, ([text] + problems).joined(separator: "; "))
    }
    for problem in problems { report(Restic.warningPrefix + problem) }
    if holder.presence == .removed, sourceNode == nil {
      report(Restic.warningPrefix + "using the backups of the removed node \(holder.node ?? "")")
    }
    return holder
  }

  /// Fetches the item from a source, and returns the node that has it now together with that node's result.
  private func fetch(from source: BackupSource, _ report: @escaping NodeCall.ProgressHandler) async throws -> (
    String?, JSON
  ) {
    let leader = gateway.membership.node
    let target = targetNode ?? (source.presence == .connected ? source.node : leader)
    if target == source.node, source.presence == .connected {
      let request = FetchRequest(repository: source.request, item: item, run: run)
      return (target, try await calls.fetch(request.json, on: target, gateway, onProgress: report))
    }
    let request = FetchRequest(repository: source.requestForLeader, item: item, run: run)
    do {
      guard let target, target != leader else {
        return (leader, try await calls.fetch(request.json, on: nil, gateway, onProgress: report))
      }
      return (target, try await calls.transfer.send(request, to: target, gateway, report))
    } catch let error as APIError where error.cause == .neverCreated && source.request.restic.localFolder != nil {
      throw APIError(
        .notFound,
        "the leader has no \(source.request.restic.repository); mount or copy that folder of node \(source.node ?? "") there"
      )
    }
  }
}
