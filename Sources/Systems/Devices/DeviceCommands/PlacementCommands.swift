import AppsSchema
import Arguments
import Client
import DevicesSchema
import JSON
import Model

enum PlacementCommands {
  static let all = [placements, connections, timeline, rewind]

  private static let placements = Command(
    "placements", "List the automata and apps on a device, or the devices that run an automaton or app",
    discussion: """
      examples:
        aether device placements greenhouse-7
        aether device placements automaton/vent
      """,
    options: [.json],
    operands: [Operand("WHAT", "DEVICE, automaton/NAME or app/NAME", completion: .dynamic("kind:devices"))]
  ) { arguments in
    let what = arguments.operand("WHAT") ?? ""
    let work = [("automaton/", "automata"), ("app/", "apps")].first { what.hasPrefix($0.0) }
    let path =
      work.map { "/v1/\($1)/\(APIClient.segment(String(what.dropFirst($0.count))))/devices" }
      ?? "/v1/devices/\(APIClient.segment(what))/placements"
    let answer = try await APIClient(arguments).call("GET", path)
    try show(
      answer, arguments, [work == nil ? "WORK" : "DEVICE", "PHASE", "STATE", "UPDATED", "MESSAGE"],
      none: work == nil ? "nothing is placed on \(what)" : "\(what) is not placed on any device"
    ) { (item: V1.Placement) in
      [
        work == nil ? "\(item.kind?.lowercased() ?? "")/\(item.name ?? "")" : item.device, item.phase,
        item.kind == V1.App.kind ? "" : item.state ?? "", item.updated ? "yes" : "no", item.message ?? "",
      ]
    }
    return 0
  }

  private static let connections = Command(
    "connections", "List the connections between automata where at least one side runs on a device", options: [.json]
  ) { arguments in
    func text(_ end: V1.ConnectionEnd) -> String {
      let place = end.onNode ? "node" : end.deviceCount == 1 ? end.devices.first ?? "" : "\(end.deviceCount) devices"
      return "\(end.automaton)/\(end.output ?? end.input ?? "") (\(place))"
    }
    let answer = try await APIClient(arguments).call("GET", "/v1/device-connections")
    try show(
      answer, arguments, ["FROM", "TO", "VALUE", "DELIVERED", "FAILED", "DROPPED", "LATENCY"],
      none: "no connection has an end on a device"
    ) { (item: V1.DeviceConnection) in
      [
        text(item.from), text(item.to), item.value?.text() ?? "", "\(item.delivered)", "\(item.failed)",
        "\(item.dropped)",
        item.latencyMilliseconds?[.average].map { "\($0.text())ms" } ?? "",
      ]
    }
    return 0
  }

  private static let timeline = Command(
    "timeline", "Print the events of devices and their automata as a single timeline",
    discussion: "Without NAME, it covers the first 64 devices that have automata.",
    options: [
      .value("since", nil, "TIME", "Only entries newer than a duration such as 10m, or since a time"),
      .value("tail", "n", "EVENTS", "Only the last EVENTS events, up to 5000", default: "500"), .json,
    ], operands: [Operand("NAME", "name of a device", .any, completion: .dynamic("kind:devices"))]
  ) { arguments in
    var query = ["limit=" + APIClient.segment(arguments.value("tail") ?? "")]
    if let since = try time("since", arguments) { query.append("from=" + APIClient.segment(since)) }
    let names = arguments.allOperands("NAME")
    if !names.isEmpty { query.append("devices=" + APIClient.segment(names.joined(separator: ","))) }
    let answer = try await APIClient(arguments).call("GET", "/v1/device-timeline?" + query.joined(separator: "&"))
    try show(answer, arguments, ["TIME", "DEVICE", "SOURCE", "EVENT", "WHAT"], none: "there are no events") {
      (item: V1.NetworkEvent) in
      let cause = item.cause.map { " from \($0.automaton)/\($0.output) (\($0.device ?? "node"))" }
      let what =
        item.message ?? item.value.map { "\(item.name ?? "") = \($0.text())\(cause ?? "")" }
        ?? item.to.map { "\(item.from ?? "") -> \($0)" }
      return ["\(item.at)", item.device, item.source, item.type ?? "", what ?? ""]
    }
    return 0
  }

  private static let rewind = Command(
    "rewind", "Restore the automata on devices to their state at an earlier time",
    discussion: """
      The automata are paused, their states and variables are restored, and they resume. Values that were
      in transit between them are delivered again. If any of the devices is offline, nothing changes.
      examples:
        aether device rewind greenhouse-7 --to -30s
        aether device rewind greenhouse-7 --to 2026-01-31T12:00:00Z --network --dry-run
      """,
    options: [
      .value("to", nil, "TIME", "A timestamp, or a relative time such as -30s"),
      .flag("network", nil, "Include connected automata on other devices"),
      .value(
        "automaton", nil, "NAME", "Rewind only this automaton", isRepeatable: true,
        completion: .dynamic("kind:automata")),
      .flag("dry-run", nil, "Only show what would be restored"), .json,
    ], operands: [Operand("NAME", "name of a device", .atLeastOne, completion: .dynamic("kind:devices"))]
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
    try show(answer, arguments, ["DEVICE", "AUTOMATON", "STATE", "AS OF", "IN FLIGHT"], none: "") {
      (item: V1.RewoundAutomaton) in
      [item.device, item.automaton, item.state, "\(item.at)", "\(item.inFlight.count)"]
    }
    if !arguments.wantsJSON {
      let verb = arguments.flag("dry-run") ? "would rewind" : "rewound"
      try Output.write("\(verb) to \(V1.Rewind(answer).to), fingerprint \(V1.Rewind(answer).fingerprint)\n")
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

  private static func show<Item: Document>(
    _ answer: JSON, _ arguments: ParsedArguments, _ titles: [String], none: String, _ row: (Item) -> [String]
  ) throws {
    if arguments.wantsJSON { return try Output.write(answer.text(.pretty) + "\n") }
    let items = answer["items"].items.map { Item($0) }
    guard !items.isEmpty else { return Output.error(none) }
    try Output.write(items.reduce(into: Table(titles)) { $0.add(row($1).map(Readable.whole)) }.text)
  }
}
