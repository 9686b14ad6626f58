import Control
import Automata
import AutomataHost
import AutomatonFiles
import AutomatonRuns
import Bytes
import JSON
import Model

extension AutomatonSpec {
  /// Parses the source and applies the error policy of the specification.
  ///
  /// - Throws: `INVALID` for `spec.source`; the message starts with line and column in the source.
  public func automaton() throws(APIError) -> Automaton {
    try loaded().automaton
  }

  /// The position of a failed script in the source, as `FILE:LINE:COLUMN`, or `LINE:COLUMN` if the file is unknown.
  ///
  /// - Returns: `nil` if the source is not text or has no such script.
  public func place(of failure: ScriptFailure) -> String? {
    guard let loaded = try? loaded() else { return nil }
    let model = loaded.automaton
    let parts: [(ScriptPlace.Part, Bool, (Int) -> SourceMap.Script)] = [
      (.onEnter, true, SourceMap.Script.onEnter), (.body, true, SourceMap.Script.body),
      (.onExit, true, SourceMap.Script.onExit), (.file, true, SourceMap.Script.file),
      (.condition, false, SourceMap.Script.condition), (.transitionBody, false, SourceMap.Script.transitionBody),
      (.triggered, false, SourceMap.Script.triggered), (.weight, false, SourceMap.Script.weightExpression),
      (.file, false, SourceMap.Script.transitionFile),
    ]
    let title = Array(failure.script.utf8)
    for (part, isState, script) in parts {
      for index in 0..<(isState ? model.states.count : model.transitions.count) {
        let owner = isState ? ScriptPlace.Owner.state(index) : ScriptPlace.Owner.transition(index)
        guard ScriptPlace(part: part, owner: owner).title(model.name(of: owner)) == title,
          let place = loaded.sources.place(of: script(index), line: max(1, failure.line))
        else { continue }
        return place.description
      }
    }
    return nil
  }

  func loaded() throws(APIError) -> LoadedAutomaton {
    var loaded: LoadedAutomaton
    do {
      loaded = try AutomatonFile.loadAny(source, file: sourceFile)
    } catch {
      let errors = error.problems.filter { $0.severity == .error }
      let shown = errors.prefix(10).map(\.description).joined(separator: "\n")
      let rest = errors.count > 10 ? "\n\(errors.count - 10) more" : ""
      throw APIError(.invalid, "spec.source: \(shown)\(rest)", field: "spec.source")
    }
    switch errorAction {
    case .continue: loaded.automaton.errorPolicy = .continue
    case .stop: loaded.automaton.errorPolicy = .stop
    case .faultState(let name):
      guard let state = loaded.automaton.state(named: Array(name.utf8)) else {
        throw .invalid(
          "spec.errorPolicy.state", "is \"\(name.prefix(80))\"",
          accepted: AutomatonSpec.names(loaded.automaton.states.map(\.name)))
      }
      loaded.automaton.errorPolicy = .faultState(state)
    case nil: break
    }
    return loaded
  }

  /// The specification for the host.
  ///
  /// - Parameter compile: returns the compiled form, shared by equal models.
  public func hosted(
    _ id: WorkloadID, _ key: ResourceKey,
    compile: (Automaton, Semantics?) throws(CompiledAutomaton.Failure) -> CompiledAutomaton
  ) throws(APIError) -> HostedSpec {
    let automaton = try automaton()
    let compiled: CompiledAutomaton
    do {
      compiled = try compile(automaton, semantics)
    } catch {
      throw APIError(.invalid, "spec.source: \(error)", field: "spec.source")
    }
    var options = RunOptions()
    options.semantics = semantics
    options.seed = seed
    options.tickLength = tick
    options.instructions = instructions
    options.memory = Int(memoryBytes)
    var hosted = HostedSpec(
      id: id, owner: key.owner, name: key.name, automaton: compiled, revision: fingerprint.text,
      liveRevision: liveFingerprint.text, options: options, inputs: try inputs(of: automaton), isSuspended: isSuspended,
      links: links, trace: trace)
    hosted.behaviour = behaviour(of: automaton)
    hosted.onChange = onChange
    hosted.isStopped = isStopped
    hosted.sensorsByPort = automaton.sensorsByPort()
    hosted.lockstepSince = createdAt?.milliseconds
    return hosted
  }

  /// Equal for specifications with the same meaning.
  func behaviour(of automaton: Automaton) -> String {
    "\(Hex.encode(ModelCodec.hash(automaton.withoutNotes()))) \((semantics ?? automaton.semantics ?? .strict).name) "
      + "\(seed) \(tick) \(instructions) \(memoryBytes)"
  }

  func inputs(of automaton: Automaton) throws(APIError) -> [HostedSpec.Input] {
    try HostedSpec.Input.read(inputs, of: automaton, areInputs: true, path: "spec.inputs.")
  }

  fileprivate static func names(_ names: [Name]) -> String {
    names.isEmpty ? "none" : names.prefix(40).map { String(decoding: $0, as: UTF8.self) }.joined(separator: ", ")
  }
}

extension HostedSpec.Input {
  /// Converts values by name to the types of their variables. Fails if one of them cannot be converted.
  ///
  /// - Parameters:
  ///   - areInputs: whether the names are inputs, rather than outputs and internal variables.
  ///   - path: prefix for field names in errors.
  static func read(
    _ values: JSONObject, of automaton: Automaton, areInputs: Bool, path: String = ""
  ) throws(APIError) -> [HostedSpec.Input] {
    var inputs: [HostedSpec.Input] = []
    for member in values.members {
      guard let index = automaton.variable(named: Array(member.name.utf8)),
        (automaton.variables[index].direction == .input) == areInputs
      else {
        let known = automaton.variables.filter { ($0.direction == .input) == areInputs }.map(\.name)
        throw .invalid(
          path + member.name, areInputs ? "is not an input" : "is not an output or internal variable",
          accepted: AutomatonSpec.names(known))
      }
      let type = automaton.variables[index].type
      guard let value = AutomatonValue(json: member.value, type: type) else {
        throw .invalid(path + member.name, "is \(member.value.text().prefix(80))", accepted: type.accepted)
      }
      if case .float32(let narrowed) = value, narrowed.isInfinite, member.value.doubleValue?.isFinite == true {
        throw .invalid(
          path + member.name, "is \(member.value.text().prefix(80))", accepted: "a number from -3.4e38 to 3.4e38")
      }
      inputs.append(HostedSpec.Input(variable: index, value: value, name: Array(member.name.utf8)))
    }
    return inputs
  }
}
