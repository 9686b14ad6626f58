import Automata
import AutomataSchema
import AutomatonFiles
import AutomatonRuns
import AutomatonTools
import Bytes
import Client
import JSON
import Model
import YAML

/// Accepts automaton files as manifests: an automaton becomes one resource; a system becomes a resource for each of its
/// automata, called `SYSTEM-ID`, with the wires as connections.
struct AutomatonManifests: ManifestReader {
  func manifests(of document: YAMLDocument, _ text: String, _ file: String) throws -> [Manifest]? {
    // Tests lie beside their automata, and declare nothing.
    if TestFile.isTests(document.value) { return [] }
    guard document.value["kind"] == nil, document.value["system"] != nil, document.value["automata"] == nil else {
      return nil
    }
    let access = FileAccess.disk(folder: FileAccess.folder(of: file))
    let system: Composition
    do {
      system = try CompositionFile.load(Self.bytes(of: document, text, file), file: file, access: access).composition
    } catch {
      let errors = error.problems.filter { $0.severity == .error }
      throw APIError(.invalid, errors.map(\.description).joined(separator: "\n"))
    }
    let (title, names) = ResourceNames.names(of: system, file)
    var manifests: [Manifest] = []
    for (index, instance) in system.instances.enumerated() {
      if let other = names[..<index].firstIndex(of: names[index]) {
        throw APIError(
          .invalid,
          "\(file): \"\(system.instances[other].id)\" and \"\(instance.id)\" would both be called \(names[index]); "
            + "rename one of them")
      }
      var manifest = Manifest(file: file, document: document)
      let source = try AutomatonManifests.source(of: instance, file)
      manifest.origin = source
      let inputs = instance.inputs.map {
        (String(decoding: instance.automaton.variables[$0.variable].name, as: UTF8.self), $0.value.json)
      }
      manifest.json = [
        "apiVersion": .string(Resource.apiVersion), "kind": .string(V1.Automaton.kind),
        "metadata": ["name": .string(names[index]), "labels": ["system": .string(title)]],
        "spec": [
          "source": source.json, "connections": .array(AutomatonManifests.connections(to: index, system, names)),
          "inputs": .object(JSONObject(inputs)), "tick": .string("\(system.tick)ms"), "lockstep": true,
          "seed": .integer(Int64(bitPattern: RunSubject.seed(system.seed, of: instance.id))),
          "onChange": .string(system.onChange),
        ],
      ]
      manifests.append(manifest)
    }
    return manifests
  }

  /// A document as its file has it, with its lines and spellings, unless it was changed after it was read.
  private static func bytes(of document: YAMLDocument, _ text: String, _ file: String) -> [UInt8] {
    guard file != "-", let bytes = try? File.read(file) else { return Array(text.utf8) }
    return AutomatonDocuments.isolate(document, in: bytes) ?? Array(text.utf8)
  }

  func read(_ manifest: inout Manifest, _ text: String, isWhole: Bool, readsSources: Bool) throws {
    wrap(&manifest, text)
    guard readsSources else { return }
    if manifest.origin is AutomatonSourceFile, manifest.file != "-" {
      let bytes = isWhole ? Array(text.utf8) : Self.bytes(of: manifest.document, text, manifest.file)
      return manifest.setAutomaton(try AutomatonSourceFile(bytes, manifest.file))
    }
    guard let path = try manifest.sourcePath(of: V1.Automaton.kind) else { return }
    let bytes: [UInt8]
    do { bytes = try File.read(path) ?? [] } catch {
      throw manifest.sourceFault("cannot be read: \(error.message)")
    }
    manifest.setAutomaton(try AutomatonSourceFile(bytes, path))
  }

  /// Turns an automaton document into a resource with the automaton's name. Leaves other documents unchanged.
  private func wrap(_ manifest: inout Manifest, _ text: String) {
    let value = manifest.document.value
    guard value["kind"] == nil, value["automata"]?.objectValue != nil || value["config"]?.objectValue != nil,
      value["system"] == nil
    else { return }
    let given = value["config"]?["name"]?.stringValue ?? ResourceNames.baseName(manifest.file)
    manifest.json = [
      "apiVersion": .string(Resource.apiVersion), "kind": .string(V1.Automaton.kind),
      "metadata": ["name": .string(ResourceNames.resourceName(given))],
      "spec": ["source": .string(text)],
    ]
    manifest.origin = AutomatonSourceFile(path: manifest.file, name: "", json: .string(text))
  }

  /// The warnings of `aether automaton validate` about the automaton in a manifest.
  func warnings(of manifest: Manifest) -> [String] {
    guard manifest.kind == V1.Automaton.kind, let given = manifest.json["spec"]?["source"] else { return [] }
    let report: AutomatonReport
    if let path = readPath(manifest), path != "-", let bytes = try? File.read(path) {
      report = AutomatonReport(bytes, path, options: LoadOptions(), lints: true)
    } else if let text = given.stringValue ?? given["text"]?.stringValue {
      report = AutomatonReport(Array(text.utf8), manifest.file, options: LoadOptions(), lints: true)
    } else {
      // The lines of this text differ from those of the file.
      report = AutomatonReport(Array(YAML.text(given).utf8), manifest.file, options: LoadOptions(), lints: true)
      return report.problems.filter { $0.severity == .warning }.map { problem in
        var problem = problem
        problem.position = nil
        return problem.description
      }
    }
    return report.problems.filter { $0.severity == .warning }.map(\.description)
  }

  /// The file that the source was read from.
  private func readPath(_ manifest: Manifest) -> String? {
    guard let source = manifest.origin as? AutomatonSourceFile, !source.name.isEmpty else { return nil }
    return source.path
  }

  private static func source(of instance: Composition.Instance, _ file: String) throws -> AutomatonSourceFile {
    let folder = FileAccess.folder(of: file)
    let path = instance.source.hasPrefix("/") || folder.isEmpty ? instance.source : "\(folder)/\(instance.source)"
    guard !instance.automatonID.isEmpty else { return try AutomatonSourceFile(try File.read(path) ?? [], path) }
    return AutomatonSourceFile(instance.automaton, path)
  }

  private static func connections(to target: Int, _ system: Composition, _ names: [String]) -> [JSON] {
    system.wires.filter { $0.to.instance == target && $0.isEnabled }.map { wire in
      func name(_ end: Composition.End) -> String {
        String(decoding: system.instances[end.instance].automaton.variables[end.variable].name, as: UTF8.self)
      }
      var connection: JSONObject = [
        "from": .string("\(names[wire.from.instance])/\(name(wire.from))"), "to": .string(name(wire.to)),
      ]
      switch wire.conversion {
      case .none: break
      case .negate: connection["transform"] = "negate"
      case .invert: connection["transform"] = "invert"
      case .double: connection["transform"] = "double"
      case .half: connection["transform"] = "half"
      case .text: connection["transform"] = "to_string"
      }
      if wire.isFeedback { connection["delayed"] = true }
      return .object(connection)
    }
  }
}

extension Manifest {
  fileprivate mutating func setAutomaton(_ source: AutomatonSourceFile) {
    origin = source
    setSource(source.json)
  }
}

extension AutomatonSourceFile: ManifestOrigin {
  /// Rewrites positions in the message to the file that the source was read from. Each line begins with a position.
  func located(_ error: APIError, in manifest: Manifest) -> APIError? {
    let sent = name.isEmpty ? "" : "\(name):"
    let lines = error.message.split(separator: "\n").map { line -> String in
      var text = line.hasPrefix("spec.source: ") ? line.dropFirst("spec.source: ".count) : line
      if text.hasPrefix(sent) { text = text.dropFirst(sent.count) }
      return "\(path):\(text)"
    }
    return APIError(error.code, lines.joined(separator: "\n"), field: error.field, accepted: error.accepted)
  }
}
