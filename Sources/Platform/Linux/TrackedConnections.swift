import Glibc
import System

/// The connection tracking table of this network namespace (<linux/netfilter/nfnetlink_conntrack.h>).
public enum TrackedConnections {
  private static let removalStep = "remove tracked connection"

  /// Whether an error of ``remove(of:)`` means that the kernel lacks the module `nf_conntrack_netlink`.
  public static func isUnsupported(_ error: SystemError) -> Bool {
    error.call != removalStep && [EPROTONOSUPPORT, EOPNOTSUPP, EINVAL].contains(error.errno)
  }

  /// Removes the connections from and to an address, before or after its translation.
  public static func remove(of address: [UInt8]) throws(SystemError) { try remove(of: address, in: nil) }

  /// Does the same in the network namespace with this descriptor, or in that of the caller if it is `nil`.
  public static func remove(of address: [UInt8], in namespace: Int32?) throws(SystemError) {
    // The family 12 is NETLINK_NETFILTER.
    let socket = try NetlinkSocket(namespace: namespace, family: 12)
    // The type 0x101 is IPCTNL_MSG_CT_GET, whose body is a struct nfgenmsg.
    let list = NetlinkMessage(type: 0x101, [.request, .dump], body: [NetworkLinks.family(address), 0, 0, 0])
    for entry in try socket.dump(list, "list tracked connections") {
      let attributes = entry.attributes(from: 4)
      // The attributes 1 and 2 are CTA_TUPLE_ORIG and CTA_TUPLE_REPLY. Each has its two addresses in CTA_TUPLE_IP.
      let hasAddress = [attributes[1], attributes[2]].contains { tuple in
        tuple?.attributes(from: 0)[1]?.attributes(from: 0).values.contains(address) == true
      }
      guard hasAddress else { continue }
      // The type 0x102 is IPCTNL_MSG_CT_DELETE, which takes an entry as it was listed.
      let removal = NetlinkMessage(type: 0x102, [.request, .acknowledge], body: entry)
      do throws(SystemError) { try socket.perform(removal, removalStep, "") } catch {
        // The connection may have expired since it was listed.
        guard error.errno == ENOENT else { throw error }
      }
    }
  }
}
