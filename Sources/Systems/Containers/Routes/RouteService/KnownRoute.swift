import CommonSchema
import ContainersSchema
import JSON
import MachinesSchema
import Model
import OperationsSchema

/// One generation of a route that has its host.
struct ServedRoute: Sendable {
  let key: ResourceKey
  let generation: Int64
  let declared: JSON
  var plan: SitePlan
  var certificate: ServedCertificate? { didSet { plan.identity = certificate?.pair } }
  var users = RouteUsers() { didSet { plan.users = users.file } }

  var spec: RouteSpec { plan.spec }
}

/// A route with all that was read for it. A class, since each step looks at all of them.
final class KnownRoute {
  var report: RouteReport
  /// `nil` if it is refused.
  var site: ServedRoute?
  /// Those of each endpoint; `nil`: there is no such target.
  var cells: [[Resource]?] = []
  /// See ``RouteSpec/sources(of:)``.
  var sources: [ResourceKey] = []
  /// How many of ``cells`` serve, as the report has it.
  private var replicas: [Int?]?

  init(_ route: Resource) { report = RouteReport(route) }

  /// Whether it can change in that time without a write to the store.
  func needsPolling(from now: Timestamp, to later: Timestamp) -> Bool {
    report.usersProblem != nil || report.certificate?.lasts(from: now, to: later) == false
  }

  /// - Returns: whether the report is new.
  func count(serving isServing: (String) -> Bool) -> Bool {
    let counts = cells.map { $0?.count { isServing($0.metadata.uid) } }
    guard counts != replicas else { return false }
    replicas = counts
    guard let spec = site?.spec else { return true }
    report.paths = zip(spec.paths, counts).map { ($0, $1) }
    if let service = spec.login?.service, let last = counts.last {
      report.authService = (service.endpoint.target, last)
    }
    let outside = zip(spec.endpoints, cells).filter { $1?.first?.commonStatus.kubernetes != nil }
    report.unreachable = Set(outside.map(\.0.target).filter { $0.kind == V1.Machine.kind })
    return true
  }
}

extension RouteSpec {
  /// What it is served from: its secrets, and its targets of whatever kind as keys of cells.
  func sources(of owner: String) -> [ResourceKey] {
    var secrets: [String] = []
    if case .basic(let name) = login { secrets.append(name) }
    if case .secret(let name) = certificate { secrets.append(name) }
    return secrets.map { ResourceKey(owner: owner, kind: V1.Secret.kind, name: $0) }
      + endpoints.map { ResourceKey(owner: owner, kind: V1.Cell.kind, name: $0.target.name) }
  }

  /// Those that a change of this resource concerns.
  static func sources(changedWith key: ResourceKey) -> [ResourceKey] {
    if key.kind == V1.Secret.kind { return [key] }
    return [key.name, ResourceName.parent(key.name)].compactMap { name in
      name.map { ResourceKey(owner: key.owner, kind: V1.Cell.kind, name: $0) }
    }
  }
}
