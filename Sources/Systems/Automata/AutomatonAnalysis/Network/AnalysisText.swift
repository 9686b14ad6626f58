import JSON

extension NetworkAnalysis {
  /// Assumptions of the analysis; part of every report.
  public static let assumptions = [
    "conditions, times and probabilities are not evaluated: a condition that is not always false may hold at any time,"
      + " and a timer may be due at any time",
    "an assignment to an output counts as a change; a change is lost where no transition is certain to wait for it",
    "a state whose scripts name a resource holds it, and a transition whose scripts name it needs it briefly;"
      + " the automata themselves must wait while it is taken",
    "a state with history may be re-entered at any of its child states",
  ]

  /// How much of the state space was explored.
  public var extent: String {
    isExhaustive
      ? "explored all \(explored) markings; the net has \(places) places and \(transitions) transitions"
      : "explored \(explored) of at most \(markingsMax) markings; not exhaustive"
  }

  /// The report as text.
  public var text: String {
    plainText.split(separator: "\n", omittingEmptySubsequences: false).map { ModelText.plain(String($0)) }
      .joined(separator: "\n")
  }

  private var plainText: String {
    var text = "analysis of \(name)\n\(extent)\n"
    let width = properties.map { $0.id.count }.max() ?? 0
    for property in properties {
      let mark = property.verdict == .holds ? "ok     " : property.verdict == .fails ? "FAILS  " : "unknown"
      let id = property.id + String(repeating: " ", count: width - property.id.count)
      text += "\n\(mark)  \(id)  \(property.statement)\n"
      text += "         \(property.explanation)\n"
      for (index, step) in property.steps.enumerated() { text += "         \(index + 1). \(step)\n" }
      if !property.marking.isEmpty { text += "         then: \(property.marking.joined(separator: ", "))\n" }
    }
    for contention in contentions {
      text += "\nnote     contention  \(contention.waiting) waits for \(contention.resource)"
      text += contention.holders.isEmpty ? "\n" : ", held by \(contention.holders.joined(separator: ", "))\n"
      text += "         in \(contention.markings) of \(explored) markings; first after:\n"
      for (index, step) in contention.steps.enumerated() { text += "         \(index + 1). \(step)\n" }
      if contention.steps.isEmpty { text += "         none: in the initial marking\n" }
    }
    let seen = isExhaustive ? "never" : "not seen"
    text += list("states \(seen) active", unreached) + list("transitions \(seen) taken", neverTaken)
    text += list(
      "bounds", bounds.map { "\($0.place): \($0.tokens.map { String($0) } ?? "unbounded")" })
    text += list("place invariants", placeInvariants) + list("transition invariants", transitionInvariants)
    text += list("assumptions", Self.assumptions)
    return text
  }

  private func list(_ title: String, _ lines: [String]) -> String {
    lines.isEmpty ? "" : "\n\(title):\n" + lines.map { "  \($0)\n" }.joined()
  }

  /// The report as JSON.
  public var json: JSON {
    func strings(_ list: [String]) -> JSON { .array(list.map { .string($0) }) }
    return [
      "name": .string(name), "exhaustive": .bool(isExhaustive), "explored": .integer(Int64(explored)),
      "markingsMax": .integer(Int64(markingsMax)), "places": .integer(Int64(places)),
      "steps": .integer(Int64(transitions)), "reversible": .bool(isReversible), "fails": .bool(fails),
      "properties": .array(
        properties.map { property in
          [
            "id": .string(property.id), "statement": .string(property.statement),
            "verdict": .string(property.verdict.rawValue), "explanation": .string(property.explanation),
            "steps": strings(property.steps), "marking": strings(property.marking),
          ]
        }),
      "contentions": .array(
        contentions.map { contention in
          [
            "resource": .string(contention.resource), "markings": .integer(Int64(contention.markings)),
            "waiting": .string(contention.waiting), "holders": strings(contention.holders),
            "steps": strings(contention.steps),
          ]
        }),
      "unreached": strings(unreached), "neverTaken": strings(neverTaken),
      "bounds": .object(
        JSONObject(bounds.map { ($0.place, $0.tokens.map { .integer(Int64($0)) } ?? .string("unbounded")) })),
      "placeInvariants": strings(placeInvariants), "transitionInvariants": strings(transitionInvariants),
      "assumptions": strings(Self.assumptions),
    ]
  }
}

extension Finding {
  /// The finding as JSON; `line` and `column` are positions in the script under `key`.
  public var json: JSON {
    var json: JSONObject = [
      "rule": .string(rule.rawValue), "severity": .string(severity.rawValue), "subject": .string(subjectKind),
      "name": .string(name),
    ]
    if let key { json["key"] = .string(key) }
    if let line { json["scriptLine"] = .integer(Int64(line)) }
    if let column { json["scriptColumn"] = .integer(Int64(column)) }
    json["message"] = .string(message)
    json["fix"] = .string(fix)
    return .object(json)
  }
}
