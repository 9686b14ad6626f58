import Crypto
import Identity
import Model

/// Authenticates workloads by the identities that they get from the Workload API.
extension Access {
  /// The audience that a JWT-SVID needs for this API.
  private static let workloadAudience = "aether"

  /// Returns the workload that presents a JWT-SVID, or `nil` if the token does not claim to be one.
  func workloadCaller(token: String) throws(APIError) -> Caller? {
    let bundle = certificates.bundle
    guard bundle.isClaimed(by: token) else { return nil }
    let verified: TrustBundle.VerifiedToken
    do { verified = try bundle.verify(token: token, audience: Self.workloadAudience) } catch {
      throw Access.failure(error)
    }
    return try workloadCaller(verified.workload, id: verified.id.description, expiresAt: verified.expiresAt)
  }

  /// Returns a workload as a caller without roles, whose name is its SPIFFE ID.
  func workloadCaller(_ workload: WorkloadName, id: String, expiresAt: UnixTime) throws(APIError) -> Caller {
    if isOrphaned(workload.owner) { try refuseRemoved(workload.owner) }
    return Caller(user: id, expiresAt: Timestamp(expiresAt), spiffeID: id)
  }
}

extension Caller {
  /// The owner of the workload that calls with its own identity, or `nil` for every other caller.
  ///
  /// Only such a caller has its SPIFFE ID as its name. Both fields are passed on to other nodes and stored with plans.
  var workloadOwner: String? {
    guard let spiffeID, spiffeID == account, let id = try? SPIFFEID(spiffeID) else { return nil }
    return WorkloadName(id)?.owner
  }
}
