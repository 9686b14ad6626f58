import JSON
import Model

/// The bundle of the IDE's analyzer: declared resources and connections, and what the timelines show about them.
struct Analysis {
  static let timelinesMax = 16

  private let query: JSON
  private let definitions: [Definition]
  private let deployments: [Deployment]
  private let connections: [JSON]
  private var timelines: JSONObject = [:]

  init(query: JSON, definitions: [Definition], deployments: [Deployment], connections: [JSON]) {
    let ids = Set(definitions.map(\.id))
    self.query = query
    self.definitions = definitions
    self.deployments = deployments
    self.connections = connections.filter {
      ids.contains($0["source_automata"].text) && ids.contains($0["target_automata"].text)
    }
  }

  mutating func add(_ timeline: JSON, of deployment: Deployment) {
    let events = timeline["events"].items.map { event in
      (event["payload"] ?? [:]).merged(deployment.address).with([
        "id": .string("\(deployment.id):\(event["timestamp"].whole):\(event["event"].text):\(event["cursor"].whole)"),
        "timestamp": event["timestamp"], "kind": event["event"],
      ])
    }
    timelines[deployment.id] = timeline.merged(deployment.address).with(["events": .array(events)])
  }

  func bundle(at now: Timestamp) -> JSON {
    let resources = resources
    let findings = (resources.flatMap(findings(ofResource:)) + connections.compactMap(finding(ofConnection:))).filter {
      query["include_structural"] == true || $0["confidence"] != "declared"
    }
    let observed = deployments.count { !events(of: $0.id).isEmpty }
    func count(_ isCounted: (JSON) -> Bool) -> JSON { .integer(Int64(findings.count(where: isCounted))) }
    let without = query["include_timeline"] == true ? deployments.count - timelines.count : 0
    let warning =
      "\(without) deployments have no timeline here: they are on device servers, or more than \(Self.timelinesMax)"
    return [
      "query": query, "generated_at": .integer(now.milliseconds), "source": "local",
      "evidence_mode": observed == 0 ? "structural_only" : observed < deployments.count ? "hybrid" : "observed",
      "warnings": without > 0 ? [.string(warning)] : [], "automata": .array(definitions.map(\.json)),
      "deployments": .array(deployments.map(\.json)), "connections": .array(connections),
      "resources": .array(resources),
      "timelines": .object(timelines), "findings": .array(findings), "graph": graph(resources, findings),
      "summary": [
        "finding_count": count { _ in true }, "critical_count": count { $0["severity"] == "critical" },
        "shared_resource_count": .integer(Int64(resources.count { sharers(of: $0) >= 2 })),
        "observed_finding_count": count { $0["confidence"] != "declared" },
        "structural_finding_count": count { $0["confidence"] == "declared" },
        "unknown_evidence_count": count { $0["kind"] == "unknown_evidence" },
      ],
    ]
  }

  private func events(of deployment: String) -> [JSON] { (timelines[deployment]?["events"]).items }
  private func deploymentIDs(of automaton: String) -> [String] {
    deployments.filter { $0.automaton == automaton }.map(\.id)
  }
  private func progress(of deployment: String) -> Int { events(of: deployment).count { $0["kind"] == "state_changed" } }
  private func list(_ words: [String]) -> JSON { .array(words.map { .string($0) }) }

  // MARK: Resources

  private var resources: [JSON] {
    let declared = definitions.flatMap { definition in
      definition.contract["resources"].items.map { ($0, definition.id) }
    }
    return Dictionary(grouping: declared) { $0.0["name"].text }.sorted { $0.key < $1.key }.map { _, users in
      let automata = users.map(\.1)
      return (users.first?.0 ?? [:]).with([
        "participants": ["automata_ids": list(automata), "deployment_ids": list(automata.flatMap(deploymentIDs))]
      ])
    }
  }

  private func sharers(of resource: JSON) -> Int {
    guard resource["shared"] != false else { return 0 }
    return ["automata_ids", "deployment_ids"].map { (resource["participants"]?[$0]).items.count }.max() ?? 0
  }

  private func findings(ofResource resource: JSON) -> [JSON] {
    let (name, sharers) = (resource["name"].text, sharers(of: resource))
    guard sharers >= 2 else { return [] }
    let ids = (resource["participants"]?["deployment_ids"]).words
    let active = ids.filter { progress(of: $0) > 0 }
    func finding(_ kind: String, _ severity: JSON, _ confidence: JSON, _ title: String, _ summary: String) -> JSON {
      [
        "id": .string("\(kind):\(name)"), "kind": .string(kind), "severity": severity, "confidence": confidence,
        "title": .string(title), "summary": .string(summary), "resource": resource,
        "source_refs": (resource["participants"] ?? [:]).with(["resource_names": [.string(name)], "connection_ids": []]
        ),
        "metrics": ["contender_count": .integer(Int64(sharers)), "observed_count": .integer(Int64(active.count))],
        "evidence": evidence(ids),
      ]
    }
    var found = [
      finding(
        "shared_resource_contention", active.count > 1 && sharers >= 3 ? "critical" : "warning",
        active.count > 1 ? "observed" : active.isEmpty ? "declared" : "mixed", "\(name) is shared",
        "\(sharers) use \(name), which has room for \(resource["capacity"]?.integerValue ?? 1)")
    ]
    if active.count == 1, ids.count > 1, progress(of: active[0]) >= 3 {
      found.append(
        finding(
          "starvation_risk", "warning", "observed", "Only one user of \(name) advances",
          "\(active[0]) has taken \(progress(of: active[0])) transitions, and the others none"))
    }
    return found
  }

  private func evidence(_ ids: [String]) -> JSON {
    .array(
      ids.filter { timelines[$0] != nil }.map {
        ["type": "timeline", "deployment_id": .string($0), "event_count": .integer(Int64(events(of: $0).count))]
      })
  }

  // MARK: Connections

  private func finding(ofConnection connection: JSON) -> JSON? {
    let (sources, targets) = (
      deploymentIDs(of: connection["source_automata"].text), deploymentIDs(of: connection["target_automata"].text)
    )
    /// Of the deployment with most.
    func count(_ ids: [String], _ direction: JSON, _ name: JSON?) -> Int {
      ids.map { events(of: $0).count { $0["direction"] == direction && $0["name"] == name } }.max() ?? 0
    }
    let sent = count(sources, "output", connection["source_output"])
    let received = count(targets, "input", connection["target_input"])
    let hasErrors = targets.contains { events(of: $0).contains { $0["kind"] == "deployment_error" } }
    let kind: String
    let (severity, title): (JSON, String)
    if sent == 0, received == 0 {
      (kind, severity, title) = ("unknown_evidence", "info", "has not been seen to carry a value")
    } else if sent >= 2, received == 0, hasErrors || targets.allSatisfy({ progress(of: $0) == 0 }) {
      (kind, severity, title) = ("blocked_handoff", hasErrors ? "critical" : "warning", "does not reach its target")
    } else if sent >= 2, received < sent {
      (kind, severity, title) = ("queue_backlog", sent - received >= 3 ? "critical" : "warning", "is behind")
    } else {
      return nil
    }
    return [
      "id": .string("\(kind):\(connection["id"].text)"), "kind": .string(kind), "severity": severity,
      "confidence": sent == 0 ? "declared" : "observed", "title": .string("\(label(connection)) \(title)"),
      "summary": .string("\(sent) values were sent, and \(received) received"), "connection": connection,
      "source_refs": [
        "automata_ids": list([connection["source_automata"].text, connection["target_automata"].text]),
        "deployment_ids": list(sources + targets), "connection_ids": [connection["id"] ?? ""], "resource_names": [],
      ], "metrics": ["outgoing_count": .integer(Int64(sent)), "incoming_count": .integer(Int64(received))],
      "evidence": evidence(sources + targets),
    ]
  }

  private func label(_ connection: JSON) -> String {
    "\(connection["source_output"].text) -> \(connection["target_input"].text)"
  }

  // MARK: The graph

  private func graph(_ resources: [JSON], _ findings: [JSON]) -> JSON {
    var (nodes, edges): ([JSON], [JSON]) = ([], [])
    func add(_ kind: String, _ id: String, _ label: String, _ reference: JSON) {
      nodes.append([
        "id": .string("\(kind):\(id)"), "kind": .string(kind), "label": .string(label), "source_ref": reference,
      ])
    }
    func link(_ source: String, _ target: String, _ kind: JSON, about subject: String) {
      let own = findings.filter { $0["id"].text.hasSuffix(":" + subject) }.map { $0["severity"] }
      let severity: JSON = own.contains("critical") ? "critical" : own.contains("warning") ? "warning" : "info"
      edges.append([
        "id": .string("\(source)>\(target)"), "source": .string(source), "target": .string(target), "kind": kind,
        "severity": severity,
      ])
    }
    /// Its deployments, or itself without any.
    func nodeIDs(_ automaton: String) -> [String] {
      let ids = deploymentIDs(of: automaton)
      return ids.isEmpty ? ["automata:" + automaton] : ids.map { "deployment:" + $0 }
    }
    for deployment in deployments { add("deployment", deployment.id, deployment.id, deployment.address) }
    for definition in definitions where deploymentIDs(of: definition.id).isEmpty {
      add("automata", definition.id, definition.json["name"].text, ["automata_id": .string(definition.id)])
    }
    for resource in resources {
      let name = resource["name"].text
      add("resource", name, name, ["resource_name": .string(name)])
      for node in (resource["participants"]?["automata_ids"]).words.flatMap(nodeIDs) {
        link(node, "resource:" + name, "resource_link", about: name)
      }
    }
    for connection in connections {
      let id = connection["id"].text
      add("binding", id, label(connection), ["connection_id": .string(id)])
      for node in nodeIDs(connection["source_automata"].text) { link(node, "binding:" + id, "binding_out", about: id) }
      for node in nodeIDs(connection["target_automata"].text) { link("binding:" + id, node, "binding_in", about: id) }
    }
    return ["nodes": .array(nodes), "edges": .array(edges)]
  }
}
