import Arguments
import Client
import ComposeFormat
import ComposePlanning
import ComposeTranslation
import Glibc
import Model
import System

extension Project {
  /// - Parameter services: only these, with what they depend on.
  init(_ arguments: ParsedArguments, services: [String] = []) throws {
    var selection = Selection()
    (selection.files, selection.envFiles) = (arguments.all("file"), arguments.all("env-file"))
    (selection.name, selection.directory) = (arguments.value("project-name"), arguments.value("project-directory"))
    (selection.profiles, selection.services) = (arguments.all("profile"), services)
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
  }

  /// For commands about what runs, which work although the file has a fault.
  static func name(_ arguments: ParsedArguments) throws -> String {
    if let name = arguments.value("project-name") { return name }
    let project = try Project(arguments)
    if project.allServices.isEmpty,
      project.name.isEmpty || project.variables["COMPOSE_FILE"] != nil || arguments.isGiven("file")
    {
      try project.findings.check()
    }
    return project.name
  }
}

extension Findings {
  /// Prints the warnings.
  ///
  /// - Throws: ``APIError`` `invalid` with all errors.
  func check() throws(APIError) {
    for warning in Self.lines(warnings) { Progress.print("warning: " + warning) }
    let lines = Self.lines(errors)
    guard !lines.isEmpty else { return }
    throw APIError(.invalid, lines.count == 1 ? lines[0] : "\(lines.count) problems:\n" + lines.joined(separator: "\n"))
  }

  private static func lines(_ all: [Finding]) -> [String] {
    all.sorted { ($0.place.file, $0.place.line) < ($1.place.file, $1.place.line) }.map {
      Readable.whole($0.description)
    }
  }
}

extension Surroundings {
  /// With the files of this machine.
  static var local: Surroundings {
    var surroundings = Surroundings()
    surroundings.hasIPv6 = hostHasIPv6
    surroundings.read = { path throws(APIError) in try File.read(path, mustExist: false) }
    surroundings.entry = { path in
      var status = stat()
      // What this user may not look at may well be there for the daemon.
      guard stat(path, &status) == 0 else { return errno == ENOENT ? .missing : .file }
      return status.st_mode & S_IFMT == S_IFDIR ? .directory : status.st_mode & 0o100 == 0 ? .file : .program
    }
    return surroundings
  }
}

enum Progress {
  /// On standard error. The work goes on if nobody reads it.
  static func print(_ line: String) { try? Output.write(line + "\n", to: STDERR_FILENO) }
}
