import AgentsSchema
import Arguments
import Client
import ContainersSchema
import Glibc
import HTTP
import JSON
import Model
import NodeClient

/// `aether agent create` and `fork`
enum Creation {
  static let create = Command(
    "create", "Create an agent and wait until it is ready",
    discussion: """
      examples:
        aether agent create scout
        aether agent create coder --image python:3.12 --model anthropic/claude-sonnet-4-5 --secret anthropic --egress github.com
        aether agent create claude --model anthropic/claude-sonnet-4-5 --key-env ANTHROPIC_API_KEY
        aether agent create local --model ollama/qwen3
        aether agent create mine --image mine.tar -- my-agent --print
        aether agent create theirs --image theirs.tar --speaks acp --permissions ask
        aether agent create helper --mcp time=image:mcp/time --mcp docs=https://docs.example/mcp

      Without --model, the agent uses the daemon's default model, or else a scripted one. A command after
      -- answers prompts instead of a model.
      """,
    options: [
      .value("isolation", nil, "KIND", "Where the agent runs [default: auto]", choices: ["auto", "machine", "cell"]),
      .value("image", nil, "IMAGE", "Container image, such as python:3.12 or app.tar", completion: .files),
      .value("memory", "m", "SIZE", "Memory [default: 512Mi]"),
      .value("cpu", nil, "CORES", "CPU limit [default: 500m]").aliased("cpus"),
      .value("disk", nil, "SIZE", "Writable disk space [default: 10Gi]"),
    ] + ModelOptions.all + [
      .value(
        "secret", nil, "SECRET",
        "Secret with the model's API key, which never enters the sandbox; VARIABLE=NAME:KEY instead sets an "
          + "environment variable, which the agent can read",
        isRepeatable: true, completion: .dynamic("kind:secrets")),
      .value(
        "mount-secret", nil, "NAME", "Mount a secret at /run/secrets/NAME, where the agent can read it",
        isRepeatable: true, completion: .dynamic("kind:secrets")),
      .value("volume", "v", "VOLUME:TARGET", "Mount a named volume; add :ro for read-only", isRepeatable: true),
      .value("network", nil, "NAME", "Join a private network shared with cells, machines and other agents"),
      .value(
        "egress", nil, "HOST",
        "Allow outbound connections to this host; HOST=SECRET adds a bearer token, HOST=USER:SECRET a password",
        isRepeatable: true),
      .value(
        "egress-tcp", nil, "HOST:PORT", "Allow connections of any protocol, such as SSH or a database's, to this port",
        isRepeatable: true),
      .flag(
        "private", nil,
        "Allow egress hosts, the model and MCP servers to be on a private network; implied for localhost and "
          + "IP addresses"
      ),
      .value(
        "speaks", nil, "PROTOCOL", "Protocol of the command, or of the image's command [default: text]",
        choices: ["text", "json", "acp", "websocket"]),
      .value(
        "permissions", nil, "POLICY",
        "Whether an ACP program's permission requests are granted automatically or asked in the chat "
          + "[default: allow]",
        choices: ["allow", "ask"]),
      .value("env", "e", "NAME=VALUE", "Environment variable", isRepeatable: true),
      .value("sleep-after", nil, "TIME", "Idle time before the agent hibernates; 0s for never [default: 30m]"),
    ] + RunOptions.all.filter { $0.name == "env-file" } + ToolServerOptions.all,
    operands: [Operand("AGENT", "name of the new agent")]
  ) { arguments in
    let name = arguments.operand("AGENT") ?? ""
    let model = try ModelOptions(arguments, for: name)
    var (spec, client) = (try spec(arguments), try APIClient(arguments))
    spec["model"] = model.json
    let fields = V1.Agent.Spec(object: spec)
    if let source = arguments.value("image").map(ImageSource.init), source.isPath {
      spec["image"] = try await source.load(nil, client)["digest"]
    }
    var servers = try ToolServerOptions.servers(arguments)
    for (index, server) in servers.enumerated() {
      if let url = server["url"]?.stringValue, server["private"] == nil {
        servers[index] = server.with(["private": isPrivate(url: url, arguments)])
      } else if let source = server["image"]?.stringValue.map(ImageSource.init), source.isPath {
        servers[index] = server.with(["image": try await source.load(nil, client)["digest"]])
      }
    }
    if !servers.isEmpty { spec["tools"] = ["servers": .array(servers)] }
    try await model.withKey(client) {
      try await checkSecrets(of: fields, client)
      try await NamedVolume.prepare(fields.mounts.compactMap(\.volume), client)
      try await createAgents([name], .object(spec), client)
    }
    return 0
  }

  /// Throws if a secret that the model or an egress rule names does not exist.
  static func checkSecrets(of fields: V1.Agent.Spec, _ client: APIClient) async throws {
    for secret in ([fields.model?.secret] + fields.egress.map(\.secret)).compactMap(\.self) {
      do { _ = try await client.call("GET", "/v1/secrets/" + APIClient.segment(secret)) } catch let error as APIError
        where [.notFound, .invalid].contains(error.code)
      {
        // A long name is shortened, because the user may have passed the key itself.
        throw APIError(
          .notFound,
          "there is no secret \(secret.count > 16 ? secret.prefix(6) + "…" : secret[...]); aether secret create NAME key=- makes one"
        )
      }
    }
  }

  static let fork = Command(
    "fork", "Create new agents from an agent's current state or a checkpoint",
    discussion:
      """
      Without --checkpoint, it first takes a checkpoint named `fork`. All forks then start from the same
      state, and the agent can roll back to it.
      """,
    options: [
      .value("count", "n", "COUNT", "Number of forks, named AGENT-1 and so on [default: 1]"),
      .value("checkpoint", nil, "NAME", "Start from this checkpoint"), .json,
    ],
    operands: [AgentCommands.operand, Operand("FORK", "names for the new agents", .any)]
  ) { arguments in
    let (client, source) = (try APIClient(arguments), arguments.operand("AGENT") ?? "")
    var names = arguments.allOperands("FORK")
    guard let count = Int(arguments.value("count") ?? "1"), (1...1000).contains(count),
      names.isEmpty || !arguments.isGiven("count")
    else {
      throw UsageError("--count accepts 1 to 1000, and no names", path: arguments.path)
    }
    if names.isEmpty {
      let taken = Set(
        try await client.list(client.kind("agent"), selector: nil).items.map(\.metadata.name))
      names = Array(
        (1...count + taken.count).map { "\(source.prefix(56))-\($0)" }.filter { !taken.contains($0) }.prefix(count))
    }
    if !arguments.isGiven("checkpoint") {
      // A name that is refused must not cost the earlier checkpoint.
      for name in names {
        _ = try await client.call(
          "POST", AgentCommands.resources + "?dryRun=true", body: resource(name, ["from": ["agent": .string(source)]]))
      }
      _ = try await client.call("PUT", AgentCommands.path(source) + "/checkpoints/fork")
    }
    try await createAgents(
      names, ["from": ["agent": .string(source), "checkpoint": .string(arguments.value("checkpoint") ?? "fork")]],
      client, printsJSON: arguments.wantsJSON)
    return 0
  }

  /// Returns the document of an agent with this name and specification.
  static func resource(_ name: String, _ spec: JSON) -> JSON {
    ["kind": .string(V1.Agent.kind), "metadata": ["name": .string(name)], "spec": spec]
  }

  /// Creates agents with one specification, waits until they are ready, and prints where each runs. If one fails, all
  /// that were created are deleted again.
  private static func createAgents(_ names: [String], _ spec: JSON, _ client: APIClient, printsJSON: Bool = false)
    async throws
  {
    var created: [String] = []
    var report = ""
    var items: [JSON] = []
    do {
      for name in names {
        _ = try await client.call("POST", AgentCommands.resources, body: resource(name, spec))
        created.append(name)
      }
      for name in names {
        let status = V1.Agent.Status(try await AgentCommands.settle(name, client).json)
        items.append(status.json.with(["name": .string(name)]))
        report +=
          "agent \(name) runs in a \(status.isolation?.rawValue ?? "")"
          + (status.isolationReason.map { ", since " + $0 } ?? "") + "\n"
      }
    } catch {
      // A failed deletion must not hide the original error.
      for name in created { _ = try? await client.call("DELETE", AgentCommands.path(name) + "?force=true") }
      throw error
    }
    try Output.write(printsJSON ? JSON.object(["items": .array(items)]).text(.pretty) + "\n" : report)
  }

  /// Returns the value of the `private` field for the host of a URL: `true`, or `.none` to leave the field out.
  static func isPrivate(url: String, _ arguments: ParsedArguments) -> JSON? {
    isPrivate(Substring(AbsoluteURL(url)?.authority ?? ""), arguments)
  }

  /// Returns `true` if `--private` is given or the host is localhost or an IP address, and otherwise `.none`.
  static func isPrivate(_ authority: Substring, _ arguments: ParsedArguments) -> JSON? {
    let host = authority.prefix { $0 != ":" && $0 != "/" }
    return arguments.flag("private") || host == "localhost" || host.hasPrefix("[") || inet_addr(String(host)) != .max
      ? true : .none
  }

  /// Returns a specification with only the environment variables, the mounts and the network that the options ask for.
  private static func dependencies(_ arguments: ParsedArguments) throws -> V1.Agent.Spec {
    var spec = V1.Agent.Spec()
    for (name, value) in try RunOptions.variables(arguments) { spec.environment[name] = .text(value) }
    for (name, reference) in try arguments.secretVariables() { spec.environment[name] = .value(.init(reference.json)) }
    let volumes = try arguments.all("volume").map { try arguments.mount(volume: $0, isAdministrator: false) }
    if let path = volumes.compactMap(\.source).first {
      throw UsageError(
        "--volume has \(path), but an agent cannot mount files of the node; accepted: VOLUME:TARGET",
        path: arguments.path)
    }
    let mounts = volumes + arguments.all("mount-secret").map(V1.Cell.Spec.Mount.init(secretInRun:))
    spec[.mounts] = mounts.nonEmpty?.json
    switch arguments.value("network") {
    case nil, "none": break
    case "host": throw UsageError("an agent cannot share the node's network; use --egress", path: arguments.path)
    case let name?: spec.network = .init(name: name)
    }
    return spec
  }

  /// Returns the specification that the options describe, without its model and its tool servers.
  private static func spec(_ arguments: ParsedArguments) throws -> JSONObject {
    func text(_ option: String) -> JSON? { arguments.value(option).map(JSON.string) }
    var spec: JSONObject = [:]
    for field in ["isolation", "image", "cpu", "speaks", "permissions"] { spec[field] = text(field) }
    for field in ["memory", "disk"] {
      spec[field] = try arguments.value(field).map { try RunOptions.size($0, option: field, arguments) }
    }
    spec["sleepAfter"] = text("sleep-after")
    if !arguments.rest.isEmpty {
      (spec["command"], spec["speaks"]) = (.array(arguments.rest.map(JSON.string)), text("speaks") ?? "text")
    }
    for member in try dependencies(arguments).object.members { spec[member.name] = member.value }
    var rules = arguments.all("egress").flatMap { $0.split(separator: ",") }.map { text in
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      let credential = parts.dropFirst().flatMap {
        $0.split(separator: ":", maxSplits: 1, omittingEmptySubsequences: false)
      }.map { JSON.string(String($0)) }
      return JSON.null.with([
        "host": .string(String(parts[0])), "secret": credential.last, "user": credential.dropLast().first,
        "private": isPrivate(parts[0], arguments),
      ])
    }
    rules += arguments.all("egress-tcp").flatMap { $0.split(separator: ",") }.map {
      JSON.null.with(["host": .string(String($0)), "tcp": true, "private": isPrivate($0, arguments)])
    }
    if !rules.isEmpty { spec["egress"] = .array(rules) }
    if arguments.flag("private"), rules.isEmpty, !["model", "mcp", "mcp-config"].contains(where: arguments.isGiven) {
      throw UsageError("--private needs --model, --egress, --egress-tcp, --mcp or --mcp-config", path: arguments.path)
    }
    return spec
  }
}
