import Dialer
import HTTP
import Testing

@testable import RouteService

@Suite struct OriginTests {
  private func origin(from peer: String, _ headers: HTTPHeaders) -> String {
    var origin = Origin(client: peer, authority: "a.test", isSecure: false)
    origin.applyForwardingHeaders(headers, from: ["10.0.0.0/8", "fd00::/8"].compactMap { IPNetwork($0) })
    return "\(origin.client) \(origin.isSecure ? "https" : "http")://\(origin.authority)"
  }

  @Test(arguments: [
    ("192.0.2.1", "192.0.2.1"), ("10.9.9.9, 192.0.2.1, 10.0.0.2", "192.0.2.1"), ("10.0.0.3,10.0.0.2", "10.0.0.3"),
    ("192.0.2.1:4711", "192.0.2.1"), ("[2001:DB8::1]:80, fd00::2", "2001:db8::1"), ("::ffff:192.0.2.1", "192.0.2.1"),
    ("192.0.2.1, unknown, 10.0.0.2", "10.0.0.2"), ("192.0.2.0/24", "10.0.0.1"), (",", "10.0.0.1"),
  ]) func theClientIsTheLastAddressThatIsNotTrusted(list: String, client: String) {
    #expect(origin(from: "10.0.0.1", ["x-forwarded-for": list]) == "\(client) http://a.test")
    #expect(origin(from: "192.0.2.9", ["x-forwarded-for": list]) == "192.0.2.9 http://a.test")
  }

  @Test(arguments: [
    (#"For="[2001:db8::1]:80"; Proto=HTTPS; host="b.test:8""#, "2001:db8::1 https://b.test:8"),
    (#"for=10.0.0.7;proto=https;host="b.test, for=192.0.2.1"#, "192.0.2.1 http://a.test"),
    ("for=192.0.2.1;proto=https, for=10.0.0.2;proto=http;host=b.test", "192.0.2.1 https://b.test"),
    ("for=_hidden;proto=https;host=b.test/x", "fd00::1 https://a.test"),
  ]) func forwardedIsReadByElement(value: String, expected: String) {
    #expect(origin(from: "fd00::1", ["forwarded": value]) == expected)
  }

  @Test func whatTheClientAddsIsIgnored() {
    let headers: HTTPHeaders = [
      "forwarded": "for=10.0.0.7;host=b.test", "x-forwarded-for": "10.0.0.7", "x-forwarded-for": "192.0.2.1",
      "x-forwarded-proto": "https, http",
    ]
    #expect(origin(from: "::ffff:10.0.0.1", headers) == "192.0.2.1 http://a.test")
  }
}
