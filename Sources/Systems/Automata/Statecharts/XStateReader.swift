import JSON

/// Translates the configuration of an XState 4 or 5 machine into a `Chart`.
final class XStateReader {
  /// A state node: the machine itself, a state, or a history state.
  private struct Node {
    /// The key of the node among the `states` of its parent.
    var key: String
    /// The name in the chart, which is unique, unlike the key.
    var name = ""
    var config: JSON
    var parent: Int?
    var children: [Int] = []
    /// The index after the last descendant. The descendants directly follow the node in `nodes`.
    var descendantsEnd = 0

    var isHistory: Bool { config["type"] == "history" }
    var isFinal: Bool { config["type"] == "final" }
    var isParallel: Bool { config["type"] == "parallel" || config["parallel"] == true }
  }

  /// The keys of a state that are translated. Any other key gets a note.
  private static let supportedStateKeys =
    "id key type parallel initial states on after always onDone invoke entry exit onEntry onExit description history"
    .fields
  /// The further keys of the machine that get no note: its context, and the settings of XState itself.
  private static let machineKeys =
    "context version predictableActionArguments preserveActionOrder tsTypes schema types".fields
  private static let supportedTransitionKeys = "event target guard cond actions description reenter internal".fields
  /// The index of the machine itself in `nodes`.
  private static let root = 0
  /// The greatest number of dot-separated parts that a key or an id in a target may have.
  private static let keyPartsMax = 8
  private static let labelLengthMax = 120

  private let chart: Chart
  /// All nodes in depth-first order.
  private var nodes: [Node] = []
  /// The indexes of the nodes, by `#id` and by `lookupKey(of:in:)`.
  private var indexes: [String: Int] = [:]

  private init(_ chart: Chart) { self.chart = chart }

  /// Translates a configuration.
  ///
  /// - Parameter name: the name of the chart if the machine has no id.
  static func chart(_ config: JSON, name: String) throws(ImportError) -> Chart {
    let chart = Chart(name: config["id"]?.stringValue ?? name, format: "XState")
    let reader = XStateReader(chart)
    try reader.addNode(chart.name, config, parent: nil, depth: 0)
    guard reader.nodes.count > 1 else { throw ImportError("It has no states.") }
    reader.nameNodes()
    reader.reserveEvents()
    reader.declareVariables()
    for index in reader.nodes.indices where !reader.nodes[index].isHistory { reader.addTransitions(of: index) }
    reader.addStates()
    return chart
  }

  /// Returns the members of an object. Any other value has none.
  private static func members(_ value: JSON?) -> [JSONObject.Member] { value?.objectValue?.members ?? [] }

  /// Returns the items of a value that may be an array, a single item, null or absent.
  private static func list(_ value: JSON?) -> [JSON] {
    guard let value, !value.isNull else { return [] }
    return value.arrayValue ?? [value]
  }

  /// Returns the name of an action, a guard or a target. One that has parameters is shown as shortened JSON.
  private static func label(_ value: JSON) -> String {
    if let name = value.stringValue { return name }
    if members(value).count == 1, let type = value["type"]?.stringValue { return type }
    return String(String(bytes: value.bytes()).prefix(labelLengthMax))
  }

  // MARK: Nodes

  /// Returns the key in `indexes` of a child of `parent` or, without a parent, of an `#id`.
  private static func lookupKey(of key: String, in parent: Int?) -> String {
    guard let parent else { return key }
    return "\(parent) \(key)"
  }

  /// Appends a node and its descendants to `nodes`.
  private func addNode(_ key: String, _ config: JSON, parent: Int?, depth: Int) throws(ImportError) {
    guard depth <= Chart.depthMax else { throw Chart.tooDeepError }
    let index = nodes.count
    nodes.append(Node(key: key, config: config, parent: parent))
    if let parent {
      nodes[parent].children.append(index)
      indexes[Self.lookupKey(of: key, in: parent)] = index
    }
    let defaultID = parent == nil ? "(machine)" : nil
    if let id = config["id"]?.stringValue ?? defaultID, indexes["#" + id] == nil { indexes["#" + id] = index }
    for child in Self.members(config["states"]) {
      try addNode(child.name, child.value, parent: index, depth: depth + 1)
    }
    nodes[index].descendantsEnd = nodes.count
  }

  /// Gives each node a unique name. An inner state whose key occurs more than once is prefixed with its parent's name.
  private func nameNodes() {
    var keyCounts: [String: Int] = [:]
    for node in nodes { keyCounts[node.key, default: 0] += 1 }
    var names = UniqueNames()
    // The machine comes last, so that a state keeps its name if it has the same key.
    for index in Array(nodes.indices.dropFirst()) + [Self.root] {
      let key = nodes[index].key
      if let parent = nodes[index].parent, parent != Self.root, keyCounts[key] != 1 {
        nodes[index].name = names.take(UniqueNames.identifier("\(nodes[parent].name)_\(key)"))
      } else {
        nodes[index].name = names.take(key.isEmpty ? "state" : key)
      }
    }
  }

  /// Returns the node that a target such as `sibling.child`, `.child` or `#id.child` refers to.
  private func resolve(_ target: String, from source: Int) -> Int? {
    var node: Int?
    if target.begins(with: ".") {
      node = source
    } else if !target.begins(with: "#") {
      node = nodes[source].parent ?? source
    }
    var parts = target.split(separator: ".", omittingEmptySubsequences: false).map { String($0) }[...]
    if parts.first == "" { parts.removeFirst() }
    while !parts.isEmpty, parts != [""] {
      guard let match = longestMatch(of: parts, in: node) else { return nil }
      node = match.node
      parts = parts.dropFirst(match.partCount)
    }
    return node
  }

  /// Returns the node whose key or id consists of the most leading parts, since keys and ids may contain dots too.
  private func longestMatch(of parts: ArraySlice<String>, in parent: Int?) -> (node: Int, partCount: Int)? {
    for partCount in (1...min(parts.count, Self.keyPartsMax)).reversed() {
      let key = parts.prefix(partCount).joined(separator: ".")
      if let node = indexes[Self.lookupKey(of: key, in: parent)] { return (node, partCount) }
    }
    return nil
  }

  // MARK: Variables

  private func reserveEvents() {
    for node in nodes {
      for member in Self.members(node.config["on"]) { chart.reserve(event: member.name) }
      for item in Self.list(node.config["on"]) { chart.reserve(event: item["event"]?.stringValue ?? "") }
    }
  }

  private func declareVariables() {
    for member in Self.members(nodes[Self.root].config["context"]) {
      if chart.declare(member.name, value: member.value) { continue }
      chart.note("context.\(member.name) is left out: it is not a number, a text, true or false.")
    }
  }

  // MARK: States

  /// Sets the states of the chart. The machine becomes a state around the others only if it has transitions, scripts or
  /// other fields of its own, so the transitions must be added first.
  private func addStates() {
    let machine = state(Self.root)
    let hasOwnFields = machine.fields.contains { $0.name != "initial" && $0.value != .none }
    guard hasOwnFields || chart.hasTransition(at: machine.name) else {
      chart.initial = machine.fields.first { $0.name == "initial" }?.value?.stringValue
      chart.states = machine.children
      return
    }
    if nodes[Self.root].children.contains(where: { nodes[$0].isFinal }) {
      chart.note("A final state does not end the automaton, since \(machine.name) has become a state around it.")
    }
    chart.initial = machine.name
    chart.states = [machine]
  }

  /// Translates a node and its descendants, without their transitions.
  private func state(_ index: Int) -> Chart.State {
    let node = nodes[index]
    let config = node.config
    let histories = node.children.filter { nodes[$0].isHistory }
    chart.noteHistories(histories.count, of: node.name)
    for member in Self.members(config) where !Self.supportedStateKeys.contains(member.name) {
      let isMachineKey = index == Self.root && Self.machineKeys.contains(member.name)
      if !isMachineKey { chart.note("\(node.name): \"\(member.name)\" is left out.") }
    }
    let children = node.children.filter { !nodes[$0].isHistory }.map { state($0) }
    let historyType = histories.first.map { nodes[$0].config["history"] == "deep" ? "deep" : "shallow" }
    let fields: Chart.Fields = [
      ("description", Chart.text(config["description"]?.stringValue)),
      ("parallel", node.isParallel && !children.isEmpty ? .bool(true) : .none),
      ("initial", Chart.text(initialState(of: index))),
      ("history", Chart.text(historyType)),
      ("on_enter", script(of: config["entry"] ?? config["onEntry"], in: node.name)),
      ("on_exit", script(of: config["exit"] ?? config["onExit"], in: node.name)),
    ]
    return Chart.State(name: node.name, fields: fields, children: children)
  }

  /// Returns the name of the child in which a node begins, or `nil` if that is the first child or the node is parallel.
  private func initialState(of index: Int) -> String? {
    let node = nodes[index]
    guard let initial = Self.list(node.config["initial"]).first, !node.isParallel else { return nil }
    let key = Self.label(Self.list(initial["target"]).first ?? initial)
    if !Self.list(initial["actions"]).isEmpty { chart.note("\(node.name): the actions of \"initial\" are left out.") }
    if let child = indexes[Self.lookupKey(of: key, in: index)], !nodes[child].isHistory { return nodes[child].name }
    chart.note("\(node.name) begins in its first state, instead of \(key).")
    return nil
  }

  /// Returns a script with a comment for each action, since a configuration holds only the names of actions.
  private func script(of actions: JSON?, in place: String) -> JSON? {
    Chart.script(Self.list(actions).map { chart.placeholder(for: "the action \(Self.label($0))", in: place) })
  }

  // MARK: Transitions

  /// Adds all transitions of a node to the chart.
  private func addTransitions(of index: Int) {
    let config = nodes[index].config
    let name = nodes[index].name
    if let always = config["always"], !always.isNull { addTransitions(always, on: "", from: index) }
    for entry in Self.entries(config["on"], namedBy: "event") {
      if entry.name.contains("*") {
        chart.note("\(name): \(entry.name) is not a wildcard; it waits for exactly this name.")
      }
      addTransitions(entry.value, on: entry.name, from: index)
    }
    for entry in Self.entries(config["after"], namedBy: "delay") {
      addTransitions(entry.value, after: entry.name, from: index)
    }
    if let onDone = config["onDone"], !onDone.isNull { addCompletionTransitions(onDone, from: index) }
    for service in Self.list(config["invoke"]) {
      let id = service["id"]?.stringValue ?? service["src"]?.stringValue ?? service.stringValue ?? name
      chart.note("\(name) does not invoke \(id); its results are the events done.\(id) and error.\(id).")
      if let onDone = service["onDone"] { addTransitions(onDone, on: "done.\(id)", from: index) }
      if let onError = service["onError"] { addTransitions(onError, on: "error.\(id)", from: index) }
      if service["onSnapshot"] != .none { chart.note("\(name): \"onSnapshot\" is left out.") }
    }
  }

  /// Returns the members of `on` or `after`. XState 4 also allows a list, whose items hold their names in `field`.
  private static func entries(_ value: JSON?, namedBy field: String) -> [JSONObject.Member] {
    guard let items = value?.arrayValue else { return members(value) }
    return items.compactMap { item in
      guard let name = item[field] else { return nil }
      return JSONObject.Member(label(name), item.with([field: nil]))
    }
  }

  /// Adds transitions that wait for an event. If `event` is empty, they wait only for their guards.
  private func addTransitions(_ transitions: JSON, on event: String, from source: Int) {
    let node = nodes[source]
    if event.isEmpty, !node.children.isEmpty { chart.noteEventless(of: node.name) }
    let name = event.isEmpty ? "\(node.name)_always" : event
    let events = event.isEmpty ? [] : [event]
    addTransitions(transitions, named: name, from: source) { condition, _ in
      Chart.trigger(events: events, condition: condition)
    }
  }

  /// Adds transitions that wait for a delay, which is a number of milliseconds or the name of a delay defined in code.
  private func addTransitions(_ transitions: JSON, after delay: String, from source: Int) {
    let name = nodes[source].name
    if !delay.isDecimal { chart.note("\(name): the length of the delay \(delay) is not in the file; it is set to 1s.") }
    let duration = delay.isDecimal ? "\(delay)ms" : "1s"
    addTransitions(transitions, named: "\(name)_after_\(delay)", from: source) { condition, _ in
      chart.timer(after: duration, condition: condition, in: name)
    }
  }

  /// Adds the transitions of `onDone`.
  private func addCompletionTransitions(_ transitions: JSON, from source: Int) {
    let name = nodes[source].name
    let finalStates = nodes[source].children.filter { nodes[$0].isFinal }.map { nodes[$0].name }
    if finalStates.isEmpty || source == Self.root {
      chart.note("\(name): onDone waits for the event done.state.\(name), which is not raised by itself.")
      addTransitions(transitions, on: "done.state.\(name)", from: source)
      return
    }
    addTransitions(transitions, named: "\(name)_done", from: source) { condition, isTargetless in
      chart.completion(of: finalStates, condition: condition, isTargetless: isTargetless, in: "onDone of \(name)")
    }
  }

  /// Adds one transition, or each in a list of alternatives. A transition is an object or only the name of its target.
  ///
  /// - Parameter trigger: returns the fields that say when a transition is taken.
  private func addTransitions(
    _ transitions: JSON, named name: String, from source: Int,
    trigger: (_ condition: String?, _ isTargetless: Bool) -> Chart.Fields
  ) {
    let sourceName = nodes[source].name
    let place = "The transition \(name) of \(sourceName)"
    for transition in transitions.arrayValue ?? [transitions] {
      let targetNames = Self.list(transition.objectValue == nil ? transition : transition["target"]).map(Self.label)
      let targetNode = targetNames.first.flatMap { resolve($0, from: source) }
      // An automaton has no history states: a transition to one enters the state that contains it.
      let target = targetNode.flatMap { nodes[$0].isHistory ? nodes[$0].parent : $0 }
      if let targetName = targetNames.first, target == nil {
        chart.note("\(place) is left out: there is no state \(targetName).")
        continue
      }
      if targetNames.count > 1 {
        let others = targetNames.dropFirst().joined(separator: ", ")
        chart.note("\(place) leads only to \(targetNames[0]), not to \(others).")
      }
      if let target, (source..<nodes[source].descendantsEnd).contains(target) {
        noteReentry(of: source, by: transition, in: place)
      }
      if let targetNode, let ancestor = restartedAncestor(of: source, target: targetNode) {
        chart.note("\(place) leaves and enters \(nodes[ancestor].name), so all scripts and timers in it start again.")
      }
      for member in Self.members(transition) where !Self.supportedTransitionKeys.contains(member.name) {
        chart.note("\(place): \"\(member.name)\" is left out.")
      }
      let guardName = Self.list(transition["guard"] ?? transition["cond"]).first.map(Self.label)
      let condition = guardName.map { chart.declareInput(named: $0, forGuard: $0, in: place) }
      var fields = trigger(condition, target == nil)
      fields.append(("body", script(of: transition["actions"], in: place)))
      fields.append(("description", Chart.text(transition["description"]?.stringValue)))
      chart.addTransition(name, from: sourceName, to: target.map { nodes[$0].name }, fields)
    }
  }

  /// Notes what differs for a transition to its own source or to a state inside it. An automaton leaves the source and
  /// enters it again, which XState does only with `reenter`.
  private func noteReentry(of source: Int, by transition: JSON, in place: String) {
    let node = nodes[source]
    let hasScriptsOrTimers = ["entry", "exit", "after"].contains { !Self.list(node.config[$0]).isEmpty }
    if hasScriptsOrTimers, transition["reenter"] != true {
      chart.note("\(place) leaves and enters \(node.name), so its scripts run and its timers start again.")
    }
    let isRegion = node.parent.map { nodes[$0].isParallel } ?? false
    if node.isParallel || isRegion {
      chart.note("\(place) also restarts the other parallel regions; move it into the states of its own region.")
    }
  }

  /// Returns the outermost state around both ends of a transition that XState keeps active but an automaton leaves. An
  /// automaton leaves a parallel state together with its regions, and reaches a history only by entering its state.
  private func restartedAncestor(of source: Int, target: Int) -> Int? {
    let historyOwner: Int? = nodes[target].isHistory ? nodes[target].parent : nil
    var restarted: Int?
    var ancestor = nodes[source].parent
    while let index = ancestor {
      let containsTarget = index < target && target < nodes[index].descendantsEnd
      if containsTarget {
        guard nodes[index].isParallel || index == historyOwner else { break }
        restarted = index
      }
      ancestor = nodes[index].parent
    }
    return restarted
  }
}
