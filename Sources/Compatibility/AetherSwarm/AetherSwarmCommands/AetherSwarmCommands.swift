import Arguments
import Client
import CommonSchema
import Governance
import JSON
import Model
import SwarmCommands
import SwarmFormats
import SwarmSchema

/// The commands of Aether Swarm, on our swarms.
public enum AetherSwarmCommands {
  public static let all = CommandSet([Command("swarm", "", subcommands: commands)])
  private static let commands = [
    initialize, spawn, list, stop, start, logs, validate, template, Demo.command, update, discoveries, analytics,
  ]

  private static let config = Option.value("config", "c", "FILE", "Aether Swarm configuration file", completion: .files)
  private static let name = Option.value("name", "n", "NAME", "Name of the swarm; overrides the configuration")

  private static let initialize = Command(
    "init", "Create a swarm from an Aether Swarm configuration, or from the production template if none is given",
    options: [config, name, .value("task", "t", "TEXT", "Propose this as the first initiative")]
  ) { arguments in
    let task = try arguments.value("task").map { text in
      let title = Feed.title(from: String(text.split(whereSeparator: \.isNewline).first ?? ""))
      guard !title.isEmpty, text.utf8.count <= 16384 else {
        throw UsageError("--task is empty or too long; accepted: 1 to 16384 bytes", path: arguments.path)
      }
      return JSON.fields(["title": .string(title), "description": title == text ? .none : .string(text)])
    }
    let template: SwarmTemplate
    if arguments.isGiven("config") {
      template = try configuration(arguments)
    } else {
      template = try SwarmTemplate(SwarmTemplate.Preset.production.json, name: arguments.value("name"))
      for note in template.notes { Output.error("template production: \(note)") }
    }
    let swarm = try await found(template, arguments)
    if let task { try await propose(task, to: swarm, arguments) }
    return 0
  }

  private static let spawn = Command(
    "spawn", "Create a swarm from an Aether Swarm configuration", options: [config, name]
  ) { arguments in
    _ = try await found(configuration(arguments), arguments)
    return 0
  }

  private static let list = Command(
    "list", "List the swarms on this node", options: [SwarmClient.output, OwnerScope.option]
  ) {
    arguments in
    let scope = try OwnerScope(arguments)
    var items: [JSON] = []
    for resource in V1.ResourceList(try await scope.reader.call("GET", "/v1/swarms")).items {
      let client = scope.isAll ? scope.client.acting(for: APIClient.segment(resource.metadata.owner)) : scope.client
      var state: V1.SwarmState?
      do {
        state = try await SwarmClient(name: resource.metadata.name, client).state()
      } catch let error as APIError where [.unavailable, .notFound].contains(error.code) {}
      let absence: JSON = Fetched<V1.Swarm>(answer: resource).spec.stopped == true ? "stopped" : "unavailable"
      items.append(
        .fields([
          "name": resource.metadata[.name], "status": state.map { $0.quorum ? "running" : "no quorum" } ?? absence,
          "members": state.map { .count($0.members.count) }, "voters": state.map { .count($0.voters.count) },
          "open": state?[.open], "createdAt": resource.metadata[.createdAt],
        ]).with(["owner": scope.isAll ? resource.metadata[.owner] : .none]))
    }
    let rows = items.map { item in
      let cells = ["name", "status", "members", "voters", "open"].map { Reports.shown(item[$0]) }
      return scope.cells(owner: item["owner"]?.stringValue, cells + [Reports.age(item["createdAt"])])
    }
    try Output.write(
      ["items": .array(items)], arguments,
      or: Reports.table(scope.cells(owner: "OWNER", ["NAME", "STATUS", "MEMBERS", "VOTERS", "OPEN", "AGE"]), rows))
    if !arguments.isGiven("output") { await scope.noteOtherOwners(have: "swarms", of: ["swarms"]) }
    return 0
  }

  private static let stop = Command(
    "stop", "Stop the members of a swarm on this node; they keep their keys and logs",
    discussion: """
      While it is stopped, changes that need its approval are refused. To delete it, use
      `aether swarm delete`.
      """,
    operands: [SwarmClient.operand]
  ) { try await setStopped(true, $0) }

  private static let start = Command("start", "Start a stopped swarm", operands: [SwarmClient.operand]) {
    try await setStopped(false, $0)
  }

  private static func setStopped(_ isStopped: Bool, _ arguments: ParsedArguments) async throws -> Int32 {
    let swarm = try SwarmClient(arguments)
    let path = "/v1/swarms/" + APIClient.segment(swarm.name)
    var resource = try await swarm.client.resource(V1.Swarm.self, at: path)
    resource.spec.stopped = isStopped ? true : nil
    _ = try await swarm.client.call("PUT", path, body: resource.untyped.json)
    try Output.write("swarm \(swarm.name) \(isStopped ? "stopped; its keys and logs are kept" : "started")\n")
    return 0
  }

  private static let logs = Command(
    "logs", "Print the swarm's audit log, one event per line",
    options: [.flag("follow", "f", "Keep printing new events"), .json], operands: [SwarmClient.operand]
  ) { arguments in
    let (swarm, follows) = (try SwarmClient(arguments), arguments.flag("follow"))
    var last: Int64 = 0
    if follows { Output.endWithReader() }
    while true {
      for event in V1.SwarmAuditAnswer(try await swarm.call("GET", "audit?after=\(last)")).items {
        let subject = event.initiative.map { "initiative \($0) " } ?? ""
        let line = Readable.whole("\(event[.time].text) \(subject)\(event.kind): \(event.text)")
        try Output.write((arguments.wantsJSON ? event.json.text() : line) + "\n")
        last = event.number
      }
      guard follows else { return 0 }
      try await Task.sleep(for: .milliseconds(250))
    }
  }

  private static let validate = Command(
    "validate", "Validate an Aether Swarm configuration; needs no daemon", options: [config, SwarmClient.output]
  ) { arguments in
    let template = try configuration(arguments)
    let voters = template.voters.map { $0["name"].text + ($0["stake"].map { " (\($0.text()))" } ?? "") }
    try Output.write(
      template.swarm, arguments,
      or: "the configuration is valid\n"
        + Reports.fields([
          "Name": template.name, "Agents": "\(voters.count)", "Algorithm": template.voting["tally"].text,
          "Categories": template.categories.joined(separator: ", "), "Voters": voters.joined(separator: ", "),
          "Threshold": Reports.shown(template.voting["threshold"]), "Period": template.voting["period"].text,
        ]))
    return 0
  }

  private static let template = Command(
    "template", "Generate an Aether Swarm configuration; needs no daemon",
    options: [
      .value(
        "template-type", "t", "TYPE", "Template to use", default: "basic",
        choices: SwarmTemplate.Preset.allCases.map(\.rawValue)),
      .value("output", "o", "FILE", "Output file [default: standard output]", completion: .files),
    ]
  ) { arguments in
    let preset = SwarmTemplate.Preset(rawValue: arguments.value("template-type") ?? "") ?? .basic
    let text = preset.json.text(.pretty) + "\n"
    guard let path = arguments.value("output"), path != "-" else {
      try Output.write(text)
      return 0
    }
    try File.write(Array(text.utf8), to: path)
    try Output.write("template \(preset.rawValue) written to \(path)\n")
    return 0
  }

  private static let update = Command(
    "update", "Propose the voting rules and voters from an Aether Swarm configuration",
    discussion: "Nothing changes until the current voters approve the initiative.", options: [config] + Keyring.options,
    operands: [SwarmClient.operand]
  ) { arguments in
    let (template, swarm) = (try configuration(arguments), try SwarmClient(arguments))
    let state = try await swarm.state()
    let rules = (template.voting.objectValue?.members ?? []).filter { state.voting.json[$0.name] != $0.value }
    var voters = try template.voters.compactMap { voter -> JSON? in
      guard let old = state.voters.first(where: { $0[.name] == voter["name"] }) else {
        return voter.with(["key": .string(try Keyring.key(of: voter["name"].text).key.hex)])
      }
      return voter["stake"] ?? old[.stake] == old[.stake] ? JSON?.none : voter
    }
    let leaving = state.voters.map(\.name).filter { name in
      !template.voters.contains { $0["name"].text == name }
    }
    voters += leaving.map { ["name": .string($0), "stake": 0] }
    guard !rules.isEmpty || !voters.isEmpty else {
      try Output.write("swarm \(swarm.name) has these rules and voters already\n")
      return 0
    }
    if !leaving.isEmpty { Output.error("this also proposes to remove the voters \(leaving.joined(separator: ", "))") }
    let proposal = JSON.fields([
      "title": .string("Adopt the configuration \(template.name)"), "voters": voters.isEmpty ? .none : .array(voters),
      "rules": rules.isEmpty ? .none : ["voting": .object(JSONObject(uniqueMembers: rules))],
    ])
    try await propose(proposal, to: swarm, arguments)
    return 0
  }

  private static let discoveries = Command(
    "discoveries", "List the discoveries from a swarm's sources, newest first",
    options: [
      .value("limit", "l", "N", "Maximum number of discoveries"),
      .flag("scout", nil, "Fetch all sources first; fail if any of them fails"),
      SwarmClient.output,
    ], operands: [SwarmClient.operand]
  ) { arguments in
    let (swarm, limit) = (try SwarmClient(arguments), try arguments.integer("limit"))
    let readings = arguments.flag("scout") ? try await swarm.call("POST", "discoveries")["items"].items : []
    let failed = readings.filter { $0["problem"] != nil }
    for reading in failed { Output.error("source \(reading["source"].text): \(reading["problem"].text)") }
    let list = try await swarm.call("GET", "discoveries" + (limit.map { "?limit=\($0.text())" } ?? ""))
    try Output.write(list, arguments, or: table(V1.ListDiscoveriesAnswer(list).items))
    return failed.isEmpty ? 0 : 1
  }

  private static let analytics = Command(
    "analytics", "Print the counters of a swarm and its three latest discoveries", options: [SwarmClient.output],
    operands: [SwarmClient.operand]
  ) { arguments in
    let swarm = try SwarmClient(arguments)
    let totals = try await swarm.state().totals
    let found = V1.ListDiscoveriesAnswer(try await swarm.call("GET", "discoveries")).items
    let (recent, sum) = (Array(found.prefix(3)), found.reduce(0) { $0 + Double($1.score) })
    func total(_ name: String) -> Int64 { totals[name] ?? 0 }
    let mean = sum / Double(max(1, found.count))
    let json: JSON = [
      "swarm_id": .string(swarm.name), "total_tasks": .integer(total("proposed")),
      "total_outputs": .integer(total("tasksDone")), "total_discoveries": .integer(total("discovered")),
      "total_consensus": .integer(total("decided")), "average_confidence": .number(mean / 100),
      "generated_at": .string(Timestamp.now().description), "recent_discoveries": recent.json,
    ]
    let text = Reports.fields([
      "Swarm": swarm.name, "Initiatives": "\(total("proposed"))",
      "Decided": "\(total("decided")), of which \(total("approved")) approved", "Tasks done": "\(total("tasksDone"))",
      "Discoveries": "\(total("discovered"))", "Mean score": found.isEmpty ? "" : "\((mean * 10).rounded() / 10)",
    ])
    try Output.write(json, arguments, or: text + (recent.isEmpty ? "" : "\n" + table(recent)))
    return 0
  }

  private static func configuration(_ arguments: ParsedArguments) throws -> SwarmTemplate {
    guard let path = arguments.value("config") else { throw UsageError("-c FILE is missing", path: arguments.path) }
    let manifests = try Manifest.load([path], [])
    guard manifests.count == 1, manifests[0].kind.isEmpty else {
      throw APIError(.invalid, "\(path): is not one configuration of Aether Swarm; aether swarm template writes one")
    }
    return try TemplateReader.template(manifests[0], name: arguments.value("name"))
  }

  private static func found(_ template: SwarmTemplate, _ arguments: ParsedArguments) async throws -> SwarmClient {
    let swarm = try Founding.completed(template.swarm, arguments)
    try await Founding.found(swarm, with: [swarm], arguments)
    return try SwarmClient(arguments, name: template.name)
  }

  private static func propose(_ fields: JSON, to swarm: SwarmClient, _ arguments: ParsedArguments) async throws {
    let initiative = V1.Initiative(try await Deciding.submit(fields, to: swarm, arguments))
    try Output.write(
      Reports.line(initiative.json)
        + "until \(initiative[.deadline].text): aether swarm vote \(swarm.name) \(initiative.id) approve\n")
  }

  private static func table(_ discoveries: [V1.SwarmDiscovery]) -> String {
    Reports.table(
      ["AGE", "SOURCE", "CATEGORY", "SCORE", "INITIATIVE", "TITLE", "URL"],
      discoveries.map { item in
        [Reports.age(item[.createdAt])] + Reports.shown(item, .source, .category, .score, .initiative, .title, .url)
      })
  }
}
