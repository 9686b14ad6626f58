import Automata
import JSON

extension NetworkAnalysis {
  /// The Petri net, with the state or transition that each of its parts stands for.
  public var netJSON: JSON {
    [
      "places": .array(lift.net.places.indices.map(placeJSON)),
      "transitions": .array(lift.net.transitions.indices.map(transitionJSON)),
    ]
  }

  /// The transitions of the net that lead to each finding.
  public var pathsJSON: JSON {
    func json(_ path: [Int]) -> JSON { .array(path.map { .integer(Int64($0)) }) }
    return [
      "properties": .array(properties.map { json($0.path) }), "contentions": .array(contentions.map { json($0.path) }),
      "bounds": .object(JSONObject(zip(bounds, boundPaths).map { ($0.place, json($1)) })),
    ]
  }

  private func placeJSON(_ index: Int) -> JSON {
    let place = lift.net.places[index]
    let json: JSON = [
      "name": .string(place.name), "initial": .integer(Int64(min(place.initial, place.saturation ?? .max))),
      "saturation": place.saturation.map { .integer(Int64($0)) } ?? .null,
    ]
    switch lift.places[index] {
    case .state(let number, let state):
      let member = lift.network.members[number]
      let name = String(decoding: member.automaton.states[state.index].name, as: UTF8.self)
      return json.with(["kind": "state", "member": .string(member.name), "state": .string(name)])
    case .resource: return json.with(["kind": "resource"])
    case .channel: return json.with(["kind": "channel"])
    }
  }

  private func transitionJSON(_ index: Int) -> JSON {
    func arcs(_ arcs: [PetriNet.Arc]) -> JSON {
      .array(arcs.map { ["place": .integer(Int64($0.place)), "count": .integer(Int64($0.count))] })
    }
    let step = lift.net.transitions[index]
    let json: JSON = [
      "name": .string(step.name), "takes": arcs(step.takes), "puts": arcs(step.puts),
      "background": .bool(step.isBackground),
    ]
    let members = lift.network.members
    switch lift.steps[index] {
    case .transition(let member, let transition, _, _):
      let name = String(decoding: members[member].automaton.transitions[transition].name, as: UTF8.self)
      return json.with(["member": .string(members[member].name), "transition": .string(name)])
    case .body(let member, _): return json.with(["member": .string(members[member].name)])
    case .unnoticed(let channel): return json.with(["member": .string(members[lift.network.wires[channel].to].name)])
    }
  }
}
