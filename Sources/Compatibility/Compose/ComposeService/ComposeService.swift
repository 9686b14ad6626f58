import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net
import Synchronization

/// Tells clients other than the command line, such as the console, what `aether compose` would do. It changes nothing,
/// and reads only what the caller may read. `schemas/compose.yaml` describes its routes.
public final class ComposeService: Service {
  public static var contract: [UInt8] { PackageResources.compose_yaml }

  private let hasIPv6 = Surroundings.hostHasIPv6
  /// The router for calls to the daemon's own API. It is set only while the API accepts requests.
  private let router = Mutex<Router?>(nil)

  public init(_ settings: NoSettings, _ context: ServiceContext) {}

  public func routes(_ gateway: Gateway) -> [Route] {
    [
      Route(.post, "/v1/compose/plans") { [self] in try await plan($0, $1, gateway) },
      Route(.get, "/v1/compose/projects/{project}/services/{service}", progress),
    ]
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) -> @Sendable () async -> Void {
    let newRouter = gateway.router()
    router.withLock { $0 = newRouter }
    return { [self] in router.withLock { $0 = nil } }
  }

  public func stop(endsWork: Bool) {}

  /// Returns a client of the daemon's API that uses the credentials of `request`.
  private func api(_ project: String, as request: HTTPRequest, _ context: HTTPContext) throws(APIError) -> CallersAPI {
    guard let router = router.withLock({ $0 }) else {
      throw APIError(.unavailable, "the daemon is starting or stopping")
    }
    return CallersAPI(name: project, client: InProcessClient(router, asSenderOf: request.head, context))
  }

  /// Responds with the steps that the requested action would take.
  private func plan(_ request: HTTPRequest, _ context: HTTPContext, _ gateway: Gateway) async throws -> HTTPResponse {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let planRequest = try await request.withDocument { try PlanRequest($0) }
    var planner = Planner(api: try api(planRequest.name ?? "", as: request, context))
    switch planRequest.action {
    case .up:
      try gateway.authorize(.apply, kind: V1.Pod.kind, .some, by: try context.caller())
      try await planner.up(planRequest, hasIPv6: hasIPv6)
    case .start, .restart: try await planner.start(planRequest.services, restarts: planRequest.action == .restart)
    case .stop: try await planner.stop(planRequest.services)
    case .down: try await planner.down(withVolumes: planRequest.removesVolumes)
    }
    return try .json(text: try await Gateway.compute { [planner] in planner.plan.json.bytes() })
  }

  /// Responds with whether a service has reached a condition, is still on its way, or has failed.
  @Sendable private func progress(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery(["condition", "stage", "waited"])
    try request.requireAccept("application/json")
    let condition = try request.queryChoice("condition", Dependency.Condition.self) ?? .started
    let waited = try request.queryInteger("waited", 0...1_000_000_000_000) ?? 0
    let api = try api(PlanRequest.checked(context.parameter("project"), field: "project"), as: request, context)
    let service = context.parameter("service")
    let pod = try await api.pods().first { $0.services.contains(service) }
    var wait = Wait(for: service, in: pod, toBe: condition, mayEnd: false)
    try await wait.checkForFailure(after: .milliseconds(request.query("stage").first == wait.stage ? waited : 0), api)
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
