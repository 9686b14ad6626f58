/// Nodes on a simulated radio, in simulated time. The same seed and the same calls give the same events.
public struct MeshSimulation {
  public enum Topology: CaseIterable, Sendable {
    case line, ring, grid, star, full

    func connects(_ low: Int, _ high: Int, of count: Int) -> Bool {
      switch self {
      case .line: return high == low + 1
      case .ring: return high == low + 1 || low == 0 && high == count - 1
      case .star: return low == 0
      case .full: return true
      case .grid:
        let width = (1...count).first { $0 * $0 >= count } ?? 1
        return high == low + width || high == low + 1 && high % width != 0
      }
    }
  }

  public struct Event: Sendable, Equatable {
    public var time: UInt64
    public var node: Int
    public var effect: MeshNode.Effect
  }

  /// The probability that a neighbour misses a frame.
  public var loss = 0.0
  /// These nodes hear only each other.
  public var partition: [Int] = []
  /// Node n has the id n + 1.
  public private(set) var nodes: [MeshNode] = []
  /// All effects but transmissions.
  public private(set) var events: [Event] = []
  public private(set) var transmissions = 0
  public private(set) var now: UInt64 = 0
  private var links: [[Int]]
  /// In the order of arrival.
  private var inFlight: [(at: UInt64, node: Int, bytes: [UInt8])] = []
  private var state: UInt64

  /// - Parameter keys: one for each node.
  public init(_ topology: Topology, keys: [any MeshCryptography], settings: MeshSettings, seed: UInt64) {
    state = seed
    links = keys.indices.map { node in
      keys.indices.filter { $0 != node && topology.connects(min($0, node), max($0, node), of: keys.count) }
    }
    for index in keys.indices {
      nodes.append(MeshNode(id: NodeID(index + 1), settings: settings, cryptography: keys[index], seed: next(), now: 0))
    }
  }

  public mutating func cutLink(_ first: Int, _ second: Int) {
    links[first].removeAll { $0 == second }
    links[second].removeAll { $0 == first }
  }

  /// The node loses its power, and all that it knew.
  public mutating func restart(_ node: Int, keys: any MeshCryptography) {
    nodes[node] = MeshNode(
      id: nodes[node].id, settings: nodes[node].settings, cryptography: keys, seed: next(), now: now)
  }

  /// - Returns: the ticket.
  @discardableResult
  public mutating func send(_ payload: MeshPayload, from source: Int, to destination: Int) throws(MeshError) -> UInt32 {
    let (ticket, effects) = try nodes[source].send(payload, to: NodeID(destination + 1), now: now)
    carryOut(effects, of: source)
    return ticket
  }

  public mutating func broadcast(_ bytes: [UInt8], from source: Int) throws(MeshError) {
    carryOut(try nodes[source].broadcast(bytes, now: now), of: source)
  }

  public mutating func run(for duration: UInt64) {
    let end = now + duration
    while let node = nodes.indices.min(by: { nodes[$0].deadline < nodes[$1].deadline }) {
      let arrival = inFlight.first?.at ?? .max
      let time = min(arrival, nodes[node].deadline)
      guard time <= end else { break }
      now = max(now, time)
      if time == arrival {
        let frame = inFlight.removeFirst()
        carryOut(nodes[frame.node].receive(frame.bytes, now: now), of: frame.node)
      } else {
        carryOut(nodes[node].advance(now: now), of: node)
      }
    }
    now = end
  }

  /// Runs until a delivery has ended.
  ///
  /// - Returns: `nil` if it was acknowledged.
  public mutating func deliver(_ payload: MeshPayload, from source: Int, to destination: Int) -> MeshError? {
    var position = events.count
    let ticket: UInt32
    do { ticket = try send(payload, from: source, to: destination) } catch { return error }
    while true {
      for event in events[position...] where event.node == source {
        if event.effect == .delivered(ticket: ticket) { return nil }
        if case .failed(ticket, let error) = event.effect { return error }
      }
      position = events.count
      run(for: 10)
    }
  }

  /// A number of the simulation's seeded series (SplitMix64).
  public mutating func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    let first = (state ^ state >> 30) &* 0xBF58_476D_1CE4_E5B9
    let second = (first ^ first >> 27) &* 0x94D0_49BB_1331_11EB
    return second ^ second >> 31
  }

  private mutating func carryOut(_ effects: [MeshNode.Effect], of node: Int) {
    for effect in effects {
      guard case .transmit(let bytes) = effect else {
        events.append(Event(time: now, node: node, effect: effect))
        continue
      }
      transmissions += 1
      for other in links[node] where partition.contains(other) == partition.contains(node) {
        guard Double(next() >> 11) * 0x1p-53 >= loss else { continue }
        // Frames that are sent together may change their order.
        let time = now + 8 + next() % 3
        inFlight.insert((time, other, bytes), at: inFlight.lastIndex { $0.at <= time }.map { $0 + 1 } ?? 0)
      }
    }
  }
}
