import Async
import ClusterAPI
import CommonSchema
import Confinement
import JSON
import Model
import Net
import Node
import NodeAPI
import Tunnels

/// Connections of routes to the cells of other nodes.
extension Forwarding {
  static let portPurpose = "port"

  private static let connectTimeout = Duration.seconds(5)

  /// Returns the uids of those cells that accept connections. It asks their nodes, or reads the status of a cell on
  /// Kubernetes.
  func serving(among cells: [Resource]) async -> Set<String> {
    let byNode = Dictionary(grouping: cells) { $0.metadata.node ?? "" }.mapValues { $0.map(\.metadata.uid) }
    let answers = await gather(from: peers().filter { byNode[$0.nodeName ?? ""] != nil }) { [self] peer in
      let asked = byNode[peer.nodeName ?? ""] ?? []
      return Set(try await ask(peer, .serving(cellUIDs: asked)).compactMap(\.stringValue)).intersection(asked)
    }
    let represented = cells.filter {
      backend(of: $0.metadata.node) != nil && $0.commonStatus.kubernetes?.serving == true
    }
    return Set(answers.flatMap(\.1) + represented.map(\.metadata.uid))
  }

  /// Returns a socket that is connected to a port of a cell on another node.
  func connect(toPort port: UInt16, of cell: Resource, on loop: EventLoop) async throws -> Int32 {
    try await bridgedSocket(on: loop) { try await self.stream(toPort: port, of: cell) }
  }

  /// Returns a socket that is connected to a new stream to the leader.
  func connect(_ purpose: String, _ request: JSON, on loop: EventLoop) async throws -> Int32 {
    try await bridgedSocket(on: loop) { try await self.stream(purpose, request, to: .leader) }
  }

  /// Opens a stream and returns a socket for it. A task copies bytes between the two in both directions.
  private func bridgedSocket(on loop: EventLoop, _ open: @escaping @Sendable () async throws -> any Tunnel) async throws
    -> Int32
  {
    let ends = try Descriptor.pair()
    guard let stream = try await withTimeout(Self.connectTimeout, open) else { throw NetError.connectTimeout }
    let far = try await ByteStream(adopting: ends.1.duplicate(), on: loop)
    Task(executorPreference: loop) { await far.carry(over: stream, isClient: true) }
    return ends.0.duplicate()
  }

  private func stream(toPort port: UInt16, of cell: Resource) async throws -> any Tunnel {
    if let backend = backend(of: cell.metadata.node) { return try await backend.connect(toPort: port, of: cell) }
    let request = PortRequest(cellUID: cell.metadata.uid, port: port).json
    return try await stream(Self.portPurpose, request, to: peer(cell.metadata.node ?? ""))
  }

  /// Opens a stream to a peer, and waits for the empty line with which the peer confirms the connection.
  private func stream(_ purpose: String, _ request: JSON, to peer: Peer) async throws -> any Tunnel {
    let stream = try await HeldStream(purpose, request, to: peer, over: links, seats.take(.routes, to: peer))
    // Until this empty line nothing has been sent, so that the request can still go to another replica.
    guard try await stream.readLine(bytesMax: 0) != nil else { throw NetError.connectTimeout }
    return stream
  }

  /// Serves a control plane's ``PortRequest``: connects to the cell's port, and copies bytes between it and the stream.
  func answer(port json: JSON, of peer: Peer, on stream: any Tunnel) async throws {
    try requireControlPlane(peer)
    let request = try PortRequest(json)
    guard let runtime, let client = runtime.clients.admit(to: request.cellUID)
    else { throw APIError(.unavailable, "the cell accepts no connections") }
    defer { withExtendedLifetime(client) {} }
    let target = try await connect(toPort: request.port, of: client.cell, in: runtime)
    defer { target.close() }
    try await stream.write([10])
    await target.carry(over: stream, isClient: false)
  }

  /// Connects to a port of a cell on this node.
  private func connect(toPort port: UInt16, of uid: String, in runtime: NodeRuntime) async throws -> ByteStream {
    let loop = try serving().group.next()
    let provider = try serving().gateway.service((any PortProvider).self)
    if let socket = try await provider?.connect(toPort: port, of: uid, on: loop) {
      return try await ByteStream(adopting: socket, on: loop)
    }
    return try await TCPStream(toLoopbackPort: port, on: loop) {
      try await runtime.openProxySocket(cell: uid, family: $0)
    }.bytes
  }
}
