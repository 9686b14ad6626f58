import Dialer
import Net
import Testing

/// These only decide; nothing connects.
struct DialerTests {
  @Test(arguments: [
    ("203.0.113.9", Reach.internet), ("64:ff9b::cb00:7109", .internet), ("10.255.3.3", .privateNetwork),
    ("2002:aff:303::1", .privateNetwork), ("127.0.0.2", .node), ("::1", .node), ("::127.0.0.1", .node),
    ("fd20:ce::254", .forbidden), ("2002:a9fe:a9fe::1", .forbidden), ("fec0::1", .forbidden), ("::", .forbidden),
  ])
  func reach(text: String, expected: Reach) { #expect(IPNetwork(text)?.reach == expected) }

  @Test func onlyTheInternetIsBehindTheProxy() async throws {
    var dialer = Dialer()
    dialer.proxy = Dialer.Proxy(host: "proxy.invalid", port: 3128, credentials: nil)
    dialer.direct = ["198.51.100.0/24"]
    dialer.denied = [IPNetwork("10.9.0.0/16")!, IPNetwork("203.0.113.1")!]
    var found: [String] = []
    for host in ["203.0.113.9", "198.51.100.9", "10.255.3.3", "10.9.0.1", "203.0.113.1", "localhost", "0x7f.1"] {
      switch try? await dialer.route(to: host, port: 80, .init(.privateNetwork)) {
      case .through: found.append("proxy")
      case .direct: found.append("direct")
      case nil: found.append("refused")
      }
    }
    #expect(found == ["proxy", "direct", "direct", "refused", "refused", "refused", "refused"])
  }

  @Test(arguments: ["", "a@b", "a\\b", "a%2eb", "a:0", "a:+80", "a:b:1", "[a]", "\u{24DB}ocalhost"])
  func ambiguousHosts(authority: String) { #expect(Dialer.split(authority, standard: 80) == nil) }
}
