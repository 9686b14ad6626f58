/// The place of a replica among those of its deployment or pod, whatever its revision: `web/v3-1` and `web/v4-1` both
/// have the slot `web-1`. That is what Compose calls a service's container.
public struct ReplicaSlot: Sendable {
  public let number: Int
  /// In lower case.
  let name: String
  /// For a pod that sets none, such as `web-v3-1`.
  public let hostname: String

  /// `nil` unless the cell is named like a replica.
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

  /// The names that stand for this replica alone, unless another member has them.
  var replicaNames: [String] { slot.map { [$0.name, $0.hostname.lowercased()] } ?? [] }
}
