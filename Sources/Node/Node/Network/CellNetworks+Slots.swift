import Dialer
import Linux
import Logging
import System

/// A replica gets the addresses of the one that it replaces, since programs such as nginx resolve a name only once.
extension CellNetworks {
  private static let usedAddressesMax = 1 << 16

  /// Remembers the links of a replica that has left, for as long as their networks have other members.
  func vacate(_ member: FilterRules.Member, _ state: inout State) {
    guard let slot = member.slot else { return }
    if state.usedAddresses.count > Self.usedAddressesMax { state.usedAddresses = [] }
    state.usedAddresses.formUnion(member.addresses)
    for attachment in member.attachments {
      guard let key = attachment.network, let count = state.groups[key]?.vacated.count else { continue }
      if count >= DeclaredNetwork.membersMax { _ = state.groups[key]?.vacated.popFirst() }
      state.groups[key]?.vacated[slot.name] = attachment
    }
  }

  /// Returns the number of the routed link that the slot's previous replica had, and removes that link if it still
  /// exists.
  func reclaimLink(of slot: ReplicaSlot?, in key: NetworkKey?, _ state: State, _ links: borrowing NetworkLinks)
    -> UInt32?
  {
    guard let slot, let key, let former = state.groups[key]?.vacated[slot.name], former.bridge == nil,
      !state.members.values.contains(where: { $0.rules.attachments.contains { $0.link == former.link } })
    else { return nil }
    // The kernel may not have removed the link yet.
    try? links.remove(former.link)
    return UInt32(former.link.dropFirst(prefix.count), radix: 16)
  }

  /// Removes the tracked connections of addresses that are being reused. Packets of tracked connections pass all rules,
  /// so the connections of an address's earlier holder must not outlast it. After a failure, the next call tries again.
  static func forgetConnections(
    of addresses: [IPNetwork], among used: inout Set<IPNetwork>,
    remove: ([UInt8]) throws(SystemError) -> Void = TrackedConnections.remove(of:)
  ) throws(SystemError) {
    for address in addresses where used.contains(address) {
      do throws(SystemError) { try remove(address.address) } catch {
        guard TrackedConnections.isUnsupported(error) else { throw error }
        // This is only a warning, since otherwise no replica could be replaced on this node.
        Logger("network").warning(
          "connections of a reused address stay open until they expire; load the module nf_conntrack_netlink",
          ["address": .string(address.description)])
      }
      used.remove(address)
    }
  }
}
