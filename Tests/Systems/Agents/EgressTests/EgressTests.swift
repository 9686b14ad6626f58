import PythonPeer
import Testing

@testable import Egress

@Suite struct EgressTests {
  @Test func theMostSpecificRuleApplies() {
    let rules = ["*.b.c", "*.a.b.c", "x.b.c", "x.b.c:80"].map { EgressRule($0)! }
    for (asked, index) in [
      ("a.b.c:443", 0), ("z.a.b.c:80", 1), ("X.b.c.:443", 2), ("x.b.c:80", 3), ("b.c:80", nil), ("ab.c:80", nil),
      ("a.b.c:22", nil), ("a.b.c", nil),
    ] {
      #expect(rules.rule(for: Destination(asked)!) == index.map { rules[$0] }, "\(asked)")
    }
  }

  @Test func secretsAreOverwrittenHoweverTheyAreSplit() {
    var random = SeededNumbers.forTest("redactor")
    for _ in 0..<500 {
      let text = (0..<20).map { _ in ["abababac", "ab", "a", "c"].randomElement(using: &random)! }.joined()
      var (redactor, rest, passed) = (Redactor([Array("abababac".utf8)]), Array(text.utf8)[...], [UInt8]())
      while case let piece = rest.prefix(.random(in: 1...12, using: &random)), !piece.isEmpty {
        rest.removeFirst(piece.count)
        passed += redactor.pass(Array(piece), isLast: rest.isEmpty)
      }
      #expect(String(decoding: passed, as: UTF8.self) == text.replacing("abababac", with: "********"))
    }
  }

  @Test(arguments: ["a guess: sk-1", "a guess: sk-2"]) func piecesSayNothingAboutTheSecret(_ text: String) {
    var redactor = Redactor([Array("sk-12345".utf8)])
    #expect(redactor.pass(Array(text.utf8), isLast: false).count == 6)
    #expect(redactor.pass([10], isLast: false).count == 8)
  }

  @Test func clientHellos() {
    func vector(_ width: Int, _ bytes: [UInt8]) -> [UInt8] {
      Array(repeating: 0, count: width - 1) + [UInt8(bytes.count)] + bytes
    }
    let name = vector(2, [0, 0] + vector(2, vector(2, [0] + vector(2, Array("a.b".utf8)))))
    let hello = [1] + vector(3, Array(repeating: 0, count: 38) + name)
    var random = SeededNumbers.forTest("hello")
    for cut in hello.indices {
      var bytes: [UInt8] = [hello[..<cut], hello[cut...]].flatMap { [22, 3, 1] + vector(2, Array($0)) }
      #expect(ClientHello(bytes) == .names(["a.b"]))
      #expect(ClientHello(Array(bytes[..<cut])) == .incomplete)
      // Nothing may trap.
      for _ in 0..<200 {
        bytes[.random(in: 1..<bytes.count, using: &random)] = .random(in: 0...40, using: &random)
        _ = (ClientHello(bytes), Destination(String(decoding: bytes.suffix(5).map { $0 + 40 }, as: UTF8.self)))
      }
    }
    #expect(ClientHello(Array("CONNECT".utf8)) == .malformed)
  }
}
