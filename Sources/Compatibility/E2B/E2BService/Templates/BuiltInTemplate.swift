import AgentService
import Gateway
import JSON
import Logging
import Model

/// A template that every daemon has. It is an image, which is built for each owner on first use.
enum BuiltInTemplate: String, CaseIterable, Sendable {
  case base
  case interpreter = "code-interpreter-v1"

  static let names = allCases.map(\.rawValue).joined(separator: ", ")
  private static let folder = "/opt/interpreter"

  /// The template's `spec.e2bProcess`. Kernels run as root, as on E2B.
  var process: JSON {
    guard self == .interpreter else { return [:] }
    return [
      "start": .string("sudo sh -c 'while :; do python3 \(Self.folder)/server.py; sleep 1; done'"),
      "ready": "curl -sSf --noproxy '*' http://127.0.0.1:49999/health",
    ]
  }

  var steps: [Recipe.Step] {
    func step(_ title: String, _ script: [UInt8], savedAs name: String? = nil) -> Recipe.Step {
      let text = String(decoding: script, as: UTF8.self)
      let command = name.map { "mkdir -p \(Self.folder) && printf %s \(text.quotedLiterally) >\(Self.folder)/\($0)" }
      return Recipe.Step(action: .run(command ?? text, user: "root"), title: title)
    }
    let base = [
      Recipe.Step(action: .environment([("LANG", "C.UTF-8")]), title: "setting the locale"),
      step("installing Python and Node.js", PackageResources.base_sh),
    ]
    guard self == .interpreter else { return base }
    return base + [
      step("installing Jupyter's kernels and Python's libraries", PackageResources.interpreter_sh),
      step("adding the interpreter", PackageResources.server_py, savedAs: "server.py"),
      step("adding its formats", PackageResources.formats_py, savedAs: "aether_formats.py"),
    ]
  }
}

extension E2BAPI {
  /// The time before a failed build is retried, so that a node without access to a registry does not retry for each
  /// sandbox.
  private static let retryInterval = Duration.seconds(600)

  /// Returns what is needed to build a template, and the name of the resulting image. Returns `nil` if the settings
  /// name no base image, in which case built-in templates are not built.
  func plan(of template: BuiltInTemplate) -> (recipe: Recipe, file: RecipeFile, image: String)? {
    guard let base = settings.baseImage else { return nil }
    let recipe = Recipe(from: base, template.steps)
    let file = RecipeFile(recipe, from: base, context: StepContext([:]), variables: settings.environment)
    return (recipe, file, "\(TemplateImage.builtIn.prefix)\(template.rawValue)-\(file.digest)")
  }

  /// Starts the build of a template, unless one is in progress, and returns it.
  func build(_ template: BuiltInTemplate, _ calls: E2BCalls) throws -> Build {
    guard let (recipe, file, image) = plan(of: template) else {
      throw APIError(.notFound, "template \(template.rawValue) was not found, since agents.e2b.baseImage is none")
    }
    let build = try builds.add(Build(owner: calls.context.caller().user, name: template.rawValue, isBuiltIn: true))
    run(build, calls) {
      do { try await buildImage(image, recipe, file, build, calls) } catch {
        Logger("e2b").warning(
          "cannot build a built-in template",
          ["template": .string(build.name), "owner": .string(build.owner), "error": .init(error)])
        throw error
      }
    }
    return build
  }

  /// Returns the origin of a built-in template, and waits up to `timeout` if the template must be built first.
  ///
  /// `base` also works where it cannot be built, but then has only the node's programs or BusyBox.
  func origin(of template: BuiltInTemplate, _ calls: E2BCalls, timeout: Duration) async throws -> TemplateOrigin {
    let caller = try calls.context.caller()
    let image = plan(of: template)?.image
    if let image, await hasImage(image, caller) { return origin(image: image, process: template.process) }
    if image == nil, template == .base { return fallbackOrigin }
    try gateway.authorize(.apply, kind: "Agent", .some, by: caller)
    let earlierBuilds = builds.ownedBy(caller.user).filter { $0.isBuiltIn && $0.name == template.rawValue }
    let lastFailure = earlierBuilds.map(\.state.value).last { $0.hasEnded && $0.phase != .ready }
    // An older image or the fallback stays in use while the build is tried in the background.
    let prefix = "\(TemplateImage.builtIn.prefix)\(template.rawValue)-"
    let olderImage = image == nil ? nil : try? await imageNames(calls).first { $0.hasPrefix(prefix) }
    let usesFallback = lastFailure != nil && template == .base
    if olderImage != nil || usesFallback {
      let isBuildDue = lastFailure.map { .now - $0.changedAt > Self.retryInterval } ?? true
      if isBuildDue { _ = try build(template, calls) }
      return olderImage.map { origin(image: $0, process: template.process) } ?? fallbackOrigin
    }
    let build = try build(template, calls)
    _ = await build.state.wait(atMost: timeout) { $0.hasEnded }
    let state = build.state.value
    switch state.phase {
    case .ready: return origin(image: image ?? "", process: template.process)
    case .failed where template == .base: return fallbackOrigin
    case .failed(let reason): throw APIError(.failedPrecondition, "template \(build.name) cannot be built: \(reason)")
    case .waiting, .building:
      throw APIError(
        .failedPrecondition,
        "template \(build.name) is being built for its first use, which takes a few minutes (\(state.title)); try "
          + "again later, or wait with: aether agent e2b-build \(build.name)")
    }
  }

  /// The origin for `base` when it has no image.
  private var fallbackOrigin: TemplateOrigin {
    // The sandbox's permissions depend on its isolation, so that is decided now.
    let hasMachines = fleet.machines.buildProgress != nil || (try? fleet.machines.edition()) != nil
    let isCell = settings.size["isolation"] ?? "auto" == "auto" && !hasMachines
    return TemplateOrigin(spec: isCell ? settings.size.with(["isolation": "cell"]) : settings.size)
  }
}
