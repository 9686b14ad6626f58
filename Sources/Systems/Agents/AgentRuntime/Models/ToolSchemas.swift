import JSON

/// Renames the arguments of tools that Anthropic refuses, such as OData's `$filter`, and gives them their names back.
struct ArgumentNames {
  private static let lengthMax = 64

  private var plainByOwn: [String: String] = [:]
  private var ownByPlain: [String: String] = [:]

  /// Renames nothing.
  init() {}

  /// - Parameter functions: Tools, each with its schema in `parameters`.
  init(of functions: [JSON]) {
    for function in functions { collect(in: function["parameters"] ?? [:]) }
  }

  private mutating func collect(in schema: JSON) {
    for name in schema["properties"]?.objectValue?.names ?? [] {
      let kept = name.utf8.filter { Tool.wireName([$0].text) == [$0].text || $0 == UInt8(ascii: ".") }
      guard kept.count < name.utf8.count || !(1...Self.lengthMax).contains(kept.count) else { continue }
      // The hash keeps `$filter` apart from `filter`, and from the keys of any free-form object.
      let hash = name.utf8.reduce(UInt32(0x811c_9dc5)) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
      let plain = kept.prefix(Self.lengthMax - 9).text + "_" + String(hash, radix: 16)
      plainByOwn[name] = plain
      ownByPlain[plain] = name
    }
    for inner in schema.arrayValue ?? schema.objectValue?.members.map(\.value) ?? [] { collect(in: inner) }
  }

  /// Returns a schema with the names that the model sees.
  func plain(schema: JSON) -> JSON {
    guard !plainByOwn.isEmpty else { return schema }
    if let items = schema.arrayValue { return .array(items.map(plain(schema:))) }
    guard let members = schema.objectValue?.members else { return schema }
    var result = JSONObject(uniqueMembers: members.map { .init($0.name, plain(schema: $0.value)) })
    if let properties = result["properties"]?.objectValue {
      result["properties"] = .object(JSONObject(properties.members.map { (plainByOwn[$0.name] ?? $0.name, $0.value) }))
    }
    if result["required"]?.arrayValue != nil {
      result["required"] = .array(result["required"].words.map { .string(plainByOwn[$0] ?? $0) })
    }
    return .object(result)
  }

  /// Returns an entry whose calls have the names that the model sees.
  func plain(entry: JSON) -> JSON {
    guard !plainByOwn.isEmpty, let calls = entry["calls"]?.arrayValue else { return entry }
    return entry.with([
      "calls": .array(calls.map { $0.with(["args": Self.renamed($0["args"] ?? [:], by: plainByOwn)]) })
    ])
  }

  /// Returns the arguments of a model's call, as JSON text, with the names that the tool has.
  func own(arguments: String) -> String {
    guard !ownByPlain.isEmpty, let json = Tool.exactArguments(arguments) else { return arguments }
    return Self.renamed(json, by: ownByPlain).text()
  }

  private static func renamed(_ value: JSON, by names: [String: String]) -> JSON {
    if let items = value.arrayValue { return .array(items.map { renamed($0, by: names) }) }
    guard let members = value.objectValue?.members else { return value }
    return .object(JSONObject(members.map { (names[$0.name] ?? $0.name, renamed($0.value, by: names)) }))
  }
}

/// Reduces the JSON Schema of a tool's arguments to what a provider accepts. The tool still checks what this leaves out.
enum ToolSchema {
  private static let combinations = ["allOf", "anyOf", "oneOf"]
  /// References can be cyclic, and can multiply a schema's size.
  private static let referenceDepthMax = 3
  private static let inlinedReferencesMax = 200

  /// Returns the schema as an object without alternatives at its top, as Anthropic demands.
  static func withoutTopAlternatives(_ schema: JSON) -> JSON {
    var result = schema.with(["type": "object"]).objectValue ?? [:]
    guard combinations.contains(where: { schema[$0] != nil }) else { return .object(result) }
    var properties = JSONObject()
    for part in [schema] + combinations.flatMap({ schema[$0].items }) {
      for member in part["properties"]?.objectValue?.members ?? [] where properties[member.name] == nil {
        properties.appendUnique(member.name, member.value)
      }
    }
    for keyword in combinations { result[keyword] = .none }
    result["properties"] = .object(properties)
    return .object(result)
  }

  /// Returns the schema in the subset of OpenAPI 3.0 that Gemini takes, or `nil` if the tool has no arguments.
  static func plain(_ schema: JSON) -> JSON? {
    var referencesLeft = inlinedReferencesMax
    let result = plain(withoutTopAlternatives(schema), in: schema, depth: 0, &referencesLeft)
    return result["properties"] == nil ? .none : result
  }

  private static func plain(_ given: JSON, in root: JSON, depth: Int, _ referencesLeft: inout Int) -> JSON {
    let description = given["description"]?.stringValue.map(JSON.string)
    if let reference = given["$ref"]?.stringValue {
      referencesLeft -= 1
      let target = reference.split(separator: "/").dropFirst().reduce(Optional(root)) { $0?[String($1)] }
      guard let target, depth < referenceDepthMax, referencesLeft >= 0 else {
        return JSON.null.with(["type": "object", "description": description])
      }
      let result = plain(target, in: root, depth: depth + 1, &referencesLeft)
      return result.with(["description": description ?? result["description"]])
    }
    let alternatives = combinations.flatMap { given[$0].items }.filter { $0["type"] != "null" }
    if given["type"] == nil, let first = alternatives.first {
      let result = plain(first, in: root, depth: depth, &referencesLeft)
      return result.with(["description": description ?? result["description"]])
    }
    let stated = given["type"]?.stringValue ?? given["type"].words.first { $0 != "null" }
    let type = stated ?? (given["properties"] != nil ? "object" : "string")
    var result = JSON.null.with(["type": .string(type), "description": description])
    let choices = given["const"].map { [$0] } ?? given["enum"].items
    if type == "string", case let words = choices.filter({ $0.stringValue != nil }), !words.isEmpty {
      result = result.with(["enum": .array(words)])
    }
    if type == "array" {
      result = result.with(["items": plain(given["items"] ?? [:], in: root, depth: depth, &referencesLeft)])
    }
    guard let members = given["properties"]?.objectValue?.members, !members.isEmpty else { return result }
    let properties = JSONObject(members.map { ($0.name, plain($0.value, in: root, depth: depth, &referencesLeft)) })
    let required = given["required"].items.filter { properties[Optional($0).text] != nil }
    return result.with(["properties": .object(properties), "required": required.isEmpty ? .none : .array(required)])
  }
}
