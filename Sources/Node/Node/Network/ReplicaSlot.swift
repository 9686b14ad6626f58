/// The position of a replica in its deployment or pod, regardless of revision: `web/v3-1` and `web/v4-1` both have the
/// slot `web-1`. Compose uses that name for a service's container.
public struct ReplicaSlot: Sendable {
  public let number: Int
  /// The name of the slot in lower case, such as `web-1`.
  let name: String
  /// The default hostname for a pod that sets none, such as `web-v3-1`.
  public let hostname: String

  /// Returns `nil` unless the cell is named like a replica.
  public init?(cell: String) {
    let parts = cell.split(separator: "/")
    guard parts.count > 1, let leaf = parts.last, leaf.hasPrefix("v"), let digits = leaf.split(separator: "-").last,
      let number = Int(digits)
    else { return nil }
    self.number = number
    name = CellNetwork.hostName(of: parts.dropLast().joined(separator: "/") + "-\(number)")
    hostname = "\(parts[parts.count - 2].prefix(48))-\(leaf)"
  }
}

extension FilterRules.Member {
  var slot: ReplicaSlot? { replicaOf == nil ? nil : ReplicaSlot(cell: network.cell) }

  /// The DNS names that resolve to this replica alone, unless another member has them.
  var replicaNames: [String] { slot.map { [$0.name, $0.hostname.lowercased()] } ?? [] }
}
