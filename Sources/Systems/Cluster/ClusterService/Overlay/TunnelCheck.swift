import Dialer
import Gateway
import Linux
import Node

/// The check of `aetherd doctor` that full-size packets pass the tunnel to each other node.
///
/// A path that drops large packets lets handshakes, probes and small requests through, so the nodes look healthy.
enum TunnelCheck {
  /// WireGuard pads packets to a multiple of this size.
  private static let paddingBytes = 16
  private static let smallPacketBytes = 64
  private static let subject = "tunnel"

  /// Returns nothing on a node without a tunnel, or without root.
  static func diagnoses(state: String) -> [Diagnosis] {
    guard let saved = OverlayNode.saved(in: SavedNode.folder(in: state)), !saved.peers.isEmpty,
      let link = try? NetworkLinks().all().first(where: { $0.name == saved.link }),
      let socket = EchoSocket(through: saved.link)
    else { return [] }
    let mtu = Int(link.mtu)
    var addresses: [String: IPNetwork] = [:]
    for peer in saved.peers { addresses[peer.name] = IPNetwork(peer.range)?.address(1) }
    var largest = socket.largestAnswered(of: [smallPacketBytes, mtu], at: Array(addresses.values))
    let narrow = largest.filter { $0.value < mtu }.map(\.key)
    let smallerSizes = Array(stride(from: Int(Overlay.tunnelMTUs.lowerBound), to: mtu, by: paddingBytes))
    largest.merge(socket.largestAnswered(of: smallerSizes, at: narrow)) { max($0, $1) }
    let problems = addresses.sorted { $0.key < $1.key }.compactMap { name, address in
      problem(ofNode: name, largestBytes: largest[address], mtu: mtu, link: saved.link)
    }
    return problems.isEmpty ? [Diagnosis(subject, "packets of \(mtu) bytes reach all other nodes")] : problems
  }

  private static func problem(ofNode name: String, largestBytes: Int?, mtu: Int, link: String) -> Diagnosis? {
    guard let largestBytes else {
      let message = "\(name) does not answer through the tunnel; it is down, or a firewall blocks its UDP port or ping"
      return Diagnosis(subject, message, .warning(fix: "wg show \(link)"))
    }
    guard largestBytes < mtu else { return nil }
    let advised = max(largestBytes, Int(Overlay.tunnelMTUs.lowerBound))
    let message = "packets of \(mtu) bytes do not reach \(name), so large transfers hang; \(largestBytes) bytes pass"
    let fix =
      "editor /etc/aether/aetherd.yaml  # on the control planes: set cluster.tunnelMTU to \(advised), and restart"
    return Diagnosis(subject, message, .warning(fix: fix))
  }
}
