import JSON

/// Translates an SCXML 1.0 document with the ECMAScript data model into a `Chart`.
final class SCXMLReader {
  private static let stateTags = ["state", "parallel", "final"]
  /// The children of `<scxml>` that are translated. Any other child gets a note.
  private static let supportedTagsInRoot = stateTags + ["history", "initial", "datamodel"]
  /// The children of a state that are translated.
  private static let supportedTagsInStates = supportedTagsInRoot + ["transition", "onentry", "onexit"]
  /// The number of prefixes of an event's name that are indexed, which limits the work for a name with many dots.
  private static let eventPrefixesMax = 32

  private let chart: Chart
  /// The state and history elements, by their ids.
  private var elementsByID: [String: XMLElement] = [:]
  /// The names of states in the chart, by the numbers of their elements. A history has the name of its state.
  private var stateNames: [Int: String] = [:]
  private var uniqueStateNames = UniqueNames()
  /// The parent of each element, by the number of the element.
  private var parents: [Int: XMLElement] = [:]
  /// The events that the chart sends to itself.
  private var raisedEvents: Set<String> = []
  /// The events that the document raises or waits for.
  private var allEvents: Set<String> = []
  /// Those events by each of their prefixes: `door.open` is listed under `door`.
  private var eventsByPrefix: [String: [String]] = [:]

  private init(_ chart: Chart) { self.chart = chart }

  /// Translates a document.
  ///
  /// - Parameter name: the name of the chart if the document has none.
  static func chart(_ root: XMLElement, name: String) throws(ImportError) -> Chart {
    guard root.tag == "scxml" else { throw ImportError("Its root is <\(root.name)>; accepted: <scxml>.") }
    guard !root.states.isEmpty else { throw ImportError("It has no states.") }
    let chart = Chart(name: root["name"] ?? name, format: "SCXML")
    let reader = SCXMLReader(chart)
    if root["binding"] == "late" { chart.note("Variables get their values at the start, not late.") }
    reader.reserveEvents(in: root)
    reader.collectDeclarations(in: root)
    chart.initial = reader.initialState(of: root, in: "The chart")
    chart.states = try reader.states(in: root, depth: 0)
    return chart
  }

  // MARK: Declarations

  private func reserveEvents(in parent: XMLElement) {
    for element in parent.children {
      for event in element.awaitedEvents { chart.reserve(event: event) }
      reserveEvents(in: element)
    }
  }

  /// Collects the states, events and variables below an element, so that transitions can refer to any of them.
  private func collectDeclarations(in parent: XMLElement) {
    // `<invoke>` and `<content>` may contain other charts.
    for element in parent.children where element.tag != "invoke" && element.tag != "content" {
      parents[element.number] = parent
      if Self.stateTags.contains(element.tag) || element.tag == "history" { nameState(element, in: parent) }
      if element.tag == "data" { declareVariable(element) }
      if let event = element.raisedEvent {
        raisedEvents.insert(event)
        indexEvent(event)
      }
      for event in element.awaitedEvents { indexEvent(event) }
      collectDeclarations(in: element)
    }
  }

  private func nameState(_ element: XMLElement, in parent: XMLElement) {
    let id = element["id"].flatMap { $0.isEmpty ? nil : $0 }
    if let id { elementsByID[id] = element }
    if element.tag == "history" {
      stateNames[element.number] = stateNames[parent.number]
    } else {
      stateNames[element.number] = uniqueStateNames.take(id ?? element.tag)
    }
  }

  private func indexEvent(_ event: String) {
    guard allEvents.insert(event).inserted else { return }
    let dots = event.indices.lazy.filter { event[$0] == "." }
    for dot in dots.prefix(Self.eventPrefixesMax) {
      eventsByPrefix[String(event[..<dot]), default: []].append(event)
    }
  }

  /// Declares the variable of a `<data>` element.
  private func declareVariable(_ element: XMLElement) {
    let value = Self.literal(element["expr"] ?? element.text)
    if let value, let id = element["id"], chart.declare(id, value: value) { return }
    chart.note("\(element.startTag) is left out: a variable begins as a number, a text, true or false.")
  }

  /// Parses JSON or a simple string in single quotes. Returns `nil` for any other expression.
  private static func literal(_ expression: String) -> JSON? {
    var source = Array(expression.utf8.drop { $0.isSpaceOrControl })
    while source.last?.isSpaceOrControl == true { source.removeLast() }
    let isQuoted = source.count >= 2 && source[0].isQuote && source.first == source.last
    let content = source.dropFirst().dropLast()
    let hasQuoteOrEscape = content.contains { $0.isQuote || $0 == UInt8(ascii: "\\") }
    if isQuoted, !hasQuoteOrEscape { return .string(String(bytes: content)) }
    return try? JSON.parse(source)
  }

  // MARK: States

  /// Translates the states inside an element, and adds their transitions to the chart.
  private func states(in parent: XMLElement, depth: Int) throws(ImportError) -> [Chart.State] {
    guard depth <= Chart.depthMax else { throw Chart.tooDeepError }
    let supportedTags = depth == 0 ? Self.supportedTagsInRoot : Self.supportedTagsInStates
    for child in parent.children where !supportedTags.contains(child.tag) {
      chart.note("\(stateNames[parent.number] ?? "The chart"): \(child.startTag) is left out.")
    }
    var states: [Chart.State] = []
    for element in parent.states { states.append(try state(element, depth: depth)) }
    return states
  }

  private func state(_ element: XMLElement, depth: Int) throws(ImportError) -> Chart.State {
    let name = stateNames[element.number] ?? ""
    for (attribute, _) in element.attributes {
      let isSupported = attribute == "id" || attribute == "initial" || attribute.begins(with: "xmlns")
      if !isSupported { chart.note("\(name): the attribute \(attribute) is left out.") }
    }
    let histories = element.children("history")
    chart.noteHistories(histories.count, of: name)

    // Transitions without an event go first (SCXML 3.13).
    let transitions = element.children("transition")
    let withoutEvent = transitions.filter { $0.awaitedEvents.isEmpty }
    let withEvent = transitions.filter { !$0.awaitedEvents.isEmpty }
    let hasChildren = !element.states.isEmpty
    if hasChildren, !withoutEvent.isEmpty { chart.noteEventless(of: name) }
    let timers = element.timers
    for transition in withoutEvent + withEvent { addTransition(transition, of: element, timers: timers) }

    let isParallel = element.tag == "parallel" && hasChildren
    let historyType = histories.first.map { $0["type"] == "deep" ? "deep" : "shallow" }
    let fields: Chart.Fields = [
      ("parallel", isParallel ? .bool(true) : .none),
      ("initial", Chart.text(initialState(of: element, in: name))),
      ("history", Chart.text(historyType)),
      ("on_enter", script(of: element.children("onentry"), in: name, except: timers)),
      ("on_exit", script(of: element.children("onexit"), in: name)),
    ]
    return Chart.State(name: name, fields: fields, children: try states(in: element, depth: depth + 1))
  }

  /// Returns the name of the child in which a state or the chart begins, or `nil` if that is the first child.
  private func initialState(of element: XMLElement, in place: String) -> String? {
    let transition = element.children("initial").flatMap { $0.children("transition") }.first
    let targetList = if let transition { transition["target"] } else { element["initial"] }
    let targetIDs = targetList?.fields ?? []
    if transition?.children.isEmpty == false { chart.note("\(place): the actions of <initial> are left out.") }
    guard let targetID = targetIDs.first else { return nil }

    // SCXML may name any descendant, but an automaton only a child. That is the child which contains the target.
    let target = elementsByID[targetID]
    var child = target
    while let descendant = child, parents[descendant.number] !== element { child = parents[descendant.number] }
    let name = child.flatMap { $0.tag == "history" ? nil : stateNames[$0.number] }
    let isExact = targetIDs.count == 1 && name != nil && child === target
    if !isExact {
      chart.note("\(place) begins in \(name ?? "its first state"), instead of \(targetIDs.joined(separator: ", ")).")
    }
    return name
  }

  // MARK: Transitions

  /// Adds a `<transition>` of a state to the chart.
  ///
  /// - Parameter timers: the `timers` of the state.
  private func addTransition(_ element: XMLElement, of state: XMLElement, timers: [String: XMLElement]) {
    let source = stateNames[state.number] ?? ""
    let place = "A transition of \(source)"
    let targetIDs = element["target"]?.fields ?? []
    let target = targetIDs.first.flatMap { elementsByID[$0] }.flatMap { stateNames[$0.number] }
    if let id = targetIDs.first, target == nil {
      chart.note("\(place) is left out: there is no state \(id).")
      return
    }
    if targetIDs.count > 1 {
      chart.note("\(place) leads only to \(targetIDs[0]), not to \(targetIDs.dropFirst().joined(separator: ", ")).")
    }
    if let target, element["type"] == "internal" {
      chart.note("\(place) to \(target) is not internal: it leaves and enters \(source).")
    }
    let name = element["event"]?.fields.first ?? "\(source)_\(target ?? "stays")"
    var fields = trigger(of: element, from: state, timer: timers[element["event"] ?? ""], in: place)
    fields.append(("body", script(of: [element], in: place)))
    chart.addTransition(name, from: source, to: target, fields)
  }

  /// Returns the fields that say when a transition is taken.
  ///
  /// - Parameter timer: the delayed `<send>` whose event the transition waits for, if there is one.
  private func trigger(
    of element: XMLElement, from state: XMLElement, timer: XMLElement?, in place: String
  ) -> Chart.Fields {
    let condition = condition(of: element, in: place)
    if let timer, let delay = timer.delay {
      chart.note("\(place): \(timer.startTag) became a timer, which ends when the state is left.")
      return chart.timer(after: delay, condition: condition, in: place)
    }
    let finalStates = state.children("final")
    if element.awaitedEvents == ["done.state.\(state["id"] ?? "")"], !finalStates.isEmpty {
      let names = finalStates.compactMap { stateNames[$0.number] }
      let isTargetless = element["target"]?.fields.isEmpty ?? true
      return chart.completion(of: names, condition: condition, isTargetless: isTargetless, in: place)
    }
    var triggers: [String] = []
    for event in matchingEvents(of: element, in: place) {
      // An event that the chart raises may also come from outside, so the transition waits for both.
      if raisedEvents.contains(event) { triggers.append(counter(for: event)) }
      triggers.append(event)
    }
    return Chart.trigger(events: triggers, condition: condition)
  }

  /// Returns the events that a transition matches, each once. In SCXML a name also matches the longer names that begin
  /// with it (SCXML 3.12.1), of which only those that occur in the document can be listed.
  private func matchingEvents(of transition: XMLElement, in place: String) -> [String] {
    let awaitedEvents = transition.awaitedEvents
    var events = awaitedEvents
    for event in awaitedEvents {
      let isBuiltIn = ["done", "error"].contains { event == $0 || event.begins(with: $0 + ".") }
      if event == "*" || isBuiltIn {
        chart.note("\(place): \(event) has no special meaning; it waits for an event of exactly this name.")
      } else if let longerEvents = eventsByPrefix[event] {
        events += longerEvents
        let list = longerEvents.joined(separator: ", ")
        chart.note("\(place): of the events that begin with \(event), it matches only \(list).")
      } else if transition["event"]?.fields.contains(event) != true {
        // The event was written with a trailing `.` or `.*`, so its author relied on the prefix.
        chart.note("\(place): \(event) no longer matches events whose names only begin with it.")
      }
    }
    var seen: Set<String> = []
    return events.filter { seen.insert($0).inserted }
  }

  /// Returns the `cond` of an element in Lua, or `nil` if it has none.
  private func condition(of element: XMLElement, in place: String) -> String? {
    guard let source = element["cond"] else { return nil }
    if let expression = Expression.translating(source, in: chart) { return expression.asCondition }
    return chart.declareInput(named: "guard \(source)", forGuard: source, in: place)
  }

  /// Returns the name of the variable that counts a raised event, and declares it if necessary. A script cannot raise
  /// an event, but transitions can wait for the change of a variable.
  private func counter(for event: String) -> String {
    let name = chart.declare("event \(event)", .int, [("description", .string("Counts the event \(event)"))]).name
    chart.note("The event \(event) became the counter \(name); transitions see it in the next tick, once.")
    if raisedEvents.count > 1 {
      chart.note("Events that are raised in one tick are not queued: the first transition that waits for any is taken.")
    }
    return name
  }

  // MARK: Actions

  /// Translates the actions inside some elements into one script, or returns `nil` if there are none.
  ///
  /// - Parameter timers: the `<send>` elements to leave out, because they have become timed transitions.
  private func script(of blocks: [XMLElement], in place: String, except timers: [String: XMLElement] = [:]) -> JSON? {
    let actions = blocks.flatMap { $0.children }.filter { timers[$0["event"] ?? ""] !== $0 }
    return Chart.script(actions.flatMap { lines(for: $0, in: place) })
  }

  /// Translates one action into lines of Lua. An action without a translation becomes a comment.
  private func lines(for action: XMLElement, in place: String) -> [String] {
    if let event = action.raisedEvent {
      let counter = counter(for: event)
      return ["\(counter) = \(counter) + 1"]
    }
    if action.tag == "if" { return ifStatement(action, in: place) }
    if action.tag == "assign", let line = assignment(action) { return [line] }
    if action.tag == "log", let line = logCall(action) { return [line] }
    return [chart.placeholder(for: action.startTag, in: place)]
  }

  private func assignment(_ action: XMLElement) -> String? {
    guard let variable = chart.variables[action["location"] ?? ""], let source = action["expr"],
      let value = Expression.translating(source, in: chart), value.type == variable.type
    else { return nil }
    return "\(variable.name) = \(value.lua)"
  }

  private func logCall(_ action: XMLElement) -> String? {
    let emptyString = "\"\""
    guard let value = Expression.translating(action["expr"] ?? emptyString, in: chart) else { return nil }
    guard let label = action["label"] else { return "log(\"info\", tostring(\(value.lua)))" }
    // Quotes and backslashes would break the string literal.
    let safeLabel = String(bytes: label.oneLine.utf8.map { "\"\\".utf8.contains($0) ? UInt8(ascii: " ") : $0 })
    return "log(\"info\", \"\(safeLabel): \" .. tostring(\(value.lua)))"
  }

  private func ifStatement(_ action: XMLElement, in place: String) -> [String] {
    var statement = ["if \(condition(of: action, in: place) ?? "true") then"]
    for child in action.children {
      switch child.tag {
      case "else": statement.append("else")
      case "elseif": statement.append("elseif \(condition(of: child, in: place) ?? "true") then")
      default: statement += lines(for: child, in: place).map { "  " + $0 }
      }
    }
    return statement + ["end"]
  }
}

extension XMLElement {
  /// The children that are states.
  fileprivate var states: [XMLElement] { children("state", "parallel", "final") }

  /// The event of a `<raise>`, or of a `<send>` to the chart itself without a delay or data. Other elements have none.
  fileprivate var raisedEvent: String? {
    guard tag == "raise" || tag == "send", children.isEmpty else { return nil }
    let attributeCount = self["target"] == "#_internal" ? 2 : 1
    return attributes.count == attributeCount ? self["event"] : nil
  }

  /// The events that a `<transition>` waits for, without a trailing `.` or `.*`. Other elements have none.
  fileprivate var awaitedEvents: [String] {
    guard tag == "transition", let events = self["event"] else { return [] }
    return events.fields.map { event in
      if event.hasSuffix(".*") { return String(event.dropLast(2)) }
      if event.hasSuffix(".") { return String(event.dropLast()) }
      return event
    }
  }

  /// The delay of a `<send>` as a duration such as `0.5s`, or `nil` unless it is a number with the unit `s` or `ms`.
  fileprivate var delay: String? {
    guard let written = self["delay"], written.hasSuffix("s") else { return nil }
    let delay = written.begins(with: ".") ? "0" + written : written
    let unit = delay.hasSuffix("ms") ? "ms" : "s"
    return String(delay.dropLast(unit.count)).isDecimal ? delay : nil
  }

  /// The delayed `<send>` elements that a state executes on entry and waits for in one of its transitions, by event.
  fileprivate var timers: [String: XMLElement] {
    let awaited = Set(children("transition").compactMap { $0["event"] })
    let sends = children("onentry").flatMap { $0.children("send") }
    var timers: [String: XMLElement] = [:]
    for send in sends where send.delay != nil && send["target"] == nil {
      if let event = send["event"], awaited.contains(event) { timers[event] = send }
    }
    return timers
  }
}
