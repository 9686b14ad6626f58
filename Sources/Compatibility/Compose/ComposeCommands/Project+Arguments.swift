import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import Glibc
import JSON
import Model
import System

extension Project {
  /// Loads the project from the Compose files that the options and the environment choose.
  ///
  /// - Parameter services: The services to select, with their dependencies. An empty list means all services.
  init(_ arguments: ParsedArguments, services: [String] = []) throws {
    self = try LocalWorkspace(arguments).project(services: services)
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

  var projectName: String? { value("project-name") ?? all("publish").last { !Self.isPort($0) } }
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
    try Self.check(errors: Self.lines(errors), warnings: Self.lines(warnings))
  }

  /// Prints the warnings that the daemon has found, and throws if it has found errors.
  static func check(_ findings: [V1.ComposeFinding]) throws(APIError) {
    func lines(_ severity: String) -> [String] {
      findings.filter { $0.severity == severity }.map { finding in
        let line = finding.line.map { ":\($0)" } ?? ""
        let place = finding.file.map { [$0 + line, finding.field].compactMap(\.self) } ?? []
        return Readable.whole((place + [finding.message]).joined(separator: ": "))
      }
    }
    try check(errors: lines("error"), warnings: lines("warning"))
  }

  private static func check(errors lines: [String], warnings: [String]) throws(APIError) {
    for warning in warnings { Progress.warn(warning) }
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
      if status.st_size > valueBytesMax { return .largeFile }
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
