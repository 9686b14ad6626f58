import Dialer

/// A packet that stands for a kind of traffic, to find out what the rules of another firewall do with it.
struct SamplePacket {
  enum Endpoint {
    case cells(IPNetwork)
    /// A host on the Internet behind a link. The link is `nil` on a node without a default route.
    case outside(link: String?)
  }

  var from: Endpoint
  var to: Endpoint
  /// Whether the packet opens a connection, as opposed to being a reply.
  var isNew = true
  var isIPv6: Bool

  /// Returns packets for both directions of connections between cells, and from cells to the outside.
  static func ofCells(in range: IPNetwork, exit: String?) -> [SamplePacket] {
    [Endpoint.cells(range), .outside(link: exit)].flatMap { peer in
      [
        SamplePacket(from: .cells(range), to: peer, isIPv6: range.isIPv6),
        SamplePacket(from: peer, to: .cells(range), isNew: false, isIPv6: range.isIPv6),
      ]
    }
  }

  /// Returns whether the packet matches the conditions of a rule. A condition that is not understood counts as false,
  /// except in a rule that is written to let cells or replies pass.
  ///
  /// - Parameters:
  ///   - conditions: The words of an nft rule before its verdict.
  ///   - isRefusal: Whether the rule drops or rejects packets.
  func matches(_ conditions: [Substring], isRefusal: Bool) -> Bool {
    var rest = conditions[...]
    var isUnderstood = true
    var isAboutCellsOrReplies = false
    while let word = rest.popFirst() {
      if word == "ip" || word == "ip6" {
        guard isIPv6 == (word == "ip6") else { return false }
      }
      if ["ip", "ip6", "ct", "meta"].contains(word) { continue }
      guard ["iifname", "oifname", "iif", "oif", "saddr", "daddr", "state"].contains(word) else {
        isUnderstood = false
        continue
      }
      let isNegated = rest.first == "!="
      if isNegated { rest.removeFirst() }
      let values = (rest.popFirst() ?? "").split { "{}, \"".contains($0) }
      let end = word.hasPrefix("iif") || word == "saddr" ? from : to
      guard let isAmong = has(word, among: values, at: end) else {
        isUnderstood = false
        continue
      }
      guard isAmong != isNegated else { return false }
      if word == "state" {
        isAboutCellsOrReplies = isAboutCellsOrReplies || !isNew
      } else if case .cells = end, isAmong {
        isAboutCellsOrReplies = true
      }
    }
    return isUnderstood || (isAboutCellsOrReplies && !isRefusal)
  }

  /// Returns whether a field of the packet has one of the values, or `nil` if that cannot be determined.
  private func has(_ field: Substring, among values: [Substring], at end: Endpoint) -> Bool? {
    if values.first?.hasPrefix("@") != false { return nil }
    if field == "state" { return values.contains(isNew ? "new" : "established") }
    if field.hasSuffix("addr") {
      let networks = values.compactMap { IPNetwork(String($0)) }
      guard case .cells(let range) = end else { return networks.contains { $0.length == 0 } }
      return networks.contains { $0.contains(range) }
    }
    guard case .outside(let link) = end else { return values.contains { ["ae*", "a*", "*"].contains($0) } }
    guard let link else { return values == ["ae*"] ? false : nil }
    return values.contains { $0 == link || ($0.hasSuffix("*") && link.hasPrefix($0.dropLast())) }
  }
}
