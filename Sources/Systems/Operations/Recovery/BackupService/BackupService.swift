import ClusterAPI
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import OperationsSchema
import Synchronization

/// The service that backs up all nodes, and serves the routes that run, cancel, list, verify and restore backups.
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

  private let calls: BackupCalls
  private let state: String
  private let isRehearsal: Bool
  private let runner = Mutex<BackupRunner?>(nil)

  public init(_ settings: Settings, _ context: ServiceContext) async throws {
    calls = BackupCalls(context)
    state = context.folders.state
    isRehearsal = context.isRehearsal
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let runner = BackupRunner(calls, gateway, loop: group.next(), state: state, isRehearsal: isRehearsal)
    self.runner.withLock { $0 = runner }
    let task = Task { if await gateway.membership.leadership() { await runner.run() } }
    return {
      task.cancel()
      await task.value
    }
  }

  public func stop(endsWork: Bool) async { runner.withLock { $0 = nil } }

  public func routes(_ gateway: Gateway) -> [Route] {
    @Sendable func backup(_ request: HTTPRequest, _ context: HTTPContext, query: Set<String> = []) async throws
      -> Resource
    {
      try context.caller().requireAdministrator()
      try request.checkQuery(query)
      return try await gateway.store.get(gateway.key(kind: BackupSpec.kind, context))
    }
    @Sendable func catalog(_ request: HTTPRequest, _ context: HTTPContext) async throws -> BackupCatalog {
      let sources = try await BackupSources(of: backup(request, context), gateway)
      return BackupCatalog(sources: sources, calls: calls, gateway: gateway)
    }
    return calls.routes + [
      Route(.get, "/v1/backups/{name}/runs") { request, context in
        try request.requireAccept("application/json")
        return .json(try await catalog(request, context).list().json)
      },
      Route(.post, "/v1/backups/{name}/runs") { [self] request, context in
        let backup = try await backup(request, context, query: ["acceptMissing"])
        let acceptsMissing = try request.queryFlag("acceptMissing")
        let runner = try startedRunner()
        return .progress { try await runner.startOnRequest(backup, acceptingMissing: acceptsMissing, $0).value.json }
      },
      Route(.post, "/v1/backups/{name}/cancellations") { [self] request, context in
        let backup = try await backup(request, context)
        try request.requireAccept("application/json")
        return .json(try await startedRunner().cancel(backup, by: context.caller().account).json)
      },
      Route(.post, "/v1/backups/{name}/verifications") { request, context in
        let catalog = try await catalog(request, context)
        return .progress { report in
          try await catalog.verify(report)
          return [:]
        }
      },
      Route(.post, "/v1/backups/{name}/restores") { [calls] request, context in
        let backup = try await backup(request, context)
        let restorer = try await BackupRestorer(request.document(), from: backup, by: context.caller(), calls, gateway)
        return .progress(restorer.restore)
      },
    ]
  }

  private func startedRunner() throws -> BackupRunner {
    guard let runner = runner.withLock({ $0 }) else { throw APIError(.unavailable, "the daemon is starting") }
    return runner
  }
}
