import AgentsSchema
import Crypto
import Dialer
import Egress
import JSON
import Model
import NodeAPI

/// What the runtime is told, and what it reports.
extension Agent {
  private static let counters = ["turns", "tool_calls", "input_tokens", "output_tokens"]
  static let bundleVariables = [
    "SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "NODE_EXTRA_CA_CERTS", "GIT_SSL_CAINFO",
    "npm_config_cafile", "PIP_CERT",
  ]

  package func model(_ spec: AgentSpec) throws -> ModelSpec {
    if let own = spec.fields.model { return try ModelSpec(own, path: "spec.model", owner: key.owner) }
    // The code in a sandbox of E2B's API has no claim to the daemon's key, nor to a way out.
    return spec.fields.isForE2B ? ModelSpec() : fleet.settings.model
  }

  /// What leads programs to a proxy with these rules.
  ///
  /// - Parameter network: its members are reached directly as `NAME.NETWORK`, unless a rule has a host in that domain.
  static func proxyVariables(for rules: [EgressRule], network: String? = nil) -> [String: String] {
    var (all, url) = (["NODE_USE_ENV_PROXY": "1"], "http://" + EgressProxy.address)
    // A rule for the node's own loopback comes before the sandbox's.
    var direct = ["localhost", "127.0.0.1", "::1"].filter { host in !rules.contains { $0.destination.host == host } }
    if let domain = network.map({ "." + $0.lowercased() }),
      !rules.contains(where: { ("." + $0.destination.host).hasSuffix(domain) })
    {
      direct.append(domain)
    }
    for (name, value) in [("http_proxy", url), ("https_proxy", url), ("no_proxy", direct.joined(separator: ","))] {
      (all[name], all[name.uppercased()]) = (value, value)
    }
    return all
  }

  /// What programs in the agent trust besides the CAs of their image: the egress proxy's, and the company's.
  private var authorities: String? {
    let own = record.lineage.flatMap { $0.authority.isEmpty ? nil : PEM.text("CERTIFICATE", $0.authority) }
    let all = [own, Dialer.shared.companyAuthorities].compactMap(\.self)
    return all.isEmpty ? nil : all.joined(separator: "\n")
  }

  /// Of the programs in the agent, without ``secretVariables``.
  package func environment(_ spec: AgentSpec) throws -> [String: String] {
    let (url, model) = ("http://" + EgressProxy.address, try model(spec).fields)
    var all = RuntimeLink.main.environment.merging(["AGENT_ID": id, "USER_ID": userID, "CONTROL_PLANE_URL": url]) { $1 }
    let proxied = (proxy?.server.rules ?? []).filter { rule in
      rule.forwards.isEmpty || !rule.forwards.allSatisfy { forwarded.contains($0["destination"].text) }
    }
    all.merge(Self.proxyVariables(for: proxied, network: spec.network?.name)) { $1 }
    // The node's root is read-only, and so is a pod's.
    if spec.fields.image == nil || remote != nil { all["HOME"] = RuntimeLink.state + "/home" }
    if spec.servesItself { all["AURA_LISTEN_ADDR"] = "0.0.0.0:\(RuntimeLink.foreignPort)" }
    if authorities != nil {
      for name in Self.bundleVariables { all[name] = RuntimeLink.state + "/config/authorities.pem" }
      (all["WGETRC"], all["APT_CONFIG"]) = (
        RuntimeLink.state + "/config/wgetrc", RuntimeLink.state + "/config/apt.conf"
      )
    }
    if let model, case let provider = model.provider.rawValue {
      // Clients refuse to start without a key.
      (all[provider.uppercased() + "_BASE_URL"], all[provider.uppercased() + "_API_KEY"]) = (
        model.url ?? "", "added-by-the-egress-proxy"
      )
      (all["AURA_MODEL_PROVIDER"], all["AURA_MODEL_NAME"]) = (provider, model.name ?? "")
    }
    for (name, value) in spec.fields.environment { all[name] = value.text }
    return all
  }

  /// - Parameter isUp: it goes on if the secret of a variable has been deleted.
  func configure(_ spec: AgentSpec, isUp: Bool = false) async throws {
    let (link, lineage, tools) = (link, record.lineage ?? .init(), spec.fields.tools ?? .empty)
    var supplied: [String: String] = [:]
    for (name, reference) in spec.dependencies.variables {
      do {
        supplied[name] = try await ValueSupply(fleet.secrets).variables([name: reference], owner: key.owner)[name]
      } catch {
        guard isUp else { throw error }
        supplied[name] = secretVariables[name]
        journal.add("cannot update the variable \(name): \(error.message)", level: "warn")
      }
    }
    secretVariables = supplied
    let forwards = try await forward(for: spec)
    let variables = try environment(spec).merging(secretVariables) { $1 }
    let configuration = JSON.null.with([
      "agentId": .string(id), "proxy": .string(EgressProxy.address), "ownsDisk": .bool(lineage.isMachine),
      "seqFloor": .integer(lineage.seqFloor),
      "model": try model(spec).fields?.json ?? [:],
      "tools": tools.json.with([
        "timeout": tools.timeout?.inMilliseconds.json,
        // Their names are all that the agent learns of them.
        "servers": (tools.servers.map(\.name) + (tools.swarm == nil ? [] : [Self.swarmServer])).json,
      ]),
      "speaks": spec.fields[.speaks], "command": spec.fields[.command] ?? lineage.command.json,
      "permissions": spec.fields[.permissions], "permissionTimeout": spec.fields.permissionTimeout?.inMilliseconds.json,
      "directory": lineage.directory.isEmpty ? .none : .string(lineage.directory),
      "environment": .object(JSONObject(variables.map { ($0, .string($1)) })),
      "authority": authorities.map(JSON.string), "forwards": .array(forwards), "e2bProcess": spec.fields[.e2bProcess],
    ])
    take(
      report: try await link.untilAnswered(on: host) {
        try await link.call(.put, "/configuration", body: configuration)
      })
    guard spec.servesItself else { return }
    try await link.untilAnswered(on: host) { try await link.call(.get, "/health", port: RuntimeLink.foreignPort) }
  }

  /// Asks the runtime first which ports it can forward, since the environment depends on that.
  private func forward(for spec: AgentSpec) async throws -> [JSON] {
    let (link, wanted) = (link, (proxy?.server.rules ?? []).flatMap(\.forwards))
    let free = wanted.filter { !spec.servesItself || $0["port"].whole != RuntimeLink.foreignPort }
    guard !free.isEmpty else {
      forwarded = []
      return []
    }
    let health = try await link.untilAnswered(on: host) { try await link.call(.get, "/health?features") }
    guard health["forwards"] == true else {
      forwarded = []
      journal.add("its runtime is too old to forward ports for spec.egress; restart the agent", level: "warn")
      return []
    }
    let request: JSON = ["proxy": .string(EgressProxy.address), "forwards": .array(free)]
    forwarded = try await link.call(.put, "/forwards", body: request)["destinations"].words
    return free
  }

  // MARK: Heartbeats

  func beginHeartbeats() {
    (upSince, facts.missedHeartbeats, facts.isEvicted) = (.now(), 0, false)
    record.starts += 1
    keeper = Task {
      var (due, saved) = (SuspendingClock.now, record)
      while true {
        due = max(due + fleet.settings.heartbeat, .now)
        guard (try? await Task.sleep(until: due, clock: .suspending)) != nil else { return }
        // A copy halts it.
        guard facts.step == nil else { continue }
        do { try await probe() } catch {
          // The backup of a volume holds it for as long as its client reads.
          if !spec.dependencies.volumes.isEmpty, await fleet.node.isFrozen(cell: link.sandbox) { continue }
          // An API server that is away says nothing about the agent, which its kubelet probes meanwhile.
          guard !Task.isCancelled, facts.step != .copy, remoteNetwork?.isConnected != false else { continue }
          journal.add("missed a heartbeat: \(error.reason)", level: "warn")
          facts.missedHeartbeats += 1
        }
        changed()
        do {
          if exchange(&saved, with: record) != record { try save { _ in } }
          try await checkDisk()
          try await sample()
        } catch { warn("cannot supervise an agent", error) }
      }
    }
  }

  package func probe() async throws {
    guard facts.presence == .ready else { return }
    let (link, servesItself, serial) = (link, spec.servesItself, reportCount)
    let report = try await within(min(fleet.settings.heartbeat, .seconds(30))) {
      if servesItself, try await link.call(.get, "/health", port: RuntimeLink.foreignPort)["status"] == "unhealthy" {
        throw APIError(.unavailable, "the program says that it is unhealthy")
      }
      return try await link.call(.get, "/health?logs")
    }
    facts.missedHeartbeats = 0
    // The runtime has sent a later one meanwhile.
    take(report: serial == reportCount ? report : report.members("logs"))
  }

  package func take(report: JSON) {
    heartbeatAt = .now()
    for line in report["logs"].items.prefix(256) {
      journal.add(
        line["message"].text, from: .runtime, level: ["warn", "error"].first { $0 == line["level"].text } ?? "info")
    }
    guard report["busy"] != nil else {
      // That of another runtime.
      if report["status"] == "busy" { facts.activeAt = .now() }
      return changed()
    }
    reportCount += 1
    if !facts.work.isEmpty { facts.activeAt = .now() }
    facts.work = report["busy"].words.prefix(16).map { $0.printable(64) }
    for name in Self.counters { record.usage[name] = report["usage"]?[name]?.integerValue }
    (record.recordSeq, record.recordHash) = (
      report["record_head_seq"].whole, report["record_head_hash"].text.printable(64)
    )
    changed()
  }

  /// A client has sent something, which counts as a turn until the runtime reports.
  func noteMessage() {
    guard !spec.servesItself, !facts.work.contains("turn") else { return }
    facts.work.append("turn")
    changed()
  }

  /// Ends all that the node has open for a runtime that is going away, or has gone.
  func disconnect(_ end: StreamEnd) async {
    if facts.presence == .ready { facts.presence = .started }
    endStreams(end)
    keeper.take()?.cancel()
    await closeProxy()
    guard let since = upSince.take(), !isLeaving else { return }
    record.awakeMilliseconds += max(0, Timestamp.now().milliseconds - since.milliseconds)
    do { try save { _ in } } catch { warn("cannot write the usage", error) }
  }

  // MARK: Eviction

  /// Nothing but this bounds the files of a cell.
  package func checkDisk() async throws {
    guard record.lineage?.isMachine == false, remote == nil else { return }
    cellBytes = try await fleet.cells.usedBytes(link.sandbox)
    guard cellBytes > spec.diskBytes else { return }
    fail("evicted: its files take \(cellBytes >> 20)Mi, more than spec.disk; start it and delete some", wish)
    try await request(.stop)
  }

  var evictableSince: Timestamp? {
    facts.presence == .ready && !facts.isBusy && !facts.isEvicted && wish.sleepAfter != nil && remote == nil
      ? max(facts.activeAt, facts.sessionsUntil) : nil
  }

  func evict() {
    journal.add("evicted: the node has less memory available than agents.freeMemory", level: "warn")
    facts.isEvicted = true
    changed()
  }
}

extension EgressRule {
  /// The ports on which the runtime listens for programs that do not use the proxy: those of TCP rules, and those of the
  /// node's loopback, whose other ports are the agent's own.
  var forwards: [JSON] {
    let isLoopback = ["localhost", "127.0.0.1"].contains(destination.host)
    guard isRaw || isLoopback else { return [] }
    return (destination.port.map { [$0] } ?? [80, 443]).map { port in
      JSON.null.with([
        "destination": .string(destination.description + (destination.port == nil ? ":\(port)" : "")),
        "port": .integer(Int64(port)), "name": isLoopback || destination.isAddress ? .none : .string(destination.host),
      ])
    }
  }
}
