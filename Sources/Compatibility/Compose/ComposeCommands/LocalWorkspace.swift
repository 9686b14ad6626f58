import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import Glibc
import Model
import Synchronization
import System

/// Loads a project from this host's files and environment, and remembers what it has read, so that the daemon can be sent
/// exactly that.
final class LocalWorkspace: Sendable {
  private let selection: Project.Selection
  private let directory: String
  private let environment: [String: String]
  /// The files that have been read. Each is read only once, since it may be a pipe.
  private let files = Mutex<[String: [UInt8]]>([:])
  /// What has been found at the paths that services mount.
  private let entries = Mutex<[String: String]>([:])

  init(_ arguments: ParsedArguments) throws {
    var selection = Project.Selection()
    selection.files = arguments.all("file")
    selection.envFiles = arguments.all("env-file")
    selection.name = arguments.projectName
    selection.directory = arguments.value("project-directory")
    selection.profiles = arguments.all("profile")
    self.selection = selection
    directory = Paths.resolved(try File.absolute("."))
    var environment: [String: String] = [:]
    var entry = environ
    while let text = entry.pointee.map({ String(cString: $0) }) {
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { environment[String(parts[0])] = String(parts[1]) }
      entry += 1
    }
    self.environment = environment
  }

  /// Loads the project.
  ///
  /// - Parameter services: The services to select, with their dependencies. An empty list means all services.
  func project(services: [String]) -> Project { project(services: services) { _ in [] } }

  /// Loads the project with the changes that options make.
  ///
  /// - Parameter overrides: Returns YAML documents, which are merged like one more file.
  func project(services: [String], overrides: (Project) throws -> [String]) rethrows -> Project {
    var selection = selection
    selection.services = services
    let project = Project(selection, in: Workspace(directory: directory, environment: environment, read: read))
    guard project.findings.errors.isEmpty, case let documents = try overrides(project), !documents.isEmpty else {
      return project
    }
    let overridePath = Paths.resolved(Project.overrideFileName, in: directory)
    selection.lastFile = overridePath
    let workspace = Workspace(directory: directory, environment: environment) { [self] path throws(APIError) in
      path == overridePath ? Project.overrideFile(documents) : try read(path)
    }
    return Project(selection, in: workspace)
  }

  /// Returns all that the daemon needs to load these services. It also has what it can find for the other services, so that
  /// the stored project is complete.
  func source(services: [String]) -> ProjectSource {
    let wanted = project(services: services)
    let local = Surroundings.local
    var recording = local
    recording.read = read
    recording.entry = { [self] path in
      let entry = local.entry(path)
      entries.withLock { $0[path] = entry.rawValue }
      return entry
    }
    // Translating a project looks at every path that it mounts, and reads the files of its secrets and configs.
    for project in services.isEmpty ? [wanted] : [wanted, project(services: [])] { _ = Translation(project, recording) }
    var source = ProjectSource()
    source.name = selection.name
    source.profiles = selection.profiles
    source.files = files.withLock { $0 }
    source.variables = variables(mentionedIn: Array(source.files.values))
    let seen = entries.withLock { $0 }
    source.origin = V1.ComposeOrigin(
      directory: directory, files: selection.files, envFiles: selection.envFiles, projectDirectory: selection.directory,
      entries: Members(sorting: seen), privateFiles: seen.keys.filter(local.isPrivateFile).sorted())
    // A file can spell a variable's name in ways that the search does not find, such as with an escape sequence.
    if source.project(services: services).json != wanted.json { source.variables = environment }
    return source
  }

  @Sendable private func read(_ path: String) throws(APIError) -> [UInt8]? {
    // A Python environment is often called .env.
    if path.hasSuffix("/.env"), Files.isDirectory(path) { return nil }
    if let known = files.withLock({ $0[path] }) { return known }
    let content = try File.read(path, mustExist: false)
    files.withLock { $0[path] = content }
    return content
  }

  /// Returns the part of the environment that these files can use. The rest is none of the daemon's business.
  private func variables(mentionedIn contents: [[UInt8]]) -> [String: String] {
    func isInName(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "_") || isalnum(Int32(byte)) != 0 }
    // Without its zero bytes, ASCII text in UTF-16 is the same as in UTF-8.
    let words = Set(contents.flatMap { $0.filter { $0 != 0 }.split { !isInName($0) } }.map(Array.init))
    return environment.filter { name, _ in
      let parts = Array(name.utf8).split { !isInName($0) }
      return name == "HOME" || name.hasPrefix("COMPOSE_") || parts.allSatisfy { words.contains(Array($0)) }
    }
  }
}
