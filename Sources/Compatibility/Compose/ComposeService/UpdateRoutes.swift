import ComposePlanning
import ComposeSchema
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Store

/// The routes that turn a project's automatic updates on and off, and the webhook for pushes.
struct UpdateRoutes: Sendable {
  private static let hookPrefix = "/v1/compose/hooks/"
  private static let hookBytesMax = 5 << 20

  let gateway: Gateway
  /// Returns the updater, and throws unless this daemon leads.
  let updater: @Sendable () throws -> ProjectUpdater

  /// Lets requests to the webhook in without credentials. Its handler checks their signatures.
  static let admit: HTTPMiddleware = { request, context, next in
    var context = context
    if request.method == .post, request.path.hasPrefix(hookPrefix) { context[Admission.self] = .stranger }
    return try await next(request, context)
  }

  var all: [Route] {
    [
      Route(.put, "/v1/compose/projects/{project}/image-updates", scheduleImages),
      Route(.delete, "/v1/compose/projects/{project}/image-updates") { request, context in
        try await turnOff(request, context) { $0.stopImageUpdates() }
      },
      Route(.put, "/v1/compose/projects/{project}/git", follow),
      Route(.delete, "/v1/compose/projects/{project}/git") { request, context in
        try await turnOff(request, context) { $0.stopFollowing() }
      },
      Route(.post, "/v1/compose/hooks/{owner}/{project}", notify),
    ]
  }

  @Sendable private func scheduleImages(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let name = try authorizedProject(request, context)
    let caller = try context.caller()
    var settings = try await Self.spec(with: .imageUpdates, from: request).imageUpdates ?? .empty
    _ = try settings.parsedSchedule()
    settings.author = UpdateAuthor(caller, gateway)
    let records = try updater().records
    let stored = try await gateway.store.get(V1.Project.self, ProjectKind.key(of: name, owner: caller.user))
    for source in stored.spec.sources {
      _ = try await SourceAccess(gateway: gateway, records: records).read(source.id, of: name, by: caller)
    }
    let project = try await records.edit(name, owner: caller.user, by: caller) { project in
      project.spec.imageUpdates = settings
      project.spec[.suspend] = nil
      project.status.imageUpdates = V1.ProjectImageStatus(attempts: project.status.imageUpdates?.attempts)
    }
    return .resource(project.untyped)
  }

  @Sendable private func follow(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let name = try authorizedProject(request, context)
    let caller = try context.caller()
    try gateway.authorize(.apply, kind: V1.Pod.kind, .some, by: caller)
    var settings = try await Self.spec(with: .git, from: request).git ?? .empty
    try settings.check()
    settings.author = UpdateAuthor(caller, gateway)
    let updater = try updater()
    try await GitSecrets(settings, for: caller, gateway, updater.secrets).check()
    let project = try await updater.records.edit(name, owner: caller.user, by: caller, creates: true) { project in
      project.spec.git = settings
      project.spec[.suspend] = nil
      let last = project.status.git
      project.status.git = V1.ProjectGitStatus(commit: last?.commit, updatedAt: last?.updatedAt)
    }
    return .resource(project.untyped)
  }

  private func turnOff(_ request: HTTPRequest, _ context: HTTPContext, _ change: (inout Typed<V1.Project>) -> Void)
    async throws -> HTTPResponse
  {
    let name = try authorizedProject(request, context)
    return .resource(try await updater().records.edit(name, owner: context.caller().user, change).untyped)
  }

  /// Starts a fetch. The answer to a wrong signature does not tell whether the project exists.
  @Sendable private func notify(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    let name = try ComposeRequest.checked(context.parameter("project"), field: "project")
    let key = ProjectKind.key(of: name, owner: context.parameter("owner"))
    let body = try await request.body.collect(upTo: Self.hookBytesMax)
    let updater = try updater()
    guard let secret = try await updater.records.find(key)?.spec.git?.webhookSecret,
      let values = try? await updater.secrets.secret(secret, owner: key.owner),
      let token = GitSecrets.webhookToken(in: values), PushSignature.isValid(request.headers, body: body, token: token)
    else {
      throw APIError(
        .unauthenticated, "the request is not signed with the token of this project's webhook",
        accepted: "X-Hub-Signature-256, X-Gitea-Signature or X-Gitlab-Token")
    }
    updater.requestFetch(of: key)
    return .json([:], status: .accepted)
  }

  /// Returns the name of the project in the path, if the caller may change it.
  private func authorizedProject(_ request: HTTPRequest, _ context: HTTPContext) throws -> String {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let caller = try context.caller()
    let name = try ComposeRequest.checked(context.parameter("project"), field: "project")
    let key = ProjectKind.key(of: name, owner: caller.user)
    try gateway.authorize(.apply, kind: key.kind, name: key.name, by: caller)
    return name
  }

  /// Returns a validated spec that has the body of the request as one of its fields.
  private static func spec(with field: V1.Project.Spec.Field, from request: HTTPRequest) async throws
    -> V1.Project.Spec
  {
    let body = try await request.document()
    guard body.objectValue != nil else { throw APIError.invalid("body", "is \(body.typeName)", accepted: "an object") }
    guard !V1.Project.Spec.Git(body).has(.author) else {
      throw APIError.invalid("spec.\(field.rawValue).author", "is set by the daemon", accepted: "no such field")
    }
    var spec = V1.Project.Spec(name: "project")
    spec[field] = body
    return try V1.Project.schema.validated(spec.json, as: V1.Project.Spec.self)
  }
}
