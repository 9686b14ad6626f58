import Arguments
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import Glibc
import Model
import System

/// Does the part of a deployment that only the client can do: it creates the missing folders of bind mounts, builds images
/// from local contexts, and pulls images with the user's own logins. None of that changes a service.
struct Preparation: Sendable {
  /// Which images are pulled or built.
  enum Fetching {
    /// Pulls and builds as the options and each `pull_policy` say.
    case asked
    /// Also builds the images that the node already has.
    case building
    /// Pulls and builds nothing, because the images are on the node.
    case nothing
  }

  let application: Application
  /// The project as this host sees it, without what its images declare.
  let translation: Translation
  private let arguments: ParsedArguments

  /// Throws if the project has errors that show without the daemon, and then connects to that.
  init(_ project: Project, _ arguments: ParsedArguments) async throws {
    self.arguments = arguments
    translation = Translation(project, .local)
    if !translation.findings.errors.isEmpty { try translation.findings.check() }
    application = try await Application(project.name, arguments)
  }

  /// Creates the missing folders and runs `work`. If that throws, the new folders are removed.
  ///
  /// The daemon decides by the real path whether a user may mount a folder, so it must exist for the checks.
  func withFolders<Value>(_ work: () async throws -> Value) async throws -> Value {
    var created: [String] = []
    do {
      try createFolders(noting: &created)
      return try await work()
    } catch {
      for path in created.reversed() { rmdir(path) }
      throw error
    }
  }

  /// Pulls and builds the images that the project needs.
  ///
  /// - Parameter check: Throws if the daemon would refuse the project. It runs first, unless no image is needed.
  func provideImages(_ fetching: Fetching, after check: () async throws -> Void) async throws {
    guard fetching != .nothing else { return }
    let project = translation.project
    let present = try await application.images(of: project)
    let builds = fetching == .building || arguments.flag("build")
    let policy = arguments.value("pull").flatMap { $0 == "policy" ? nil : $0 }
    guard !project.neededImages(besides: present, builds: builds, pull: policy).isEmpty else { return }
    try await check()
    try await Images(project, arguments).provide(besides: present, builds: builds, pull: policy)
  }

  /// Prepares a one-off container: provides the images, and creates the project's networks and volumes.
  ///
  /// - Returns: The project with what its images declare.
  func prepareOneOff() async throws -> Translation {
    var checked = translation
    let declared = try await withFolders {
      try await provideImages(.asked) {
        _ = try await checked.check(with: application)
        if !checked.findings.errors.isEmpty { try checked.findings.check() }
      }
      var surroundings = Surroundings.local
      surroundings.images = try await application.images(of: translation.project)
      try await surroundings.load(from: application)
      checked = Translation(translation.project, surroundings)
      let declared = try await checked.check(with: application).declared
      try checked.findings.check()
      return declared
    }
    if arguments.flag("remove-orphans") { try await application.treatOrphans(of: checked, removes: true) }
    try await application.createShared(declared)
    return checked
  }

  /// Returns whether the last component of a path has an extension, other than that of directories such as `conf.d`.
  private static func looksLikeFile(_ path: String) -> Bool {
    path.split(separator: "/").last?.dropFirst().contains(".") == true && !path.hasSuffix(".d")
  }

  /// Creates the missing host folders of bind mounts if the daemon is local, and appends their paths to `created`.
  private func createFolders(noting created: inout [String]) throws {
    let server = application.client.context.server
    let isLocal = ["unix://", "://127.", "://localhost", "://[::1]"].contains { server.contains($0) }
    for (path, place) in translation.folders where isLocal {
      let missing = Array(sequence(first: path, next: Paths.parent).prefix { $0 != "/" && !Files.exists($0) })
      for folder in missing.reversed() {
        do { if try Files.makeDirectory(folder, mode: 0o755) { created.append(folder) } } catch {
          throw APIError(.invalid, "\(place): \(error); create the folder")
        }
      }
      if missing.contains(path), Self.looksLikeFile(path) {
        application.warn(
          "\(place): \(path) does not exist, so it is created as a directory; if it should be a file, put that in its "
            + "place and run up again")
      }
    }
  }
}
