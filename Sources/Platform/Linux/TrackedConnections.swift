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
  public static func remove(of address: [UInt8]) throws(SystemError) {
    // 12: NETLINK_NETFILTER.
    let socket = try NetlinkSocket(namespace: nil, family: 12)
    // IPCTNL_MSG_CT_GET, with a struct nfgenmsg.
    let list = NetlinkMessage(type: 0x101, [.request, .dump], body: [NetworkLinks.family(address), 0, 0, 0])
    for entry in try socket.dump(list, "list tracked connections") {
      let attributes = entry.attributes(from: 4)
      // CTA_TUPLE_ORIG and CTA_TUPLE_REPLY, each with the two addresses in CTA_TUPLE_IP.
      let isChosen = [attributes[1], attributes[2]].contains { tuple in
        tuple?.attributes(from: 0)[1]?.attributes(from: 0).values.contains(address) == true
      }
      guard isChosen else { continue }
      // IPCTNL_MSG_CT_DELETE takes an entry as it was listed.
      let removal = NetlinkMessage(type: 0x102, [.request, .acknowledge], body: entry)
      do throws(SystemError) { try socket.perform(removal, removalStep, "") } catch {
        // It may have expired meanwhile.
        guard error.errno == ENOENT else { throw error }
      }
    }
  }
}
