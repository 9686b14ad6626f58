import JSON
import Testing

@Suite struct JSONTests {
  @Test(arguments: [3, 100_000]) func aLaterMemberReplacesAnEarlierOneInItsPlace(_ count: Int) {
    let names = (0..<count).map { "n\($0)" }
    let object = JSONObject(names.map { ($0, JSON.null) } + [("n1", true)])
    #expect(object.names == names)
    #expect(object["n1"] == true)
  }

  @Test(arguments: [
    "9223372036854775809", "9007199254740993.0", "-9007199254740993.000", "9007199254740993e0", "9.007199254740993E+15",
    "0.9007199254740993e16", "9007199254740992.5", "99999999999999999999", String(repeating: "1", count: 400),
  ])
  func numbersThatWouldBecomeAnotherInteger(_ text: String) {
    let error = #expect(throws: JSONError.self) { try JSON.parse(text, limits: JSONLimits(roundsIntegers: false)) }
    #expect(error?.reason == .roundedInteger(text))
  }

  @Test(arguments: [
    "9007199254740993", "9007199254740992.0", "100000000000000000000.0", "1E20", "9.9999999999999992e+22",
    "1.7976931348623157e308", "0.10000000000000001", "3.14159265358979323846", "1e-400", "0.0",
  ])
  func doublesAsOtherProgramsWriteThem(_ text: String) throws {
    #expect(try JSON.parse(text, limits: JSONLimits(roundsIntegers: false)) == JSON.parse(text))
  }

  @Test func parsesEveryKind() throws {
    let text = #"{"a":[1,-2.5,1e3,true,false,null,"x\n\u00e9\ud83d\ude00"],"b":{}}"#
    let value = try JSON.parse(text)
    #expect(value["a"] == [1, -2.5, .number(1000), true, false, nil, "x\né😀"])
    #expect(value["b"] == .object(JSONObject()))
    #expect(try JSON.parse(value.text()) == value)
    #expect(try JSON.parse(value.text(.pretty)) == value)
  }

  @Test(arguments: [
    "", "{", "[1,]", "{\"a\":1,}", "01", "1.", "-", "\"\u{1}\"", "\"\\x\"", "\"\\ud800\"", "nul", "1 2",
    "{\"a\":1,\"a\":2}", "{1:2}", "1e999",
  ])
  func refuses(_ text: String) {
    #expect(throws: JSONError.self) { try JSON.parse(text) }
  }

  @Test(arguments: [1, 23, 24, 25, 60])
  func findsARepeatedNameAmong(_ count: Int) throws {
    let members = (0..<count).map { "\"n\($0)\":0" }.joined(separator: ",")
    #expect(try JSON.parse("{\(members)}").objectValue?.count == count)
    for name in ["n0", "n\(count - 1)"] {
      let error = #expect(throws: JSONError.self) { try JSON.parse("{\(members),\"\(name)\":1}") }
      #expect(error?.reason == .duplicateName(name))
    }
  }

  @Test func refusesInvalidUTF8() {
    #expect(throws: JSONError(reason: .invalidUTF8, offset: 2)) { try JSON.parse([0x22, 0xFF, 0x22]) }
  }

  @Test func boundsDepthAndSize() {
    let deep = String(repeating: "[", count: 10_000)
    #expect(throws: JSONError(reason: .tooDeep(64), offset: 64)) { try JSON.parse(deep) }
    #expect(throws: JSONError(reason: .tooLarge(3), offset: 3)) {
      try JSON.parse("12345", limits: JSONLimits(sizeMax: 3))
    }
  }

  @Test func canonicalTextIgnoresOrder() throws {
    let left = try JSON.parse(#"{"b":1,"a":{"d":2,"c":3}}"#)
    let right = try JSON.parse(#"{"a":{"c":3,"d":2},"b":1}"#)
    #expect(left == right)
    #expect(left.text(.canonical) == right.text(.canonical))
  }
}
