// Automata and systems as plain data, for drawing.
import Automata
import AutomatonAnalysis
import AutomatonFiles
import AutomatonRuns
import AutomatonTools
import Bytes
import JSON
import YAML

func describe(_ request: Request) throws(Refusal) -> JSON {
  let documents = AutomatonDocuments(try request.bytes("text"), try request.path(), access: try request.access())
  let id = try request.string("id")
  do throws(RefusedFile) {
    let (bytes, path, access) = (documents.bytes, documents.path, documents.access)
    if documents.isSystem { return describe(try CompositionFile.load(bytes, file: path, access: access), path) }
    let form = AutomatonForm(of: bytes)
    var loaded: [(id: String, file: LoadedAutomaton)] = []
    var title: String?
    if form == .project, id == nil {
      let project = try ProjectFile(reading: bytes, file: path)
      title = project.document["metadata"]?["name"]?.stringValue
      for id in project.automatonIDs { loaded.append((id, try project.automaton(id))) }
    } else {
      let file = try AutomatonFile.loadAny(bytes, file: path, id: id, access: access)
      loaded = [(String(decoding: file.automaton.name, as: UTF8.self), file)]
    }
    let members = loaded.map { id, file in
      let name = String(decoding: file.automaton.name, as: UTF8.self)
      let resource = ResourceNames.resourceName(name.isEmpty ? ResourceNames.baseName(path) : name)
      return member(id, source: "", resource: resource, file.automaton, file.sources)
    }
    return [
      "kind": form == .project && id == nil ? "project" : "automaton", "form": .string(form.rawValue),
      "name": .string(title ?? loaded.first?.id ?? ""), "members": .array(members), "wires": [],
      "tick": .integer(RunOptions().tickLength), "seed": "0",
      "warnings": .array(loaded.flatMap { $0.file.warnings }.map { $0.json }),
    ]
  } catch {
    throw Refusal(error)
  }
}

private func describe(_ loaded: LoadedComposition, _ path: String) -> JSON {
  let system = loaded.composition
  let resources = ResourceNames.names(of: system, path).members
  func end(_ end: Composition.End) -> JSON {
    let instance = system.instances[end.instance]
    return ["member": .string(instance.id), "variable": text(instance.automaton.variables[end.variable].name)]
  }
  let members = system.instances.enumerated().map { index, instance in
    member(instance.id, source: instance.source, resource: resources[index], instance.automaton, loaded.sources[index])
  }
  let wires = zip(system.wires, loaded.wirePlaces).map { wire, at -> JSON in
    [
      "from": end(wire.from), "to": end(wire.to),
      "transform": WireTransforms.word(wire.conversion).map { .string($0) } ?? .null,
      "enabled": .bool(wire.isEnabled), "feedback": .bool(wire.isFeedback), "place": place(at),
    ]
  }
  return [
    "kind": "system", "form": "yaml", "name": .string(system.name), "members": .array(members), "wires": .array(wires),
    "tick": .integer(system.tick), "seed": .string(String(system.seed)),
    "warnings": .array(loaded.warnings.map { $0.json }),
  ]
}

private func member(_ id: String, source: String, resource: String, _ model: Automaton, _ sources: SourceMap) -> JSON {
  let automaton: JSON = [
    "name": text(model.name), "description": text(model.description), "initial": name(model.initialState, model),
    "layout": model.layout == .folder ? "folder" : "inline", "hash": .string(Hex.encode(ModelCodec.hash(model))),
    "states": .array(states(model, sources)),
    "transitions": .array(
      model.transitions.enumerated().map { transition($1, model, sources.place(of: .transition($0))) }),
    "variables": .array(model.variables.enumerated().map { variable($1, sources.place(of: .variable($0))) }),
  ]
  return ["id": .string(id), "source": .string(source), "resource": .string(resource), "automaton": automaton]
}

private func states(_ model: Automaton, _ sources: SourceMap) -> [JSON] {
  var children = [[JSON]](repeating: [], count: model.states.count)
  var isLeft = [Bool](repeating: false, count: model.states.count)
  for transition in model.transitions where transition.isEnabled { isLeft[transition.from.index] = true }
  for (index, state) in model.states.enumerated() where !state.parent.isNone {
    children[state.parent.index].append(text(state.name))
    if isLeft[state.parent.index] { isLeft[index] = true }
  }
  return model.states.enumerated().map { index, state in
    let parent = state.parent.isNone ? nil : model.states[state.parent.index]
    let history: JSON = state.history == .deep ? "deep" : state.history == .shallow ? "shallow" : "none"
    let position: JSON = state.position.map { ["x": .number($0.x), "y": .number($0.y)] } ?? .null
    return [
      "name": text(state.name), "description": text(state.description), "parent": name(state.parent, model),
      "children": .array(children[index]),
      "initial": .bool((parent?.initialChild ?? model.initialState).index == index),
      "final": .bool(!isLeft[index] && children[index].isEmpty), "parallel": .bool(state.isParallel),
      "region": .bool(parent?.isParallel ?? false), "history": history, "onEnter": text(state.onEnter),
      "body": text(state.body), "onExit": text(state.onExit), "script": text(state.file), "position": position,
      "place": place(sources.place(of: .state(index))),
    ]
  }
}

private func transition(_ transition: Transition, _ model: Automaton, _ at: SourcePlace?) -> JSON {
  let (kind, condition): (JSON, Name) =
    switch transition.trigger {
    case .classic(let classic): ("classic", classic.condition)
    case .timed(let timed): ("timed", timed.condition)
    case .event(let event): ("event", event.condition)
    case .probabilistic: ("probabilistic", [])
    case .immediate: ("immediate", [])
    }
  return [
    "name": text(transition.name), "description": text(transition.description), "from": name(transition.from, model),
    "to": name(transition.to, model), "kind": kind, "label": .array(ModelText.trigger(transition).map { .string($0) }),
    "condition": text(condition), "body": text(transition.body), "triggered": text(transition.triggered),
    "script": text(transition.file), "priority": .integer(Int64(transition.priority)),
    "weight": .number(Double(transition.weight) / 100), "enabled": .bool(transition.isEnabled),
    "internal": .bool(transition.isInternal), "place": place(at),
  ]
}

private func variable(_ variable: Variable, _ at: SourcePlace?) -> JSON {
  [
    "name": text(variable.name), "description": text(variable.description), "type": .string(variable.type.word),
    "direction": .string(variable.direction.word), "initial": variable.initial.json, "place": place(at),
  ]
}

extension Variable.Direction {
  var word: String { self == .input ? "input" : self == .output ? "output" : "internal" }
}

private func text(_ name: Name) -> JSON { .string(String(decoding: name, as: UTF8.self)) }

private func name(_ state: StateIndex, _ model: Automaton) -> JSON {
  state.isNone ? .null : text(model.states[state.index].name)
}

private func place(_ place: SourcePlace?) -> JSON {
  guard let place else { return .null }
  return [
    "file": .string(place.file), "line": .integer(Int64(place.position.line)),
    "column": .integer(Int64(place.position.column)),
  ]
}
