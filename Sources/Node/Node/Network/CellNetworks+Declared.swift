import Dialer
import Glibc
import JSON
import System

/// Whoever declares the networks of a node.
public protocol NetworkSource: Sendable {
  /// A cell is about to join these networks: those that have been declared must be known to the node on return.
  func prepare(_ networks: [NetworkKey]) async
  /// Must not call the node.
  func membersChanged(_ network: NetworkKey)
}

/// A declared network as it is on the node.
public struct NetworkStatus: Sendable {
  /// IPv4, then IPv6.
  public var ranges: [IPNetwork]
  public var gateways: [IPNetwork]
  /// Names of cells and machines.
  public var members: [(name: String, addresses: [IPNetwork])]
}

/// The networks that have been declared. They are stored on the node, since cells are adopted before anybody else runs.
public struct DeclaredNetworks: Sendable {
  /// Each takes a range from the node's pool.
  static let countPerOwnerMax = 128

  let networks: CellNetworks

  public func setSource(_ source: (any NetworkSource)?) { networks.state.withLock { $0.source = source } }

  public var keys: [NetworkKey] { networks.state.withLock { Array($0.declared.keys) } }

  /// Returns the networks of the same owner whose rules allow the members of a network.
  public func networkKeys(admitting key: NetworkKey) -> [NetworkKey] {
    networks.state.withLock { state in
      state.declared.filter { $0.value.definition.admittedNetworks.contains(key) }.map(\.key)
    }
  }

  /// `nil`: it is not declared.
  public func status(of key: NetworkKey) -> NetworkStatus? {
    networks.state.withLock { state in
      guard let network = state.declared[key] else { return nil }
      let members = (state.bridges[network.number] ?? []).compactMap { state.members[$0]?.rules }
      return NetworkStatus(
        ranges: network.ranges, gateways: network.gateways,
        members: members.map { ($0.network.cell, $0.addresses(in: key)) }.sorted { $0.name < $1.name })
    }
  }

  /// Throws what `declare` would throw now.
  public func check(_ definition: NetworkDefinition, pool: IPNetwork) throws(NodeError) {
    try networks.state.withLock { state throws(NodeError) in _ = try place(definition, pool, state) }
  }

  /// Declares or changes a network. Running cells that have named it move to its bridge.
  ///
  /// When a new network is refused, no cell can join it: it would run without the policy that was meant for it.
  /// - Parameter pool: where a range is chosen.
  public func declare(_ definition: NetworkDefinition, pool: IPNetwork) throws(NodeError) {
    let key = definition.key
    try networks.state.withLock { state throws(NodeError) in
      let old = state.declared[key]
      if old?.definition == definition { return }
      do throws(NodeError) {
        state.declared[key] = try place(definition, pool, state)
        if let old, state.bridges[old.number] != nil { try networks.rebuild(&state) }
        try networks.store(state)
      } catch {
        state.declared[key] = old
        if old == nil { state.refused[key] = "\(error)" } else if state.hasTable { try? networks.rebuild(&state) }
        throw error
      }
      state.refused[key] = nil
      if old?.definition.bandwidth != definition.bandwidth || old?.definition.isInternal != definition.isInternal {
        for id in state.groups[key]?.members ?? [] { state.members[id]?.onEvent(.networkChanged) }
      }
    }
  }

  /// - Returns: false, and does nothing, while it has members.
  public func remove(_ key: NetworkKey) throws(NodeError) -> Bool {
    try networks.state.withLock { state throws(NodeError) in
      state.refused[key] = nil
      guard let network = state.declared[key] else { return true }
      if state.bridges[network.number] != nil { return false }
      state.declared[key] = nil
      do throws(NodeError) { try networks.store(state) } catch {
        state.declared[key] = network
        throw error
      }
      return true
    }
  }

  /// Gives a network its number and ranges.
  private func place(_ definition: NetworkDefinition, _ pool: IPNetwork, _ state: CellNetworks.State) throws(NodeError)
    -> DeclaredNetwork
  {
    try CellNetworks.checkSupport("the Network")
    let old = state.declared[definition.key]
    // One that no longer spans nodes gets a larger range, unless that would disturb members.
    let isTooSmall =
      !definition.spans
      && old.map {
        $0.ranges[0].length > DeclaredNetwork.chosenLength && state.overlay?.pool.contains($0.ranges[0]) == true
      } == true
    if var old, old.suits(definition), !isTooSmall || state.bridges[old.number] != nil {
      old.definition = definition
      return old
    }
    if let old, state.bridges[old.number] != nil {
      throw .invalid(
        field: definition.ranges.contains { !$0.isIPv6 && !old.ranges.contains($0) } ? "spec.range" : "spec.ipv6",
        message: "cannot change the addresses of a network that has members; delete them first")
    }
    func isOwn(_ key: NetworkKey) -> Bool { key.owner.utf8.elementsEqual(definition.key.owner.utf8) }
    guard old != nil || state.declared.keys.count(where: isOwn) < Self.countPerOwnerMax else {
      throw .unavailable(feature: "another Network", reason: "an owner may have \(Self.countPerOwnerMax)")
    }
    let surroundings: Surroundings
    do throws(SystemError) { surroundings = try Surroundings.look() } catch { throw NodeError(error, step: "network") }
    var taken = networks.occupied(surroundings)
    if let pool = state.overlay?.pool { taken.append((pool, "\(pool), the cluster's pool")) }
    for other in state.declared.values where other.number != old?.number {
      let key = other.definition.key
      taken += other.ranges.map { ($0, isOwn(key) ? "\($0) of network \(key.name)" : "a network of another owner") }
    }
    var ranges: [IPNetwork] = []
    for (field, pool, length) in [("spec.range", pool, DeclaredNetwork.chosenLength), ("spec.range6", Self.pool6, 64)]
    where definition.hasIPv6 || !pool.isIPv6 {
      let range = definition.ranges.first { $0.isIPv6 == pool.isIPv6 }
      if let range, let other = taken.first(where: { $0.range.overlaps(range) }) {
        throw .invalid(field: field, message: "is \(range), which overlaps \(other.what); choose another, or none")
      }
      // Daemons that share a pool start at different places.
      guard
        let range = range
          ?? DeclaredNetwork.freeRange(
            in: pool, length: length, start: networks.prefix.fnv1a, taken: taken.map(\.range))
      else {
        throw .unavailable(
          feature: "a range", reason: "all of \(pool) is in use; change networks.pool in the daemon's configuration")
      }
      ranges.append(range)
    }
    if definition.spans, let range = networks.freeBridgeRange(state) { ranges[0] = range }
    return DeclaredNetwork(definition: definition, number: old?.number ?? networks.freeNumber(state), ranges: ranges)
  }

  /// fd61:6574:6866::/48
  private static let pool6 = IPNetwork([0xfd, 0x61, 0x65, 0x74, 0x68, 0x66] + repeatElement(0, count: 10), length: 48)
}

extension CellNetworks {
  func store(_ state: State) throws(NodeError) {
    let all = JSON.array(state.declared.values.sorted { $0.number < $1.number }.map(\.json))
    do throws(SystemError) { try Files.replace(file, with: all.bytes(.compact), durable: true) } catch {
      throw NodeError(error, step: "network")
    }
  }

  /// A bridge can outlast its network's number for a moment.
  func freeNumber(_ state: State) -> UInt32 {
    let numbers = Set(state.declared.values.map(\.number)).union(state.bridges.keys)
    return (1...UInt32(numbers.count + 1)).first { !numbers.contains($0) } ?? 0
  }

  /// Addresses that no network of this daemon can have.
  func occupied(_ surroundings: Surroundings) -> [(range: IPNetwork, what: String)] {
    let routes = surroundings.networks + surroundings.bridges.filter { !$0.link.hasPrefix(prefix) }
    return [options.pool, options.pool6].map { ($0, "\($0), the address pool of cells") }
      + routes.map { ($0.network, "the node's route to \($0.network) through \($0.link)") }
  }

  static func storedNetworks(_ file: String) -> [NetworkKey: DeclaredNetwork] {
    // The file is missing until a network is declared.
    let all = (try? JSON.parse(Files.read(file, limit: 256 << 20))).items.compactMap(DeclaredNetwork.init(json:))
    return Dictionary(all.map { ($0.definition.key, $0) }) { $1 }
  }
}

extension NodeRuntime {
  public nonisolated var networks: DeclaredNetworks { DeclaredNetworks(networks: context.networks) }
}
