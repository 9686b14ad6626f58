import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// Publishes the keys that verify the JWTs of workloads, for services that have no Workload API.
struct WorkloadKeysRoute: Sendable {
  static let path = "/v1/identities/workload-keys"

  let certificates: CertificateIssuer
  /// A worker has a CA of its own, which signs nothing for workloads.
  let isWorker: Bool

  var route: Route { Route(.get, Self.path, keys) }

  /// Unlike the Workload API, this marks the keys with `use: sig`, since other libraries ignore keys with another use.
  @Sendable private func keys(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkQuery([])
    guard !isWorker else { throw APIError(.notFound, "this is a worker; a control plane has the keys of workloads") }
    let keys = try certificates.bundle.authorities.map { try JSONWebKey($0.publicKey) }
    return .json(try KeySet(keys).json())
  }
}
