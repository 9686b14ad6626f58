import Arguments
import Client
import Consensus
import Governance
import JSON
import Model
import YAML

/// Commands that only read.
package enum Reports {
  static let status = Command(
    "status", "Print members, stakes, view, primary, height, lag and evidence; fails without a quorum",
    options: [SwarmClient.output], operands: [SwarmClient.operand]
  ) { arguments in
    let state = try await SwarmClient(arguments).call("GET", "state")
    try SwarmClient.print(state, arguments, or: text(ofState: state))
    return state["quorum"] == true ? 0 : 1
  }

  static let show = Command(
    "show", "Print an initiative, or list them", options: [SwarmClient.output],
    operands: [SwarmClient.operand, Operand("ID", "number of the initiative", .optional)]
  ) { arguments in
    guard arguments.operand("ID") != nil else {
      return try await list("initiatives", ["ID", "PHASE", "PROPOSER", "AGE", "TITLE"], arguments) {
        [shown($0["id"]), $0["phase"].text, $0["proposer"].text, age($0["createdAt"]), $0["title"].text]
      }
    }
    let initiative = try await SwarmClient(arguments).call("GET", SwarmClient.path(arguments))
    try SwarmClient.print(initiative, arguments, or: text(ofInitiative: initiative))
    return 0
  }

  static let tasks = Command(
    "tasks", "List the tasks of approved initiatives", options: [SwarmClient.output], operands: [SwarmClient.operand]
  ) { arguments in
    try await list("tasks", ["INITIATIVE"] + taskTitles, arguments) { [shown($0["initiative"])] + row(ofTask: $0) }
  }

  static let audit = Command(
    "audit", "Print what the swarm has recorded: proposals, ballots, decisions, results, evidence",
    options: [SwarmClient.output, .value("after", nil, "NUMBER", "Only later events")], operands: [SwarmClient.operand]
  ) { arguments in
    let path = "audit?after=\(try arguments.integer("after").whole)"
    return try await list(path, ["NUMBER", "TIME", "HEIGHT", "INITIATIVE", "EVENT", ""], arguments) {
      [
        shown($0["number"]), $0["time"].text, shown($0["height"]), shown($0["initiative"]), $0["kind"].text,
        $0["text"].text,
      ]
    }
  }

  /// Computed here, so that it names the words that were printed.
  package static func digest(_ initiative: JSON) -> String {
    Ballot.subject(
      swarm: ID(hex: initiative["swarm"].text) ?? .zero, initiative: UInt64(clamping: initiative["id"].whole),
      proposal: initiative["proposal"].text)
  }

  /// Where an initiative stands, and what it waits for.
  package static func line(_ json: JSON) -> String {
    var detail = json["message"].text
    if let initiative = try? Initiative(json), initiative.phase == .validating {
      let missing = initiative.validators.filter { name in !initiative.attestations.contains { $0.name == name } }
      detail = "waits for " + missing.joined(separator: ", ")
    } else if json["phase"] == "voting" {
      let units =
        ["pbft": ["heads"], "stake_weighted": ["stake"]][(json["voting"]?["tally"]).text] ?? ["heads", "stake"]
      let parts = units.map { unit in
        "\(shown(json["tally"]?[unit]?["approve"])) of \(shown(json["tally"]?[unit]?["needed"])) "
          + (unit == "heads" ? "votes" : unit)
      }
      detail = "has " + parts.joined(separator: ", ")
    }
    return "initiative \(shown(json["id"])) is \(json["phase"].text)"
      + (detail.isEmpty ? "" : ": \(Readable.whole(detail))") + "\n"
  }

  package static func fields(_ fields: KeyValuePairs<String, String>) -> String {
    fields.filter { !$1.isEmpty }.map {
      "\($0):" + repeatElement(" ", count: 13 - $0.count) + Readable.whole($1) + "\n"
    }.joined()
  }

  package static func shown(_ json: JSON?) -> String { json.map { $0.stringValue ?? $0.text() } ?? "" }
  package static func age(_ json: JSON?) -> String { Timestamp(json.text).map { Readable.age(.now() - $0) } ?? "" }

  package static func table(_ titles: [String], _ rows: [[String]]) -> String {
    var table = Table(titles)
    for row in rows { table.add(row.map(Readable.whole)) }
    return table.text
  }

  static func list(_ path: String, _ titles: [String], _ arguments: ParsedArguments, _ row: (JSON) -> [String])
    async throws -> Int32
  {
    let list = try await SwarmClient(arguments).call("GET", path)
    try SwarmClient.print(list, arguments, or: table(titles, list["items"].items.map(row)))
    return 0
  }

  private static let taskTitles = ["TASK", "STATE", "MEMBER", "ATTEMPTS", "RESULT"]

  private static func row(ofTask task: JSON) -> [String] {
    [
      task["name"].text, task["state"].text, task["members"].words.last ?? "", "\(task["members"].items.count)",
      task["message"].text,
    ]
  }

  private static func section(_ titles: [String], _ rows: [[String]]) -> String {
    rows.isEmpty ? "" : "\n" + table(titles, rows)
  }

  private static func text(ofState state: JSON) -> String {
    let (voting, isJoining) = (state["voting"], state["mode"] == "learner" && state["height"] == 0)
    let quorum =
      state["quorum"] == true
      ? "yes"
      : isJoining
        ? "not joined yet: its member is not approved, or its token was used, or its key was replaced"
        : "no: members with more than two thirds of the stake must vote (docs/guides/swarm.md, Recover)"
    let head = fields([
      "Swarm": state["name"].text, "Fingerprint": state["fingerprint"].text, "Quorum": quorum,
      "Primary": "\(state["primary"].text), in view \(shown(state["view"])) of epoch \(shown(state["epoch"]))",
      "Height":
        "\(shown(state["height"])), stable up to \(shown(state["checkpoint"])), log hash \(state["logHash"].text.prefix(16))",
      "Voting": "\(shown(voting?["tally"])), threshold \(shown(voting?["threshold"]))"
        + (voting?["quadratic"] == true ? ", quadratic" : "")
        + (voting?["mode"] == "legacy" ? ", legacy" : ""),
      "Initiatives": "\(shown(state["open"])) open of \((state["totals"]?["proposed"]).whole)",
      "Evidence": state["evidence"].items.isEmpty && state["accused"].items.isEmpty ? "none" : "",
      "Accused": state["accused"].words.joined(separator: ", "),
      "Problems": state["problems"].words.joined(separator: "; "),
    ])
    let members = state["members"].items.map { member in
      let offences = member["offences"].whole > 0 ? "\(shown(member["offences"])) invalid messages" : ""
      return ["name", "mode", "stake", "capacity", "height", "lag", "address"].map { shown(member[$0]) }
        + [member["problem"]?.stringValue ?? (offences.isEmpty && member["local"] == true ? "on this node" : offences)]
    }
    let validators = state["validators"].items.map { validator in
      let kind = Validator.Kind.allCases.first { validator[$0.rawValue] != nil }
      return [
        validator["name"].text,
        kind.map { "\($0) \(validator[$0.rawValue].text) on \(validator["member"].text)" } ?? "a person",
      ]
    }
    return head + section(["MEMBER", "MODE", "STAKE", "CAPACITY", "HEIGHT", "LAG", "ADDRESS", "NOTE"], members)
      + section(
        ["VOTER", "STAKE", "KEY"],
        state["voters"].items.map { [$0["name"].text, shown($0["stake"]), String($0["key"].text.prefix(16))] })
      + section(["VALIDATOR", "IS"], validators)
      + section(
        ["CONVICTED", "TIME", "EPOCH", "SLOT", "BURNED", "OFFENCE"],
        state["evidence"].items.map { item in
          ["member", "time", "epoch", "slot", "burned", "offence"].map { shown(item[$0]) }
        })
  }

  private static func text(ofInitiative json: JSON) throws -> String {
    let initiative = try Initiative(json)
    let head = fields([
      "Title": initiative.proposal.title, "State": String(line(json).dropLast()),
      "Proposer": "\(initiative.proposer) through \(initiative.member), \(json["createdAt"].text)",
      "Deadline": json["deadline"].text,
      "Digest": digest(json),
    ])
    // All of it, since a title may say anything.
    let rest = try JSON.parse(initiative.proposal.text).with(["title": .none])
    let body =
      rest == [:]
      ? "" : "\n" + YAML.text(rest).split(separator: "\n").map { "  \(Readable.whole(String($0)))\n" }.joined()
    let validators = initiative.validators.map { name in
      let ballot = initiative.attestations.last { $0.name == name }?.fields
      return [name] + ["choice", "feasibility", "impact", "reason"].map { shown(ballot?[$0]) }
    }
    let voters = initiative.electorate.map { voter in
      let ballot = initiative.votes.last { $0.name == voter.name }?.fields
      return [voter.name, "\(voter.stake)"] + ["choice", "reason"].map { shown(ballot?[$0]) }
    }
    return head + body + section(["VALIDATOR", "CHOICE", "FEASIBILITY", "IMPACT", "REASON"], validators)
      + section(["VOTER", "STAKE", "CHOICE", "REASON"], voters)
      + section(taskTitles, json["tasks"].items.map(row(ofTask:)))
  }
}
