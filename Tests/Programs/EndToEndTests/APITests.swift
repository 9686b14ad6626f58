import Foundation
import JSON
import PythonPeer
import Testing

/// Tests the API from the outside.
@Suite(.serialized) struct APITests {
  private func python(_ aether: Installation, _ program: String, _ arguments: [String] = []) throws -> String {
    try PythonPeer.run(program, ["\(aether.port)", aether.authority] + arguments)
  }

  /// Generated names of images lead to a proxy that does not exist, not to the Internet.
  private var fast: String {
    get throws {
      "rate: {requestsPerSecond: 100000, burst: 100000}\nimages: {proxy: 'http://127.0.0.1:\(try Installation.freePort())'}\n"
    }
  }

  @Test func badInputIsRefused() async throws {
    let aether = try Installation(configuration: fast)
    defer { aether.remove() }
    try await aether.start()
    #expect(try python(aether, APIPrograms.badInput) == "ok\n")
    // The request is in the audit log, without the token.
    try await aether.wait("the audit log is written") {
      let log = try String(contentsOfFile: aether.root + "/audit/audit.jsonl", encoding: .utf8)
      return log.contains(#""path":"/v1/cells/mine""#) && log.contains(#""status":404"#)
    }
    let lines = try String(contentsOfFile: aether.root + "/audit/audit.jsonl", encoding: .utf8).split(separator: "\n")
    #expect(try lines.allSatisfy { try JSON.parse(String($0))["requestId"] != nil })
    #expect(!lines.contains { $0.contains("eyJ") })
    #expect(!aether.log.contains("eyJ"))
  }

  @Test func randomRequests() async throws {
    let seed = ProcessInfo.processInfo.environment["AETHER_SEED"] ?? "\(UInt32.random(in: 0 ... .max))"
    print("randomRequests: AETHER_SEED=\(seed)")
    let aether = try Installation(configuration: fast)
    defer { aether.remove() }
    try await aether.start()
    let output = try python(aether, APIPrograms.fuzz, [seed, "3000"])
    #expect(output.hasSuffix("ok\n"))
  }

  @Test func rateLimit() async throws {
    let aether = try Installation(configuration: "rate: {requestsPerSecond: 2, burst: 40}\n")
    defer { aether.remove() }
    try await aether.start()
    #expect(try python(aether, APIPrograms.patience) == "ok\n")
  }

  /// Every response is documented in `schemas/openapi.yaml`, and none is a server error.
  @Test func keepsItsContract() async throws {
    let seed = ProcessInfo.processInfo.environment["AETHER_SEED"] ?? "\(UInt32.random(in: 0 ... .max))"
    print("keepsItsContract: AETHER_SEED=\(seed)")
    // For each operation, besides the boundary values that are always tried.
    let examples = ProcessInfo.processInfo.environment["AETHER_SEEDS"] ?? "8"
    let aether = try Installation(configuration: fast)
    defer { aether.remove() }
    try await aether.start()
    let result = try Installation.run(
      PythonPeer.interpreter,
      ["-c", APIPrograms.prelude + "\nprint(token_of('ada'))", "\(aether.port)", aether.authority])
    let token = result.output.trimmingCharacters(in: .whitespacesAndNewlines)
    // Excessive requests are rejected with a specific status; functions that only devices support return 501, where
    // that is documented.
    let settings = aether.root + "/schemathesis.toml"
    try """
    [checks.not_a_server_error]
    expected-statuses = ["2xx", "3xx", "4xx", "501"]

    [checks.negative_data_rejection]
    expected-statuses = ["400", "401", "403", "404", "405", "406", "409", "412", "413", "414", "415", "422", "429", "431"]

    """.write(toFile: settings, atomically: true, encoding: .utf8)
    // In the installation's directory, where it stores its data.
    let contract = try Installation.run(
      "/bin/sh",
      [
        "-c", "cd \"$1\" && shift && exec \"$@\"", "sh", aether.root, PythonPeer.interpreter,
        "-m", "schemathesis.cli", "--config-file", settings, "run", aether.server + "/v1/openapi.yaml", "--tls-verify",
        aether.authority, "-H",
        "Authorization: Bearer \(token)", "--seed", seed, "--max-examples", examples, "--workers", "1",
        // These checks concern the generated examples, such as "too slow" on a busy machine, not the API.
        "--suppress-health-check", "all",
        // Without the check that everything valid in the schema is accepted: a revision, name or kind may not exist.
        "--checks",
        "not_a_server_error,status_code_conformance,content_type_conformance,response_headers_conformance,"
          + "response_schema_conformance,negative_data_rejection,ignored_auth",
        // WebSocket upgrades are not simple requests; WebSocketTests and the tour cover them.
        "--exclude-path", "/v1/watch", "--exclude-path", "/v1/cells/{name}/exec", "--exclude-path", "/v1/app-events",
        "--exclude-path", "/v1/live", "--exclude-path", "/v1/cells/{name}/port-forward",
        // One more, a stream without an end, and one that needs a registry; NodeScenarioTests cover them.
        "--exclude-path", "/v1/runs", "--exclude-path", "/v1/events", "--exclude-path", "/v1/image-pulls",
        // It needs a registry, too; registries.py covers it.
        "--exclude-path", "/v1/image-pushes",
        // Follows a device that the test has made, without an end; device_telemetry.py covers it.
        "--exclude-path", "/v1/devices/{name}/logs",
        // The same for an automaton; automata.py covers it.
        "--exclude-operation-id", "automatonLogs",
        // Schemathesis cannot make tar archives; volumes.py sends damaged ones.
        "--exclude-operation-id", "writeCellFiles", "--exclude-operation-id", "restoreVolume",
        // The same for every kind; verbs.py covers them.
        "--exclude-path-regex", #"^/v1/\{kinds\}/\{name\}/(logs|exec|files|port-forward)$"#,
        // Each agent would boot a machine; the scenarios of agents cover it.
        "--exclude-operation-id", "createAgent",
      ])
    #expect(
      contract.status == 0,
      "\(contract.output.split(separator: "= WARNINGS =")[0].suffix(6000))\(contract.errors.suffix(2000))")
  }
}
