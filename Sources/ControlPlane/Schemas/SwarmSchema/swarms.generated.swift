// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct SwarmState: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, id: String, fingerprint: String, epoch: Int64, view: Int64, primary: String, height: Int64, checkpoint: Int64, logHash: String, quorum: Bool, stale: Bool? = nil, seenBy: String, mode: String, members: [V1.SwarmMember], voters: [V1.SwarmVoter], validators: [V1.SwarmValidator], validation: JSON, voting: V1.SwarmVoting, execution: JSON, stake: V1.SwarmState.Stake, open: Int64, totals: Members<Int64>, evidence: [V1.SwarmConviction], accused: [String], problems: [String], version: Int64? = nil, warnings: [String]? = nil, override: V1.SwarmOverride? = nil, genesis: JSON? = nil) {
      object = [:]
      object.add("name", name)
      object.add("id", id)
      object.add("fingerprint", fingerprint)
      object.add("epoch", epoch)
      object.add("view", view)
      object.add("primary", primary)
      object.add("height", height)
      object.add("checkpoint", checkpoint)
      object.add("logHash", logHash)
      object.add("quorum", quorum)
      object.add("stale", stale)
      object.add("seenBy", seenBy)
      object.add("mode", mode)
      object.add("members", members)
      object.add("voters", voters)
      object.add("validators", validators)
      object.add("validation", validation)
      object.add("voting", voting)
      object.add("execution", execution)
      object.add("stake", stake)
      object.add("open", open)
      object.add("totals", totals)
      object.add("evidence", evidence)
      object.add("accused", accused)
      object.add("problems", problems)
      object.add("version", version)
      object.add("warnings", warnings)
      object.add("override", override)
      object.add("genesis", genesis)
    }
    public enum Field: String, CaseIterable, Sendable { case name, id, fingerprint, epoch, view, primary, height, checkpoint, logHash, quorum, stale, seenBy, mode, members, voters, validators, validation, voting, execution, stake, open, totals, evidence, accused, problems, version, warnings, override, genesis }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// The ID that ballots are bound to
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    /// The fingerprint that receipts are verified against
    public var fingerprint: String { get { object.value("fingerprint", or: nil) } set { object.set("fingerprint", newValue) } }
    public var epoch: Int64 { get { object.value("epoch", or: nil) } set { object.set("epoch", newValue) } }
    public var view: Int64 { get { object.value("view", or: nil) } set { object.set("view", newValue) } }
    public var primary: String { get { object.value("primary", or: nil) } set { object.set("primary", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    public var checkpoint: Int64 { get { object.value("checkpoint", or: nil) } set { object.set("checkpoint", newValue) } }
    /// The same on all honest members at a given height
    public var logHash: String { get { object.value("logHash", or: nil) } set { object.set("logHash", newValue) } }
    /// Whether this node is in contact with a quorum of members
    public var quorum: Bool { get { object.value("quorum", or: nil) } set { object.set("quorum", newValue) } }
    /// Present if this node's members are cut off or catching up, so that the others may have decided more
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
    public var seenBy: String { get { object.value("seenBy", or: nil) } set { object.set("seenBy", newValue) } }
    public var mode: String { get { object.value("mode", or: nil) } set { object.set("mode", newValue) } }
    public var members: [V1.SwarmMember] { get { object.value("members", or: nil) } set { object.set("members", newValue) } }
    public var voters: [V1.SwarmVoter] { get { object.value("voters", or: nil) } set { object.set("voters", newValue) } }
    public var validators: [V1.SwarmValidator] { get { object.value("validators", or: nil) } set { object.set("validators", newValue) } }
    public var validation: JSON { get { object.value("validation", or: nil) } set { object.set("validation", newValue) } }
    public var voting: V1.SwarmVoting { get { object.value("voting", or: nil) } set { object.set("voting", newValue) } }
    public var execution: JSON { get { object.value("execution", or: nil) } set { object.set("execution", newValue) } }
    public var stake: V1.SwarmState.Stake { get { object.value("stake", or: nil) } set { object.set("stake", newValue) } }
    public var open: Int64 { get { object.value("open", or: nil) } set { object.set("open", newValue) } }
    public var totals: Members<Int64> { get { object.value("totals", or: nil) } set { object.set("totals", newValue) } }
    public var evidence: [V1.SwarmConviction] { get { object.value("evidence", or: nil) } set { object.set("evidence", newValue) } }
    public var accused: [String] { get { object.value("accused", or: nil) } set { object.set("accused", newValue) } }
    public var problems: [String] { get { object.value("problems", or: nil) } set { object.set("problems", newValue) } }
    /// The version of the swarm's protocol
    public var version: Int64? { get { object.value("version") } set { object.set("version", newValue) } }
    /// Known weaknesses of that version
    public var warnings: [String] { get { object.value("warnings", or: nil) } set { object.set("warnings", newValue) } }
    public var override: V1.SwarmOverride? { get { object.value("override") } set { object.set("override", newValue) } }
    public var genesis: JSON? { get { object.value("genesis") } set { object.set("genesis", newValue) } }
    public struct Stake: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(deposit: Int64, penalty: Int64, allowDominant: Bool? = nil) {
        object = [:]
        object.add("deposit", deposit)
        object.add("penalty", penalty)
        object.add("allowDominant", allowDominant)
      }
      public enum Field: String, CaseIterable, Sendable { case deposit, penalty, allowDominant }
      public var deposit: Int64 { get { object.value("deposit", or: nil) } set { object.set("deposit", newValue) } }
      public var penalty: Int64 { get { object.value("penalty", or: nil) } set { object.set("penalty", newValue) } }
      public var allowDominant: Bool? { get { object.value("allowDominant") } set { object.set("allowDominant", newValue) } }
    }
  }
  public struct InitiativeNotice: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: Int64, title: String, phase: String, proposer: String, createdAt: Timestamp, time: Timestamp, message: String, difference: String) {
      object = [:]
      object.add("id", id)
      object.add("title", title)
      object.add("phase", phase)
      object.add("proposer", proposer)
      object.add("createdAt", createdAt)
      object.add("time", time)
      object.add("message", message)
      object.add("difference", difference)
    }
    public enum Field: String, CaseIterable, Sendable { case id, title, phase, proposer, createdAt, time, message, difference }
    public var id: Int64 { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var title: String { get { object.value("title", or: nil) } set { object.set("title", newValue) } }
    public var phase: String { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
    public var proposer: String { get { object.value("proposer", or: nil) } set { object.set("proposer", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    /// Its deadline, or when it was closed
    public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    /// Shortened
    public var difference: String { get { object.value("difference", or: nil) } set { object.set("difference", newValue) } }
  }
  public struct SwarmOverride: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(account: String, reason: String, since: Timestamp, until: Timestamp, recorded: Bool? = nil) {
      object = [:]
      object.add("account", account)
      object.add("reason", reason)
      object.add("since", since)
      object.add("until", until)
      object.add("recorded", recorded)
    }
    public enum Field: String, CaseIterable, Sendable { case account, reason, since, until, recorded }
    public var account: String { get { object.value("account", or: nil) } set { object.set("account", newValue) } }
    public var reason: String { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
    public var since: Timestamp { get { object.value("since", or: nil) } set { object.set("since", newValue) } }
    public var until: Timestamp { get { object.value("until", or: nil) } set { object.set("until", newValue) } }
    /// Whether it is in the swarm's own audit log, which needs a quorum
    public var recorded: Bool? { get { object.value("recorded") } set { object.set("recorded", newValue) } }
  }
  public struct SwarmAgents: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.SwarmAgent], groups: [V1.SwarmAgentGroup], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("groups", groups)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, groups, height, stale }
    public var items: [V1.SwarmAgent] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var groups: [V1.SwarmAgentGroup] { get { object.value("groups", or: nil) } set { object.set("groups", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
  public struct SwarmAgent: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, group: String, member: String, roles: [String], state: String, activity: String, key: String? = nil, problem: String? = nil) {
      object = [:]
      object.add("name", name)
      object.add("group", group)
      object.add("member", member)
      object.add("roles", roles)
      object.add("state", state)
      object.add("activity", activity)
      object.add("key", key)
      object.add("problem", problem)
    }
    public enum Field: String, CaseIterable, Sendable { case name, group, member, roles, state, activity, key, problem }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// Its entry in agents
    public var group: String { get { object.value("group", or: nil) } set { object.set("group", newValue) } }
    public var member: String { get { object.value("member", or: nil) } set { object.set("member", newValue) } }
    public var roles: [String] { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// Its task, or the initiative that waits for it
    public var activity: String { get { object.value("activity", or: nil) } set { object.set("activity", newValue) } }
    /// The public key of its ballots and messages
    public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
    /// Only on its member's node
    public var problem: String? { get { object.value("problem") } set { object.set("problem", newValue) } }
  }
  public struct SwarmAgentGroup: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, spec: JSON, min: Int64, max: Int64, awake: Int64, waiting: Int64, running: Int64) {
      object = [:]
      object.add("name", name)
      object.add("spec", spec)
      object.add("min", min)
      object.add("max", max)
      object.add("awake", awake)
      object.add("waiting", waiting)
      object.add("running", running)
    }
    public enum Field: String, CaseIterable, Sendable { case name, spec, min, max, awake, waiting, running }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    /// As it was voted
    public var spec: JSON { get { object.value("spec", or: nil) } set { object.set("spec", newValue) } }
    public var min: Int64 { get { object.value("min", or: nil) } set { object.set("min", newValue) } }
    public var max: Int64 { get { object.value("max", or: nil) } set { object.set("max", newValue) } }
    public var awake: Int64 { get { object.value("awake", or: nil) } set { object.set("awake", newValue) } }
    /// Tasks in its queue
    public var waiting: Int64 { get { object.value("waiting", or: nil) } set { object.set("waiting", newValue) } }
    public var running: Int64 { get { object.value("running", or: nil) } set { object.set("running", newValue) } }
  }
  public struct SwarmMessage: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: Int64, time: Timestamp, from: String, to: String, text: String, unread: [String], signed: String, signature: String) {
      object = [:]
      object.add("id", id)
      object.add("time", time)
      object.add("from", from)
      object.add("to", to)
      object.add("text", text)
      object.add("unread", unread)
      object.add("signed", signed)
      object.add("signature", signature)
    }
    public enum Field: String, CaseIterable, Sendable { case id, time, from, to, text, unread, signed, signature }
    public var id: Int64 { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    public var from: String { get { object.value("from", or: nil) } set { object.set("from", newValue) } }
    /// An agent, or all
    public var to: String { get { object.value("to", or: nil) } set { object.set("to", newValue) } }
    public var text: String { get { object.value("text", or: nil) } set { object.set("text", newValue) } }
    /// Recipients that have yet to get it
    public var unread: [String] { get { object.value("unread", or: nil) } set { object.set("unread", newValue) } }
    /// The JSON that the sender signed
    public var signed: String { get { object.value("signed", or: nil) } set { object.set("signed", newValue) } }
    /// Ed25519 in hex, over `aether message`, a line feed and signed
    public var signature: String { get { object.value("signature", or: nil) } set { object.set("signature", newValue) } }
  }
  public struct SwarmList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [JSON], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height, stale }
    public var items: [JSON] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
  public struct Initiative: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: Int64, title: String, phase: String, proposer: String, member: String, createdAt: Timestamp, deadline: Timestamp? = nil, closedAt: Timestamp? = nil, message: String, tally: V1.Initiative.Tally? = nil, proposal: String, difference: String? = nil, swarm: String, height: Int64, stale: Bool? = nil, deposit: V1.Initiative.Deposit? = nil, validators: [String], attestationsNeeded: Int64, attestations: [V1.Ballot], electorate: [V1.SwarmVoter], voting: V1.SwarmVoting? = nil, votes: [V1.Ballot], tasks: [V1.SwarmTask]) {
      object = [:]
      object.add("id", id)
      object.add("title", title)
      object.add("phase", phase)
      object.add("proposer", proposer)
      object.add("member", member)
      object.add("createdAt", createdAt)
      object.add("deadline", deadline)
      object.add("closedAt", closedAt)
      object.add("message", message)
      object.add("tally", tally)
      object.add("proposal", proposal)
      object.add("difference", difference)
      object.add("swarm", swarm)
      object.add("height", height)
      object.add("stale", stale)
      object.add("deposit", deposit)
      object.add("validators", validators)
      object.add("attestationsNeeded", attestationsNeeded)
      object.add("attestations", attestations)
      object.add("electorate", electorate)
      object.add("voting", voting)
      object.add("votes", votes)
      object.add("tasks", tasks)
    }
    public enum Field: String, CaseIterable, Sendable { case id, title, phase, proposer, member, createdAt, deadline, closedAt, message, tally, proposal, difference, swarm, height, stale, deposit, validators, attestationsNeeded, attestations, electorate, voting, votes, tasks }
    public var id: Int64 { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var title: String { get { object.value("title", or: nil) } set { object.set("title", newValue) } }
    public var phase: String { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
    public var proposer: String { get { object.value("proposer", or: nil) } set { object.set("proposer", newValue) } }
    public var member: String { get { object.value("member", or: nil) } set { object.set("member", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var deadline: Timestamp? { get { object.value("deadline") } set { object.set("deadline", newValue) } }
    public var closedAt: Timestamp? { get { object.value("closedAt") } set { object.set("closedAt", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    public var tally: V1.Initiative.Tally? { get { object.value("tally") } set { object.set("tally", newValue) } }
    /// JSON; ballots are signed over these bytes
    public var proposal: String { get { object.value("proposal", or: nil) } set { object.set("proposal", newValue) } }
    /// What its tasks change, as the proposer's node saw it
    public var difference: String? { get { object.value("difference") } set { object.set("difference", newValue) } }
    public var swarm: String { get { object.value("swarm", or: nil) } set { object.set("swarm", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
    public var deposit: V1.Initiative.Deposit? { get { object.value("deposit") } set { object.set("deposit", newValue) } }
    public var validators: [String] { get { object.value("validators", or: nil) } set { object.set("validators", newValue) } }
    public var attestationsNeeded: Int64 { get { object.value("attestationsNeeded", or: nil) } set { object.set("attestationsNeeded", newValue) } }
    public var attestations: [V1.Ballot] { get { object.value("attestations", or: nil) } set { object.set("attestations", newValue) } }
    public var electorate: [V1.SwarmVoter] { get { object.value("electorate", or: nil) } set { object.set("electorate", newValue) } }
    public var voting: V1.SwarmVoting? { get { object.value("voting") } set { object.set("voting", newValue) } }
    public var votes: [V1.Ballot] { get { object.value("votes", or: nil) } set { object.set("votes", newValue) } }
    public var tasks: [V1.SwarmTask] { get { object.value("tasks", or: nil) } set { object.set("tasks", newValue) } }
    public struct Tally: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(heads: V1.VoteCount, stake: V1.VoteCount) {
        object = [:]
        object.add("heads", heads)
        object.add("stake", stake)
      }
      public enum Field: String, CaseIterable, Sendable { case heads, stake }
      public var heads: V1.VoteCount { get { object.value("heads", or: nil) } set { object.set("heads", newValue) } }
      public var stake: V1.VoteCount { get { object.value("stake", or: nil) } set { object.set("stake", newValue) } }
    }
    public struct Deposit: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(voter: String, amount: Int64) {
        object = [:]
        object.add("voter", voter)
        object.add("amount", amount)
      }
      public enum Field: String, CaseIterable, Sendable { case voter, amount }
      public var voter: String { get { object.value("voter", or: nil) } set { object.set("voter", newValue) } }
      public var amount: Int64 { get { object.value("amount", or: nil) } set { object.set("amount", newValue) } }
    }
  }
  public struct Ballot: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(text: String, signature: String) {
      object = [:]
      object.add("text", text)
      object.add("signature", signature)
    }
    public enum Field: String, CaseIterable, Sendable { case text, signature }
    /// JSON with subject, role, name, choice, number, and optionally reason, feasibility, impact
    public var text: String { get { object.value("text", or: nil) } set { object.set("text", newValue) } }
    /// Ed25519 in hex, over `aether ballot`, a line feed and the text
    public var signature: String { get { object.value("signature", or: nil) } set { object.set("signature", newValue) } }
  }
  public struct Receipt: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(format: String, fingerprint: String, initiative: JSON, proposal: String, certificate: String) {
      object = [:]
      object.add("format", format)
      object.add("fingerprint", fingerprint)
      object.add("initiative", initiative)
      object.add("proposal", proposal)
      object.add("certificate", certificate)
    }
    public enum Field: String, CaseIterable, Sendable { case format, fingerprint, initiative, proposal, certificate }
    public var format: String { get { object.value("format", or: nil) } set { object.set("format", newValue) } }
    public var fingerprint: String { get { object.value("fingerprint", or: nil) } set { object.set("fingerprint", newValue) } }
    public var initiative: JSON { get { object.value("initiative", or: nil) } set { object.set("initiative", newValue) } }
    public var proposal: String { get { object.value("proposal", or: nil) } set { object.set("proposal", newValue) } }
    /// Base64; the other fields only repeat what it proves
    public var certificate: String { get { object.value("certificate", or: nil) } set { object.set("certificate", newValue) } }
  }
  public struct SwarmMember: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, id: String, key: String, formerKey: String? = nil, address: String, stake: Int64, capacity: Int64, invited: Bool? = nil, awaitsKey: Bool? = nil, free: V1.SwarmMember.Free? = nil, local: Bool, mode: String, weight: Int64, height: Int64? = nil, lag: Int64? = nil, offences: Int64, problem: String? = nil) {
      object = [:]
      object.add("name", name)
      object.add("id", id)
      object.add("key", key)
      object.add("formerKey", formerKey)
      object.add("address", address)
      object.add("stake", stake)
      object.add("capacity", capacity)
      object.add("invited", invited)
      object.add("awaitsKey", awaitsKey)
      object.add("free", free)
      object.add("local", local)
      object.add("mode", mode)
      object.add("weight", weight)
      object.add("height", height)
      object.add("lag", lag)
      object.add("offences", offences)
      object.add("problem", problem)
    }
    public enum Field: String, CaseIterable, Sendable { case name, id, key, formerKey, address, stake, capacity, invited, awaitsKey, free, local, mode, weight, height, lag, offences, problem }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
    public var formerKey: String? { get { object.value("formerKey") } set { object.set("formerKey", newValue) } }
    public var address: String { get { object.value("address", or: nil) } set { object.set("address", newValue) } }
    public var stake: Int64 { get { object.value("stake", or: nil) } set { object.set("stake", newValue) } }
    public var capacity: Int64 { get { object.value("capacity", or: nil) } set { object.set("capacity", newValue) } }
    public var invited: Bool? { get { object.value("invited") } set { object.set("invited", newValue) } }
    public var awaitsKey: Bool? { get { object.value("awaitsKey") } set { object.set("awaitsKey", newValue) } }
    /// Bytes and thousandths of a core on its node, reported while tasks wait
    public var free: V1.SwarmMember.Free? { get { object.value("free") } set { object.set("free", newValue) } }
    /// Whether it runs on this node
    public var local: Bool { get { object.value("local", or: nil) } set { object.set("local", newValue) } }
    public var mode: String { get { object.value("mode", or: nil) } set { object.set("mode", newValue) } }
    /// The member's stake in the current epoch; 0 until it has joined
    public var weight: Int64 { get { object.value("weight", or: nil) } set { object.set("weight", newValue) } }
    public var height: Int64? { get { object.value("height") } set { object.set("height", newValue) } }
    public var lag: Int64? { get { object.value("lag") } set { object.set("lag", newValue) } }
    public var offences: Int64 { get { object.value("offences", or: nil) } set { object.set("offences", newValue) } }
    public var problem: String? { get { object.value("problem") } set { object.set("problem", newValue) } }
    public struct Free: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(memory: Int64, cpu: Int64, time: Timestamp) {
        object = [:]
        object.add("memory", memory)
        object.add("cpu", cpu)
        object.add("time", time)
      }
      public enum Field: String, CaseIterable, Sendable { case memory, cpu, time }
      public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
      public var cpu: Int64 { get { object.value("cpu", or: nil) } set { object.set("cpu", newValue) } }
      public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    }
  }
  public struct SwarmVoter: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, key: String, stake: Int64, account: String? = nil, agent: Bool? = nil, number: Int64? = nil) {
      object = [:]
      object.add("name", name)
      object.add("key", key)
      object.add("stake", stake)
      object.add("account", account)
      object.add("agent", agent)
      object.add("number", number)
    }
    public enum Field: String, CaseIterable, Sendable { case name, key, stake, account, agent, number }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
    public var stake: Int64 { get { object.value("stake", or: nil) } set { object.set("stake", newValue) } }
    public var account: String? { get { object.value("account") } set { object.set("account", newValue) } }
    public var agent: Bool? { get { object.value("agent") } set { object.set("agent", newValue) } }
    /// Number of the last proposal that this voter signed
    public var number: Int64? { get { object.value("number") } set { object.set("number", newValue) } }
  }
  public struct SwarmValidator: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, key: String? = nil, automaton: String? = nil, app: String? = nil, agent: String? = nil, member: String? = nil, instructions: String? = nil) {
      object = [:]
      object.add("name", name)
      object.add("key", key)
      object.add("automaton", automaton)
      object.add("app", app)
      object.add("agent", agent)
      object.add("member", member)
      object.add("instructions", instructions)
    }
    public enum Field: String, CaseIterable, Sendable { case name, key, automaton, app, agent, member, instructions }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
    public var automaton: String? { get { object.value("automaton") } set { object.set("automaton", newValue) } }
    public var app: String? { get { object.value("app") } set { object.set("app", newValue) } }
    public var agent: String? { get { object.value("agent") } set { object.set("agent", newValue) } }
    public var member: String? { get { object.value("member") } set { object.set("member", newValue) } }
    public var instructions: String? { get { object.value("instructions") } set { object.set("instructions", newValue) } }
  }
  public struct SwarmConviction: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(member: String, offence: String, epoch: Int64, view: Int64, slot: Int64, burned: Int64, time: Timestamp, proof: String? = nil) {
      object = [:]
      object.add("member", member)
      object.add("offence", offence)
      object.add("epoch", epoch)
      object.add("view", view)
      object.add("slot", slot)
      object.add("burned", burned)
      object.add("time", time)
      object.add("proof", proof)
    }
    public enum Field: String, CaseIterable, Sendable { case member, offence, epoch, view, slot, burned, time, proof }
    public var member: String { get { object.value("member", or: nil) } set { object.set("member", newValue) } }
    public var offence: String { get { object.value("offence", or: nil) } set { object.set("offence", newValue) } }
    public var epoch: Int64 { get { object.value("epoch", or: nil) } set { object.set("epoch", newValue) } }
    public var view: Int64 { get { object.value("view", or: nil) } set { object.set("view", newValue) } }
    public var slot: Int64 { get { object.value("slot", or: nil) } set { object.set("slot", newValue) } }
    public var burned: Int64 { get { object.value("burned", or: nil) } set { object.set("burned", newValue) } }
    public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    public var proof: String? { get { object.value("proof") } set { object.set("proof", newValue) } }
  }
  public struct SwarmVoting: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(tally: String, threshold: TextOr<Double>, participation: TextOr<Double>, selfApproval: Bool? = nil, quadratic: Bool, mode: String, period: TextOr<Double>) {
      object = [:]
      object.add("tally", tally)
      object.add("threshold", threshold)
      object.add("participation", participation)
      object.add("selfApproval", selfApproval)
      object.add("quadratic", quadratic)
      object.add("mode", mode)
      object.add("period", period)
    }
    public enum Field: String, CaseIterable, Sendable { case tally, threshold, participation, selfApproval, quadratic, mode, period }
    public var tally: String { get { object.value("tally", or: nil) } set { object.set("tally", newValue) } }
    public var threshold: TextOr<Double> { get { object.value("threshold", or: nil) } set { object.set("threshold", newValue) } }
    public var participation: TextOr<Double> { get { object.value("participation", or: nil) } set { object.set("participation", newValue) } }
    public var selfApproval: Bool? { get { object.value("selfApproval") } set { object.set("selfApproval", newValue) } }
    public var quadratic: Bool { get { object.value("quadratic", or: nil) } set { object.set("quadratic", newValue) } }
    public var mode: String { get { object.value("mode", or: nil) } set { object.set("mode", newValue) } }
    public var period: TextOr<Double> { get { object.value("period", or: nil) } set { object.set("period", newValue) } }
  }
  public struct VoteCount: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(total: Int64, needed: Int64, approve: Int64, reject: Int64, abstain: Int64) {
      object = [:]
      object.add("total", total)
      object.add("needed", needed)
      object.add("approve", approve)
      object.add("reject", reject)
      object.add("abstain", abstain)
    }
    public enum Field: String, CaseIterable, Sendable { case total, needed, approve, reject, abstain }
    public var total: Int64 { get { object.value("total", or: nil) } set { object.set("total", newValue) } }
    public var needed: Int64 { get { object.value("needed", or: nil) } set { object.set("needed", newValue) } }
    public var approve: Int64 { get { object.value("approve", or: nil) } set { object.set("approve", newValue) } }
    public var reject: Int64 { get { object.value("reject", or: nil) } set { object.set("reject", newValue) } }
    public var abstain: Int64 { get { object.value("abstain", or: nil) } set { object.set("abstain", newValue) } }
  }
  public struct InitiativeSummary: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: Int64, title: String, phase: String, proposer: String, member: String, createdAt: Timestamp, deadline: Timestamp? = nil, closedAt: Timestamp? = nil, message: String, tally: V1.InitiativeSummary.Tally? = nil) {
      object = [:]
      object.add("id", id)
      object.add("title", title)
      object.add("phase", phase)
      object.add("proposer", proposer)
      object.add("member", member)
      object.add("createdAt", createdAt)
      object.add("deadline", deadline)
      object.add("closedAt", closedAt)
      object.add("message", message)
      object.add("tally", tally)
    }
    public enum Field: String, CaseIterable, Sendable { case id, title, phase, proposer, member, createdAt, deadline, closedAt, message, tally }
    public var id: Int64 { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var title: String { get { object.value("title", or: nil) } set { object.set("title", newValue) } }
    public var phase: String { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
    public var proposer: String { get { object.value("proposer", or: nil) } set { object.set("proposer", newValue) } }
    public var member: String { get { object.value("member", or: nil) } set { object.set("member", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var deadline: Timestamp? { get { object.value("deadline") } set { object.set("deadline", newValue) } }
    public var closedAt: Timestamp? { get { object.value("closedAt") } set { object.set("closedAt", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    public var tally: V1.InitiativeSummary.Tally? { get { object.value("tally") } set { object.set("tally", newValue) } }
    public typealias Tally = V1.Initiative.Tally
  }
  public struct SwarmTask: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, state: String, until: Timestamp? = nil, limit: Timestamp? = nil, compensation: Bool, members: [String], agents: [String]? = nil, message: String, initiative: Int64? = nil) {
      object = [:]
      object.add("name", name)
      object.add("state", state)
      object.add("until", until)
      object.add("limit", limit)
      object.add("compensation", compensation)
      object.add("members", members)
      object.add("agents", agents)
      object.add("message", message)
      object.add("initiative", initiative)
    }
    public enum Field: String, CaseIterable, Sendable { case name, state, until, limit, compensation, members, agents, message, initiative }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    public var until: Timestamp? { get { object.value("until") } set { object.set("until", newValue) } }
    public var limit: Timestamp? { get { object.value("limit") } set { object.set("limit", newValue) } }
    public var compensation: Bool { get { object.value("compensation", or: nil) } set { object.set("compensation", newValue) } }
    /// The member that ran each attempt
    public var members: [String] { get { object.value("members", or: nil) } set { object.set("members", newValue) } }
    /// The agent that ran each attempt
    public var agents: [String] { get { object.value("agents", or: nil) } set { object.set("agents", newValue) } }
    public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
    /// The task's initiative; only in the list of all tasks
    public var initiative: Int64? { get { object.value("initiative") } set { object.set("initiative", newValue) } }
  }
  public struct SwarmEvent: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(number: Int64, height: Int64, time: Timestamp, kind: String, initiative: Int64? = nil, text: String) {
      object = [:]
      object.add("number", number)
      object.add("height", height)
      object.add("time", time)
      object.add("kind", kind)
      object.add("initiative", initiative)
      object.add("text", text)
    }
    public enum Field: String, CaseIterable, Sendable { case number, height, time, kind, initiative, text }
    public var number: Int64 { get { object.value("number", or: nil) } set { object.set("number", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    public var time: Timestamp { get { object.value("time", or: nil) } set { object.set("time", newValue) } }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var initiative: Int64? { get { object.value("initiative") } set { object.set("initiative", newValue) } }
    public var text: String { get { object.value("text", or: nil) } set { object.set("text", newValue) } }
  }
  public struct SwarmDiscovery: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(title: String, url: String, description: String? = nil, category: String, score: Int64, source: String, member: String? = nil, createdAt: Timestamp, initiative: Int64? = nil) {
      object = [:]
      object.add("title", title)
      object.add("url", url)
      object.add("description", description)
      object.add("category", category)
      object.add("score", score)
      object.add("source", source)
      object.add("member", member)
      object.add("createdAt", createdAt)
      object.add("initiative", initiative)
    }
    public enum Field: String, CaseIterable, Sendable { case title, url, description, category, score, source, member, createdAt, initiative }
    public var title: String { get { object.value("title", or: nil) } set { object.set("title", newValue) } }
    public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
    public var description: String? { get { object.value("description") } set { object.set("description", newValue) } }
    public var category: String { get { object.value("category", or: nil) } set { object.set("category", newValue) } }
    public var score: Int64 { get { object.value("score", or: nil) } set { object.set("score", newValue) } }
    public var source: String { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
    public var member: String? { get { object.value("member") } set { object.set("member", newValue) } }
    public var createdAt: Timestamp { get { object.value("createdAt", or: nil) } set { object.set("createdAt", newValue) } }
    public var initiative: Int64? { get { object.value("initiative") } set { object.set("initiative", newValue) } }
  }
  public struct ListInitiativesAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.InitiativeSummary], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height, stale }
    public var items: [V1.InitiativeSummary] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
  public struct ListTasksAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.SwarmTask], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height, stale }
    public var items: [V1.SwarmTask] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
  public struct SwarmAuditAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.SwarmEvent], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height, stale }
    public var items: [V1.SwarmEvent] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
  public struct ListSwarmMessagesAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.SwarmMessage], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height, stale }
    public var items: [V1.SwarmMessage] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
  public struct ListDiscoveriesAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.SwarmDiscovery], height: Int64, stale: Bool? = nil) {
      object = [:]
      object.add("items", items)
      object.add("height", height)
      object.add("stale", stale)
    }
    public enum Field: String, CaseIterable, Sendable { case items, height, stale }
    public var items: [V1.SwarmDiscovery] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
    public var height: Int64 { get { object.value("height", or: nil) } set { object.set("height", newValue) } }
    /// As in SwarmState
    public var stale: Bool? { get { object.value("stale") } set { object.set("stale", newValue) } }
  }
}
