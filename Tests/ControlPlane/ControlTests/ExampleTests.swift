import Model
import Testing

/// Errors show these examples, so they must be accepted.
@Test(arguments: registry.kinds.map(\.kind)) func theExamplesOfAllFieldsAreValid(_ kind: String) throws {
  func check(_ schema: Schema, _ path: String) {
    #expect(throws: Never.self, "\(path)") { try schema.validate(schema.example, path: path) }
    checkInside(schema, path)
  }
  func checkInside(_ schema: Schema, _ path: String) {
    switch schema {
    case .object(let rule): for property in rule.properties { check(property.schema, "\(path).\(property.name)") }
    case .array(let items, _): check(items, path + "[]")
    // Only the first option is ever shown as a whole.
    case .oneOf(let options): for option in options { checkInside(option, path) }
    default: break
    }
  }
  check(try registry.require(kind).schema, kind)
}
