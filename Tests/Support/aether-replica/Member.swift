import Consensus
import Deadlines
import JSON
import Net
import Replication
import System

/// Commands: `status`, `restart` (within the process), `submit` (a read through the replica's own client).
func runMember(_ index: Int, folder: String, of swarm: Swarm) async throws {
  if try Files.makeDirectory(folder) { try LogFile.create(in: folder, swarm.cluster) }
  var setup = ReplicaSetup(
    id: swarm.contacts[index].id, cluster: swarm.cluster.id, genesis: swarm.genesis, folder: folder,
    listen: try SocketAddress(parsing: swarm.contacts[index].address ?? ""), keys: [try Swarm.key("member \(index)")])
  setup.parameters = swarm.parameters
  func start() throws -> ReplicaHost<Registers> {
    try ReplicaHost(
      setup, application: Registers(swarm, trace: setting("TRACE") == 1 ? folder + ".trace" : nil),
      contacts: { _ in swarm.contacts }, idleTime: { _ in .seconds(3600) })
  }

  var host = try start()
  emit("ready")
  while let command = await nextCommand() {
    switch command {
    case ["status"]: emit(describe(await host.status(), convicted: await host.read { $0.convicted }))
    case ["submit"]: emit(.bool((try? await host.submit([0, 0], timeout: .seconds(5)))?.answer.outcome.code == .ok))
    case ["restart"]:
      weak let stopped = host
      await host.stop(abdicates: true)
      host = try start()
      let deadline = TestDeadline()
      while !deadline.hasPassed, stopped != nil { try await Task.sleep(for: .milliseconds(50)) }
      emit(["released": .bool(stopped == nil)])
    default: throw Usage()
    }
  }
  await host.stop()
}

private func describe(_ status: ReplicaStatus, convicted: [ID]) -> JSON {
  func number(_ value: some BinaryInteger) -> JSON { .integer(Int64(value)) }
  let peers = status.peers.sorted { $0.key < $1.key }.map { id, peer -> JSON in
    [
      "member": number(id.first), "isHeard": .bool(peer.isHeard), "offences": number(peer.offences),
      "failure": peer.failure.map(JSON.string) ?? .null,
    ]
  }
  return [
    "mode": .string(status.mode.name), "failure": status.failure.map(JSON.string) ?? .null,
    "epoch": number(status.configuration.epoch), "view": number(status.view), "primary": number(status.primary.first),
    "executed": number(status.executed), "logHash": .string(status.logHash.hex),
    "requests": number(status.counts.requests), "syncs": number(status.counts.syncs),
    "syncNanoseconds": number(status.counts.syncNanoseconds), "processorNanoseconds": number(SystemClock.process),
    "isIdle": .bool(status.isIdle), "clock": number(SystemClock.wall / 1_000_000_000),
    "convicted": .array(convicted.map { number($0.first) }), "peers": .array(peers),
  ]
}
