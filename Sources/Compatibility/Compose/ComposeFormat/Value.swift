import JSON

/// Where something is written.
public struct Place: Sendable, Hashable, CustomStringConvertible {
  public var file: String
  /// 0: the whole file.
  public var line = 0
  /// Such as `services.web.ports[0]`.
  public var field = ""

  public var description: String {
    [file + (line > 0 ? ":\(line)" : ""), field].filter { !$0.isEmpty }.joined(separator: ": ")
  }

  func member(_ name: String) -> Place {
    Place(file: file, line: line, field: (field.isEmpty ? "" : field + ".") + name.prefix(80))
  }
}

/// A part of a Compose file with its place, which it keeps when files are merged.
public struct Value: Sendable {
  public typealias Member = (name: String, value: Value)

  enum Content: Sendable {
    case scalar(JSON)
    case list([Value])
    case map([Member])
  }

  /// What it does to the value of an earlier file.
  enum Merging: Sendable { case merge, reset, override }

  var content: Content
  public var place: Place
  var merging = Merging.merge
  /// How a number was written.
  var spelling: String?

  /// Another content in the same place.
  func with(_ content: Content) -> Value { Value(content: content, place: place, merging: merging) }

  /// A JSON value whose parts all have this place.
  func made(_ json: JSON) -> Value {
    var part = self
    part.merging = .merge
    return switch json {
    case .array(let items): with(.list(items.map(part.made)))
    case .object(let object): with(.map(object.members.map { ($0.name, part.made($0.value)) }))
    default: with(.scalar(json))
    }
  }

  /// Only its place.
  public var bare: Value { with(.map([])) }

  var scalar: JSON? { if case .scalar(let json) = content { json } else { .none } }
  var isList: Bool { if case .list = content { true } else { false } }
  var isMap: Bool { if case .map = content { true } else { false } }
  public var isNull: Bool { scalar == .some(.null) }
  public var text: String? { scalar?.stringValue }
  public var flag: Bool? { scalar?.boolValue }
  public var integer: Int64? { scalar?.integerValue }
  public var milliseconds: Int64? { text.flatMap(Amounts.milliseconds) }
  public var items: [Value] { if case .list(let items) = content { items } else { [] } }
  public var members: [Member] { if case .map(let members) = content { members } else { [] } }
  public var words: [String] { items.compactMap(\.text) }

  /// Setting `nil` removes the member.
  public subscript(name: String) -> Value? {
    get { members.first { $0.name == name }?.value }
    set {
      var all = members
      let index = all.firstIndex { $0.name == name } ?? all.endIndex
      all.replaceSubrange(index..<min(index + 1, all.endIndex), with: newValue.map { [(name, $0)] } ?? [])
      content = .map(all)
    }
  }

  /// - Parameter path: names joined by dots.
  public func at(_ path: String) -> Value? { path.split(separator: ".").reduce(self) { $0?[String($1)] } }

  /// Sets a member that is missing.
  mutating func fill(_ name: String, _ json: JSON) {
    if self[name] == nil { self[name] = Value(content: content, place: place.member(name)).made(json) }
  }

  func mapItems(_ change: (Value) -> Value?) -> Value { isList ? with(.list(items.compactMap(change))) : self }

  func mapMembers(_ change: (String, Value) -> Value?) -> Value {
    isMap ? with(.map(members.compactMap { name, value in change(name, value).map { (name, $0) } })) : self
  }

  /// An estimate of the memory and time that it takes to handle, for ``Findings/spend(_:at:)``. Members and items are
  /// searched one by one, so the square of their number counts.
  public var cost: Int {
    switch content {
    case .scalar(let json): Findings.valueCost + (json.stringValue?.utf8.count ?? 0)
    case .list(let items): items.reduce(Findings.valueCost + items.count * items.count / 8) { $0 + $1.cost }
    case .map(let members):
      members.reduce(Findings.valueCost + members.count * members.count / 8) { $0 + $1.name.utf8.count + $1.value.cost }
    }
  }

  public var json: JSON {
    switch content {
    case .scalar(let json): json
    case .list(let items): .array(items.map(\.json))
    case .map(let members): .object(JSONObject(uniqueMembers: members.map { .init($0.name, $0.value.json) }))
    }
  }
}

/// What is wrong with one value.
struct Fault: Error {
  var message: String

  init(_ message: String) { self.message = message }

  init(_ text: String, accepted: String) { message = "is \"\(text.prefix(80))\"; write \(accepted)" }
}
