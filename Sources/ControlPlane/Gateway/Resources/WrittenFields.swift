import CommonSchema
import JSON
import Model

extension APIError {
  /// Returns the same error with each field named as the client wrote it, such as `spec.image` for `spec.root.image`.
  ///
  /// Validation sees a spec only after its aliases are resolved. A path changes only if the document has an alias for
  /// the field and not the field itself.
  func namingFields(asIn document: JSON, of kind: KindDefinition) -> APIError {
    guard field != nil, let written = V1.Manifest(document).spec,
      let resolved = try? kind.resolvingAliases(in: written), resolved != written
    else { return self }
    var aliasesByField: [String: String] = [:]
    for (path, value) in written.leaves where resolved.value(at: path) == nil {
      // Resolving a spec that has only this alias shows which field it stands for.
      let aliasAlone = path.reversed().reduce(value) { inner, name in .object([name: inner]) }
      guard let target = try? kind.resolvingAliases(in: aliasAlone).leaves.first?.path else { continue }
      if written.value(at: target) == nil { aliasesByField[Self.fieldName(target)] = Self.fieldName(path) }
    }
    return movingFields { aliasesByField[$0] ?? $0 }
  }

  private static func fieldName(_ path: [String]) -> String { (["spec"] + path).joined(separator: ".") }
}

extension JSON {
  /// The values in nested objects that are not objects themselves, with their paths.
  fileprivate var leaves: [(path: [String], value: JSON)] {
    guard let object = objectValue else { return [([], self)] }
    return object.members.flatMap { member in member.value.leaves.map { ([member.name] + $0.path, $0.value) } }
  }

  fileprivate func value(at path: [String]) -> JSON? { path.reduce(Optional(self)) { $0?[$1] } }
}
