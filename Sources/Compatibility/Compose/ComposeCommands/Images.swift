import Client
import CommonSchema
import ComposeFormat
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import NodeClient

/// Fetches and builds the images of a project.
struct Images {
  let project: Project
  let client: APIClient

  /// Those that the node has, by name.
  func present() async throws -> [String: V1.Image] {
    var images: [String: V1.Image] = [:]
    for name in Set(project.services.map(project.image)) {
      do { images[name] = V1.Image(try await client.call("GET", "/v1/images/" + APIClient.segment(name))) } catch let
        error
        as APIError
        where error.code == .notFound || error.code == .invalid
      {
        continue
      }
    }
    return images
  }

  /// - Parameters:
  ///   - builds: also what the node has already.
  ///   - pull: instead of each service's `pull_policy`.
  /// - Throws: for all images that are missing in the end.
  func provide(builds: Bool, pull policy: String?) async throws -> [String: V1.Image] {
    let before = try await present()
    var (done, findings) = (Set<String>(), Findings())
    // An image that one service builds is not fetched for another.
    for service in project.services.filter({ $0.value["build"] != nil }) + project.services {
      let (name, policy) = (project.image(of: service), policy ?? service.value["pull_policy"]?.text ?? "missing")
      let canBuild = service.value["build"] != nil
      guard done.insert(name).inserted else { continue }
      if canBuild, builds || policy == "build" {
        try await build(service)
        continue
      }
      let isStale = !["missing", "if_not_present", "never", "build", ""].contains(policy)
      guard before[name] == nil || isStale else { continue }
      var problem = "image \(name) is not on the node, and is not to be fetched"
      if policy != "never", service.value["image"] != nil {
        guard let failure = await pull(name) else { continue }
        problem = failure
      }
      if canBuild {
        try await build(service)
      } else {
        findings.error(service.value["image"]?.place, problem)
      }
    }
    try findings.check()
    return try await present()
  }

  /// - Returns: why it has failed.
  func pull(_ name: String) async -> String? {
    Progress.print("pulling \(name)")
    do { _ = try await ImageSource(name).pull(client) } catch { return (error as? APIError)?.message ?? "\(error)" }
    return nil
  }

  func build(_ service: Value.Member, usesCache: Bool = true, pulls: Bool = false) async throws {
    guard let section = service.value["build"] else { return }
    func texts(_ field: String) -> [String: String] {
      Dictionary((section[field]?.members ?? []).compactMap { name, value in value.text.map { (name, $0) } }) { $1 }
    }
    func given(_ field: String) -> String? { section[field]?.text.flatMap { $0.isEmpty ? nil : $0 } }
    let context = section["context"]?.text ?? project.directory
    var build = ImageBuild(
      context: context, file: given("dockerfile").map { Paths.resolved($0, in: context) },
      tags: [project.image(of: service)] + (section["tags"]?.words ?? []), arguments: texts("args"),
      target: given("target"))
    (build.text, build.labels, build.network) = (given("dockerfile_inline"), texts("labels"), given("network"))
    build.usesCache = usesCache && section["no_cache"]?.flag != true
    build.pulls = pulls || section["pull"]?.flag == true
    var findings = Findings()
    for item in section["secrets"]?.items ?? [] {
      guard let key = item["source"]?.text, let secret = project.declarations["secrets"]?[key] else { continue }
      build.secrets[item["target"]?.text ?? key] = project.content(of: secret, .local, &findings)
    }
    try findings.check()
    Progress.print("building \(service.name)")
    do { try await build.run(client) } catch let error as APIError {
      throw APIError(error.code, "\(section.place): \(error.message)")
    }
  }
}
