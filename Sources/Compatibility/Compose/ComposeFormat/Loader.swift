import Model
import Substitution

/// What reading a project needs of the machine.
public struct Workspace {
  /// The working directory.
  public var directory: String
  public var environment: [String: String]
  /// The bytes of a file by its absolute path; `nil` if there is none.
  public var read: (String) throws(APIError) -> [UInt8]?
  /// The files were sent to the daemon: no others exist, nothing can mount them, and the work is limited.
  public private(set) var isUpload = false
  /// The budget for processing the project, roughly in bytes.
  public var costMax = Int.max
  public var servicesMax = Int.max

  public init(
    directory: String, environment: [String: String], read: @escaping (String) throws(APIError) -> [UInt8]?
  ) {
    (self.directory, self.environment, self.read) = (directory, environment, read)
  }

  /// Where uploaded files appear to be. Its name gives no name of a project.
  public static let uploadDirectory = "/_"
  /// Several times what the largest known projects take.
  private static let uploadCostMax = 16 << 20
  private static let uploadServicesMax = 128

  /// - Parameter files: by their relative paths.
  public init(uploaded files: [String: [UInt8]], environment: [String: String]) {
    let prefix = Self.uploadDirectory + "/"
    self.init(directory: Self.uploadDirectory, environment: environment) { path in
      path.hasPrefix(prefix) ? files[String(path.trimmingPrefix(prefix))] : nil
    }
    isUpload = true
    costMax = Self.uploadCostMax
    servicesMax = Self.uploadServicesMax
  }

  /// Whether a path of an upload's project is among its files, and not one of the node.
  public static func isUploaded(_ path: String) -> Bool { (path + "/").hasPrefix(uploadDirectory + "/") }

  /// A relative path in an upload. One that leads out of it keeps its spelling, under which there is no file.
  public static func uploaded(_ path: String, in directory: String) -> String {
    let resolved = Paths.resolved(path, in: directory)
    return isUploaded(resolved) ? resolved : uploadDirectory + "/" + path
  }

  /// A path as messages show it.
  public func shown(_ path: String) -> String { String(path.trimmingPrefix(directory + "/")) }
}

/// Reads files, and what they include and extend, into one tree in the long syntax.
struct Loader {
  static let sections = ["services", "networks", "volumes", "secrets", "configs"]
  private static let fileCountMax = 256
  private static let depthMax = 32

  let workspace: Workspace
  var findings: Findings
  private var fileCount = 0
  /// The files that include, and the services that extend, what is being read.
  private var open: [String] = []
  /// Services of files that `extends` names.
  private var bases: [String: Value] = [:]

  init(_ workspace: Workspace) {
    self.workspace = workspace
    findings = Findings(costMax: workspace.costMax)
  }

  /// - Parameter place: what names the file.
  mutating func read(_ path: String, at place: Place?, isRequired: Bool = true, advice: String = "") -> [UInt8]? {
    do {
      let bytes = try workspace.read(path)
      if bytes == nil, isRequired {
        let problem = workspace.isUpload ? "is not among the files; add it" : "does not exist" + advice
        findings.error(place, "\(workspace.shown(path)) \(problem)")
      }
      return findings.spend(Findings.valueCost + (bytes?.count ?? 0), at: place) ? bytes : nil
    } catch {
      findings.error(place, error.message)
      return nil
    }
  }

  /// - Parameter outer: comes before the file's own values, where those refer to variables.
  mutating func variables(
    in path: String, at place: Place?, isRequired: Bool, outer: (String) -> String?
  ) -> [String: String] {
    let advice = "; create it (projects often have an example to copy)"
    guard let bytes = read(path, at: place, isRequired: isRequired, advice: advice) else { return [:] }
    let file = workspace.shown(path)
    var unset: [String] = []
    var insertedBytes = 0
    do {
      let syntax = Interpolation.Syntax.compose { unset.append($0) }
      let values = try EnvFile.values(bytes, file: file, syntax: syntax, insertedBytes: &insertedBytes, outer: outer)
      // The name is not told: it may be the rest of a password.
      if !unset.isEmpty {
        findings.warn(
          Place(file: file), "a $ begins a variable that is not set, and counts as empty; single quotes keep a $")
      }
      let cost = values.reduce(insertedBytes) { $0 + Findings.valueCost + $1.value.utf8.count }
      return findings.spend(cost, at: place ?? Place(file: file)) ? values : [:]
    } catch {
      findings.error(nil, error.message)
      findings.spend(insertedBytes, at: place ?? Place(file: file))
      return [:]
    }
  }

  /// `outer`, completed by the files; without any, by `.env` in the directory.
  mutating func environment(_ files: [String], in directory: String, outer: [String: String]) -> [String: String] {
    guard findings.spend(outer.count * Findings.valueCost, at: nil) else { return outer }
    var all = outer
    for path in files.isEmpty ? [Paths.resolved(".env", in: directory)] : files {
      let values = variables(in: path, at: nil, isRequired: !files.isEmpty) { outer[$0] }
      all.merge(values.filter { outer[$0.key] == nil }) { $1 }
    }
    return all
  }

  /// The files, merged in order. Relative paths in all of them begin at `directory`.
  mutating func model(of files: [String], at place: Place?, in directory: String, _ variables: [String: String])
    -> Value
  {
    var model = Value(content: .map([]), place: Place(file: files.first.map(workspace.shown) ?? ""))
    for path in files {
      guard enter(path, at: place) else { continue }
      defer { open.removeLast() }
      for var document in documents(of: path, at: place, in: directory, variables) {
        let included = includes(of: document, variables)
        document["include"] = nil
        if let services = document["services"] {
          document["services"] = services.mapMembers { name, _ in extended(name, among: services, in: path, variables) }
        }
        guard findings.spend(model.cost / 16, at: document.place) else { break }
        model = model.merged(with: included, path: []).merged(with: document, path: [])
      }
    }
    return model.settled
  }

  private mutating func enter(_ name: String, at place: Place?) -> Bool {
    guard !open.contains(name), open.count < Self.depthMax else {
      findings.error(place, "refers back to itself, or more than \(Self.depthMax) levels deep")
      return false
    }
    open.append(name)
    return true
  }

  private mutating func documents(
    of path: String, at place: Place?, in directory: String, _ variables: [String: String]
  ) -> [Value] {
    fileCount += 1
    guard fileCount <= Self.fileCountMax else {
      findings.error(nil, "the project has more than \(Self.fileCountMax) files")
      return []
    }
    guard let bytes = read(path, at: place) else { return [] }
    var document = Document(file: workspace.shown(path), variables: variables, findings: findings)
    let values = document.values(of: bytes)
    var normalizer = Normalizer(
      directory: directory, variables: variables, isUpload: workspace.isUpload, findings: document.findings)
    defer { findings = normalizer.findings }
    return values.compactMap { value in
      if value["services"] == nil, let first = value.members.first, first.value["image"] ?? first.value["build"] != nil,
        !first.name.hasPrefix("x-")
      {
        normalizer.findings.error(first.value.place, "is a service in format 1; write the services below services:")
        return nil
      }
      guard var file = normalizer.normalized(value, Specification.file) else { return nil }
      file["services"] = file["services"]?.mapMembers { normalizer.located($1) }
      return file
    }
  }

  private mutating func includes(of document: Value, _ outer: [String: String]) -> Value {
    var all = document.with(.map([]))
    for entry in document["include"]?.items ?? [] {
      guard findings.spend(all.cost / 16, at: entry.place) else { break }
      let files = entry["path"]?.words ?? []
      let directory = entry["project_directory"]?.text ?? Paths.parent(files.first ?? "")
      let variables = environment(entry["env_file"]?.words ?? [], in: directory, outer: outer)
      var included = model(of: files, at: entry.place, in: directory, variables)
      included["name"] = nil
      for (name, value) in included["services"]?.members ?? [] {
        guard findings.spend(all["services"]?.members.count ?? 0, at: value.place) else { break }
        guard let other = all["services"]?[name], other.json != value.json else { continue }
        findings.error(value.place, "is also declared at \(other.place); rename one of them")
      }
      all = all.merged(with: included, path: [])
    }
    return all
  }

  /// A service with what it extends.
  private mutating func extended(
    _ name: String, among services: Value, in path: String, _ variables: [String: String]
  ) -> Value? {
    guard findings.spend(services.members.count, at: services.place), var service = services[name] else { return nil }
    guard let extends = service["extends"], extends.merging != .reset else { return service }
    service["extends"] = nil
    guard enter("\(path) \(name)", at: extends.place) else { return service }
    defer { open.removeLast() }
    let (baseName, file) = (extends["service"]?.text ?? "", extends["file"]?.text ?? path)
    if file != path, bases[file] == nil {
      let all = documents(of: file, at: extends.place, in: Paths.parent(file), variables).compactMap { $0["services"] }
      bases[file] = all.reduce(extends.with(.map([]))) { $0.merged(with: $1, path: ["services"]) }
    }
    guard let base = extended(baseName, among: file == path ? services : bases[file] ?? services, in: file, variables)
    else {
      findings.error(extends.place, "\(workspace.shown(file)) has no service \"\(baseName.prefix(80))\"")
      return service
    }
    guard findings.spend(base.cost, at: extends.place) else { return service }
    var result = base.merged(with: service, path: ["services", name])
    result.place = service.place
    return result
  }
}

extension Normalizer {
  /// A service with what depends on its file: paths of mounts and builds, and variables that have no value of their own.
  fileprivate func located(_ service: Value) -> Value {
    guard service.isMap else { return service }
    var service = service
    func inherited(_ name: String, _ value: Value) -> Value {
      value.isNull ? variables[name].map { value.made(.string($0)) } ?? value : value
    }
    service["environment"] = service["environment"]?.mapMembers(inherited)
    service["volumes"] = service["volumes"]?.mapItems { mount in
      guard mount["type"]?.text == "bind", let source = mount["source"], let path = source.text else { return mount }
      var mount = mount
      mount["source"] = source.made(.string(absolute(path)))
      return mount
    }
    if var build = service["build"], build.isMap {
      build["args"] = build["args"]?.mapMembers(inherited)
      if let context = build["context"], let path = context.text, !path.contains("://"), !path.hasPrefix("git@") {
        build["context"] = context.made(.string(absolute(path)))
      }
      build["additional_contexts"] = build["additional_contexts"]?.mapMembers { _, context in
        guard let path = context.text, !path.contains("://"), !["git@", "service:"].contains(where: path.hasPrefix)
        else { return context }
        return context.made(.string(absolute(path)))
      }
      service["build"] = build
    }
    return service
  }
}
