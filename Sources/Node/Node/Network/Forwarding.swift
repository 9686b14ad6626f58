import System
import JSON
import Linux

/// Enables IP forwarding between cells and the outside on a node that is not a router.
///
/// Linux has a setting per link for IPv4 and one for the whole node for IPv6. The settings that were changed are
/// recorded in an nftables table shared by all daemons of the node. Its rules keep the node from becoming a router for
/// others: besides the traffic of cells, only established and port-forwarded (DNAT) connections are forwarded. When no
/// cell has a link any more, all settings are restored.
enum Forwarding {
  static let table = "aether_forwarding"

  /// The settings that were switched on.
  struct Record: Equatable {
    /// Links without IPv4 forwarding before.
    var links: Set<String> = []
    /// The node had no IPv6 forwarding before.
    var hasIPv6 = false
    /// Links with routes from router advertisements, which they would ignore once forwarding is on.
    var advertised: Set<String> = []

    mutating func add(_ other: Record) {
      links.formUnion(other.links)
      hasIPv6 = hasIPv6 || other.hasIPv6
      advertised.formUnion(other.advertised)
    }
  }

  /// - Parameter uplinks: links on which replies from outside arrive.
  /// - Returns: the settings that were switched on.
  @discardableResult
  static func begin(_ uplinks: [String], hasIPv6: Bool) throws(SystemError) -> Record {
    var record = Record()
    record.links = Set(uplinks.filter { Surroundings.get("ipv4/conf/\($0)/forwarding") == "0" })
    record.hasIPv6 = hasIPv6 && Surroundings.get("ipv6/conf/all/forwarding") == "0"
    if record.hasIPv6 {
      record.advertised = Set(uplinks.filter { Surroundings.get("ipv6/conf/\($0)/accept_ra") == "1" })
    }
    guard record != Record() else { return record }
    // Recorded first, so that the settings can be restored even if the daemon dies on the way.
    try PacketFilter.apply(rules(record))
    for link in record.links { try Surroundings.set("ipv4/conf/\(link)/forwarding", "1") }
    // With forwarding on, a node ignores router advertisements unless accept_ra is 2, and would lose its own routes.
    for link in record.advertised { try Surroundings.set("ipv6/conf/\(link)/accept_ra", "2") }
    if record.hasIPv6 { try Surroundings.set("ipv6/conf/all/forwarding", "1") }
    return record
  }

  /// The rules that add a record to the existing table.
  static func rules(_ record: Record) -> String {
    let head = "inet \(table)"
    func chain(_ name: String, _ last: String) -> [String] {
      [
        "add chain \(head) \(name) { type filter hook forward priority -20; policy accept; }",
        "flush chain \(head) \(name)", "add rule \(head) \(name) \(last)",
      ]
    }
    let passed = "iifname != \"ae*\" oifname != \"ae*\" ct state new ct status & dnat == 0 drop"
    var lines = [
      "add table \(head)", "add set \(head) links { type ifname; }", "add set \(head) advertised { type ifname; }",
    ]
    lines += record.links.sorted().map { "add element \(head) links { \"\($0)\" }" }
    lines += record.advertised.sorted().map { "add element \(head) advertised { \"\($0)\" }" }
    if !record.links.isEmpty { lines += chain("ipv4", "meta nfproto ipv4 iifname @links \(passed)") }
    if record.hasIPv6 { lines += chain("ipv6", "meta nfproto ipv6 \(passed)") }
    return lines.joined(separator: "\n") + "\n"
  }

  /// Reads a record from the table as listed by nft.
  static func record(_ text: String) -> Record {
    var record = Record()
    for item in (try? JSON.parse(Array(text.utf8)))?["nftables"]?.arrayValue ?? [] {
      if item["chain"]?["name"]?.stringValue == "ipv6" { record.hasIPv6 = true }
      let elements = Set((item["set"]?["elem"]?.arrayValue ?? []).compactMap(\.stringValue))
      switch item["set"]?["name"]?.stringValue {
      case "links": record.links = elements
      case "advertised": record.advertised = elements
      default: break
      }
    }
    return record
  }

  /// Restores all settings if no cell of any daemon has a link.
  static func endWhenUnused() throws(SystemError) {
    if try hasLinks() { return }
    guard let text = try PacketFilter.table(table) else { return }
    let record = record(text)
    // If the node has been made a router since, it stays one.
    if Surroundings.get("ipv4/conf/all/forwarding") == "0" {
      for link in record.links { try? Surroundings.set("ipv4/conf/\(link)/forwarding", "0") }
    }
    if record.hasIPv6 { try? Surroundings.set("ipv6/conf/all/forwarding", "0") }
    for link in record.advertised { try? Surroundings.set("ipv6/conf/\(link)/accept_ra", "1") }
    try PacketFilter.apply("delete table inet \(table)\n")
    // Another daemon creates its link before it checks the settings, so one of the two notices the other.
    if try hasLinks() { try begin(record.links.sorted(), hasIPv6: record.hasIPv6) }
  }

  private static func hasLinks() throws(SystemError) -> Bool {
    try NetworkLinks().all().contains { CellNetworks.isLink($0.name) }
  }
}
