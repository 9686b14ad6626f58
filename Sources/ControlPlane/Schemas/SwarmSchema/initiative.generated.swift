// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1.Initiative {
  public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Initiative","title":"Initiative","description":"A proposal that a swarm votes on.","type":"object","additionalProperties":false,"required":["title"],"properties":{"title":{"description":"A one-line title.","type":"string","maxLength":200,"minLength":1},"description":{"description":"Details for validators and voters.","type":"string","maxLength":16384},"category":{"description":"A category, such as climate.","type":"string","maxLength":63},"amount":{"description":"The cost, in the swarm's own unit.","type":"integer","minimum":0,"maximum":1000000000000},"data":{"description":"Anything else that validators and voters should see.","type":"object","additionalProperties":true},"tasks":{"description":"Tasks that run in parallel once the initiative is approved.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the task.","type":"string","format":"resource-name","maxLength":63},"apply":{"description":"Resources to create or update, together, on one member's node.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":true}},"delete":{"description":"Resources to delete on that node.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["kind","name"],"properties":{"kind":{"description":"Kind of the resource, such as Cell.","type":"string","maxLength":63},"name":{"description":"Name of the resource.","type":"string","maxLength":2048},"purge":{"description":"Erases its data instead of moving it to the trash.","type":"boolean"}}}},"prompt":{"description":"Work for an executor agent, instead of apply and delete.","type":"string","minLength":1,"maxLength":16384},"agent":{"description":"With prompt: the executor or pool. Default: the swarm's first.","type":"string","format":"resource-name","maxLength":32},"needs":{"description":"With apply: what must be free on the member's node.","type":"object","additionalProperties":false,"properties":{"memory":{"description":"Memory, such as 2Gi.","type":["string","integer"],"format":"bytes"},"cpu":{"description":"Cores, such as 500m.","type":["string","number"],"format":"cpu"}}},"expect":{"description":"Expected versions of resources by KIND/NAME: UID, UID/GENERATION, UID/GENERATION/HASH of the metadata, or none. The task fails if one differs.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":80}},"member":{"description":"Run the task only on this member.","type":"string","format":"resource-name","maxLength":63},"until":{"description":"When the task is done. stored: the node has accepted the change. ready: the resources are running. completed: its processes and apps have exited successfully.","type":"string","enum":["stored","ready","completed"],"default":"ready"},"timeout":{"description":"Timeout of each attempt.","type":["string","number"],"format":"duration","default":"10m"}}}},"onFailure":{"description":"Tasks that run if a task fails permanently.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the task.","type":"string","format":"resource-name","maxLength":63},"apply":{"description":"Resources to create or update, together, on one member's node.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":true}},"delete":{"description":"Resources to delete on that node.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["kind","name"],"properties":{"kind":{"description":"Kind of the resource, such as Cell.","type":"string","maxLength":63},"name":{"description":"Name of the resource.","type":"string","maxLength":2048},"purge":{"description":"Erases its data instead of moving it to the trash.","type":"boolean"}}}},"prompt":{"description":"Work for an executor agent, instead of apply and delete.","type":"string","minLength":1,"maxLength":16384},"agent":{"description":"With prompt: the executor or pool. Default: the swarm's first.","type":"string","format":"resource-name","maxLength":32},"needs":{"description":"With apply: what must be free on the member's node.","type":"object","additionalProperties":false,"properties":{"memory":{"description":"Memory, such as 2Gi.","type":["string","integer"],"format":"bytes"},"cpu":{"description":"Cores, such as 500m.","type":["string","number"],"format":"cpu"}}},"expect":{"description":"Expected versions of resources by KIND/NAME: UID, UID/GENERATION, UID/GENERATION/HASH of the metadata, or none. The task fails if one differs.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":80}},"member":{"description":"Run the task only on this member.","type":"string","format":"resource-name","maxLength":63},"until":{"description":"When the task is done. stored: the node has accepted the change. ready: the resources are running. completed: its processes and apps have exited successfully.","type":"string","enum":["stored","ready","completed"],"default":"ready"},"timeout":{"description":"Timeout of each attempt.","type":["string","number"],"format":"duration","default":"10m"}}}},"member":{"description":"A membership change.","type":"object","additionalProperties":false,"required":["name","action"],"properties":{"name":{"description":"Name of the member.","type":"string","format":"resource-name","maxLength":63},"action":{"description":"The change to make.","type":"string","enum":["add","remove","change","rotate"]},"stake":{"description":"For add and change: the member's stake.","type":"integer","minimum":1,"maximum":1000000000000},"capacity":{"description":"For add and change: the number of tasks that the member runs at a time.","type":"integer","minimum":0,"maximum":1000},"address":{"description":"For add and change: HOST:PORT.","type":"string","maxLength":253},"invitation":{"description":"For add: the public key of the join token.","type":"string","maxLength":64},"forced":{"description":"Allows a change that moves more than a third of the stake, or gives one member a third.","type":"boolean"}}},"voters":{"description":"Voters to add, change or remove.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the voter.","type":"string","format":"resource-name","maxLength":63},"account":{"description":"The account with which this voter proposes, for voting.selfApproval. Default: the voter's name.","type":"string","minLength":1,"maxLength":255},"stake":{"description":"Weight of the vote; 0 removes the voter.","type":"integer","minimum":0,"maximum":1000000000000},"key":{"description":"Ed25519 public key in hex, as printed by aether swarm key.","type":"string","maxLength":64}}}},"validators":{"description":"Validators to add or replace. An entry with only a name removes that validator.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the validator.","type":"string","format":"resource-name","maxLength":63},"key":{"description":"Ed25519 public key in hex, as printed by aether swarm key.","type":"string","maxLength":64},"automaton":{"description":"An automaton that validates instead of a person.","type":"string","maxLength":253},"app":{"description":"An app that validates instead of a person.","type":"string","maxLength":253},"agent":{"description":"An agent that validates instead of a person.","type":"string","maxLength":253},"instructions":{"description":"Instructions that tell the agent what to check.","type":"string","maxLength":4096},"member":{"description":"The member on whose node the automaton, app or agent runs; default: the first.","type":"string","format":"resource-name","maxLength":63}}}},"agents":{"description":"Agents to add or replace. An entry with only a name removes that agent.","type":"array","maxItems":32,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Its name in the swarm. The Agent resource is called SWARM-NAME.","type":"string","format":"resource-name","maxLength":32},"roles":{"description":"What it does. Each role brings its tools.","type":"array","minItems":1,"maxItems":5,"items":{"type":"string","enum":["scout","proposer","validator","voter","executor"]}},"instructions":{"description":"Added to each request that the swarm makes of it.","type":"string","maxLength":8192},"template":{"description":"The spec of an Agent. Every member can read it.","type":"object","additionalProperties":true},"member":{"description":"The member whose node runs it and holds its key. Default: voters and validators are spread over the members, a pool goes where there is room, and others run on the first.","type":"string","format":"resource-name","maxLength":63},"stake":{"description":"For a voter: the weight of its vote. Default: 1000.","type":"integer","minimum":1,"maximum":1000000000000},"every":{"description":"For a scout: how often it is asked to search. Default: 1h.","type":["string","number"],"format":"duration"},"turnsPerHour":{"description":"The most prompts that it gets in an hour, apart from approved tasks. Default: 120.","type":"integer","minimum":1,"maximum":10000},"scale":{"description":"For executors: makes this a pool of agents NAME-1, NAME-2 and so on, which follows the queue of tasks.","type":"object","additionalProperties":false,"required":["max"],"properties":{"min":{"description":"Agents that are always awake. Default: 0.","type":"integer","minimum":0,"maximum":64},"max":{"description":"The most that are awake at a time.","type":"integer","minimum":1,"maximum":64},"tasksPerAgent":{"description":"One agent is awake for this many unfinished tasks. Default: 4.","type":"integer","minimum":1,"maximum":1000},"idle":{"description":"How long an agent that is not needed stays awake. Default: 1m.","type":["string","number"],"format":"duration"}}}}}},"rules":{"description":"Fields of validation, voting, execution and stake to change, as in a Swarm.","type":"object","additionalProperties":true},"access":{"description":"Lets an account run commands inside a resource, and control it, for 15 minutes.","type":"object","additionalProperties":false,"required":["account","kind","name","member"],"properties":{"account":{"description":"The account that gets access.","type":"string","maxLength":255},"kind":{"description":"Kind of the resource, such as Cell.","type":"string","maxLength":63},"name":{"description":"Name of the resource.","type":"string","maxLength":2048},"uid":{"description":"UID of the resource, so that access does not extend to a later resource with the same name.","type":"string","maxLength":80},"member":{"description":"The member whose node has the resource.","type":"string","format":"resource-name","maxLength":63}}}}}"##)
  /// A proposal that a swarm votes on.
  public struct Spec: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(title: String, description: String? = nil, category: String? = nil, amount: Int64? = nil, data: JSON? = nil, tasks: [V1.Initiative.Spec.Task]? = nil, onFailure: [V1.Initiative.Spec.OnFailureItem]? = nil, member: V1.Initiative.Spec.Member? = nil, voters: [V1.Initiative.Spec.Voter]? = nil, validators: [V1.Initiative.Spec.Validator]? = nil, agents: [V1.Initiative.Spec.Agent]? = nil, rules: JSON? = nil, access: V1.Initiative.Spec.Access? = nil) {
      object = [:]
      object.add("title", title)
      object.add("description", description)
      object.add("category", category)
      object.add("amount", amount)
      object.add("data", data)
      object.add("tasks", tasks)
      object.add("onFailure", onFailure)
      object.add("member", member)
      object.add("voters", voters)
      object.add("validators", validators)
      object.add("agents", agents)
      object.add("rules", rules)
      object.add("access", access)
    }
    public enum Field: String, CaseIterable, Sendable { case title, description, category, amount, data, tasks, onFailure, member, voters, validators, agents, rules, access }
    /// A one-line title.
    public var title: String { get { object.value("title", or: nil) } set { object.set("title", newValue) } }
    /// Details for validators and voters.
    public var description: String? { get { object.value("description") } set { object.set("description", newValue) } }
    /// A category, such as climate.
    public var category: String? { get { object.value("category") } set { object.set("category", newValue) } }
    /// The cost, in the swarm's own unit.
    public var amount: Int64? { get { object.value("amount") } set { object.set("amount", newValue) } }
    /// Anything else that validators and voters should see.
    public var data: JSON? { get { object.value("data") } set { object.set("data", newValue) } }
    /// Tasks that run in parallel once the initiative is approved.
    public var tasks: [V1.Initiative.Spec.Task] { get { object.value("tasks", or: nil) } set { object.set("tasks", newValue) } }
    /// Tasks that run if a task fails permanently.
    public var onFailure: [V1.Initiative.Spec.OnFailureItem] { get { object.value("onFailure", or: nil) } set { object.set("onFailure", newValue) } }
    /// A membership change.
    public var member: V1.Initiative.Spec.Member? { get { object.value("member") } set { object.set("member", newValue) } }
    /// Voters to add, change or remove.
    public var voters: [V1.Initiative.Spec.Voter] { get { object.value("voters", or: nil) } set { object.set("voters", newValue) } }
    /// Validators to add or replace. An entry with only a name removes that validator.
    public var validators: [V1.Initiative.Spec.Validator] { get { object.value("validators", or: nil) } set { object.set("validators", newValue) } }
    /// Agents to add or replace. An entry with only a name removes that agent.
    public var agents: [V1.Initiative.Spec.Agent] { get { object.value("agents", or: nil) } set { object.set("agents", newValue) } }
    /// Fields of validation, voting, execution and stake to change, as in a Swarm.
    public var rules: JSON? { get { object.value("rules") } set { object.set("rules", newValue) } }
    /// Lets an account run commands inside a resource, and control it, for 15 minutes.
    public var access: V1.Initiative.Spec.Access? { get { object.value("access") } set { object.set("access", newValue) } }
    public struct Task: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, apply: [JSON]? = nil, delete: [V1.Initiative.Spec.Task.DeleteItem]? = nil, prompt: String? = nil, agent: String? = nil, needs: V1.Initiative.Spec.Task.Needs? = nil, expect: Members<String>? = nil, member: String? = nil, until: V1.Initiative.Spec.Task.Until? = nil, timeout: JSON? = nil) {
        object = [:]
        object.add("name", name)
        object.add("apply", apply)
        object.add("delete", delete)
        object.add("prompt", prompt)
        object.add("agent", agent)
        object.add("needs", needs)
        object.add("expect", expect)
        object.add("member", member)
        object.add("until", until)
        object.add("timeout", timeout)
      }
      public enum Field: String, CaseIterable, Sendable { case name, apply, delete, prompt, agent, needs, expect, member, until, timeout }
      /// Name of the task.
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// Resources to create or update, together, on one member's node.
      public var apply: [JSON] { get { object.value("apply", or: nil) } set { object.set("apply", newValue) } }
      /// Resources to delete on that node.
      public var delete: [V1.Initiative.Spec.Task.DeleteItem] { get { object.value("delete", or: nil) } set { object.set("delete", newValue) } }
      /// Work for an executor agent, instead of apply and delete.
      public var prompt: String? { get { object.value("prompt") } set { object.set("prompt", newValue) } }
      /// With prompt: the executor or pool. Default: the swarm's first.
      public var agent: String? { get { object.value("agent") } set { object.set("agent", newValue) } }
      /// With apply: what must be free on the member's node.
      public var needs: V1.Initiative.Spec.Task.Needs? { get { object.value("needs") } set { object.set("needs", newValue) } }
      /// Expected versions of resources by KIND/NAME: UID, UID/GENERATION, UID/GENERATION/HASH of the metadata, or none. The task fails if one differs.
      public var expect: Members<String> { get { object.value("expect", or: nil) } set { object.set("expect", newValue) } }
      /// Run the task only on this member.
      public var member: String? { get { object.value("member") } set { object.set("member", newValue) } }
      /// When the task is done. stored: the node has accepted the change. ready: the resources are running. completed: its processes and apps have exited successfully.
      public var until: V1.Initiative.Spec.Task.Until { get { object.value("until", or: "ready") } set { object.set("until", newValue) } }
      /// Timeout of each attempt.
      public var timeout: Duration { object.value("timeout", or: "10m") }
      public struct DeleteItem: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(kind: String, name: String, purge: Bool? = nil) {
          object = [:]
          object.add("kind", kind)
          object.add("name", name)
          object.add("purge", purge)
        }
        public enum Field: String, CaseIterable, Sendable { case kind, name, purge }
        /// Kind of the resource, such as Cell.
        public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
        /// Name of the resource.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Erases its data instead of moving it to the trash.
        public var purge: Bool? { get { object.value("purge") } set { object.set("purge", newValue) } }
      }
      public struct Needs: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: JSON? = nil, cpu: JSON? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu }
        /// Memory, such as 2Gi. In bytes.
        public var memory: Int64? { object.quantity("memory", .bytes) }
        /// Cores, such as 500m. In thousandths of a core.
        public var cpu: Int64? { object.quantity("cpu", .cpu) }
      }
      public enum Until: String, StringEnum {
        case stored = "stored"
        case ready = "ready"
        case completed = "completed"
      }
    }
    public typealias OnFailureItem = V1.Initiative.Spec.Task
    public struct Member: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, action: V1.Initiative.Spec.Member.Action, stake: Int64? = nil, capacity: Int64? = nil, address: String? = nil, invitation: String? = nil, forced: Bool? = nil) {
        object = [:]
        object.add("name", name)
        object.add("action", action)
        object.add("stake", stake)
        object.add("capacity", capacity)
        object.add("address", address)
        object.add("invitation", invitation)
        object.add("forced", forced)
      }
      public enum Field: String, CaseIterable, Sendable { case name, action, stake, capacity, address, invitation, forced }
      /// Name of the member.
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// The change to make.
      public var action: V1.Initiative.Spec.Member.Action { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
      /// For add and change: the member's stake.
      public var stake: Int64? { get { object.value("stake") } set { object.set("stake", newValue) } }
      /// For add and change: the number of tasks that the member runs at a time.
      public var capacity: Int64? { get { object.value("capacity") } set { object.set("capacity", newValue) } }
      /// For add and change: HOST:PORT.
      public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
      /// For add: the public key of the join token.
      public var invitation: String? { get { object.value("invitation") } set { object.set("invitation", newValue) } }
      /// Allows a change that moves more than a third of the stake, or gives one member a third.
      public var forced: Bool? { get { object.value("forced") } set { object.set("forced", newValue) } }
      public enum Action: String, StringEnum {
        case add = "add"
        case remove = "remove"
        case change = "change"
        case rotate = "rotate"
      }
    }
    public struct Voter: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, account: String? = nil, stake: Int64? = nil, key: String? = nil) {
        object = [:]
        object.add("name", name)
        object.add("account", account)
        object.add("stake", stake)
        object.add("key", key)
      }
      public enum Field: String, CaseIterable, Sendable { case name, account, stake, key }
      /// Name of the voter.
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// The account with which this voter proposes, for voting.selfApproval. Default: the voter's name.
      public var account: String? { get { object.value("account") } set { object.set("account", newValue) } }
      /// Weight of the vote; 0 removes the voter.
      public var stake: Int64? { get { object.value("stake") } set { object.set("stake", newValue) } }
      /// Ed25519 public key in hex, as printed by aether swarm key.
      public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
    }
    public typealias Validator = V1.Swarm.Spec.Validator
    public typealias Agent = V1.Swarm.Spec.Agent
    public struct Access: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(account: String, kind: String, name: String, uid: String? = nil, member: String) {
        object = [:]
        object.add("account", account)
        object.add("kind", kind)
        object.add("name", name)
        object.add("uid", uid)
        object.add("member", member)
      }
      public enum Field: String, CaseIterable, Sendable { case account, kind, name, uid, member }
      /// The account that gets access.
      public var account: String { get { object.value("account", or: nil) } set { object.set("account", newValue) } }
      /// Kind of the resource, such as Cell.
      public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
      /// Name of the resource.
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      /// UID of the resource, so that access does not extend to a later resource with the same name.
      public var uid: String? { get { object.value("uid") } set { object.set("uid", newValue) } }
      /// The member whose node has the resource.
      public var member: String { get { object.value("member", or: nil) } set { object.set("member", newValue) } }
    }
  }
}
