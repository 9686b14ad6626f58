import Glibc
import JSON

/// What the node tells an agent: parts of its specification, in bytes and milliseconds. It stays in memory, since
/// the environment may have values of secrets.
struct Configuration {
  var json: JSON = [:]

  var agentID: String { json["agentId"].text }
  /// `IPV4:PORT` of the egress proxy, which also takes heartbeats and calls of the node's tools.
  var proxy: String { json["proxy"].text }
  var model: JSON { json["model"] ?? [:] }
  /// What a template of E2B's API sets: `user`, `directory`, `start` and `ready`.
  var e2bProcess: JSON { json["e2bProcess"] ?? [:] }
  var tools: JSON { json["tools"] ?? [:] }
  /// The runtime itself talks to a provider: the agent is neither scripted nor somebody else's program.
  var usesProvider: Bool { json["speaks"] == nil && model["provider"] != nil && model["provider"] != "scripted" }
  var retryTime: Duration { .milliseconds(model["retryFor"]?.integerValue ?? 300_000) }
  var contextBytes: Int { Int(model["context"]?.integerValue ?? 256 << 10) }
  var callsMax: Int { Int(tools["maxCalls"]?.integerValue ?? 100) }
  var toolTime: Duration { .milliseconds(tools["timeout"]?.integerValue ?? 60_000) }
  var permissionTime: Duration { .milliseconds(json["permissionTimeout"]?.integerValue ?? 600_000) }

  /// For the programs that the agent starts.
  var environment: [String: String] {
    var all: [String: String] = [:]
    for case let text? in sequence(first: environ, next: { $0 + 1 }).lazy.map(\.pointee).prefix(while: { $0 != nil }) {
      let parts = String(cString: text).utf8.split(separator: 61, maxSplits: 1, omittingEmptySubsequences: false)
      all[parts[0].text] = parts.dropFirst().first?.text
    }
    for member in json["environment"]?.objectValue?.members ?? [] { all[member.name] = member.value.stringValue }
    return all
  }
}
