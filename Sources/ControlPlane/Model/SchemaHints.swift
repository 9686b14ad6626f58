import JSON
import Spelling

/// Hints for validation errors: a valid example, or the field that was probably meant.
extension Schema {
  /// Maps the field names of Docker, Compose and Kubernetes to Aether's.
  private static let foreignNames = [
    "volumes": "mounts", "volumeMounts": "mounts", "resources": "limits", "workingDir": "directory",
    "working_dir": "directory", "workdir": "directory", "containerPort": "port", "cmd": "command",
    "entrypoint": "command", "mountPath": "target", "imagePullPolicy": "pull", "restartPolicy": "restart",
  ]

  /// Returns the field that an unknown name probably stands for.
  static func field(like name: String, among names: [String]) -> String? {
    if let own = foreignNames[name], names.contains(own) { return own }
    return Spelling.nearest(to: name, among: names, ignoresCase: true)
      ?? names.first { name.count >= 3 && $0.hasPrefix(name) }
  }

  /// Returns ``accepted``, with an example added if the name of the type does not say what to write.
  func accepted(showing given: JSON?) -> String {
    switch self {
    case .object, .array, .oneOf: "\(accepted), such as \((given ?? example).flowText)"
    default: accepted
    }
  }

  /// A small value that the schema accepts.
  public var example: JSON {
    switch self {
    case .object(let rule): rule.example
    case .array(let items, let count): .array(Array(repeating: items.example, count: max(1, count.lowerBound)))
    case .string(let rule): .string(rule.example)
    case .integer(let range): .integer(min(max(1, range.lowerBound), range.upperBound))
    case .number(let range): .number(min(max(1, range.lowerBound), range.upperBound))
    case .boolean: true
    case .quantity(.cpu): "500m"
    case .quantity(.bytes): "256Mi"
    case .quantity(.duration): "30s"
    case .oneOf(let options): options.first?.example ?? .null
    }
  }
}

extension Schema.ObjectRule {
  fileprivate var example: JSON {
    var object: JSONObject = [:]
    let exampleProperties =
      required.isEmpty
      ? Array(properties.prefix(max(1, count.lowerBound))) : properties.filter { required.contains($0.name) }
    for property in exampleProperties { object[property.name] = property.example ?? property.schema.example }
    if case .schema(let values) = additional, object.isEmpty { object["NAME"] = values.example }
    return .object(object)
  }
}

extension Schema.StringRule {
  fileprivate var example: String {
    if let firstAllowed = allowed.first { return firstAllowed }
    switch format {
    case .resourceName: return "name"
    case .absolutePath: return "/data"
    case .ip: return "127.0.0.1"
    case .signal: return "SIGTERM"
    case nil: return length.contains(4) ? "TEXT" : String(repeating: "x", count: max(1, length.lowerBound))
    }
  }
}

extension JSON {
  /// The value as one line of YAML that can be pasted into a manifest.
  fileprivate var flowText: String {
    switch self {
    case .object(let object):
      "{" + object.members.map { "\($0.name): \($0.value.flowText)" }.joined(separator: ", ") + "}"
    case .array(let items): "[" + items.map(\.flowText).joined(separator: ", ") + "]"
    default: text()
    }
  }
}
