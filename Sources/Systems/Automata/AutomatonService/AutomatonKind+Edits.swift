import Automata
import AutomataHost
import AutomataSchema
import AutomatonRuns
import JSON
import Model
import Wiring

extension AutomatonKind {
  /// What an edit keeps and loses (docs/reference/automata-node.md, "Edits"); `nil` if the meaning stays the same.
  @Sendable static func consequence(_ resource: Resource, _ previous: Resource) -> String? {
    if resource.isPlaced || previous.isPlaced { return DeviceTarget.move(resource, from: previous) }
    guard let spec = try? AutomatonSpec(resource.spec), let before = try? AutomatonSpec(previous.spec),
      spec.fingerprint != before.fingerprint, let new = try? spec.automaton(), let old = try? before.automaton(),
      spec.behaviour(of: new) != before.behaviour(of: old)
    else { return nil }
    let status = Typed<V1.Automaton>(expecting: previous).status
    let leaves = (status.states.nonEmpty ?? [status.state ?? ""]).filter { !$0.isEmpty }
    let hasEnded = ["Failed", "BackOff"].contains(status.phase) || (status.phase == "Stopped" && !leaves.isEmpty)
    let edit = EditNotice(old: old, new: new, leaves: leaves, hasEnded: hasEnded)
    return edit.parts(onChange: spec.onChange.rawValue).joined(separator: "; ")
  }
}
