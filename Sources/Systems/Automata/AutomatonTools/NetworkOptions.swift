import Automata
import AutomatonAnalysis
import AutomatonFiles

extension AnalyzedNetwork {
  /// The automata and enabled wires of a system.
  init(_ system: Composition) {
    self.init()
    members = system.instances.map { Member($0.id, $0.automaton) }
    func name(_ end: Composition.End) -> String {
      String(decoding: system.instances[end.instance].automaton.variables[end.variable].name, as: UTF8.self)
    }
    wires = system.wires.filter { $0.isEnabled }.map { wire in
      Wire(
        from: wire.from.instance, output: name(wire.from), to: wire.to.instance, input: name(wire.to),
        isTransformed: wire.conversion != .none)
    }
  }

  /// Adds an automaton or the members of a system; `name` replaces the automaton's name, or precedes the members'.
  public mutating func add(_ source: AutomatonSource, name: String? = nil) {
    switch source.content {
    case .automaton(let automaton):
      var member = AnalyzedNetwork(automaton).members[0]
      if let name { member.name = name }
      members.append(member)
    case .system(let system, _):
      let first = members.count
      members += system.members.map { member in
        var member = member
        if let name { member.name = "\(name).\(member.name)" }
        return member
      }
      wires += system.wires.map { wire in
        var wire = wire
        wire.from += first
        wire.to += first
        return wire
      }
    }
  }

  /// Applies the options of `analyze`, each as it is written on the command line.
  public mutating func adjust(wires added: [String], resources: [String], capacities given: [String])
    throws(RefusedInput)
  {
    for text in added { wires.append(try connection(text)) }
    for text in resources { try rename(text) }
    for text in given {
      let (name, count) = try pair(text, "--capacity")
      guard let count = UInt32(count), count > 0 else {
        throw RefusedInput(.usage, text: "--capacity is \"\(text)\": the count must be 1 or more")
      }
      let names = resourceNames
      guard names.contains(name) else {
        throw RefusedInput(.usage, text: "--capacity names \"\(name)\"; accepted: \(names.joined(separator: ", "))")
      }
      capacities[name] = count
    }
  }

  private func pair(_ text: String, _ option: String) throws(RefusedInput) -> (String, String) {
    guard let equals = text.firstIndex(of: "="), equals != text.startIndex else {
      throw RefusedInput(.usage, text: "\(option) is \"\(text)\"; accepted: NAME=VALUE")
    }
    return (String(text[..<equals]), String(text[text.index(after: equals)...]))
  }

  /// `A.out.x->B.in.y`; `out` and `in` may be omitted.
  private func connection(_ text: String) throws(RefusedInput) -> AnalyzedNetwork.Wire {
    let failure = RefusedInput(.usage, text: "--wire is \"\(text)\"; accepted: OUTPUT->INPUT such as A.out.x->B.in.y")
    guard let arrow = text.indices.first(where: { text[$0...].hasPrefix("->") }) else { throw failure }
    func end(_ text: Substring, _ side: String) throws(RefusedInput) -> (Int, String) {
      let parts = text.split(separator: " ").joined().split(separator: ".")
      guard parts.count >= 2, let name = parts.last else { throw failure }
      let isFull = parts.count > 2 && parts[parts.count - 2] == side
      let owner = parts.dropLast(isFull ? 2 : 1).joined(separator: ".")
      guard let member = members.firstIndex(where: { $0.name == owner }) else {
        let names = members.map { $0.name }.joined(separator: ", ")
        throw RefusedInput(.usage, text: "--wire names \"\(owner)\"; accepted: \(names)")
      }
      return (member, String(name))
    }
    let (from, output) = try end(text[..<arrow], "out")
    let (to, input) = try end(text[arrow...].dropFirst(2), "in")
    return AnalyzedNetwork.Wire(from: from, output: output, to: to, input: input)
  }

  private mutating func rename(_ text: String) throws(RefusedInput) {
    let (place, name) = try pair(text, "--resource")
    let parts = place.split(separator: ".")
    let owner = parts.dropLast().joined(separator: ".")
    guard let resource = parts.last, let member = members.firstIndex(where: { $0.name == owner }) else {
      throw RefusedInput(.usage, text: "--resource is \"\(text)\"; accepted: AUTOMATON.RESOURCE=NAME")
    }
    let known = (members[member].automaton.blackBox?.resources ?? []).map {
      String(decoding: $0.name, as: UTF8.self)
    }
    guard known.contains(String(resource)) else {
      throw RefusedInput(.usage, text: "--resource names \"\(resource)\"; accepted: \(known.joined(separator: ", "))")
    }
    members[member].resources[String(resource)] = name
  }
}
