import Automata
import AutomatonFiles
import AutomatonRuns
import AutomatonTools
import Bytes
import JSON

/// The resources that `aether apply -f` declares for a file, as the text of a JSON list: seeds have 64 bits, which
/// numbers of JavaScript do not hold.
func manifests(_ request: Request) throws(Refusal) -> JSON {
  let documents = try request.documents()
  var own: [JSON] = []
  if documents.isSystem {
    let system: Composition
    do { system = try documents.system() } catch { throw Refusal(error) }
    own = try members(of: system, documents.path, request.reader())
  } else {
    let members: [(resource: String, automaton: Automaton)]
    do { members = try documents.members() } catch { throw Refusal(error) }
    let source = source(members[0].automaton, documents.bytes, documents.path)
    own = [["kind": "Automaton", "metadata": ["name": .string(members[0].resource)], "spec": ["source": source]]]
  }
  return .string(JSON.array(own + documents.manifests).text())
}

private func members(of system: Composition, _ file: String, _ read: FileReader) throws(Refusal) -> [JSON] {
  let (title, names) = ResourceNames.names(of: system, file)
  let folder = FileAccess.folder(of: file)
  func name(_ instance: Int, _ variable: Int) -> String {
    String(bytes: system.instances[instance].automaton.variables[variable].name)
  }
  var manifests: [JSON] = []
  for (index, instance) in system.instances.enumerated() {
    let path = instance.source.hasPrefix("/") || folder.isEmpty ? instance.source : "\(folder)/\(instance.source)"
    let connections = system.wires.filter { $0.to.instance == index && $0.isEnabled }.map { wire in
      var connection: JSONObject = [
        "from": .string("\(names[wire.from.instance])/\(name(wire.from.instance, wire.from.variable))"),
        "to": .string(name(index, wire.to.variable)),
      ]
      let transforms: [JSON?] = [.none, "negate", "invert", "double", "half", "to_string"]
      connection["transform"] = transforms[Int(wire.conversion.rawValue)]
      if wire.isFeedback { connection["delayed"] = true }
      return JSON.object(connection)
    }
    let spec: JSON = [
      "source": source(instance.automaton, try read(path, nil), path), "connections": .array(connections),
      "inputs": .object(JSONObject(instance.inputs.map { (name(index, $0.variable), $0.value.json) })),
      "tick": .string("\(system.tick)ms"), "lockstep": true, "onChange": .string(system.onChange),
      "seed": .integer(Int64(bitPattern: RunSubject.seed(system.seed, of: instance.id))),
    ]
    manifests.append([
      "kind": "Automaton", "metadata": ["name": .string(names[index]), "labels": ["system": .string(title)]],
      "spec": spec,
    ])
  }
  return manifests
}

/// Text if that holds the whole automaton, so that it keeps its comments; otherwise an artifact.
private func source(_ automaton: Automaton, _ bytes: [UInt8], _ path: String) -> JSON {
  let name = String(path.split(separator: "/").last ?? "")
  var alone: Automaton?
  do throws(RefusedFile) { alone = try AutomatonFile.loadAny(bytes, file: name).automaton } catch { alone = nil }
  if AutomatonForm(of: bytes) == .yaml, alone.map({ ModelCodec.hash($0) }) == ModelCodec.hash(automaton) {
    return ["file": .string(name), "text": .string(String(bytes: bytes))]
  }
  let artifact = Artifact(kind: .model, label: automaton.name, payload: ModelCodec.encode(automaton)).encode()
  return ["file": .string(name), "artifact": .string(Base64.encode(artifact))]
}
