import Automata
import JSON
import YAML

/// One expectation of a test, such as `heater: true`, `temp: "< 5"` or `state: Heating`.
struct TestCondition {
  enum Quantity: Equatable {
    case variable(Int)
    /// Whether this state is active.
    case state(StateIndex)
    case errors
    case transitions
  }

  private enum Comparison: String, CaseIterable {
    // Longer signs first, since they are matched as prefixes.
    case atMost = "<=", atLeast = ">=", unequal = "!=", equal = "==", less = "<", greater = ">"
  }

  let part: Int
  let quantity: Quantity
  private let comparison: Comparison
  private let value: AutomatonValue
  private let pair: TestFile.Pair

  var position: YAMLPosition { pair.value.position }
  var text: String {
    "\(pair.name) \(Comparison.allCases.contains { pair.value.text.hasPrefix($0.rawValue) } ? "" : "= ")\(pair.value.text)"
  }

  init(_ pair: TestFile.Pair, _ subject: RunSubject) throws(TestFile.Problem) {
    self.pair = pair
    let sign = Comparison.allCases.first { pair.value.text.hasPrefix($0.rawValue) }
    comparison = sign ?? .equal
    let operand = Array(
      (sign.map { pair.value.text.dropFirst($0.rawValue.count).drop { $0 == " " } } ?? pair.value.text[...]).utf8)
    let (parts, name) = subject.parts(pair.name)
    let word = String(decoding: name, as: UTF8.self)
    let owners = parts.filter { subject.network.instances[$0].automaton.variable(named: name) != nil }
    let candidates = owners.isEmpty && ["state", "errors", "transitions"].contains(word) ? parts : owners
    guard candidates.count == 1 else {
      let all =
        "\(subject.isSystem ? "ID.state, ID.errors, ID.transitions" : "state, errors, transitions"), \(subject.titles(subject.ports))"
      let accepted = candidates.isEmpty ? all : candidates.map { subject.title($0, name) }.joined(separator: ", ")
      throw TestFile.Problem(
        pair.value.position,
        "\"\(pair.name)\" is \(candidates.isEmpty ? "unknown" : "ambiguous"); accepted: \(accepted)")
    }
    part = candidates[0]
    let model = subject.network.instances[part].automaton.model
    var type = ValueType.int64
    if let index = model.variable(named: name) {
      quantity = .variable(index)
      type = model.variables[index].type
    } else if word == "state" {
      guard let state = model.state(named: operand), comparison == .equal || comparison == .unequal else {
        throw pair.value.refusal(
          model.states.prefix(40).map { String(decoding: $0.name, as: UTF8.self) }.joined(separator: ", "))
      }
      (quantity, value) = (.state(state), .bool(true))
      return
    } else {
      quantity = word == "errors" ? .errors : .transitions
    }
    let isNumber = [.int32, .int64, .float32, .float64].contains(type)
    let given = AutomatonValue.string(operand)
    guard let value = given.parsed(as: type) ?? (isNumber ? given.parsed(as: .float64) : nil),
      isNumber || comparison == .equal || comparison == .unequal
    else {
      throw pair.value.refusal("a value of type \(type.word), also after \(isNumber ? "<, <=, >, >= or " : "")!=")
    }
    self.value = value
  }

  private func found(in engine: Engine) -> AutomatonValue {
    switch quantity {
    case .variable(let index): engine.value(index)
    case .state(let state): .bool(engine.isActive(state))
    case .errors: .int64(Int64(clamping: engine.errorCount))
    case .transitions: .int64(Int64(clamping: engine.transitionCount))
    }
  }

  func holds(in engines: [Engine]) -> Bool {
    let found = found(in: engines[part])
    let (left, right) = (found.asDouble ?? .nan, value.asDouble ?? .nan)
    // Sums of decimal fractions are not exact.
    let isEqual =
      found.isSame(value) || (found.type != .int64 && abs(left - right) <= 1e-9 * abs(right) && right.isFinite)
    return switch comparison {
    case .equal: isEqual
    case .unequal: !isEqual
    case .less: left < right
    case .atMost: left <= right
    case .greater: left > right
    case .atLeast: left >= right
    }
  }

  /// Such as `heater = false`.
  func finding(in engines: [Engine]) -> String {
    guard case .state = quantity else { return "\(pair.name) = \(found(in: engines[part]).json.text())" }
    return "\(pair.name) = \(engines[part].stateText)"
  }
}

extension Engine {
  var stateText: String {
    leaves.isEmpty
      ? "none" : leaves.map { String(decoding: automaton.name(of: $0), as: UTF8.self) }.joined(separator: ",")
  }
}
