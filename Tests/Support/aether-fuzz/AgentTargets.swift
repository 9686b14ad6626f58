import Glibc
import JSON

@testable import AgentRuntime
@testable import Egress

/// What models, tool servers and the programs of agents send.
let agentTargets: [String: Target] = [
  "search-pattern": Target(text: #"(?i)\b(?P<a>é+?)[^\]\d[:alpha:]ä-\u{4e00}]\x41.\1"#, run: translate(searchPattern:)),
  "character-class": Target(sample: [0, 0, 0x41, 0, 0x4E, 0, 0, 0, 0xE4], run: matchCharacterClass),
  "gitignore": Target(sample: Array("**/a\n!/b/**/[c-d]*\ne\\ \r\nb/\n".utf8)) { bytes in
    var rules = IgnoreRules()
    rules.add(file: bytes, in: "/top")
    _ = rules.ignores("/top/b/a/c", isFolder: false)
    // The last rule decides, whatever came before it.
    rules.add(file: Array("!c".utf8), in: "/top")
    precondition(!rules.ignores("/top/b/a/c", isFolder: true))
  },
  "tool-schema": Target(json: toolSchemaSample) { schema in
    _ = ToolSchema.plain(schema)
    let names = ArgumentNames(of: [["parameters": schema]])
    _ = names.own(arguments: names.plain(schema: schema).text())
  },
  "model-reasoning": Target(json: reasoningSample) { deltas in
    var reasoning = ChatReasoning()
    for delta in deltas.arrayValue ?? [] { _ = reasoning.take(delta, isStreamed: true) }
    _ = reasoning.fields.map { ChatReasoning.restoring($0, in: ["content": "a"]) }
  },
  "model-call": Target(sample: Array(modelCallSample.utf8), run: limitModelCall),
  "record-summary": Target(json: #"{"seq":1,"hash":"a","offset":0,"usage":{},"keys":[],"entries":[],"places":[]}"#) {
    _ = RecordSummary(json: $0)
    _ = try? StepRequest(json: $0)
  },
]

private let toolSchemaSample = """
  {"anyOf":[{"properties":{"$a":{"$ref":"#/d/b"}}}],"required":["$a"],
  "d":{"b":{"type":["array","null"],"items":{"enum":["c"]}}}}
  """

private let reasoningSample = """
  [{"reasoning_details":[{"type":"t","index":0,"text":"a"},{"type":"t","index":0,"signature":"s"}]},
  {"reasoning":"b","content":[{"thinking":[{"text":"c"}]}],"extra_content":1}]
  """

private let modelCallSample = """
  {"model":"m","models":["n"],"stream":true,"stream_options":{},"max_tokens":9000,"thinking":{"budget_tokens":8000},
  "options":{"num_predict":-1},"generationConfig":{"maxOutputTokens":1}}
  """

/// Returns whether `regcomp` takes an expression and finds it in a text.
private func matches(_ expression: [CChar], _ text: String) -> Bool {
  var compiled = regex_t()
  guard regcomp(&compiled, expression, REG_EXTENDED | REG_NOSUB) == 0 else { return false }
  defer { regfree(&compiled) }
  return regexec(&compiled, text, 0, nil, 0) == 0
}

/// Any pattern is translated or refused, and a text whose punctuation is escaped finds itself.
@Sendable private func translate(searchPattern text: String) {
  _ = try? POSIXPattern(text)
  let line = String(String.UnicodeScalarView(text.unicodeScalars.prefix(40).filter { $0 != "\0" }))
  let escaped = line.unicodeScalars.map { #"\.[]{}()*+?^$|"#.unicodeScalars.contains($0) ? "\\\($0)" : String($0) }
  guard let pattern = try? POSIXPattern("^" + escaped.joined() + "$") else { preconditionFailure() }
  precondition(matches(pattern.text, line))
}

/// The input has three scalars of three bytes each: the ends of a range, and one that may lie in it.
@Sendable private func matchCharacterClass(_ bytes: [UInt8]) {
  guard bytes.count >= 9 else { return }
  let values = [0, 3, 6].map { start in bytes[start..<start + 3].reduce(UInt32(0)) { $0 << 8 | UInt32($1) } % 0x11_0000
  }
  guard values[0] <= values[1], values[2] > 0, let scalar = Unicode.Scalar(values[2]) else { return }
  let range = values[0]...values[1]
  let members = CharacterClass([range])
  for (tried, isMember) in [(members, range.contains(values[2])), (members.inverted, !range.contains(values[2]))] {
    let expression = ("^".utf8 + tried.expression + "$\0".utf8).map { CChar(truncatingIfNeeded: $0) }
    precondition(matches(expression, String(scalar)) == isMember)
  }
}

/// No request leaves the proxy with a higher limit on its answer than the rule has.
@Sendable private func limitModelCall(_ body: [UInt8]) {
  let limit: Int64 = 2000
  guard var rule = EgressRule("gateway.example:443") else { preconditionFailure() }
  rule.model = ModelPolicy()
  rule.model?.maxTokens = limit
  let limitPaths: [(ModelAPI, [String])] = [
    (.completions, ["max_tokens"]), (.messages, ["max_tokens"]), (.responses, ["max_output_tokens"]),
    (.ollama, ["options", "num_predict"]), (.gemini(model: "m"), ["generationConfig", "maxOutputTokens"]),
  ]
  for (api, path) in limitPaths {
    guard let call = try? ModelCall(api, body: body, to: rule.destination, through: rule),
      let sent = try? JSON.parse(call.body)
    else { continue }
    let tokens = path.reduce(Optional(sent)) { $0?[$1] }?.integerValue
    precondition((1...limit).contains(tokens ?? 0))
  }
}
