import HTTP
import Testing

struct AbsoluteURLTests {
  @Test func keepsEachPartAsWritten() throws {
    let text = "HTTPS://u:p%40@[::1]:8443/A%2Fb?c=/d?#e#?"
    let url = try #require(AbsoluteURL(text))
    #expect(url.scheme == "HTTPS" && !url.isHTTPS)
    #expect(url.userInfo == "u:p%40")
    #expect(url.origin == "HTTPS://[::1]:8443")
    #expect(url.path == "/A%2Fb")
    #expect(url.query == "c=/d?")
    #expect(url.fragment == "e#?")
    #expect(url.requestTarget == "/A%2Fb?c=/d?")
    #expect(url.description == text)
  }

  @Test(arguments: ["", "host", "host:80/a", "//host", "://host", "http:/host", " http://host", "/a?b=http://host"])
  func needsASchemeAndTwoSlashes(text: String) { #expect(AbsoluteURL(text) == nil) }

  @Test(arguments: [
    ("http://a@b", "b"), ("http://a@b@c", "c"), ("http://a\\@b/", "b"), ("http://a/@b", "a"), ("http://a?@b", "a"),
    ("http://a#@b", "a"), ("http://a/\u{301}@b", "a"), ("http://a@", ""), ("http:///a", ""), ("http://a\\b", "a\\b"),
  ])
  func findsTheAuthority(text: String, authority: String) {
    #expect(AbsoluteURL(text)?.authority == authority)
    #expect(AbsoluteURL(text)?.description == text)
  }

  @Test func tellsEmptyPartsFromMissingOnes() throws {
    let empty = try #require(AbsoluteURL("http://@a?#"))
    #expect(empty.userInfo == "" && empty.query == "" && empty.fragment == "")
    #expect(empty.tail == "?#" && empty.requestTarget == "/?")
    var bare = try #require(AbsoluteURL("http://a"))
    #expect(bare.userInfo == nil && bare.query == nil && bare.fragment == nil)
    bare.appendToQuery("b=1")
    bare.appendToQuery("c=2")
    #expect(bare.requestTarget == "/?b=1&c=2")
  }

  @Test(arguments: [
    ("HTTP://Host:80/A", "http://host/A"), ("https://Host:443", "https://host"), ("http://a:443", "http://a:443"),
    ("https://a:80", "https://a:80"), ("http://a:8080", "http://a:8080"), ("mqtt://a:80", "mqtt://a:80"),
    ("http://[::80]", "http://[::80]"),
  ])
  func normalizes(text: String, normalized: String) {
    #expect(AbsoluteURL(text)?.normalized.description == normalized)
  }

  @Test(arguments: [
    ("HTTPS://A:443/b", true), ("https://u@a", true), ("http://a", false), ("https://a:444", false),
    ("https://a@b", false), ("https://a.b", false),
  ])
  func comparesOrigins(text: String, isSame: Bool) {
    #expect(AbsoluteURL(text)?.hasSameOrigin(as: AbsoluteURL(scheme: "https", authority: "a")) == isSame)
  }

  @Test(arguments: [
    ("x", "https://a/b/x"), ("sha256:0", "https://a/b/sha256:0"), ("?x", "https://a/b/c?x"), ("/x", "https://a/x"),
    ("../x", "https://a/b/../x"), ("//other/x", "https://other/x"), ("ftp://other", "ftp://other"),
    ("x?y=http://other", "https://a/b/x?y=http://other"), ("@other", "https://a/b/@other"), ("", "https://a/b/"),
  ])
  func resolvesReferences(reference: String, expected: String) {
    #expect(AbsoluteURL("https://u:p@a/b/c?d=/e#f")?.resolving(reference)?.description == expected)
  }

  @Test(arguments: [".other", "@other", ":81"])
  func aRelativePathDoesNotExtendTheHost(reference: String) {
    #expect(AbsoluteURL("https://a")?.resolving(reference)?.description == "https://a/" + reference)
  }

  @Test(arguments: ["http://127.0.0.1:80", "http://localhost:8080/a?b", "http://[::1]:1/"])
  func recognizesLoopback(text: String) { #expect(AbsoluteURL(text)?.isLoopbackHTTP == true) }

  @Test(arguments: [
    "http://localhost", "http://localhost:", "http://localhost:80@other", "http://u@localhost:80",
    "http://localhost:80.other", "http://localhost.other:80", "http://localhost:80\\@other", "http://[localhost]:80",
    "http://[::1]80", "http://localhost:80?a", "http://localhost:65536", "https://localhost:80",
  ])
  func refusesWhatOnlyLooksLikeLoopback(text: String) { #expect(AbsoluteURL(text)?.isLoopbackHTTP == false) }
}

struct HostAndPortTests {
  @Test(arguments: [
    ("Host", "Host", 7), ("a:80", "a", 80), ("a:065535", "a", 65535), ("[::1]", "::1", 7), ("[::1]:81", "::1", 81),
    ("[a", "[a", 7), ("", "", 7),
  ])
  func splits(authority: String, host: String, port: Int) {
    let parts = HostAndPort(authority)
    #expect(parts.host == host)
    #expect(parts.port(default: 7) == UInt16(port))
  }

  @Test(arguments: ["a:", "a:0", "a:+80", "a:-0", "a:65536", "a:b", "a:1:2", "a:\u{663}", "::1", "[::1]80", "[::1"])
  func refusesPorts(authority: String) { #expect(HostAndPort(authority).port(default: 7) == nil) }

  @Test func readsAnyNumberAsTheWrittenPort() {
    #expect(HostAndPort("a:+80").writtenPort == 80)
    #expect(HostAndPort("a:0").writtenPort == 0)
    #expect(HostAndPort("a").writtenPort == nil)
    #expect(HostAndPort("[::1]80").writtenPort == nil)
  }
}
