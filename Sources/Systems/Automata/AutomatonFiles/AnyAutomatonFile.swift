import Automata

/// File formats that can hold an automaton.
public enum AutomatonForm: String, Sendable, CaseIterable {
  case yaml
  /// A project of the graphical editor; may hold several automata.
  case project
  /// An artifact: the container that is sent to devices, with one of the other formats as payload.
  case artifact
  /// Bytecode ("AETHBC01") without the artifact around it.
  case bytecode
  /// A binary model ("AETHMD01") without the artifact around it.
  case model
  /// The device format ("AETHDV01"), which cannot be converted back.
  case device

  /// Detects the format by the first bytes; what is not recognized counts as YAML.
  public init(of bytes: [UInt8]) {
    if Artifact.isArtifact(bytes) {
      self = .artifact
    } else if bytes.starts(with: Bytecode.magic) {
      self = .bytecode
    } else if bytes.starts(with: ModelCodec.magic) {
      self = .model
    } else if bytes.starts(with: DeviceForm.magic) {
      self = .device
    } else if AutomatonForm.isProject(bytes) {
      self = .project
    } else {
      self = .yaml
    }
  }

  /// A JSON object with `schemaVersion`, which YAML documents in JSON style do not have.
  private static func isProject(_ bytes: [UInt8]) -> Bool {
    guard bytes.first(where: { $0 > 0x20 }) == UInt8(ascii: "{") else { return false }
    let word = Array("\"schemaVersion\"".utf8)
    return bytes.indices.contains { bytes[$0] == word[0] && bytes[$0...].starts(with: word) }
  }
}

extension AutomatonFile {
  /// Reads a file of any format.
  ///
  /// - Parameter id: which automaton of a project; may be omitted if there is only one.
  /// - Throws: all problems in the file. Problems in binary formats have no position, since these have no lines.
  public static func loadAny(
    _ bytes: [UInt8], file: String = "", id: String? = nil, options: LoadOptions = LoadOptions(),
    access: FileAccess = .none
  ) throws(RefusedFile) -> LoadedAutomaton {
    switch AutomatonForm(of: bytes) {
    case .yaml: return try load(bytes, file: file, options: options, access: access)
    case .project:
      let project = try ProjectFile(reading: bytes, file: file)
      let ids = project.automatonIDs
      if let id { return try project.automaton(id, options: options) }
      if ids.count == 1 { return try project.automaton(ids[0], options: options) }
      throw refusal(
        file, .missingKey, "the project has \(ids.count) automata", fix: "name one of them", accepted: ids)
    case .artifact:
      let artifact: Artifact
      do { artifact = try Artifact.decode(bytes) } catch {
        throw refusal(file, .syntax, "the artifact is damaged: \(error.text)")
      }
      switch artifact.kind {
      case .yaml: return try load(artifact.payload, file: file, options: options, access: access)
      case .bytecode: return try binary(artifact.payload, .bytecode, file, options)
      case .model: return try binary(artifact.payload, .model, file, options)
      }
    case .bytecode: return try binary(bytes, .bytecode, file, options)
    case .model: return try binary(bytes, .model, file, options)
    case .device:
      throw refusal(
        file, .syntax, "is in the device format, which cannot be converted back",
        fix: "use the file that it was compiled from")
    }
  }

  private static func refusal(
    _ file: String, _ rule: FileProblem.Rule, _ message: String, fix: String = "", accepted: [String] = []
  ) -> RefusedFile {
    RefusedFile([
      FileProblem(.error, rule, file: file, position: nil, message, fix: fix, accepted: accepted)
    ])
  }

  private static func binary(
    _ bytes: [UInt8], _ form: AutomatonForm, _ file: String, _ options: LoadOptions
  ) throws(RefusedFile) -> LoadedAutomaton {
    let automaton: Automaton
    if form == .bytecode {
      do { automaton = try Bytecode.decode(bytes) } catch {
        throw refusal(file, .syntax, "the bytecode is damaged: \(error.text)")
      }
    } else {
      do { automaton = try ModelCodec.decode(bytes) } catch {
        throw refusal(file, .syntax, "the model is damaged at byte \(error.offset): \(error.problem.text)")
      }
    }
    return try checked(automaton, file: file, options: options)
  }

  /// Checks a model that was not read from text: structure, scripts, limits of its target.
  public static func checked(
    _ automaton: Automaton, file: String = "", options: LoadOptions = LoadOptions()
  ) throws(RefusedFile) -> LoadedAutomaton {
    let problems = Problems(file: file)
    let context = FileContext(source: SourceText([]), problems: problems, strictUnits: options.strictUnits)
    let loader = AutomatonLoader(context, access: nil)
    loader.automaton = automaton
    loader.compileScripts()
    loader.check(options)
    guard !problems.hasErrors else { throw RefusedFile(problems.sorted) }
    return LoadedAutomaton(automaton: automaton, warnings: problems.sorted)
  }
}
