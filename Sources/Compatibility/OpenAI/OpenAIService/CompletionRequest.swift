import AgentService
import Crypto
import JSON
import Model

/// A request of either API, as the runtime takes it: messages look like entries of its record, and options are named as
/// in chat completions.
struct CompletionRequest {
  /// Who answers, which decides what can be honoured.
  enum Addressee: Equatable {
    case model(provider: String)
    case program
    /// An agent that speaks `websocket`.
    case server
  }

  /// The two nest tools and formats differently, and have other names for the rest.
  enum API: String {
    case chat = "messages"
    case responses = "input"
  }

  /// What the runtime takes in one message, without the members that are added later.
  private static let bytesMax = (1 << 20) - 256
  private static let toolsMax = 128
  /// They concern OpenAI's accounts and caches, or only speed.
  private static let harmless = [
    "model", "prediction", "prompt_cache_key", "prompt_cache_options", "prompt_cache_retention", "service_tier",
  ]

  let api: API
  let addressee: Addressee
  /// Of the body.
  let digest: [UInt8]
  var isStreamed = false
  var messages: [JSON] = []
  /// The images in Base64. Until they are stored, messages refer to them by their position here.
  var images: [String] = []
  /// The other members of the prompt.
  var fields: JSONObject = [:]
  var options: JSONObject = [:]
  /// What the runtime only keeps.
  var client: JSONObject = ["created_at": .integer(Timestamp.now().milliseconds / 1000)]

  /// Reads what the APIs share.
  init(_ api: API, _ body: JSON, _ reader: inout FieldReader, to addressee: Addressee) throws {
    (self.api, self.addressee, digest) = (api, addressee, Digest.sha256(body.bytes()))
    for name in Self.harmless { _ = reader.optional(name) }
    isStreamed = try reader.optionalBool("stream") ?? false
    _ = try (reader.optionalObject("stream_options"), reader.stringMap("metadata"), reader.optionalBool("store"))
    let user = try [reader.optionalString("user"), reader.optionalString("safety_identifier")].compactMap(\.self)
    fields["user"] = user.first.map(JSON.string)
    try number("temperature", 0...2, &reader)
    try number("top_p", 0...1, &reader)
    options["parallel_tool_calls"] = try reader.optionalBool("parallel_tool_calls").map(JSON.bool)
    try Self.refuse("top_logprobs", unless: 0, "the record has no probabilities", &reader)
    try Self.refuse("moderation", "agents have none", &reader)
    try readTools(&reader)
  }

  /// The last step of reading.
  func check(_ reader: FieldReader) throws {
    try reader.refuseUnknown()
    guard !messages.isEmpty else { throw APIError.invalid(api.rawValue, "is empty", accepted: "at least one message") }
    let format = api == .chat ? "response_format" : "text.format"
    switch addressee {
    case .program, .server:
      let needed = [
        ("tools", !fields["callable"].items.isEmpty), (format, options["response_format"] != nil),
        ("stop", options["stop"] != nil), ("logit_bias", options["logit_bias"] != nil),
      ]
      if let (name, _) = needed.first(where: \.1) {
        throw OpenAIError.unsupported(name, "this agent is a program, which accepts only text")
      }
      if addressee == .server, fields["previous"] != nil {
        throw OpenAIError.unsupported("previous_response_id", "the agent's server keeps no record")
      }
      if addressee == .server, messages.last?["type"] != "prompt" {
        throw OpenAIError.unsupported(api.rawValue, "the agent's server answers only a last message of the user")
      }
    case .model(provider: "anthropic"):
      if options["logit_bias"] != nil { throw OpenAIError.unsupported("logit_bias", "the agent's provider has none") }
      if options["response_format"]?["type"] == "json_object" {
        throw OpenAIError.unsupported(format, "the agent's provider has json_schema, but not json_object")
      }
    case .model: break
    }
    guard prompt(key: "").bytes().count <= Self.bytesMax else {
      throw OpenAIError(
        400, "\(api.rawValue) and tools have more than 1 MiB", code: "context_length_exceeded", parameter: api.rawValue)
    }
  }

  // MARK: For the runtime

  func prompt(key: String) -> JSON {
    JSON.object(fields).with([
      "type": "conversation", "request_id": .string(key), "key": .string(key), "messages": .array(messages),
      "options": .object(options), "client": .object(client),
    ])
  }

  /// For a server, which remembers for itself: what follows its last answer.
  func plainPrompt(key: String) -> JSON {
    let new = messages.suffix(messages.reversed().prefix { $0["type"] != "step_end" }.count)
    let opening = new.count == messages.count ? [fields["instructions"].text] : []
    let texts = (opening + new.map { ($0["prompt"] ?? $0["text"] ?? $0["result"]).text }).filter { !$0.isEmpty }
    return ["type": "prompt", "request_id": .string(key), "prompt": .string(texts.joined(separator: "\n\n"))]
  }

  /// - Parameter event: what the runtime has said instead of recording the prompt.
  func refusal(_ event: JSON) -> OpenAIError {
    var error = OpenAIError(ending: event)
    switch event["code"].text {
    case "not_found": return .noResponse(client["previous_response_id"].text, parameter: "previous_response_id")
    // A runtime that names the request has read its JSON, so it is the type that it does not know.
    case "parse_error" where !event["request_id"].text.isEmpty:
      return OpenAIError(409, "the agent runs an older runtime; aether agent restart renews it", code: "conflict")
    case "parse_error": return OpenAIError(400, "the request is nested too deeply", code: "invalid_value")
    case "bad_request": (error.message, error.parameter) = (api.rawValue + " " + error.message, api.rawValue)
    default: error.mayBeRepeated = error.status != 400
    }
    return error
  }

  // MARK: Parts of requests

  static func refuse(_ name: String, unless usual: JSON = .null, _ reason: String, _ reader: inout FieldReader) throws {
    if let value = reader.optional(name), value != usual { throw OpenAIError.unsupported(reader.path(name), reason) }
  }

  mutating func number(_ name: String, _ range: ClosedRange<Double>, _ reader: inout FieldReader) throws {
    guard let value = reader.optional(name) else { return }
    guard value.doubleValue.map(range.contains) == true else {
      throw APIError.invalid(
        name, "is \(value.text().prefix(40))", accepted: "a number from \(range.lowerBound) to \(range.upperBound)")
    }
    options[name] = value
  }

  mutating func limit(_ name: String, _ reader: inout FieldReader) throws {
    guard let count = try reader.optionalInteger(name) else { return }
    guard count > 0 else { throw APIError.invalid(name, "is \(count)", accepted: "1 or more") }
    options["max_tokens"] = .integer(count)
  }

  mutating func readFormat(_ name: String, _ outer: inout FieldReader) throws {
    guard let format = outer.optional(name) else { return }
    var reader = try FieldReader(format, path: outer.path(name))
    switch try reader.string("type") {
    case "text": break
    case "json_object": options["response_format"] = ["type": "json_object"]
    case "json_schema":
      var inner = try nested("json_schema", &reader)
      guard let schema = try inner.optionalObject("schema") else {
        throw APIError.invalid(inner.path("schema"), "is missing")
      }
      options["response_format"] = [
        "type": "json_schema", "json_schema": try Self.described(&inner).with(["schema": schema]),
      ]
    case let type:
      throw APIError.invalid(
        reader.path("type"), "is \"\(type.prefix(80))\"", accepted: "text, json_object, json_schema")
    }
  }

  /// Adds a message with a role and a `content`.
  mutating func readMessage(_ reader: inout FieldReader, calls: [JSON] = []) throws {
    let (role, name) = (try reader.string("role"), try reader.optionalString("name").map(JSON.string))
    let isEmpty = role == "assistant" && reader.optional("content") == nil
    let text = try isEmpty ? "" : Self.text("content", &reader, allowsImages: role == "user" || role == "tool")
    let images = try readImages("content", &reader)
    switch role {
    case "system", "developer": messages.append(["type": "system", "text": text])
    case "user": messages.append(JSON.null.with(["type": "prompt", "prompt": text, "name": name, "images": images]))
    case "assistant":
      messages.append(JSON.null.with(["type": "step_end", "text": text, "calls": .array(calls), "name": name]))
    case "tool" where api == .chat:
      messages.append(Self.result(try reader.string("tool_call_id"), text).with(["images": images]))
    default:
      throw APIError.invalid(
        reader.path("role"), "is \"\(role.prefix(80))\"",
        accepted: "system, developer, user, assistant" + (api == .chat ? ", tool" : ""))
    }
  }

  static func result(_ id: String, _ text: JSON) -> JSON {
    ["type": "tool_complete", "tool_id": .string(id), "result": text]
  }

  /// - Parameter reader: of an object with `name` and `arguments`.
  static func call(_ id: String, _ reader: inout FieldReader) throws -> JSON {
    let (name, text) = (try reader.string("name"), try reader.string("arguments"))
    // A model may have written anything there.
    let limits = JSONLimits(depthMax: 48, roundsIntegers: false)
    let arguments = text.isEmpty ? [:] : (try? JSON.parse(text, limits: limits)) ?? .string(text)
    return ["id": .string(id), "name": .string(name), "args": arguments]
  }

  /// A string, or parts with text, which become lines.
  static func text(_ name: String, _ reader: inout FieldReader, allowsImages: Bool = false) throws -> JSON {
    guard let parts = reader.optional(name)?.arrayValue else { return .string(try reader.string(name)) }
    let texts = try parts.enumerated().compactMap { index, part -> String? in
      var part = try FieldReader(part, path: reader.path("\(name)[\(index)]"))
      switch try part.string("type") {
      case "text", "input_text", "output_text": return try part.string("text")
      case "refusal": return try part.string("refusal")
      case let type where allowsImages && imageTypes.contains(type): return nil
      case let type:
        throw OpenAIError.unsupported(
          part.path("type"),
          "it is \(type.prefix(80)), and agents accept only text, and images from users and tools; "
            + "put files into the workspace")
      }
    }
    return .string(texts.joined(separator: "\n"))
  }

  /// Chat completions have in a member what responses have beside `type`.
  private func nested(_ name: String, _ reader: inout FieldReader) throws -> FieldReader {
    api == .chat ? try FieldReader(reader.required(name), path: reader.path(name)) : reader
  }

  private static func described(_ reader: inout FieldReader) throws -> JSON {
    let name = try reader.string("name")
    guard (1...64).contains(name.utf8.count),
      name.allSatisfy(\.fitsToolName)
    else {
      throw APIError.invalid(
        reader.path("name"), "is \"\(name.prefix(80))\"", accepted: "1 to 64 of a-z, A-Z, 0-9, _ and -")
    }
    return JSON.null.with([
      "name": .string(name), "description": try reader.optionalString("description").map(JSON.string),
      "strict": try reader.optionalBool("strict").map(JSON.bool),
    ])
  }

  private func function(_ tool: JSON, path: String) throws -> FieldReader {
    var reader = try FieldReader(tool, path: path)
    guard case let type = try reader.string("type"), type != "function" else { return try nested("function", &reader) }
    throw OpenAIError.unsupported(
      reader.path("type"), "it is \(type.prefix(80)), and a client can bring only functions")
  }

  private mutating func readTools(_ reader: inout FieldReader) throws {
    var (tools, names) = ([JSON](), [String]())
    for (index, tool) in try reader.array("tools").enumerated() {
      guard index < Self.toolsMax else {
        throw APIError.invalid("tools", "has too many", accepted: "up to \(Self.toolsMax)")
      }
      var function = try function(tool, path: "tools[\(index)]")
      let tool = try Self.described(&function).with(["parameters": function.optionalObject("parameters")])
      guard !names.contains(tool["name"].text) else { throw APIError.invalid(function.path("name"), "is given twice") }
      tools.append(tool)
      names.append(tool["name"].text)
    }
    func name(_ tool: JSON, path: String) throws -> String {
      var function = try function(tool, path: path)
      guard case let name = try function.string("name"), names.contains(name) else {
        throw APIError.invalid(function.path("name"), "is none of the tools")
      }
      return name
    }
    var (callable, mode) = (names, reader.optional("tool_choice") ?? "auto")
    if mode["type"] == "allowed_tools" {
      var outer = try FieldReader(mode, path: "tool_choice")
      var allowed = try nested("allowed_tools", &outer)
      callable = try allowed.array("tools").enumerated().map { try name($1, path: allowed.path("tools[\($0)]")) }
      mode = .string(try allowed.string("mode"))
    }
    switch mode {
    case "auto": break
    case "none": callable = []
    case "required" where !callable.isEmpty: options["tool_choice"] = mode
    case .object:
      callable = [try name(mode, path: "tool_choice")]
      options["tool_choice"] = ["type": "function", "function": ["name": .string(callable[0])]]
    default:
      throw APIError.invalid(
        "tool_choice", "is \(mode.text().prefix(80))", accepted: "auto, none, and with tools: required, or one of them")
    }
    (fields["tools"], fields["callable"]) = (.array(tools), .array(callable.map(JSON.string)))
  }
}
