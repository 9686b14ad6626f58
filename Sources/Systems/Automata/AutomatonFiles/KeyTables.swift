// The key tables, one per section.

extension Section {
  var keys: [Key] {
    switch self {
    case .document: DocumentKeys.document
    case .config: DocumentKeys.config
    case .place: DocumentKeys.place
    case .target: DocumentKeys.target
    case .board: DocumentKeys.board
    case .hardware: DocumentKeys.hardware
    case .component: DocumentKeys.component
    case .automata: AutomataKeys.automata
    case .state: AutomataKeys.state
    case .position: AutomataKeys.position
    case .transition: TransitionKeys.transition
    case .timed: TransitionKeys.timed
    case .event: TransitionKeys.event
    case .trigger: TransitionKeys.trigger
    case .threshold: TransitionKeys.threshold
    case .probabilistic: TransitionKeys.probabilistic
    case .variable: VariableKeys.variable
    case .blackBox: VariableKeys.blackBox
    case .port: VariableKeys.port
    case .resource: VariableKeys.resource
    case .composition: CompositionKeys.composition
    case .system: CompositionKeys.system
    case .instance: CompositionKeys.instance
    case .wire: CompositionKeys.wire
    }
  }
}

enum DocumentKeys {
  static let document: [Key] = [
    Key("version", .text, "", "version of the file format, for example 0.0.1"),
    Key("config", .section(.config), "", "name, authorship, script layout and target"),
    Key("automata", .section(.automata), "", "states and transitions", required: true),
    Key("variables", .entries(.variable), "", "all variables with their types"),
    Key("black_box", ["contract"], .section(.blackBox), "", "interface that others may rely on"),
  ]

  static let config: [Key] = [
    Key("name", .text, "", "name of the automaton"),
    Key(
      "type", .choice([Choice("inline"), Choice("folder")]), "inline",
      "scripts in this file, or in a folder with a file per state"),
    Key("location", .text, ".", "folder of the scripts, relative to this file"),
    Key("description", .text, "", "free text"),
    Key("author", .text, "", "free text"),
    Key("version", .text, "", "version of the automaton"),
    Key("tags", .texts, "", "search keywords"),
    Key("language", .choice([Choice("lua")]), "lua", "language of the scripts"),
    Key("semantics", .choice([Choice("strict"), Choice("compat")]), "strict", "execution semantics"),
    Key("time_zone", .text, "", "for calendar timers and local time: an IANA name such as Europe/Berlin, or UTC"),
    Key("time_zone_rule", .text, "that of time_zone", "POSIX TZ string, so that no time zone database is needed"),
    Key("place", .section(.place), "", "for sunrise and sunset"),
    Key("target", .section(.target), "", "target device"),
  ]

  static let place: [Key] = [
    Key("latitude", .number(minimum: -90), "", "degrees north, -90 to 90", required: true),
    Key("longitude", .number(minimum: -180), "", "degrees east, -180 to 180", required: true),
  ]

  static let target: [Key] = [
    Key("profile", .choice(TargetProfile.all.map { Choice($0.name) }), "", "device profile whose limits apply"),
    Key("esp32", .section(.board), "", "board resources that it uses"),
  ]

  static let board: [Key] = [
    Key("resources", .list(.hardware, textAllowed: false), "", "pins, ADCs, DACs and buses"),
    Key("components", .list(.component, textAllowed: true), "", "drivers, available to scripts as component(name)"),
  ]

  static let hardware: [Key] = [
    Key("name", .text, "", "name of the resource", required: true),
    Key("kind", .text, "", "gpio, pwm, adc, dac, i2c or other", required: true),
    Key("pins", ["pin"], .wholes, "", "pin number, or a list of them"),
  ]

  static let component: [Key] = [
    Key("name", .text, "", "name of the driver", required: true),
    Key("manifest", .text, "", "manifest file of the driver"),
    Key("registration", .text, "", "function that registers the driver"),
  ]
}

enum AutomataKeys {
  static let automata: [Key] = [
    Key("initial_state", ["initial"], .text, "first state", "state that is active at the start"),
    Key("states", .entries(.state), "", "all states", required: true),
    Key("transitions", .entries(.transition), "", "all transitions; unnamed ones become transition_1, ..."),
    Key(
      "error_policy", .choice([Choice("continue"), Choice("fault_state"), Choice("stop")]), "continue",
      "what happens after a script error"),
    Key("fault_state", .text, "", "state to enter after a script error, for error_policy: fault_state"),
  ]

  static let state: [Key] = [
    Key("inputs", .references, "", "inputs that the state reads"),
    Key("outputs", .references, "", "outputs that the state writes"),
    Key("variables", .references, "", "internal variables that the state uses"),
    Key("code", ["on_tick"], .script(isExpression: false), "", "runs in each tick in which no transition is taken"),
    Key("on_enter", .script(isExpression: false), "", "runs when the state is entered"),
    Key("on_exit", .script(isExpression: false), "", "runs when the state is left"),
    Key("file", .script(isExpression: false), "", "contents of its script file, when embedded in this document"),
    Key("description", .text, "", "free text"),
    Key("states", .entries(.state), "", "nested states"),
    Key("initial", ["initial_state"], .text, "first nested state", "nested state that is entered by default"),
    Key("parallel", .flag, "false", "all nested states are active at once, as parallel regions"),
    Key(
      "history", .choice([Choice("none"), Choice("shallow"), Choice("deep")]), "none",
      "which nested states are restored when the state is entered again"),
    Key("parent", .text, "", "parent state, when nesting would change the order of declaration"),
    Key("position", .section(.position), "", "position in a diagram"),
  ]

  static let position: [Key] = [
    Key("x", .number(minimum: -.greatestFiniteMagnitude), "", "horizontal, increases to the right", required: true),
    Key("y", .number(minimum: -.greatestFiniteMagnitude), "", "vertical, increases downwards", required: true),
  ]
}

enum TransitionKeys {
  static let transition: [Key] = [
    Key("from", .texts, "", "source state, or several", required: true),
    Key("to", .text, "", "target state; needed unless internal"),
    Key("internal", .flag, "false", "stays in the source state, without exit and entry"),
    Key(
      "type",
      .choice([
        Choice("classic", "condition"), Choice("timed", "timer"), Choice("event", "signal"),
        Choice("probabilistic", "random"), Choice("immediate", "epsilon"),
      ]), "classic", "what triggers the transition"),
    Key("condition", .script(isExpression: true), "true", "classic: the condition; timed: additional condition"),
    Key("on_rising_edge", .flag, "false", "classic: taken when the condition becomes true, not while it stays true"),
    Key("timed", .section(.timed), "", "for type timed"),
    Key("delay_ms", ["delayMs"], .duration(.milliseconds), "0", "short for timed.delay_ms"),
    Key("after", .duration(.seconds), "0", "short for timed.after"),
    Key("timeout", .duration(.seconds), "", "short for timed: {mode: timeout, after: ...}"),
    Key("at", .text, "", "short for timed.at"),
    Key("event", .sectionOrText(.event), "", "for type event; a name alone means on_change of that variable"),
    Key("probabilistic", .section(.probabilistic), "", "for type probabilistic"),
    Key("weight", .weight, "1", "relative probability, with two decimals"),
    Key("body", .script(isExpression: false), "", "runs after on_exit of the source and before on_enter of the target"),
    Key("triggered", .script(isExpression: false), "", "runs right after body"),
    Key("file", .script(isExpression: false), "", "contents of its script file, when embedded in this document"),
    Key("priority", .whole(0...255), "0", "lower numbers are evaluated first"),
    Key("enabled", .flag, "true", "false: the transition is never taken"),
    Key("description", .text, "", "free text"),
  ]

  static let timed: [Key] = [
    Key(
      "mode",
      .choice([
        Choice("after"), Choice("at"), Choice("every", "periodic"), Choice("timeout"), Choice("window"),
        Choice("calendar"),
      ]), "after; with at: calendar", "kind of timer"),
    Key("delay_ms", ["delayMs"], .duration(.milliseconds), "0", "delay; a bare number is milliseconds"),
    Key("after", .duration(.seconds), "0", "delay; a bare number is seconds"),
    Key(
      "jitter_ms", ["jitterMs"], .duration(.milliseconds), "0",
      "random deviation from the delay, up to this much earlier or later"),
    Key(
      "repeat_count", ["repeatCount"], .whole(0...4_294_967_295), "0",
      "mode every: number of repetitions; 0 is unlimited"),
    Key(
      "window_end_ms", ["windowEndMs"], .duration(.milliseconds), "0", "mode window: end of the window; 0 is open-ended"
    ),
    Key("window_end", .duration(.seconds), "0", "same as window_end_ms; a bare number is seconds"),
    Key(
      "absolute_time_ms", ["absoluteTimeMs", "at_ms"], .instant, "0",
      "mode at: milliseconds since 1970; compat: since entry"),
    Key("at", .text, "", "mode calendar: local time such as 06:30, sunrise or sunset-30m"),
    Key("weekdays", .texts, "all", "mode calendar: mon to sun, or ranges such as mon-fri"),
    Key("days", .texts, "all", "mode calendar: days of the month, 1 to 31, or ranges"),
    Key("months", .texts, "all", "mode calendar: jan to dec, or ranges"),
    Key(
      "condition", ["additional_condition", "additionalCondition"], .script(isExpression: true), "true",
      "additional condition"),
    Key("blocking", .flag, "false", "while the timer runs, transitions of lower priority are not evaluated"),
  ]

  static let event: [Key] = [
    Key("triggers", .list(.trigger, textAllowed: true), "", "signals that trigger the transition"),
    Key("require_all", ["requireAll"], .flag, "false", "all triggers must fire in the same tick, not just one"),
    Key(
      "debounce_ms", ["debounceMs"], .duration(.milliseconds), "0", "debounce time: how long the signals must be stable"
    ),
    Key(
      "condition", ["additional_condition", "additionalCondition"], .script(isExpression: true), "true",
      "additional condition"),
  ]

  static let trigger: [Key] = [
    Key("signal", ["signal_name", "signalName"], .text, "", "name of a variable", required: true),
    Key(
      "signal_type", ["signalType"], .choice([Choice("input"), Choice("output"), Choice("variable", "internal")]),
      "that of the variable", "expected direction of the variable"),
    Key(
      "trigger", ["trigger_type", "triggerType"],
      .choice([
        Choice("on_change", "change"), Choice("on_rise", "rise"), Choice("on_fall", "fall"),
        Choice("on_threshold", "threshold"), Choice("on_match", "match"), Choice("on_write", "write"),
        Choice("on_silence", "silence"),
      ]), "on_change", "which change of the signal fires the trigger"),
    Key("threshold", .section(.threshold), "", "for on_threshold"),
    Key("pattern", .text, "", "for on_match: wildcard pattern, * matches any bytes, ? one byte"),
  ]

  static let threshold: [Key] = [
    Key(
      "operator", ["op"],
      .choice([
        Choice(">", "gt"), Choice(">=", "ge"), Choice("<", "lt"), Choice("<=", "le"), Choice("==", "eq"),
        Choice("!=", "ne"),
      ]), ">", "comparison of the signal with the value"),
    Key("value", .scalar, "0", "threshold value"),
    Key("type", .choice(ValueTypeWords.choices + [Choice("void")]), "double", "type of the value"),
    Key("one_shot", ["oneShot"], .flag, "false", "fires once per crossing, not at every change beyond the threshold"),
  ]

  static let probabilistic: [Key] = [
    Key("weight", .weight, "1", "relative probability, with two decimals"),
    Key(
      "weight_expression", ["weightExpression"], .script(isExpression: true), "", "expression for the weight"),
    Key("min_weight", ["minWeight"], .weight, "0", "lower limit of the computed weight"),
  ]
}

enum VariableKeys {
  static let directions = [Choice("internal", "variable"), Choice("input", "in"), Choice("output", "out")]

  static let variable: [Key] = [
    Key("type", .choice(ValueTypeWords.choices + [Choice("void")]), "string", "type of the value"),
    Key("direction", .choice(directions), "internal", "input: written from outside; output, internal: by scripts"),
    Key("default", .scalar, "zero of the type", "initial value; binary: Base64"),
    Key("safe", .scalar, "", "output: its value after a script error, while an input is silent, and when stopped"),
    Key("silent_after", .duration(.seconds), "never", "input: it is silent when it has not been written for this long"),
    Key("description", .text, "", "free text"),
  ]

  static let blackBox: [Key] = [
    Key("ports", .entries(.port), "inputs and outputs", "variables that are visible from outside"),
    Key("emitted_events", .texts, "", "events that the automaton may emit"),
    Key("observable_states", .texts, "", "states that are visible from outside"),
    Key("resources", .entries(.resource), "", "resources that the automaton uses"),
  ]

  static let port: [Key] = [
    Key("direction", .choice(directions), "internal", "must match the variable"),
    Key("type", .choice(ValueTypeWords.choices + [Choice("void", "any")]), "any", "must match the variable"),
    Key("observable", .flag, "true", "readable from outside"),
    Key("fault_injectable", .flag, "true", "fault injection is allowed"),
    Key("latency_critical", .flag, "false", "sensitive to latency"),
    Key("description", .text, "", "free text"),
  ]

  static let resource: [Key] = [
    Key("kind", .text, "", "kind of resource"),
    Key("capacity", .whole(1...4_294_967_295), "1", "how many automata may hold it at once"),
    Key("shared", .flag, "true", "shared with other automata"),
    Key("latency_sensitive", .flag, "false", "sensitive to latency"),
    Key("description", .text, "", "free text"),
  ]
}

enum CompositionKeys {
  static let composition: [Key] = [
    Key("version", .text, "", "version of the file format, for example 0.0.1"),
    Key("system", .section(.system), "", "the automata and their wires", required: true),
  ]

  static let system: [Key] = [
    Key("name", .text, "", "name of the system"),
    Key("description", .text, "", "free text"),
    Key("tick", .duration(.milliseconds), "10ms", "time between two ticks, from 1ms to 1h"),
    Key("seed", .whole(0...Int64(UInt32.max)), "0", "seed of all random numbers"),
    Key(
      "on_change", ["onChange"], .choice([Choice("keep"), Choice("restart"), Choice("reset")]), "keep",
      "what its automata keep on a node when they are edited"),
    Key("automata", .entries(.instance), "", "automata of the system, by id", required: true),
    Key("wiring", .list(.wire, textAllowed: false), "", "connections from outputs to inputs"),
  ]

  static let instance: [Key] = [
    Key("source", .text, "", "file of the automaton, relative to this file", required: true),
    Key("automaton", .text, "", "id of the automaton, when the file is a project with several"),
    Key("inputs", .values, "", "values of inputs, set before the start"),
    Key("description", .text, "", "free text"),
  ]

  static let wire: [Key] = [
    Key("from", .text, "", "ID.out.NAME", required: true),
    Key("to", .text, "", "ID.in.NAME", required: true),
    Key("transform", .choice(WireTransforms.all.map { Choice($0.word) }), "", "conversion of the value"),
    Key("enabled", .flag, "true", "false: no values are passed on"),
    Key("feedback", .flag, "false", "the wire may close a cycle"),
    Key("description", .text, "", "free text"),
  ]
}
