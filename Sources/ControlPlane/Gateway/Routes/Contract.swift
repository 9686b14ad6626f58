import JSON
import Model
import YAML

/// The OpenAPI description of the whole API, merged from those of the gateway and the services.
enum Contract {
  /// - Parameter parts: the gateway's part comes first. Its `x-responses` are responses that every operation has in
  ///   addition to its own.
  static func assemble(_ parts: [[UInt8]], kinds: [KindDefinition]) throws -> JSON {
    var whole: JSON = [:]
    for part in parts { whole = merged(whole, try YAML.parse(part).first?.value ?? [:]) }
    var contract = whole.objectValue ?? [:]
    let shared = contract["x-responses"]
    contract["x-responses"] = nil
    var paths = contract["paths"]?.objectValue ?? [:]
    for path in paths.members {
      var item = path.value.objectValue ?? [:]
      for method in item.members {
        let isOpen = method.value["security"]?.arrayValue?.isEmpty == true
        let answers = [shared?["all"], isOpen ? nil : shared?["withToken"]].compactMap(\.self)
        item[method.name] = answers.reduce(method.value, answering)
      }
      paths[path.name] = .object(item)
    }
    contract["paths"] = .object(paths)
    let plurals: JSON = ["schema": ["enum": .array(kinds.filter { !$0.lendsPath }.map { .string($0.plural) })]]
    return merged(.object(contract), ["components": ["parameters": ["Kinds": plurals]]])
  }

  /// Merges objects member by member and concatenates lists; for other values the second one wins.
  private static func merged(_ first: JSON, _ second: JSON) -> JSON {
    switch (first, second) {
    case (.object(var object), .object(let other)):
      for member in other.members {
        object[member.name] = object[member.name].map { merged($0, member.value) } ?? member.value
      }
      return .object(object)
    case (.array(let items), .array(let others)): return .array(items + others)
    default: return second
    }
  }

  /// Adds responses to an operation, by status and by name in `components.responses`; its `x-errors` replaces the names.
  private static func answering(_ operation: JSON, _ answers: JSON) -> JSON {
    var responses: JSONObject = [:]
    for answer in answers.objectValue?.members ?? [] {
      responses[answer.name] = [
        "$ref": .string("#/components/responses/\((operation["x-errors"] ?? answer.value).stringValue ?? "")")
      ]
    }
    return merged(["responses": .object(responses)], operation)
  }
}
