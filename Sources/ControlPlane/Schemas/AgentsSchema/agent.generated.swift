// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Agent {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Agent","title":"Agent","description":"A long-lived agent in a sandbox, asleep when it is idle.","type":"object","additionalProperties":false,"properties":{"isolation":{"description":"A machine keeps its processes in sleep and forks; a cell only its files. auto: a machine if the node can run one.","type":"string","enum":["auto","machine","cell"],"default":"auto"},"image":{"description":"Its root file system. Absent: BusyBox in a machine, the node's root, read-only, in a cell.","type":"string","minLength":1,"maxLength":512},"from":{"description":"What it is a fork of. That gives the fields that are not set; later such fields keep their values, so egress: [] empties that list.","type":"object","additionalProperties":false,"required":["agent"],"properties":{"agent":{"description":"Its name.","type":"string","minLength":1,"maxLength":63},"checkpoint":{"description":"Absent: the agent as it is.","type":"string","minLength":1,"maxLength":63}}},"memory":{"description":"128Mi to 8Gi. A change restarts it.","type":["string","integer"],"format":"bytes","default":"512Mi"},"cpu":{"description":"100m to 4. A change restarts it.","type":["string","number"],"format":"cpu","default":"500m"},"disk":{"description":"Room for what it writes: 256Mi to 100Gi.","type":["string","integer"],"format":"bytes","default":"10Gi"},"state":{"description":"Idleness sets it to hibernated, and any request to the agent sets that back.","type":"string","enum":["running","hibernated","stopped"],"default":"running"},"sleepAfter":{"description":"It hibernates when it has not been busy for this long; 0s: never.","type":["string","number"],"format":"duration","default":"30m"},"restartedAt":{"description":"Another value restarts it.","type":"string","maxLength":64},"model":{"description":"Absent: agents.model of the daemon's configuration, or else the scripted one.","type":"object","additionalProperties":false,"required":["provider"],"properties":{"provider":{"description":"The kind of API; openai is any with chat completions.","type":"string","enum":["scripted","openai","anthropic"]},"name":{"description":"As the provider calls the model.","type":"string","minLength":1,"maxLength":256},"url":{"description":"The base URL, as for the provider's SDK. Absent: the provider's own.","type":"string","maxLength":2048},"instructions":{"description":"The system prompt.","type":"string","minLength":1,"maxLength":262144},"maxTokens":{"description":"Of one answer. Absent: 8192 for anthropic, otherwise the provider's default.","type":"integer","minimum":1,"maximum":1000000},"context":{"description":"How much of the record's earlier turns the model is sent, up to 8Mi. Absent: 256Ki.","type":["string","integer"],"format":"bytes"},"options":{"description":"Further members of each request, such as temperature; null removes one.","type":"object","maxProperties":64},"private":{"description":"As in egress.","type":"boolean"},"secret":{"description":"The Secret with the API key, which the egress proxy adds.","type":"string","format":"resource-name"},"key":{"description":"As in egress.","type":"string","minLength":1,"maxLength":256},"header":{"description":"Absent: authorization, or x-api-key for anthropic.","type":"string","minLength":1,"maxLength":256}}},"tools":{"description":"What the model can have done.","type":"object","additionalProperties":false,"properties":{"enabled":{"description":"Absent: all of them.","type":"array","maxItems":16,"items":{"type":"string","enum":["fs.ls","fs.read","fs.write","fs.edit","search.code","workspace.snapshot","workspace.restore","cmd.run","http.request"]}},"commands":{"description":"The only programs that cmd.run starts, and without a shell.","type":"array","maxItems":256,"items":{"type":"string","minLength":1,"maxLength":4096}},"timeout":{"description":"Of one call: 1s to 24h. Absent: 60s.","type":["string","number"],"format":"duration"},"maxCalls":{"description":"In one turn. Absent: 100.","type":"integer","minimum":1,"maximum":1000},"automata":{"description":"Those of its owner whose state it may read and whose inputs it may set.","type":"array","maxItems":64,"items":{"type":"string","format":"resource-name"}},"apps":{"description":"Those of its owner to which it may send commands.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":63}},"servers":{"description":"MCP servers, whose tools it gets as NAME__TOOL. One with command or image runs in a cell of its own while the agent is awake.","type":"array","maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"A letter, then letters, digits and -, with single _ between them.","type":"string","minLength":1,"maxLength":32},"enabled":{"description":"The only tools that the agent gets, as the server calls them. Absent: all.","type":"array","maxItems":100,"items":{"type":"string","minLength":1,"maxLength":256}},"timeout":{"description":"Of its start, and of one call: 1s to 10m. Absent: tools.timeout, up to that.","type":["string","number"],"format":"duration"},"image":{"description":"Its root file system. Absent: the node's, read-only.","type":"string","minLength":1,"maxLength":512},"command":{"description":"A program that speaks MCP on standard input and output. Absent: the image's.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string"}},"environment":{"description":"Its variables. Keys belong into secrets.","type":"object","maxProperties":256,"additionalProperties":{"type":"string"}},"secrets":{"description":"Further variables, by name, whose values the agent does not get.","type":"object","maxProperties":64,"additionalProperties":{"type":"object","additionalProperties":false,"required":["secret"],"properties":{"secret":{"description":"The name of a Secret.","type":"string","format":"resource-name"},"key":{"description":"Which of its values. Absent: its only one.","type":"string","minLength":1,"maxLength":256}}}},"egress":{"description":"The hosts that it may reach, in the form of the agent's egress. Absent: none.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["host"],"properties":{"host":{"description":"As in egress.","type":"string","minLength":1,"maxLength":262},"private":{"description":"As in egress.","type":"boolean"},"secret":{"description":"As in egress.","type":"string","format":"resource-name"},"key":{"description":"As in egress.","type":"string","minLength":1,"maxLength":256},"header":{"description":"As in egress.","type":"string","minLength":1,"maxLength":256},"user":{"description":"As in egress.","type":"string","minLength":1,"maxLength":256},"prefix":{"description":"As in egress.","type":"string","maxLength":256}}}},"memory":{"description":"32Mi to 8Gi, with the files that it writes. Absent: 512Mi.","type":["string","integer"],"format":"bytes"},"cpu":{"description":"100m to 4. Absent: 500m.","type":["string","number"],"format":"cpu"},"url":{"description":"Instead of a program: the endpoint of a server with streamable HTTP.","type":"string","maxLength":2048},"headers":{"description":"For requests to url. Keys belong into secret.","type":"object","maxProperties":32,"additionalProperties":{"type":"string","maxLength":4096}},"private":{"description":"For url, as in egress.","type":"boolean"},"secret":{"description":"A Secret whose value the node adds to each request to url.","type":"string","format":"resource-name"},"key":{"description":"As in egress.","type":"string","minLength":1,"maxLength":256},"header":{"description":"As in egress.","type":"string","minLength":1,"maxLength":256},"prefix":{"description":"As in egress.","type":"string","maxLength":256}}}}}},"egress":{"description":"The hosts that it may reach with HTTP or TLS, besides that of its model.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["host"],"properties":{"host":{"description":"NAME, *.NAME, or * for every public host, for ports 80 and 443; or with :PORT.","type":"string","minLength":1,"maxLength":262},"private":{"description":"It may be the node, in a private network, or an address. Needs the right to the node's network.","type":"boolean"},"secret":{"description":"A Secret whose value the proxy adds to each request; only https works then.","type":"string","format":"resource-name"},"key":{"description":"Which of its values. Absent: its only one.","type":"string","minLength":1,"maxLength":256},"header":{"description":"Absent: authorization.","type":"string","minLength":1,"maxLength":256},"user":{"description":"The value is this user's password in Basic authentication, as git needs it.","type":"string","minLength":1,"maxLength":256},"prefix":{"description":"Text before the value. Absent: \"Basic \" with user, otherwise \"Bearer \" in authorization.","type":"string","maxLength":256}}}},"speaks":{"description":"A program answers instead of a model. text: one run for each prompt; json: lines of the stream protocol; acp: the Agent Client Protocol; websocket: Aura Swarm's runtime contract.","type":"string","enum":["text","json","acp","websocket"]},"permissions":{"description":"When a program that speaks acp requests a permission. allow: it gets it; ask: whoever chats decides. Absent: allow.","type":"string","enum":["allow","ask"]},"permissionTimeout":{"description":"With permissions: ask, a request that nobody answers in this time is rejected: 1s to 24h. Absent: 10m.","type":["string","number"],"format":"duration"},"command":{"description":"That program. Absent: the image's.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string"}},"environment":{"description":"Variables of its programs. Keys belong into egress.","type":"object","maxProperties":256,"additionalProperties":{"type":"string"}},"e2b":{"description":"It is a sandbox of E2B's API, which sets this. Without it, it stays as an ordinary agent.","type":"object","additionalProperties":false,"required":["template"],"properties":{"template":{"description":"What it was created from.","type":"string","minLength":1,"maxLength":512},"metadata":{"description":"The client's, for finding it.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":16384}},"timeout":{"description":"The seconds that it was created with. A request that wakes it gives it as many, and at least 300.","type":"integer","minimum":0,"maximum":2592000},"startedAt":{"description":"When it was last resumed.","type":"string","maxLength":64},"endsAt":{"description":"The end of its timeout, which holds only while it runs.","type":"string","maxLength":64},"onTimeout":{"description":"What it is afterwards. Absent: deleted.","type":"string","enum":["deleted","hibernated","stopped"]},"autoResume":{"description":"Requests of E2B's SDKs and to its ports wake it.","type":"boolean"},"internet":{"description":"allow_internet_access as the client gave it; spec.egress is what holds.","type":"boolean"},"network":{"description":"As the client gave it.","type":"object","additionalProperties":false,"properties":{"allowPublicTraffic":{"description":"Its ports need no token.","type":"boolean"},"maskRequestHost":{"description":"The Host that its servers see, in which ${PORT} is replaced.","type":"string","maxLength":262},"allowOut":{"description":"Only shown; spec.egress is what holds.","type":"array","maxItems":256,"items":{"type":"string","maxLength":262}},"denyOut":{"description":"Only shown.","type":"array","maxItems":256,"items":{"type":"string","maxLength":262}}}},"request":{"description":"Hashes of the Idempotency-Key and the request that created it.","type":"string","maxLength":128}}},"e2bTemplate":{"description":"It is a snapshot or a built template of E2B's API, of which sandboxes are forks.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Its name there.","type":"string","minLength":1,"maxLength":128}}},"displayName":{"description":"Its name in Aura Swarm's API. Absent: metadata.name.","type":"string","maxLength":64},"runtimeVersion":{"description":"The runtime_version that it was created with in Aura Swarm's API.","type":"string","maxLength":128}}}"##)
    /// A long-lived agent in a sandbox, asleep when it is idle.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(isolation: V1.Agent.Spec.Isolation? = nil, image: String? = nil, from: V1.Agent.Spec.From? = nil, memory: JSON? = nil, cpu: JSON? = nil, disk: JSON? = nil, state: V1.Agent.Spec.State? = nil, sleepAfter: JSON? = nil, restartedAt: String? = nil, model: V1.Agent.Spec.Model? = nil, tools: V1.Agent.Spec.Tools? = nil, egress: [V1.Agent.Spec.EgressItem]? = nil, speaks: V1.Agent.Spec.Speaks? = nil, permissions: V1.Agent.Spec.Permissions? = nil, permissionTimeout: JSON? = nil, command: [String]? = nil, environment: Members<String>? = nil, e2b: V1.Agent.Spec.E2b? = nil, e2bTemplate: V1.Agent.Spec.E2bTemplate? = nil, displayName: String? = nil, runtimeVersion: String? = nil) {
        object = [:]
        object.add("isolation", isolation)
        object.add("image", image)
        object.add("from", from)
        object.add("memory", memory)
        object.add("cpu", cpu)
        object.add("disk", disk)
        object.add("state", state)
        object.add("sleepAfter", sleepAfter)
        object.add("restartedAt", restartedAt)
        object.add("model", model)
        object.add("tools", tools)
        object.add("egress", egress)
        object.add("speaks", speaks)
        object.add("permissions", permissions)
        object.add("permissionTimeout", permissionTimeout)
        object.add("command", command)
        object.add("environment", environment)
        object.add("e2b", e2b)
        object.add("e2bTemplate", e2bTemplate)
        object.add("displayName", displayName)
        object.add("runtimeVersion", runtimeVersion)
      }
      public enum Field: String, CaseIterable, Sendable { case isolation, image, from, memory, cpu, disk, state, sleepAfter, restartedAt, model, tools, egress, speaks, permissions, permissionTimeout, command, environment, e2b, e2bTemplate, displayName, runtimeVersion }
      /// A machine keeps its processes in sleep and forks; a cell only its files. auto: a machine if the node can run one.
      public var isolation: V1.Agent.Spec.Isolation { get { object.value("isolation", or: "auto") } set { object.set("isolation", newValue) } }
      /// Its root file system. Absent: BusyBox in a machine, the node's root, read-only, in a cell.
      public var image: String? { get { object.value("image") } set { object.set("image", newValue) } }
      /// What it is a fork of. That gives the fields that are not set; later such fields keep their values, so egress: [] empties that list.
      public var from: V1.Agent.Spec.From? { get { object.value("from") } set { object.set("from", newValue) } }
      /// 128Mi to 8Gi. A change restarts it. In bytes.
      public var memory: Int64 { object.quantity("memory", .bytes, or: "512Mi") }
      /// 100m to 4. A change restarts it. In thousandths of a core.
      public var cpu: Int64 { object.quantity("cpu", .cpu, or: "500m") }
      /// Room for what it writes: 256Mi to 100Gi. In bytes.
      public var disk: Int64 { object.quantity("disk", .bytes, or: "10Gi") }
      /// Idleness sets it to hibernated, and any request to the agent sets that back.
      public var state: V1.Agent.Spec.State { get { object.value("state", or: "running") } set { object.set("state", newValue) } }
      /// It hibernates when it has not been busy for this long; 0s: never.
      public var sleepAfter: Duration { object.value("sleepAfter", or: "30m") }
      /// Another value restarts it.
      public var restartedAt: String? { get { object.value("restartedAt") } set { object.set("restartedAt", newValue) } }
      /// Absent: agents.model of the daemon's configuration, or else the scripted one.
      public var model: V1.Agent.Spec.Model? { get { object.value("model") } set { object.set("model", newValue) } }
      /// What the model can have done.
      public var tools: V1.Agent.Spec.Tools? { get { object.value("tools") } set { object.set("tools", newValue) } }
      /// The hosts that it may reach with HTTP or TLS, besides that of its model.
      public var egress: [V1.Agent.Spec.EgressItem] { get { object.value("egress", or: nil) } set { object.set("egress", newValue) } }
      /// A program answers instead of a model. text: one run for each prompt; json: lines of the stream protocol; acp: the Agent Client Protocol; websocket: Aura Swarm's runtime contract.
      public var speaks: V1.Agent.Spec.Speaks? { get { object.value("speaks") } set { object.set("speaks", newValue) } }
      /// When a program that speaks acp requests a permission. allow: it gets it; ask: whoever chats decides. Absent: allow.
      public var permissions: V1.Agent.Spec.Permissions? { get { object.value("permissions") } set { object.set("permissions", newValue) } }
      /// With permissions: ask, a request that nobody answers in this time is rejected: 1s to 24h. Absent: 10m.
      public var permissionTimeout: Duration? { object.value("permissionTimeout") }
      /// That program. Absent: the image's.
      public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
      /// Variables of its programs. Keys belong into egress.
      public var environment: Members<String> { get { object.value("environment", or: nil) } set { object.set("environment", newValue) } }
      /// It is a sandbox of E2B's API, which sets this. Without it, it stays as an ordinary agent.
      public var e2b: V1.Agent.Spec.E2b? { get { object.value("e2b") } set { object.set("e2b", newValue) } }
      /// It is a snapshot or a built template of E2B's API, of which sandboxes are forks.
      public var e2bTemplate: V1.Agent.Spec.E2bTemplate? { get { object.value("e2bTemplate") } set { object.set("e2bTemplate", newValue) } }
      /// Its name in Aura Swarm's API. Absent: metadata.name.
      public var displayName: String? { get { object.value("displayName") } set { object.set("displayName", newValue) } }
      /// The runtime_version that it was created with in Aura Swarm's API.
      public var runtimeVersion: String? { get { object.value("runtimeVersion") } set { object.set("runtimeVersion", newValue) } }
      public enum Isolation: String, Word {
        case auto = "auto"
        case machine = "machine"
        case cell = "cell"
      }
      public struct From: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(agent: String, checkpoint: String? = nil) {
          object = [:]
          object.add("agent", agent)
          object.add("checkpoint", checkpoint)
        }
        public enum Field: String, CaseIterable, Sendable { case agent, checkpoint }
        /// Its name.
        public var agent: String { get { object.value("agent", or: nil) } set { object.set("agent", newValue) } }
        /// Absent: the agent as it is.
        public var checkpoint: String? { get { object.value("checkpoint") } set { object.set("checkpoint", newValue) } }
      }
      public enum State: String, Word {
        case running = "running"
        case hibernated = "hibernated"
        case stopped = "stopped"
      }
      public struct Model: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(provider: V1.Agent.Spec.Model.Provider, name: String? = nil, url: String? = nil, instructions: String? = nil, maxTokens: Int64? = nil, context: JSON? = nil, options: JSON? = nil, private: Bool? = nil, secret: String? = nil, key: String? = nil, header: String? = nil) {
          object = [:]
          object.add("provider", provider)
          object.add("name", name)
          object.add("url", url)
          object.add("instructions", instructions)
          object.add("maxTokens", maxTokens)
          object.add("context", context)
          object.add("options", options)
          object.add("private", `private`)
          object.add("secret", secret)
          object.add("key", key)
          object.add("header", header)
        }
        public enum Field: String, CaseIterable, Sendable { case provider, name, url, instructions, maxTokens, context, options, `private`, secret, key, header }
        /// The kind of API; openai is any with chat completions.
        public var provider: V1.Agent.Spec.Model.Provider { get { object.value("provider", or: nil) } set { object.set("provider", newValue) } }
        /// As the provider calls the model.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// The base URL, as for the provider's SDK. Absent: the provider's own.
        public var url: String? { get { object.value("url") } set { object.set("url", newValue) } }
        /// The system prompt.
        public var instructions: String? { get { object.value("instructions") } set { object.set("instructions", newValue) } }
        /// Of one answer. Absent: 8192 for anthropic, otherwise the provider's default.
        public var maxTokens: Int64? { get { object.value("maxTokens") } set { object.set("maxTokens", newValue) } }
        /// How much of the record's earlier turns the model is sent, up to 8Mi. Absent: 256Ki. In bytes.
        public var context: Int64? { object.quantity("context", .bytes) }
        /// Further members of each request, such as temperature; null removes one.
        public var options: JSON? { get { object.value("options") } set { object.set("options", newValue) } }
        /// As in egress.
        public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
        /// The Secret with the API key, which the egress proxy adds.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// As in egress.
        public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
        /// Absent: authorization, or x-api-key for anthropic.
        public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
        public enum Provider: String, Word {
          case scripted = "scripted"
          case openai = "openai"
          case anthropic = "anthropic"
        }
      }
      public struct Tools: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(enabled: [V1.Agent.Spec.Tools.EnabledItem]? = nil, commands: [String]? = nil, timeout: JSON? = nil, maxCalls: Int64? = nil, automata: [String]? = nil, apps: [String]? = nil, servers: [V1.Agent.Spec.Tools.Server]? = nil) {
          object = [:]
          object.add("enabled", enabled)
          object.add("commands", commands)
          object.add("timeout", timeout)
          object.add("maxCalls", maxCalls)
          object.add("automata", automata)
          object.add("apps", apps)
          object.add("servers", servers)
        }
        public enum Field: String, CaseIterable, Sendable { case enabled, commands, timeout, maxCalls, automata, apps, servers }
        /// Absent: all of them.
        public var enabled: [V1.Agent.Spec.Tools.EnabledItem] { get { object.value("enabled", or: nil) } set { object.set("enabled", newValue) } }
        /// The only programs that cmd.run starts, and without a shell.
        public var commands: [String] { get { object.value("commands", or: nil) } set { object.set("commands", newValue) } }
        /// Of one call: 1s to 24h. Absent: 60s.
        public var timeout: Duration? { object.value("timeout") }
        /// In one turn. Absent: 100.
        public var maxCalls: Int64? { get { object.value("maxCalls") } set { object.set("maxCalls", newValue) } }
        /// Those of its owner whose state it may read and whose inputs it may set.
        public var automata: [String] { get { object.value("automata", or: nil) } set { object.set("automata", newValue) } }
        /// Those of its owner to which it may send commands.
        public var apps: [String] { get { object.value("apps", or: nil) } set { object.set("apps", newValue) } }
        /// MCP servers, whose tools it gets as NAME__TOOL. One with command or image runs in a cell of its own while the agent is awake.
        public var servers: [V1.Agent.Spec.Tools.Server] { get { object.value("servers", or: nil) } set { object.set("servers", newValue) } }
        public enum EnabledItem: String, Word {
          case fsLs = "fs.ls"
          case fsRead = "fs.read"
          case fsWrite = "fs.write"
          case fsEdit = "fs.edit"
          case searchCode = "search.code"
          case workspaceSnapshot = "workspace.snapshot"
          case workspaceRestore = "workspace.restore"
          case cmdRun = "cmd.run"
          case httpRequest = "http.request"
        }
        public struct Server: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, enabled: [String]? = nil, timeout: JSON? = nil, image: String? = nil, command: [String]? = nil, environment: Members<String>? = nil, secrets: Members<V1.Agent.Spec.Tools.Server.SecretsValue>? = nil, egress: [V1.Agent.Spec.Tools.Server.EgressItem]? = nil, memory: JSON? = nil, cpu: JSON? = nil, url: String? = nil, headers: Members<String>? = nil, private: Bool? = nil, secret: String? = nil, key: String? = nil, header: String? = nil, prefix: String? = nil) {
            object = [:]
            object.add("name", name)
            object.add("enabled", enabled)
            object.add("timeout", timeout)
            object.add("image", image)
            object.add("command", command)
            object.add("environment", environment)
            object.add("secrets", secrets)
            object.add("egress", egress)
            object.add("memory", memory)
            object.add("cpu", cpu)
            object.add("url", url)
            object.add("headers", headers)
            object.add("private", `private`)
            object.add("secret", secret)
            object.add("key", key)
            object.add("header", header)
            object.add("prefix", prefix)
          }
          public enum Field: String, CaseIterable, Sendable { case name, enabled, timeout, image, command, environment, secrets, egress, memory, cpu, url, headers, `private`, secret, key, header, prefix }
          /// A letter, then letters, digits and -, with single _ between them.
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// The only tools that the agent gets, as the server calls them. Absent: all.
          public var enabled: [String] { get { object.value("enabled", or: nil) } set { object.set("enabled", newValue) } }
          /// Of its start, and of one call: 1s to 10m. Absent: tools.timeout, up to that.
          public var timeout: Duration? { object.value("timeout") }
          /// Its root file system. Absent: the node's, read-only.
          public var image: String? { get { object.value("image") } set { object.set("image", newValue) } }
          /// A program that speaks MCP on standard input and output. Absent: the image's.
          public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
          /// Its variables. Keys belong into secrets.
          public var environment: Members<String> { get { object.value("environment", or: nil) } set { object.set("environment", newValue) } }
          /// Further variables, by name, whose values the agent does not get.
          public var secrets: Members<V1.Agent.Spec.Tools.Server.SecretsValue> { get { object.value("secrets", or: nil) } set { object.set("secrets", newValue) } }
          /// The hosts that it may reach, in the form of the agent's egress. Absent: none.
          public var egress: [V1.Agent.Spec.Tools.Server.EgressItem] { get { object.value("egress", or: nil) } set { object.set("egress", newValue) } }
          /// 32Mi to 8Gi, with the files that it writes. Absent: 512Mi. In bytes.
          public var memory: Int64? { object.quantity("memory", .bytes) }
          /// 100m to 4. Absent: 500m. In thousandths of a core.
          public var cpu: Int64? { object.quantity("cpu", .cpu) }
          /// Instead of a program: the endpoint of a server with streamable HTTP.
          public var url: String? { get { object.value("url") } set { object.set("url", newValue) } }
          /// For requests to url. Keys belong into secret.
          public var headers: Members<String> { get { object.value("headers", or: nil) } set { object.set("headers", newValue) } }
          /// For url, as in egress.
          public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
          /// A Secret whose value the node adds to each request to url.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          /// As in egress.
          public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
          /// As in egress.
          public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
          /// As in egress.
          public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
          public struct SecretsValue: Fields {
            public var object: JSONObject
            public init(object: JSONObject) { self.object = object }
            public init(secret: String, key: String? = nil) {
              object = [:]
              object.add("secret", secret)
              object.add("key", key)
            }
            public enum Field: String, CaseIterable, Sendable { case secret, key }
            /// The name of a Secret.
            public var secret: String { get { object.value("secret", or: nil) } set { object.set("secret", newValue) } }
            /// Which of its values. Absent: its only one.
            public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
          }
          public struct EgressItem: Fields {
            public var object: JSONObject
            public init(object: JSONObject) { self.object = object }
            public init(host: String, private: Bool? = nil, secret: String? = nil, key: String? = nil, header: String? = nil, user: String? = nil, prefix: String? = nil) {
              object = [:]
              object.add("host", host)
              object.add("private", `private`)
              object.add("secret", secret)
              object.add("key", key)
              object.add("header", header)
              object.add("user", user)
              object.add("prefix", prefix)
            }
            public enum Field: String, CaseIterable, Sendable { case host, `private`, secret, key, header, user, prefix }
            /// As in egress.
            public var host: String { get { object.value("host", or: nil) } set { object.set("host", newValue) } }
            /// As in egress.
            public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
            /// As in egress.
            public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
            /// As in egress.
            public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
            /// As in egress.
            public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
            /// As in egress.
            public var user: String? { get { object.value("user") } set { object.set("user", newValue) } }
            /// As in egress.
            public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
          }
        }
      }
      public typealias EgressItem = V1.Agent.Spec.Tools.Server.EgressItem
      public enum Speaks: String, Word {
        case text = "text"
        case json = "json"
        case acp = "acp"
        case websocket = "websocket"
      }
      public enum Permissions: String, Word {
        case allow = "allow"
        case ask = "ask"
      }
      public struct E2b: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(template: String, metadata: Members<String>? = nil, timeout: Int64? = nil, startedAt: String? = nil, endsAt: String? = nil, onTimeout: V1.Agent.Spec.E2b.OnTimeout? = nil, autoResume: Bool? = nil, internet: Bool? = nil, network: V1.Agent.Spec.E2b.Network? = nil, request: String? = nil) {
          object = [:]
          object.add("template", template)
          object.add("metadata", metadata)
          object.add("timeout", timeout)
          object.add("startedAt", startedAt)
          object.add("endsAt", endsAt)
          object.add("onTimeout", onTimeout)
          object.add("autoResume", autoResume)
          object.add("internet", internet)
          object.add("network", network)
          object.add("request", request)
        }
        public enum Field: String, CaseIterable, Sendable { case template, metadata, timeout, startedAt, endsAt, onTimeout, autoResume, internet, network, request }
        /// What it was created from.
        public var template: String { get { object.value("template", or: nil) } set { object.set("template", newValue) } }
        /// The client's, for finding it.
        public var metadata: Members<String> { get { object.value("metadata", or: nil) } set { object.set("metadata", newValue) } }
        /// The seconds that it was created with. A request that wakes it gives it as many, and at least 300.
        public var timeout: Int64? { get { object.value("timeout") } set { object.set("timeout", newValue) } }
        /// When it was last resumed.
        public var startedAt: String? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
        /// The end of its timeout, which holds only while it runs.
        public var endsAt: String? { get { object.value("endsAt") } set { object.set("endsAt", newValue) } }
        /// What it is afterwards. Absent: deleted.
        public var onTimeout: V1.Agent.Spec.E2b.OnTimeout? { get { object.value("onTimeout") } set { object.set("onTimeout", newValue) } }
        /// Requests of E2B's SDKs and to its ports wake it.
        public var autoResume: Bool? { get { object.value("autoResume") } set { object.set("autoResume", newValue) } }
        /// allow_internet_access as the client gave it; spec.egress is what holds.
        public var internet: Bool? { get { object.value("internet") } set { object.set("internet", newValue) } }
        /// As the client gave it.
        public var network: V1.Agent.Spec.E2b.Network? { get { object.value("network") } set { object.set("network", newValue) } }
        /// Hashes of the Idempotency-Key and the request that created it.
        public var request: String? { get { object.value("request") } set { object.set("request", newValue) } }
        public enum OnTimeout: String, Word {
          case deleted = "deleted"
          case hibernated = "hibernated"
          case stopped = "stopped"
        }
        public struct Network: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(allowPublicTraffic: Bool? = nil, maskRequestHost: String? = nil, allowOut: [String]? = nil, denyOut: [String]? = nil) {
            object = [:]
            object.add("allowPublicTraffic", allowPublicTraffic)
            object.add("maskRequestHost", maskRequestHost)
            object.add("allowOut", allowOut)
            object.add("denyOut", denyOut)
          }
          public enum Field: String, CaseIterable, Sendable { case allowPublicTraffic, maskRequestHost, allowOut, denyOut }
          /// Its ports need no token.
          public var allowPublicTraffic: Bool? { get { object.value("allowPublicTraffic") } set { object.set("allowPublicTraffic", newValue) } }
          /// The Host that its servers see, in which ${PORT} is replaced.
          public var maskRequestHost: String? { get { object.value("maskRequestHost") } set { object.set("maskRequestHost", newValue) } }
          /// Only shown; spec.egress is what holds.
          public var allowOut: [String] { get { object.value("allowOut", or: nil) } set { object.set("allowOut", newValue) } }
          /// Only shown.
          public var denyOut: [String] { get { object.value("denyOut", or: nil) } set { object.set("denyOut", newValue) } }
        }
      }
      public struct E2bTemplate: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String) {
          object = [:]
          object.add("name", name)
        }
        public enum Field: String, CaseIterable, Sendable { case name }
        /// Its name there.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      }
    }
    public static let kind = "Agent"
    /// Phases: Provisioning, Running, Idle, Hibernating, Stopping, Stopped, Error, Terminating
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Agent.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, id: String? = nil, isolation: V1.Agent.Status.Isolation? = nil, isolationReason: String? = nil, sandbox: String? = nil, controlPlane: String? = nil, lastFault: V1.Agent.Status.LastFault? = nil, busy: [String]? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("id", id)
        object.add("isolation", isolation)
        object.add("isolationReason", isolationReason)
        object.add("sandbox", sandbox)
        object.add("controlPlane", controlPlane)
        object.add("lastFault", lastFault)
        object.add("busy", busy)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, nextRetryAt, dataOn, usage, kubernetes, conditions, id, isolation, isolationReason, sandbox, controlPlane, lastFault, busy }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status is about
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// When a command that has failed on the node is tried again
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// While it runs; not in watches
      public var usage: V1.Agent.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// Its id in Aura Swarm's API
      public var id: String? { get { object.value("id") } set { object.set("id", newValue) } }
      /// Absent until its sandbox has been made
      public var isolation: V1.Agent.Status.Isolation? { get { object.value("isolation") } set { object.set("isolation", newValue) } }
      /// Why it is not in a machine
      public var isolationReason: String? { get { object.value("isolationReason") } set { object.set("isolationReason", newValue) } }
      public var sandbox: String? { get { object.value("sandbox") } set { object.set("sandbox", newValue) } }
      /// On Kubernetes: the daemon that runs it
      public var controlPlane: String? { get { object.value("controlPlane") } set { object.set("controlPlane", newValue) } }
      public var lastFault: V1.Agent.Status.LastFault? { get { object.value("lastFault") } set { object.set("lastFault", newValue) } }
      /// What keeps it awake
      public var busy: [String] { get { object.value("busy", or: nil) } set { object.set("busy", newValue) } }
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
      public enum Isolation: String, Word {
        case machine = "machine"
        case cell = "cell"
      }
      public struct LastFault: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(at: Timestamp, message: String) {
          object = [:]
          object.add("at", at)
          object.add("message", message)
        }
        public enum Field: String, CaseIterable, Sendable { case at, message }
        public var at: Timestamp { get { object.value("at", or: nil) } set { object.set("at", newValue) } }
        public var message: String { get { object.value("message", or: nil) } set { object.set("message", newValue) } }
      }
    }
  }
}
extension ResourceParts {
  public var agentSpec: V1.Agent.Spec { get { .init(spec) } set { spec = newValue.json } }
  public var agentStatus: V1.Agent.Status { get { .init(status) } set { status = newValue.json } }
}
