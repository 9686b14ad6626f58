import Automata

/// Describes a migration in words.
public struct EditNotice {
  let old: Automaton
  let new: Automaton
  let migration: Migration
  /// The innermost active states, as last reported.
  let leaves: [Name]
  let hasEnded: Bool

  /// Names in one list; the others are counted.
  static let namesMax = 12

  public init(old: Automaton, new: Automaton, leaves: [String], hasEnded: Bool) {
    self.old = old
    self.new = new
    migration = Migration(from: old, to: new)
    self.leaves = leaves.map { Array($0.utf8) }
    self.hasEnded = hasEnded
  }

  /// - Parameter rule: `keep`, `restart` or `reset`.
  public func parts(onChange rule: String) -> [String] {
    let kept = new.variables.indices.filter {
      migration.variables[$0] != nil && (rule != "reset" || new.variables[$0].direction == .input)
    }
    let lost = old.variables.indices.filter { index in !kept.contains { migration.variables[$0] == index } }
    let variables =
      list("keeps variables", kept.map { new.variables[$0].name })
      + list("loses variables", lost.map { old.variables[$0].name })
    guard rule == "keep", !hasEnded else {
      let reason = rule == "keep" ? "it has ended" : "onChange: \(rule)"
      let initial = String(decoding: new.states[new.initialState.index].name, as: UTF8.self)
      return ["starts again in state \(initial) and loses its timers (\(reason))"] + variables
    }
    return states + timers + variables + globals
  }

  private var globals: [String] {
    var inline = old
    for index in inline.states.indices { inline.states[index].file = [] }
    for index in inline.transitions.indices { inline.transitions[index].file = [] }
    let definesFunctions = inline.scriptWords.contains(Array("function".utf8))
    return (inline == old ? [] : ["loses the globals of script files"])
      + (definesFunctions ? ["starts again if its scripts have stored functions in globals"] : [])
  }

  private var states: [String] {
    let gone = old.states.map { $0.name }.filter { new.state(named: $0) == nil }
    let parts =
      list("stays in state", leaves.filter { !gone.contains($0) })
      + list("exits removed state", leaves.filter(gone.contains)).map {
        $0 + " and enters the initial state in its place"
      }
    return (parts.isEmpty ? ["keeps its state"] : parts) + list("removes states", gone.filter { !leaves.contains($0) })
  }

  private var timers: [String] {
    func isTimed(_ transition: Transition) -> Bool {
      if case .timed = transition.trigger { transition.isEnabled } else { false }
    }
    var (kept, changed, added): ([Name], [Name], [Name]) = ([], [], [])
    for (index, transition) in new.transitions.enumerated() where isTimed(transition) {
      guard let earlier = migration.transitions[index].map({ old.transitions[$0] }), isTimed(earlier) else {
        added.append(transition.name)
        continue
      }
      if earlier.trigger.unconditional == transition.trigger.unconditional {
        kept.append(transition.name)
      } else {
        changed.append(transition.name)
      }
    }
    let lost = old.transitions.indices.filter { index in
      isTimed(old.transitions[index])
        && !new.transitions.indices.contains { migration.transitions[$0] == index && isTimed(new.transitions[$0]) }
    }
    return list("keeps timers", kept)
      + list("changes timers", changed).map { $0 + " (the time that has passed counts)" }
      + list("adds timers", added) + list("loses timers", lost.map { old.transitions[$0].name })
  }

  private func list(_ title: String, _ names: [Name]) -> [String] {
    guard !names.isEmpty else { return [] }
    let shown = names.prefix(EditNotice.namesMax).map { String(decoding: $0, as: UTF8.self) }.joined(separator: ", ")
    return [
      "\(title) \(shown)" + (names.count > EditNotice.namesMax ? " and \(names.count - EditNotice.namesMax) more" : "")
    ]
  }
}
