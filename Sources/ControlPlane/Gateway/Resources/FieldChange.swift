import JSON
import Model

/// One field in which a declared resource differs from the stored one.
struct FieldChange: Equatable {
  /// Such as `spec.ports[0].host`.
  var path: String
  /// `nil`: the field is added.
  var old: JSON?
  /// `nil`: the field is removed.
  var new: JSON?
  var hidesValues = false

  var json: JSON {
    let change: JSON = ["path": .string(path), "type": old == nil ? "added" : new == nil ? "removed" : "changed"]
    return hidesValues ? change : change.with(["old": old, "new": new])
  }

  /// What the user declares is compared, and nothing that the daemon adds.
  static func between(_ old: Resource?, _ new: Resource, isConfidential: Bool) -> [FieldChange] {
    func declared(_ resource: Resource) -> JSON {
      var resource = resource
      resource.metadata.annotations[ResourceSet.proof] = nil
      resource.metadata.pathLimit = nil
      let metadata = resource.json["metadata"]
      return JSON.object([:]).with([
        "labels": metadata?["labels"], "annotations": metadata?["annotations"], "approval": metadata?["approval"],
        "placement": metadata?["placement"],
      ])
    }
    var spec = between(old?.spec ?? [:], new.spec, at: "spec")
    for index in spec.indices { spec[index].hidesValues = isConfidential }
    return between(old.map(declared) ?? [:], declared(new), at: "metadata") + spec
  }

  static func between(_ old: JSON?, _ new: JSON?, at path: String) -> [FieldChange] {
    // By their bytes, as the store compares them.
    if old == new, old?.bytes(.canonical) == new?.bytes(.canonical) { return [] }
    if let before = (old ?? [:]).objectValue, let after = (new ?? [:]).objectValue, !before.isEmpty || !after.isEmpty {
      let earlier = Dictionary(before.members.map { ($0.name, $0.value) }) { first, _ in first }
      let kept = Set(after.names)
      return after.members.flatMap { between(earlier[$0.name], $0.value, at: "\(path).\($0.name)") }
        + before.members.filter { !kept.contains($0.name) }.flatMap {
          between($0.value, .none, at: "\(path).\($0.name)")
        }
    }
    if let before = old?.arrayValue, let after = new?.arrayValue, before.count == after.count {
      return before.indices.flatMap { between(before[$0], after[$0], at: "\(path)[\($0)]") }
    }
    return [FieldChange(path: path, old: old, new: new)]
  }
}
