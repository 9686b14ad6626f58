import Arguments
import Client
import JSON
import Model

enum PlacementCommands {
  static let all = [placements, connections, timeline, rewind]

  private static let output = Option.value("output", "o", "FORM", "Print JSON instead", choices: ["json"])

  private static let placements = Command(
    "placements", "List what is placed on a device, or the devices of an automaton or app",
    discussion: """
      examples:
        aether device placements greenhouse-7
        aether device placements automaton/vent
      """,
    options: [output],
    operands: [Operand("WHAT", "DEVICE, automaton/NAME or app/NAME", completion: .dynamic("devices"))]
  ) { arguments in
    let what = arguments.operand("WHAT") ?? ""
    let work = [("automaton/", "automata"), ("app/", "apps")].first { what.hasPrefix($0.0) }
    let path =
      work.map { "/v1/\($1)/\(APIClient.segment(String(what.dropFirst($0.count))))/devices" }
      ?? "/v1/devices/\(APIClient.segment(what))/placements"
    let answer = try await APIClient(arguments).call("GET", path)
    try show(
      answer, arguments, [work == nil ? "WORK" : "DEVICE", "PHASE", "STATE", "UPDATED", "MESSAGE"],
      none: work == nil ? "nothing is placed on \(what)" : "\(what) is placed on no device"
    ) { item in
      [
        work == nil ? "\(item["kind"].text.lowercased())/\(item["name"].text)" : item["device"].text,
        item["phase"].text,
        item["kind"] == "App" ? "" : item["state"].text, item["updated"] == true ? "yes" : "no", item["message"].text,
      ]
    }
    return 0
  }

  private static let connections = Command(
    "connections", "List the connections between automata that have an end on a device", options: [output]
  ) { arguments in
    func end(_ end: JSON?, _ port: String) -> String {
      let (count, first) = ((end?["deviceCount"]).whole, (end?["devices"]).words.first ?? "")
      let place = end?["onNode"] == true ? "node" : count == 1 ? first : "\(count) devices"
      return "\((end?["automaton"]).text)/\((end?[port]).text) (\(place))"
    }
    let answer = try await APIClient(arguments).call("GET", "/v1/device-connections")
    try show(
      answer, arguments, ["FROM", "TO", "VALUE", "DELIVERED", "FAILED", "DROPPED", "LATENCY"],
      none: "no connection has an end on a device"
    ) { item in
      [end(item["from"], "output"), end(item["to"], "input"), item["value"]?.text() ?? ""]
        + ["delivered", "failed", "dropped"].map { "\(item[$0].whole)" }
        + [item["latencyMilliseconds"]?["average"].map { "\($0.text())ms" } ?? ""]
    }
    return 0
  }

  private static let timeline = Command(
    "timeline", "Print the events of devices and their automata in one order",
    discussion: "Without a name: of the first 64 devices that have automata.",
    options: [
      .value("since", nil, "TIME", "Only from then on: an age such as 10m, or a time"),
      .value("tail", "n", "EVENTS", "Only the last EVENTS events, up to 5000", default: "500"), output,
    ], operands: [Operand("NAME", "name of a device", .any, completion: .dynamic("devices"))]
  ) { arguments in
    var query = ["limit=" + APIClient.segment(arguments.value("tail") ?? "")]
    if let since = try time("since", arguments) { query.append("from=" + APIClient.segment(since)) }
    let names = arguments.allOperands("NAME")
    if !names.isEmpty { query.append("devices=" + APIClient.segment(names.joined(separator: ","))) }
    let answer = try await APIClient(arguments).call("GET", "/v1/device-timeline?" + query.joined(separator: "&"))
    try show(answer, arguments, ["TIME", "DEVICE", "SOURCE", "EVENT", "WHAT"], none: "there are no events") { item in
      let cause = item["cause"].map {
        " from \($0["automaton"].text)/\($0["output"].text) (\($0["device"]?.stringValue ?? "node"))"
      }
      let what =
        item["message"]?.stringValue ?? item["value"].map { "\(item["name"].text) = \($0.text())\(cause ?? "")" }
        ?? item["to"].map { "\(item["from"].text) -> \($0.stringValue ?? "")" }
      return ["at", "device", "source", "type"].map { item[$0].text } + [what ?? ""]
    }
    return 0
  }

  private static let rewind = Command(
    "rewind", "Put the automata of devices back into the states that they had at a time",
    discussion: """
      All are paused, get their states and variables back, and continue. Values that were on their way between them
      are delivered again. If one of the devices is offline, nothing changes.
      examples:
        aether device rewind greenhouse-7 --to -30s
        aether device rewind greenhouse-7 --to 2026-01-31T12:00:00Z --network --dry-run
      """,
    options: [
      .value("to", nil, "TIME", "A time, or how long ago, such as -30s"),
      .flag("network", nil, "Also the automata that are connected with theirs, on whichever device"),
      .value("automaton", nil, "NAME", "Only this automaton of the devices", isRepeatable: true),
      .flag("dry-run", nil, "Only show what would be restored"), output,
    ], operands: [Operand("NAME", "name of a device", .atLeastOne, completion: .dynamic("devices"))]
  ) { arguments in
    guard let time = try time("to", arguments) else { throw UsageError("--to is missing", path: arguments.path) }
    let (client, names) = (try APIClient(arguments), arguments.allOperands("NAME"))
    var body: JSONObject = [
      "to": .string(time), "network": .bool(arguments.flag("network")), "dryRun": .bool(arguments.flag("dry-run")),
      "automata": .array(arguments.all("automaton").map { .string($0) }),
    ]
    // That route needs no right to other devices.
    var path = "/v1/devices/\(APIClient.segment(names.first ?? ""))/rewind"
    if names.count > 1 { (path, body["devices"]) = ("/v1/device-rewinds", .array(names.map { .string($0) })) }
    let answer = try await client.call("POST", path, body: .object(body))
    try show(answer, arguments, ["DEVICE", "AUTOMATON", "STATE", "AS OF", "IN FLIGHT"], none: "") { item in
      ["device", "automaton", "state", "at"].map { item[$0].text } + ["\(item["inFlight"].items.count)"]
    }
    if arguments.value("output") == nil {
      let verb = arguments.flag("dry-run") ? "would rewind" : "rewound"
      try Output.write("\(verb) to \(answer["to"].text), fingerprint \(answer["fingerprint"].text)\n")
    }
    return 0
  }

  /// An age stays one, to be counted on the daemon's clock.
  private static func time(_ option: String, _ arguments: ParsedArguments) throws -> String? {
    guard let text = arguments.value(option) else { return nil }
    let age = text.hasPrefix("-") ? String(text.dropFirst()) : text
    guard let time = Quantity.parse(age, .duration) != nil ? "-" + age : Moment.parse(text)?.description else {
      throw UsageError("--\(option) is \"\(text)\"; accepted: \(Moment.accepted)", path: arguments.path)
    }
    return time
  }

  private static func show(
    _ answer: JSON, _ arguments: ParsedArguments, _ titles: [String], none: String, _ row: (JSON) -> [String]
  ) throws {
    if arguments.value("output") != nil { return try Output.write(answer.text(.pretty) + "\n") }
    guard !answer["items"].items.isEmpty else { return Output.error(none) }
    try Output.write(answer["items"].items.reduce(into: Table(titles)) { $0.add(row($1).map(Readable.whole)) }.text)
  }
}
