import Bytes
import ComposeFormat
import ComposeSchema
import ComposeTranslation
import JSON
import Model

/// Everything that a project is loaded from: its files, its variables, and what the client has seen of the paths in it.
/// Loading it reads nothing else, so the daemon gets the same project as the client.
package struct ProjectSource: Sendable, Equatable {
  /// The limits for a project that comes from a directory. They are many times what the largest known ones take.
  private static let costMax = 128 << 20
  private static let servicesMax = 1024

  /// The name that the user has given to the project, if any.
  package var name: String?
  /// The contents of the files. Their paths are absolute if there is an origin, and otherwise relative.
  package var files: [String: [UInt8]] = [:]
  package var variables: [String: String] = [:]
  package var profiles: [String] = []
  /// Where the files came from, or `nil` if they were written or uploaded in the console.
  package var origin: V1.ComposeOrigin?

  package init() {}

  /// Loads the project.
  ///
  /// - Parameters:
  ///   - services: The services to select, with their dependencies. An empty list means all services.
  ///   - scale: Numbers of replicas by service, which override those in the files.
  package func project(services: [String] = [], scale: [String: Int64] = [:]) -> Project {
    var selection = Project.Selection()
    selection.name = name
    selection.profiles = profiles
    selection.services = services
    selection.files = origin?.files ?? []
    selection.envFiles = origin?.envFiles ?? []
    selection.directory = origin?.projectDirectory
    var source = self
    if let document = Project.override(scale: scale).first {
      source.files[key(of: Project.overrideFileName)] = Project.overrideFile([document])
      selection.lastFile = Paths.resolved(Project.overrideFileName, in: source.workspace.directory)
    }
    return Project(selection, in: source.workspace)
  }

  /// Returns the key in ``files`` for a path that may be relative to the origin.
  package func key(of path: String) -> String {
    guard let origin, path != "-" else { return path }
    return Paths.resolved(path, in: origin.directory)
  }

  /// Returns the path of a file as findings show it.
  package func shown(_ path: String) -> String { workspace.shown(path) }

  private var workspace: Workspace {
    guard let origin else { return Workspace(uploaded: files, environment: variables) }
    var workspace = Workspace(directory: origin.directory, environment: variables) { [files] in files[$0] }
    workspace.costMax = Self.costMax
    workspace.servicesMax = Self.servicesMax
    return workspace
  }

  /// The surroundings for a translation that knows only what this source has.
  package var surroundings: Surroundings {
    var surroundings = Surroundings()
    surroundings.read = { path throws(APIError) in try workspace.read(path) }
    guard let origin else { return surroundings }
    let entries = origin.entries.dictionary
    let privateFiles = Set(origin.privateFiles)
    surroundings.entry = { entries[$0].flatMap(Surroundings.Entry.init) ?? .unknown }
    surroundings.isPrivateFile = { privateFiles.contains($0) }
    return surroundings
  }

  /// Returns a request with this source.
  package func request(_ action: V1.ComposeRequest.Action) -> V1.ComposeRequest {
    let items = files.sorted { $0.key < $1.key }.map { path, bytes -> V1.ComposeRequest.File in
      if !bytes.contains(0), let text = String(validating: bytes, as: UTF8.self) {
        return .init(path: path, text: text)
      }
      return .init(path: path, base64: Base64.encode(bytes))
    }
    return V1.ComposeRequest(
      action: action, name: name, files: items, variables: Members(sorting: variables), profiles: profiles,
      origin: origin)
  }
}

extension Project {
  /// The name under which findings show the changes that options make to a project.
  package static let overrideFileName = "command line"

  /// Returns a Compose document that adds fields to services, or no document if `fields` is empty.
  package static func override(_ fields: [(service: String, JSON)]) -> [String] {
    guard !fields.isEmpty else { return [] }
    return [JSON.object(["services": .object(JSONObject(fields.map { ($0.service, $0.1) }))]).text()]
  }

  /// Returns a Compose document that sets the numbers of replicas of services, unless `scale` is empty.
  package static func override(scale: [String: Int64]) -> [String] {
    override(scale.sorted { $0.key < $1.key }.map { ($0.key, ["deploy": ["replicas": .integer($0.value)]]) })
  }

  /// Returns a Compose file that consists of the documents, in which no variables are replaced.
  package static func overrideFile(_ documents: [String]) -> [UInt8] {
    Array(documents.joined(separator: "\n---\n").replacing("$", with: "$$").utf8)
  }
}
