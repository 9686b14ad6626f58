import Arguments
import Client
import JSON
import Model
import System

/// `--mcp` and `--mcp-config`, as `spec.tools.servers`.
enum ToolServerOptions {
  static let all: [Option] = [
    .value(
      "mcp", nil, "NAME=SERVER", "An MCP server for tools: a command, image:IMAGE [COMMAND], or a URL",
      isRepeatable: true),
    .value("mcp-config", nil, "FILE", "The MCP servers of a JSON file with mcpServers", completion: .files),
  ]

  static func servers(_ arguments: ParsedArguments) throws -> [JSON] {
    try (arguments.value("mcp-config").map { try servers(inFile: $0) } ?? [])
      + arguments.all("mcp").map { try server($0, arguments) }
  }

  private static func server(_ text: String, _ arguments: ParsedArguments) throws -> JSON {
    let name = text.prefix { $0 != "=" }
    guard let words = words(text.dropFirst(name.count + 1)), let first = words.first else {
      throw UsageError(
        "--mcp is \"\(text.prefix(80))\"; accepted: NAME=COMMAND with closed quotes, NAME=image:IMAGE [COMMAND], NAME=URL",
        path: arguments.path)
    }
    let server: JSON = ["name": .string(String(name))]
    if first.hasPrefix("http://") || first.hasPrefix("https://") {
      return server.with(["url": .string(words.joined(separator: " "))])
    }
    let image = first.hasPrefix("image:") ? String(first.trimmingPrefix("image:")) : nil
    let command = words.dropFirst(image == nil ? 0 : 1).map(JSON.string)
    return server.with(["image": image.map(JSON.string), "command": command.isEmpty ? .none : .array(command)])
  }

  /// Splits at spaces outside of quotes; nothing is expanded.
  private static func words(_ text: Substring) -> [String]? {
    var (words, word, quote) = ([String](), String?.none, Character?.none)
    for character in text + " " {
      if quote == nil, character.isWhitespace {
        if let whole = word.take() { words.append(whole) }
      } else if quote.map({ $0 == character }) ?? "'\"".contains(character) {
        (quote, word) = (quote == nil ? character : nil, word ?? "")
      } else {
        word = (word ?? "") + [character]
      }
    }
    return quote == nil ? words : nil
  }

  /// Fields that other clients do not have, such as `image` and `egress`, are passed on for the daemon to check.
  private static func servers(inFile path: String) throws -> [JSON] {
    let file: JSON
    do {
      file = try JSON.parse(Array(Files.read(path, limit: 1 << 20).trimmingPrefix([0xef, 0xbb, 0xbf])))
    } catch { throw APIError(.invalid, "\(path): \(error)") }
    guard let entries = (file["mcpServers"] ?? file["servers"])?.objectValue else {
      throw APIError(.invalid, "\(path) has no object mcpServers")
    }
    return try entries.members.filter { $0.value["disabled"] != true }.map { member in
      let (entry, place) = (member.value, "\(path): \(member.name)")
      guard entry.objectValue != nil, entry["args"]?.arrayValue != nil || entry["args"] == nil else {
        throw APIError(.invalid, "\(place) must be an object, and its args a list")
      }
      guard ["stdio", "http", "streamable-http", "streamableHttp"].contains(entry["type"] ?? "stdio") else {
        throw APIError(.invalid, "\(place): type is \(entry["type"].text); accepted: stdio, http")
      }
      guard !entry.text().contains("${") else {
        throw APIError(
          .invalid, "\(place): ${…} is not expanded; write the value, or name a Secret in secrets or secret")
      }
      for name in ["env", "headers"].flatMap({ entry[$0]?.objectValue?.names ?? [] })
      where ["key", "token", "secret", "password", "authorization"].contains(where: name.lowercased().contains) {
        Output.error("\(place): whoever may read the agent sees \(name); secrets and secret name a Secret instead")
      }
      let program = entry["command"].map { $0.arrayValue ?? [$0] } ?? []
      let command = program + entry["args"].items
      // An agent asks nobody before it calls a tool, so lists of approved ones say nothing.
      return entry.with([
        "name": .string(member.name), "command": command.isEmpty ? .none : .array(command),
        "environment": entry["env"] ?? entry["environment"], "env": .none, "args": .none, "type": .none,
        "disabled": .none, "autoApprove": .none, "alwaysAllow": .none,
      ])
    }
  }
}
