import Client
import Arguments
import Automata
import AutomatonTools
import AutomatonFiles
import Glibc
import JSON
import Model
import Statecharts

/// Commands that check automaton files and convert between formats.
enum AutomatonFileCommands {
  static let all = [validate, compile, decompile, convert, schema]

  private static let idOption = Option.value("id", nil, "ID", "Automaton to use, if the project has several")
  private static let fileOperand = Operand(
    "FILE", "automaton in any format, or - for standard input", completion: .files)

  // MARK: Checking

  static let validate = Command(
    "validate", "Check automata and systems of automata, and report all problems",
    discussion: """
      Checks keys, values, references, structure, scripts and the limits of the target, then runs lints that find likely
      mistakes. The exit status is 3 if a file is invalid, and 0 if there are only warnings.

      examples:
        aether automaton validate thermostat.yaml
        aether automaton validate *.yaml --strict-units --profile esp32_lua_v1 -o json
      """,
    options: [
      .json.aliased("format"),
      .flag("strict-units", nil, "Reject durations without a unit"),
      .value(
        "profile", nil, "NAME", "Check the limits of this device profile", choices: TargetProfile.all.map(\.name)),
      .flag("no-lint", nil, "Report only errors that prevent it from running, without lints"),
    ],
    operands: [
      Operand(
        "FILE", "automata, systems, projects or artifacts, or - for standard input", .atLeastOne, completion: .files)
    ]
  ) { arguments in
    let options = LoadOptions(
      strictUnits: arguments.flag("strict-units"),
      profile: arguments.value("profile").flatMap { TargetProfile.named(Array($0.utf8)) })
    var reports: [AutomatonReport] = []
    for path in arguments.allOperands("FILE") {
      let bytes = try File.read(path) ?? []
      reports.append(AutomatonReport(bytes, path, options: options, lints: !arguments.flag("no-lint")))
    }
    try Output.write(
      ["files": .array(reports.map(\.json))], arguments, or: Readable.plain(reports.map(\.text).joined()))
    return reports.allSatisfy(\.isAccepted) ? 0 : 3
  }

  // MARK: Artifacts

  static let compile = Command(
    "compile", "Compile the artifact that is sent to devices",
    discussion: """
      Payload formats: bytecode, for automata without nested states and with simple transitions; yaml, for all automata,
      needs a YAML parser on the device; model, for all automata, needs none. The default is bytecode if it supports the
      automaton, otherwise yaml.

      example:  aether automaton compile thermostat.yaml -o thermostat.aeth
      """,
    options: [
      .value("output", "o", "FILE", "Output file, or - for standard output", default: "-", completion: .files),
      .value("format", nil, "FORMAT", "Payload format", choices: ["bytecode", "yaml", "model"]),
      .flag(
        "strip", nil,
        "Remove what devices ignore: version, descriptions, author, tags, target, positions, lists of variables"),
      idOption,
    ],
    operands: [fileOperand]
  ) { arguments in
    try refusing {
      let artifact = try load(nil, arguments).artifact(
        format: arguments.value("format"), strips: arguments.flag("strip"))
      try write(artifact, to: arguments.value("output") ?? "-")
      return 0
    }
  }

  static let decompile = Command(
    "decompile", "Convert an artifact back into a YAML document",
    discussion: "example:  aether automaton decompile thermostat.aeth -o thermostat.yaml",
    options: [
      .value("output", "o", "FILE", "Output file, or - for standard output", default: "-", completion: .files)
    ],
    operands: [Operand("FILE", "artifact, or - for standard input", completion: .files)]
  ) { arguments in
    try refusing {
      try write(try load(nil, arguments).decompiled(), to: arguments.value("output") ?? "-")
      return 0
    }
  }

  // MARK: Other formats

  static let convert = Command(
    "convert", "Convert an automaton to another format",
    discussion: """
      Formats: yaml, a single document; folder, a document with a script file per state and transition; project, for the
      graphical editor; json, the document as JSON; model, the binary format whose hash identifies the automaton;
      device, for firmware without a script compiler; device-names, for firmware with native code instead of scripts.
      The last two cannot be converted back: keep the source.
      An existing project keeps its other automata and the editor's data about this one.
      It also reads SCXML, and machines of XState 4 and 5 in JSON, and lists what it could not carry over.

      examples:
        aether automaton convert door.scxml --output door.yaml
        aether automaton convert door.aeth -o yaml
        aether automaton convert thermostat.yaml -o folder --output thermostat/
        aether automaton convert thermostat.yaml -o device --output thermostat.device
        aether automaton convert thermostat.yaml -o project --output home.aeth --id heating
      """,
    options: [
      .value(
        "format", "o", "FORMAT", "Target format", default: "yaml",
        choices: ["yaml", "folder", "project", "json", "model", "device", "device-names"]),
      .value("output", nil, "FILE", "Output file; standard output by default", completion: .files),
      idOption,
    ],
    operands: [fileOperand]
  ) { arguments in
    try refusing {
      let form = arguments.value("format") ?? "yaml"
      let output = arguments.value("output")
      let path = arguments.operand("FILE") ?? "-"
      let bytes = try File.read(path) ?? []
      let chart = try statechart(bytes, path)
      if let chart, form == "yaml" {
        try write(Array(chart.utf8), to: output ?? "-")
        // What is wrong with it can be mended in the document.
        printProblems(try AutomatonFile.load(Array(chart.utf8), file: output ?? "-").warnings)
        return 0
      }
      // When a project is written, --id names the automaton in the output, not in the input.
      let conversion = try load(chart.map { Array($0.utf8) } ?? bytes, arguments, readsID: form != "project")
      switch form {
      case "folder":
        guard let folder = output else {
          throw UsageError("the format folder needs --output FOLDER", path: arguments.path)
        }
        try writeFolder(conversion.folder(), folder)
      case "project": try writeProject(conversion, arguments)
      default: try write(try conversion.file(format: form), to: output ?? "-")
      }
      for note in conversion.notes(format: form) { Output.error(note) }
      return 0
    }
  }

  static let schema = Command(
    "schema", "Print the JSON Schema of a file format",
    discussion: "example:  aether automaton schema > automaton.schema.json", options: [.alwaysJSON],
    operands: [
      Operand(
        "KIND", "automaton (default) or composition", .optional, completion: .words(["automaton", "composition"]))
    ]
  ) { arguments in
    let schema: JSON
    switch arguments.operand("KIND") ?? "automaton" {
    case "automaton": schema = FileSchema.automaton
    case "composition": schema = FileSchema.composition
    case let other: throw UsageError("KIND is \"\(other)\"; accepted: automaton, composition", path: arguments.path)
    }
    try Output.write(schema.text(.pretty) + "\n")
    return 0
  }

  // MARK: Reading and writing

  /// The document that a file of SCXML or XState becomes. Prints its notes to standard error.
  private static func statechart(_ bytes: [UInt8], _ path: String) throws(RefusedInput) -> String? {
    do {
      let chart = try ImportedStatechart.read(bytes, path: path)
      for note in chart?.notes ?? [] { Output.error(Readable.plain(note)) }
      return chart?.text
    } catch { throw RefusedInput(text: Readable.plain("\(path) cannot be imported. \(error.text)")) }
  }

  /// The automaton in the operand FILE, which is read unless its bytes are given. Prints warnings to standard error.
  private static func load(_ bytes: [UInt8]?, _ arguments: ParsedArguments, readsID: Bool = true) throws -> Conversion {
    let path = arguments.operand("FILE") ?? "-"
    let bytes = try bytes ?? File.read(path) ?? []
    let id = readsID && arguments.isGiven("id") ? arguments.value("id") : nil
    let conversion = try Conversion(bytes, path, id: id, access: .disk(folder: FileAccess.folder(of: path)))
    printProblems(conversion.loaded.warnings)
    return conversion
  }

  private static func printProblems(_ problems: [FileProblem]) {
    let text = problems.map { $0.description + "\n" }.joined()
    try? Output.write(Array(Readable.plain(text).utf8), to: STDERR_FILENO)
  }

  private static func refusing(_ body: () throws -> Int32) throws -> Int32 {
    do { return try body() } catch let refused as RefusedFile {
      printProblems(refused.problems)
      return 3
    } catch let refused as RefusedInput {
      if refused.problems.isEmpty { Output.error(refused.text) } else { printProblems(refused.problems) }
      return 3
    } catch let unwritable as UnwritableModel {
      Output.error(unwritable.description)
      return 3
    }
  }

  private static func write(_ bytes: [UInt8], to path: String) throws {
    if path == "-" { try Output.write(bytes) } else { try File.write(bytes, to: path) }
  }

  private static func writeFolder(_ files: [WrittenFile], _ folder: String) throws {
    for file in files {
      let path = folder.hasSuffix("/") ? folder + file.path : folder + "/" + file.path
      try makeFolders(FileAccess.folder(of: path))
      try File.write(file.bytes, to: path)
    }
  }

  private static func makeFolders(_ path: String) throws(APIError) {
    var made = path.hasPrefix("/") ? "/" : ""
    for part in path.split(separator: "/") {
      made += made.isEmpty || made == "/" ? String(part) : "/\(part)"
      guard mkdir(made, 0o755) == 0 || errno == EEXIST else {
        throw APIError(.invalid, "\(made): \(String(cString: strerror(errno)))")
      }
    }
  }

  private static func writeProject(_ conversion: Conversion, _ arguments: ParsedArguments) throws {
    let output = arguments.value("output")
    var project: ProjectFile?
    if let output, let bytes = try File.read(output, mustExist: false) {
      guard AutomatonForm(of: bytes) == .project else {
        throw APIError(.conflict, "\(output) exists and is not a project")
      }
      project = try ProjectFile(reading: bytes, file: output)
    }
    try write(conversion.project(project, id: arguments.value("id")), to: output ?? "-")
  }
}
