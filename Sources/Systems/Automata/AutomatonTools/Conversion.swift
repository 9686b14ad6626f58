import Automata
import AutomatonFiles
import AutomatonRuns
import JSON

/// Writes an automaton in the formats of `compile`, `decompile` and `convert`.
public struct Conversion {
  public let loaded: LoadedAutomaton
  private let bytes: [UInt8]
  private let path: String

  /// - Parameter id: which automaton of a project.
  public init(_ bytes: [UInt8], _ path: String, id: String?, access: FileAccess) throws(RefusedFile) {
    loaded = try AutomatonFile.loadAny(bytes, file: path, id: id, access: access)
    self.bytes = bytes
    self.path = path
  }

  private var name: String { String(decoding: loaded.automaton.name, as: UTF8.self) }

  /// - Parameter format: `bytecode`, `yaml` or `model`; by default bytecode if it supports the automaton.
  public func artifact(format: String?, strips: Bool) throws(RefusedInput) -> [UInt8] {
    let automaton = strips ? loaded.automaton.withoutNotes() : loaded.automaton
    let kind: Artifact.Kind
    switch format {
    case "bytecode": kind = .bytecode
    case "yaml": kind = .yaml
    case "model": kind = .model
    default: kind = Bytecode.unsupported(automaton).isEmpty ? .bytecode : .yaml
    }
    let payload: [UInt8]
    switch kind {
    case .bytecode:
      do { payload = try Bytecode.encode(automaton) } catch {
        let lost = Bytecode.unsupported(automaton)
        throw RefusedInput(RefusedFile(lost.map { AutomatonReport.problem($0, loaded, file: path) }))
      }
    case .yaml:
      // Keeps the original text with its comments, unless scripts in a folder must be embedded.
      let isOwnText = AutomatonForm(of: bytes) == .yaml && automaton.layout == .inline && !strips
      do { payload = isOwnText ? bytes : Array(try AutomatonFile.text(of: automaton).utf8) } catch {
        throw RefusedInput(error)
      }
    case .model: payload = ModelCodec.encode(automaton)
    }
    return Artifact(kind: kind, label: automaton.name, payload: payload).encode()
  }

  public func decompiled() throws(UnwritableModel) -> [UInt8] {
    if AutomatonForm(of: bytes) == .artifact, let artifact = try? Artifact.decode(bytes), artifact.kind == .yaml {
      return artifact.payload
    }
    return Array(try AutomatonFile.text(of: loaded.automaton).utf8)
  }

  /// - Parameter format: `yaml`, `json`, `model`, `device` or `device-names`.
  public func file(format: String) throws(UnwritableModel) -> [UInt8] {
    let automaton = loaded.automaton
    switch format {
    case "json": return try AutomatonFile.tree(of: automaton.inInlineLayout()).bytes(.pretty) + [0x0A]
    case "model": return ModelCodec.encode(automaton)
    case "device": return try deviceForm(.code)
    case "device-names": return try deviceForm(.names)
    default: return Array(try AutomatonFile.text(of: automaton.inInlineLayout()).utf8)
    }
  }

  /// What a format changes in meaning.
  public func notes(format: String) -> [String] {
    (format == "yaml" || format == "json") && loaded.automaton.hasCodeOutsideFunctions
      ? ["code outside the functions of script files now runs before each call, not once"] : []
  }

  /// The document, then the script files.
  public func folder() throws(UnwritableModel) -> [WrittenFile] {
    let isPlain = !name.isEmpty && !name.contains("/") && !name.hasPrefix(".") && !name.utf8.contains(0)
    return try AutomatonFile.files(
      of: loaded.automaton.inFolderLayout(), name: (isPlain ? name : "automaton") + ".yaml")
  }

  /// A project with the automaton: `existing`, or a new one.
  public func project(_ existing: ProjectFile?, id: String?) throws(UnwritableModel) -> [UInt8] {
    var project = existing ?? ProjectFile(name: name)
    try project.set(loaded.automaton, id: id ?? (name.isEmpty ? "automaton" : name))
    return project.bytes
  }

  private func deviceForm(_ scripts: DeviceForm.Scripts) throws(UnwritableModel) -> [UInt8] {
    do throws(CompiledAutomaton.Failure) {
      if let bytes = DeviceForm.encode(try CompiledAutomaton(loaded.automaton), scripts: scripts) { return bytes }
    } catch {
      throw UnwritableModel("the automaton cannot be compiled: \(error)")
    }
    throw UnwritableModel("the device format allows at most 65533 each of states, transitions, variables and scripts")
  }
}
