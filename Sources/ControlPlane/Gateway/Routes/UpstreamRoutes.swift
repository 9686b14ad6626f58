import CommonSchema
import Crypto
import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// The routes with which an administrator makes the daemon's CA an intermediate of another CA.
struct UpstreamRoutes: Sendable {
  private static let path = "/v1/identities/upstream"

  let access: Access

  var all: [Route] {
    [Route(.get, Self.path, show), Route(.put, Self.path, replace), Route(.delete, Self.path, remove)]
  }

  @Sendable private func show(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    return .json(try status().json)
  }

  @Sendable private func replace(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    var reader = try FieldReader(try await request.document(), path: "")
    let text = try reader.string("certificates")
    try reader.refuseUnknown()
    try await store(pem: text)
    return .json(try status().json)
  }

  @Sendable private func remove(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    try await store(pem: nil)
    return .json(try status().json)
  }

  /// Replaces the chain, or removes it, and makes the listeners use the result.
  private func store(pem: String?) async throws(APIError) {
    do throws(IdentityError) {
      var chain: UpstreamChain?
      if let pem { chain = try UpstreamChain(pem: pem) }
      try await access.certificates.setUpstream(chain)
    } catch { throw APIError(error) }
    try await access.renewCertificates()
  }

  private func status() throws(APIError) -> V1.Upstream {
    let directory = access.certificates.directory
    let request: CertificateRequest
    do { request = try directory.authority.signingRequest() } catch { throw APIError(error) }
    let chain = directory.upstream
    return V1.Upstream(
      request: request.pem, inUse: chain?.isUsable(by: directory.authority, at: .now()) ?? false,
      certificates: chain?.pem, expiresAt: chain.map { Timestamp($0.notAfter) })
  }
}
