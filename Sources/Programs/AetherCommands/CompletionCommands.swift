import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model

/// Commands for shell completion.
public enum CompletionCommands {
  static let all: [Command] = [completion]

  static let completion: Command = Command(
    "completion", "Print a completion script for a shell",
    discussion: "example:  source <(aether completion bash)",
    operands: [Operand("SHELL", "bash, zsh or fish", completion: .words(Shell.allCases.map(\.rawValue)))]
  ) { arguments in
    guard let shell = Shell(rawValue: arguments.operand("SHELL") ?? "") else {
      throw UsageError(
        "SHELL is \"\(arguments.operand("SHELL") ?? "")\"; accepted: bash, zsh, fish", path: arguments.path)
    }
    try Output.write(Program.root.completionScript(for: shell))
    return 0
  }

  /// Prints candidates for the last word. Names of resources come from the daemon; if it cannot be reached, there are
  /// none.
  public static func answer(_ words: [String]) async -> Int32 {
    let candidates = await Program.root.completions(for: words) { source, operands in
      (try? await Self.candidates(source, operands, typed: words)) ?? []
    }
    do { try Output.write(candidates.map { $0 + "\n" }.joined()) } catch { return 1 }
    return 0
  }

  /// Returns the names that a dynamic completion source stands for, such as `contexts`, `images` or `workloads:VERB`.
  private static func candidates(_ source: String, _ operands: [String], typed: [String]) async throws -> [String] {
    if source == "contexts" { return try ContextFile.load().contexts.map(\.name) }
    let client = try client(for: typed)
    let words = source.split(separator: ":").map(String.init)
    switch words.first {
    case "kinds": return try await client.kinds().flatMap { [$0.singular, $0.plural] }
    case "users":
      return try await client.call("GET", "/v1/users")["items"]?.arrayValue?.compactMap { $0["name"]?.stringValue }
        ?? []
    case "images": return V1.ListImagesAnswer(try await client.call("GET", "/v1/images")).items.flatMap(\.names)
    case "targets":
      return try await client.kinds().map(\.singular) + client.workloads().flatMap { [$0.name, $0.reference] }
    case "workloads": return try await workloads(Verb(rawValue: words.last ?? "") ?? .events, client)
    default:
      let kind = try await client.kind(source == "names" ? operands.first ?? "" : words.last ?? "")
      return try await client.list(kind, selector: nil).items.map(\.metadata.name)
    }
  }

  /// Returns a client for the daemon and the user that the global options among the typed words select.
  private static func client(for typed: [String]) throws -> APIClient {
    let names = Program.root.options.map { "--" + $0.name }
    let options = zip(typed, typed.dropFirst().dropLast()).filter { names.contains($0.0) }.flatMap { [$0.0, $0.1] }
    guard case .run(_, let arguments) = try Program.root.parse(["version"] + options) else {
      throw UsageError("the options select no daemon")
    }
    return try APIClient(arguments)
  }

  /// Returns the names of the workloads that support the verb, each with and without its kind.
  private static func workloads(_ verb: Verb, _ client: APIClient) async throws -> [String] {
    let kinds = Set(try await client.kinds().filter { $0.verbs.contains(verb) }.map(\.kind))
    return try await client.workloads().filter { kinds.contains($0.kind) }.flatMap { [$0.name, $0.reference] }
  }
}
