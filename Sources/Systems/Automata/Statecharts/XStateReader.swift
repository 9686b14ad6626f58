import JSON

/// Reads the configuration of a machine of XState 4 or 5.
final class XStateReader {
  private struct Node {
    var key: String
    /// Unique in the chart, which keys need not be.
    var name = ""
    var config: JSON
    var parent: Int?
    var children: [Int] = []
    /// Its descendants are the nodes after it, and before this one.
    var end = 0

    var isHistory: Bool { config["type"] == "history" }
    var isParallel: Bool { config["type"] == "parallel" || config["parallel"] == true }
  }

  private static let read =
    "id key type parallel initial states on after always onDone invoke entry exit onEntry onExit description history"
    .words
  /// Keys that say how XState itself is set up.
  private static let settings = "context version predictableActionArguments preserveActionOrder tsTypes schema types"
    .words
  private static let readInTransitions = "event target guard cond actions description reenter internal".words

  private let chart: Chart
  /// The machine itself is the first.
  private var nodes: [Node] = []
  /// By `#id`, and by the number of the parent, a space and the key.
  private var found: [String: Int] = [:]

  private init(_ chart: Chart) { self.chart = chart }

  static func chart(_ config: JSON, name: String) throws(Refusal) -> Chart {
    let chart = Chart(name: config["id"]?.stringValue ?? name, format: "XState")
    let reader = XStateReader(chart)
    try reader.add(chart.name, config, parent: nil, depth: 0)
    guard reader.nodes.count > 1 else { throw Refusal("It has no states.") }
    reader.nameNodes()
    for node in reader.nodes {
      for member in members(node.config["on"]) { chart.reserve(event: member.name) }
      for item in list(node.config["on"]) { chart.reserve(event: item["event"]?.stringValue ?? "") }
    }
    for member in members(config["context"]) where !chart.declare(member.name, value: member.value) {
      chart.note("context.\(member.name) is left out: it is not a number, a text, true or false.")
    }
    for index in reader.nodes.indices where !reader.nodes[index].isHistory { reader.readTransitions(of: index) }
    let top = reader.state(0)
    // The machine needs a state of its own only if it does something itself.
    let wraps = chart.hasTransition(at: top.name) || top.keys.contains { $0.name != "initial" && $0.value != .none }
    if wraps, reader.nodes[0].children.contains(where: { reader.nodes[$0].config["type"] == "final" }) {
      chart.note("A final state does not end the automaton, since \(top.name) has become a state around it.")
    }
    chart.initial = wraps ? top.name : top.keys.first { $0.name == "initial" }?.value?.stringValue
    chart.states = wraps ? [top] : top.states
    return chart
  }

  private static func members(_ value: JSON?) -> [JSONObject.Member] { value?.objectValue?.members ?? [] }

  private static func list(_ value: JSON?) -> [JSON] {
    guard let value, !value.isNull else { return [] }
    return value.arrayValue ?? [value]
  }

  /// An action, a guard or a target by its name, with its parameters if it has any.
  private static func shown(_ value: JSON) -> String {
    value.stringValue ?? (members(value).count == 1 ? value["type"]?.stringValue : nil)
      ?? String(String(bytes: value.bytes()).prefix(120))
  }

  // MARK: States

  private func add(_ key: String, _ config: JSON, parent: Int?, depth: Int) throws(Refusal) {
    guard depth <= Chart.depthMax else { throw Chart.tooDeep }
    let index = nodes.count
    nodes.append(Node(key: key, config: config, parent: parent))
    if let parent {
      nodes[parent].children.append(index)
      found["\(parent) \(key)"] = index
    }
    if let id = config["id"]?.stringValue ?? (parent == nil ? "(machine)" : nil), found["#" + id] == nil {
      found["#" + id] = index
    }
    for member in Self.members(config["states"]) { try add(member.name, member.value, parent: index, depth: depth + 1) }
    nodes[index].end = nodes.count
  }

  private func nameNodes() {
    var counts: [String: Int] = [:]
    for node in nodes { counts[node.key, default: 0] += 1 }
    var names = Names()
    for index in Array(nodes.indices.dropFirst()) + [0] {
      let (key, parent) = (nodes[index].key, nodes[index].parent ?? 0)
      let isShared = counts[key] != 1 && parent != 0
      nodes[index].name = names.take(
        isShared ? Names.identifier("\(nodes[parent].name)_\(key)") : key.isEmpty ? "state" : key)
    }
  }

  /// `sibling.child`, `.child`, or `#id.child`. Keys and ids may have dots too.
  private func resolve(_ target: String, from source: Int) -> Int? {
    var parts = target.split(separator: ".", omittingEmptySubsequences: false).map { String($0) }[...]
    var node = target.begins(with: "#") ? nil : target.begins(with: ".") ? source : nodes[source].parent ?? source
    if parts.first == "" { parts.removeFirst() }
    while !parts.isEmpty, parts != [""] {
      let keys = (1...min(parts.count, 8)).reversed().map { (count: $0, key: parts.prefix($0).joined(separator: ".")) }
      let prefix = node.map { "\($0) " } ?? ""
      guard let longest = keys.first(where: { found[prefix + $0.key] != nil }) else { return nil }
      (node, parts) = (found[prefix + longest.key], parts.dropFirst(longest.count))
    }
    return node
  }

  private func state(_ index: Int) -> Chart.State {
    let node = nodes[index]
    let (config, name) = (node.config, node.name)
    let histories = node.children.filter { nodes[$0].isHistory }
    chart.noteHistories(histories.count, of: name)
    for member in Self.members(config) where !Self.read.contains(member.name) {
      if index != 0 || !Self.settings.contains(member.name) { chart.note("\(name): \"\(member.name)\" is left out.") }
    }
    let states = node.children.filter { !nodes[$0].isHistory }.map { state($0) }
    let keys: Chart.Keys = [
      ("description", Chart.text(config["description"]?.stringValue)),
      ("parallel", node.isParallel && !states.isEmpty ? .bool(true) : .none),
      ("initial", Chart.text(initial(of: index))),
      ("history", Chart.text(histories.first.map { nodes[$0].config["history"] == "deep" ? "deep" : "shallow" })),
      ("on_enter", actions(config["entry"] ?? config["onEntry"], in: name)),
      ("on_exit", actions(config["exit"] ?? config["onExit"], in: name)),
    ]
    return Chart.State(name: name, keys: keys, states: states)
  }

  private func initial(of index: Int) -> String? {
    let node = nodes[index]
    guard let initial = Self.list(node.config["initial"]).first, !node.isParallel else { return nil }
    let key = Self.shown(Self.list(initial["target"]).first ?? initial)
    if !Self.list(initial["actions"]).isEmpty { chart.note("\(node.name): the actions of \"initial\" are left out.") }
    if let child = found["\(index) \(key)"], !nodes[child].isHistory { return nodes[child].name }
    chart.note("\(node.name) begins in its first state, instead of \(key).")
    return nil
  }

  private func actions(_ value: JSON?, in place: String) -> JSON? {
    Chart.script(Self.list(value).map { chart.leftOut("the action \(Self.shown($0))", in: place) })
  }

  // MARK: Transitions

  private func readTransitions(of index: Int) {
    let (config, name) = (nodes[index].config, nodes[index].name)
    func on(_ event: String, _ value: JSON) {
      if event.isEmpty, !nodes[index].children.isEmpty { chart.noteEventless(of: name) }
      add(event.isEmpty ? "\(name)_always" : event, value, from: index) { condition, _ in
        Chart.trigger(event.isEmpty ? [] : [event], condition)
      }
    }
    /// Version 4 also has them as lists.
    func entries(_ key: String, by field: String) -> [JSONObject.Member] {
      config[key]?.arrayValue?.compactMap { item in
        item[field].map { JSONObject.Member(Self.shown($0), item.with([field: nil])) }
      }
        ?? Self.members(config[key])
    }
    if let always = config["always"], !always.isNull { on("", always) }
    for entry in entries("on", by: "event") {
      if entry.name.contains("*") {
        chart.note("\(name): \(entry.name) is not a wildcard; it waits for exactly this name.")
      }
      on(entry.name, entry.value)
    }
    for entry in entries("after", by: "delay") {
      let isNumber = entry.name.isDecimal
      if !isNumber { chart.note("\(name): the length of the delay \(entry.name) is not in the file; it is set to 1s.") }
      add("\(name)_after_\(entry.name)", entry.value, from: index) { condition, _ in
        chart.timer(isNumber ? "\(entry.name)ms" : "1s", condition, in: name)
      }
    }
    if let done = config["onDone"], !done.isNull {
      let finals = nodes[index].children.filter { nodes[$0].config["type"] == "final" }.map { nodes[$0].name }
      if finals.isEmpty || index == 0 {
        chart.note("\(name): onDone waits for the event done.state.\(name), which is not raised by itself.")
        on("done.state.\(name)", done)
      } else {
        add("\(name)_done", done, from: index) { chart.completion(finals, $0, stays: $1, in: "onDone of \(name)") }
      }
    }
    for service in Self.list(config["invoke"]) {
      let id = service["id"]?.stringValue ?? service["src"]?.stringValue ?? service.stringValue ?? name
      chart.note("\(name) does not invoke \(id); its results are the events done.\(id) and error.\(id).")
      if let done = service["onDone"] { on("done.\(id)", done) }
      if let error = service["onError"] { on("error.\(id)", error) }
      if service["onSnapshot"] != .none { chart.note("\(name): \"onSnapshot\" is left out.") }
    }
  }

  /// The outermost state around both ends of a transition that XState keeps active and an automaton leaves.
  /// It leaves a parallel state together with its regions, and reaches a history only by entering its state.
  private func restartedAncestor(of source: Int, target: Int) -> Int? {
    let historyOwner: Int? = nodes[target].isHistory ? nodes[target].parent : nil
    var restarted: Int?
    var ancestor = nodes[source].parent
    while let index = ancestor {
      if index < target, target < nodes[index].end {
        guard nodes[index].isParallel || index == historyOwner else { break }
        restarted = index
      }
      ancestor = nodes[index].parent
    }
    return restarted
  }

  /// - Parameter trigger: takes the condition.
  private func add(_ name: String, _ value: JSON, from index: Int, trigger: (String?, _ stays: Bool) -> Chart.Keys) {
    let node = nodes[index]
    let place = "The transition \(name) of \(node.name)"
    for item in value.arrayValue ?? [value] {
      let targets = Self.list(item.objectValue == nil ? item : item["target"]).map(Self.shown)
      let resolved = targets.first.flatMap { resolve($0, from: index) }
      let to = resolved.flatMap { nodes[$0].isHistory ? nodes[$0].parent : $0 }
      if let target = targets.first, to == nil {
        chart.note("\(place) is left out: there is no state \(target).")
        continue
      }
      if targets.count > 1 {
        chart.note("\(place) leads only to \(targets[0]), not to \(targets.dropFirst().joined(separator: ", ")).")
      }
      if let to, (index..<node.end).contains(to), item["reenter"] != true,
        ["entry", "exit", "after"].contains(where: { !Self.list(node.config[$0]).isEmpty })
      {
        chart.note("\(place) leaves and enters \(node.name), so its scripts run and its timers start again.")
      }
      if let to, (index..<node.end).contains(to), node.isParallel || node.parent.map({ nodes[$0].isParallel }) == true {
        chart.note("\(place) also restarts the other parallel regions; move it into the states of its own region.")
      }
      if let resolved, let outer = restartedAncestor(of: index, target: resolved) {
        chart.note("\(place) leaves and enters \(nodes[outer].name), so all scripts and timers in it start again.")
      }
      for member in Self.members(item) where !Self.readInTransitions.contains(member.name) {
        chart.note("\(place): \"\(member.name)\" is left out.")
      }
      let condition = Self.list(item["guard"] ?? item["cond"]).first.map(Self.shown).map {
        chart.input(named: $0, forGuard: $0, in: place)
      }
      let rest: Chart.Keys = [("description", Chart.text(item["description"]?.stringValue))]
      chart.addTransition(
        name, from: node.name, to: to.map { nodes[$0].name },
        trigger(condition, to == nil) + [("body", actions(item["actions"], in: place))] + rest)
    }
  }
}
