import Bytes
import ComposeFormat
import ComposeTranslation
import JSON
import Model

/// The body of `POST /v1/compose/plans`.
struct PlanRequest: Sendable {
  enum Action: String, CaseIterable { case up, start, stop, restart, down }

  private static let fileCountMax = 256
  private static let pathBytesMax = 1024
  private static let variableCountMax = 1024
  private static let nameCountMax = 256

  let action: Action
  /// The name of the project. Only `up` may leave it out.
  let name: String?
  private(set) var removesOrphans = false
  private(set) var services: [String] = []
  private(set) var removesVolumes = false
  /// The contents of the uploaded files, by relative path.
  private var files: [String: [UInt8]] = [:]
  private var variables: [String: String] = [:]
  private var profiles: [String] = []

  /// Parses a request. Fields that belong to other actions are refused.
  init(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "")
    let actionName = try reader.string("action")
    guard let action = Action(rawValue: actionName) else {
      let accepted = Action.allCases.map(\.rawValue).joined(separator: ", ")
      throw .invalid("action", "is \"\(actionName.prefix(80))\"", accepted: accepted)
    }
    self.action = action
    let given = action == .up ? try reader.optionalString("name") : try reader.string("name")
    name = try given.map { name throws(APIError) in try Self.checked(name, field: "name") }
    switch action {
    case .up:
      let items = try reader.array("files")
      try Self.checkCount(items.count, of: "files", atMost: Self.fileCountMax)
      for (index, item) in items.enumerated() { try addFile(item, field: "files[\(index)]") }
      variables = try reader.stringMap("variables")
      try Self.checkCount(variables.count, of: "variables", atMost: Self.variableCountMax)
      profiles = try reader.stringArray("profiles")
      try Self.checkCount(profiles.count, of: "profiles", atMost: Self.nameCountMax)
      removesOrphans = try reader.optionalBool("removeOrphans") ?? false
    case .start, .stop, .restart:
      services = try reader.stringArray("services")
      try Self.checkCount(services.count, of: "services", atMost: Self.nameCountMax)
    case .down: removesVolumes = try reader.optionalBool("volumes") ?? false
    }
    try Self.refuseUnknownAndNullFields(of: json, reader)
  }

  private static func refuseUnknownAndNullFields(of json: JSON, _ reader: FieldReader) throws(APIError) {
    try reader.refuseUnknown()
    for member in json.objectValue?.members ?? [] where member.value.isNull {
      throw .invalid(reader.path(member.name), "is null", accepted: "a value, or no such field")
    }
  }

  /// Validates and returns the name of a project, which becomes part of a label selector.
  static func checked(_ name: String, field: String) throws(APIError) -> String {
    guard name.utf8.count <= Labels.lengthMax, !name.isEmpty, name == Project.normalized(name) else {
      throw .invalid(
        field, "is \"\(name.prefix(80))\"", accepted: "a-z, 0-9, - and _, starting with a letter or a digit")
    }
    return name
  }

  private static func checkCount(_ count: Int, of field: String, atMost countMax: Int) throws(APIError) {
    if count > countMax { throw .invalid(field, "has \(count) items", accepted: "up to \(countMax)") }
  }

  /// Validates an item of `files`, and stores its decoded content under its path.
  private mutating func addFile(_ item: JSON, field: String) throws(APIError) {
    var reader = try FieldReader(item, path: field)
    let path = try reader.string("path")
    guard !path.isEmpty, path.utf8.count <= Self.pathBytesMax, Paths.resolved(path) == "/" + path else {
      throw .invalid(
        reader.path("path"), "is \"\(path.prefix(80))\"",
        accepted: "a relative path without . and .. as parts, such as compose.yaml or secrets/token")
    }
    guard files[path] == nil else { throw .invalid(reader.path("path"), "is \"\(path.prefix(80))\" a second time") }
    switch (try reader.optionalString("text"), try reader.optionalString("base64")) {
    case (let text?, nil): files[path] = Array(text.utf8)
    case (nil, let encoded?):
      guard let bytes = try? Base64.decode(encoded) else {
        throw .invalid(reader.path("base64"), "is not valid Base64")
      }
      files[path] = bytes
    default: throw .invalid(field, "needs its content", accepted: "either text or base64")
    }
    try Self.refuseUnknownAndNullFields(of: item, reader)
  }

  /// The project, loaded only from the request's files and variables.
  var project: Project {
    var selection = Project.Selection()
    selection.name = name
    selection.profiles = profiles
    return Project(selection, in: Workspace(uploaded: files, environment: variables))
  }

  /// The surroundings for a translation that can read only the request's files.
  var surroundings: Surroundings {
    var surroundings = Surroundings()
    surroundings.read = { [files] path throws(APIError) in
      try Workspace(uploaded: files, environment: [:]).read(path)
    }
    return surroundings
  }
}
