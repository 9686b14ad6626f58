import Model
import Net

/// A port of the node that a workload declares for exclusive use.
public struct PortClaim: Sendable, Equatable {
  public var port: HostPort
  public var declaredAt: Timestamp
  /// Workloads of one group share the port, since the first of them declared it.
  public var group: ResourceKey?

  public init(port: HostPort, declaredAt: Timestamp) {
    self.port = port
    self.declaredAt = declaredAt
  }
}

/// The workload that declared a port first.
public struct PortHolder: Sendable, Equatable {
  public var port: HostPort
  public var key: ResourceKey?

  public init(port: HostPort, key: ResourceKey?) {
    self.port = port
    self.key = key
  }
}

/// The ports that workloads have declared. A port belongs to the workload that declared it first, even while that does
/// not run, so that a restart cannot give the port to another one.
struct PortClaims: Sendable {
  private struct Number: Hashable {
    var port: UInt16
    var transport: HostPort.Transport

    init(_ port: HostPort) { (self.port, transport) = (port.port, port.transport) }
  }

  private typealias Entry = (workload: WorkloadID, claim: PortClaim)

  private var claims: [WorkloadID: [PortClaim]] = [:]
  private var entries: [Number: [Entry]] = [:]

  /// - Returns: the other workloads that declare an affected port, if anything has changed.
  mutating func set(_ new: [PortClaim], of workload: WorkloadID) -> [WorkloadID] {
    let old = claims[workload] ?? []
    guard old != new else { return [] }
    var others: Set<WorkloadID> = []
    for number in Set(old.map { Number($0.port) }) {
      let rest = (entries[number] ?? []).filter { $0.workload != workload }
      others.formUnion(rest.map(\.workload))
      entries[number] = rest.isEmpty ? nil : rest
    }
    for claim in new {
      let number = Number(claim.port)
      for entry in entries[number] ?? [] { others.insert(entry.workload) }
      entries[number, default: []].append((workload, claim))
    }
    claims[workload] = new.isEmpty ? nil : new
    others.remove(workload)
    return others.sorted()
  }

  /// The first port of a workload that another one declared earlier, with that workload and its group.
  func holder(before workload: WorkloadID) -> (workload: WorkloadID, group: ResourceKey?, port: HostPort)? {
    for mine in claims[workload] ?? [] {
      func isOurs(_ other: Entry) -> Bool {
        other.workload == workload || (mine.group != nil && other.claim.group == mine.group)
      }
      guard let sameNumber = entries[Number(mine.port)], !sameNumber.allSatisfy(isOurs) else { continue }
      let all = sameNumber.filter { $0.claim.port.overlaps(mine.port) }.sorted { $0.workload < $1.workload }
      let first = all.filter { isOurs($0) && $0.claim.port == mine.port }.map { ($0.claim.declaredAt, $0.workload) }
        .min(by: <)
      guard let first else { continue }
      if let earlier = all.first(where: { !isOurs($0) && ($0.claim.declaredAt, $0.workload) < first }) {
        return (earlier.workload, earlier.claim.group, mine.port)
      }
    }
    return nil
  }
}
