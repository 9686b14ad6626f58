import Arguments
import Client
import Consensus
import Governance
import JSON
import Model
import SwarmSchema
import YAML

/// The commands that only read a swarm, and the text formatting that other commands share with them.
package enum Reports {
  static let status = Command(
    "status", "Print members, stakes, view, primary, height, lag and evidence; fails without a quorum",
    options: [SwarmClient.output], operands: [SwarmClient.operand]
  ) { arguments in
    let state = try await SwarmClient(arguments).state()
    try Output.write(state.json, arguments, or: text(of: state))
    return state.quorum ? 0 : 1
  }

  static let show = Command(
    "show", "Print an initiative, or list them", options: [SwarmClient.output],
    operands: [SwarmClient.operand, Operand("ID", "number of the initiative", .optional)]
  ) { arguments in
    guard arguments.operand("ID") != nil else {
      return try await list("initiatives", ["ID", "PHASE", "PROPOSER", "AGE", "TITLE"], arguments) {
        (item: V1.InitiativeSummary) in
        ["\(item.id)", item.phase, item.proposer, age(item[.createdAt]), item.title]
      }
    }
    let initiative = try await SwarmClient(arguments).call("GET", SwarmClient.path(arguments))
    try Output.write(initiative, arguments, or: text(of: V1.Initiative(initiative)))
    return 0
  }

  static let tasks = Command(
    "tasks", "List the tasks of approved initiatives", options: [SwarmClient.output], operands: [SwarmClient.operand]
  ) { arguments in
    try await list("tasks", ["INITIATIVE"] + taskTitles, arguments) { (task: V1.SwarmTask) in
      [shown(task[.initiative])] + row(ofTask: task)
    }
  }

  static let agents = Command(
    "agents", "List the swarm's agents with what they are doing, and the queues of tasks",
    options: [SwarmClient.output],
    operands: [SwarmClient.operand]
  ) { arguments in
    let report = V1.SwarmAgents(try await SwarmClient(arguments).call("GET", "agents"))
    let agents = report.items.map { agent in
      [
        agent.name, agent.roles.joined(separator: ","), agent.member, agent.state,
        agent.problem ?? agent.activity,
      ]
    }
    let queues = report.groups.filter { V1.Swarm.Spec.Agent($0.spec).roles.contains(.executor) }
    try Output.write(
      report.json, arguments,
      or: table(["AGENT", "ROLES", "MEMBER", "STATE", "ACTIVITY"], agents)
        + section(
          ["QUEUE", "WAITING", "RUNNING", "AWAKE", "MIN", "MAX"],
          queues.map { shown($0, .name, .waiting, .running, .awake, .min, .max) }))
    return 0
  }

  static let messages = Command(
    "messages", "List the latest messages between the swarm's agents", options: [SwarmClient.output],
    operands: [SwarmClient.operand]
  ) { arguments in
    try await list("messages", ["ID", "AGE", "FROM", "TO", "TEXT"], arguments) { (message: V1.SwarmMessage) in
      ["\(message.id)", age(message[.time]), message.from, message.to, message.text]
    }
  }

  static let audit = Command(
    "audit", "Print the swarm's audit log: proposals, ballots, decisions, results and evidence",
    options: [SwarmClient.output, .value("after", nil, "NUMBER", "Only events after this number")],
    operands: [SwarmClient.operand]
  ) { arguments in
    let path = "audit?after=\(try arguments.integer("after").whole)"
    return try await list(path, ["NUMBER", "TIME", "HEIGHT", "INITIATIVE", "EVENT", ""], arguments) {
      (event: V1.SwarmEvent) in
      shown(event, .number, .time, .height, .initiative, .kind, .text)
    }
  }

  /// Returns the digest that ballots on an initiative sign. The client computes it, so that it covers the text that was
  /// printed.
  package static func digest(_ json: JSON) -> String {
    let initiative = V1.Initiative(json)
    return Ballot.subject(
      swarm: ID(hex: initiative.swarm) ?? .zero, initiative: UInt64(clamping: initiative.id),
      proposal: initiative.proposal)
  }

  /// Returns one line that gives the phase of an initiative, and what it waits for.
  package static func line(_ json: JSON) -> String {
    let answer = V1.Initiative(json)
    var detail = answer.message
    if let initiative = try? Initiative(json), initiative.phase == .validating {
      let missing = initiative.validators.filter { name in !initiative.attestations.contains { $0.name == name } }
      detail = "waiting for " + missing.joined(separator: ", ")
    } else if answer.phase == "voting" {
      let tally = answer.tally ?? .empty
      let parts = [
        answer.voting?.tally == "stake_weighted" ? nil : "\(tally.heads.approve) of \(tally.heads.needed) votes",
        answer.voting?.tally == "pbft" ? nil : "\(tally.stake.approve) of \(tally.stake.needed) stake",
      ]
      detail = "has " + parts.compactMap(\.self).joined(separator: ", ")
    }
    return "initiative \(answer.id) is \(answer.phase)"
      + (detail.isEmpty ? "" : ": \(Readable.whole(detail))") + "\n"
  }

  /// Formats labels and values as aligned lines, and leaves out empty values.
  package static func fields(_ fields: KeyValuePairs<String, String>) -> String {
    fields.filter { !$1.isEmpty }.map {
      "\($0):" + repeatElement(" ", count: 13 - $0.count) + Readable.whole($1) + "\n"
    }.joined()
  }

  /// Returns a value as text for display: a string without quotes, another value as JSON, and an empty text for `nil`.
  package static func shown(_ json: JSON?) -> String { json.map { $0.stringValue ?? $0.text() } ?? "" }
  /// Returns fields of an item as the cells of a table row.
  package static func shown<Item: Fields>(_ item: Item, _ fields: Item.Field...) -> [String] {
    fields.map { shown(item[$0]) }
  }

  /// Formats the time since a timestamp. Returns an empty text if the value is not a timestamp.
  package static func age(_ json: JSON?) -> String { Timestamp(json.text).map { Readable.age(.now() - $0) } ?? "" }

  package static func table(_ titles: [String], _ rows: [[String]]) -> String {
    var table = Table(titles)
    for row in rows { table.add(row.map(Readable.whole)) }
    return table.text
  }

  /// Fetches a list from a path below the swarm, prints it as a table or as `--output` asks, and returns exit status 0.
  static func list<Item: Fields>(
    _ path: String, _ titles: [String], _ arguments: ParsedArguments, _ row: (Item) -> [String]
  )
    async throws -> Int32
  {
    let list = try await SwarmClient(arguments).call("GET", path)
    try Output.write(list, arguments, or: table(titles, V1.SwarmList(list).items.map { row(Item($0)) }))
    return 0
  }

  private static let taskTitles = ["TASK", "STATE", "MEMBER", "ATTEMPTS", "RESULT"]

  private static func row(ofTask task: V1.SwarmTask) -> [String] {
    [
      task.name, task.state, (task.members.suffix(1) + task.agents.suffix(1)).joined(separator: "/"),
      "\(task.members.count)", task.message,
    ]
  }

  /// Returns a table after an empty line, or an empty text if there are no rows.
  private static func section(_ titles: [String], _ rows: [[String]]) -> String {
    rows.isEmpty ? "" : "\n" + table(titles, rows)
  }

  private static func text(of state: V1.SwarmState) -> String {
    let isJoining = state.mode == "learner" && state.height == 0
    let quorum =
      if state.quorum {
        "yes"
      } else if isJoining {
        "not joined yet: its member is not approved, or its token was used, or its key was replaced"
      } else {
        "no: members with more than two thirds of the stake must vote (docs/guides/swarm.md, Recover)"
      }
    let staleness = state.stale == true ? "possibly: " + SwarmClient.staleNotice : ""
    let version = state.version == 1 ? "1; run aether swarm upgrade \(state.name) on the node of every member" : ""
    let warnings = state.warnings.joined(separator: "; ")
    let head = fields([
      "Swarm": state.name, "Fingerprint": state.fingerprint, "Quorum": quorum, "Stale": staleness,
      "Primary": "\(state.primary), in view \(state.view) of epoch \(state.epoch)",
      "Height": "\(state.height), stable up to \(state.checkpoint), log hash \(state.logHash.prefix(16))",
      "Voting": "\(state.voting.tally), threshold \(shown(state.voting[.threshold]))"
        + (state.voting.quadratic ? ", quadratic" : "") + (state.voting.mode == "legacy" ? ", legacy" : "")
        + (state.voting.selfApproval == false ? ", no self-approval" : ""),
      "Initiatives": "\(state.open) open of \(state.totals["proposed"] ?? 0)",
      "Version": version, "Warning": warnings,
      "Override": state.override.map { "\($0.account) until \($0.until): \($0.reason)" } ?? "",
      "Evidence": state.evidence.isEmpty && state.accused.isEmpty ? "none" : "",
      "Accused": state.accused.joined(separator: ", "), "Problems": state.problems.joined(separator: "; "),
    ])
    let members = state.members.map { member in
      let note = member.offences > 0 ? "\(member.offences) invalid messages" : member.local ? "on this node" : ""
      return shown(member, .name, .mode, .stake, .capacity, .height, .lag, .address) + [member.problem ?? note]
    }
    let validators = state.validators.map { validator in
      let kind = [V1.SwarmValidator.Field.automaton, .app, .agent].first(where: validator.has)
      return [
        validator.name, kind.map { "\($0.rawValue) \(validator[$0].text) on \(validator.member ?? "")" } ?? "a person",
      ]
    }
    return head + section(["MEMBER", "MODE", "STAKE", "CAPACITY", "HEIGHT", "LAG", "ADDRESS", "NOTE"], members)
      + section(
        ["VOTER", "STAKE", "KEY"],
        state.voters.map {
          [
            $0.name, "\($0.stake)",
            $0.key.prefix(16) + ($0.agent == true ? " (agent)" : $0.account.map { " (account \($0))" } ?? ""),
          ]
        })
      + section(["VALIDATOR", "IS"], validators)
      + section(
        ["CONVICTED", "TIME", "EPOCH", "SLOT", "BURNED", "OFFENCE"],
        state.evidence.map { shown($0, .member, .time, .epoch, .slot, .burned, .offence) })
  }

  private static func text(of answer: V1.Initiative) throws -> String {
    let initiative = try Initiative(answer.json)
    let head = fields([
      "Title": initiative.proposal.title, "State": String(line(answer.json).dropLast()),
      "Proposer": "\(initiative.proposer) through \(initiative.member), \(answer[.createdAt].text)",
      "Deadline": answer[.deadline].text, "Digest": digest(answer.json),
    ])
    // The whole proposal is printed, since a title may say anything.
    let rest = try JSON.parse(initiative.proposal.text).with(["title": .none])
    let body =
      rest == [:]
      ? "" : "\n" + YAML.text(rest).split(separator: "\n").map { "  \(Readable.whole(String($0)))\n" }.joined()
    let changes = (answer.difference ?? "").split(separator: "\n").map { "  \(Readable.whole(String($0)))\n" }
    let difference = changes.isEmpty ? "" : "\nDifference:\n" + changes.joined()
    let validators = initiative.validators.map { name in
      let ballot = initiative.attestations.last { $0.name == name }?.fields
      return [name] + ["choice", "feasibility", "impact", "reason"].map { shown(ballot?[$0]) }
    }
    let voters = initiative.electorate.map { voter in
      let ballot = initiative.votes.last { $0.name == voter.name }?.fields
      return [voter.name, "\(voter.stake)"] + ["choice", "reason"].map { shown(ballot?[$0]) }
    }
    return head + body + difference + section(["VALIDATOR", "CHOICE", "FEASIBILITY", "IMPACT", "REASON"], validators)
      + section(["VOTER", "STAKE", "CHOICE", "REASON"], voters)
      + section(taskTitles, answer.tasks.map(row(ofTask:)))
  }
}
