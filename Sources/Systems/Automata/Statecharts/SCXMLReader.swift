import JSON

/// Reads a document of SCXML 1.0 with the data model of ECMAScript.
final class SCXMLReader {
  private static let stateTags = ["state", "parallel", "final"]
  private static let readAtTop = stateTags + ["history", "initial", "datamodel"]
  private static let readInStates = readAtTop + ["transition", "onentry", "onexit"]

  private let chart: Chart
  /// States and histories by id.
  private var ids: [String: XMLElement] = [:]
  /// By the number of the element. A history has the name of its state.
  private var names: [Int: String] = [:]
  private var parents: [Int: XMLElement] = [:]
  /// Events that the chart sends to itself.
  private var raised: Set<String> = []
  /// The events that the document raises or waits for, by each of the names that they begin with.
  private var longerEvents: [String: [String]] = [:]

  private init(_ chart: Chart) { self.chart = chart }

  static func chart(_ root: XMLElement, name: String) throws(Refusal) -> Chart {
    guard root.tag == "scxml" else { throw Refusal("Its root is <\(root.name)>; accepted: <scxml>.") }
    guard !root.states.isEmpty else { throw Refusal("It has no states.") }
    let chart = Chart(name: root["name"] ?? name, format: "SCXML")
    let reader = SCXMLReader(chart)
    if root["binding"] == "late" { chart.note("Variables get their values at the start, not late.") }
    var (stateNames, events) = (Names(), Set<String>())
    reader.reserveEvents(in: root)
    reader.survey(root, &stateNames, &events)
    chart.initial = reader.initial(of: root, in: "The chart")
    chart.states = try reader.states(in: root, depth: 0)
    return chart
  }

  private func reserveEvents(in parent: XMLElement) {
    for element in parent.children {
      for event in element.awaitedEvents { chart.reserve(event: event) }
      reserveEvents(in: element)
    }
  }

  /// Collects states, events and variables.
  private func survey(_ parent: XMLElement, _ stateNames: inout Names, _ events: inout Set<String>) {
    for element in parent.children where element.tag != "invoke" && element.tag != "content" {
      parents[element.number] = parent
      if Self.stateTags.contains(element.tag) || element.tag == "history" {
        let id = element["id"].flatMap { $0.isEmpty ? nil : $0 }
        names[element.number] = element.tag == "history" ? names[parent.number] : stateNames.take(id ?? element.tag)
        if let id { ids[id] = element }
      }
      if element.tag == "data" { readData(element) }
      if let event = element.raisedEvent { raised.insert(event) }
      for event in element.raisedEvent.map({ [$0] }) ?? element.awaitedEvents where events.insert(event).inserted {
        for dot in event.indices.lazy.filter({ event[$0] == "." }).prefix(32) {
          longerEvents[String(event[..<dot]), default: []].append(event)
        }
      }
      survey(element, &stateNames, &events)
    }
  }

  private func readData(_ element: XMLElement) {
    let source = Array(
      (element["expr"] ?? element.text).utf8.drop { $0 <= 0x20 }.reversed().drop { $0 <= 0x20 }.reversed())
    let inner = source.dropFirst().dropLast()
    let isText =
      source.count >= 2 && source.first == source.last && "\"'".utf8.contains(source[0])
      && !inner.contains { "\"'\\".utf8.contains($0) }
    let value: JSON? = isText ? .string(String(bytes: inner)) : try? JSON.parse(source)
    if let value, let id = element["id"], chart.declare(id, value: value) { return }
    chart.note("\(element.shown) is left out: a variable begins as a number, a text, true or false.")
  }

  // MARK: States

  private func states(in parent: XMLElement, depth: Int) throws(Refusal) -> [Chart.State] {
    guard depth <= Chart.depthMax else { throw Chart.tooDeep }
    for child in parent.children where !(depth == 0 ? Self.readAtTop : Self.readInStates).contains(child.tag) {
      chart.note("\(names[parent.number] ?? "The chart"): \(child.shown) is left out.")
    }
    var states: [Chart.State] = []
    for element in parent.states {
      let name = names[element.number] ?? ""
      for (attribute, _) in element.attributes
      where !["id", "initial"].contains(attribute) && !attribute.begins(with: "xmlns") {
        chart.note("\(name): the attribute \(attribute) is left out.")
      }
      let (histories, timers) = (element.children("history"), element.timers)
      chart.noteHistories(histories.count, of: name)
      // Those without an event go first (SCXML 3.13).
      let eventless = element.children("transition").filter { $0.awaitedEvents.isEmpty }
      if !eventless.isEmpty, !element.states.isEmpty { chart.noteEventless(of: name) }
      for transition in eventless + element.children("transition").filter({ !$0.awaitedEvents.isEmpty }) {
        read(transition, of: element, timers: timers)
      }
      let keys: Chart.Keys = [
        ("parallel", element.tag == "parallel" && !element.states.isEmpty ? .bool(true) : .none),
        ("initial", Chart.text(initial(of: element, in: name))),
        ("history", Chart.text(histories.first.map { $0["type"] == "deep" ? "deep" : "shallow" })),
        ("on_enter", actions(element.children("onentry"), in: name, except: timers)),
        ("on_exit", actions(element.children("onexit"), in: name)),
      ]
      states.append(Chart.State(name: name, keys: keys, states: try self.states(in: element, depth: depth + 1)))
    }
    return states
  }

  private func initial(of element: XMLElement, in place: String) -> String? {
    let transition = element.children("initial").flatMap { $0.children("transition") }.first
    let wanted = (transition.map { $0["target"] } ?? element["initial"])?.words ?? []
    if transition?.children.isEmpty == false { chart.note("\(place): the actions of <initial> are left out.") }
    let target = wanted.first.flatMap { ids[$0] }
    var child = target
    while let inner = child, parents[inner.number] !== element { child = parents[inner.number] }
    let name = child.flatMap { $0.tag == "history" ? nil : names[$0.number] }
    if wanted.count > 1 || !wanted.isEmpty && (name == nil || child !== target) {
      chart.note("\(place) begins in \(name ?? "its first state"), instead of \(wanted.joined(separator: ", ")).")
    }
    return name
  }

  // MARK: Transitions

  private func read(_ element: XMLElement, of state: XMLElement, timers: [String: XMLElement]) {
    let from = names[state.number] ?? ""
    let place = "A transition of \(from)"
    let targets = element["target"]?.words ?? []
    let to = targets.first.flatMap { ids[$0] }.flatMap { names[$0.number] }
    if let id = targets.first, to == nil { return chart.note("\(place) is left out: there is no state \(id).") }
    if targets.count > 1 {
      chart.note("\(place) leads only to \(targets[0]), not to \(targets.dropFirst().joined(separator: ", ")).")
    }
    if let to, element["type"] == "internal" {
      chart.note("\(place) to \(to) is not internal: it leaves and enters \(from).")
    }
    let keys = trigger(of: element, in: state, timer: timers[element["event"] ?? ""], place)
    chart.addTransition(
      element["event"]?.words.first ?? "\(from)_\(to ?? "stays")", from: from, to: to,
      keys + [("body", actions([element], in: place))])
  }

  private func trigger(of element: XMLElement, in state: XMLElement, timer: XMLElement?, _ place: String) -> Chart.Keys
  {
    let (events, condition) = (element.awaitedEvents, condition(of: element, in: place))
    if let timer, let delay = timer.delay {
      chart.note("\(place): \(timer.shown) became a timer, which ends when the state is left.")
      return chart.timer(delay, condition, in: place)
    }
    if events == ["done.state.\(state["id"] ?? "")"], !state.children("final").isEmpty {
      let finals = state.children("final").compactMap { names[$0.number] }
      return chart.completion(finals, condition, stays: element["target"]?.words.isEmpty ?? true, in: place)
    }
    var matched = events
    for event in events {
      if event == "*" || ["done", "error"].contains(where: { event == $0 || event.begins(with: $0 + ".") }) {
        chart.note("\(place): \(event) has no special meaning; it waits for an event of exactly this name.")
      } else if let longer = longerEvents[event] {
        // A name also matches the longer names that begin with it (SCXML 3.12.1).
        matched += longer
        chart.note(
          "\(place): of the events that begin with \(event), it matches only \(longer.joined(separator: ", ")).")
      } else if element["event"]?.words.contains(event) != true {
        chart.note("\(place): \(event) no longer matches events whose names only begin with it.")
      }
    }
    var seen: Set<String> = []
    // An event that the chart raises may also come from outside.
    return Chart.trigger(
      matched.filter { seen.insert($0).inserted }.flatMap { raised.contains($0) ? [counter($0), $0] : [$0] }, condition)
  }

  private func condition(of element: XMLElement, in place: String) -> String? {
    element["cond"].map {
      Expression.translating($0, in: chart)?.truth ?? chart.input(named: "guard \($0)", forGuard: $0, in: place)
    }
  }

  /// A script cannot raise an event, but transitions see the change of a variable.
  private func counter(_ event: String) -> String {
    let name = chart.declare("event \(event)", .int, [("description", .string("Counts the event \(event)"))]).name
    chart.note("The event \(event) became the counter \(name); transitions see it in the next tick, once.")
    if raised.count > 1 {
      chart.note("Events that are raised in one tick are not queued: the first transition that waits for any is taken.")
    }
    return name
  }

  // MARK: Actions

  private func actions(_ blocks: [XMLElement], in place: String, except timers: [String: XMLElement] = [:]) -> JSON? {
    let elements = blocks.flatMap { $0.children }.filter { timers[$0["event"] ?? ""] !== $0 }
    return Chart.script(elements.flatMap { statement($0, in: place) })
  }

  private func statement(_ element: XMLElement, in place: String) -> [String] {
    let value = Expression.translating(element["expr"] ?? "\"\"", in: chart)
    if let event = element.raisedEvent { return ["\(counter(event)) = \(counter(event)) + 1"] }
    switch element.tag {
    case "assign":
      guard let variable = chart.variables[element["location"] ?? ""], let value, element["expr"] != nil,
        value.type == variable.type
      else { break }
      return ["\(variable.name) = \(value.lua)"]
    case "log":
      guard let value else { break }
      let label = element["label"].map { String(bytes: $0.oneLine.utf8.map { "\"\\".utf8.contains($0) ? 0x20 : $0 }) }
      return ["log(\"info\", \(label.map { "\"\($0): \" .. " } ?? "")tostring(\(value.lua)))"]
    case "if":
      var lines = ["if \(condition(of: element, in: place) ?? "true") then"]
      for child in element.children {
        switch child.tag {
        case "else": lines.append("else")
        case "elseif": lines.append("elseif \(condition(of: child, in: place) ?? "true") then")
        default: lines += statement(child, in: place).map { "  " + $0 }
        }
      }
      return lines + ["end"]
    default: break
    }
    return [chart.leftOut(element.shown, in: place)]
  }
}

extension XMLElement {
  fileprivate var states: [XMLElement] { children("state", "parallel", "final") }

  /// That of a `raise`, or of a `send` to the chart itself that has neither delay nor data.
  fileprivate var raisedEvent: String? {
    let isOwn = attributes.count == 1 || attributes.count == 2 && self["target"] == "#_internal"
    return (tag == "raise" || tag == "send") && isOwn && children.isEmpty ? self["event"] : nil
  }

  /// Those of a transition, without a final `.` or `.*`.
  fileprivate var awaitedEvents: [String] {
    guard tag == "transition" else { return [] }
    return (self["event"]?.words ?? []).map { String($0.dropLast($0.hasSuffix(".*") ? 2 : $0.hasSuffix(".") ? 1 : 0)) }
  }

  /// That of a `send`, as a duration.
  fileprivate var delay: String? {
    guard let written = self["delay"], written.hasSuffix("s") else { return nil }
    let delay = written.begins(with: ".") ? "0" + written : written
    return String(delay.dropLast(delay.hasSuffix("ms") ? 2 : 1)).isDecimal ? delay : nil
  }

  /// By event: the delayed `send`s on entry that a transition of the same state waits for.
  fileprivate var timers: [String: XMLElement] {
    let awaited = Set(children("transition").compactMap { $0["event"] })
    var timers: [String: XMLElement] = [:]
    for send in children("onentry").flatMap({ $0.children("send") }) where send.delay != nil && send["target"] == nil {
      if let event = send["event"], awaited.contains(event) { timers[event] = send }
    }
    return timers
  }
}
