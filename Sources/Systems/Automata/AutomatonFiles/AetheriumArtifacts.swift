import Automata
import JSON
import YAML

/// An automaton as the device server of Aetherium Automata sends it: bytecode if it is inside of ``IRSubset``, and
/// otherwise its document, to devices that have a script interpreter.
public struct AetheriumArtifacts {
  /// The bytes, and the model in the order in which a device numbers its parts.
  public typealias Form = (bytes: [UInt8], model: Automaton)

  /// What Aetherium's engine assembles from chunks.
  static let bytesMax = 128 << 10

  private let form: Result<Form, UnwritableModel>
  private let isBytecode: Bool

  public init(_ automaton: Automaton) {
    var model = automaton.inInlineLayout().withoutNotes()
    model.blackBox = nil
    model.location = [0x2E]
    // The only semantics that the engine has.
    if model.semantics == .compat { model.semantics = nil }
    let sorted = IRSubset.problems(in: model).isEmpty ? Self.forBytecode(model) : nil
    let bytecode = sorted.flatMap { try? Bytecode.encode($0) }
    isBytecode = bytecode != nil
    if let sorted, let bytecode {
      form = .success((Artifact(kind: .bytecode, label: model.name, payload: bytecode).encode(), sorted))
    } else if let missing = Bytecode.unsupported(model).compactMap({ Self.missing($0.feature) }).first {
      form = .failure(UnwritableModel("Aetherium's engine does not have \(missing)"))
    } else {
      model.target = automaton.target
      do {
        // Aetherium's parser takes variables only as a list.
        let document = try AutomatonFile.tree(of: model)
        let variables = document["variables"]?.objectValue?.members.map { $0.value.with(["name": .string($0.name)]) }
        let text = Array(YAML.text(document.with(["variables": variables.map { .array($0) }])).utf8)
        form = .success((Artifact(kind: .yaml, label: model.name, payload: text).encode(), model))
      } catch { form = .failure(error) }
    }
  }

  public func artifact(for profile: TargetProfile) throws(UnwritableModel) -> Form {
    let form = try form.get()
    guard isBytecode || profile.scripts == .full else {
      throw UnwritableModel("it cannot be written as bytecode, and \(profile.name) takes nothing else")
    }
    let most = min(profile.limits.artifactBytes ?? .max, Self.bytesMax)
    guard form.bytes.count <= most else {
      throw UnwritableModel("\(form.bytes.count) bytes of artifact; \(profile.name) allows at most \(most)")
    }
    return form
  }

  /// Features of ours that a document cannot give to Aetherium's engine either.
  private static func missing(_ feature: Bytecode.Unsupported.Feature) -> String? {
    switch feature {
    case .semantics: "strict semantics"
    case .errorPolicy: "error policies"
    case .hierarchy: "nested states"
    case .site: "time zones"
    case .safeValue: "safe values"
    case .silence: "silent_after"
    case .internalTransition: "internal transitions"
    case .onWrite: "on_write"
    default: nil
    }
  }

  /// Aetherium numbers states, transitions and variables by their sorted names, and writes a probabilistic transition
  /// as an immediate one with its weight in ten-thousandths.
  private static func forBytecode(_ model: Automaton) -> Automaton {
    var sorted = model
    sorted.states.sort { $0.name.lexicographicallyPrecedes($1.name) }
    sorted.transitions.sort { $0.name.lexicographicallyPrecedes($1.name) }
    sorted.variables.sort { $0.name.lexicographicallyPrecedes($1.name) }
    var positions: [[UInt8]: StateIndex] = [:]
    for (index, state) in sorted.states.enumerated().reversed() { positions[state.name] = StateIndex(index) }
    func moved(_ state: StateIndex) -> StateIndex {
      state.index < model.states.count ? positions[model.states[state.index].name] ?? state : state
    }
    sorted.initialState = moved(model.initialState)
    for (index, transition) in sorted.transitions.enumerated() {
      sorted.transitions[index].from = moved(transition.from)
      sorted.transitions[index].to = moved(transition.to)
      guard case .probabilistic = transition.trigger else { continue }
      sorted.transitions[index].trigger = .immediate
      sorted.transitions[index].weight = transition.weight * 100
    }
    return sorted
  }
}
