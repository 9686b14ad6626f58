import Foundation
import JSON
import PythonPeer
import Testing

/// Secrets, from the command line to the disk.
@Suite(.serialized) struct SecretTests {
  /// Nothing that the daemon writes or answers contains it.
  private let value = "hunter2-\(UUID().uuidString)"
  private let label = "label-\(UUID().uuidString)"

  @Test func valuesReachNoFile() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start()

    func expect(
      _ words: [String], input: String? = nil, status: Int32 = 0, _ output: String,
      _ location: SourceLocation = #_sourceLocation
    ) throws {
      let result = try Installation.run(
        Installation.programs + "/aether", words, environment: ["AETHER_CONFIG": aether.root + "/client.yaml"],
        input: input)
      #expect(
        result.status == status && (result.output + result.errors).contains(output), "\(result)",
        sourceLocation: location)
      #expect(!"\(result)".contains(value), sourceLocation: location)
    }

    // Created once, then replaced; the same value changes nothing.
    try expect(["secret", "create", "db", "user=shop", "password=-"], input: value + "\n", "secret db created")
    try expect(["secret", "create", "db", "password=\(value)"], status: 5, "already exists")
    try expect(["secret", "create", "db", "user=shop", "password=\(value)", "--replace"], "secret db unchanged")
    try expect(["secret", "create", "hub", "--registry", "ghcr.io", "--username", "ada"], input: value, "hub created")
    try expect(["secret", "create", "x", "password=-"], input: "", status: 2, "nothing was entered")
    try expect(["secret", "create", "x"], status: 2, "a value is missing")
    try expect(["secret", "create", "x", "--registry", "ghcr.io"], status: 2, "must be given together")

    // Commands that every kind has.
    try expect(["get", "secrets"], "ghcr.io")
    try expect(["get", "secret", "db", "-o", "yaml"], "sealed:v1:")
    #expect(try aether.run("wait", "secret", "db", "--for", "phase=Ready", "--timeout", "60s").status == 0)
    try expect(["describe", "secret", "db"], "observed 1")
    try expect(["explain", "secret.registry"], "container registry")
    let printed = try aether.run("get", "secret", "db", "-o", "yaml").output
    try expect(["apply", "-f", "-"], input: printed, "secret db unchanged")
    let watch = try Child(
      Installation.programs + "/aether", ["watch", "secrets", "-o", "json"],
      environment: ["AETHER_CONFIG": aether.root + "/client.yaml"], output: aether.root + "/watched",
      errors: "/dev/null")
    func watched() throws -> String { try String(contentsOfFile: aether.root + "/watched", encoding: .utf8) }
    try await aether.wait("the watch shows both secrets") {
      let text = try watched()
      return ["sealed:v1:", "Ready", "password", "ghcr.io"].allSatisfy { text.contains($0) }
    }
    watch.end(SIGKILL)
    #expect(try !watched().contains(value))

    // A new value beside a sealed one, and labels.
    let file = "{kind: Secret, metadata: {name: db, labels: {mark: \(label)}}, spec: {data: {token: \(value)}}}"
    try expect(["apply", "--dry-run", "-o", "yaml", "-f", "-"], input: file, "sealed:v1:")
    #expect(try aether.run("get", "secret", "db", "-o", "jsonpath={.metadata.generation}").output == "1")
    try expect(["apply", "-f", "-"], input: file, "secret db updated")
    try expect(["get", "secrets", "-l", "mark=\(label)", "-o", "name"], "secret db")

    // What is refused is not quoted.
    try expect(
      ["apply", "-f", "-"], input: printed.replacing("name: db", with: "name: db2"), status: 3, "another owner")
    for spec in [
      "\(value)", "{data: \(value)}", "{data: {a: [\(value)]}}", "{binary: {a: \(value)}}", "{registry: '\(value)/'}",
    ] {
      try expect(
        ["apply", "-f", "-"], input: "{kind: Secret, metadata: {name: bad}, spec: \(spec)}", status: 3, "spec")
    }
    #expect(try PythonPeer.run(requests, ["\(aether.port)", aether.authority, value]) == "ok\n")

    // Before a restart the log of the store has everything uncompressed, such as the label.
    #expect(try files(in: aether.root, with: label).contains { $0.contains("/store/") })
    #expect(try files(in: aether.root, with: value) == [])
    #expect(try files(in: aether.root, with: Data(value.utf8).base64EncodedString().prefix(40)) == [])

    // Keys are for administrators, such as the account of the daemon on its socket.
    try expect(["secret", "rotate"], status: 6, "admin")
    try expect(["secret", "rotate", "--server", "unix://\(aether.root)/run/aetherd.sock"], "3 secrets encrypted")
    try expect(["apply", "-f", "-"], input: file, "secret db unchanged")
    aether.kill()
    try await aether.start()
    try expect(["apply", "-f", "-"], input: file, "secret db unchanged")
    try expect(["delete", "secret", "hub"], "secret hub deleted")
    let backup = try Installation.run(
      Installation.programs + "/aetherd", ["backup", aether.root + "/backup", "--root", aether.root])
    #expect(backup.status == 0, "\(backup)")

    aether.stop()
    #expect(try files(in: aether.root, with: value) == [])
    #expect(try files(in: aether.root, with: "/v1/secret-keys").contains { $0.contains("/audit/") })
  }

  private func files(in folder: String, with text: some StringProtocol) throws -> [String] {
    let result = try Installation.run("/bin/grep", ["-rlaF", "--", String(text), folder])
    #expect(result.status < 2, "\(result)")
    return result.output.split(separator: "\n").map(String.init)
  }

  /// Every way to declare a secret seals its value, also in dry runs.
  private let requests =
    APIPrograms.prelude + """
      value, ada = sys.argv[3], token_of('ada')
      secret = {'kind': 'Secret', 'metadata': {'name': 'api'}, 'spec': {'data': {'password': value}}}
      def sealed(method, path, status):
        response, content = call(method, path, None if method == 'GET' else secret, ada)
        assert response.status == status and value not in content.decode(), (method, path, response.status)
        spec = json.loads(content)['spec']
        assert spec['data']['password'].startswith('sealed:v1:')
        return spec
      texts = [sealed('POST', '/v1/secrets?dryRun=true', 200), sealed('PUT', '/v1/secrets/api?dryRun=true', 200),
        sealed('POST', '/v1/secrets', 201), sealed('PUT', '/v1/secrets/api', 200),
        sealed('GET', '/v1/secrets/api', 200)]
      assert all(text == texts[0] for text in texts), texts
      secret['spec']['data']['password'] = 4711
      refused('a number', 400, 'INVALID', 'PUT', '/v1/secrets/api', secret, ada, field='spec.data.password')
      print('ok')
      """
}
