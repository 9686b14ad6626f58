import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import Glibc
import JSON
import Model
import System

extension Project {
  /// Loads the project from the Compose files that the options and the environment choose.
  ///
  /// - Parameters:
  ///   - services: The services to select, with their dependencies. An empty list means all services.
  ///   - overrides: Returns YAML documents with the changes that options make. They are merged like one more file.
  init(_ arguments: ParsedArguments, services: [String] = [], overrides: (Project) throws -> [String] = { _ in [] })
    throws
  {
    var selection = Selection()
    selection.files = arguments.all("file")
    selection.envFiles = arguments.all("env-file")
    selection.name = arguments.projectName
    selection.directory = arguments.value("project-directory")
    selection.profiles = arguments.all("profile")
    selection.services = services
    var environment: [String: String] = [:]
    var entry = environ
    while let text = entry.pointee.map({ String(cString: $0) }) {
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      if parts.count == 2 { environment[String(parts[0])] = String(parts[1]) }
      entry += 1
    }
    // A file may be read twice, which a pipe does not allow.
    var files: [String: [UInt8]] = [:]
    let workspace = Workspace(directory: Paths.resolved(try File.absolute(".")), environment: environment) {
      path throws(APIError) in
      // A Python environment is often called .env.
      if path.hasSuffix("/.env"), Files.isDirectory(path) { return nil }
      if files[path] == nil { files[path] = try File.read(path, mustExist: false) }
      return files[path]
    }
    self.init(selection, in: workspace)
    guard findings.errors.isEmpty, case let documents = try overrides(self), !documents.isEmpty else { return }
    let path = Paths.resolved("command line", in: workspace.directory)
    files[path] = Array(documents.joined(separator: "\n---\n").replacing("$", with: "$$").utf8)
    selection.lastFile = path
    self = Project(selection, in: workspace)
  }

  /// Returns a Compose document that adds fields to services, or no document if `fields` is empty.
  static func override(_ fields: [(service: String, JSON)]) -> [String] {
    guard !fields.isEmpty else { return [] }
    return [JSON.object(["services": .object(JSONObject(fields.map { ($0.service, $0.1) }))]).text()]
  }

  /// Returns the project's name. It tolerates other errors in the file, so that commands on running services still
  /// work.
  static func name(_ arguments: ParsedArguments) throws -> String {
    if let name = arguments.value("project-name") { return name }
    return try Project(arguments).checkedName(arguments)
  }

  /// Returns the name from `--project-name`, or else the name of this project.
  ///
  /// - Throws: If the name may be in a file that cannot be read.
  func checkedName(_ arguments: ParsedArguments) throws -> String {
    if let name = arguments.value("project-name") { return name }
    if allServices.isEmpty, name.isEmpty || variables["COMPOSE_FILE"] != nil || arguments.isGiven("file") {
      try findings.check()
    }
    return name
  }
}

extension ParsedArguments {
  /// Returns whether a value of `-p` is a port. After `run`, `-p` stands for both a port and the project's name.
  private static func isPort(_ text: String) -> Bool {
    text.contains(":") || text.contains("/") || text.allSatisfy { $0.isNumber || $0 == "-" }
  }

  fileprivate var projectName: String? { value("project-name") ?? all("publish").last { !Self.isPort($0) } }
  var publishedPorts: [String] { all("publish").filter(Self.isPort) }

  /// Parses an option as a number of seconds. Returns `nil` if the option has no value.
  func seconds(_ option: String, atMost limit: Int64 = .init(UInt32.max)) throws(UsageError) -> Int64? {
    guard let text = value(option) else { return nil }
    guard let seconds = Int64(text), (0...limit).contains(seconds) else {
      throw UsageError("--\(option) is \"\(text)\"; accepted: a number of seconds up to \(limit)", path: path)
    }
    return seconds
  }

  /// Returns the value of `--timeout`, or `nil` if each service should use its own `stop_grace_period`.
  func graceSeconds() throws(UsageError) -> Int64? { try seconds("timeout", atMost: 86_400) }

  /// Refuses the option together with any of the others.
  func refuse(_ option: String, with others: String...) throws(UsageError) {
    guard isGiven(option), let other = others.first(where: isGiven) else { return }
    throw UsageError("--\(option) cannot be combined with --\(other)", path: path)
  }
}

extension Findings {
  /// Prints the warnings, and throws if there are errors.
  ///
  /// - Throws: ``APIError`` `invalid` with all errors.
  func check() throws(APIError) {
    for warning in Self.lines(warnings) { Progress.warn(warning) }
    let lines = Self.lines(errors)
    guard !lines.isEmpty else { return }
    throw APIError(.invalid, lines.count == 1 ? lines[0] : "\(lines.count) problems:\n" + lines.joined(separator: "\n"))
  }

  /// Returns the findings as printable text, sorted by file and line.
  private static func lines(_ all: [Finding]) -> [String] {
    all.sorted { ($0.place.file, $0.place.line) < ($1.place.file, $1.place.line) }.map {
      Readable.whole($0.description)
    }
  }
}

extension Surroundings {
  /// The surroundings of this host: its files, and whether it has IPv6.
  static var local: Surroundings {
    var surroundings = Surroundings()
    surroundings.hasIPv6 = hostHasIPv6
    surroundings.read = { path throws(APIError) in try File.read(path, mustExist: false) }
    surroundings.entry = { path in
      var status = stat()
      // What this user may not look at may well be there for the daemon.
      guard stat(path, &status) == 0 else { return errno == ENOENT ? .missing : .file }
      if status.st_mode & S_IFMT == S_IFDIR { return .directory }
      let isExecutable = status.st_mode & 0o100 != 0
      return isExecutable ? .program : .file
    }
    surroundings.isPrivateFile = { path in
      var status = stat()
      return stat(path, &status) == 0 && status.st_mode & S_IFMT == S_IFREG && status.st_mode & 0o004 == 0
    }
    return surroundings
  }
}
