import AgentsSchema
import ContainersSchema
import Crypto
import Identity
import MachinesSchema
import Model
import Store

/// Issues identities with this daemon's CA. The store decides which identity a resource gets, and whether it gets one.
struct LocalIssuer: IdentityIssuer {
  let store: ResourceStore
  let certificates: CertificateIssuer
  let settings: IdentitySettings
  /// The worker that asks, or `nil` if this daemon asks for itself. A worker gets only what is placed on it.
  var worker: String?

  func certificate(for claim: IdentityClaim, key: PublicKey) async throws -> IssuedCertificate {
    let workload = try await workload(for: claim)
    let directory = certificates.directory
    let now = UnixTime.now()
    let chain = try directory.authority.issue(
      to: workload, for: key, lifetime: settings.certificateLifetime, through: directory.upstream, now: now)
    return IssuedCertificate(chain: chain, lifetimeSeconds: chain[0].notAfter.seconds - now.seconds)
  }

  func token(for claim: IdentityClaim, audience: [String]) async throws -> String {
    let workload = try await workload(for: claim)
    return try certificates.directory.authority.issueToken(
      to: workload, audience: audience, lifetime: settings.tokenLifetime)
  }

  private func workload(for claim: IdentityClaim) async throws -> WorkloadName {
    guard let resource = try await store.find(claim.key), resource.metadata.uid == claim.uid,
      worker == nil || resource.metadata.node == worker, Self.asksForIdentity(resource)
    else {
      throw APIError(
        .forbidden, "\(claim.key.kind.lowercased()) \(claim.key.name) is not on this node with spec.identity")
    }
    return Self.workload(of: resource)
  }

  private static func asksForIdentity(_ resource: Resource) -> Bool {
    if let cell = Typed<V1.Cell>(resource) { return cell.spec.identity == true }
    if let machine = Typed<V1.Machine>(resource) { return machine.spec.identity == true }
    return Typed<V1.Agent>(resource)?.spec.identity == true
  }

  /// Returns the pod or deployment for one of its replicas, and the resource itself otherwise. Clients and workers
  /// cannot set the annotation that tells a replica from a cell with a similar name.
  private static func workload(of resource: Resource) -> WorkloadName {
    let metadata = resource.metadata
    if let parent = ResourceName.parent(metadata.name) {
      for kind in [V1.Pod.kind, V1.Deployment.kind]
      where metadata.annotations[Metadata.madeBy] == "\(kind.lowercased())/\(parent)" {
        return WorkloadName(owner: metadata.owner, kind: kind, name: parent)
      }
    }
    return WorkloadName(owner: metadata.owner, kind: resource.kind, name: metadata.name)
  }
}
