import Dialer
import System
import Glibc
import JSON
import Linux
import Net
import Synchronization

/// The network links of all cells of this daemon, with their addresses, firewall rules and names.
///
/// A cell with a network has a virtual Ethernet pair: `eth0` inside, `aeINSTANCE-NUMBER` on the node, with a route to
/// its single address. In a declared network the node's end is `aeINSTANCE-pNUMBER`, a port of the bridge
/// `aeINSTANCE-nNUMBER`. The kernel holds all of this state, so connections survive a restart of the daemon, which finds
/// it by name.
final class CellNetworks: Sendable {
  /// Addresses of a name stay allowed this much longer than the TTL of the answer: programs connect a little after they
  /// resolve a name.
  static let graceSeconds = 10
  /// Maximum number of addresses remembered for one name of a cell.
  static let addressesMax = 4096
  static let gateway6: [UInt8] = [0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]
  static let nodeHardware: [UInt8] = [0x02, 0xae, 0, 0, 0, 0]

  /// The cells that name a network.
  struct Group {
    var number: Int
    var members: Set<String> = []
    /// The links of replicas that have left, by slot.
    var vacated: [String: Attachment] = [:]
    /// The members that are not on a bridge.
    var routedCount = 0
  }

  enum Event {
    /// Why the cell cannot reach the outside; nil: it can.
    case advice(String?)
    /// One of its networks was declared or changed: it is to connect again.
    case networkChanged
  }

  struct Member {
    var rules: FilterRules.Member
    /// When the addresses of names expire, in seconds of the monotonic clock.
    var known: [String: [IPNetwork: Int]] = [:]
    var resolver: ResolverSockets?
    var supervisorPid: Int32
    var onEvent: @Sendable (Event) -> Void
  }

  struct State {
    var members: [String: Member] = [:]
    var groups: [NetworkKey: Group] = [:]
    var declared: [NetworkKey: DeclaredNetwork]
    /// `nil` unless the node has a range in a cluster.
    var overlay: Overlay?
    var remote: RemoteMembers
    /// The rules about them must be compared with ``remoteRules``, those in effect.
    var hasRemoteChanges = false
    var remoteRules = ""
    /// See ``DeclaredNetworks/keepAddresses(isReporting:)``.
    var leases: [String: IPNetwork] = [:]
    /// Networks that have got another range, by the numbers of their old bridges, while those have members.
    var retired: [UInt32: DeclaredNetwork] = [:]
    /// Told when what other nodes know of the members may have changed.
    var follower: (@Sendable () -> Void)?
    /// Why networks could not be declared.
    var refused: [NetworkKey: String] = [:]
    var source: (any NetworkSource)?
    /// The cells on each bridge, by the number of its network.
    var bridges: [UInt32: Set<String>] = [:]
    /// Cells by their addresses on bridges.
    var holders: [IPNetwork: String] = [:]
    /// Fixed addresses that cells wait for.
    var claimed: Set<IPNetwork> = []
    /// Of replicas that have left; the kernel may still track their connections.
    var usedAddresses: Set<IPNetwork> = []
    /// Ports that the kernel forwards, by cell.
    var direct: [String: Set<PublishedPort>] = [:]
    /// Open ports that other hosts can reach, by cell.
    var published: [String: OwnPorts] = [:]
    var routeEntrance = RouteEntrance()
    /// Healthy services, by cell.
    var services: [String: [AnnouncedService]] = [:]
    /// The cells of the replicas that are ready for clients.
    var servingReplicas: Set<String> = []
    var projectNames = ProjectNames()
    var names = NameService()
    var nextGroup = 0
    var next: UInt32
    var nextPort: UInt32 = 0
    var hasTable = false
    var hasBridgeTable = false
    /// The next change must rebuild the tables.
    var isStale = false
    /// Commands that remove the rules of cells that have left.
    var pending = ""
    var surroundings: (found: Surroundings, seconds: Int)?
    /// Links that an earlier daemon left, by cell; until `adopted` they can be taken over.
    var found: [String: [Attachment]]?
    var foundKnown: [String: [IPNetwork: Int]] = [:]
    var loop: EventLoop?
    /// Forwarding settings that this daemon or an earlier one switched on.
    var forwarding = Forwarding.Record()
    /// Why cells cannot reach the outside; nil: not checked yet.
    var advice: String??
  }

  let options: NetworkOptions
  let prefix: String
  let tunnel: String
  private let table: String
  /// Where the declared networks are stored.
  let file: String
  /// The folder of the socket at which the next daemon finds `aether-names`.
  let runFolder: String
  let state: Mutex<State>

  init(_ options: NetworkOptions, instance: String, file: String, runFolder: String) {
    self.options = options
    self.file = file
    self.runFolder = runFolder
    // The name of a link has at most 15 characters, too few for the instance.
    let hash = instance.fnv1a
    let tag = instance == "main" ? "main" : String(0x100_0000 | hash >> 8, radix: 16).dropFirst().description
    prefix = "ae\(tag)-"
    table = "aether_\(tag)"
    tunnel = Self.tunnelPrefix + tag
    let overlay = Self.loadFile("overlay", beside: file).flatMap(Overlay.init(json:))
    let leases = Self.loadFile("addresses", beside: file).texts.compactMapValues { IPNetwork(address: $0) }
    // Daemons that share a pool start at different offsets; the kernel's routes resolve collisions.
    state = Mutex(
      State(
        declared: Self.storedNetworks(file), overlay: overlay, remote: RemoteMembers(overlay), leases: leases,
        next: hash))
  }

  func rules(_ state: State) -> FilterRules {
    let raised = state.declared.values.lazy.filter { [bridges = state.bridges] in bridges[$0.number] != nil }
    return FilterRules(
      table: table, prefix: prefix, tunnel: tunnel, pools: pools(state), allowed: options.allowed,
      networks: state.retired.merging(raised.map { ($0.number, $0) }) { $1 })
  }

  func pools(_ state: State) -> [IPNetwork] { [options.pool, options.pool6] + (state.overlay.map { [$0.pool] } ?? []) }

  static var seconds: Int { Int(MonotonicInstant.now.nanoseconds / 1_000_000_000) }

  // MARK: Adoption

  /// Finds what an earlier daemon left. Until `adopted` the filter rules stay unchanged.
  func find() {
    guard geteuid() == 0, let links = try? NetworkLinks().all() else { return }
    let known = (try? PacketFilter.table(table)).map(CellNetworks.known)
    let forwarding = (try? PacketFilter.table(Forwarding.table)).map(Forwarding.record)
    let hasBridgeTable = known != nil && (try? PacketFilter.everything())?.contains("table bridge \(table) {") == true
    let now = CellNetworks.seconds
    state.withLock { state in
      state.found = [:]
      inheritNames(&state)
      state.hasTable = known != nil
      state.forwarding = forwarding ?? .init()
      state.foundKnown = (known ?? [:]).mapValues { $0.mapValues { $0 + now } }
      for link in links where link.name.hasPrefix(prefix) {
        if let number = UInt32(link.name.dropFirst(prefix.count), radix: 16) {
          let found = Attachment(link: link.name, index: link.index, addresses: [address(number, state)])
          state.found?[link.alias.isEmpty ? link.name : link.alias, default: []].insert(found, at: 0)
        } else if let (cell, port) = Attachment.port(link.name, index: link.index, alias: link.alias) {
          state.found?[cell, default: []].insert(port, at: 0)
          for address in port.addresses { state.holders[address] = cell }
        }
      }
      // It outlives the links when their cells end while no daemon runs.
      state.hasBridgeTable = hasBridgeTable
      // The rules were removed in the meantime: until the cells are known, all their traffic is blocked.
      if !state.hasTable, state.found?.isEmpty == false || hasTunnel { try? rebuild(&state) }
    }
  }

  /// All running cells have been connected: their rules take effect together, and leftovers are removed.
  func adopted() {
    state.withLock { state in
      for (cell, links) in state.found ?? [:] {
        for link in links { detach(link, of: cell, &state, removesLink: true) }
      }
      state.found = nil
      state.foundKnown = [:]
      takeOverNames(&state)
      // If this fails, the earlier rules stay in effect.
      if state.members.isEmpty { return tidyUp(&state) }
      try? rebuild(&state)
      let attachments = state.members.values.flatMap(\.rules.attachments)
      removeLinks(
        except: Set(
          attachments.flatMap { [$0.link, intermediate(of: $0)] } + state.bridges.keys.map(rules(state).bridge)))
    }
  }

  private func removeLinks(except used: Set<String>) {
    for link in (try? NetworkLinks().all()) ?? [] where link.name.hasPrefix(prefix) && !used.contains(link.name) {
      try? NetworkLinks().remove(link.name)
    }
  }

  /// Reverts what only cells with a network need.
  func tidyUp(_ state: inout State) {
    guard geteuid() == 0 else { return }
    // The links of cells that have just ended disappear by themselves, but later.
    removeLinks(except: [])
    try? Forwarding.endWhenUnused()
    state.forwarding = .init()
    if hasTunnel {
      try? rebuild(&state)
      return
    }
    if state.hasBridgeTable { try? PacketFilter.apply(rules(state).withoutBridgeTable) }
    if state.hasTable { try? PacketFilter.apply("delete table inet \(table)\n") }
    (state.hasTable, state.hasBridgeTable, state.pending) = (false, false, "")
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
    let rules = rules(state)
    // A kernel without the family `bridge` can still have networks that are not declared.
    let hasPorts = !state.holders.isEmpty || !state.bridges.isEmpty
    var text = rules.base + (hasPorts ? rules.bridgeBase : state.hasBridgeTable ? rules.withoutBridgeTable : "")
    for group in state.groups.values where group.routedCount > 0 { text += rules.adding(group: group.number) }
    for member in state.members.values { text += rules.adding(present(member)) }
    if !state.direct.isEmpty { text += directRules(state) }
    state.remoteRules = overlayRules(state)
    state.hasRemoteChanges = false
    text += rules.ownPortRules(state.published) + state.routeEntrance.commands(rules) + state.remoteRules
    if state.forwarding != .init() { text += Forwarding.rules(state.forwarding) }
    (state.pending, state.isStale) = ("", true)
    do throws(SystemError) { try PacketFilter.apply(text) } catch { throw NodeError(error, step: "network") }
    (state.hasTable, state.hasBridgeTable, state.isStale) = (true, hasPorts, false)
  }

  /// Brings the tables to `state`, by these commands if that is possible: someone else may have changed them.
  func update(_ state: inout State, _ commands: String) throws(NodeError) {
    var commands = commands
    if exchange(&state.hasRemoteChanges, with: false), case let remote = overlayRules(state),
      remote != state.remoteRules
    {
      commands += remote
      state.remoteRules = remote
    }
    if commands.isEmpty, state.pending.isEmpty, !state.isStale { return }
    // During adoption a rebuild would leave out the cells that are not known yet.
    if (state.isStale && state.found == nil) || (try? PacketFilter.apply(state.pending + commands)) == nil {
      try rebuild(&state)
    }
    state.pending = ""
  }

  /// Whether a link with that name belongs to a cell of any daemon.
  static func isLink(_ name: String) -> Bool { name.hasPrefix("ae") && name.contains("-") }

  func link(_ number: UInt32) -> String { prefix + String(number, radix: 16) }

  func present(_ member: Member) -> FilterRules.Member {
    var rules = member.rules
    let now = CellNetworks.seconds
    rules.known = member.known.mapValues { $0.mapValues { $0 - now } }
    return rules
  }

  /// Releases all resources; connections stay.
  ///
  /// - Returns: event loops that the caller shuts down.
  func close() -> [EventLoop] {
    state.withLock { state in
      // The rules of cells that have left stay until the next daemon starts.
      (state.members, state.source) = ([:], nil)
      state.follower = nil
      defer { state.loop = nil }
      return state.loop.map { [$0] } ?? []
    }
  }

  // MARK: Changes by other firewalls

  /// Starts the loop that answers the requests of `aether-names` and watches the firewall rules.
  func startLoop() throws -> EventLoop {
    let loop = try EventLoop(name: "node-names")
    let watch = RulesWatch(try PacketFilterChanges())
    loop.execute { [weak self] in
      self?.pollLegacyRules(on: loop, last: "")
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

  /// The kernel does not report their changes. On a node without such rules this reads two empty files.
  private func pollLegacyRules(on loop: EventLoop, last: String) {
    loop.schedule(after: .seconds(15)) { [weak self, weak loop] in
      guard let self, let loop else { return }
      let rules = (try? LegacyTables.read()) ?? last
      if rules != last { lookAtRules() }
      pollLegacyRules(on: loop, last: rules)
    }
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
      let isInUse = !state.members.isEmpty || hasTunnel
      if !isInUse { state.advice = nil }
      guard state.found == nil, isInUse, let all = try? PacketFilter.everything() else { return }
      var tables = ["inet \(table)"] + (state.hasBridgeTable ? ["bridge \(table)"] : [])
      if state.forwarding != .init() { tables.append("inet \(Forwarding.table)") }
      if !tables.allSatisfy({ all.contains("table \($0) {") }) {
        do { try rebuild(&state) } catch {
          // Without rules a cell could reach every address.
          try? NetworkLinks().remove(tunnel)
          for member in state.members.values {
            for attachment in member.rules.attachments { try? NetworkLinks().remove(attachment.link) }
            member.onEvent(
              .advice(
                "its network was disconnected, since its firewall rules were removed and cannot be restored (\(error)); "
                  + "delete the cell and apply it again"))
          }
          return
        }
      }
      let advice = ForeignFilter.advice(all, pools: pools(state))
      if state.advice == .some(advice) { return }
      state.advice = .some(advice)
      for (id, member) in state.members where isForwarded(id, state) { member.onEvent(.advice(advice)) }
    }
  }

  /// Whether traffic of a cell passes the node's forward hook, where the firewalls of others see it.
  func isForwarded(_ id: String, _ state: State) -> Bool {
    guard let member = state.members[id]?.rules else { return false }
    if rules(state).hasEgress(member) || state.direct[id] != nil { return true }
    guard !member.network.keys.isEmpty else { return false }
    // Docker loads the module that sends bridged packets there, too.
    return member.group != nil || hasRemotePeers(member.network, state)
      || Surroundings.get("bridge/bridge-nf-call-iptables") == "1"
  }

  func advice(_ state: inout State) -> String? {
    if let known = state.advice { return known }
    let advice = ForeignFilter.advice((try? PacketFilter.everything()) ?? "", pools: pools(state))
    state.advice = .some(advice)
    return advice
  }
}
