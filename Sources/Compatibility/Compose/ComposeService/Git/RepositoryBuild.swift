import BuildService
import Bytes
import ComposeFormat
import ComposeTranslation
import Containerfile
import JSON
import Model

/// The request that builds a service's image from the files of a repository.
struct RepositoryBuild: Sendable {
  private static let mainContextName = "context"

  let place: Place
  /// The folders that are sent with the request.
  private(set) var folders: [RepositoryFiles.Context] = []
  /// The services whose images are contexts of the build, by the names of those contexts.
  private(set) var serviceContexts: [String: String] = [:]
  private var namedContexts: [String: String] = [:]
  private var options = JSONObject()

  /// Reads what the build needs, and adds an error to the findings for each file that it cannot use. It blocks.
  init(
    _ service: Value.Member, of project: Project, in files: RepositoryFiles, _ surroundings: Surroundings,
    _ findings: inout Findings
  ) {
    let section = service.value["build"] ?? service.value
    place = section.place
    Translation.check(build: service.value, &findings)
    setOptions(section, of: service, in: project)
    var secrets = JSONObject()
    for item in section["secrets"]?.items ?? [] {
      guard let key = item["source"]?.text, let declaration = project.declarations["secrets"]?[key] else { continue }
      let content = project.content(of: declaration, surroundings, &findings)
      secrets[item["target"]?.text ?? key] = content.map { .string(Base64.encode($0)) }
    }
    options["secrets"] = .object(secrets)
    var current = section["context"]?.place ?? place
    do throws(APIError) {
      let context = section["context"]?.text ?? project.directory
      try Self.requireFolder(context, in: files)
      current = section["dockerfile"]?.place ?? place
      let file = try readContainerfile(section, in: context, files)
      try addFolder(context, named: Self.mainContextName, containerfile: file, files)
      for (name, value) in section["additional_contexts"]?.members ?? [] {
        current = value.place
        try addContext(name, value, of: project, files)
      }
    } catch { findings.error(current, error.message) }
  }

  /// Returns the first line of the request.
  ///
  /// - Parameter digests: The images of the services in ``serviceContexts``.
  func head(digests: [String: String]) -> [UInt8] {
    let images = serviceContexts.mapValues { "docker-image://" + (digests[$0] ?? "") }
    var request = options
    request["contexts"] = Members(sorting: namedContexts.merging(images) { $1 }).json
    return JSON.object(request).bytes() + [UInt8(ascii: "\n")]
  }

  private mutating func setOptions(_ section: Value, of service: Value.Member, in project: Project) {
    func texts(_ field: String) -> JSON {
      let members = (section[field]?.members ?? []).compactMap { name, value in value.text.map { (name, $0.json) } }
      return .object(JSONObject(members))
    }
    let platforms = section["platforms"]?.words ?? []
    let platform = service.value["platform"]?.text?.nonEmpty ?? (platforms.count == 1 ? platforms[0] : nil)
    options["tags"] = ([project.image(of: service)] + (section["tags"]?.words ?? [])).json
    options["context"] = .string(Self.mainContextName)
    options["arguments"] = texts("args")
    options["labels"] = texts("labels")
    options["target"] = section["target"]?.text?.nonEmpty?.json
    options["network"] = section["network"]?.text?.nonEmpty?.json
    options["platform"] = platform?.json
    options["cache"] = .bool(section["no_cache"]?.flag != true)
    options["pull"] = .bool(section["pull"]?.flag == true)
  }

  /// Reads and checks the Containerfile, and returns its path unless it is inline.
  private mutating func readContainerfile(_ section: Value, in context: String, _ files: RepositoryFiles)
    throws(APIError) -> String?
  {
    if let text = section["dockerfile_inline"]?.text?.nonEmpty {
      options["containerfile"] = .string(text)
      return nil
    }
    let names = section["dockerfile"]?.text?.nonEmpty.map { [$0] } ?? ["Containerfile", "Dockerfile", "dockerfile"]
    for name in names {
      let path = try RepositoryFiles.relativePath(name.hasPrefix("/") ? name : Workspace.uploaded(name, in: context))
      guard let bytes = try files.read(path) else { continue }
      do throws(ContainerfileError) {
        let text = try Containerfile.text(of: bytes)
        _ = try Containerfile(text)
        options["containerfile"] = .string(text)
      } catch { throw APIError(.invalid, error.description(in: path)) }
      options["file"] = .string(path)
      return path
    }
    throw APIError(.invalid, "the context has no \(names.prefix(2).joined(separator: " or "))")
  }

  private mutating func addContext(_ name: String, _ value: Value, of project: Project, _ files: RepositoryFiles)
    throws(APIError)
  {
    let text = value.text ?? ""
    if let other = Project.service(ofContext: value) {
      guard project.service(other)?["build"] != nil else {
        throw APIError(.invalid, "there is no service \(other.prefix(80)) that has build:")
      }
      serviceContexts[name] = other
    } else if text.contains("://") {
      namedContexts[name] = text
    } else {
      let folderName = "named-\(folders.count)"
      try Self.requireFolder(text, in: files)
      try addFolder(text, named: folderName, containerfile: nil, files)
      namedContexts[name] = folderName
    }
  }

  private static func requireFolder(_ path: String, in files: RepositoryFiles) throws(APIError) {
    let relative = try RepositoryFiles.relativePath(path)
    guard try files.isFolder(relative) else {
      throw APIError(.invalid, "the repository has no folder \(relative.prefix(200))")
    }
  }

  /// Adds a folder with the rules of its ignore file. A file beside the Containerfile takes precedence.
  private mutating func addFolder(_ path: String, named name: String, containerfile: String?, _ files: RepositoryFiles)
    throws(APIError)
  {
    let folder = try RepositoryFiles.relativePath(path)
    let prefixes = [containerfile, folder.isEmpty ? "" : folder + "/"].compactMap(\.self)
    var rules = IgnoreRules()
    for candidate in prefixes.flatMap({ [$0 + ".containerignore", $0 + ".dockerignore"] }) {
      guard let bytes = try files.read(candidate) else { continue }
      do throws(ContainerfileError) { rules = try IgnoreRules(Containerfile.text(of: bytes)) } catch {
        throw APIError(.invalid, error.description(in: candidate))
      }
      break
    }
    folders.append(RepositoryFiles.Context(path: folder, rules: rules, name: name))
  }
}
