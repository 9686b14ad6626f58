import Arguments
import Client
import Glibc
import JSON
import Model

/// The command-line options that choose an agent's model.
struct ModelOptions {
  /// An API key from `--key-env`, and the name of the secret that is to hold it.
  private struct APIKey {
    let secret: String
    let value: String
  }

  static let all: [Option] = [
    .value(
      "model", nil, "PROVIDER/NAME",
      "Model: anthropic/NAME, openai/NAME for any chat completions server, ollama/NAME, llama.cpp, or scripted"),
    .value("model-url", nil, "URL", "Base URL of the model's API, if not the provider's own"),
    .value("key-env", nil, "VARIABLE", "Store the API key from this environment variable as the secret AGENT-key"),
    .value("window", nil, "TOKENS", "The model's context window [default: learned; for ollama, 4096]"),
    .value("instructions", nil, "TEXT", "System prompt"),
  ]

  /// The longest start of an agent's name that still gives a valid name of a secret with "-key" appended.
  private static let secretPrefixLengthMax = 59
  /// The default URLs of the model servers that run on the node itself.
  private static let localServers = ["ollama": "http://localhost:11434/v1", "llama.cpp": "http://localhost:8080/v1"]

  /// The value for `spec.model`, or `.none` if the options choose no model.
  let json: JSON?
  private let key: APIKey?

  /// - Parameter agent: The name of the new agent.
  init(_ arguments: ParsedArguments, for agent: String) throws {
    func usageError(_ message: String) -> UsageError { UsageError(message, path: arguments.path) }
    let secrets = arguments.all("secret").filter { !$0.contains("=") }
    guard secrets.count + arguments.all("key-env").count <= 1 else {
      throw usageError("--secret names the model's API key twice; --mount-secret mounts a secret")
    }
    guard let model = arguments.value("model") else {
      guard secrets.isEmpty else {
        throw usageError(
          "--secret needs --model; to let the agent read a secret, use --secret VARIABLE=NAME:KEY or --mount-secret")
      }
      if let option = Self.all.first(where: { arguments.isGiven($0.name) }) {
        throw usageError("--\(option.name) needs --model")
      }
      json = .none
      key = nil
      return
    }
    // llama.cpp serves one model, whatever it is called.
    let qualifiedName = model == "llama.cpp" ? "llama.cpp/default" : model
    let parts = qualifiedName.split(separator: "/", maxSplits: 1).map(String.init)
    let localURL = parts.first.flatMap { Self.localServers[$0] }
    let namesProviderAndModel = parts.count == 2 && (localURL != nil || ["openai", "anthropic"].contains(parts[0]))
    guard parts == ["scripted"] || namesProviderAndModel else {
      throw usageError(
        "--model is \"\(model)\"; accepted: openai/NAME, anthropic/NAME, ollama/NAME, llama.cpp, scripted")
    }
    key = try arguments.value("key-env").map { name in
      guard let value = Self.environmentVariable(name) else {
        // The message does not repeat the argument, which may be the key itself.
        throw usageError("--key-env names no variable that is set; accepted: a name such as ANTHROPIC_API_KEY")
      }
      let prefix = agent.lowercased().replacing("_", with: "-").prefix(Self.secretPrefixLengthMax)
      return APIKey(secret: prefix + "-key", value: value)
    }
    // Ollama drops what does not fit instead of refusing it, so its window cannot be learned.
    let hasProgram = arguments.isGiven("speaks") || !arguments.rest.isEmpty
    let ollamaWindow =
      parts[0] == "ollama" && !hasProgram ? Self.environmentVariable("OLLAMA_CONTEXT_LENGTH") ?? "4096" : nil
    let window = try (arguments.value("window") ?? ollamaWindow).map { text in
      guard let count = Int64(text) else { throw usageError("--window is \"\(text)\"; accepted: a number of tokens") }
      return JSON.integer(count)
    }
    let url = arguments.value("model-url") ?? localURL
    json = JSON.null.with([
      "provider": .string(localURL == nil ? parts[0] : "openai"), "name": parts.dropFirst().first.map(JSON.string),
      "url": url.map(JSON.string), "secret": (key?.secret ?? secrets.first).map(JSON.string), "window": window,
      "instructions": arguments.value("instructions").map(JSON.string),
      "private": url.flatMap { Creation.isPrivate(url: $0, arguments) },
    ])
  }

  /// Returns the value of an environment variable without any whitespace, or `nil` if it is unset or empty.
  private static func environmentVariable(_ name: String) -> String? {
    guard let raw = getenv(name) else { return nil }
    let value = String(cString: raw).filter { !$0.isWhitespace }
    return value.isEmpty ? nil : value
  }

  /// Stores the key from `--key-env` as a secret, and runs `work`. The secret is deleted again if `work` fails.
  ///
  /// - Parameter keepsSecret: Whether the secret stays after `work` has succeeded.
  func withKey<Value>(_ client: APIClient, keepsSecret: Bool = true, _ work: () async throws -> Value) async throws
    -> Value
  {
    guard let key else { return try await work() }
    let resource: JSON = [
      "kind": "Secret", "metadata": ["name": .string(key.secret)], "spec": ["data": ["key": .string(key.value)]],
    ]
    do { _ = try await client.call("POST", "/v1/secrets", body: resource) } catch let error as APIError {
      guard error.code == .alreadyExists else { throw error }
      throw APIError(.alreadyExists, "the secret \(key.secret) exists; use --secret \(key.secret), or delete it")
    }
    let path = "/v1/secrets/\(APIClient.segment(key.secret))?purge=true"
    let value: Value
    do { value = try await work() } catch {
      do { _ = try await client.call("DELETE", path) } catch {
        Output.error("the secret \(key.secret) still holds the key (\(error)); delete it with --purge")
      }
      throw error
    }
    if !keepsSecret { _ = try await client.call("DELETE", path) }
    return value
  }
}
