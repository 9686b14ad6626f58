import System
import Glibc
import JSON
import Linux
import Net
import Synchronization

/// The network links of all cells of this daemon, with their addresses, firewall rules and names.
///
/// A cell with a network has a virtual Ethernet pair: `eth0` inside, `aeINSTANCE-NUMBER` on the node, with a route to
/// its single address. The kernel holds all of this state, so connections survive a restart of the daemon, which finds
/// it by name.
final class CellNetworks: Sendable {
  /// Addresses of a name stay allowed this much longer than the TTL of the answer: programs connect a little after they
  /// resolve a name.
  static let graceSeconds = 10
  /// Maximum number of addresses remembered for one name of a cell.
  static let addressesMax = 4096
  static let gateway6: [UInt8] = [0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]
  static let nodeHardware: [UInt8] = [0x02, 0xae, 0, 0, 0, 0]

  struct Group: Hashable {
    var owner: [UInt8]
    var name: [UInt8]
  }

  struct Member {
    var number: UInt32
    var rules: FilterRules.Member
    var group: Group?
    /// When the addresses of names expire, in seconds of the monotonic clock.
    var known: [String: [IPNetwork: Int]] = [:]
    var resolver: CellResolver?
    /// Called with the reason why the cell cannot reach the outside; nil: it can again.
    var onAdvice: @Sendable (String?) -> Void
  }

  struct State {
    var members: [String: Member] = [:]
    var groups: [Group: (number: Int, members: Set<String>)] = [:]
    /// Healthy services, by cell.
    var services: [String: [AnnouncedService]] = [:]
    /// The common host name of replicas that serve, by cell.
    var replicas: [String: String] = [:]
    var nextGroup = 0
    var next: UInt32
    var hasTable = false
    /// Links that an earlier daemon left, by cell; until `adopted` they can be taken over.
    var found: [String: UInt32]?
    var foundKnown: [String: [IPNetwork: Int]] = [:]
    var loop: EventLoop?
    /// Forwarding settings that this daemon or an earlier one switched on.
    var forwarding = Forwarding.Record()
    /// Why cells cannot reach the outside; nil: not checked yet.
    var advice: String??
  }

  let options: NetworkOptions
  let prefix: String
  private let table: String
  let state: Mutex<State>

  init(_ options: NetworkOptions, instance: String) {
    self.options = options
    // FNV-1a: the name of a link has at most 15 characters, too few for the instance.
    let hash = instance.utf8.reduce(0x811c_9dc5 as UInt32) { ($0 ^ UInt32($1)) &* 0x0100_0193 }
    let tag = instance == "main" ? "main" : String(0x100_0000 | hash >> 8, radix: 16).dropFirst().description
    prefix = "ae\(tag)-"
    table = "aether_\(tag)"
    // Daemons that share a pool start at different offsets; the kernel's routes resolve collisions.
    state = Mutex(State(next: hash))
  }

  var rules: FilterRules {
    FilterRules(table: table, prefix: prefix, pools: [options.pool, options.pool6], allowed: options.allowed)
  }

  static var seconds: Int { Int(MonotonicInstant.now.nanoseconds / 1_000_000_000) }

  // MARK: Adoption

  /// Finds what an earlier daemon left. Until `adopted` the filter rules stay unchanged.
  func find() {
    guard geteuid() == 0, let links = try? NetworkLinks().all() else { return }
    let known = (try? PacketFilter.table(table)).map(CellNetworks.known)
    let forwarding = (try? PacketFilter.table(Forwarding.table)).map(Forwarding.record)
    let now = CellNetworks.seconds
    state.withLock { state in
      state.found = [:]
      state.hasTable = known != nil
      state.forwarding = forwarding ?? .init()
      state.foundKnown = (known ?? [:]).mapValues { $0.mapValues { $0 + now } }
      for link in links where link.name.hasPrefix(prefix) {
        guard let number = UInt32(link.name.dropFirst(prefix.count), radix: 16) else { continue }
        state.found?[link.alias.isEmpty ? link.name : link.alias] = number
      }
      // The rules were removed in the meantime: until the cells are known, all their traffic is blocked.
      if !state.hasTable, state.found?.isEmpty == false { try? rebuild(&state) }
    }
  }

  /// All running cells have been connected: their rules take effect together, and leftovers are removed.
  func adopted() {
    state.withLock { state in
      for (_, number) in state.found ?? [:] { try? NetworkLinks().remove(link(number)) }
      state.found = nil
      state.foundKnown = [:]
      // If this fails, the earlier rules stay in effect.
      if state.members.isEmpty { tidyUp(&state) } else { try? rebuild(&state) }
    }
  }

  /// Reverts what only cells with a network need.
  private func tidyUp(_ state: inout State) {
    guard geteuid() == 0 else { return }
    // The links of cells that have just ended disappear by themselves, but later.
    for link in (try? NetworkLinks().all()) ?? [] where link.name.hasPrefix(prefix) {
      try? NetworkLinks().remove(link.name)
    }
    if state.hasTable { try? PacketFilter.apply("delete table inet \(table)\n") }
    state.hasTable = false
    try? Forwarding.endWhenUnused()
    state.forwarding = .init()
  }

  /// Elements of the name sets in the output of nft, with their remaining seconds.
  static func known(_ table: String) -> [String: [IPNetwork: Int]] {
    var known: [String: [IPNetwork: Int]] = [:]
    for item in (try? JSON.parse(Array(table.utf8)))?["nftables"]?.arrayValue ?? [] {
      guard let set = item["set"], let name = set["name"]?.stringValue, name.hasPrefix("names_") else { continue }
      for element in set["elem"]?.arrayValue ?? [] {
        guard let value = element["elem"], let address = value["val"]?.stringValue.flatMap({ IPNetwork($0) }),
          let seconds = value["expires"]?.integerValue
        else { continue }
        known[String(name.dropLast(2)), default: [:]][address] = Int(seconds)
      }
    }
    return known
  }

  func rebuild(_ state: inout State) throws(NodeError) {
    var text = rules.base
    for member in state.members.values { text += rules.adding(present(member)) }
    if state.forwarding != .init() { text += Forwarding.rules(state.forwarding) }
    try apply(text)
    state.hasTable = true
  }

  private func apply(_ text: String) throws(NodeError) {
    do throws(SystemError) { try PacketFilter.apply(text) } catch { throw NodeError(error, step: "network") }
  }

  /// Whether a link with that name belongs to a cell of any daemon.
  static func isLink(_ name: String) -> Bool { name.hasPrefix("ae") && name.contains("-") }

  func link(_ number: UInt32) -> String { prefix + String(number, radix: 16) }

  private func present(_ member: Member) -> FilterRules.Member {
    var rules = member.rules
    let now = CellNetworks.seconds
    rules.known = member.known.mapValues { $0.mapValues { $0 - now } }
    return rules
  }

  // MARK: Cells

  /// Creates the link of a cell, or takes over its existing one.
  ///
  /// - Parameters:
  ///   - pid: a process in the cell's network namespace.
  /// - onAdvice: called with the reason why the cell cannot reach allowed destinations outside, whenever that changes.
  func connect(
    _ id: String, _ network: CellNetwork, pid: Int32, isJail: Bool = false,
    onAdvice: @escaping @Sendable (String?) -> Void
  ) throws(NodeError) {
    if geteuid() != 0 {
      throw .unavailable(
        feature: "spec.network", reason: "networks need a daemon that runs as root; remove spec.network")
    }
    if PacketFilter.program == nil {
      throw .unavailable(feature: "spec.network", reason: "the program nft is missing (package nftables)")
    }
    do {
      let namespace = try FileDescriptor.network(of: pid).release()
      defer { Glibc.close(namespace) }
      let surroundings = try Surroundings.look()
      for (pool, field) in [(options.pool, "pool"), (options.pool6, "pool6")] {
        guard let route = surroundings.collision(with: pool) else { continue }
        throw NodeError.unavailable(
          feature: "spec.network",
          reason: "the address pool of cells, \(pool), overlaps the node's route to \(route); "
            + "choose another with network.\(field) in the daemon's configuration")
      }
      try state.withLock { state in
        try connect(&state, id, network, namespace, surroundings, isJail, onAdvice)
      }
    } catch {
      disconnect(id, removesLink: true)
      throw NodeError(error, step: "network")
    }
  }

  private func connect(
    _ state: inout State, _ id: String, _ network: CellNetwork, _ namespace: Int32, _ surroundings: Surroundings,
    _ isJail: Bool, _ onAdvice: @escaping @Sendable (String?) -> Void
  ) throws {
    let links = try NetworkLinks()
    // The link must not exist before the rules that filter it.
    if !state.hasTable { try rebuild(&state) }
    let number: UInt32
    if let found = state.found?.removeValue(forKey: id) {
      number = found
    } else {
      number = try makeLink(&state, id, links, namespace, surroundings)
    }
    let addresses =
      [options.pool.address(number)] + (surroundings.hasIPv6 ? [options.pool6.address(number)] : [])
    var member = Member(
      number: number,
      rules: FilterRules.Member(
        key: String(number, radix: 16), link: link(number), addresses: addresses, network: network),
      onAdvice: onAdvice)
    join(&state, id, &member)
    for pattern in network.egress.patterns {
      member.known[pattern] = state.foundKnown[rules.set(pattern, member.rules.key)]
    }
    // From here on `disconnect` reverts it.
    state.members[id] = member
    state.forwarding.add(try Forwarding.begin(surroundings.uplinks, hasIPv6: surroundings.hasIPv6))
    try Surroundings.set("ipv4/conf/\(link(number))/forwarding", "1")
    let near = if_nametoindex(link(number))
    try links.setUp(near)
    for address in addresses {
      try links.add(neighbor: address.address, hardwareAddress: hardware(number), on: near)
      try links.route(to: address.address, gateway: nil, through: near)
    }
    try configure(namespace, addresses, isJail: isJail)
    if !isJail { try PacketFilter.apply(CellResolver.redirection, namespace: namespace) }
    let loop = try state.loop ?? startLoop()
    state.loop = loop
    state.members[id]?.resolver = try CellResolver(
      namespace: namespace, port: isJail ? 53 : CellResolver.port, loop: loop
    ) { [weak self] message, overTCP in
      await self?.answer(message, from: id, overTCP: overTCP, on: loop) ?? []
    }
    if state.found == nil { try apply(rules.adding(present(member))) }
    if network.egress != .none { onAdvice(advice(&state)) }
  }

  private func join(_ state: inout State, _ id: String, _ member: inout Member) {
    guard let name = member.rules.network.name else { return }
    // Compared as bytes: strings that only look equal are different owners.
    let group = Group(owner: Array(member.rules.network.owner.utf8), name: Array(name.utf8))
    if state.groups[group] == nil {
      state.nextGroup += 1
      state.groups[group] = (state.nextGroup, [])
    }
    state.groups[group]?.members.insert(id)
    member.group = group
    member.rules.group = state.groups[group]?.number
  }

  /// Removes a member's rules.
  ///
  /// - Returns: the nft commands that do it.
  private func leave(_ state: inout State, _ id: String, _ member: Member) -> String {
    var isLast = false
    if let group = member.group {
      state.groups[group]?.members.remove(id)
      isLast = state.groups[group]?.members.isEmpty == true
      if isLast { state.groups[group] = nil }
    }
    return rules.removing(member.rules, isLast: isLast)
  }

  /// Replaces the network of a cell; open connections stay.
  func change(_ id: String, _ network: CellNetwork) throws(NodeError) {
    try state.withLock { state throws(NodeError) in
      guard let old = state.members[id] else { throw .noSuchCell(id) }
      var new = old
      let leaving = leave(&state, id, old)
      new.rules.network = network
      new.rules.group = nil
      new.group = nil
      join(&state, id, &new)
      new.known = old.known.filter { network.egress.patterns.contains($0.key) }
      state.members[id] = new
      do throws(NodeError) {
        try apply(leaving + rules.adding(present(new)))
        new.onAdvice(network.egress == .none ? nil : advice(&state))
      } catch {
        _ = leave(&state, id, new)
        var old = old
        join(&state, id, &old)
        state.members[id] = old
        try? rebuild(&state)
        throw error
      }
    }
  }

  /// Removes the cell's network and everything that belongs to it. Does nothing if it has none.
  ///
  /// - Parameter removesLink: whether to remove the link now. Otherwise the kernel removes it with the cell's
  ///   namespace, and the caller need not wait.
  func disconnect(_ id: String, removesLink: Bool) {
    state.withLock { state in
      guard let member = state.members.removeValue(forKey: id) else { return }
      member.resolver?.close()
      let leaving = leave(&state, id, member)
      if removesLink { try? NetworkLinks().remove(link(member.number)) }
      if state.found != nil { return }
      if state.members.isEmpty {
        tidyUp(&state)
      } else if (try? PacketFilter.apply(leaving)) == nil {
        // The table was changed by someone else.
        try? rebuild(&state)
      }
    }
  }

  /// Releases all resources; connections stay.
  ///
  /// - Returns: event loops that the caller shuts down.
  func close() -> [EventLoop] {
    state.withLock { state in
      for member in state.members.values { member.resolver?.close() }
      state.members = [:]
      defer { state.loop = nil }
      return state.loop.map { [$0] } ?? []
    }
  }

  // MARK: Changes by other firewalls

  /// Starts the loop that answers DNS queries and watches the firewall rules.
  private func startLoop() throws -> EventLoop {
    let loop = try EventLoop(name: "node-names")
    let watch = RulesWatch(try PacketFilterChanges())
    loop.execute { [weak self] in
      // Lives as long as the loop.
      watch.watch = try? loop.register(watch.changes.descriptor.raw, .readable) { _ in
        guard watch.changes.read(), !watch.isWaiting else { return }
        watch.isWaiting = true
        // A firewall makes many changes in a row when it starts, so they are handled together.
        loop.schedule(after: .milliseconds(200)) {
          watch.isWaiting = false
          self?.lookAtRules()
        }
      }
    }
    return loop
  }

  private final class RulesWatch: @unchecked Sendable {
    // Sendable: after initialization only its loop uses it.
    let changes: PacketFilterChanges
    var watch: DescriptorWatch?
    var isWaiting = false

    init(_ changes: consuming PacketFilterChanges) { self.changes = changes }
  }

  /// Firewalls often start by flushing all rules, including ours: those of the cells are restored immediately.
  private func lookAtRules() {
    state.withLock { state in
      guard state.found == nil, !state.members.isEmpty, let all = try? PacketFilter.everything() else { return }
      let tables = [table] + (state.forwarding == .init() ? [] : [Forwarding.table])
      if !tables.allSatisfy({ all.contains("table inet \($0) {") }) {
        do { try rebuild(&state) } catch {
          // Without rules a cell could reach every address.
          for member in state.members.values {
            try? NetworkLinks().remove(link(member.number))
            member.onAdvice(
              "its network was disconnected, since its firewall rules were removed and cannot be restored (\(error)); "
                + "delete the cell and apply it again")
          }
          return
        }
      }
      let advice = ForeignFilter.advice(all, pools: [options.pool, options.pool6])
      if state.advice == .some(advice) { return }
      state.advice = .some(advice)
      for member in state.members.values where member.rules.network.egress != .none { member.onAdvice(advice) }
    }
  }

  private func advice(_ state: inout State) -> String? {
    if let known = state.advice { return known }
    let advice = ForeignFilter.advice((try? PacketFilter.everything()) ?? "", pools: [options.pool, options.pool6])
    state.advice = .some(advice)
    return advice
  }
}
