import HTTP
import Testing

struct PercentCodingTests {
  private static let text = "aZ9-._~@/% \n\u{7F}é"

  @Test func encodesAllButTheKeptCharacters() {
    #expect(PercentCoding.encode(Self.text) == "aZ9-._~%40%2F%25%20%0A%7F%C3%A9")
    #expect(PercentCoding.encode(Self.text, keepingAlphanumericsAnd: "-.@") == "aZ9-.%5F%7E@%2F%25%20%0A%7F%C3%A9")
    #expect(PercentCoding.encodeAllButVisibleASCII(Self.text) == "aZ9-._~@/%%20%0A%7F%C3%A9")
  }

  @Test func decodesWhatItEncodes() {
    #expect(PercentCoding.decode(PercentCoding.encode(Self.text)) == Self.text)
    #expect(PercentCoding.decodeLeniently(PercentCoding.encode(Self.text)) == Self.text)
  }

  @Test(arguments: [("%", "%"), ("%4", "%4"), ("%zz%41", "%zzA"), ("%%41", "%A"), ("%ff", "\u{FFFD}")])
  func decodesInvalidEscapesOnlyLeniently(text: String, lenient: String) {
    #expect(PercentCoding.decode(text) == nil)
    #expect(PercentCoding.decodeLeniently(text) == lenient)
  }
}
