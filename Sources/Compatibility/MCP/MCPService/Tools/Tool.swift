import Gateway
import JSON
import Model
import YAML

/// A tool: its entry in `tools.yaml`, and what it does.
struct Tool: Sendable {
  /// Gets arguments that fit the schema, with their defaults, and returns the structured result.
  typealias Work = @Sendable (API, JSON) async throws -> JSON

  /// Below the 1 MiB at which clients refuse an event.
  private static let resultBytesMax = 1000 << 10
  private static let work: [String: Work] = [
    "create": { try await $0.create($1) }, "run": { try await $0.run($1) }, "read_file": { try await $0.readFile($1) },
    "write_file": { try await $0.writeFile($1) }, "fork": { try await $0.fork($1) },
    "control": { try await $0.control($1) }, "prompt": { try await $0.prompt($1) }, "get": { try await $0.get($1) },
    "delete": { try await $0.delete($1) }, "read_logs": { try await $0.readLogs($1) },
    "apply": { try await $0.apply($1) }, "explain": { try $0.explain($1) },
  ]

  let definition: JSON
  private let schema: Schema
  private let work: Work

  var name: String { definition["name"].text }
  var isReadOnly: Bool { definition["annotations"]?["readOnlyHint"] == true }

  static func all(_ gateway: Gateway) throws -> [Tool] {
    try YAML.parseOne(String(decoding: PackageResources.tools_yaml, as: UTF8.self)).value.arrayValue?.map { entry in
      let entry = withKinds(entry, gateway)
      guard let work = work[entry["name"].text] else {
        throw APIError(.internal, "\(entry["name"].text) is not a tool")
      }
      return Tool(definition: entry, schema: try Schema(json: entry["inputSchema"] ?? .null), work: work)
    } ?? []
  }

  /// Replaces `x-verb` by an `enum` of the kinds that have that verb.
  private static func withKinds(_ json: JSON, _ gateway: Gateway) -> JSON {
    guard let object = json.objectValue else { return json }
    guard let verb = Verb(rawValue: json["x-verb"].text) else {
      return .object(JSONObject(uniqueMembers: object.members.map { .init($0.name, withKinds($0.value, gateway)) }))
    }
    let kinds = gateway.workloads.filter { $0.verbs.contains(verb) }.compactMap { gateway.kinds[$0.kind]?.singular }
    return json.with(["x-verb": .none, "enum": kinds.json])
  }

  /// Failures are results, which the model reads. They have no structured content: clients would check that against
  /// the schema of a success.
  func call(_ arguments: JSON, _ api: API) async throws(CancellationError) -> JSON {
    func content(_ text: String) -> JSON { [["type": "text", "text": .string(text)]] }
    do {
      let arguments = normalized(arguments)
      try schema.validate(arguments, path: "arguments")
      let value = try await work(api, schema.fillingDefaults(arguments))
      let result: JSON = ["content": content(value.text()), "structuredContent": value, "isError": false]
      guard result.bytes().count <= Tool.resultBytesMax else {
        throw APIError(.tooLarge, "\(name) has succeeded, but its result is too long to be sent")
      }
      return result
    } catch {
      if Task.isCancelled { throw CancellationError() }
      let error = APIError(wrapping: error)
      return ["content": content(error.description + "\n" + advice(for: error)), "isError": true]
    }
  }

  /// Accepts what models and clients are known to send: `null` for an argument that is left out, objects and numbers
  /// as JSON in a string, and a kind as resources spell it.
  private func normalized(_ arguments: JSON) -> JSON {
    var normal: JSONObject = [:]
    for member in arguments.objectValue?.members ?? [] where !member.value.isNull {
      var value = member.value
      if let text = value.stringValue, let type = definition["inputSchema"]?["properties"]?[member.name]?["type"] {
        if member.name == "kind" { value = .string(text.lowercased()) }
        if type != "string", let parsed = try? JSON.parse(text) { value = parsed }
      }
      normal.appendUnique(member.name, value)
    }
    return .object(normal)
  }

  private func advice(for error: APIError) -> String {
    switch error.code {
    case .invalid where ["create", "apply"].contains(name):
      "Correct that and call again; explain lists the fields of a kind."
    case .invalid: "Correct that and call again."
    case .notFound:
      "Check the name: get lists the workloads, or the resources of a kind, and read_file the entries of a directory."
    case .alreadyExists: "Use the one that exists, choose another name, or delete it first."
    case .unauthenticated, .forbidden: "Calling again will not help. Tell the user, who can ask for the permission."
    case .approvalPending: "It takes effect once it is approved. Tell the user, and do not repeat the call."
    case .rateLimited: "Wait \(error.retryAfterSeconds ?? 1) s, then call again."
    case .tooLarge: "Ask for less at once."
    case .conflict, .failedPrecondition, .unavailable:
      "If that is about a resource, get shows its state and events; control starts or wakes it."
    default: "It may have taken effect in part: look with get before you call again."
    }
  }
}

extension API {
  /// The resource that the arguments `kind` and `name` stand for.
  func target(_ arguments: JSON) throws(APIError) -> Target {
    Target(kind: try kind(arguments["kind"].text), name: arguments["name"].text)
  }
}
