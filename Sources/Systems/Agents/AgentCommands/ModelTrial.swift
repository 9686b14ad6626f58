import AgentsSchema
import Arguments
import Client
import JSON
import Model
import NodeClient

/// `aether agent try-model`
enum ModelTrial {
  static let command = Command(
    "try-model", "Check that a model answers and calls tools",
    discussion: """
      examples:
        aether agent try-model coder
        aether agent try-model --model ollama/qwen3
        aether agent try-model --model anthropic/claude-sonnet-4-5 --key-env ANTHROPIC_API_KEY

      It sends one short prompt from a temporary agent in a cell. Without an agent or --model, it tries
      the daemon's default model.
      """,
    options: ModelOptions.all + [
      .value("secret", nil, "SECRET", "Secret with the model's API key", completion: .dynamic("kind:secrets")),
      .flag("private", nil, "Allow the model to be on a private network; implied for localhost and IP addresses"),
    ],
    operands: [Operand("AGENT", "agent whose model settings are tried", .optional, completion: .dynamic("kind:agents"))]
  ) { arguments in
    let client = try APIClient(arguments)
    let name = "try-model-" + String(UInt32.random(in: 0 ... .max), radix: 36)
    let options = try ModelOptions(arguments, for: name)
    var model = options.json
    if let agent = arguments.operand("AGENT") {
      guard model == .none else { throw UsageError("AGENT and --model cannot be combined", path: arguments.path) }
      model = try await client.resource(AgentCommands.resource(agent)).agentSpec[.model]
    }
    let isReal = model.map { $0["provider"] != "scripted" } ?? false
    let spec = JSON.null.with([
      "isolation": "cell", "memory": "128Mi", "tools": ["enabled": ["cmd.run"], "maxCalls": 3],
      "model": isReal ? model?.with(["retryFor": "10s", "budget": .none]) : model,
    ])
    let works = try await options.withKey(client, isKept: false) {
      try await Creation.checkSecrets(of: V1.Agent.Spec(spec), client)
      _ = try await client.call("POST", AgentCommands.resources, body: Creation.resource(name, spec))
      let result = await Task { try await run(name, client) }.result
      let uid = V1.Resource(try await client.call("DELETE", AgentCommands.resource(name))).metadata.uid
      try await Waiting.untilGone(client.kind("agent"), name, uid: uid, client, .now + .seconds(60))
      return try result.get()
    }
    return works ? 0 : 1
  }

  private static let adaptations = [
    "needsResponses": "uses the Responses API", "needsCompletionTokens": "sends max_completion_tokens",
    "needsAllReasoning": "sends all reasoning back", "refusesReasoning": "sends no reasoning back",
    "refusesStreamOptions": "sends no stream_options", "refusesCacheControl": "does not ask for prompt caching",
  ]

  private static func run(_ name: String, _ client: APIClient) async throws -> Bool {
    func report(_ subject: String, _ text: String) throws {
      try Output.write(subject + String(repeating: " ", count: 11 - subject.count) + Readable.line(text) + "\n")
    }
    try await AgentCommands.settle(name, client)
    let link = try ChatLink(name, SocketClient(client), followsAll: false)
    let begin = ContinuousClock.now
    let turn = try await Chat.ask(ChatLink.prompt("Run the command: uname -s"), link, isQuiet: true)
    let milliseconds = Int((ContinuousClock.now - begin) / .milliseconds(1))
    guard turn["type"] == "turn_complete" else {
      try report("answer", "failed: " + (turn["error"] ?? turn["type"]).text)
      return false
    }
    var (quirks, isScripted) = ([String](), false)
    try await client.lines("GET", AgentCommands.path(name) + "/record") { entry in
      if entry["type"] == "profile" { quirks = entry["quirks"].words }
      // Only a provider's requests have a size.
      if entry["type"] == "step_end", entry["input_bytes"] == nil, entry["estimated_tokens"] == nil {
        isScripted = true
      }
    }
    guard !isScripted else {
      try report("answer", "failed: there is no model, so the agent is scripted; choose one with --model")
      return false
    }
    try report("answer", "ok in \(milliseconds) ms: \(turn["text"].text.prefix(80))")
    let counted = turn["input_tokens"].whole
    try report("tokens", counted > 0 ? "ok: \(counted) in, \(turn["output_tokens"].whole) out" : "not reported")
    let hasCalled = turn["tools"].items.contains { $0["is_error"] == false }
    try report("tool call", hasCalled ? "ok" : "failed: the model made no valid call; it or its server may lack tools")
    for quirk in quirks { try report("adapted", "the agent " + (adaptations[quirk] ?? quirk)) }
    return hasCalled
  }
}
