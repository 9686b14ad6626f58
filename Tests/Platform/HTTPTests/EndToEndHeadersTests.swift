import HTTP
import Testing

@Suite struct EndToEndHeadersTests {
  @Test(arguments: [
    "Connection", "Content-Length", "Expect", "Host", "Keep-Alive", "Proxy-Authenticate", "Proxy-Authorization",
    "Proxy-Connection", "TE", "Trailer", "Transfer-Encoding", "Upgrade",
  ]) func dropsExactlyThisName(_ name: String) {
    let others = [(name + "s", "1"), (String(name.dropLast()), "2"), (name.dropLast() + "_", "3")]
    #expect(HTTPHeaders([(name, "0")] + others).endToEnd == HTTPHeaders(others))
  }

  @Test func dropsWhatConnectionNames() {
    let headers: HTTPHeaders = [
      "connection": "keep-alive", "a": "1", "b": "2", "c": "3", "Connection": "Keep-Alive, A,c",
    ]
    #expect(headers.endToEnd == ["b": "2"])
  }
}
