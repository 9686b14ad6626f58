import Foundation
import JSON
import PythonPeer
import Testing

/// Users of one daemon cannot affect each other.
@Suite(.serialized) struct UsersTests {
  /// An error about a quota names it; existing workloads keep running.
  @Test(.enabled(if: geteuid() == 0, "needs root")) func quotasAreNamed() async throws {
    let aether = try Installation()
    defer { aether.remove() }
    try await aether.start(onExit: "keep")
    try aether.apply(
      """
      {kind: Cell, metadata: {name: shop}, spec: {limits: {memory: 64Mi}}}
      ---
      {kind: Process, metadata: {name: shop/web}, spec: {command: [sleep, "9999"]}}
      """)
    try await aether.wait("it runs") { try aether.status("process", "shop/web")["phase"] == "Running" }
    let pid = try aether.status("process", "shop/web")["pid"]
    #expect(try aether.run("quota").output.split(separator: "\n").contains { $0.hasPrefix("processes") })
    aether.stop()
    try "quotas: {resources: 1, memory: 32Mi, users: {eve: {resources: 2}}}\n"
      .write(toFile: aether.root + "/aetherd.yaml", atomically: true, encoding: .utf8)
    try await aether.start()
    try await aether.wait("it is adopted") { try aether.status("process", "shop/web")["phase"] == "Running" }
    #expect(try aether.status("process", "shop/web")["pid"] == pid)
    try aether.apply("{kind: Cell, metadata: {name: shop, labels: {tier: web}}, spec: {limits: {memory: 64Mi}}}")
    func refusal(_ manifest: String) throws -> String {
      let result = try aether.run("apply", "-f", "-", input: manifest)
      #expect(result.status == 6, "\(result)")
      return result.errors
    }
    let memory = try refusal("{kind: Cell, metadata: {name: shop}, spec: {limits: {memory: 65Mi}}}")
    #expect(memory.contains("memory of ada would be 65Mi, and the quota is 32Mi"), "\(memory)")
    #expect(memory.contains("quotas.users.ada.memory"), "\(memory)")
    let resources = try refusal("{kind: Process, metadata: {name: shop/db}, spec: {command: [\"true\"]}}")
    #expect(resources.contains("resources of ada would be 3, and the quota is 1"), "\(resources)")
    let open = try aether.run("apply", "-f", "-", input: "{kind: Cell, metadata: {name: x}, spec: {}}")
    #expect(open.status == 3 && open.errors.contains("spec.limits.memory"), "\(open.errors)")
    let quotas = try JSON.parse(try aether.run("quota", "-o", "json").output)
    #expect(quotas["owner"] == "ada")
    #expect(quotas["quotas"]?["resources"] == ["used": 2, "limit": 1])
    #expect(quotas["quotas"]?["memory"] == ["used": .integer(64 << 20), "limit": .integer(32 << 20)])
    #expect(quotas["quotas"]?["cpu"] == ["used": 0])
    #expect(try python(aether, Self.others) == "ok\n")
    try othersReadNothing(aether)
  }

  /// Other accounts of the machine can read only certificates in the state directory.
  private func othersReadNothing(_ aether: Installation) throws {
    #expect(try aether.run("quota").status == 0)
    let found = try Installation.run(
      "/usr/bin/setpriv",
      ["--reuid=65534", "--regid=65534", "--clear-groups", "/usr/bin/find", aether.root, "-type", "f", "-readable"])
    let files = found.output.split(separator: "\n").map { String($0.dropFirst(aether.root.count + 1)) }
    let others = files.filter { !$0.hasPrefix("pki/") && !["aetherd.yaml", "log"].contains($0) }
    #expect(files.contains("pki/bundle.pem") && others == [], "\(others)")
    #expect(!files.contains { $0.hasSuffix(".key") })
  }

  /// A cell with more processes than fit into one transaction is deleted completely.
  @Test func aLargeCellIsDeleted() async throws {
    let aether = try Installation(configuration: "rate: {requestsPerSecond: 100000, burst: 100000}\n")
    defer { aether.remove() }
    try await aether.start()
    let processes = (0..<300).map { index in
      "{kind: Process, metadata: {name: c/p\(index)}, spec: {command: [\"true\"], restart: {policy: never}}}"
    }
    try aether.apply("{kind: Cell, metadata: {name: c}, spec: {paused: false}}")
    try aether.apply(processes[..<150].joined(separator: "\n---\n"))
    try aether.apply(processes[150...].joined(separator: "\n---\n"))
    let deleted = try aether.run("delete", "cell", "c")
    #expect(deleted.status == 0, "\(deleted.errors)")
    try await aether.wait("nothing is left") {
      try JSON.parse(try aether.run("get", "processes", "-o", "json").output)["items"] == []
        && JSON.parse(try aether.run("get", "cells", "-o", "json").output)["items"] == []
    }
  }

  private func python(_ aether: Installation, _ program: String) throws -> String {
    try PythonPeer.run(program, ["\(aether.port)", aether.authority])
  }

  private static let others =
    APIPrograms.prelude + """
      eve = token_of('eve')
      cell = lambda name: {'kind': 'Cell', 'metadata': {'name': name}, 'spec': {'limits': {'memory': '1Mi'}}}
      new, again = {'If-None-Match': '*'}, {'If-None-Match': '"1"'}
      def put(headers, dry=False):
        response, content = call('PUT', '/v1/cells/a' + ('?dryRun=true' if dry else ''), cell('a'), eve, headers)
        return response.status, json.loads(content)
      assert put(new, True)[0] == 200
      status, made = put(new)
      assert status == 201, made
      while made.get('status', {}).get('phase') != 'Running':  # then its revision stays
        time.sleep(0.05)
        made = json.loads(call('GET', '/v1/cells/a', token=eve)[1])
      for headers in [new, {'If-None-Match': f'"{made["metadata"]["revision"]}"'}]:
        refused('there is one', 412, 'ALREADY_EXISTS', 'PUT', '/v1/cells/a', cell('a'), eve, headers)
      assert put({'If-None-Match': '"999999", W/"999998"'})[0] == 200
      refused('no revision', 400, 'INVALID', 'PUT', '/v1/cells/a', cell('a'), eve, {'If-None-Match': 'a'}, 'If-None-Match')
      assert call('PUT', '/v1/cells/b', cell('b'), eve)[0].status == 201
      refused('a third', 403, 'FORBIDDEN', 'PUT', '/v1/cells/c', cell('c'), eve, says='quotas.resources')
      response, content = call('GET', '/v1/quota', token=eve)
      assert json.loads(content)['quotas']['resources'] == {'used': 2, 'limit': 2}, content
      response, content = call('GET', '/metrics')
      assert b'"ada"' not in content and b'"eve"' not in content
      print('ok')

      """
}
