import Consensus
import Governance
import JSON
import Model
import Replication
import Telemetry

/// Describes the state of a swarm as this node sees it, for `aether swarm status`.
struct StatusReport: Sendable {
  let key: ResourceKey
  let client: ConsensusClient
  let records: RecordStore
  let overrides: Overrides
  let problems: Problems

  nonisolated(nonsending) func json(withGenesis: Bool = false) async throws -> JSON {
    let newest = try await client.newest()
    let views = await client.views()
    let record = records.current
    let (state, status) = (newest.state, newest.status)
    let known = status.mode == .learner && state.height == 0 ? record?.seats ?? [] : state.charter.seats
    func name(_ id: ID) -> JSON { .string(known.first { $0.id == id }?.name ?? id.hex) }
    var present: UInt64 = 0
    let members = known.map { seat -> JSON in
      let (own, peer) = (views.first { $0.name == seat.name }?.status, status.peers[seat.id])
      let height = own?.executed ?? peer?.executed
      let weight = status.configuration.member(seat.id)?.weight
      let heard = peer?.isHeard == true ? peer?.votes == true ? "reachable" : "not voting" : nil
      let mode = own?.mode.name ?? heard ?? (seat.isInvited ? "invited" : "unreachable")
      if own.map({ [.normal, .viewChange, .syncing].contains($0.mode) }) ?? (heard == "reachable") {
        present += weight ?? 0
      }
      return seat.json.with([
        "local": .bool(record?.members.contains { $0.id == seat.id } == true), "mode": .string(mode),
        "weight": .count(weight ?? 0),
        "height": height.map { .count($0) }, "lag": height.map { .count(status.executed - min($0, status.executed)) },
        "offences": .count(views.map { $0.status.peers[seat.id]?.offences ?? 0 }.max() ?? 0),
        "problem": (problems[.member(seat.name)] ?? peer?.failure).map { .string($0) },
        "free": state.loads[seat.name]?.json,
      ])
    }
    let warnings: [JSON] = state.version == 1 ? [.string(SwarmState.versionOneWeakness)] : []
    let report = state.charter.rules.json.with([
      "name": .string(key.name), "id": .string(state.swarm.hex),
      "fingerprint": .string(newest.host.cluster.logHash(startingWith: newest.host.setup.genesis).hex),
      "epoch": .count(status.configuration.epoch), "view": .count(status.view), "primary": name(status.primary),
      "height": .count(status.executed), "logHash": .string(status.logHash.hex),
      "checkpoint": .count(status.stableCheckpoint),
      "quorum": .bool(status.configuration.isQuorum(present)), "seenBy": .string(newest.name),
      "mode": .string(status.mode.name),
      "members": .array(members), "voters": .array(state.charter.voters.map(\.json)),
      "validators": .array(state.charter.validators.map(\.json)), "open": .count(state.open.count),
      "totals": .object(JSONObject(state.totals.sorted { $0.key < $1.key }.map { ($0, .count($1)) })),
      "evidence": .array(state.convictions), "accused": .array(Set(views.flatMap(\.status.accused)).sorted().map(name)),
      "problems": .array(problems.lines { !$0.isMember }.map(JSON.string)),
      "version": .count(state.version), "override": overrides.active?.json,
      "genesis": withGenesis ? record?.genesis.json : .none,
    ])
    let local = LocalState(state: state, isStale: views.mayBeStale)
    return local.marking(report.with(["warnings": .array(warnings)]))
  }
}

enum SwarmMetrics {
  static func observe(_ swarms: SwarmTable, in registry: MetricsRegistry) {
    func add(_ name: String, _ help: String, _ value: @escaping @Sendable (ReplicaStatus) -> Double) {
      registry.observe(
        "aether_swarm_" + name, help: help, kind: name.hasSuffix("_total") ? .counter : .gauge,
        labels: ["owner", "swarm", "member"]
      ) {
        swarms.all().flatMap { swarm in
          swarm.members.runningHosts.sorted { $0.key < $1.key }.compactMap { name, host in
            host.recentStatus.map { .init(value($0), labels: [swarm.key.owner, swarm.key.name, name]) }
          }
        }
      }
    }
    add("voting", "Whether the member takes part in ordering") { $0.mode == .normal ? 1 : 0 }
    add("epoch", "Changes of the members") { Double($0.configuration.epoch) }
    add("view", "Changes of the primary in this epoch") { Double($0.view) }
    add("height", "The last executed slot") { Double($0.executed) }
    add("checkpoint", "The slot of the stable checkpoint") { Double($0.stableCheckpoint) }
    add("pending_requests", "Requests that wait to be ordered") { Double($0.pendingRequests) }
    add("peers_heard", "Other members that it hears") { Double($0.peers.values.count(where: \.isHeard)) }
    add("requests_total", "Executed requests") { Double($0.counts.requests) }
    add("view_changes_total", "View changes that it saw") { Double($0.counts.viewChanges) }
    add("offences_total", "Messages that no honest member sends") {
      Double($0.peers.values.reduce(0) { $0 + $1.offences })
    }
    add("dropped_messages_total", "Messages for which a link had no room") { Double($0.counts.droppedMessages) }
    add("log_syncs_total", "Syncs of the log") { Double($0.counts.syncs) }
    add("log_sync_seconds_total", "Time that they took") { Double($0.counts.syncNanoseconds) / 1e9 }
    add("log_bytes_total", "Bytes written to the log") { Double($0.counts.logBytes) }
  }
}
