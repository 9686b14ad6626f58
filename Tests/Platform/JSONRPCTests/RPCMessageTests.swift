import JSON
import JSONRPC
import Testing

@Suite struct RPCMessageTests {
  @Test func aLongLineIsCutOnce() {
    var lines = LineSplitter(bytesMax: 4)
    let found = ["ab\r\nlo", "nger", " still\nc", "d\n"].flatMap { lines.add(Array($0.utf8)) }
    #expect(found.map { String(decoding: $0, as: UTF8.self) } == ["ab", "longer", "cd"])
  }

  @Test(arguments: [
    RPCMessage.request(id: 0, method: "a", parameters: ["b": "line\nbreak"]),
    .request(id: "x", method: "a", parameters: [:]), .notification(method: "a", parameters: [:]), .result(id: 1, .null),
    .failure(id: .null, RPCError(.parse, "no", data: [1])),
  ])
  func readsWhatItWrites(_ message: RPCMessage) throws {
    #expect(message.line.firstIndex(of: 10) == message.line.count - 1)
    #expect(try RPCMessage(message.line) == message)
  }

  @Test(arguments: [
    ("{", RPCError.Code.parse), ("[]", .invalidRequest), (#"{"id":1,"method":"a"}"#, .invalidRequest),
    (#"{"jsonrpc":"2.0","id":{},"method":"a"}"#, .invalidRequest), (#"{"jsonrpc":"2.0","id":1}"#, .invalidRequest),
    (#"{"jsonrpc":"2.0","id":1,"method":"a","params":3}"#, .invalidRequest),
  ])
  func refuses(_ text: String, _ code: RPCError.Code) {
    #expect(#expect(throws: RPCError.self) { try RPCMessage(Array(text.utf8)) }?.code == code)
  }
}
