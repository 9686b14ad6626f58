import JSON
import Testing

@testable import Model

@Suite struct NodePolicyTests {
  private static let paths = [
    "/usr/share": HostPath(real: "/usr/share", isPublic: true), "/root": HostPath(real: "/root", isPublic: false),
    "/srv/shop/link": HostPath(real: "/etc/ssh", isPublic: false),
    "/srv/shop/a": HostPath(real: "/srv/shop/a", isPublic: false),
    "/srv/shopping": HostPath(real: "/srv/shopping", isPublic: false),
  ]

  private func refusal(
    _ right: NodeRight, _ policy: String = "{}", user: String = "ada", roles: Set<String> = []
  ) throws -> String? {
    let policy = try NodePolicy(JSON.parse(policy), path: "policy")
    do throws(APIError) {
      try policy.check(.init("spec.x", right), user: user, roles: roles) { Self.paths[$0] }
      return nil
    } catch {
      #expect(error.code == .forbidden && error.field == "spec.x")
      return error.message
    }
  }

  /// Whoever may mount a path is told that it does not exist; nobody else is.
  @Test func missingPathsAreNamed() throws {
    let policy = try NodePolicy(["hostPaths": ["/srv/new", "/srv/shop"]], path: "policy")
    for (path, code) in [
      ("/srv/new", APIError.Code.invalid), ("/srv/shop/a/b", .invalid), ("/srv/shop/link/b", .forbidden),
      ("/srv/other", .forbidden),
    ] {
      let error = #expect(throws: APIError.self) {
        try policy.check(.init("spec.x", .path(path, isModest: true)), user: "ada", roles: []) { Self.paths[$0] }
      }
      #expect(error?.code == code, "\(path)")
    }
  }

  @Test func isOpenForWhatHarmsNobody() throws {
    for right: NodeRight in [
      .path("/usr/share", isModest: true), .port(1024), .port(65_535), .address("0.0.0.0"),
      .capability("NET_BIND_SERVICE"),
    ] {
      #expect(try refusal(right) == nil, "\(right)")
    }
  }

  private static let refused: [(right: NodeRight, line: String, rules: String?)] = [
    (.path("/usr/share", isModest: false), "{hostPaths: [/usr/share]}", #"{"hostPaths": ["/usr/share/"]}"#),
    (.path("/root", isModest: true), "{hostPaths: [/root]}", #"{"hostPaths": ["/root:ro"]}"#),
    (.path("/none", isModest: true), "{hostPaths: [/none]}", nil),
    (.port(80), "{hostPorts: [80]}", #"{"hostPorts": ["79-81"]}"#),
    (.namespace("pid"), "{namespaces: [pid]}", #"{"namespaces": ["pid"]}"#),
    (.capability("SYS_ADMIN"), "{capabilities: [SYS_ADMIN]}", #"{"capabilities": ["CAP_SYS_ADMIN"]}"#),
    (.unconfined, "{seccomp: unconfined}", #"{"seccomp": "unconfined"}"#),
    (.overlay, "{root: overlay}", #"{"root": "overlay"}"#),
  ]

  @Test(arguments: refused)
  func namesTheLineThatAllowsIt(_ right: NodeRight, _ line: String, _ rules: String?) throws {
    let refused = try #require(try refusal(right))
    #expect(refused.hasPrefix("spec.x ") && refused.contains("policy: \(line)"), "\(refused)")
    #expect(refused.contains("policy: {users: {ada: \(line)}}"), "\(refused)")
    #expect(try refusal(right, user: "a: b")?.contains(#"{users: {"a: b": \#(line)}}"#) == true)
    guard let rules else { return }
    #expect(try refusal(right, rules) == nil)
    #expect(try refusal(right, #"{"users": {"ada": \#(rules)}}"#) == nil)
    #expect(try refusal(right, #"{"users": {"bob": \#(rules)}}"#) != nil)
    #expect(try refusal(right, #"{"roles": {"ops": \#(rules)}}"#) != nil)
    #expect(try refusal(right, #"{"roles": {"ops": \#(rules)}}"#, roles: ["ops"]) == nil)
  }

  @Test func pathsAreComparedAsTheyReallyAre() throws {
    let rules = #"{"hostPaths": ["/srv/shop"]}"#
    #expect(try refusal(.path("/srv/shop/a", isModest: false), rules) == nil)
    #expect(
      try refusal(.path("/srv/shop/link", isModest: true), rules)?.contains("hostPaths: [/srv/shop/link]") == true)
    var policy = try NodePolicy(JSON.parse(#"{"hostPaths": ["/srv/shop/link"]}"#), path: "policy")
    policy.resolvePaths { Self.paths[$0] }
    try policy.check(.init("f", .path("/srv/shop/link", isModest: false)), user: "a", roles: []) { Self.paths[$0] }
    #expect(try refusal(.path("/srv/shopping", isModest: true), rules) != nil)
    #expect(try refusal(.path("/srv/shop/a", isModest: false), #"{"hostPaths": ["/srv/shop:ro"]}"#) != nil)
  }

  @Test func portsAndAddressesThatAreGivenReplaceTheDefault() throws {
    #expect(try refusal(.port(9000), #"{"hostPorts": ["8000-8999"]}"#) != nil)
    #expect(try refusal(.address("0.0.0.0"), #"{"hostAddresses": ["10.0.0.1"]}"#) != nil)
    #expect(try refusal(.address("10.0.0.1"), #"{"hostAddresses": ["10.0.0.1"]}"#) == nil)
  }

  @Test(arguments: [
    (#"{"colour": 1}"#, "policy.colour"), (#"{"hostPaths": ["srv"]}"#, "policy.hostPaths[0]"),
    (#"{"hostPaths": ["/a/../b"]}"#, "policy.hostPaths[0]"), (#"{"hostPorts": [0]}"#, "policy.hostPorts[0]"),
    (#"{"hostPorts": ["9-8"]}"#, "policy.hostPorts[0]"), (#"{"hostPorts": 80}"#, "policy.hostPorts"),
    (#"{"namespaces": ["all"]}"#, "policy.namespaces[0]"), (#"{"seccomp": "off"}"#, "policy.seccomp"),
    (#"{"users": {"ada": {"root": 7}}}"#, "policy.users.ada.root"),
  ])
  func saysWhatIsWrong(_ text: String, _ field: String) throws {
    do {
      _ = try NodePolicy(JSON.parse(text), path: "policy")
      Issue.record("accepted: \(text)")
    } catch let error as APIError { #expect(error.field == field, "\(error)") }
  }
}
