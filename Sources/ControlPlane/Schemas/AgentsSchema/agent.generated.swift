// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Agent: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Agent","title":"Agent","description":"A long-lived AI agent in a sandbox, which hibernates when idle.","type":"object","additionalProperties":false,"properties":{"isolation":{"description":"Where the agent runs. A machine keeps its processes across hibernation and forks; a cell keeps only its files. auto uses a machine if the node can run one.","type":"string","enum":["auto","machine","cell"],"default":"auto"},"image":{"description":"Image for the root file system. Default: BusyBox in a machine, or the node's root, read-only, in a cell.","type":"string","minLength":1,"maxLength":512},"from":{"description":"The agent to fork. Unset fields are inherited from it and keep their values on later updates, so use egress: [] to clear that list.","type":"object","additionalProperties":false,"required":["agent"],"properties":{"agent":{"description":"Name of the agent to fork.","type":"string","minLength":1,"maxLength":63},"checkpoint":{"description":"Checkpoint to fork from. Default: the agent's current state.","type":"string","minLength":1,"maxLength":63}}},"memory":{"description":"Memory, from 128Mi to 8Gi. A change restarts the agent.","type":["string","integer"],"format":"bytes","default":"512Mi"},"cpu":{"description":"CPU limit, from 100m to 4. A change restarts the agent.","type":["string","number"],"format":"cpu","default":"500m"},"disk":{"description":"Writable disk space, from 256Mi to 100Gi. It can grow, which restarts the agent.","type":["string","integer"],"format":"bytes","default":"10Gi"},"state":{"description":"Desired state. It is set to hibernated when the agent is idle, and any request to the agent sets it back.","type":"string","enum":["running","hibernated","stopped"],"default":"running"},"sleepAfter":{"description":"Idle time before the agent hibernates; 0s for never.","type":["string","number"],"format":"duration","default":"30m"},"restartedAt":{"description":"Changing this value restarts the agent.","type":"string","maxLength":64},"model":{"description":"The model to use. Default: the daemon's agents.model setting, or else the scripted model.","type":"object","additionalProperties":false,"required":["provider"],"properties":{"provider":{"description":"The type of API; openai is any chat completions API.","type":"string","enum":["scripted","openai","anthropic"]},"name":{"description":"The provider's name for the model.","type":"string","minLength":1,"maxLength":256},"allowed":{"description":"The other models that programs in the sandbox may use at this provider: names, or the start of names followed by *. Default: all.","type":"array","maxItems":256,"items":{"type":"string","minLength":1,"maxLength":256}},"url":{"description":"The base URL, as for the provider's SDK. Default: the provider's own.","type":"string","maxLength":2048},"api":{"description":"For openai: chat completions or the Responses API. Default: chat, unless the model asks for responses.","type":"string","enum":["chat","responses"]},"instructions":{"description":"The system prompt. Default: a description of the sandbox.","type":"string","minLength":1,"maxLength":262144},"maxTokens":{"description":"Maximum number of tokens in one answer. Default: 8192 for anthropic, otherwise the provider's default.","type":"integer","minimum":1,"maximum":1000000},"context":{"description":"Size at which the conversation is summarized even if it fits the window, up to 8Mi. Default: 256Ki, or 2Mi with window.","type":["string","integer"],"format":"bytes"},"window":{"description":"The model's context window in tokens. Default: learned from the model's refusals.","type":"integer","minimum":256,"maximum":100000000},"retryFor":{"description":"How long a request is retried while the provider is unreachable, loading or rate limiting, up to 24h. Default: 5m.","type":["string","number"],"format":"duration"},"idleTimeout":{"description":"How long an answer may go without data before it is retried, from 1s to 14m. Keep-alive messages are not data. Default: 10m.","type":["string","number"],"format":"duration"},"budget":{"description":"Limits of one turn. With speaks or the scripted model, only time can be set.","type":"object","additionalProperties":false,"properties":{"tokens":{"description":"Input and output tokens of all requests, as the provider counts them, checked before each model step. Default: no limit.","type":"integer","minimum":1,"maximum":1000000000000},"time":{"description":"Time since the turn began, from 1s to 30d, after which whatever runs is cancelled. Default: no limit.","type":["string","number"],"format":"duration"},"repeats":{"description":"How often the same calls may return the same results in a row; at most 5 times if they all fail. Default: 25.","type":"integer","minimum":2,"maximum":1000}}},"options":{"description":"Additional fields for each request, such as temperature; null removes a field.","type":"object","maxProperties":64},"private":{"description":"Allows a URL on the node, on a private network or with an IP address, as in egress.","type":"boolean"},"secret":{"description":"The Secret with the API key, which the egress proxy adds.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the Secret. Default: its only key.","type":"string","minLength":1,"maxLength":256},"header":{"description":"Header that carries the API key. Default: authorization, or x-api-key for anthropic.","type":"string","minLength":1,"maxLength":256}}},"tools":{"description":"The tools that the model can call.","type":"object","additionalProperties":false,"properties":{"enabled":{"description":"Built-in tools to enable. Default: all.","type":"array","maxItems":16,"items":{"type":"string","enum":["fs.ls","fs.read","fs.write","fs.edit","search.code","workspace.snapshot","workspace.restore","cmd.run","http.request"]}},"commands":{"description":"Restricts cmd.run to these programs, which run without a shell.","type":"array","maxItems":256,"items":{"type":"string","minLength":1,"maxLength":4096}},"timeout":{"description":"Timeout of one tool call, from 1s to 24h. Default: 60s.","type":["string","number"],"format":"duration"},"maxCalls":{"description":"Maximum number of tool calls in one turn. Default: 100.","type":"integer","minimum":1,"maximum":1000},"automata":{"description":"The owner's automata whose state the agent may read and whose inputs it may set.","type":"array","maxItems":64,"items":{"type":"string","format":"resource-name","x-refers-to":"Automaton"}},"apps":{"description":"The owner's apps that the agent may send commands to.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":63,"x-refers-to":"App"}},"swarm":{"description":"Set by a swarm on its own agents, which get its tools as swarm__TOOL.","type":"string","format":"resource-name","maxLength":63},"approval":{"description":"Tool calls that wait for the vote of a swarm.","type":"object","additionalProperties":false,"required":["swarm","tools"],"properties":{"swarm":{"description":"A swarm of the same owner.","type":"string","format":"resource-name","maxLength":63,"x-refers-to":"Swarm"},"tools":{"description":"Names of tools, or prefixes followed by *, such as cmd.run or github__*.","type":"array","minItems":1,"maxItems":128,"items":{"type":"string","minLength":1,"maxLength":64}}}},"servers":{"description":"MCP servers, whose tools are exposed as NAME__TOOL. A server with command or image runs in its own cell while the agent is awake.","type":"array","maxItems":16,"items":{"type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of the server: a letter, then letters, digits and -, with single _ between them.","type":"string","minLength":1,"maxLength":32},"enabled":{"description":"Tools to expose to the agent, by the server's names for them. Default: all.","type":"array","maxItems":100,"items":{"type":"string","minLength":1,"maxLength":256}},"timeout":{"description":"Timeout for startup and for each call, from 1s to 10m. Default: tools.timeout, capped at 10m.","type":["string","number"],"format":"duration"},"workspace":{"description":"Runs the command in the agent's workspace, with the agent's image, environment and egress, instead of in its own cell.","type":"boolean"},"image":{"description":"Image for the server's root file system. Default: the node's root, read-only.","type":"string","minLength":1,"maxLength":512},"command":{"description":"A program that speaks MCP on standard input and output. Default: the image's command.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string"}},"environment":{"description":"Environment variables. Put API keys in secrets instead.","type":"object","maxProperties":256,"additionalProperties":{"type":"string"}},"secrets":{"description":"Environment variables taken from Secrets, by variable name. The agent cannot see their values.","type":"object","maxProperties":64,"additionalProperties":{"type":"object","additionalProperties":false,"required":["secret"],"properties":{"secret":{"description":"The name of a Secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the Secret. Default: its only key.","type":"string","minLength":1,"maxLength":256}}}},"egress":{"description":"Hosts that the server may reach, in the same format as the agent's egress. Default: none.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["host"],"properties":{"host":{"description":"Same as in the agent's egress.","type":"string","minLength":1,"maxLength":262},"private":{"description":"Same as in the agent's egress.","type":"boolean"},"secret":{"description":"Same as in the agent's egress.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Same as in the agent's egress.","type":"string","minLength":1,"maxLength":256},"header":{"description":"Same as in the agent's egress.","type":"string","minLength":1,"maxLength":256},"user":{"description":"Same as in the agent's egress.","type":"string","minLength":1,"maxLength":256},"prefix":{"description":"Same as in the agent's egress.","type":"string","maxLength":256}}}},"memory":{"description":"Memory, including the files that the server writes, from 32Mi to 8Gi. Default: 512Mi.","type":["string","integer"],"format":"bytes"},"cpu":{"description":"CPU limit, from 100m to 4. Default: 500m.","type":["string","number"],"format":"cpu"},"url":{"description":"Endpoint of a streamable HTTP server, instead of a program.","type":"string","maxLength":2048},"headers":{"description":"Headers for requests to url. Put API keys in secret instead.","type":"object","maxProperties":32,"additionalProperties":{"type":"string","maxLength":4096}},"private":{"description":"Allows a private url, as in the agent's egress.","type":"boolean"},"secret":{"description":"A Secret whose value the node adds to each request to url.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Same as in the agent's egress.","type":"string","minLength":1,"maxLength":256},"header":{"description":"Same as in the agent's egress.","type":"string","minLength":1,"maxLength":256},"prefix":{"description":"Same as in the agent's egress.","type":"string","maxLength":256}}}}}},"egress":{"description":"Hosts that the agent may reach, in addition to its model's host.","type":"array","maxItems":256,"items":{"type":"object","additionalProperties":false,"required":["host"],"properties":{"host":{"description":"NAME, *.NAME, or * for any public host. Allows ports 80 and 443, unless you append :PORT.","type":"string","minLength":1,"maxLength":262},"tcp":{"description":"Allows any protocol, such as SSH or PostgreSQL, instead of only HTTP and TLS. Needs HOST:PORT without a wildcard.","type":"boolean"},"private":{"description":"Allows the host to be the node, on a private network, or an IP address. Needs permission to use the node's network.","type":"boolean"},"secret":{"description":"A Secret whose value the proxy adds to each request. Only HTTPS is then allowed.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the Secret. Default: its only key.","type":"string","minLength":1,"maxLength":256},"header":{"description":"Header that carries the secret. Default: authorization.","type":"string","minLength":1,"maxLength":256},"user":{"description":"User name for Basic authentication, as used by git. The secret is the password.","type":"string","minLength":1,"maxLength":256},"prefix":{"description":"Text before the secret in the header. Default: \"Basic \" with user, otherwise \"Bearer \" in the authorization header.","type":"string","maxLength":256}}}},"speaks":{"description":"Protocol of a program that answers instead of a model. text: one run per prompt; json: lines of the stream protocol; acp: the Agent Client Protocol; websocket: Aura Swarm's runtime contract.","type":"string","enum":["text","json","acp","websocket"]},"permissions":{"description":"How an ACP program's permission requests are handled. allow: grant them; ask: ask the user in the chat. Default: allow.","type":"string","enum":["allow","ask"]},"permissionTimeout":{"description":"With permissions: ask, the time after which an unanswered request is rejected, from 1s to 24h. Default: 10m.","type":["string","number"],"format":"duration"},"command":{"description":"The program that answers instead of a model. Default: the image's command.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string"}},"environment":{"description":"Environment variables of the agent's programs. The agent can read the secrets among them, so put API keys in egress instead.","type":"object","maxProperties":256,"additionalProperties":{"oneOf":[{"type":"string"},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},{"type":"object","additionalProperties":false,"required":["config","key"],"properties":{"config":{"description":"Name of a config.","type":"string","format":"resource-name","x-refers-to":"Config"},"key":{"description":"Key within the config.","type":"string","minLength":1,"maxLength":253}}}]}},"mounts":{"description":"Volumes, secrets and configs to mount. A change restarts the agent. With a volume, it has no checkpoints or forks, and hibernation ends its processes.","type":"array","maxItems":64,"items":{"oneOf":[{"type":"object","additionalProperties":false,"required":["volume","target"],"properties":{"volume":{"description":"Name of a volume.","type":"string","format":"resource-name","x-refers-to":"Volume"},"target":{"description":"Mount point inside the sandbox.","type":"string","format":"absolute-path"},"mode":{"type":"string","enum":["readOnly","readWrite"],"default":"readWrite"},"subPath":{"description":"Directory or file in the volume to mount instead of all of it. A missing one is created as a directory.","type":"string","minLength":1,"maxLength":1024},"copy":{"description":"Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath.","type":"boolean"}}},{"type":"object","additionalProperties":false,"required":["secret","target"],"properties":{"secret":{"description":"Name of a secret, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Secret"},"target":{"description":"Directory inside the sandbox; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535}}},{"type":"object","additionalProperties":false,"required":["config","target"],"properties":{"config":{"description":"Name of a config, whose values become files in memory.","type":"string","format":"resource-name","x-refers-to":"Config"},"target":{"description":"Directory inside the sandbox; with key, a file.","type":"string","format":"absolute-path"},"key":{"description":"Mount only this key, as the file at target.","type":"string","minLength":1,"maxLength":253},"permissions":{"description":"With key: the file mode, in octal. Default: \"444\".","type":"string","minLength":3,"maxLength":4},"user":{"description":"With key: the owner of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535},"group":{"description":"With key: the group of the file. Default: 0.","type":"integer","minimum":0,"maximum":65535}}}]}},"identity":{"description":"Give the agent a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. A change restarts the agent. A fork gets an identity of its own.","type":"boolean"},"network":{"description":"A private network to join while the agent is awake. It reaches only the members, never the outside. Forks do not inherit it.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name of one of the owner's private networks.","type":"string","minLength":1,"maxLength":63,"x-refers-to":"Network"},"aliases":{"description":"Additional DNS names in the network.","type":"array","maxItems":32,"items":{"type":"string","minLength":1,"maxLength":253}},"address":{"description":"Static IPv4 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"},"address6":{"description":"Static IPv6 address in the range of a declared Network. Default: assigned by the node.","type":"string","format":"ip"}}},"e2b":{"description":"Set by E2B's API on its sandboxes. If you remove it, the sandbox becomes an ordinary agent.","type":"object","additionalProperties":false,"required":["template"],"properties":{"template":{"description":"The template that the sandbox was created from.","type":"string","minLength":1,"maxLength":512},"metadata":{"description":"Metadata from the client, for finding the sandbox.","type":"object","maxProperties":256,"additionalProperties":{"type":"string","maxLength":16384}},"timeout":{"description":"Timeout in seconds given at creation. A request that wakes the sandbox sets this timeout again, but at least 300 seconds.","type":"integer","minimum":0,"maximum":2592000},"startedAt":{"description":"When the sandbox was last resumed.","type":"string","maxLength":64},"timeoutSetAt":{"description":"When endsAt was set. The sandbox does not end before the time between the two has really passed.","type":"string","maxLength":64},"endsAt":{"description":"When the timeout expires. Applies only while the sandbox is running.","type":"string","maxLength":64},"onTimeout":{"description":"State of the sandbox after the timeout. Default: deleted.","type":"string","enum":["deleted","hibernated","stopped"]},"autoResume":{"description":"Wake the sandbox on requests from E2B's SDKs or to its ports.","type":"boolean"},"internet":{"description":"The client's allow_internet_access value. Informational; spec.egress is what is enforced.","type":"boolean"},"network":{"description":"Network options as the client sent them.","type":"object","additionalProperties":false,"properties":{"allowPublicTraffic":{"description":"Allows access to the sandbox's ports without a token.","type":"boolean"},"maskRequestHost":{"description":"The Host header that the sandbox's servers receive; ${PORT} is replaced with the port.","type":"string","maxLength":262},"allowOut":{"description":"Informational; spec.egress is what is enforced.","type":"array","maxItems":256,"items":{"type":"string","maxLength":262}},"denyOut":{"description":"Informational; not enforced.","type":"array","maxItems":256,"items":{"type":"string","maxLength":262}}}},"request":{"description":"Hashes of the Idempotency-Key and the request that created it.","type":"string","maxLength":128}}},"e2bTemplate":{"description":"Marks a snapshot or built template of E2B's API, from which sandboxes are forked.","type":"object","additionalProperties":false,"required":["name"],"properties":{"name":{"description":"Name in E2B's API.","type":"string","minLength":1,"maxLength":128},"tags":{"description":"Tags in E2B's API. Default: default.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":128}},"building":{"description":"Set until the build is complete.","type":"boolean"},"changesImage":{"description":"Set if the build's steps have run in this agent, so that its image lacks their files.","type":"boolean"}}},"e2bProcess":{"description":"What a template of E2B's API sets for the processes of its sandboxes.","type":"object","additionalProperties":false,"properties":{"user":{"description":"The user of commands that name none. Default: user.","type":"string","minLength":1,"maxLength":256},"directory":{"description":"The working directory of commands that name none. Default: the user's home.","type":"string","minLength":1,"maxLength":4096},"start":{"description":"A shell command that is started at each boot.","type":"string","minLength":1,"maxLength":65536},"ready":{"description":"A shell command that is repeated after that until it succeeds.","type":"string","minLength":1,"maxLength":65536}}},"e2bEgress":{"description":"The hosts of those rules in the daemon's agents.e2b.egress setting that apply in addition to egress.","type":"array","maxItems":256,"items":{"type":"string","maxLength":262}},"displayName":{"description":"Name in Aura Swarm's API. Default: metadata.name.","type":"string","maxLength":64},"runtimeVersion":{"description":"The runtime_version given at creation in Aura Swarm's API.","type":"string","maxLength":128},"limits":{"description":"CPU and memory, spelled as for every kind.","type":"object","additionalProperties":false,"properties":{"cpu":{"description":"Alias of cpu.","x-alias":"../cpu","type":["string","number"],"format":"cpu"},"memory":{"description":"Alias of memory.","x-alias":"../memory","type":["string","integer"],"format":"bytes"}}},"stopped":{"description":"Alias of state: stopped.","x-alias":"state","x-alias-value":"stopped","type":"boolean"}}}"##)
    /// A long-lived AI agent in a sandbox, which hibernates when idle.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(isolation: V1.Agent.Spec.Isolation? = nil, image: String? = nil, from: V1.Agent.Spec.From? = nil, memory: JSON? = nil, cpu: JSON? = nil, disk: JSON? = nil, state: V1.Agent.Spec.State? = nil, sleepAfter: JSON? = nil, restartedAt: String? = nil, model: V1.Agent.Spec.Model? = nil, tools: V1.Agent.Spec.Tools? = nil, egress: [V1.Agent.Spec.EgressItem]? = nil, speaks: V1.Agent.Spec.Speaks? = nil, permissions: V1.Agent.Spec.Permissions? = nil, permissionTimeout: JSON? = nil, command: [String]? = nil, environment: Members<TextOr<V1.Agent.Spec.EnvironmentValue>>? = nil, mounts: [V1.Agent.Spec.Mount]? = nil, identity: Bool? = nil, network: V1.Agent.Spec.Network? = nil, e2b: V1.Agent.Spec.E2b? = nil, e2bTemplate: V1.Agent.Spec.E2bTemplate? = nil, e2bProcess: V1.Agent.Spec.E2bProcess? = nil, e2bEgress: [String]? = nil, displayName: String? = nil, runtimeVersion: String? = nil) {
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
        object.add("mounts", mounts)
        object.add("identity", identity)
        object.add("network", network)
        object.add("e2b", e2b)
        object.add("e2bTemplate", e2bTemplate)
        object.add("e2bProcess", e2bProcess)
        object.add("e2bEgress", e2bEgress)
        object.add("displayName", displayName)
        object.add("runtimeVersion", runtimeVersion)
      }
      public enum Field: String, CaseIterable, Sendable { case isolation, image, from, memory, cpu, disk, state, sleepAfter, restartedAt, model, tools, egress, speaks, permissions, permissionTimeout, command, environment, mounts, identity, network, e2b, e2bTemplate, e2bProcess, e2bEgress, displayName, runtimeVersion }
      /// Where the agent runs. A machine keeps its processes across hibernation and forks; a cell keeps only its files. auto uses a machine if the node can run one.
      public var isolation: V1.Agent.Spec.Isolation { get { object.value("isolation", or: "auto") } set { object.set("isolation", newValue) } }
      /// Image for the root file system. Default: BusyBox in a machine, or the node's root, read-only, in a cell.
      public var image: String? { get { object.value("image") } set { object.set("image", newValue) } }
      /// The agent to fork. Unset fields are inherited from it and keep their values on later updates, so use egress: [] to clear that list.
      public var from: V1.Agent.Spec.From? { get { object.value("from") } set { object.set("from", newValue) } }
      /// Memory, from 128Mi to 8Gi. A change restarts the agent. In bytes.
      public var memory: Int64 { object.quantity("memory", .bytes, or: "512Mi") }
      /// CPU limit, from 100m to 4. A change restarts the agent. In thousandths of a core.
      public var cpu: Int64 { object.quantity("cpu", .cpu, or: "500m") }
      /// Writable disk space, from 256Mi to 100Gi. It can grow, which restarts the agent. In bytes.
      public var disk: Int64 { object.quantity("disk", .bytes, or: "10Gi") }
      /// Desired state. It is set to hibernated when the agent is idle, and any request to the agent sets it back.
      public var state: V1.Agent.Spec.State { get { object.value("state", or: "running") } set { object.set("state", newValue) } }
      /// Idle time before the agent hibernates; 0s for never.
      public var sleepAfter: Duration { object.value("sleepAfter", or: "30m") }
      /// Changing this value restarts the agent.
      public var restartedAt: String? { get { object.value("restartedAt") } set { object.set("restartedAt", newValue) } }
      /// The model to use. Default: the daemon's agents.model setting, or else the scripted model.
      public var model: V1.Agent.Spec.Model? { get { object.value("model") } set { object.set("model", newValue) } }
      /// The tools that the model can call.
      public var tools: V1.Agent.Spec.Tools? { get { object.value("tools") } set { object.set("tools", newValue) } }
      /// Hosts that the agent may reach, in addition to its model's host.
      public var egress: [V1.Agent.Spec.EgressItem] { get { object.value("egress", or: nil) } set { object.set("egress", newValue) } }
      /// Protocol of a program that answers instead of a model. text: one run per prompt; json: lines of the stream protocol; acp: the Agent Client Protocol; websocket: Aura Swarm's runtime contract.
      public var speaks: V1.Agent.Spec.Speaks? { get { object.value("speaks") } set { object.set("speaks", newValue) } }
      /// How an ACP program's permission requests are handled. allow: grant them; ask: ask the user in the chat. Default: allow.
      public var permissions: V1.Agent.Spec.Permissions? { get { object.value("permissions") } set { object.set("permissions", newValue) } }
      /// With permissions: ask, the time after which an unanswered request is rejected, from 1s to 24h. Default: 10m.
      public var permissionTimeout: Duration? { object.value("permissionTimeout") }
      /// The program that answers instead of a model. Default: the image's command.
      public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
      /// Environment variables of the agent's programs. The agent can read the secrets among them, so put API keys in egress instead.
      public var environment: Members<TextOr<V1.Agent.Spec.EnvironmentValue>> { get { object.value("environment", or: nil) } set { object.set("environment", newValue) } }
      /// Volumes, secrets and configs to mount. A change restarts the agent. With a volume, it has no checkpoints or forks, and hibernation ends its processes.
      public var mounts: [V1.Agent.Spec.Mount] { get { object.value("mounts", or: nil) } set { object.set("mounts", newValue) } }
      /// Give the agent a SPIFFE identity, through the Workload API at /run/spiffe/workload.sock. A change restarts the agent. A fork gets an identity of its own.
      public var identity: Bool? { get { object.value("identity") } set { object.set("identity", newValue) } }
      /// A private network to join while the agent is awake. It reaches only the members, never the outside. Forks do not inherit it.
      public var network: V1.Agent.Spec.Network? { get { object.value("network") } set { object.set("network", newValue) } }
      /// Set by E2B's API on its sandboxes. If you remove it, the sandbox becomes an ordinary agent.
      public var e2b: V1.Agent.Spec.E2b? { get { object.value("e2b") } set { object.set("e2b", newValue) } }
      /// Marks a snapshot or built template of E2B's API, from which sandboxes are forked.
      public var e2bTemplate: V1.Agent.Spec.E2bTemplate? { get { object.value("e2bTemplate") } set { object.set("e2bTemplate", newValue) } }
      /// What a template of E2B's API sets for the processes of its sandboxes.
      public var e2bProcess: V1.Agent.Spec.E2bProcess? { get { object.value("e2bProcess") } set { object.set("e2bProcess", newValue) } }
      /// The hosts of those rules in the daemon's agents.e2b.egress setting that apply in addition to egress.
      public var e2bEgress: [String] { get { object.value("e2bEgress", or: nil) } set { object.set("e2bEgress", newValue) } }
      /// Name in Aura Swarm's API. Default: metadata.name.
      public var displayName: String? { get { object.value("displayName") } set { object.set("displayName", newValue) } }
      /// The runtime_version given at creation in Aura Swarm's API.
      public var runtimeVersion: String? { get { object.value("runtimeVersion") } set { object.set("runtimeVersion", newValue) } }
      public enum Isolation: String, StringEnum {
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
        /// Name of the agent to fork.
        public var agent: String { get { object.value("agent", or: nil) } set { object.set("agent", newValue) } }
        /// Checkpoint to fork from. Default: the agent's current state.
        public var checkpoint: String? { get { object.value("checkpoint") } set { object.set("checkpoint", newValue) } }
      }
      public enum State: String, StringEnum {
        case running = "running"
        case hibernated = "hibernated"
        case stopped = "stopped"
      }
      public struct Model: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(provider: V1.Agent.Spec.Model.Provider, name: String? = nil, allowed: [String]? = nil, url: String? = nil, api: V1.Agent.Spec.Model.Api? = nil, instructions: String? = nil, maxTokens: Int64? = nil, context: JSON? = nil, window: Int64? = nil, retryFor: JSON? = nil, idleTimeout: JSON? = nil, budget: V1.Agent.Spec.Model.Budget? = nil, options: JSON? = nil, private: Bool? = nil, secret: String? = nil, key: String? = nil, header: String? = nil) {
          object = [:]
          object.add("provider", provider)
          object.add("name", name)
          object.add("allowed", allowed)
          object.add("url", url)
          object.add("api", api)
          object.add("instructions", instructions)
          object.add("maxTokens", maxTokens)
          object.add("context", context)
          object.add("window", window)
          object.add("retryFor", retryFor)
          object.add("idleTimeout", idleTimeout)
          object.add("budget", budget)
          object.add("options", options)
          object.add("private", `private`)
          object.add("secret", secret)
          object.add("key", key)
          object.add("header", header)
        }
        public enum Field: String, CaseIterable, Sendable { case provider, name, allowed, url, api, instructions, maxTokens, context, window, retryFor, idleTimeout, budget, options, `private`, secret, key, header }
        /// The type of API; openai is any chat completions API.
        public var provider: V1.Agent.Spec.Model.Provider { get { object.value("provider", or: nil) } set { object.set("provider", newValue) } }
        /// The provider's name for the model.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// The other models that programs in the sandbox may use at this provider: names, or the start of names followed by *. Default: all.
        public var allowed: [String] { get { object.value("allowed", or: nil) } set { object.set("allowed", newValue) } }
        /// The base URL, as for the provider's SDK. Default: the provider's own.
        public var url: String? { get { object.value("url") } set { object.set("url", newValue) } }
        /// For openai: chat completions or the Responses API. Default: chat, unless the model asks for responses.
        public var api: V1.Agent.Spec.Model.Api? { get { object.value("api") } set { object.set("api", newValue) } }
        /// The system prompt. Default: a description of the sandbox.
        public var instructions: String? { get { object.value("instructions") } set { object.set("instructions", newValue) } }
        /// Maximum number of tokens in one answer. Default: 8192 for anthropic, otherwise the provider's default.
        public var maxTokens: Int64? { get { object.value("maxTokens") } set { object.set("maxTokens", newValue) } }
        /// Size at which the conversation is summarized even if it fits the window, up to 8Mi. Default: 256Ki, or 2Mi with window. In bytes.
        public var context: Int64? { object.quantity("context", .bytes) }
        /// The model's context window in tokens. Default: learned from the model's refusals.
        public var window: Int64? { get { object.value("window") } set { object.set("window", newValue) } }
        /// How long a request is retried while the provider is unreachable, loading or rate limiting, up to 24h. Default: 5m.
        public var retryFor: Duration? { object.value("retryFor") }
        /// How long an answer may go without data before it is retried, from 1s to 14m. Keep-alive messages are not data. Default: 10m.
        public var idleTimeout: Duration? { object.value("idleTimeout") }
        /// Limits of one turn. With speaks or the scripted model, only time can be set.
        public var budget: V1.Agent.Spec.Model.Budget? { get { object.value("budget") } set { object.set("budget", newValue) } }
        /// Additional fields for each request, such as temperature; null removes a field.
        public var options: JSON? { get { object.value("options") } set { object.set("options", newValue) } }
        /// Allows a URL on the node, on a private network or with an IP address, as in egress.
        public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
        /// The Secret with the API key, which the egress proxy adds.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// Key within the Secret. Default: its only key.
        public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
        /// Header that carries the API key. Default: authorization, or x-api-key for anthropic.
        public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
        public enum Provider: String, StringEnum {
          case scripted = "scripted"
          case openai = "openai"
          case anthropic = "anthropic"
        }
        public enum Api: String, StringEnum {
          case chat = "chat"
          case responses = "responses"
        }
        public struct Budget: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(tokens: Int64? = nil, time: JSON? = nil, repeats: Int64? = nil) {
            object = [:]
            object.add("tokens", tokens)
            object.add("time", time)
            object.add("repeats", repeats)
          }
          public enum Field: String, CaseIterable, Sendable { case tokens, time, repeats }
          /// Input and output tokens of all requests, as the provider counts them, checked before each model step. Default: no limit.
          public var tokens: Int64? { get { object.value("tokens") } set { object.set("tokens", newValue) } }
          /// Time since the turn began, from 1s to 30d, after which whatever runs is cancelled. Default: no limit.
          public var time: Duration? { object.value("time") }
          /// How often the same calls may return the same results in a row; at most 5 times if they all fail. Default: 25.
          public var repeats: Int64? { get { object.value("repeats") } set { object.set("repeats", newValue) } }
        }
      }
      public struct Tools: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(enabled: [V1.Agent.Spec.Tools.EnabledItem]? = nil, commands: [String]? = nil, timeout: JSON? = nil, maxCalls: Int64? = nil, automata: [String]? = nil, apps: [String]? = nil, swarm: String? = nil, approval: V1.Agent.Spec.Tools.Approval? = nil, servers: [V1.Agent.Spec.Tools.Server]? = nil) {
          object = [:]
          object.add("enabled", enabled)
          object.add("commands", commands)
          object.add("timeout", timeout)
          object.add("maxCalls", maxCalls)
          object.add("automata", automata)
          object.add("apps", apps)
          object.add("swarm", swarm)
          object.add("approval", approval)
          object.add("servers", servers)
        }
        public enum Field: String, CaseIterable, Sendable { case enabled, commands, timeout, maxCalls, automata, apps, swarm, approval, servers }
        /// Built-in tools to enable. Default: all.
        public var enabled: [V1.Agent.Spec.Tools.EnabledItem] { get { object.value("enabled", or: nil) } set { object.set("enabled", newValue) } }
        /// Restricts cmd.run to these programs, which run without a shell.
        public var commands: [String] { get { object.value("commands", or: nil) } set { object.set("commands", newValue) } }
        /// Timeout of one tool call, from 1s to 24h. Default: 60s.
        public var timeout: Duration? { object.value("timeout") }
        /// Maximum number of tool calls in one turn. Default: 100.
        public var maxCalls: Int64? { get { object.value("maxCalls") } set { object.set("maxCalls", newValue) } }
        /// The owner's automata whose state the agent may read and whose inputs it may set.
        public var automata: [String] { get { object.value("automata", or: nil) } set { object.set("automata", newValue) } }
        /// The owner's apps that the agent may send commands to.
        public var apps: [String] { get { object.value("apps", or: nil) } set { object.set("apps", newValue) } }
        /// Set by a swarm on its own agents, which get its tools as swarm__TOOL.
        public var swarm: String? { get { object.value("swarm") } set { object.set("swarm", newValue) } }
        /// Tool calls that wait for the vote of a swarm.
        public var approval: V1.Agent.Spec.Tools.Approval? { get { object.value("approval") } set { object.set("approval", newValue) } }
        /// MCP servers, whose tools are exposed as NAME__TOOL. A server with command or image runs in its own cell while the agent is awake.
        public var servers: [V1.Agent.Spec.Tools.Server] { get { object.value("servers", or: nil) } set { object.set("servers", newValue) } }
        public enum EnabledItem: String, StringEnum {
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
        public struct Approval: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(swarm: String, tools: [String]) {
            object = [:]
            object.add("swarm", swarm)
            object.add("tools", tools)
          }
          public enum Field: String, CaseIterable, Sendable { case swarm, tools }
          /// A swarm of the same owner.
          public var swarm: String { get { object.value("swarm", or: nil) } set { object.set("swarm", newValue) } }
          /// Names of tools, or prefixes followed by *, such as cmd.run or github__*.
          public var tools: [String] { get { object.value("tools", or: nil) } set { object.set("tools", newValue) } }
        }
        public struct Server: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(name: String, enabled: [String]? = nil, timeout: JSON? = nil, workspace: Bool? = nil, image: String? = nil, command: [String]? = nil, environment: Members<String>? = nil, secrets: Members<V1.Agent.Spec.Tools.Server.SecretsValue>? = nil, egress: [V1.Agent.Spec.Tools.Server.EgressItem]? = nil, memory: JSON? = nil, cpu: JSON? = nil, url: String? = nil, headers: Members<String>? = nil, private: Bool? = nil, secret: String? = nil, key: String? = nil, header: String? = nil, prefix: String? = nil) {
            object = [:]
            object.add("name", name)
            object.add("enabled", enabled)
            object.add("timeout", timeout)
            object.add("workspace", workspace)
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
          public enum Field: String, CaseIterable, Sendable { case name, enabled, timeout, workspace, image, command, environment, secrets, egress, memory, cpu, url, headers, `private`, secret, key, header, prefix }
          /// Name of the server: a letter, then letters, digits and -, with single _ between them.
          public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
          /// Tools to expose to the agent, by the server's names for them. Default: all.
          public var enabled: [String] { get { object.value("enabled", or: nil) } set { object.set("enabled", newValue) } }
          /// Timeout for startup and for each call, from 1s to 10m. Default: tools.timeout, capped at 10m.
          public var timeout: Duration? { object.value("timeout") }
          /// Runs the command in the agent's workspace, with the agent's image, environment and egress, instead of in its own cell.
          public var workspace: Bool? { get { object.value("workspace") } set { object.set("workspace", newValue) } }
          /// Image for the server's root file system. Default: the node's root, read-only.
          public var image: String? { get { object.value("image") } set { object.set("image", newValue) } }
          /// A program that speaks MCP on standard input and output. Default: the image's command.
          public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
          /// Environment variables. Put API keys in secrets instead.
          public var environment: Members<String> { get { object.value("environment", or: nil) } set { object.set("environment", newValue) } }
          /// Environment variables taken from Secrets, by variable name. The agent cannot see their values.
          public var secrets: Members<V1.Agent.Spec.Tools.Server.SecretsValue> { get { object.value("secrets", or: nil) } set { object.set("secrets", newValue) } }
          /// Hosts that the server may reach, in the same format as the agent's egress. Default: none.
          public var egress: [V1.Agent.Spec.Tools.Server.EgressItem] { get { object.value("egress", or: nil) } set { object.set("egress", newValue) } }
          /// Memory, including the files that the server writes, from 32Mi to 8Gi. Default: 512Mi. In bytes.
          public var memory: Int64? { object.quantity("memory", .bytes) }
          /// CPU limit, from 100m to 4. Default: 500m. In thousandths of a core.
          public var cpu: Int64? { object.quantity("cpu", .cpu) }
          /// Endpoint of a streamable HTTP server, instead of a program.
          public var url: String? { get { object.value("url") } set { object.set("url", newValue) } }
          /// Headers for requests to url. Put API keys in secret instead.
          public var headers: Members<String> { get { object.value("headers", or: nil) } set { object.set("headers", newValue) } }
          /// Allows a private url, as in the agent's egress.
          public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
          /// A Secret whose value the node adds to each request to url.
          public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
          /// Same as in the agent's egress.
          public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
          /// Same as in the agent's egress.
          public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
          /// Same as in the agent's egress.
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
            /// Key within the Secret. Default: its only key.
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
            /// Same as in the agent's egress.
            public var host: String { get { object.value("host", or: nil) } set { object.set("host", newValue) } }
            /// Same as in the agent's egress.
            public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
            /// Same as in the agent's egress.
            public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
            /// Same as in the agent's egress.
            public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
            /// Same as in the agent's egress.
            public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
            /// Same as in the agent's egress.
            public var user: String? { get { object.value("user") } set { object.set("user", newValue) } }
            /// Same as in the agent's egress.
            public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
          }
        }
      }
      public struct EgressItem: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(host: String, tcp: Bool? = nil, private: Bool? = nil, secret: String? = nil, key: String? = nil, header: String? = nil, user: String? = nil, prefix: String? = nil) {
          object = [:]
          object.add("host", host)
          object.add("tcp", tcp)
          object.add("private", `private`)
          object.add("secret", secret)
          object.add("key", key)
          object.add("header", header)
          object.add("user", user)
          object.add("prefix", prefix)
        }
        public enum Field: String, CaseIterable, Sendable { case host, tcp, `private`, secret, key, header, user, prefix }
        /// NAME, *.NAME, or * for any public host. Allows ports 80 and 443, unless you append :PORT.
        public var host: String { get { object.value("host", or: nil) } set { object.set("host", newValue) } }
        /// Allows any protocol, such as SSH or PostgreSQL, instead of only HTTP and TLS. Needs HOST:PORT without a wildcard.
        public var tcp: Bool? { get { object.value("tcp") } set { object.set("tcp", newValue) } }
        /// Allows the host to be the node, on a private network, or an IP address. Needs permission to use the node's network.
        public var `private`: Bool? { get { object.value("private") } set { object.set("private", newValue) } }
        /// A Secret whose value the proxy adds to each request. Only HTTPS is then allowed.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// Key within the Secret. Default: its only key.
        public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
        /// Header that carries the secret. Default: authorization.
        public var header: String? { get { object.value("header") } set { object.set("header", newValue) } }
        /// User name for Basic authentication, as used by git. The secret is the password.
        public var user: String? { get { object.value("user") } set { object.set("user", newValue) } }
        /// Text before the secret in the header. Default: "Basic " with user, otherwise "Bearer " in the authorization header.
        public var prefix: String? { get { object.value("prefix") } set { object.set("prefix", newValue) } }
      }
      public enum Speaks: String, StringEnum {
        case text = "text"
        case json = "json"
        case acp = "acp"
        case websocket = "websocket"
      }
      public enum Permissions: String, StringEnum {
        case allow = "allow"
        case ask = "ask"
      }
      public struct EnvironmentValue: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(secret: String? = nil, key: String, config: String? = nil) {
          object = [:]
          object.add("secret", secret)
          object.add("key", key)
          object.add("config", config)
        }
        public enum Field: String, CaseIterable, Sendable { case secret, key, config }
        /// Name of a secret.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// Key within the secret.
        public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
        /// Name of a config.
        public var config: String? { get { object.value("config") } set { object.set("config", newValue) } }
      }
      public struct Mount: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(volume: String? = nil, target: String, mode: V1.Agent.Spec.Mount.Mode? = nil, subPath: String? = nil, copy: Bool? = nil, secret: String? = nil, key: String? = nil, permissions: String? = nil, user: Int64? = nil, group: Int64? = nil, config: String? = nil) {
          object = [:]
          object.add("volume", volume)
          object.add("target", target)
          object.add("mode", mode)
          object.add("subPath", subPath)
          object.add("copy", copy)
          object.add("secret", secret)
          object.add("key", key)
          object.add("permissions", permissions)
          object.add("user", user)
          object.add("group", group)
          object.add("config", config)
        }
        public enum Field: String, CaseIterable, Sendable { case volume, target, mode, subPath, copy, secret, key, permissions, user, group, config }
        /// Name of a volume.
        public var volume: String? { get { object.value("volume") } set { object.set("volume", newValue) } }
        /// Mount point inside the sandbox.
        public var target: String { get { object.value("target", or: nil) } set { object.set("target", newValue) } }
        public var mode: V1.Agent.Spec.Mount.Mode { get { object.value("mode", or: "readWrite") } set { object.set("mode", newValue) } }
        /// Directory or file in the volume to mount instead of all of it. A missing one is created as a directory.
        public var subPath: String? { get { object.value("subPath") } set { object.set("subPath", newValue) } }
        /// Populate an empty volume with the image's content at the target, including owner and mode. Default: true without subPath.
        public var copy: Bool? { get { object.value("copy") } set { object.set("copy", newValue) } }
        /// Name of a secret, whose values become files in memory.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// Mount only this key, as the file at target.
        public var key: String? { get { object.value("key") } set { object.set("key", newValue) } }
        /// With key: the file mode, in octal. Default: "444".
        public var permissions: String? { get { object.value("permissions") } set { object.set("permissions", newValue) } }
        /// With key: the owner of the file. Default: 0.
        public var user: Int64? { get { object.value("user") } set { object.set("user", newValue) } }
        /// With key: the group of the file. Default: 0.
        public var group: Int64? { get { object.value("group") } set { object.set("group", newValue) } }
        /// Name of a config, whose values become files in memory.
        public var config: String? { get { object.value("config") } set { object.set("config", newValue) } }
        public enum Mode: String, StringEnum {
          case readOnly = "readOnly"
          case readWrite = "readWrite"
        }
      }
      public struct Network: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, aliases: [String]? = nil, address: String? = nil, address6: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("aliases", aliases)
          object.add("address", address)
          object.add("address6", address6)
        }
        public enum Field: String, CaseIterable, Sendable { case name, aliases, address, address6 }
        /// Name of one of the owner's private networks.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Additional DNS names in the network.
        public var aliases: [String] { get { object.value("aliases", or: nil) } set { object.set("aliases", newValue) } }
        /// Static IPv4 address in the range of a declared Network. Default: assigned by the node.
        public var address: String? { get { object.value("address") } set { object.set("address", newValue) } }
        /// Static IPv6 address in the range of a declared Network. Default: assigned by the node.
        public var address6: String? { get { object.value("address6") } set { object.set("address6", newValue) } }
      }
      public struct E2b: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(template: String, metadata: Members<String>? = nil, timeout: Int64? = nil, startedAt: String? = nil, timeoutSetAt: String? = nil, endsAt: String? = nil, onTimeout: V1.Agent.Spec.E2b.OnTimeout? = nil, autoResume: Bool? = nil, internet: Bool? = nil, network: V1.Agent.Spec.E2b.Network? = nil, request: String? = nil) {
          object = [:]
          object.add("template", template)
          object.add("metadata", metadata)
          object.add("timeout", timeout)
          object.add("startedAt", startedAt)
          object.add("timeoutSetAt", timeoutSetAt)
          object.add("endsAt", endsAt)
          object.add("onTimeout", onTimeout)
          object.add("autoResume", autoResume)
          object.add("internet", internet)
          object.add("network", network)
          object.add("request", request)
        }
        public enum Field: String, CaseIterable, Sendable { case template, metadata, timeout, startedAt, timeoutSetAt, endsAt, onTimeout, autoResume, internet, network, request }
        /// The template that the sandbox was created from.
        public var template: String { get { object.value("template", or: nil) } set { object.set("template", newValue) } }
        /// Metadata from the client, for finding the sandbox.
        public var metadata: Members<String> { get { object.value("metadata", or: nil) } set { object.set("metadata", newValue) } }
        /// Timeout in seconds given at creation. A request that wakes the sandbox sets this timeout again, but at least 300 seconds.
        public var timeout: Int64? { get { object.value("timeout") } set { object.set("timeout", newValue) } }
        /// When the sandbox was last resumed.
        public var startedAt: String? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
        /// When endsAt was set. The sandbox does not end before the time between the two has really passed.
        public var timeoutSetAt: String? { get { object.value("timeoutSetAt") } set { object.set("timeoutSetAt", newValue) } }
        /// When the timeout expires. Applies only while the sandbox is running.
        public var endsAt: String? { get { object.value("endsAt") } set { object.set("endsAt", newValue) } }
        /// State of the sandbox after the timeout. Default: deleted.
        public var onTimeout: V1.Agent.Spec.E2b.OnTimeout? { get { object.value("onTimeout") } set { object.set("onTimeout", newValue) } }
        /// Wake the sandbox on requests from E2B's SDKs or to its ports.
        public var autoResume: Bool? { get { object.value("autoResume") } set { object.set("autoResume", newValue) } }
        /// The client's allow_internet_access value. Informational; spec.egress is what is enforced.
        public var internet: Bool? { get { object.value("internet") } set { object.set("internet", newValue) } }
        /// Network options as the client sent them.
        public var network: V1.Agent.Spec.E2b.Network? { get { object.value("network") } set { object.set("network", newValue) } }
        /// Hashes of the Idempotency-Key and the request that created it.
        public var request: String? { get { object.value("request") } set { object.set("request", newValue) } }
        public enum OnTimeout: String, StringEnum {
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
          /// Allows access to the sandbox's ports without a token.
          public var allowPublicTraffic: Bool? { get { object.value("allowPublicTraffic") } set { object.set("allowPublicTraffic", newValue) } }
          /// The Host header that the sandbox's servers receive; ${PORT} is replaced with the port.
          public var maskRequestHost: String? { get { object.value("maskRequestHost") } set { object.set("maskRequestHost", newValue) } }
          /// Informational; spec.egress is what is enforced.
          public var allowOut: [String] { get { object.value("allowOut", or: nil) } set { object.set("allowOut", newValue) } }
          /// Informational; not enforced.
          public var denyOut: [String] { get { object.value("denyOut", or: nil) } set { object.set("denyOut", newValue) } }
        }
      }
      public struct E2bTemplate: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String, tags: [String]? = nil, building: Bool? = nil, changesImage: Bool? = nil) {
          object = [:]
          object.add("name", name)
          object.add("tags", tags)
          object.add("building", building)
          object.add("changesImage", changesImage)
        }
        public enum Field: String, CaseIterable, Sendable { case name, tags, building, changesImage }
        /// Name in E2B's API.
        public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
        /// Tags in E2B's API. Default: default.
        public var tags: [String] { get { object.value("tags", or: nil) } set { object.set("tags", newValue) } }
        /// Set until the build is complete.
        public var building: Bool? { get { object.value("building") } set { object.set("building", newValue) } }
        /// Set if the build's steps have run in this agent, so that its image lacks their files.
        public var changesImage: Bool? { get { object.value("changesImage") } set { object.set("changesImage", newValue) } }
      }
      public struct E2bProcess: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(user: String? = nil, directory: String? = nil, start: String? = nil, ready: String? = nil) {
          object = [:]
          object.add("user", user)
          object.add("directory", directory)
          object.add("start", start)
          object.add("ready", ready)
        }
        public enum Field: String, CaseIterable, Sendable { case user, directory, start, ready }
        /// The user of commands that name none. Default: user.
        public var user: String? { get { object.value("user") } set { object.set("user", newValue) } }
        /// The working directory of commands that name none. Default: the user's home.
        public var directory: String? { get { object.value("directory") } set { object.set("directory", newValue) } }
        /// A shell command that is started at each boot.
        public var start: String? { get { object.value("start") } set { object.set("start", newValue) } }
        /// A shell command that is repeated after that until it succeeds.
        public var ready: String? { get { object.value("ready") } set { object.set("ready", newValue) } }
      }
    }
    public static let kind = "Agent"
    /// Phases: Provisioning, Running, Idle, Hibernating, Stopping, Stopped, Error, Terminating
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Agent.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, id: String? = nil, isolation: V1.Agent.Status.Isolation? = nil, isolationReason: String? = nil, sandbox: String? = nil, controlPlane: String? = nil, lastFault: V1.Agent.Status.LastFault? = nil, busy: [String]? = nil) {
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
        object.add("id", id)
        object.add("isolation", isolation)
        object.add("isolationReason", isolationReason)
        object.add("sandbox", sandbox)
        object.add("controlPlane", controlPlane)
        object.add("lastFault", lastFault)
        object.add("busy", busy)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, id, isolation, isolationReason, sandbox, controlPlane, lastFault, busy }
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
      public var usage: V1.Agent.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// ID in Aura Swarm's API
      public var id: String? { get { object.value("id") } set { object.set("id", newValue) } }
      /// Absent until the sandbox has been created
      public var isolation: V1.Agent.Status.Isolation? { get { object.value("isolation") } set { object.set("isolation", newValue) } }
      /// Why the agent does not run in a machine
      public var isolationReason: String? { get { object.value("isolationReason") } set { object.set("isolationReason", newValue) } }
      public var sandbox: String? { get { object.value("sandbox") } set { object.set("sandbox", newValue) } }
      /// On Kubernetes: the daemon that runs it
      public var controlPlane: String? { get { object.value("controlPlane") } set { object.set("controlPlane", newValue) } }
      public var lastFault: V1.Agent.Status.LastFault? { get { object.value("lastFault") } set { object.set("lastFault", newValue) } }
      /// What is keeping the agent awake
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
      public enum Isolation: String, StringEnum {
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
