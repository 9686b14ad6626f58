import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import NodeClient

/// Fetches and builds the images of a project.
struct Images {
  let project: Project
  let client: APIClient
  let built = BuiltImages()
  private let arguments: ParsedArguments

  init(_ project: Project, _ arguments: ParsedArguments) throws {
    self.project = project
    self.arguments = arguments
    client = try APIClient(arguments)
  }

  /// Returns the image with this name or digest, or `nil` if the node does not have it.
  static func find(_ name: String, _ client: APIClient) async throws -> V1.Image? {
    do { return V1.Image(try await client.call("GET", "/v1/images/" + APIClient.segment(name))) } catch let error
      as APIError where error.code == .notFound || error.code == .invalid
    {
      return .none
    }
  }

  /// Returns whether `--quiet` or the given flag is set.
  private func isQuiet(_ option: String) -> Bool { arguments.flag("quiet") || arguments.flag(option) }

  /// Pulls or builds the images that the project needs.
  ///
  /// - Parameters:
  ///   - present: The images that the node has, by name.
  ///   - builds: Whether to build images even if the node has them.
  ///   - policy: Overrides the `pull_policy` of each service.
  /// - Throws: One error that lists all images that are still missing.
  func provide(besides present: [String: V1.Image], builds: Bool, pull policy: String?) async throws {
    var findings = Findings()
    for need in project.neededImages(besides: present, builds: builds, pull: policy) {
      var problem = need.unavailableMessage
      if need.pulls {
        guard let failure = await pull(need.name) else { continue }
        problem = failure
      }
      if need.canBuild, arguments.flag("no-build") {
        guard present[need.name] == nil else { continue }
        findings.error(need.service.value["build"]?.place, "image \(need.name) is not on the node; remove --no-build")
      } else if need.canBuild {
        try await build(need.service)
      } else {
        findings.error(need.service.value["image"]?.place, problem)
      }
    }
    try findings.check()
  }

  /// Pulls an image to the node.
  ///
  /// - Returns: The error message, or `nil` on success.
  func pull(_ name: String) async -> String? {
    var source = ImageSource(name)
    source.showsProgress = !isQuiet("quiet-pull") && Progress.mayRedraw
    if !isQuiet("quiet-pull") { Progress.print("pulling \(name)") }
    do { _ = try await source.pull(client) } catch { return (error as? APIError)?.message ?? "\(error)" }
    return nil
  }

  /// Builds the image of a service, after those of the services that it uses as build contexts. Does nothing if the
  /// service has no `build` section, or if this command has already begun to build it.
  func build(_ service: Value.Member, usesCache: Bool = true, pulls: Bool = false) async throws {
    guard let section = service.value["build"], built.states.withLock({ $0[service.name] == nil }) else { return }
    func texts(_ field: String) -> [String: String] {
      Dictionary((section[field]?.members ?? []).compactMap { name, value in value.text.map { (name, $0) } }) { $1 }
    }
    func given(_ field: String) -> String? { section[field]?.text.flatMap { $0.isEmpty ? nil : $0 } }
    let context = section["context"]?.text ?? project.directory
    var build = ImageBuild(
      context: context, file: given("dockerfile").map { Paths.resolved($0, in: context) },
      tags: [project.image(of: service)] + (section["tags"]?.words ?? []), arguments: texts("args"),
      target: given("target"))
    build.text = given("dockerfile_inline")
    build.labels = texts("labels")
    build.network = given("network")
    build.usesCache = usesCache && section["no_cache"]?.flag != true
    build.pulls = pulls || section["pull"]?.flag == true
    let platforms = section["platforms"]?.words ?? []
    build.platform = service.value["platform"]?.text.flatMap(\.nonEmpty) ?? (platforms.count == 1 ? platforms[0] : nil)
    build.contexts = try await contexts(of: service) { try await self.build($0, usesCache: usesCache, pulls: pulls) }
    var findings = Findings()
    for item in section["secrets"]?.items ?? [] {
      guard let key = item["source"]?.text, let secret = project.declarations["secrets"]?[key] else { continue }
      build.secrets[item["target"]?.text ?? key] = project.content(of: secret, .local, &findings)
    }
    try findings.check()
    build.isQuiet = isQuiet("quiet-build") || !Progress.isText
    if !isQuiet("quiet-build") { Progress.print("building \(service.name)") }
    do {
      let image = V1.Image(try await build.run(client))
      built.states.withLock { $0[service.name] = .built(digest: image.digest) }
    } catch let error as APIError {
      throw APIError(error.code, "\(section.place): \(error.message)")
    }
  }
}
