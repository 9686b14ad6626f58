import JSON

/// The types that `make generate` writes from `schemas/`, such as `V1.Cell.Spec`.
public enum V1 {}

/// A resource, as it is stored or as a client has read it. Each kind adds typed views, such as `cellSpec`.
public protocol ResourceParts {
  var spec: JSON { get set }
  var status: JSON { get set }
}

extension Resource: ResourceParts {}

/// The schema of a kind's `spec`.
public struct SpecSchema: Sendable {
  public let json: JSON
  public let rules: Schema
  private let referenceFields: [ReferenceField]

  /// - Parameter text: part of the program. That it cannot be loaded is a build error, which a test catches.
  public init(_ text: StaticString) {
    do {
      json = try JSON.parse(text.withUTF8Buffer { Array($0) })
      rules = try Schema(json: json)
      referenceFields = ReferenceField.all(in: json)
    } catch {
      preconditionFailure("an embedded schema cannot be loaded: \(error)")
    }
  }

  /// Returns the references that a resource has in the fields that this schema marks.
  public func references(in resource: Resource) -> [ResourceReference] {
    var references: [ResourceReference] = []
    for field in referenceFields { field.collect(from: resource, into: &references) }
    return references
  }

  /// - Throws: an error for the first field that does not match.
  public func validated<Spec: Fields>(_ spec: JSON, as type: Spec.Type) throws(APIError) -> Spec {
    try rules.validate(spec, path: "spec")
    return Spec(spec)
  }

  /// With every default written out, for fingerprints that must not depend on whether a user has done that.
  public func completed<Spec: Fields>(_ spec: Spec) -> Spec { Spec(rules.fillingDefaults(spec.json)) }
}

/// A JSON object with a property for each field of its schema.
///
/// It is a view: the object keeps its order, the spelling of its values and members that the schema does not have, so
/// fingerprints and stored JSON do not change on the way through. It checks nothing. A field that is absent or of
/// another type reads as its default, as an empty collection, or as `nil`; a required one as ``JSONValue/empty``.
public protocol Document: JSONValue {
  var object: JSONObject { get set }
  init(object: JSONObject)
}

extension Document {
  public static var empty: Self { Self(object: [:]) }

  /// Empty for anything but an object.
  public init(_ json: JSON?) { self.init(object: json?.objectValue ?? [:]) }

  public init?(json: JSON) {
    guard let object = json.objectValue else { return nil }
    self.init(object: object)
  }

  public var json: JSON { .object(object) }

  public static func == (left: Self, right: Self) -> Bool { left.object == right.object }
}

/// A specification, a status or a part of one: a document whose fields can be named.
public protocol Fields: Document {
  associatedtype Field: RawRepresentable<String>, CaseIterable, Sendable
}

extension Fields {
  /// From values as they are written, in this order; without those that are `nil`.
  public init(fields: KeyValuePairs<Field, JSON?>) {
    self = Self.empty.with(fields)
  }

  /// With these fields replaced or added; `nil` removes one.
  public func with(_ fields: KeyValuePairs<Field, JSON?>) -> Self {
    var changed = self
    for (field, value) in fields { changed[field] = value }
    return changed
  }

  /// The field as it is written; `nil` if it is absent.
  public subscript(field: Field) -> JSON? {
    get { object[field.rawValue] }
    set { object[field.rawValue] = newValue }
  }

  public func has(_ field: Field) -> Bool { self[field] != nil }

  /// With only these fields, in this order.
  public func only(_ fields: Field...) -> Self { only(fields) }

  public func only(_ fields: [Field]) -> Self {
    var part = Self.empty
    for field in fields { part[field] = self[field] }
    return part
  }

  public func without(_ fields: Field...) -> Self { without(fields) }

  public func without(_ fields: [Field]) -> Self {
    var rest = self
    for field in fields { rest[field] = nil }
    return rest
  }
}

/// What generated properties call.
extension JSONObject {
  public func value<Value: JSONValue>(_ name: String) -> Value? { self[name].flatMap(Value.init(json:)) }

  public func value<Value: JSONValue>(_ name: String, or fallback: @autoclosure () -> JSON) -> Value {
    value(name) ?? Value(json: fallback()) ?? .empty
  }

  public func quantity(_ name: String, _ unit: Quantity.Unit) -> Int64? {
    self[name].flatMap { Quantity.parse($0, unit) }
  }

  public func quantity(_ name: String, _ unit: Quantity.Unit, or fallback: JSON) -> Int64 {
    quantity(name, unit) ?? Quantity.parse(fallback, unit) ?? 0
  }

  public mutating func set(_ name: String, _ value: (some JSONValue)?) { self[name] = value?.json }

  /// - Parameter name: one that the object does not have yet.
  public mutating func add(_ name: String, _ value: (some JSONValue)?) {
    if let value { appendUnique(name, value.json) }
  }
}
