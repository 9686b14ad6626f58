import CommonSchema
import Crypto
import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// Routes for client certificates, and for those of the daemon itself.
struct IdentityRoutes: Sendable {
  let access: Access
  let validator: UserValidator

  var all: [Route] {
    [
      Route(.get, "/v1/identities/certificates", listCertificates),
      Route(.post, "/v1/identities/certificates", issueCertificate),
      Route(.get, "/v1/identities/certificates/{name}", certificateStatus),
      Route(.delete, "/v1/identities/certificates/{name}", revokeCertificates),
      Route(.get, "/v1/identities/daemon", daemonCertificates),
      Route(.post, "/v1/identities/daemon", rotateCertificates),
    ] + UpstreamRoutes(access: access).all
  }

  private enum HolderKind: String, CaseIterable { case client, node }

  private func withAPIError<Value>(
    _ body: () async throws(IdentityError) -> Value
  ) async throws(APIError) -> Value {
    do { return try await body() } catch { throw APIError(error) }
  }

  @Sendable private func listCertificates(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    return try .json(text: (["items": .array(access.certificates.issued.map(\.json))] as JSON).bytes())
  }

  /// Signs a client's request. The private key stays with the client.
  @Sendable private func issueCertificate(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    try request.checkAdministrative(context)
    var reader = try FieldReader(try await request.document(), path: "")
    let name = try reader.string("name")
    let kind = try Self.choice(&reader, "kind", HolderKind.self) ?? .client
    let form = try Self.choice(&reader, "form", CertificateAuthority.Form.self) ?? .aether
    let lifetime = try reader.optionalInteger("lifetimeSeconds")
    let hosts = try reader.stringArray("hosts")
    let signing = try reader.string("request")
    try reader.refuseUnknown()
    let certificates = access.certificates
    let identity: WorkloadIdentity = kind == .client ? .client(name) : .node(name)
    guard UserList.isName(name), let id = try? identity.spiffeID(in: certificates.trustDomain) else {
      throw APIError.invalid(
        "name", "is \"\(name.prefix(80))\"", accepted: "1 to 64 of a-z, A-Z, 0-9, -, _ and ., not starting with -")
    }
    if kind == .client {
      try access.refuseRemoved(name)
      try validator.validate(name: name, roles: access.users.roles(named: name), field: "name")
    }
    if let lifetime, !(1...UserRoutes.lifetimeSecondsMax).contains(lifetime) {
      throw APIError.invalid("lifetimeSeconds", "is \(lifetime)", accepted: "1 to \(UserRoutes.lifetimeSecondsMax)")
    }
    let names = try Self.hosts(hosts, kind)
    let certificate = try await withAPIError { () throws(IdentityError) in
      let parsed: CertificateRequest
      do throws(CryptoError) { parsed = try CertificateRequest(pem: signing) } catch {
        throw .crypto(.invalidRequest(error.description))
      }
      return try await certificates.issue(
        identity, for: parsed, names: names, lifetime: lifetime.map { .seconds($0) }, form: form)
    }
    return .json(
      [
        "id": .string(id.description), "name": .string(id.holder), "serial": .string(certificate.serialHex),
        "expiresAt": .string(Timestamp(certificate.notAfter).description), "certificate": .string(certificate.pem),
        "authority": .string(certificates.directory.authorityText),
      ], status: .created)
  }

  private static func choice<Choice: RawRepresentable & CaseIterable>(
    _ reader: inout FieldReader, _ name: String, _ type: Choice.Type
  ) throws(APIError) -> Choice? where Choice.RawValue == String {
    guard let text = try reader.optionalString(name) else { return nil }
    guard let choice = Choice(rawValue: text) else {
      throw .invalid(
        name, "is \"\(text.prefix(80))\"", accepted: Choice.allCases.map(\.rawValue).joined(separator: ", "))
    }
    return choice
  }

  private static func hosts(_ hosts: [String], _ kind: HolderKind) throws(APIError) -> [SubjectAltName] {
    guard kind == .node || hosts.isEmpty else {
      throw .invalid("hosts", "is only for servers", accepted: "hosts together with kind: node")
    }
    guard hosts.count <= 64 else { throw .invalid("hosts", "has \(hosts.count) items", accepted: "up to 64") }
    var names: [SubjectAltName] = []
    for (index, host) in hosts.enumerated() {
      guard let name = ServerNames.name(host) else {
        throw .invalid(
          "hosts[\(index)]", "is \"\(host.prefix(80))\"", accepted: "a hostname or an address, without a port")
      }
      names.append(name)
    }
    return names
  }

  /// Tells any caller whether a certificate is revoked. Whoever knows the serial number has the certificate.
  @Sendable private func certificateStatus(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse
  {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    let text = context.parameter("name")
    guard let serial = IssuedCertificates.serial(text) else {
      throw APIError.invalid(
        "name", "is \"\(text.prefix(80))\"", accepted: "a serial number of 16 or more hexadecimal digits, or after 0x")
    }
    let revokedAt = access.certificates.revocation(of: serial)
    let answer = V1.CertificateStatus(
      serial: serial, revoked: revokedAt != nil, revokedAt: revokedAt.map { Timestamp($0) })
    return .json(answer.json)
  }

  @Sendable private func revokeCertificates(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse
  {
    try request.checkAdministrative(context)
    let name = context.parameter("name")
    let valid = access.certificates.issued
    let count = try await withAPIError { () throws(IdentityError) in try await access.certificates.revoke(name) }
    let holders = Set(valid.filter { access.certificates.revocation(of: $0.serial) != nil }.map(\.holder))
    if !holders.isEmpty {
      try await access.users.update { (list) throws(IdentityError) in
        for holder in holders { list.endTenure(of: holder) }
      }
    }
    return .json(["revoked": .integer(Int64(count))])
  }

  // MARK: The daemon

  @Sendable private func daemonCertificates(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse
  {
    try request.checkQuery([])
    try request.requireAccept("application/json")
    return .json(access.certificates.directory.json)
  }

  @Sendable private func rotateCertificates(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse
  {
    try request.checkAdministrative(context)
    var reader = try FieldReader(try await request.document(), path: "")
    let replacesAuthority = try reader.optionalBool("authority") ?? false
    try reader.refuseUnknown()
    try await access.renewCertificates(replacesAuthority ? .authority : .certificates)
    return .json(access.certificates.directory.json)
  }
}

extension IssuedCertificates.Entry {
  fileprivate var json: JSON {
    [
      "name": .string(holder), "serial": .string(serial), "createdAt": .string(Timestamp(createdAt).description),
      "expiresAt": .string(Timestamp(expiresAt).description),
    ]
  }
}

extension PKIDirectory {
  /// The authorities that clients of the daemon trust, in PEM.
  fileprivate var authorityText: String { trusted.map(\.pem).joined() }

  fileprivate var json: JSON {
    [
      "trustDomain": .string(authority.trustDomain), "certificate": .string(serverChain.map(\.pem).joined()),
      "authority": .string(authorityText), "renewalAt": .string(Timestamp(renewalDue).description),
    ]
  }
}
