// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Swarm: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Swarm","title":"Swarm","description":"A group that votes on initiatives, with Byzantine fault tolerant consensus among its members. The spec is the initial configuration: afterwards only initiatives can change it, except for sources and stopped.","type":"object","additionalProperties":false,"properties":{"stopped":{"description":"Stops the members on this node. They keep their keys and logs.","type":"boolean"},"members":{"description":"The initial members. They run on this node, except for those with an invitation.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the member.","type":"string","format":"resource-name","maxLength":63},"stake":{"description":"The member's weight in consensus.","type":"integer","minimum":1,"maximum":1000000000000,"default":1000},"capacity":{"description":"Number of tasks that the member runs at a time.","type":"integer","minimum":0,"maximum":1000,"default":4},"listen":{"description":"ADDRESS:PORT; default: a free port of 127.0.0.1.","type":"string","maxLength":253},"address":{"description":"HOST:PORT at which other members reach it; default: listen.","type":"string","maxLength":253},"invitation":{"description":"Set by aether swarm create for a member with an address and no listen, which joins from another node: the public key of its token.","type":"string","maxLength":64}}}},"voters":{"description":"The voters who decide on initiatives.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["name","key"],"properties":{"name":{"description":"The voter's name.","type":"string","format":"resource-name","maxLength":63},"account":{"description":"The account with which this voter proposes, for voting.selfApproval. Default: the voter's name.","type":"string","minLength":1,"maxLength":255},"stake":{"description":"The weight of the vote.","type":"integer","minimum":1,"maximum":1000000000000,"default":1000},"key":{"description":"Ed25519 public key in hex, as printed by aether swarm key.","type":"string","maxLength":64}}}},"validators":{"description":"The validators who check feasibility and impact before the vote.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the validator.","type":"string","format":"resource-name","maxLength":63},"key":{"description":"Ed25519 public key in hex, as printed by aether swarm key.","type":"string","maxLength":64},"automaton":{"description":"An automaton that validates instead of a person.","type":"string","maxLength":253,"x-refers-to":"Automaton"},"app":{"description":"An app that validates instead of a person.","type":"string","maxLength":253,"x-refers-to":"App"},"agent":{"description":"An agent that validates instead of a person.","type":"string","maxLength":253,"x-refers-to":"Agent"},"instructions":{"description":"Instructions that tell the agent what to check.","type":"string","maxLength":4096},"member":{"description":"The member on whose node the automaton, app or agent runs; default: the first.","type":"string","format":"resource-name","maxLength":63}}}},"agents":{"description":"AI agents that take part. The swarm creates and guards them.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Its name in the swarm. The Agent resource is called SWARM-NAME.","type":"string","format":"resource-name","maxLength":32},"roles":{"description":"What it does. Each role brings its tools.","type":"array","minItems":1,"maxItems":5,"items":{"type":"string","enum":["scout","proposer","validator","voter","executor"]}},"instructions":{"description":"Added to each request that the swarm makes of it.","type":"string","maxLength":8192},"template":{"description":"The spec of an Agent. Every member can read it.","type":"object","additionalProperties":true},"member":{"description":"The member whose node runs it and holds its key. Default: voters and validators are spread over the members, a pool goes where there is room, and others run on the first.","type":"string","format":"resource-name","maxLength":63},"stake":{"description":"For a voter: the weight of its vote. Default: 1000.","type":"integer","minimum":1,"maximum":1000000000000},"every":{"description":"For a scout: how often it is asked to search. Default: 1h.","type":["string","number"],"format":"duration"},"turnsPerHour":{"description":"The most prompts that it gets in an hour, apart from approved tasks. Default: 120.","type":"integer","minimum":1,"maximum":10000},"scale":{"description":"For executors: makes this a pool of agents NAME-1, NAME-2 and so on, which follows the queue of tasks.","type":"object","additionalProperties":false,"required":["max"],"properties":{"min":{"description":"Agents that are always awake. Default: 0.","type":"integer","minimum":0,"maximum":64},"max":{"description":"The most that are awake at a time.","type":"integer","minimum":1,"maximum":64},"tasksPerAgent":{"description":"One agent is awake for this many unfinished tasks. Default: 4.","type":"integer","minimum":1,"maximum":1000},"idle":{"description":"How long an agent that is not needed stays awake. Default: 1m.","type":["string","number"],"format":"duration"}}}}}},"validation":{"description":"Validation rules. Without validators, initiatives go straight to the vote.","type":"object","additionalProperties":false,"properties":{"assigned":{"description":"Number of validators per initiative, if that many exist.","type":"integer","minimum":1,"maximum":16,"default":3},"needed":{"description":"Number of assigned validators that must approve.","type":"integer","minimum":1,"maximum":16,"default":2},"period":{"description":"Time that validators have to respond.","type":["string","number"],"format":"duration","default":"24h"}},"default":{}},"voting":{"description":"How votes are counted.","type":"object","additionalProperties":false,"properties":{"tally":{"description":"pbft counts voters, stake_weighted counts stake, and hybrid requires both.","type":"string","enum":["pbft","stake_weighted","hybrid"],"default":"hybrid"},"threshold":{"description":"The share that must approve, such as 0.7. Default: 2/3.","oneOf":[{"type":"number","minimum":0,"maximum":1},{"type":"string","maxLength":19}]},"participation":{"description":"The share of the total stake that must vote for an approval to be valid.","oneOf":[{"type":"number","minimum":0,"maximum":1},{"type":"string","maxLength":19}],"default":0.5},"selfApproval":{"description":"Whether voters and validators may approve what they have proposed. Default: true.","type":"boolean"},"quadratic":{"description":"Weights each vote by the square root of its stake.","type":"boolean","default":false},"mode":{"description":"legacy counts as Aether Swarm does: repeated votes count again, and the threshold is rounded.","type":"string","enum":["exact","legacy"],"default":"exact"},"period":{"description":"Time that voters have to vote.","type":["string","number"],"format":"duration","default":"24h"}},"default":{}},"execution":{"description":"How tasks are run.","type":"object","additionalProperties":false,"properties":{"lease":{"description":"How long a member may be unresponsive before its task is reassigned.","type":["string","number"],"format":"duration","default":"30s"},"attempts":{"description":"Maximum number of attempts per task.","type":"integer","minimum":1,"maximum":10,"default":3}},"default":{}},"stake":{"description":"Deposits and penalties.","type":"object","additionalProperties":false,"properties":{"deposit":{"description":"Locked from the proposer's stake while an initiative is open, and lost if validators reject it.","type":"integer","minimum":0,"maximum":1000000000000,"default":0},"penalty":{"description":"Percentage of its stake that a member loses for proven misbehavior.","type":"integer","minimum":0,"maximum":100,"default":50},"allowDominant":{"description":"Allows a member to hold a third of the stake or more, which makes the swarm depend on it.","type":"boolean","default":false}},"default":{}},"network":{"description":"Selects the timeouts: a primary is suspected after 0.5 s with lan, or 4 s with wan.","type":"string","enum":["lan","wan"],"default":"lan"},"sources":{"description":"JSON feeds that this node polls for public goods to propose.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name","url"],"properties":{"name":{"description":"Name of the source.","type":"string","format":"resource-name","maxLength":63},"url":{"description":"An http or https URL.","type":"string","maxLength":2048},"category":{"description":"Category for all of its discoveries; default: chosen by keywords.","type":"string","maxLength":63},"every":{"description":"Polling interval.","type":["string","number"],"format":"duration","default":"1h"},"proposeFrom":{"description":"Discoveries with at least this score become initiatives.","type":"integer","minimum":0,"maximum":100}}}},"joined":{"description":"Set by aether swarm join: the fingerprint of a swarm that was created elsewhere.","type":"string","maxLength":64}}}"##)
    /// A group that votes on initiatives, with Byzantine fault tolerant consensus among its members. The spec is the initial configuration: afterwards only initiatives can change it, except for sources and stopped.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(stopped: Bool? = nil, members: [V1.Swarm.Spec.Member]? = nil, voters: [V1.Swarm.Spec.Voter]? = nil, validators: [V1.Swarm.Spec.Validator]? = nil, agents: [V1.Swarm.Spec.Agent]? = nil, validation: V1.Swarm.Spec.Validation? = nil, voting: V1.Swarm.Spec.Voting? = nil, execution: V1.Swarm.Spec.Execution? = nil, stake: V1.Swarm.Spec.Stake? = nil, network: V1.Swarm.Spec.Network? = nil, sources: [V1.Swarm.Spec.Source]? = nil, joined: String? = nil) {
        object = [:]
        object.add("stopped", stopped)
        object.add("members", members)
        object.add("voters", voters)
        object.add("validators", validators)
        object.add("agents", agents)
        object.add("validation", validation)
        object.add("voting", voting)
        object.add("execution", execution)
        object.add("stake", stake)
        object.add("network", network)
        object.add("sources", sources)
        object.add("joined", joined)
      }
      public enum Field: String, CaseIterable, Sendable { case stopped, members, voters, validators, agents, validation, voting, execution, stake, network, sources, joined }
      /// Stops the members on this node. They keep their keys and logs.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// The initial members. They run on this node, except for those with an invitation.
      public var members: [V1.Swarm.Spec.Member] { get { object.value("members", or: nil) } set { object.set("members", newValue) } }
      /// The voters who decide on initiatives.
      public var voters: [V1.Swarm.Spec.Voter] { get { object.value("voters", or: nil) } set { object.set("voters", newValue) } }
      /// The validators who check feasibility and impact before the vote.
      public var validators: [V1.Swarm.Spec.Validator] { get { object.value("validators", or: nil) } set { object.set("validators", newValue) } }
      /// AI agents that take part. The swarm creates and guards them.
      public var agents: [V1.Swarm.Spec.Agent] { get { object.value("agents", or: nil) } set { object.set("agents", newValue) } }
      /// Validation rules. Without validators, initiatives go straight to the vote.
      public var validation: V1.Swarm.Spec.Validation { get { object.value("validation", or: [:]) } set { object.set("validation", newValue) } }
      /// How votes are counted.
      public var voting: V1.Swarm.Spec.Voting { get { object.value("voting", or: [:]) } set { object.set("voting", newValue) } }
      /// How tasks are run.
      public var execution: V1.Swarm.Spec.Execution { get { object.value("execution", or: [:]) } set { object.set("execution", newValue) } }
      /// Deposits and penalties.
      public var stake: V1.Swarm.Spec.Stake { get { object.value("stake", or: [:]) } set { object.set("stake", newValue) } }
      /// Selects the timeouts: a primary is suspected after 0.5 s with lan, or 4 s with wan.
      public var network: V1.Swarm.Spec.Network { get { object.value("network", or: "lan") } set { object.set("network", newValue) } }
      /// JSON feeds that this node polls for public goods to propose.
      public var sources: [V1.Swarm.Spec.Source] { get { object.value("sources", or: nil) } set { object.set("sources", newValue) } }
      /// Set by aether swarm join: the fingerprint of a swarm that was created elsewhere.
      public var joined: String? { get { object.value("joined") } set { object.set("joined", newValue) } }
      public struct Member: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, stake: Int64? = nil, capacity: Int64? = nil, listen: String? = nil, address: String? = nil, invitation: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("stake", stake)
          object.add("capacity", capacity)
          object.add("listen", listen)
          object.add("address", address)
          object.add("invitation", invitation)
        }
        public enum Field: String, CaseIterable, Sendable { case name, stake, capacity, listen, address, invitation }
        /// Name of the member.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// The member's weight in consensus.
        public var stake: Int64 { get { object.value("stake", or: 1000) } set { object.set("stake", newValue) } }
        /// Number of tasks that the member runs at a time.
        public var capacity: Int64 { get { object.value("capacity", or: 4) } set { object.set("capacity", newValue) } }
        /// ADDRESS:PORT; default: a free port of 127.0.0.1.
        public var listen: String? { get { object.value("listen") } set { object.set("listen", newValue) } }
        /// HOST:PORT at which other members reach it; default: listen.
        public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
        /// Set by aether swarm create for a member with an address and no listen, which joins from another node: the public key of its token.
        public var invitation: String? { get { object.value("invitation") } set { object.set("invitation", newValue) } }
      }
      public struct Voter: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, account: String? = nil, stake: Int64? = nil, key: String) {
          object = [:]
          object.add("name", name)
          object.add("account", account)
          object.add("stake", stake)
          object.add("key", key)
        }
        public enum Field: String, CaseIterable, Sendable { case name, account, stake, key }
        /// The voter's name.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// The account with which this voter proposes, for voting.selfApproval. Default: the voter's name.
        public var account: String? { get { object.value("account") } set { object.set("account", newValue) } }
        /// The weight of the vote.
        public var stake: Int64 { get { object.value("stake", or: 1000) } set { object.set("stake", newValue) } }
        /// Ed25519 public key in hex, as printed by aether swarm key.
        public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
      }
      public struct Validator: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, key: String? = nil, automaton: String? = nil, app: String? = nil, agent: String? = nil, instructions: String? = nil, member: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("key", key)
          object.add("automaton", automaton)
          object.add("app", app)
          object.add("agent", agent)
          object.add("instructions", instructions)
          object.add("member", member)
        }
        public enum Field: String, CaseIterable, Sendable { case name, key, automaton, app, agent, instructions, member }
        /// Name of the validator.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Ed25519 public key in hex, as printed by aether swarm key.
        public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
        /// An automaton that validates instead of a person.
        public var automaton: String? { get { object.value("automaton") } set { object.set("automaton", newValue) } }
        /// An app that validates instead of a person.
        public var app: String? { get { object.value("app") } set { object.set("app", newValue) } }
        /// An agent that validates instead of a person.
        public var agent: String? { get { object.value("agent") } set { object.set("agent", newValue) } }
        /// Instructions that tell the agent what to check.
        public var instructions: String? { get { object.value("instructions") } set { object.set("instructions", newValue) } }
        /// The member on whose node the automaton, app or agent runs; default: the first.
        public var member: String? { get { object.value("member") } set { object.set("member", newValue) } }
      }
      public struct Agent: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, roles: [V1.Swarm.Spec.Agent.Role]? = nil, instructions: String? = nil, template: JSON? = nil, member: String? = nil, stake: Int64? = nil, every: JSON? = nil, turnsPerHour: Int64? = nil, scale: V1.Swarm.Spec.Agent.Scale? = nil) {
          object = [:]
          object.add("name", name)
          object.add("roles", roles)
          object.add("instructions", instructions)
          object.add("template", template)
          object.add("member", member)
          object.add("stake", stake)
          object.add("every", every)
          object.add("turnsPerHour", turnsPerHour)
          object.add("scale", scale)
        }
        public enum Field: String, CaseIterable, Sendable { case name, roles, instructions, template, member, stake, every, turnsPerHour, scale }
        /// Its name in the swarm. The Agent resource is called SWARM-NAME.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// What it does. Each role brings its tools.
        public var roles: [V1.Swarm.Spec.Agent.Role] { get { object.value("roles", or: nil) } set { object.set("roles", newValue) } }
        /// Added to each request that the swarm makes of it.
        public var instructions: String? { get { object.value("instructions") } set { object.set("instructions", newValue) } }
        /// The spec of an Agent. Every member can read it.
        public var template: JSON? { get { object.value("template") } set { object.set("template", newValue) } }
        /// The member whose node runs it and holds its key. Default: voters and validators are spread over the members, a pool goes where there is room, and others run on the first.
        public var member: String? { get { object.value("member") } set { object.set("member", newValue) } }
        /// For a voter: the weight of its vote. Default: 1000.
        public var stake: Int64? { get { object.value("stake") } set { object.set("stake", newValue) } }
        /// For a scout: how often it is asked to search. Default: 1h.
        public var every: Duration? { object.value("every") }
        /// The most prompts that it gets in an hour, apart from approved tasks. Default: 120.
        public var turnsPerHour: Int64? { get { object.value("turnsPerHour") } set { object.set("turnsPerHour", newValue) } }
        /// For executors: makes this a pool of agents NAME-1, NAME-2 and so on, which follows the queue of tasks.
        public var scale: V1.Swarm.Spec.Agent.Scale? { get { object.value("scale") } set { object.set("scale", newValue) } }
        public enum Role: String, StringEnum {
          case scout = "scout"
          case proposer = "proposer"
          case validator = "validator"
          case voter = "voter"
          case executor = "executor"
        }
        public struct Scale: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(min: Int64? = nil, max: Int64, tasksPerAgent: Int64? = nil, idle: JSON? = nil) {
            object = [:]
            object.add("min", min)
            object.add("max", max)
            object.add("tasksPerAgent", tasksPerAgent)
            object.add("idle", idle)
          }
          public enum Field: String, CaseIterable, Sendable { case min, max, tasksPerAgent, idle }
          /// Agents that are always awake. Default: 0.
          public var min: Int64? { get { object.value("min") } set { object.set("min", newValue) } }
          /// The most that are awake at a time.
          public var max: Int64 { get { object.value("max", or: nil) } set { object.set("max", newValue) } }
          /// One agent is awake for this many unfinished tasks. Default: 4.
          public var tasksPerAgent: Int64? { get { object.value("tasksPerAgent") } set { object.set("tasksPerAgent", newValue) } }
          /// How long an agent that is not needed stays awake. Default: 1m.
          public var idle: Duration? { object.value("idle") }
        }
      }
      public struct Validation: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(assigned: Int64? = nil, needed: Int64? = nil, period: JSON? = nil) {
          object = [:]
          object.add("assigned", assigned)
          object.add("needed", needed)
          object.add("period", period)
        }
        public enum Field: String, CaseIterable, Sendable { case assigned, needed, period }
        /// Number of validators per initiative, if that many exist.
        public var assigned: Int64 { get { object.value("assigned", or: 3) } set { object.set("assigned", newValue) } }
        /// Number of assigned validators that must approve.
        public var needed: Int64 { get { object.value("needed", or: 2) } set { object.set("needed", newValue) } }
        /// Time that validators have to respond.
        public var period: Duration { object.value("period", or: "24h") }
      }
      public struct Voting: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(tally: V1.Swarm.Spec.Voting.Tally? = nil, threshold: TextOr<Double>? = nil, participation: TextOr<Double>? = nil, selfApproval: Bool? = nil, quadratic: Bool? = nil, mode: V1.Swarm.Spec.Voting.Mode? = nil, period: JSON? = nil) {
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
        /// pbft counts voters, stake_weighted counts stake, and hybrid requires both.
        public var tally: V1.Swarm.Spec.Voting.Tally { get { object.value("tally", or: "hybrid") } set { object.set("tally", newValue) } }
        /// The share that must approve, such as 0.7. Default: 2/3.
        public var threshold: TextOr<Double>? { get { object.value("threshold") } set { object.set("threshold", newValue) } }
        /// The share of the total stake that must vote for an approval to be valid.
        public var participation: TextOr<Double> { get { object.value("participation", or: 0.5) } set { object.set("participation", newValue) } }
        /// Whether voters and validators may approve what they have proposed. Default: true.
        public var selfApproval: Bool? { get { object.value("selfApproval") } set { object.set("selfApproval", newValue) } }
        /// Weights each vote by the square root of its stake.
        public var quadratic: Bool { get { object.value("quadratic", or: false) } set { object.set("quadratic", newValue) } }
        /// legacy counts as Aether Swarm does: repeated votes count again, and the threshold is rounded.
        public var mode: V1.Swarm.Spec.Voting.Mode { get { object.value("mode", or: "exact") } set { object.set("mode", newValue) } }
        /// Time that voters have to vote.
        public var period: Duration { object.value("period", or: "24h") }
        public enum Tally: String, StringEnum {
          case pbft = "pbft"
          case stakeWeighted = "stake_weighted"
          case hybrid = "hybrid"
        }
        public enum Mode: String, StringEnum {
          case exact = "exact"
          case legacy = "legacy"
        }
      }
      public struct Execution: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(lease: JSON? = nil, attempts: Int64? = nil) {
          object = [:]
          object.add("lease", lease)
          object.add("attempts", attempts)
        }
        public enum Field: String, CaseIterable, Sendable { case lease, attempts }
        /// How long a member may be unresponsive before its task is reassigned.
        public var lease: Duration { object.value("lease", or: "30s") }
        /// Maximum number of attempts per task.
        public var attempts: Int64 { get { object.value("attempts", or: 3) } set { object.set("attempts", newValue) } }
      }
      public struct Stake: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(deposit: Int64? = nil, penalty: Int64? = nil, allowDominant: Bool? = nil) {
          object = [:]
          object.add("deposit", deposit)
          object.add("penalty", penalty)
          object.add("allowDominant", allowDominant)
        }
        public enum Field: String, CaseIterable, Sendable { case deposit, penalty, allowDominant }
        /// Locked from the proposer's stake while an initiative is open, and lost if validators reject it.
        public var deposit: Int64 { get { object.value("deposit", or: 0) } set { object.set("deposit", newValue) } }
        /// Percentage of its stake that a member loses for proven misbehavior.
        public var penalty: Int64 { get { object.value("penalty", or: 50) } set { object.set("penalty", newValue) } }
        /// Allows a member to hold a third of the stake or more, which makes the swarm depend on it.
        public var allowDominant: Bool { get { object.value("allowDominant", or: false) } set { object.set("allowDominant", newValue) } }
      }
      public enum Network: String, StringEnum {
        case lan = "lan"
        case wan = "wan"
      }
      public struct Source: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, url: String, category: String? = nil, every: JSON? = nil, proposeFrom: Int64? = nil) {
          object = [:]
          object.add("name", name)
          object.add("url", url)
          object.add("category", category)
          object.add("every", every)
          object.add("proposeFrom", proposeFrom)
        }
        public enum Field: String, CaseIterable, Sendable { case name, url, category, every, proposeFrom }
        /// Name of the source.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// An http or https URL.
        public var url: String { get { object.value("url", or: nil) } set { object.set("url", newValue) } }
        /// Category for all of its discoveries; default: chosen by keywords.
        public var category: String? { get { object.value("category") } set { object.set("category", newValue) } }
        /// Polling interval.
        public var every: Duration { object.value("every", or: "1h") }
        /// Discoveries with at least this score become initiatives.
        public var proposeFrom: Int64? { get { object.value("proposeFrom") } set { object.set("proposeFrom", newValue) } }
      }
    }
    public static let kind = "Swarm"
    /// Phases: Ready, Degraded (a member is missing), NoQuorum, Stopped, Failed
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Swarm.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, members: String? = nil, waiting: Int64? = nil, initiatives: [V1.InitiativeNotice]? = nil, override: V1.SwarmOverride? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("members", members)
        object.add("waiting", waiting)
        object.add("initiatives", initiatives)
        object.add("override", override)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, members, waiting, initiatives, override }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Swarm.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// Those that take part, of all, such as 3/4
      public var members: String? { get { object.value("members") } set { object.set("members", newValue) } }
      /// Initiatives that wait for people
      public var waiting: Int64? { get { object.value("waiting") } set { object.set("waiting", newValue) } }
      /// The oldest 50 that wait for people, and those that have just failed or expired
      public var initiatives: [V1.InitiativeNotice] { get { object.value("initiatives", or: nil) } set { object.set("initiatives", newValue) } }
      public var override: V1.SwarmOverride? { get { object.value("override") } set { object.set("override", newValue) } }
      public struct Usage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
          object.add("pressure", pressure)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
        /// Bytes
        public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        /// Thousandths of a core
        public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
        /// Percent of the last ten seconds in which some process waited for cpu, memory or io
        public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
      }
    }
  }
}
