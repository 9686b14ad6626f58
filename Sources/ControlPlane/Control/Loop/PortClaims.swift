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

  private var claims: [WorkloadID: [PortClaim]] = [:]
  private var workloads: [Number: Set<WorkloadID>] = [:]

  /// - Returns: the other workloads that declare an affected port, if anything has changed.
  mutating func set(_ new: [PortClaim], of workload: WorkloadID) -> [WorkloadID] {
    let old = claims[workload] ?? []
    guard old != new else { return [] }
    var others: Set<WorkloadID> = []
    for claim in old {
      others.formUnion(workloads[Number(claim.port)] ?? [])
      workloads[Number(claim.port)]?.remove(workload)
      if workloads[Number(claim.port)]?.isEmpty == true { workloads[Number(claim.port)] = nil }
    }
    for claim in new {
      others.formUnion(workloads[Number(claim.port)] ?? [])
      workloads[Number(claim.port), default: []].insert(workload)
    }
    claims[workload] = new.isEmpty ? nil : new
    others.remove(workload)
    return others.sorted()
  }

  /// The first port of a workload that another one declared earlier.
  func holder(before workload: WorkloadID) -> (workload: WorkloadID, port: HostPort)? {
    for mine in claims[workload] ?? [] {
      let all = (workloads[Number(mine.port)] ?? []).sorted().flatMap { other in
        (claims[other] ?? []).filter { $0.port.overlaps(mine.port) }.map { (workload: other, claim: $0) }
      }
      func isOurs(_ other: (workload: WorkloadID, claim: PortClaim)) -> Bool {
        other.workload == workload || (mine.group != nil && other.claim.group == mine.group)
      }
      let first = all.filter { isOurs($0) && $0.claim.port == mine.port }.map { ($0.claim.declaredAt, $0.workload) }
        .min(by: <)
      guard let first else { continue }
      if let earlier = all.first(where: { !isOurs($0) && ($0.claim.declaredAt, $0.workload) < first }) {
        return (earlier.workload, mine.port)
      }
    }
    return nil
  }
}
