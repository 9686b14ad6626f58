import ContainersSchema
import JSON
import Model

/// What is to be decided. It is kept as text, since ballots are signed over its bytes.
public struct Proposal: Sendable {
  public static let bytesMax = 256 << 10

  public let text: String
  /// With its defaults.
  public let fields: JSON

  public init(_ text: String) throws(APIError) {
    guard text.utf8.count <= Self.bytesMax else {
      throw APIError(.tooLarge, "the initiative has \(text.utf8.count) bytes; accepted: up to \(Self.bytesMax)")
    }
    guard let json = try? JSON.parse(text) else { throw .invalid("initiative", "is not valid JSON") }
    try SwarmSchemas.initiative.validate(json, path: "initiative")
    (self.text, fields) = (text, SwarmSchemas.initiative.fillingDefaults(json))
    for list in ["tasks", "onFailure"] {
      try fields[list].items.requireDistinct("initiative.\(list)", "name") { $0["name"].text }
      for (index, task) in fields[list].items.enumerated() {
        try Self.check(task, path: "initiative.\(list)[\(index)]")
      }
    }
  }

  private static func check(_ task: JSON, path: String) throws(APIError) {
    let isForAgent = task["prompt"] != nil
    if let field = (isForAgent ? ["apply", "delete", "expect", "member", "needs"] : ["agent"]).first(where: {
      task[$0] != nil
    }) {
      throw .invalid("\(path).\(field)", isForAgent ? "is not for a task with a prompt" : "needs a prompt")
    }
    guard isForAgent || !(task["apply"].items + task["delete"].items).isEmpty else {
      throw .invalid(path, "does nothing", accepted: "apply, delete or both; or a prompt")
    }
  }

  public var title: String { fields["title"].text }
}

/// A part of an approved initiative, which one member at a time carries out.
public struct SwarmTask: Sendable {
  public enum State: Sendable, Equatable {
    case waiting(until: UInt64)
    /// Renewals move `until`, up to `limit`.
    case leased(to: String, until: UInt64, limit: UInt64)
    case done, failed
  }

  /// From the proposal.
  public let spec: JSON
  public let isCompensation: Bool
  public var state = State.waiting(until: 0)
  /// One member for each attempt.
  public var holders: [String] = []
  /// Likewise, if it has a prompt.
  public var agents: [String] = []
  public var message = ""
  public let isForAgent: Bool

  init(spec: JSON, isCompensation: Bool) {
    self.spec = spec
    self.isCompensation = isCompensation
    isForAgent = spec["prompt"] != nil
  }

  public var name: String { spec["name"].text }
  public var timeout: UInt64 { spec["timeout"].period }
  var isWaiting: Bool { if case .waiting = state { true } else { false } }
  var isOver: Bool { state == .done || state == .failed }
  /// Its first resource, by which later tasks find the same node.
  var subject: String {
    let first = (spec["apply"].items + spec["delete"].items).first
    let name = (first?["metadata"]?["name"] ?? first?["name"]).text.utf8.prefix { $0 != UInt8(ascii: "/") }
    let kind = first?["kind"].text == V1.Process.kind ? V1.Cell.kind : (first?["kind"]).text
    return String(decoding: (Array("\(kind)/".utf8) + name).prefix(128).filter { $0 < 128 }, as: UTF8.self)
  }

  public var json: JSON {
    let state: JSON =
      switch state {
      case .waiting(let until): ["state": "waiting", "until": .time(until)]
      case .leased(_, let until, let limit): ["state": "running", "until": .time(until), "limit": .time(limit)]
      case .done: ["state": "done"]
      case .failed: ["state": "failed"]
      }
    return state.with([
      "name": .string(name), "compensation": .bool(isCompensation), "members": .array(holders.map { .string($0) }),
      "message": .string(message), "agents": agents.isEmpty ? .none : .array(agents.map(JSON.string)),
    ])
  }

  mutating func restore(_ json: JSON) {
    agents = json["agents"].words
    (holders, message) = (json["members"].words, json["message"].text)
    state =
      switch json["state"].text {
      case "waiting": .waiting(until: json["until"].time)
      case "running": .leased(to: holders.last ?? "", until: json["until"].time, limit: json["limit"].time)
      case "done": .done
      default: .failed
      }
  }
}

/// A proposal on its way through validation, vote and execution.
public struct Initiative: Sendable {
  public enum Phase: String, Sendable {
    case validating, voting
    /// It waits for an earlier change of the members to take effect.
    case approved
    case executing, executed, failed, rejected, expired, withdrawn
    /// What it would change has been changed by another.
    case superseded

    public var isOpen: Bool { [.validating, .voting, .approved, .executing].contains(self) }
  }

  public static let accessPeriod: UInt64 = 15 * 60_000
  public static let differenceBytesMax = 32 << 10

  public let id: UInt64
  public let proposal: Proposal
  /// An account of the daemon of `member`, which vouches for it.
  public let proposer: String
  public let member: String
  /// For that daemon alone: with which rights its tasks run there.
  public let warrant: String
  public let createdAt: UInt64
  public internal(set) var phase = Phase.validating
  /// When an open phase ends, or when it was closed.
  public internal(set) var time: UInt64 = 0
  public internal(set) var message = ""
  /// What its tasks change, as the node of `member` saw it.
  public internal(set) var difference = ""
  var deposit: (voter: String, amount: UInt64)?
  public internal(set) var validators: [String] = []
  var attestationsNeeded = 0
  public internal(set) var attestations: [Ballot] = []
  /// Voters, their stakes and the rules when the vote began.
  public internal(set) var electorate: [Voter] = []
  var voting: JSON?
  public internal(set) var votes: [Ballot] = []
  public internal(set) var tasks: [SwarmTask] = []

  public var tally: Tally? {
    guard let voting, let rule = try? Tally.Rule(voting, path: "") else { return nil }
    let stakes = Dictionary(electorate.map { ($0.name, $0.stake) }) { first, _ in first }
    return Tally(rule, stakes: stakes, ballots: votes.map { ($0.name, $0.choice) })
  }

  /// Roughly what it adds to the state.
  public var byteCount: Int {
    proposal.text.utf8.count + difference.utf8.count + 150 * electorate.count
      + tasks.reduce(0) { $0 + ($1.isForAgent ? $1.message.utf8.count : 0) }
      + (votes + attestations).reduce(1000) { $0 + 200 + $1.text.utf8.count }
  }

  public var isUndecided: Bool { phase == .validating || phase == .voting }

  /// The validators or voters that have yet to answer.
  public var awaited: [String] {
    let names = phase == .validating ? validators : phase == .voting ? electorate.map(\.name) : []
    let ballots = phase == .validating ? attestations : votes
    return names.filter { name in !ballots.contains { $0.name == name } }
  }

  mutating func plan(compensation: Bool) {
    tasks += proposal.fields[compensation ? "onFailure" : "tasks"].items.map {
      SwarmTask(spec: $0, isCompensation: compensation)
    }
  }

  /// One line of a list.
  public var summary: JSON {
    .fields([
      "id": .count(id), "title": .string(proposal.title), "phase": .string(phase.rawValue),
      "proposer": .string(proposer),
      "member": .string(member), "createdAt": .time(createdAt),
      phase.isOpen ? "deadline" : "closedAt": time == 0 ? .none : .time(time),
      "message": .string(message), "tally": tally?.json,
    ])
  }

  public var json: JSON {
    summary.with([
      "proposal": .string(proposal.text),
      "deposit": deposit.map { ["voter": .string($0.voter), "amount": .count($0.amount)] },
      "validators": .array(validators.map { .string($0) }), "attestationsNeeded": .count(attestationsNeeded),
      "attestations": .array(attestations.map(\.json)), "electorate": .array(electorate.map(\.json)), "voting": voting,
      "votes": .array(votes.map(\.json)), "tasks": .array(tasks.map(\.json)),
      "difference": difference.isEmpty ? .none : .string(difference),
    ])
  }
}

extension Initiative {
  /// Reads ``json``.
  public init(_ json: JSON) throws(APIError) {
    self.init(
      id: json["id"].count, proposal: try Proposal(json["proposal"].text), proposer: json["proposer"].text,
      member: json["member"].text, warrant: json["warrant"].text, createdAt: json["createdAt"].time)
    (phase, time) = (Phase(rawValue: json["phase"].text) ?? .failed, (json["deadline"] ?? json["closedAt"]).time)
    (message, validators, voting) = (json["message"].text, json["validators"].words, json["voting"])
    deposit = json["deposit"].map { ($0["voter"].text, $0["amount"].count) }
    difference = json["difference"].text
    attestationsNeeded = Int(json["attestationsNeeded"].whole)
    (attestations, votes) = (try json["attestations"].items.map(Ballot.init), try json["votes"].items.map(Ballot.init))
    electorate = try json["electorate"].items.map { json throws(APIError) in try Voter(json, path: "electorate") }
    let states = json["tasks"].items
    if !states.isEmpty { plan(compensation: false) }
    if states.count > tasks.count { plan(compensation: true) }
    for (index, state) in zip(tasks.indices, states) { tasks[index].restore(state) }
  }
}
