import CommonSchema
import ComposeSchema
import JSON
import Model
import YAML

/// A resource from a file, with its position.
public struct Manifest: Sendable {
  public var file: String
  public var document: YAMLDocument
  public var json: JSON
  /// Position in the document, such as `items[2]`; empty: the whole document.
  public var place = ""
  /// The source from which it was created in addition to its document; `nil`: none.
  public var origin: (any ManifestOrigin)?
  /// Whether its file takes variables.
  var hasVariables = false

  public init(file: String, document: YAMLDocument) {
    self.file = file
    self.document = document
    json = document.value
  }

  private init(file: String, document: YAMLDocument, item: JSON, at place: String) {
    self.file = file
    self.document = document
    self.place = place
    json = item
  }

  public var kind: String { V1.Manifest(json).kind }
  public var name: String { V1.Manifest(json).metadata.name }

  /// Why a resource that `get` has printed must not be declared again; `nil`: it can be.
  var reasonToSkip: String? {
    let metadata = V1.Resource(json).metadata
    if let maker = metadata.annotations[Metadata.madeBy] { return "it is managed by \(maker)" }
    if kind == V1.Project.kind { return "only aether compose declares projects" }
    if metadata.annotations[Metadata.attachedRun] != nil { return "it belongs to a command in the foreground" }
    return metadata.deletedAt == nil ? nil : "it was being deleted"
  }

  /// The daemon ignores the status, which is often the largest part.
  var withoutStatus: JSON { json["status"]?.objectValue == nil ? json : V1.Resource(json).without(.status).json }

  /// Reads files (YAML or JSON, with one or more documents), directories of `.yaml`, `.yml` and `.json` files, or `-`,
  /// and the files that they include.
  ///
  /// - Parameter readsSources: whether to read also the source files that manifests refer to.
  /// - Parameter roundsIntegers: `false`: an integer that would lose digits is an error.
  public static func load(
    _ paths: [String], _ readers: [any ManifestReader], readsSources: Bool = true, variables: Variables = Variables(),
    roundsIntegers: Bool = true
  ) throws -> [Manifest] {
    var manifests: [Manifest] = []
    for file in try ManifestFiles.read(paths, variables, roundsIntegers: roundsIntegers) {
      let first = manifests.count
      do {
        for document in file.documents {
          let value = document.value
          if let items = list(value, of: document, file.path) {
            manifests += items
            continue
          }
          let text = file.isWhole ? String(decoding: file.bytes, as: UTF8.self) : YAML.text(value)
          if let several = try readers.firstNonNil({ try $0.manifests(of: document, text, file.path) }) {
            manifests += several
            continue
          }
          var manifest = Manifest(file: file.path, document: document)
          for reader in readers { try reader.read(&manifest, text, isWhole: file.isWhole, readsSources: readsSources) }
          manifests.append(manifest)
        }
      } catch let error as YAMLError { throw APIError(.invalid, "\(file.path):\(error)") }
      for index in first..<manifests.count { manifests[index].hasVariables = file.variables != nil }
    }
    guard !manifests.isEmpty else {
      throw APIError(.invalid, "\(paths.joined(separator: ", ")): no resources found")
    }
    return manifests
  }

  /// The resources of a list in the format of `get -o json`.
  private static func list(_ value: JSON, of document: YAMLDocument, _ file: String) -> [Manifest]? {
    let items = value["kind"] == nil || value["kind"] == "List" ? value["items"]?.arrayValue : nil
    return (items ?? value.arrayValue)?.enumerated().map { index, item in
      Manifest(file: file, document: document, item: item, at: (items == nil ? "" : "items") + "[\(index)]")
    }
  }

  /// Replaces `spec.source`.
  public mutating func setSource(_ source: JSON) {
    var resource = json.objectValue ?? [:]
    var spec = resource["spec"]?.objectValue ?? [:]
    spec["source"] = source
    resource["spec"] = .object(spec)
    json = .object(resource)
  }

  /// The path in `source: {file: NAME}`, which manifests of some kinds have; relative to the directory of the manifest.
  /// The daemon itself reads no files.
  public func sourcePath(of kind: String) throws(APIError) -> String? {
    guard self.kind == kind, let given = json["spec"]?["source"]?.objectValue, given.names == ["file"] else {
      return nil
    }
    guard let name = given["file"]?.stringValue, !name.isEmpty else { throw sourceFault("is not a file name") }
    let folder = file.split(separator: "/", omittingEmptySubsequences: false).dropLast().joined(separator: "/")
    return name.hasPrefix("/") || file == "-" || !file.contains("/") ? name : "\(folder)/\(name)"
  }

  public func sourceFault(_ problem: String) -> APIError {
    Manifest.located(.invalid("spec.source.file", problem), in: [self])
  }

  /// The resource that `delete` removes.
  ///
  /// - Throws: ``APIError`` `invalid` with the position in the file.
  public func target(among kinds: [KindDescription]) throws(APIError) -> (kind: KindDescription, name: String) {
    func fault(_ field: String, _ problem: String) -> APIError {
      Manifest.located(.invalid(field, problem), in: [self])
    }
    guard let kind = kinds.first(where: { $0.kind == kind }) else {
      let known = kinds.map(\.kind).joined(separator: ", ")
      throw fault("kind", kind.isEmpty ? "is missing" : "is \"\(kind)\"; accepted: \(known)")
    }
    guard !name.isEmpty else { throw fault("metadata.name", "is missing") }
    return (kind, name)
  }

  /// Converts the values of variables to the numbers and truth values that the kind expects.
  mutating func convertVariables(among kinds: [KindDescription]) {
    guard hasVariables, let spec = V1.Manifest(json).spec, let kind = kinds.first(where: { $0.kind == kind }),
      let schema = try? Schema(json: kind.schema)
    else { return }
    json = json.with(["spec": schema.converting(spec)])
  }

  /// Adds the position in the file to an error of the daemon.
  public static func located(_ error: APIError, in manifests: [Manifest]) -> APIError {
    guard var field = error.field else { return error }
    var manifest = manifests.count == 1 ? manifests.first : nil
    var message = error.message
    if let (index, own) = error.document, manifests.indices.contains(index) {
      manifest = manifests[index]
      field = own.field ?? ""
      message = own.message
    }
    guard let manifest else { return error }
    if field == "spec.source",
      let located = manifest.origin?.located(
        APIError(error.code, message, field: field, accepted: error.accepted), in: manifest)
    {
      return located
    }
    let place = manifest.place.isEmpty || field.isEmpty ? manifest.place + field : "\(manifest.place).\(field)"
    let position = manifest.document.location(of: place).position
    return APIError(error.code, "\(manifest.file):\(position): \(message)", field: field, accepted: error.accepted)
  }
}

/// Converts a system's own file formats to resources, and reads the files that its resources refer to.
public protocol ManifestReader: Sendable {
  /// Converts a document in the system's own format to resources; `nil` if it has another format.
  func manifests(of document: YAMLDocument, _ text: String, _ file: String) throws -> [Manifest]?
  /// Completes a manifest: converts a document in the system's own format to a resource, and reads the files that it
  /// refers to.
  ///
  /// - Parameters:
  ///   - text: text of its document.
  ///   - isWhole: whether the document is the whole file.
  func read(_ manifest: inout Manifest, _ text: String, isWhole: Bool, readsSources: Bool) throws
  /// Warnings for the author of an accepted manifest.
  func warnings(of manifest: Manifest) -> [String]
}

extension ManifestReader {
  public func manifests(of document: YAMLDocument, _ text: String, _ file: String) throws -> [Manifest]? { nil }
  public func warnings(of manifest: Manifest) -> [String] { [] }
}

/// The source from which a manifest was created in addition to its document.
public protocol ManifestOrigin: Sendable {
  /// Uploads what the daemon needs before it can accept the manifest.
  func upload(_ manifest: inout Manifest, _ client: APIClient) async throws
  /// Replaces the position of an error about `spec.source` by that in the source file; `nil`: the source is in the
  /// document.
  func located(_ error: APIError, in manifest: Manifest) -> APIError?
}

extension ManifestOrigin {
  public func upload(_ manifest: inout Manifest, _ client: APIClient) async throws {}
  public func located(_ error: APIError, in manifest: Manifest) -> APIError? { nil }
}

extension Sequence {
  fileprivate func firstNonNil<Value>(_ body: (Element) throws -> Value?) rethrows -> Value? {
    for element in self { if let value = try body(element) { return value } }
    return nil
  }
}
