import ClusterAPI
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Secrets
import Store
import Synchronization

/// Keeps Compose projects and carries out what `aether compose` and the console ask for, always with the permissions of
/// the user who asks. `schemas/compose.yaml` describes its routes.
public final class ComposeService: Service {
  /// What exists while the API accepts requests.
  private struct Serving: Sendable {
    /// The router for calls to the daemon's own API.
    let router: Router
    let runner: ProjectRunner
  }

  public static let kinds = [ControlledKind.stored(ProjectKind.definition)]
  public static var contract: [UInt8] { PackageResources.compose_yaml }

  private let keys: SecretKeys
  private let serving = Mutex<Serving?>(nil)

  public init(_ settings: NoSettings, _ context: ServiceContext) throws {
    guard let secrets = context.service((any SecretKeeper).self) else {
      throw APIError(.internal, "Compose projects need the service of secrets")
    }
    keys = secrets.keys
  }

  public func routes(_ gateway: Gateway) -> [Route] {
    [
      Route(.post, "/v1/compose/plans") { [self] in try await plan($0, $1, gateway) },
      Route(.get, "/v1/compose/projects/{project}/services/{service}", progress),
      Route(.post, "/v1/compose/runs") { [self] request, context in
        let body = try await ComposeRequest(request)
        let api = try api(body.name ?? "", as: request, context)
        return .json(try await runs(gateway).submit(body, api, by: context.caller()).json)
      },
      Route(.get, "/v1/compose/projects/{project}/runs/{run}") { [self] request, context in
        try request.checkQuery([])
        return try await runs(gateway).follow(context.parameter("run"), of: Self.key(context), by: context.caller())
      },
      Route(.delete, "/v1/compose/projects/{project}/runs/{run}") { [self] request, context in
        try request.checkQuery([])
        try request.requireAccept("application/json")
        let run = context.parameter("run")
        return .json(try await runs(gateway).cancel(run, of: Self.key(context), by: context.caller()).json)
      },
      Route(.get, "/v1/compose/projects/{project}/sources/{source}") { [self] request, context in
        try request.checkQuery([])
        try request.requireAccept("application/json")
        let access = SourceAccess(gateway: gateway, records: try started().runner.records)
        let source = try await access.describe(
          context.parameter("source"), of: Self.name(context), by: context.caller())
        return .json(source.json)
      },
    ]
  }

  /// Makes deleting a project the same as `down`.
  public func intercept(_ route: Route, _ gateway: Gateway) -> Route {
    guard route.method == .delete, route.pattern == "/v1/{kinds}/{name}" else { return route }
    var route = route
    route.handler = route.handler.wrapped { [self] request, context, next in
      guard context.parameter("kinds") == ProjectKind.definition.plural else { return try await next(request, context) }
      let key = try gateway.key(kind: V1.Project.kind, context)
      try gateway.authorize(.delete, kind: key.kind, name: key.name, by: context.caller())
      try request.checkQuery(["purge"])
      try request.requireAccept("application/json")
      guard try !request.queryFlag("purge") else {
        throw APIError.invalid("purge", "is not possible for a project", accepted: "aether compose down -v")
      }
      let project = try await gateway.store.get(V1.Project.self, key)
      let down = V1.ComposeRequest(action: .down, name: project.spec.name)
      _ = try await api(project.spec.name, as: request, context).call("POST", "/v1/compose/runs", body: down.json)
      return .resource(project.untyped, status: .accepted)
    }
    return route
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () async -> Void {
    let router = gateway.router()
    let records = ProjectRecords(gateway, SourceVault(gateway: gateway, keys: keys))
    let runner = ProjectRunner(records, gateway, router, loop: group.next())
    serving.withLock { $0 = Serving(router: router, runner: runner) }
    let resuming = Task { if await gateway.membership.leadership() { await runner.resume() } }
    return { [self] in
      resuming.cancel()
      await resuming.value
      await runner.stop()
      serving.withLock { $0 = nil }
    }
  }

  public func stop(endsWork: Bool) {}

  private func started() throws(APIError) -> Serving {
    guard let serving = serving.withLock({ $0 }) else {
      throw APIError(.unavailable, "the daemon is starting or stopping")
    }
    return serving
  }

  private func runs(_ gateway: Gateway) async throws -> RunRoutes {
    guard gateway.membership.isLeader else {
      throw APIError(.unavailable, "only the leader of the cluster runs Compose projects; send this to a control plane")
    }
    let runner = try started().runner
    try await runner.hasResumed.wait()
    return RunRoutes(gateway: gateway, runner: runner)
  }

  /// Returns a client of the daemon's API that uses the credentials of `request`.
  private func api(_ project: String, as request: HTTPRequest, _ context: HTTPContext) throws(APIError) -> CallersAPI {
    CallersAPI(name: project, client: InProcessClient(try started().router, asSenderOf: request.head, context))
  }

  private static func name(_ context: HTTPContext) throws(APIError) -> String {
    try ComposeRequest.checked(context.parameter("project"), field: "project")
  }

  private static func key(_ context: HTTPContext) throws -> ResourceKey {
    ProjectKind.key(of: try name(context), owner: try context.caller().user)
  }

  /// Responds with the steps that the requested action would take.
  private func plan(_ request: HTTPRequest, _ context: HTTPContext, _ gateway: Gateway) async throws -> HTTPResponse {
    let body = try await ComposeRequest(request)
    let options = body.options
    var planner = Planner(api: try api(body.name ?? "", as: request, context))
    switch body.action {
    case .up:
      try gateway.authorize(.apply, kind: V1.Pod.kind, .some, by: try context.caller())
      let access = SourceAccess(gateway: gateway, records: try started().runner.records)
      try await planner.up(access.source(of: body, by: context.caller()), options)
    case .create, .undo:
      throw APIError.invalid("action", "is \"\(body.action.rawValue)\"", accepted: "up, start, stop, restart, down")
    case .start, .restart: try await planner.start(options.services, restarts: body.action == .restart)
    case .stop: try await planner.stop(options.services)
    case .down:
      for field in [V1.ComposeRequest.Field.services, .fileServices] where options.has(field) {
        throw APIError.invalid(field.rawValue, "is not possible in a plan for down", accepted: "it in a run")
      }
      try await planner.down(withVolumes: options.volumes == true)
    }
    return try .json(text: try await Gateway.compute { [planner] in planner.plan.json.bytes() })
  }

  /// Responds with whether a service has reached a condition, is still on its way, or has failed.
  @Sendable private func progress(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["condition", "stage", "waited"])
    try request.requireAccept("application/json")
    let condition = try request.queryChoice("condition", Dependency.Condition.self) ?? .started
    let waited = try request.queryInteger("waited", 0...1_000_000_000_000) ?? 0
    let api = try api(Self.name(context), as: request, context)
    let service = context.parameter("service")
    let pod = try await api.pods().first { $0.services.contains(service) }
    var wait = Wait(for: service, in: pod, toBe: condition, mayEnd: false)
    let timeInStage = Duration.milliseconds(request.query("stage").first == wait.stage ? waited : 0)
    try await wait.checkForFailure(after: timeInStage) { try await api.list(V1.Cell.kind) }
    var progress = V1.ComposeProgress(state: "reached", message: "", stage: wait.stage)
    switch wait.verdict {
    case .reached: break
    case .waiting(let state, _, _):
      progress.state = "waiting"
      progress.message = "service \(service) \(state)"
    case .failed(let state, let process):
      progress.state = "failed"
      progress.message = "service \(service) \(state)"
      if let process { progress.message += await api.lastLines(of: process) }
    }
    return .json(progress.json)
  }
}

extension ComposeService: TrashRestorer {
  public var restoredKind: String { V1.Project.kind }

  /// Stores a deleted project again, and begins the run that brings back its resources.
  public func restore(_ item: TrashItem, from node: String?, _ gateway: Gateway, by caller: Caller) async throws
    -> Resource
  {
    guard item.name == item.resource.metadata.name else {
      throw APIError.invalid("name", "is not possible for a project", accepted: "its own, \(item.resource.key.name)")
    }
    return try await runs(gateway).restore(item, by: caller)
  }
}
