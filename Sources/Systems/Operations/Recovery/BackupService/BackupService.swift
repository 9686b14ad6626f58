import AgentsSchema
import BackupFormat
import ClusterAPI
import ContainersSchema
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import MachinesSchema
import Model
import Net
import Node
import OperationsSchema
import Synchronization

/// The service that backs up all nodes, and serves the routes that run, list, verify and restore backups.
public final class BackupService: Service {
  public struct Settings: ServiceSettings {
    public static let section = "backups"
    public static let hasFields = false

    public init() {}
    public mutating func read(_ section: JSON) throws(APIError) {
      throw .invalid(Self.section, "has no settings", accepted: "a resource of the kind Backup")
    }
  }

  // The control loop makes cores only for the kinds of drivers.
  public static let kinds = [ControlledKind(BackupSpec.definition)]
  public static let administratorKinds = [BackupSpec.kind]
  public static var contract: [UInt8] { PackageResources.backups_yaml }

  private static let restorableKinds = [
    V1.Volume.kind, V1.Machine.kind, V1.MachineSnapshot.kind, V1.Agent.kind, V1.Cell.kind,
  ]

  private let calls: BackupCalls
  private let runner = Mutex<BackupRunner?>(nil)

  public init(_ settings: Settings, _ context: ServiceContext) async throws { calls = BackupCalls(context) }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let runner = BackupRunner(calls, gateway, loop: group.next())
    self.runner.withLock { $0 = runner }
    let task = Task { if await gateway.membership.leadership() { await runner.run() } }
    return {
      task.cancel()
      await task.value
    }
  }

  public func stop(endsWork: Bool) async { runner.withLock { $0 = nil } }

  public func routes(_ gateway: Gateway) -> [Route] {
    @Sendable func backup(_ request: HTTPRequest, _ context: HTTPContext) async throws -> Resource {
      try context.caller().requireAdministrator()
      try request.checkQuery([])
      return try await gateway.store.get(gateway.key(kind: BackupSpec.kind, context))
    }
    return calls.routes + [
      Route(.get, "/v1/backups/{name}/runs") { [self] request, context in
        try request.requireAccept("application/json")
        return .json(try await list(backup(request, context), gateway))
      },
      Route(.post, "/v1/backups/{name}/runs") { [self] request, context in
        let backup = try await backup(request, context)
        guard let runner = runner.withLock({ $0 }) else { throw APIError(.unavailable, "the daemon is starting") }
        return .progress { try await runner.start(backup, $0).value.json }
      },
      Route(.post, "/v1/backups/{name}/verifications") { [calls] request, context in
        let requests = try await calls.requests(for: backup(request, context), gateway)
        return .progress { report in
          for (node, request) in requests {
            try await calls.verify(request.json, on: node, gateway) { text in
              report((node.map { "node \($0): " } ?? "") + text)
            }
          }
          return [:]
        }
      },
      Route(.post, "/v1/backups/{name}/restores") { [self] request, context in
        try await restore(from: backup(request, context), request.document(), by: context.caller(), gateway)
      },
    ]
  }

  /// Lists the runs in the repositories of all nodes. A node that fails is named among the problems.
  private func list(_ backup: Resource, _ gateway: Gateway) async throws -> JSON {
    var items: [JSON] = []
    var problems: [String] = []
    for (node, request) in try await calls.requests(for: backup, gateway) {
      do {
        items +=
          try await calls.list(request.json, on: node, gateway).arrayValue?.map {
            $0.with(["node": node.map(JSON.string)])
          }
          ?? []
      } catch { problems.append((node.map { "node \($0): " } ?? "") + error.message) }
    }
    return V1.BackupRuns(items: items.map { .init($0) }.sorted { $0.id < $1.id }, problems: problems).json
  }

  /// Restores one resource. Its node downloads the data into the trash, and the resource is then declared from there.
  private func restore(from backup: Resource, _ document: JSON, by caller: Caller, _ gateway: Gateway) async throws
    -> HTTPResponse
  {
    var reader = try FieldReader(document, path: "")
    let key = ResourceKey(
      owner: try reader.optionalString("owner") ?? caller.user, kind: try reader.string("kind"),
      name: try reader.string("name"))
    let name = try reader.optionalString("as") ?? key.name
    let wantedNode = try reader.optionalString("node")
    let run = try reader.optionalString("from")
    try reader.refuseUnknown()
    guard Self.restorableKinds.contains(key.kind) else {
      throw APIError.invalid(
        "kind", "is \"\(key.kind.prefix(80))\"", accepted: Self.restorableKinds.joined(separator: ", "))
    }
    guard ResourceName.isValid(name, allowsUnderscores: gateway.kinds[key.kind]?.allowsUnderscores == true) else {
      throw APIError.invalid(
        name == key.name ? "name" : "as", "is \"\(name.prefix(80))\"", accepted: ResourceName.accepted)
    }
    guard try await gateway.store.find(ResourceKey(owner: key.owner, kind: key.kind, name: name)) == nil else {
      throw APIError(.alreadyExists, "\(key.kind.lowercased()) \(name) exists; delete it, or use --as NAME")
    }
    let presentNode = try await gateway.store.find(key)?.metadata.node
    let node = wantedNode ?? presentNode ?? gateway.membership.node
    let requests = try await calls.requests(for: backup, gateway)
    guard let request = requests.first(where: { $0.node == node })?.request else {
      throw APIError.invalid("node", "is \"\((node ?? "").prefix(80))\"", accepted: "a node of the cluster")
    }
    let wanted = FetchRequest(repository: request, key: key, copyName: name, run: run)
    return .progress { [calls] report in
      var resource = try Resource(json: await calls.fetch(wanted.json, on: node, gateway, onProgress: report))
      guard resource.key == key else { throw APIError(.unavailable, "the node restored a different resource") }
      // A copy is not part of the original's set or Compose project, which would prune it.
      if name != key.name {
        resource.metadata.labels = resource.metadata.labels.filter { !$0.key.hasPrefix("aether/") }
      }
      do { return try await gateway.redeclare(resource, as: name, on: node, by: caller).json } catch {
        throw APIError(
          .failedPrecondition,
          "\(error.message). The data is in the trash: aether trash restore \(resource.metadata.uid)")
      }
    }
  }
}
