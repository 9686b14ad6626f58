import Confinement
import Model
import Net
import NodeAPI
import Tunnels

extension AgentService: PortProvider {
  /// Returns a socket that leads to a port in an agent, or `nil` if this node has no agent with that UID. The agent
  /// wakes in the background, and stays awake while the connection is open.
  public func connect(toPort port: UInt16, of uid: String, on loop: EventLoop) async throws -> Int32? {
    guard let agent = fleet.agent(uid: uid) else { return nil }
    let servesItself = await agent.spec.servesItself
    let isRuntimePort = port == RuntimeLink.port || (servesItself && port == RuntimeLink.foreignPort)
    guard !isRuntimePort else { throw APIError(.forbidden, "port \(port) is used by the runtime") }
    try await agent.refuseVisitors(atPort: port)
    let (callerEnd, relayEnd) = try Descriptor.pair()
    let client = try await ByteStream(adopting: relayEnd.duplicate(), on: loop)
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
    return callerEnd.duplicate()
  }
}
