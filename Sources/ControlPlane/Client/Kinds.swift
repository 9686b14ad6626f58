import CommonSchema
import JSON
import Model
import Spelling

/// The daemon's description of a kind; the command line has no built-in kinds.
public struct KindDescription: Sendable {
  public var kind: String
  public var plural: String
  public var singular: String
  public var names: [String]
  public var parentKind: String?
  public var columns: [PrinterColumn]
  public var summary: String
  public var schema: JSON
  /// Its deletion destroys data.
  public var holdsData: Bool
  public var verbs: [Verb]
  private var listPath: String

  public init(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "kind")
    kind = try reader.string("kind")
    plural = try reader.string("plural")
    singular = try reader.string("singular")
    names = [kind, plural, singular] + (try reader.stringArray("shortNames"))
    parentKind = try reader.optionalString("parentKind")
    summary = try reader.optionalString("summary") ?? ""
    schema = try reader.optionalObject("schema") ?? [:]
    holdsData = try reader.optionalBool("holdsData") ?? false
    listPath = try reader.optionalString("path") ?? "/v1/\(plural)"
    verbs = try reader.stringArray("verbs").compactMap(Verb.init)
    columns = []
    for item in try reader.array("columns") { columns.append(try PrinterColumn(json: item)) }
  }

  /// Reads the kind with that plural or singular, or all kinds if there is none.
  static func read(_ items: [JSON], narrowedTo name: String?) throws -> [KindDescription] {
    if let name, let item = items.first(where: { $0["plural"].text == name || $0["singular"].text == name }) {
      return [try KindDescription(item)]
    }
    return try items.map { try KindDescription($0) }
  }

  /// Finds a kind by any of its names.
  public static func find(_ name: String, among kinds: [KindDescription]) throws(APIError) -> KindDescription {
    guard let kind = kinds.first(where: { $0.names.contains { $0.lowercased() == name.lowercased() } }) else {
      let hint = Spelling.nearest(to: name, among: kinds.flatMap { [$0.singular, $0.plural] }, ignoresCase: true)
      throw APIError(
        .invalid,
        "unknown kind \"\(name)\"\(hint.map { " (did you mean \($0)?)" } ?? ""); accepted: \(kinds.map(\.plural).joined(separator: ", "))"
      )
    }
    return kind
  }

  public func path(_ name: String? = nil) -> String {
    listPath + (name.map { "/" + APIClient.segment($0) } ?? "")
  }
}

extension APIClient {
  /// - Parameters:
  ///   - withSchemas: otherwise they may be empty; they take longer to parse than most commands to run.
  ///   - name: if it is the plural or singular of a kind, the others are left out.
  public func kinds(withSchemas: Bool = false, narrowedTo name: String? = nil) async throws -> [KindDescription] {
    let list = try await call("GET", "/v1/kinds", headers: withSchemas ? [:] : ["prefer": "return=minimal"])
    return try KindDescription.read(V1.KindList(list).items, narrowedTo: name)
  }

  public func kind(_ name: String) async throws -> KindDescription {
    try KindDescription.find(name, among: try await kinds(narrowedTo: name))
  }

  /// - Parameter path: of one resource.
  public func resource(_ path: String) async throws -> V1.Resource { V1.Resource(try await call("GET", path)) }

  /// Reads the resource at a path of that kind.
  public func resource<Kind>(_ kind: Kind.Type, at path: String) async throws -> Fetched<Kind> {
    Fetched(answer: try await resource(path))
  }

  /// All resources of a kind, read page by page.
  public func list(_ kind: KindDescription, selector: String?) async throws -> (items: [V1.Resource], revision: Int64) {
    var items: [V1.Resource] = []
    var revision: Int64 = 0
    var next: String?
    repeat {
      var path = kind.path() + "?limit=1000"
      if let selector { path += "&selector=" + APIClient.segment(selector) }
      if let next { path += "&continue=" + APIClient.segment(next) }
      let page = V1.ResourceList(try await call("GET", path))
      items += page.items
      revision = page.revision
      next = page.continue
    } while next != nil
    return (items, revision)
  }
}
