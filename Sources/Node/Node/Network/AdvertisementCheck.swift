import Linux

/// How the rules of bridges ensure that a member advertises only its own IPv6 addresses.
///
/// The advertised address is the target of a neighbor advertisement, which is the raw field `@th,64,128`. No single
/// rule about it works in all versions of nft. Both kinds of check cost one lookup in a set.
enum AdvertisementCheck {
  /// Looks up the link and the target in a set of their own. nft 1.0.2 refuses a raw field in a concatenation.
  case lookUpTarget
  /// Copies the target into the source address, which has passed its check already, and checks that address again.
  /// The kernel corrects the checksum, and RFC 4861 allows any address of the sender as the source. nft 1.1 refuses to
  /// assign a raw field to an address.
  case copyTargetToSource

  /// The kind that the installed nft accepts. The first use runs nft.
  static let supported: AdvertisementCheck = {
    func isAccepted(_ check: AdvertisementCheck) -> Bool {
      let table = """
        table bridge aether_probe {
        set senders6 { type ifname . ether_addr . ipv6_addr; }
        \(check.setDeclaration)
        chain six {
        \(check.rule)
        }
        }

        """
      do { return try PacketFilter.refusal(of: table) == nil } catch { return false }
    }
    // If both fail, the cause is something else, which shows when the rules are loaded.
    return !isAccepted(.lookUpTarget) && isAccepted(.copyTargetToSource) ? .copyTargetToSource : .lookUpTarget
  }()

  /// The declaration of the set `targets`, or an empty string if this kind does not need it.
  var setDeclaration: String { self == .lookUpTarget ? "set targets { typeof iifname . @th,64,128; }" : "" }

  /// The rule that accepts an advertisement of one of the sender's addresses.
  var rule: String {
    switch self {
    case .lookUpTarget: "icmpv6 type nd-neighbor-advert iifname . @th,64,128 @targets accept"
    case .copyTargetToSource:
      "icmpv6 type nd-neighbor-advert ip6 saddr set @th,64,128 iifname . ether saddr . ip6 saddr @senders6 accept"
    }
  }
}
