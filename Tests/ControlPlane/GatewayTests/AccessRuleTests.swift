import Foundation
import HTTP
import HTTPServer
import JSON
import Model
import Net
import PythonPeer
import Synchronization
import Testing

@testable import Gateway

/// Rules of `policy.access` as a client meets them.
@Suite(.serialized) struct AccessRuleTests {
  private static let rules = """
    [
      {"users": ["ci"], "kinds": ["notes"], "names": ["ci", "ci/*"], "actions": ["get", "apply", "logs"]},
      {"users": ["eve"], "owners": ["ada"], "names": ["shared"], "actions": ["get", "control"]}
    ]
    """

  @Test func rulesAreEnforcedForEveryRoute() async throws {
    let test = try await TestGateway(rules: Self.rules)
    try await test.declare("ci", "ci/a", "other", owner: "ci")
    try await test.declare("shared", "private", owner: "ada")
    let tokens = try ["ci", "eve", "ada"].map { try test.development.issue(user: $0) }
    let program = """
      import http.client, json, ssl, sys
      port, authority = int(sys.argv[1]), sys.argv[2]
      tokens = dict(zip(("ci", "eve", "ada"), sys.argv[3:]))
      tls = ssl.create_default_context(cafile=authority)
      connection = http.client.HTTPSConnection("127.0.0.1", port, context=tls, timeout=30)
      def ask(user, method, path, body=None, owner=None):
        headers = {"Authorization": "Bearer " + tokens[user]}
        if owner: headers["Aether-Owner"] = owner
        if body is not None: headers["Content-Type"] = "application/json"
        connection.request(method, path, headers=headers, body=None if body is None else json.dumps(body))
        response = connection.getresponse()
        content = response.read()
        return response.status, content.decode()
      note = lambda name: {"kind": "Note", "metadata": {"name": name}, "spec": {"text": "x"}}
      for row in [
        ("ci", "GET", "/v1/notes/ci", None, 200), ("ci", "GET", "/v1/notes/ci%2Fa", None, 200),
        ("ci", "GET", "/v1/notes/other", None, 403), ("ci", "GET", "/v1/notes/none", None, 403),
        ("ci", "GET", "/v1/notes/ci%2Fnone", None, 404), ("ci", "GET", "/v1/notes/ci/events", None, 200),
        ("ci", "GET", "/v1/notes/other/events", None, 403), ("ci", "GET", "/v1/notes/ci/logs", None, 200),
        ("ci", "GET", "/v1/notes/other/logs", None, 403), ("ci", "POST", "/v1/notes/ci/control", {}, 403),
        ("ci", "GET", "/v1/notes/ci/forgotten", None, 403), ("ci", "GET", "/v1/note-events", None, 403),
        ("ci", "POST", "/v1/note-uploads", {}, 200), ("ci", "POST", "/v1/note-uploads/1/commit", {}, 200),
        ("ci", "POST", "/v1/note-uploads/1/commit?install=ci%2Fx", {}, 200),
        ("ci", "POST", "/v1/note-uploads/1/commit?install=other", {}, 403),
        ("ci", "POST", "/v1/note-uploads/1/commit?install=", {}, 403),
        ("ci", "DELETE", "/v1/notes/ci", None, 403), ("ci", "PUT", "/v1/notes/ci%2Fb", note("ci/b"), 201),
        ("ci", "PUT", "/v1/notes/ci%2Fb", note("other"), 400), ("ci", "PUT", "/v1/notes/new", note("new"), 403),
        ("ci", "POST", "/v1/notes", note("ci/c"), 201), ("ci", "POST", "/v1/notes", note("new"), 403),
        ("ci", "POST", "/v1/apply", [note("ci/d"), note("ci/e")], 200),
        ("ci", "POST", "/v1/apply", [note("ci/f"), note("new")], 403), ("ci", "GET", "/v1/notes/ci%2Ff", None, 404),
        ("ci", "POST", "/v1/apply?dryRun=true", [note("new")], 403), ("ci", "POST", "/v1/apply", [{"kind": 1}], 400),
        ("ci", "GET", "/v1/watch", None, 403), ("ci", "GET", "/v1/watch?kinds=notes", None, 403),
        ("ci", "GET", "/v1/stats", None, 403), ("ci", "GET", "/v1/kinds", None, 200), ("ci", "GET", "/v1/quota", None, 200),
        ("ci", "GET", "/v1/cats", None, 404), ("ci", "GET", "/v1/users", None, 403),
        ("ci", "GET", "/v1/identities/certificates", None, 403), ("ci", "GET", "/v1/identities/daemon", None, 200),
        ("ci", "GET", "/metrics", None, 200),
        # Nobody limits the others.
        ("ada", "GET", "/v1/notes/private/forgotten", None, 200), ("ada", "GET", "/v1/stats", None, 200),
        ("eve", "PUT", "/v1/notes/own", note("own"), 201), ("eve", "GET", "/v1/notes/own/forgotten", None, 200),
        ("eve", "GET", "/v1/notes/shared", None, 404),
      ]:
        status, content = ask(*row[:4])
        assert status == row[4], (row, status, content)
      names = lambda content: [n["metadata"]["name"] for n in json.loads(content)["items"]]
      assert names(ask("ci", "GET", "/v1/notes")[1]) == ["ci", "ci/a", "ci/b", "ci/c", "ci/d", "ci/e"]
      assert "policy.access[0]" in ask("ci", "GET", "/v1/notes/other")[1]
      # The resources of somebody else.
      for row in [
        ("GET", "/v1/notes/shared", None, 200), ("POST", "/v1/notes/shared/control", {}, 200),
        ("GET", "/v1/notes/private", None, 403), ("GET", "/v1/notes/shared/logs", None, 403),
        ("PUT", "/v1/notes/shared", note("shared"), 403), ("DELETE", "/v1/notes/shared", None, 403),
        ("GET", "/v1/notes/shared/forgotten", None, 403), ("GET", "/v1/watch", None, 403),
      ]:
        status, content = ask("eve", *row[:3], owner="ada")
        assert status == row[3], (row, status, content)
      assert names(ask("eve", "GET", "/v1/notes", owner="ada")[1]) == ["shared"]
      # A list has what its reader may read, and nothing is not an error.
      assert names(ask("eve", "GET", "/v1/notes?limit=1", owner="ada")[1]) in (["shared"], [])
      for user, owner in [("eve", "ci"), ("eve", "*"), ("ada", "eve"), ("ci", "ada")]:
        assert ask(user, "GET", "/v1/notes", owner=owner)[0] == 403, (user, owner)
      print("ok")
      """
    #expect(try PythonPeer.run(program, ["\(test.port)", test.authority] + tokens) == "ok\n")
    let refused = try test.audit().filter { $0["status"] == 403 }
    #expect(refused.contains { $0["refusal"]?.stringValue?.contains("policy.access[0]") == true })
    let foreign = try test.audit().first { $0["owner"] == "ada" }
    #expect(foreign?["user"] == "eve")
    await test.stop()
  }

  /// Every route has an entry in the table, or is refused to limited users on purpose.
  @Test func everyRouteIsListed() async throws {
    let test = try await TestGateway()
    let gateway = test.gateway
    let catalog = WorkloadCatalog(gateway.workloads, kinds: gateway.kinds)
    let routes = gateway.daemonRoutes + gateway.accountRoutes + [gateway.watchRoute] + gateway.resourceRoutes(catalog)
    let missing = routes.filter { RouteAccess.of($0, test.gateway.kinds.kinds) == nil }
      .map { "\($0.method.name) \($0.pattern)" }
    // For administrators only, whom rules do not limit.
    let administration = [
      "GET /v1/users", "POST /v1/users", "PUT /v1/users/{name}", "DELETE /v1/users/{name}",
      "POST /v1/users/{name}/tokens", "DELETE /v1/users/{name}/tokens", "DELETE /v1/users/{name}/tokens/{id}",
      "GET /v1/identities/certificates", "POST /v1/identities/certificates",
      "DELETE /v1/identities/certificates/{name}", "POST /v1/identities/daemon", "PUT /v1/quota",
      "PUT /v1/users/{name}/team", "POST /v1/users/{name}/access", "PUT /v1/users/{name}/access",
      "GET /v1/users/{name}/workloads",
      "GET /v1/identities/upstream", "PUT /v1/identities/upstream", "DELETE /v1/identities/upstream",
    ]
    #expect(Set(missing) == Set(administration))
    await test.stop()
  }

  /// A service with a protocol of its own gets the same treatment.
  @Test func callsAreIdentifiedAndNoted() async throws {
    let test = try await TestGateway(rules: Self.rules)
    let loop = try EventLoop(name: "test")
    let peer = HTTPPeer(loop: loop, address: .ipv4(0x7F00_0001, port: 1))
    let (ci, gateway) = (try test.development.issue(user: "ci"), test.gateway)
    func allocate(_ name: String, _ token: String?) async throws(APIError) -> String {
      try await gateway.call(
        "/aurae.cells.v0.CellService/Allocate", from: peer, authorization: token.map { "Bearer \($0)" }
      ) { caller in
        try gateway.authorize(.apply, kind: "Note", name: name, by: caller)
        return caller.user
      }
    }
    #expect(try await allocate("ci/a", ci) == "ci")
    for (name, token, code) in [
      ("x", ci, APIError.Code.forbidden), ("ci", "x", .unauthenticated), ("ci", nil, .unauthenticated),
    ] {
      let error = await #expect(throws: APIError.self) { try await allocate(name, token) }
      #expect(error?.code == code, "\(String(describing: error))")
    }
    let entries = try test.audit().filter { $0["path"] == "/aurae.cells.v0.CellService/Allocate" }
    #expect(entries.map { $0["status"] } == [200, 403] && entries.allSatisfy { $0["user"] == "ci" })
    await test.stop()
  }
}
