import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model
import System

/// All that comes before the first service starts: checks, images, folders, networks and volumes.
struct Preparation {
  let project: Project
  let application: Application
  private(set) var translation: Translation
  /// Networks and volumes that are the project's own.
  private var declared: [V1.Manifest] = []

  /// Changes nothing but the images, and those only when no fault has been found.
  init(_ project: Project, _ arguments: ParsedArguments) async throws {
    self.project = project
    var surroundings = Surroundings.local
    translation = Translation(project, surroundings)
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    application = try await Application(project.name, arguments)
    _ = try await translation.check(with: application)
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    let images = Images(project: project, client: application.client)
    try await images.provide(
      besides: application.images(of: project), builds: arguments.flag("build"), pull: arguments.value("pull"))
    surroundings.images = try await application.images(of: project)
    try await surroundings.learn(from: application)
    translation = Translation(project, surroundings)
    declared = try await translation.check(with: application).declared
    try translation.findings.check()
  }

  func createShared() async throws {
    let server = application.client.context.server
    let isLocal = ["unix://", "://127.", "://localhost", "://[::1]"].contains { server.contains($0) }
    for (path, place) in translation.folders where isLocal {
      do { try Files.makeDirectories(path, mode: 0o755) } catch {
        throw APIError(.invalid, "\(place): \(error); create the folder")
      }
    }
    guard !declared.isEmpty else { return }
    let created = try await application.apply(declared).filter { $0.action == "created" }.map(\.resource)
    for resource in created { Progress.print("\(resource.identity) created") }
    if created.contains(where: { $0.kind == V1.Network.kind && $0.networkSpec.internal != true }) {
      Progress.print(
        "note: services reach each other and public addresses; this host and private networks are blocked "
          + "(x-aether opens those)"
      )
    }
  }
}
