import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import Glibc
import JSON
import Model
import System

/// Does the work that precedes the start of the first service: checks, images, folders, networks and volumes.
struct Preparation {
  let project: Project
  let application: Application
  private(set) var translation: Translation
  /// The project's own networks and volumes.
  private var declared: [V1.Manifest] = []

  /// Which images are pulled or built.
  enum Fetching {
    /// Pulls and builds as the options and each `pull_policy` say.
    case asked
    /// Also builds the images that the node already has.
    case building
    /// Pulls and builds nothing, because the images are on the node.
    case nothing
  }

  /// Translates and checks the project, creates the missing folders of bind mounts, and pulls or builds the images. It
  /// changes nothing else, fetches images only if the first checks pass, and removes the new folders if it throws.
  init(_ project: Project, _ arguments: ParsedArguments, fetching: Fetching = .asked) async throws {
    self.project = project
    var surroundings = Surroundings.local
    translation = Translation(project, surroundings)
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    application = try await Application(project.name, arguments)
    // The daemon decides by the real path whether a user may mount a folder, so it must exist for the checks.
    var created: [String] = []
    defer { for path in created.reversed() { rmdir(path) } }
    try createFolders(noting: &created)
    _ = try await translation.check(with: application)
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    if fetching != .nothing {
      try await Images(project, arguments).provide(
        besides: application.images(of: project), builds: fetching == .building || arguments.flag("build"),
        pull: arguments.value("pull").flatMap { $0 == "policy" ? nil : $0 })
    }
    surroundings.images = try await application.images(of: project)
    try await surroundings.load(from: application)
    translation = Translation(project, surroundings)
    declared = try await translation.check(with: application).declared
    try translation.findings.check()
    created = []
  }

  /// Creates the missing host folders of bind mounts if the daemon is local, and appends their paths to `created`.
  private func createFolders(noting created: inout [String]) throws {
    let server = application.client.context.server
    let isLocal = ["unix://", "://127.", "://localhost", "://[::1]"].contains { server.contains($0) }
    for (path, place) in translation.folders where isLocal {
      let missing = sequence(first: path, next: Paths.parent).prefix { $0 != "/" && !Files.exists($0) }
      for folder in missing.reversed() {
        do { if try Files.makeDirectory(folder, mode: 0o755) { created.append(folder) } } catch {
          throw APIError(.invalid, "\(place): \(error); create the folder")
        }
      }
    }
  }

  /// Deletes or reports the services that the file no longer has.
  func treatOrphans(removes: Bool) async throws {
    let orphans = try await Orphans(of: translation, application, removes: removes)
    for notice in orphans.notices { Progress.print(notice) }
    for resources in orphans.deleted { try await application.delete(resources) }
    if !removes, !orphans.services.isEmpty {
      let names = orphans.services.joined(separator: ", ")
      Progress.warn("the file no longer has \(names); --remove-orphans deletes them")
    }
  }

  /// Creates or updates the project's own networks and volumes.
  func createShared() async throws {
    guard !declared.isEmpty else { return }
    let created = try await application.apply(declared).filter { $0.action == "created" }.map(\.resource)
    for resource in created { Progress.print("\(resource.identity) created") }
    let hasOutboundNetwork = created.contains { Fetched<V1.Network>($0).map { $0.spec.internal != true } == true }
    if hasOutboundNetwork {
      Progress.print(
        "note: services reach each other and public addresses; this host and private networks are blocked "
          + "(x-aether opens those)"
      )
    }
  }
}
