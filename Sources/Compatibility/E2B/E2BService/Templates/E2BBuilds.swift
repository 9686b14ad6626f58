import AgentService
import AgentsSchema
import Gateway
import HTTP
import HTTPServer
import Images
import JSON
import Model
import Node

/// The routes for building templates. A client creates a build, uploads the files of each `COPY`, sends the steps, and
/// polls the log.
extension E2BAPI {
  private static let logEntriesPerResponseMax = 100

  var buildRoutes: [Route] {
    [
      Route(.post, "/e2b/v3/templates", createBuild), Route(.get, "/e2b/templates/{name}/files/{hash}", offerUpload),
      Route(.put, "/e2b/uploads/{hash}", upload).with(.streamsBody),
      Route(.post, "/e2b/v2/templates/{name}/builds/{build}", startBuild),
      Route(.get, "/e2b/templates/{name}/builds/{build}/status", buildStatus),
      Route(.post, "/e2b/built-ins/{name}", buildBuiltIn), Route(.post, "/e2b/relayed/{name}/step", stepForGateway),
    ]
  }

  /// Registers a build, which then waits for its files and steps.
  @Sendable private func createBuild(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let caller = try context.caller()
    try gateway.authorize(.apply, kind: V1.Agent.kind, .some, by: caller)
    var reader = try await Self.fields(of: request)
    let name = TemplateName(try reader.optionalString("alias") ?? reader.string("name"))
    guard (1...128).contains(name.name.count) else {
      throw APIError.invalid("name", "is empty or too long", accepted: "NAME or NAME:TAG, with 1 to 128 characters")
    }
    let tags = try name.tags([name.givenTag].compactMap(\.self) + reader.stringArray("tags"))
    // The disk gets a tenth more than the requested free space, for the overhead of the file system.
    let disk = try reader.integer("minFreeDiskMb", 0...90 << 10).map { ($0 * 11 / 10) << 20 }
    let size = JSON.null.with([
      "cpu": try reader.integer("cpuCount", 1...AgentSpec.millicores.upperBound / 1000).map(JSON.integer),
      "memory": try reader.integer("memoryMB", AgentSpec.memoryMebibytes).map { .string("\($0)Mi") },
      "disk": disk.flatMap { $0 > V1.Agent.Spec(settings.size).disk ? .integer($0) : .none },
    ])
    for field in ["maxCpuCount", "maxMemoryMB"] { try reader.refuse(field, "a sandbox has one size") }
    try reader.refuseUnknown()
    let build = try builds.add(
      Build(owner: caller.user, name: name.name, tags: tags.isEmpty ? [TemplateName.defaultTag] : tags, size: size))
    return .json(
      [
        "templateID": .string(name.name), "buildID": .string(build.id), "public": false, "names": [name.name].json,
        "aliases": [name.name].json, "tags": build.tags.json,
      ], status: .accepted)
  }

  // MARK: Files

  /// Responds with whether the files of a `COPY` are already present, and with a URL to upload them to.
  @Sendable private func offerUpload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let hash = context.parameter("hash")
    let caller = try context.caller()
    try gateway.authorize(.apply, kind: V1.Agent.kind, .some, by: caller)
    let isPresent = await hasImage(try Recipe.imageName(ofUpload: hash), caller)
    let path = "/e2b/uploads/" + hash
    let ticket = try E2BTicket.make(for: path, lifetime: .seconds(3600), request, gateway)
    let url = "\(context.peer.isSecure ? "https" : "http")://\(request.head.authority)\(path)?ticket=\(ticket)"
    return .json(["present": .bool(isPresent), "url": .string(url)], status: .created)
  }

  /// Stores the files of a `COPY` as an image, so that they count towards the disk quota.
  @Sendable private func upload(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let name = try Recipe.imageName(ofUpload: context.parameter("hash"))
    let options: JSON = ["containerfile": "FROM scratch\nCOPY . /\n", "tags": [.string(name)]]
    try await calls(request, context).buildImage(options, files: request.body)
    return .json([:] as JSON)
  }

  // MARK: Building

  private func findBuild(_ context: HTTPContext) throws -> Build? {
    let id = context.parameter("build")
    let name = context.parameter("name")
    return builds.ownedBy(try context.caller().user).first { $0.id == id && $0.name == name }
  }

  private static func missingBuild(_ context: HTTPContext) -> APIError {
    APIError(.notFound, "there is no build \(context.parameter("build").prefix(80)); the daemon may have restarted")
  }

  /// Runs `work` in the background as the given build, unless that has already been started. The work continues if the
  /// client disconnects. Afterwards unused template images are removed, except after a failed built-in build.
  func run(_ build: Build, _ calls: E2BCalls, _ work: @escaping @Sendable () async throws -> Void) {
    guard build.start() else { return }
    Task(executorPreference: calls.context.peer.loop) {
      var failure: (any Error)?
      do { try await work() } catch { failure = error }
      if failure == nil || !build.isBuiltIn { await removeUnusedImages(calls, ending: build) }
      build.end(failure)
    }
  }

  /// Reads the recipe from the request, and starts a registered build in the background.
  @Sendable private func startBuild(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try gateway.authorize(.apply, kind: V1.Agent.kind, .some, by: context.caller())
    guard let build = try findBuild(context), !build.isBuiltIn else { throw Self.missingBuild(context) }
    let recipe: Recipe
    let calls: E2BCalls
    do {
      var reader = try await Self.fields(of: request)
      recipe = try Recipe(&reader)
      calls = try self.calls(request, context)
    } catch {
      if build.start() { build.end(error) }
      throw error
    }
    run(build, calls) { try await buildTemplate(build, recipe, calls) }
    return HTTPResponse(status: .accepted)
  }

  /// Starts the build of a built-in template, for `aether agent e2b-build`.
  @Sendable private func buildBuiltIn(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try gateway.authorize(.apply, kind: V1.Agent.kind, .some, by: context.caller())
    guard let template = BuiltInTemplate(rawValue: context.parameter("name")) else {
      throw APIError.invalid("name", "is not a built-in template", accepted: BuiltInTemplate.names)
    }
    return .json(["buildID": .string(try build(template, calls(request, context)).id)], status: .accepted)
  }

  /// Builds a template and leaves it as a hibernated agent. If the base is an image, the image builder runs the steps.
  /// Any other base is a sandbox, and the steps run in a fork of it.
  private func buildTemplate(_ build: Build, _ recipe: Recipe, _ calls: E2BCalls) async throws {
    let caller = try calls.context.caller()
    let request = HTTPRequest(head: calls.origin)
    build.begin(step: "base", "preparing the base image")
    var base: TemplateOrigin
    var needsBuilder = !recipe.steps.isEmpty || recipe.commands != [:]
    switch recipe.base {
    case .template(let name): base = try await origin(of: name, calls, timeout: .seconds(3600))
    case .image(let name, let credentials):
      base = origin(image: name)
      needsBuilder = needsBuilder || credentials != nil
    }
    for case .copy(let copy) in recipe.steps.map(\.action) where await !hasImage(copy.files, caller) {
      throw APIError(.failedPrecondition, "the files for \(copy.destination) have not been uploaded")
    }
    if let image = base.image {
      base =
        needsBuilder
        ? try await buildOrigin(recipe, on: image, base.process, build, calls)
        : origin(image: image, process: base.process)
    }
    // A start command replaces both commands of the base.
    let commands =
      recipe.commands["start"] == nil
      ? base.process.members("start", "ready").merging(recipe.commands) : recipe.commands
    let isInSandbox = base.image == nil
    let process = base.process.members("user", "directory").merging(isInSandbox ? [:] : commands)
    let spec = base.spec.merging(build.size).with([
      "sleepAfter": "5m", "e2bTemplate": ["name": .string(build.name), "tags": build.tags.json, "building": true],
      "e2bProcess": process == [:] && base.image != nil ? .none : process,
      "environment": await variables(of: base, for: caller), "egress": E2BSettings.rules(settings.egress),
      "e2bEgress": settings.sharedHosts.isEmpty ? .none : settings.sharedHosts.json,
    ])
    if !isInSandbox { build.begin(step: "finalize", "starting the template") }
    let agent = try await declare(E2BTemplate.buildPrefix + build.id, spec, by: caller)
    try await discarding(agent) {
      _ = try await ready(agent, timeout: nil, request, calls.context)
      var prepared: JSON = [:]
      if isInSandbox {
        var steps = SandboxSteps(api: self, agent: agent, build: build, calls: calls, context: StepContext(process))
        try await steps.run(recipe.steps)
        build.begin(step: "finalize", "starting the template")
        let environment = (spec["environment"] ?? [:]).merging(steps.environment)
        prepared = ["e2bProcess": steps.context.process.merging(commands), "environment": environment]
        // In a cell, each sandbox runs the start command itself, and must not find what an earlier run has left. So
        // only a machine runs it now.
        if await agent.isMachine {
          try await agent.take(update(agent.key, by: caller) { $0.merging(prepared) })
          _ = try await ready(agent, timeout: nil, request, calls.context)
        }
      }
      let finished = try await update(agent.key, by: caller) { spec in
        let template = spec["e2bTemplate"]?.with(["building": .none])
        return spec.merging(prepared).with(["state": "hibernated", "sleepAfter": "1s", "e2bTemplate": template])
      }
      await agent.take(finished)
      _ = try await ready(agent, timeout: nil, request, calls.context)
    }
    // A failure is only logged, since the newest build is used in any case.
    do { try await supersedeEarlier(than: agent, by: caller) } catch {
      build.log("earlier builds are kept: \(APIError(wrapping: error).message)")
    }
  }

  /// Runs the recipe's steps on an image with the image builder, and returns the resulting image as an origin.
  private func buildOrigin(_ recipe: Recipe, on base: String, _ process: JSON, _ build: Build, _ calls: E2BCalls)
    async throws
    -> TemplateOrigin
  {
    let file = RecipeFile(recipe, from: base, context: StepContext(process), variables: settings.environment)
    let name = TemplateImage.template.prefix + build.id
    try await buildImage(name, recipe, file, build, calls)
    // The user and the directory are read from the image, where the builder has expanded the variables in them.
    let defaults = ProcessDefaults(try await fleet.images.image(name, owner: build.owner, pull: .never).configuration)
    var stepContext = file.context
    stepContext.user = defaults.user ?? stepContext.user
    if stepContext.directory != nil { stepContext.directory = defaults.directory }
    return origin(image: name, process: process.members("start", "ready").merging(stepContext.process))
  }

  // MARK: Status

  /// Responds with the status of a build, and with its log entries from `logsOffset` on.
  @Sendable private func buildStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let id = context.parameter("build")
    let caller = try context.caller()
    try gateway.authorize(.logs, kind: V1.Agent.kind, .some, by: caller)
    let offset = Int(try request.queryInteger("logsOffset", 0...1 << 31) ?? 0)
    var state = Build.State()
    if let build = try findBuild(context) {
      state = build.state.value
    } else if let template = try await templates(of: caller).first(where: {
      $0.buildID == id || $0.resource.metadata.name == E2BTemplate.buildPrefix + id
    }) {
      state.phase = template.isBuilding ? .failed("the daemon has restarted during the build; build it again") : .ready
    } else {
      throw Self.missingBuild(context)
    }
    let entries = Array(state.logEntries.dropFirst(offset).prefix(Self.logEntriesPerResponseMax))
    let outcome: JSON =
      switch state.phase {
      case .waiting: ["status": "waiting"]
      case .building: ["status": "building"]
      case .ready: ["status": "ready"]
      case .failed(let reason):
        ["status": "error", "reason": ["message": .string(reason), "step": .string(state.step)]]
      }
    return .json(
      outcome.with([
        "templateID": .string(context.parameter("name")), "buildID": .string(id), "logEntries": .array(entries),
        "logs": .array(entries.compactMap { $0["message"] }),
      ]))
  }
}

extension StepContext {
  /// The user and the directory as fields of `spec.e2bProcess`.
  fileprivate var process: JSON { JSON.null.with(["user": .string(user), "directory": directory.map(JSON.string)]) }
}
