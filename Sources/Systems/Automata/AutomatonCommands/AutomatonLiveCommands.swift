import Arguments
import AutomataSchema
import Client
import DevicesSchema
import Glibc
import JSON
import Model
import WebSocket

/// Commands for automata that run on a node or on devices.
enum AutomatonLiveCommands {
  static let all = [state, set, control, trace, events]

  private static let nameOperand = Operand("NAME", "name of the automaton", completion: .dynamic("kind:automata"))
  private static let deviceOption = Option.value(
    "device", nil, "DEVICE", "Device to use, if it runs on several", completion: .dynamic("kind:devices"))
  private static let kindsOption = Option.value(
    "kinds", nil, "KINDS",
    "Only these kinds of events, comma-separated: state, transitions, outputs, inputs, variables, logs, errors")

  private static func path(_ arguments: ParsedArguments, _ rest: String) -> String {
    "/v1/automata/\(APIClient.segment(arguments.operand("NAME") ?? ""))/\(rest)"
      + (arguments.value("device").map { "?device=" + APIClient.segment($0) } ?? "")
  }

  static let state = Command(
    "state", "Print the state of a running automaton", options: [deviceOption, .json], operands: [nameOperand]
  ) { arguments in
    try show(try await APIClient(arguments).call("GET", path(arguments, "state")), arguments)
    return 0
  }

  static let set = Command(
    "set", "Set inputs of a running automaton atomically",
    discussion: """
      examples:
        aether automaton set thermostat temp=17.5 window_open=false
        aether automaton set thermostat --variables cycles=0
      """,
    options: [.flag("variables", nil, "Set outputs and internal variables instead"), deviceOption, .json],
    operands: [nameOperand, Operand("INPUT=VALUE", "such as temp=17.5", .atLeastOne)]
  ) { arguments in
    var values: JSONObject = [:]
    for pair in arguments.allOperands("INPUT=VALUE") {
      guard let equals = pair.firstIndex(of: "="), equals != pair.startIndex else {
        throw UsageError("\"\(pair)\" is not INPUT=VALUE", path: arguments.path)
      }
      // Values are sent as text; the daemon knows the types and parses them.
      values[String(pair[..<equals])] = .string(String(pair[pair.index(after: equals)...]))
    }
    let end = arguments.flag("variables") ? "variables" : "inputs"
    let answer = try await APIClient(arguments).call("POST", path(arguments, end), body: .object(values))
    try show(answer, arguments)
    return 0
  }

  static let control = Command(
    "control", "Pause, resume, step, stop, start or reset a running automaton",
    discussion: """
      examples:
        aether automaton control thermostat pause
        aether automaton control thermostat step 10
        aether automaton control thermostat force idle
        aether automaton control thermostat raise reset
      """,
    options: [deviceOption, .json],
    operands: [
      nameOperand,
      Operand(
        "ACTION", "pause, resume, step, stop, start, reset, force or raise",
        completion: .words(["pause", "resume", "step", "stop", "start", "reset", "force", "raise"])),
      Operand("ARGUMENT", "number of ticks for step, state for force, event for raise", .optional),
    ]
  ) { arguments in
    let action = arguments.operand("ACTION") ?? ""
    let argument = arguments.operand("ARGUMENT")
    var body: JSONObject = ["action": .string(action)]
    switch (action, argument) {
    case ("step", let text?):
      guard let count = Int64(text) else {
        throw UsageError("\"\(text)\" is not a number of ticks", path: arguments.path)
      }
      body["count"] = .integer(count)
    case ("force", let state?): body["state"] = .string(state)
    case ("raise", let event?): body["event"] = .string(event)
    case ("force", nil), ("raise", nil):
      throw UsageError("\(action) needs \(action == "force" ? "a state" : "an event")", path: arguments.path)
    case (_, let text?):
      throw UsageError("\(action) takes no argument, but \"\(text)\" was given", path: arguments.path)
    case (_, nil): break
    }
    let answer = try await APIClient(arguments).call("POST", path(arguments, "control"), body: .object(body))
    try show(answer, arguments)
    // An automaton that a script error stops immediately counts as not started.
    return ["start", "reset"].contains(action) && V1.AutomatonState(answer).execution == "error" ? 1 : 0
  }

  static let trace = Command(
    "trace", "Print the trace of a running automaton, one JSON object per line",
    discussion: """
      Prints the trace since the last start of the automaton, as far as its spec retains it (spec.trace), and
      with --follow all new lines. "aether automaton replay" runs it again and compares every byte.
      examples:
        aether automaton trace thermostat > t.jsonl
        aether automaton trace thermostat -n 20
        aether automaton trace thermostat -f --kinds transitions,errors
        aether automaton trace thermostat --runs
        aether automaton trace thermostat --run 3 > earlier.jsonl
      """,
    options: [
      .flag("follow", "f", "Keep printing new lines"),
      .value("tail", "n", "LINES", "Only the last lines, without the header"), kindsOption,
      .flag("runs", nil, "List the runs whose traces are retained"),
      .value("run", nil, "NUMBER", "Print the trace of this run instead of the latest"), .json,
    ],
    operands: [nameOperand]
  ) { arguments in
    if arguments.flag("runs") {
      try await printRuns(arguments)
      return 0
    }
    var query: [String] = []
    if arguments.flag("follow") {
      Output.endWithReader()
      query.append("follow=true")
    }
    for name in ["tail", "kinds", "run"] {
      if let value = arguments.value(name) { query.append("\(name)=" + APIClient.segment(value)) }
    }
    let response = try await APIClient(arguments).open(
      "GET", path(arguments, "trace" + (query.isEmpty ? "" : "?" + query.joined(separator: "&"))),
      headers: ["accept": "application/x-ndjson"])
    try await Output.write(response.body, isatty(STDOUT_FILENO) == 1 ? PlainStream() : nil)
    return 0
  }

  private static func printRuns(_ arguments: ParsedArguments) async throws {
    let answer = try await APIClient(arguments).call("GET", path(arguments, "traces"))
    var table = Table(["RUN", "SIZE", "FILES", "BEGINS", "LAST LINE", "STATE"])
    for run in V1.TraceRunList(answer).items {
      table.add([
        "\(run.run)", Readable.bytes(run.bytes), "\(run.files)", run.whole ? "at its start" : "at a snapshot",
        "\(run.writtenAt)", run.current ? "current" : "ended",
      ])
    }
    try Output.write(answer, arguments, or: table.text)
  }

  static let events = Command(
    "events", "Print events of a running automaton as they happen",
    discussion: "The first line is the current state; all others are lines of its trace.",
    options: [kindsOption, .alwaysJSON], operands: [nameOperand]
  ) { arguments in
    let query = arguments.value("kinds").map { "?kinds=" + APIClient.segment($0) } ?? ""
    try await SocketClient(APIClient(arguments)).follow(path(arguments, "events" + query)) {
      try Output.write($0 + "\n")
    }
    return 0
  }

  private static func show(_ state: JSON, _ arguments: ParsedArguments) throws {
    try Output.write(state, arguments, or: text(state))
  }

  private static func text(_ json: JSON) -> String {
    let state = V1.AutomatonState(json)
    func word(_ value: JSON?) -> String { value.map { Readable.line($0.stringValue ?? $0.text()) } ?? "-" }
    var text = "State:        \(word(state[.state]))\nExecution:    \(word(state[.execution]))\n"
    if let device = state[.device] { text += "Device:       \(word(device)) (\(word(V1.Placement(json)[.phase])))\n" }
    if let message = V1.Placement(json)[.message] { text += "Message:      \(word(message))\n" }
    for (title, count) in [("Ticks", state[.ticks]), ("Transitions", state[.transitions]), ("Errors", state[.errors])] {
      text += "\(title):" + String(repeating: " ", count: 13 - title.count) + word(count) + "\n"
    }
    if let reason = state[.safe] { text += "Safe outputs: \(word(reason))\n" }
    for input in state.silent { text += "Silent:       \(Readable.line(input))\n" }
    if let error = state[.lastError] { text += "Last error:   \(word(error))\n" }
    for problem in state.connectionProblems { text += "Connection:   \(Readable.line(problem))\n" }
    for (title, values) in [("Inputs", state.inputs), ("Outputs", state.outputs), ("Variables", state.variables)] {
      guard let members = values.objectValue?.members, !members.isEmpty else { continue }
      text += "\(title):\n" + members.map { "  \(Readable.line($0.name)): \(word($0.value))\n" }.joined()
    }
    return text
  }
}
