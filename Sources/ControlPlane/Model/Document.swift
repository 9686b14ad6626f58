import JSON

/// The types that `make generate` writes from `schemas/`, such as `V1.Cell.Spec`.
public enum V1 {}

/// A resource of any kind, as it is stored or as a client has read it.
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

  /// Loads a schema that is embedded in the program. An invalid schema is a programming error, which a test catches.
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

  /// Validates a spec and returns its typed view.
  ///
  /// - Throws: An error for the first field that does not match the schema.
  public func validated<Spec: Fields>(_ spec: JSON, as type: Spec.Type) throws(APIError) -> Spec {
    try rules.validate(spec, path: "spec")
    return Spec(spec)
  }

  /// Returns the spec with every default filled in, so that a fingerprint does not depend on which defaults a user
  /// wrote out.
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

  /// Creates a view of an object. Any other JSON value gives an empty document.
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
  /// Creates a document from raw values in the given order, leaving out those that are `nil`.
  public init(fields: KeyValuePairs<Field, JSON?>) {
    self = Self.empty.with(fields)
  }

  /// Returns a copy with these fields replaced or added. A value of `nil` removes the field.
  public func with(_ fields: KeyValuePairs<Field, JSON?>) -> Self {
    var changed = self
    for (field, value) in fields { changed[field] = value }
    return changed
  }

  /// Accesses the raw value of a field, which is `nil` if the field is absent.
  public subscript(field: Field) -> JSON? {
    get { object[field.rawValue] }
    set { object[field.rawValue] = newValue }
  }

  public func has(_ field: Field) -> Bool { self[field] != nil }

  /// Returns a copy that has only these fields, in this order.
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

/// The accessors that the generated properties call.
extension JSONObject {
  /// Returns a member as a `Value`, or `nil` if it is absent or of another type.
  public func value<Value: JSONValue>(_ name: String) -> Value? { self[name].flatMap(Value.init(json:)) }

  public func value<Value: JSONValue>(_ name: String, or fallback: @autoclosure () -> JSON) -> Value {
    value(name) ?? Value(json: fallback()) ?? .empty
  }

  /// Parses a member as a quantity, such as `256Mi`. Returns `nil` if it is absent or invalid.
  public func quantity(_ name: String, _ unit: Quantity.Unit) -> Int64? {
    self[name].flatMap { Quantity.parse($0, unit) }
  }

  public func quantity(_ name: String, _ unit: Quantity.Unit, or fallback: JSON) -> Int64 {
    quantity(name, unit) ?? Quantity.parse(fallback, unit) ?? 0
  }

  public mutating func set(_ name: String, _ value: (some JSONValue)?) { self[name] = value?.json }

  /// Appends a member unless its value is `nil`. The object must not have a member of that name yet.
  public mutating func add(_ name: String, _ value: (some JSONValue)?) {
    if let value { appendUnique(name, value.json) }
  }
}
