import System

/// Bridges, and limits of bandwidth (tc(8)).
extension NetworkLinks {
  /// Creates a bridge that sends multicast to all ports: without a querier, snooping would lose it.
  public func makeBridge(_ bridge: End, mtu: UInt32) throws(SystemError) {
    var message = NetlinkMessage(type: 16, [.request, .acknowledge, .create, .exclusive], body: Self.link())
    message.attribute(3, bridge.name)
    message.attribute(1, bridge.hardwareAddress)
    message.attribute(4, mtu)
    message.nested(18) { info in
      info.attribute(1, "bridge")
      // IFLA_BR_MCAST_SNOOPING
      info.nested(2) { $0.attribute(23, [0]) }
    }
    try socket.perform(message, "make bridge", bridge.name)
  }

  /// Makes a link a port of a bridge, which gets no unicast frames but those for `hardwareAddress`.
  public func attach(_ link: UInt32, to bridge: UInt32, for hardwareAddress: [UInt8]) throws(SystemError) {
    var joining = NetlinkMessage(type: 16, [.request, .acknowledge], body: Self.link(index: link))
    joining.attribute(10, bridge)
    try socket.perform(joining, "attach link", "\(link)")
    var flags = NetlinkMessage(type: 16, [.request, .acknowledge], body: Self.link(index: link))
    flags.nested(18) { info in
      // IFLA_INFO_SLAVE_DATA with IFLA_BRPORT_LEARNING and IFLA_BRPORT_UNICAST_FLOOD.
      info.nested(5) { port in
        port.attribute(8, [0])
        port.attribute(9, [0])
      }
    }
    try socket.perform(flags, "configure port", "\(link)")
    // AF_BRIDGE, NUD_NOARP, NTF_MASTER: a static entry of the forwarding database.
    var entry = NetlinkMessage(
      type: 28, [.request, .acknowledge, .create, .replace],
      body: [7, 0, 0, 0] + raw(link) + raw(UInt16(0x40)) + [4, 0])
    entry.attribute(2, hardwareAddress)
    try socket.perform(entry, "add bridge entry", "\(link)")
  }

  // MARK: Bandwidth

  private static let rootParent: UInt32 = 0xffff_ffff
  private static let ingressParent: UInt32 = 0xffff_fff1
  private static let ingressHandle: UInt32 = 0xffff_0000

  /// `struct tcmsg`
  private static func control(_ link: UInt32, handle: UInt32, parent: UInt32, info: UInt32 = 0) -> [UInt8] {
    raw(UInt32(0)) + raw(link) + raw(handle) + raw(parent) + raw(info)
  }

  /// Limits what a link sends with a token bucket (tc-tbf(8)), which saves up and queues 50 ms of traffic.
  public func limit(_ link: UInt32, bytesPerSecond rate: UInt64) throws(SystemError) {
    let burst = UInt32(min(max(rate / 20, 16 << 10), 1 << 30))
    var message = NetlinkMessage(
      type: 36, [.request, .acknowledge, .create, .replace],
      body: Self.control(link, handle: 0x1_0000, parent: Self.rootParent))
    message.attribute(1, "tbf")
    message.nested(2) { options in
      // struct tc_tbf_qopt: the rate on Ethernet, no peak rate, the length of the queue.
      let bucket: [UInt8] = [0, 1, 0, 0, 0, 0, 0, 0] + raw(UInt32(clamping: rate))
      let unused = [UInt8](repeating: 0, count: 12)
      options.attribute(1, bucket + unused + raw(burst * 2) + raw(UInt64(0)))
      options.attribute(4, raw(rate))
      options.attribute(6, burst)
    }
    try socket.perform(message, "limit bandwidth (tbf) of link", "\(link)")
  }

  public func removeLimit(_ link: UInt32) throws(SystemError) { try removeQueue(link, parent: Self.rootParent) }

  /// Creates an intermediate link (ifb). Only sending can be limited, so what another link receives is sent through it.
  public func makeIntermediate(_ name: String) throws(SystemError) {
    var message = NetlinkMessage(type: 16, [.request, .acknowledge, .create, .exclusive], body: Self.link())
    message.attribute(3, name)
    message.nested(18) { $0.attribute(1, "ifb") }
    try socket.perform(message, "make link (ifb)", name)
  }

  /// Passes all that a link receives through an intermediate link (tc-mirred(8)).
  public func redirect(_ link: UInt32, through intermediate: UInt32) throws(SystemError) {
    var queue = NetlinkMessage(
      type: 36, [.request, .acknowledge, .create, .exclusive],
      body: Self.control(link, handle: Self.ingressHandle, parent: Self.ingressParent))
    queue.attribute(1, "ingress")
    try socket.perform(queue, "add ingress queue to link", "\(link)")
    // Priority 1, ETH_P_ALL.
    var filter = NetlinkMessage(
      type: 44, [.request, .acknowledge, .create, .exclusive],
      body: Self.control(link, handle: 0, parent: Self.ingressHandle, info: 1 << 16 | UInt32(UInt16(3).bigEndian)))
    filter.attribute(1, "u32")
    filter.nested(2) { options in
      // struct tc_u32_sel: terminal, with one key that matches everything.
      options.attribute(5, [1, 0, 1] + [UInt8](repeating: 0, count: 29))
      options.nested(7) { actions in
        actions.nested(1) { action in
          action.attribute(1, "mirred")
          // struct tc_mirred: TC_ACT_STOLEN, TCA_EGRESS_REDIR.
          let fields: [UInt32] = [0, 0, 4, 0, 0, 1, intermediate]
          action.nested(2) { $0.attribute(2, fields.flatMap(raw)) }
        }
      }
    }
    try socket.perform(filter, "redirect (u32, mirred) link", "\(link)")
  }

  public func removeRedirection(_ link: UInt32) throws(SystemError) {
    try removeQueue(link, parent: Self.ingressParent)
  }

  private func removeQueue(_ link: UInt32, parent: UInt32) throws(SystemError) {
    let message = NetlinkMessage(
      type: 37, [.request, .acknowledge], body: Self.control(link, handle: 0, parent: parent))
    try socket.perform(message, "remove queue of link", "\(link)")
  }
}
