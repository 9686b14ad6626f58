import HTTP
import JSON
import Testing

@testable import Images

@Suite struct DocumentTests {
  private static let digest = "sha256:" + String(repeating: "ab", count: 32)

  @Test func readsConfigurations() throws {
    let json = try JSON.parse(
      #"""
      {"architecture": "amd64", "os": "linux", "created": "2024-01-01T00:00:00Z", "config": {
        "Entrypoint": ["/entry.sh"], "Cmd": ["run", "é"], "Env": ["PATH=/bin", "EMPTY=", "BROKEN", "=x"], "User": "1000:0",
        "WorkingDir": "/srv", "ExposedPorts": {"80/tcp": {}, "53/udp": {}, "443": {}, "9/sctp": {}, "x/tcp": {}},
        "Volumes": {"/data": {}}, "StopSignal": "SIGQUIT", "Labels": {"a": "b"}, "Healthcheck": {"Test": ["NONE"]}}}
      """#)
    let configuration = try ImageConfiguration(image: json)
    var expected = ImageConfiguration()
    expected.entrypoint = ["/entry.sh"]
    expected.command = ["run", "é"]
    expected.environment = ["PATH=/bin", "EMPTY="]
    (expected.user, expected.directory, expected.volumes) = ("1000:0", "/srv", ["/data"])
    expected.ports = [.init(443), .init(53, .udp), .init(80)]
    (expected.stopSignal, expected.labels) = ("SIGQUIT", ["a": "b"])
    (expected.architecture, expected.os) = ("amd64", "linux")
    #expect(configuration.healthCheck?.test == ["NONE"])
    expected.healthCheck = configuration.healthCheck
    #expect(configuration == expected)
  }

  @Test func readsSparseConfigurations() throws {
    #expect(try ImageConfiguration(image: [:]) == ImageConfiguration())
    let nothing: JSON = [
      "config": ["Cmd": .null, "Entrypoint": "/bin/sh", "Volumes": .null, "Labels": .null, "User": ""]
    ]
    #expect(try ImageConfiguration(image: nothing).entrypoint == ["/bin/sh"])
    let error = #expect(throws: ImageError.self) { try ImageConfiguration(image: ["config": ["Env": ["a": "b"]]]) }
    #expect(error?.message == "configuration: Env must be an array of strings, not object")
  }

  private func index(_ platforms: [JSON]) -> [UInt8] {
    let entries = platforms.map { ["digest": .string(Self.digest), "size": 2, "platform": $0] as JSON }
    return (["schemaVersion": 2, "manifests": .array(entries)] as JSON).bytes()
  }

  @Test func choosesThePlatform() throws {
    let arm = Platform(os: "linux", architecture: "arm64")
    guard
      case .index(let entries) = try Manifest(
        index([
          ["os": "windows", "architecture": "amd64"], ["os": "unknown", "architecture": "unknown"],
          ["os": "linux", "architecture": "amd64", "variant": "v3"], ["os": "linux", "architecture": "amd64"],
          ["os": "linux", "architecture": "arm64", "variant": "v8"],
        ]))
    else { throw ToolFailure(description: "no index") }
    #expect(try Manifest.choose(entries, for: arm).platform?.variant == "v8")
    #expect(try Manifest.choose(entries, for: Platform(os: "linux", architecture: "amd64")).platform?.variant == "")
    let error = #expect(throws: ImageError.self) {
      try Manifest.choose(entries, for: Platform(os: "linux", architecture: "riscv64"))
    }
    #expect(
      error?.message
        == "there is no image for linux/riscv64, only for windows/amd64, linux/amd64/v3, linux/amd64, linux/arm64/v8")
  }

  @Test(arguments: [
    (#"{"schemaVersion": 1, "fsLayers": []}"#, "schema 1"), (#"{"schemaVersion": 2}"#, "neither config"),
    (#"{"manifests": [], "layers": []}"#, "both"), (#"{"layers": [], "config": {}}"#, "config.digest"),
    (#"{"manifests": [{"digest": "sha512:00", "size": 1}]}"#, "manifests[0].digest"), ("[", "manifest"),
  ])
  func refusesManifests(_ text: String, _ reason: String) {
    let error = #expect(throws: ImageError.self) { try Manifest(Array(text.utf8)) }
    #expect(error?.message.contains(reason) == true, "\(error?.message ?? "")")
  }

  @Test func readsChallenges() {
    let header = #"Bearer realm="https://a.b/token",service="a, \"b\"" , scope="repository:x:pull", Basic realm=plain"#
    let challenges = AuthenticationChallenge.all(in: header)
    #expect(challenges.map(\.scheme) == ["bearer", "basic"])
    #expect(
      challenges.first?.parameters
        == ["realm": "https://a.b/token", "service": #"a, "b""#, "scope": "repository:x:pull"])
    #expect(AuthenticationChallenge.all(in: "=\",,\"=").isEmpty)
  }

  @Test func resolvesRedirects() throws {
    let base = try #require(AbsoluteURL(requestURL: "https://Host:443/v2/a/b?c=/d"))
    #expect(base.description == "https://host/v2/a/b?c=/d")
    #expect(AbsoluteURL(requestURL: "x", relativeTo: base)?.description == "https://host/v2/a/x")
    #expect(AbsoluteURL(requestURL: "?x", relativeTo: base)?.description == "https://host/v2/a/b?x")
    #expect(AbsoluteURL(requestURL: "/x", relativeTo: base)?.description == "https://host/x")
    #expect(AbsoluteURL(requestURL: "//other/x", relativeTo: base)?.description == "https://other/x")
    #expect(AbsoluteURL(requestURL: "http://other:80?x", relativeTo: base)?.description == "http://other/?x")
    for text in ["ftp://a/b", "https://", "https://user@host/", "file:///etc/passwd"] {
      #expect(AbsoluteURL(requestURL: text, relativeTo: base) == nil)
    }
    for host in ["localhost", "localhost:5000", "127.1.2.3", "[::1]:5000"] { #expect(HostAndPort(host).isLoopback) }
    for host in ["localhost.example", "127.0.0.1.example", "128.0.0.1", "1270.0.0.1", "::1"] {
      #expect(!HostAndPort(host).isLoopback)
    }
  }
}
