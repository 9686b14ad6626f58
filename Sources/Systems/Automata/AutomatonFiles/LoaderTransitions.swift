import Automata
import YAML

extension AutomatonLoader {
  func readTransitions(_ automata: Fields) {
    let entries = automata.entries("transitions", .transition, namesOptional: true)
    // Only needed to generate names for unnamed transitions.
    var names = entries.contains { $0.name == nil } ? Set(entries.compactMap { $0.name }) : []
    for (number, entry) in entries.enumerated() {
      guard automaton.transitions.count < 0xFFFF else {
        problems.error(.limit, entry.position, "there are more than 65535 transitions")
        return
      }
      var name = entry.name ?? "transition_\(number + 1)"
      while entry.name == nil, !names.insert(name).inserted { name += "_" }
      readTransition(name, entry)
    }
  }

  private func readTransition(_ name: String, _ entry: Entry) {
    let fields = entry.fields
    let index = automaton.transitions.count
    sources.set(.transition(index), place(entry.position))
    // Read even when a state is unknown, so that all problems are found at once.
    let origins = fields.texts("from").map { state(named: $0.text, $0.position, "\"from\"") ?? .none }
    let from = origins.first ?? .none
    let isInternal = fields.flag("internal") ?? false
    let to = fields.has("to") ? state("to", in: fields) ?? .none : from
    if !fields.has("to"), !isInternal {
      problems.error(.missingKey, fields.position, "a transition needs \"to\"", fix: "target state, or internal: true")
    }
    var transition = Transition(name: Array(name.utf8), from: from, to: to, trigger: .immediate)
    transition.isInternal = isInternal
    transition.description = fields.text("description") ?? []
    transition.body = script("body", .transitionBody(index), in: fields)
    transition.triggered = script("triggered", .triggered(index), in: fields)
    transition.file = script("file", .transitionFile(index), in: fields)
    transition.priority = fields.whole("priority").map { UInt8(clamping: $0) } ?? 0
    transition.isEnabled = fields.flag("enabled") ?? true
    if let weight = fields.weight("weight") { transition.weight = weight }
    let type = type(of: fields)
    reportUnused(type, fields)
    switch type {
    case "timed": transition.trigger = .timed(readTimed(fields, index))
    case "event": transition.trigger = .event(readEvent(fields, index))
    case "probabilistic": transition.trigger = .probabilistic(readProbabilistic(fields, index, &transition.weight))
    case "immediate": transition.trigger = .immediate
    default:
      transition.trigger = .classic(
        Classic(
          condition: script("condition", .condition(index), in: fields, isExpression: true),
          isRisingEdge: fields.flag("on_rising_edge") ?? false))
    }
    guard case .sequence(let items)? = fields.node("from")?.content else {
      return automaton.transitions.append(transition)
    }
    if items.isEmpty {
      problems.error(.structure, fields.position(of: "from"), "\"from\" is empty", fix: "name a state")
    }
    for origin in origins { add(transition, from: origin, staysThere: !fields.has("to"), first: index) }
  }

  /// Adds the transition `NAME@STATE` for one of several sources.
  private func add(_ shared: Transition, from origin: StateIndex, staysThere: Bool, first: Int) {
    guard automaton.transitions.count < 0xFFFF else { return }
    var transition = shared
    transition.from = origin
    if staysThere { transition.to = origin }
    if !origin.isNone { transition.name += [UInt8(ascii: "@")] + automaton.states[origin.index].name }
    sources.copyTransition(first, to: automaton.transitions.count)
    sharedTransitions[automaton.transitions.count] = (shared.name, first)
    automaton.transitions.append(transition)
  }

  /// The type; without the key it follows from the block that is given.
  private func type(of fields: Fields) -> String {
    if fields.has("type") { return fields.choice("type") ?? "classic" }
    guard let (key, type) = AutomatonLoader.typesByKey.first(where: { fields.has($0.key) }) else { return "classic" }
    problems.warning(
      .impliedType, fields.position(of: key), "the transition has no type; \"\(key)\" implies \(type)",
      fix: "write type: \(type)")
    return type
  }

  /// Keys that imply the type of a transition without `type`.
  private static let typesByKey: [(key: StaticString, type: String)] = [
    ("timed", "timed"), ("timeout", "timed"), ("after", "timed"), ("delay_ms", "timed"), ("at", "timed"),
    ("event", "event"),
    ("probabilistic", "probabilistic"),
  ]

  /// Keys that only some types use.
  private static let users: [(key: StaticString, types: [String])] = [
    ("timed", ["timed"]), ("timeout", ["timed"]), ("after", ["timed"]), ("delay_ms", ["timed"]), ("at", ["timed"]),
    ("event", ["event"]), ("probabilistic", ["probabilistic"]), ("on_rising_edge", ["classic"]),
    ("condition", ["classic", "timed", "event"]),
  ]

  /// Warns about keys that the type ignores.
  private func reportUnused(_ type: String, _ fields: Fields) {
    for (key, types) in AutomatonLoader.users where fields.has(key) && !types.contains(type) {
      problems.warning(
        .noEffect, fields.position(of: key), "\"\(key)\" has no effect in a transition of type \(type)",
        fix: "remove it, or write type: \(types[0])")
      fields.validate(key)
    }
  }

  // MARK: Timed

  private func readTimed(_ fields: Fields, _ index: Int) -> Timed {
    var timed = Timed(mode: .after)
    let block = fields.section("timed", .timed)
    if let block {
      switch block.choice("mode") {
      case "at": timed.mode = .at
      case "every": timed.mode = .every
      case "timeout": timed.mode = .timeout
      case "window": timed.mode = .window
      case "calendar": timed.mode = .calendar
      default: break
      }
      timed.schedule = readSchedule(block)
      if timed.schedule != nil, !block.has("mode") { timed.mode = .calendar }
      timed.delay = either("delay_ms", "after", in: block) ?? 0
      timed.jitter = block.duration("jitter_ms") ?? 0
      timed.repeatCount = block.whole("repeat_count").map { UInt32(clamping: $0) } ?? 0
      timed.windowEnd = either("window_end_ms", "window_end", in: block) ?? 0
      timed.absoluteTime = block.instant("absolute_time_ms") ?? 0
      timed.isBlocking = block.flag("blocking") ?? false
      for key in ["timeout", "after", "delay_ms", "at"] as [StaticString] where fields.has(key) {
        problems.warning(
          .noEffect, fields.position(of: key), "\"\(key)\" has no effect together with a \"timed\" block",
          fix: "move it into the block")
        fields.validate(key)
      }
    } else if fields.has("at") {
      timed.mode = .calendar
      timed.schedule = readSchedule(fields)
      timed.delay = max(either("delay_ms", "after", in: fields) ?? 0, fields.duration("timeout") ?? 0)
    } else if let timeout = fields.duration("timeout") {
      timed.mode = .timeout
      timed.delay = timeout
      for key in ["after", "delay_ms"] as [StaticString] where fields.has(key) {
        problems.warning(.noEffect, fields.position(of: key), "\"\(key)\" has no effect together with \"timeout\"")
        fields.validate(key)
      }
    } else {
      timed.delay = either("delay_ms", "after", in: fields) ?? 0
      if !fields.has("delay_ms"), !fields.has("after"), !fields.has("timeout") {
        problems.warning(
          .noEffect, fields.position(of: "type"), "the timed transition has no delay, so it is taken immediately",
          fix: "add after: 1s, or a timed block")
      }
    }
    timed.condition = guardScript(block, fields, index)
    return timed
  }

  /// A duration that may be given under either of two keys with different default units.
  private func either(_ first: StaticString, _ second: StaticString, in fields: Fields) -> Int32? {
    let span = fields.duration(first)
    guard fields.has(second) else { return span }
    let other = fields.duration(second)
    if fields.has(first) {
      problems.error(
        .duplicateKey, fields.position(of: second), "\"\(second)\" duplicates \"\(first)\"",
        fix: "keep one of them")
    }
    return span ?? other
  }

  /// The condition of the block, else that of the transition.
  private func guardScript(_ block: Fields?, _ fields: Fields, _ index: Int) -> Name {
    if let block, block.has("condition") {
      if fields.has("condition") {
        problems.warning(
          .noEffect, fields.position(of: "condition"), "\"condition\" has no effect, since the block has its own",
          fix: "remove one of them")
        fields.validate("condition")
      }
      return script("condition", .condition(index), in: block, isExpression: true)
    }
    return script("condition", .condition(index), in: fields, isExpression: true)
  }

  // MARK: Event

  private func readEvent(_ fields: Fields, _ index: Int) -> Event {
    guard let node = fields.node("event") else {
      problems.error(
        .missingKey, fields.position(of: "type"), "a transition of type event needs \"event\"",
        fix: "write event: NAME, or event: {triggers: [...]}")
      return Event()
    }
    if case .scalar = node.content {
      guard let name = fields.string("event") else { return Event() }
      var event = Event(signals: [signal(name, node.position)])
      event.condition = topCondition(fields, index)
      return event
    }
    let block = Fields(node, .event, context)
    var event = Event()
    for item in block.list("triggers") {
      if let text = item.text {
        event.signals.append(signal(text, item.position))
      } else if let trigger = item.fields {
        event.signals.append(readTrigger(trigger))
      }
    }
    event.requiresAll = block.flag("require_all") ?? false
    event.debounce = block.duration("debounce_ms") ?? 0
    event.condition = block.has("condition") ? guardScript(block, fields, index) : topCondition(fields, index)
    return event
  }

  /// Aetherium Automata ignores a condition next to the event block, and so does compat semantics.
  private func topCondition(_ fields: Fields, _ index: Int) -> Name {
    guard fields.has("condition") else { return [] }
    let isCompat = automaton.semantics == .compat
    problems.warning(
      .noEffect, fields.position(of: "condition"),
      isCompat
        ? "\"condition\" has no effect outside the event block in compat semantics"
        : "\"condition\" outside the event block is ignored in compat semantics",
      fix: "move it into the event block")
    return isCompat ? [] : script("condition", .condition(index), in: fields, isExpression: true)
  }

  /// A trigger for a variable, with the variable's direction.
  private func signal(_ name: String, _ position: YAMLPosition) -> SignalTrigger {
    let bytes = Array(name.utf8)
    guard let index = variableIndexes[NameKey(bytes)] else {
      let nearest = AutomatonLoader.nearest(name, automaton.variables.map { String(decoding: $0.name, as: UTF8.self) })
      problems.warning(
        .unknownName, position,
        "the signal \"\(name)\" is not a variable: it triggers only when an event of this name is raised",
        fix: nearest.map { "did you mean \"\($0)\"?" } ?? "declare it in variables, or raise it")
      return SignalTrigger(signal: bytes)
    }
    return SignalTrigger(signal: bytes, direction: automaton.variables[index].direction)
  }

  private func readTrigger(_ fields: Fields) -> SignalTrigger {
    var trigger = signal(fields.string("signal") ?? "", fields.node("signal")?.position ?? fields.position)
    if let word = fields.choice("signal_type") { trigger.direction = AutomatonLoader.direction(word) }
    switch fields.choice("trigger") {
    case "on_rise": trigger.kind = .onRise
    case "on_fall": trigger.kind = .onFall
    case "on_threshold": trigger.kind = .onThreshold
    case "on_match": trigger.kind = .onMatch
    case "on_write": trigger.kind = .onWrite
    case "on_silence": trigger.kind = .onSilence
    default: break
    }
    if trigger.kind == .onThreshold { trigger.threshold = .float64(0) }
    if let threshold = fields.section("threshold", .threshold) { read(threshold, into: &trigger) }
    if let pattern = fields.text("pattern") {
      trigger.pattern = pattern
      if trigger.kind != .onMatch {
        problems.warning(
          .noEffect, fields.position(of: "pattern"), "\"pattern\" has no effect without trigger: on_match")
      }
    } else if trigger.kind == .onMatch {
      problems.warning(
        .noEffect, fields.position, "on_match without \"pattern\" matches only the empty string", fix: "add pattern")
    }
    return trigger
  }

  private func read(_ threshold: Fields, into trigger: inout SignalTrigger) {
    switch threshold.choice("operator") {
    case ">=": trigger.comparison = .greaterOrEqual
    case "<": trigger.comparison = .less
    case "<=": trigger.comparison = .lessOrEqual
    case "==": trigger.comparison = .equal
    case "!=": trigger.comparison = .notEqual
    default: break
    }
    let type = threshold.choice("type").map(ValueTypeWords.type) ?? .float64
    trigger.threshold = value("value", of: type, in: threshold) ?? .zero(of: type)
    trigger.isOneShot = threshold.flag("one_shot") ?? false
    if trigger.kind != .onThreshold {
      problems.warning(
        .noEffect, threshold.position, "\"threshold\" has no effect without trigger: on_threshold",
        fix: "write trigger: on_threshold")
    }
  }

  // MARK: Probabilistic

  private func readProbabilistic(_ fields: Fields, _ index: Int, _ weight: inout UInt32) -> Probabilistic {
    guard let block = fields.section("probabilistic", .probabilistic) else { return Probabilistic() }
    if let inner = block.weight("weight") {
      if fields.has("weight"), inner != weight {
        problems.warning(
          .noEffect, fields.position(of: "weight"), "\"weight\" has no effect together with probabilistic.weight",
          fix: "remove one of them")
      }
      weight = inner
    }
    return Probabilistic(
      weightExpression: script("weight_expression", .weightExpression(index), in: block, isExpression: true),
      weightMin: block.weight("min_weight") ?? 0)
  }
}
