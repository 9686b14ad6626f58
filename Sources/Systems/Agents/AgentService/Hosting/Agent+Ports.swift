import Confinement
import Model
import Net
import NodeAPI
import Tunnels

extension AgentService: PortProvider {
  /// The agent stays awake while the connection is open.
  public func connect(toPort port: UInt16, of uid: String, on loop: EventLoop) async throws -> Int32? {
    guard let agent = fleet.agent(uid: uid) else { return nil }
    let servesItself = await agent.spec.servesItself
    guard port != RuntimeLink.port, !servesItself || port != RuntimeLink.foreignPort else {
      throw APIError(.forbidden, "port \(port) is used by the runtime")
    }
    try await agent.refuseVisitors(atPort: port)
    let ends = try Descriptor.pair()
    let client = try await ByteStream(adopting: ends.1.duplicate(), on: loop)
    Task(executorPreference: loop) {
      // The client learns of a failure by the end of its connection.
      defer { client.close() }
      let lease = try await agent.lease(for: .port, on: loop)
      var link = lease.link
      link.isProxy = true
      let server = try await lease.run { [link] in try await link.connect(toLocalhost: port) }
      defer { server.close() }
      try await lease.run { await client.carry(over: server, isClient: true) }
    }
    return ends.0.duplicate()
  }
}

extension Agent {
  /// In a pod they come from loopback, so the runtime would take them for the agent's own programs.
  func refuseVisitors(atPort port: UInt16) throws(APIError) {
    guard remote != nil, forwarded.contains(where: { $0.hasSuffix(":\(port)") }) else { return }
    throw APIError(.forbidden, "port \(port) is used for spec.egress")
  }

  /// Tells routes whether the agent takes requests. One that hibernates does.
  func noteServing() {
    let isOn = isHere && !isLeaving && wish.goal != .stopped && record.sandbox != nil && facts.supply.obstacle == nil
    if exchange(&isServing, with: isOn) != isOn { fleet.node.clients.setServing(uid, isOn) }
  }
}
