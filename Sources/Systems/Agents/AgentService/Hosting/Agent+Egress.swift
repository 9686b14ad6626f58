import Crypto
import Egress
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Net

/// The agent's way out.
extension Agent: EgressDelegate {
  func openProxy() async throws {
    if proxy == nil, let remote {
      let (new, network, id) = (EgressProxy(delegate: self, loop: fleet.loop), RemoteNetwork(), link.sandbox)
      let task = Task { [fleet] in await network.serve(id, on: remote, proxy: new, loop: fleet.loop) }
      (proxy, remoteNetwork) = ((new, task), network)
    } else if proxy == nil {
      let new = EgressProxy(delegate: self, loop: fleet.loop)
      let socket = try await fleet.node.openSocket(cell: link.sandbox)
      // A request may be waiting already.
      try? updateRules(of: new)
      proxy = (new, try new.listen(on: socket))
    }
    try updateRules(of: proxy?.server)
    try await remoteNetwork?.requireConnection()
  }

  /// If it throws, nothing is allowed.
  func updateRules(of server: EgressProxy?) throws {
    guard let server else { return }
    // First, so that a plain rule for the same host does not hide one.
    let shared = try fleet.settings.e2b.sharedRules(for: spec.fields.isForE2B ? spec.fields.e2bEgress : [])
    let rules = try shared + spec.egressRules(owner: key.owner) + [model(spec).rule].compactMap(\.self)
    guard rules != server.rules else { return }
    for host in spec.fields.e2bEgress where !fleet.settings.e2b.sharedHosts.contains(host) {
      journal.add("agents.e2b.egress of this node has no rule for \(host)", from: .egress, level: "warn")
    }
    do { server.replace(rules, authority: rules.contains { $0.credential != nil } ? try authority() : nil) } catch {
      server.replace([], authority: nil)
      throw error
    }
  }

  func closeProxy() async {
    let task = proxy.take()?.task
    task?.cancel()
    pruneToolServers()
    await task?.value
    await toolServersEnding?.value
  }

  private func authority() throws -> Authority {
    if let lineage = record.lineage, !lineage.authority.isEmpty {
      return Authority(
        certificate: try Certificate(der: lineage.authority), key: try PrivateKey(der: Secret(lineage.authorityKey)))
    }
    let authority = try Authority()
    try save {
      $0.lineage?.authority = authority.certificate.der
      $0.lineage?.authorityKey = try authority.key.der().exposed()
    }
    return authority
  }

  /// Read for each request, so that a new value is in effect at once.
  package nonisolated func value(of credential: EgressRule.Credential) async throws -> Secret {
    let values = try await fleet.secrets.secret(credential.secret, owner: credential.owner)
    guard let value = credential.key.map({ values[$0] }) ?? (values.count == 1 ? values.first?.value : nil) else {
      throw APIError(.failedPrecondition, "key must name one of the values of secret \(credential.secret)")
    }
    return value
  }

  package nonisolated var owner: String { key.owner }
  package nonisolated var authoritiesFile: String { fleet.settings.authorities }
  package nonisolated func clientTLS() throws -> TLSContext { try fleet.clientTLS() }

  package nonisolated func note(_ call: String, isRefused: Bool) {
    journal.add(call, from: .egress, level: isRefused ? "warn" : "info")
  }

  /// The listener is in the agent's own network, which says who asks.
  package func answer(_ head: HTTPRequestHead, content: [UInt8]) async throws -> (status: HTTPStatus, content: [UInt8])
  {
    if (head.method, head.path) == (.post, "/internal/heartbeat") {
      take(report: try JSON.parse(content))
      return (.ok, (["ack": true, "commands": []] as JSON).bytes())
    }
    if head.path == "/internal/tools" { return (.ok, try await answer(aboutTools: head.method, content).bytes()) }
    let routes: [(HTTPMethod, String, [String]?, String)] = [
      (.get, "automata", spec.fields.tools?.automata, "state"),
      (.post, "automata", spec.fields.tools?.automata, "inputs"),
      (.post, "apps", spec.fields.tools?.apps, "commands"),
    ]
    let isAllowed = routes.contains { method, plural, names, route in
      method == head.method
        && (names ?? []).contains {
          head.path == "/v1/\(plural)/\(PercentCoding.encode($0))/\(route)"
        }
    }
    guard isAllowed else {
      throw APIError(
        .forbidden, "\(head.path.prefix(200)) is not for anything in spec.tools.automata or spec.tools.apps")
    }
    try takePass(for: head, content: content)
    let answer = try await fleet.gateway().router.call(
      head.method, head.path, content: content, for: key.owner, from: "agent/" + key.name, on: fleet.loop)
    note("\(head.method) \(head.path): \(answer.status.code)", isRefused: false)
    return answer
  }
}
