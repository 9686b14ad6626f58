import Async
import Bytes
import Crypto
import Glibc
import JSON
import Model
import System

/// Orders certificates (RFC 8555 section 7.4), and keeps them and the account's key in files that only the daemon reads.
///
/// A certificate stays until it expires, also without its route: declaring that again needs no order.
actor ACMEIssuer {
  /// For the authority to check a challenge, or to sign.
  private static let waitMax = Duration.seconds(300)

  let settings: RouteSettings.ACME
  /// One for each directory, so that certificates of a staging server are not served after the change to the real one.
  private let folder: String
  private let proxy: ProxyLink
  /// Files are read and written here.
  private let executor = QueueExecutor("aether.acme")

  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ settings: RouteSettings.ACME, folder: String, proxy: ProxyLink) {
    self.settings = settings
    self.folder = "\(folder)/\(Hex.encode(Digest.sha256(settings.directory.utf8).prefix(8)))"
    self.proxy = proxy
  }

  /// A host may be as long as the name of a file.
  private func file(of host: String) -> String { "\(folder)/\(Hex.encode(Digest.sha256(host.utf8).prefix(16))).pem" }

  /// One that cannot be read is ordered again.
  func stored(_ host: String) -> ServedCertificate? {
    guard let content = try? ProtectedFile.read(file(of: host)) else { return nil }
    return try? ServedCertificate(chain: content.exposed(), key: content, host: host)
  }

  func order(_ host: String) async -> Result<ServedCertificate, ACMEFailure> {
    do {
      var session = try await ACMESession(settings, key: accountKey(), binding: binding())
      let order = try await session.newOrder(host)
      let url = try ACMESession.url(order.location.map { .string($0) })
      for authorization in order.json["authorizations"].items.prefix(4) {
        try await prove(host, ACMESession.url(authorization), &session)
      }
      _ = try await wait(for: url, toBe: "ready", &session)
      let key = try PrivateKey.generate(.p256)
      let request = try CertificateRequest(subject: nil, altNames: [.dns(host)], key: key)
      _ = try await session.post(
        ACMESession.url(order.json["finalize"]), ["csr": .string(Base64.encode(request.der, .url))])
      let done = try await wait(for: url, toBe: "valid", &session)
      let chain = try await session.post(ACMESession.url(done["certificate"]), nil).body
      let served = try ServedCertificate(chain: chain, key: key.pem(), host: host)
      try ProtectedFile.write(Secret(key.pem().exposed() + chain), to: file(of: host))
      removeExpired(before: try Certificate(pem: String(decoding: chain, as: UTF8.self)).notBefore)
      return .success(served)
    } catch { return .failure(error as? ACMEFailure ?? ACMEFailure(CertificateProblem(error).message)) }
  }

  private func prove(_ host: String, _ url: String, _ session: inout ACMESession) async throws {
    let authorization = try await session.post(url, nil).json
    // An earlier proof may still hold.
    guard authorization["status"] != "valid" else { return }
    let type = settings.challenge
    guard let challenge = authorization["challenges"].items.first(where: { $0["type"] == .string(type.rawValue) }),
      let token = challenge["token"]?.stringValue
    else { throw ACMEFailure("the ACME server does not offer the challenge \(type.rawValue) for \(host)") }
    try await proxy.addChallenge(
      ChallengeAnswer(type, of: host, token: token, authorization: session.keyAuthorization(token)), for: host)
    defer { proxy.removeChallenge(of: host) }
    try await proxy.waitForChallengePropagation()
    if challenge["status"] == "pending" { _ = try await session.post(ACMESession.url(challenge["url"]), [:]) }
    _ = try await wait(for: url, toBe: "valid", &session)
  }

  private func wait(for url: String, toBe wanted: String, _ session: inout ACMESession) async throws -> JSON {
    var waited = Duration.zero
    var backoff = Backoff(first: .milliseconds(100), last: .seconds(5))
    while true {
      let answer = try await session.post(url, nil)
      let status = answer.json["status"]?.stringValue ?? ""
      if status == wanted { return answer.json }
      guard ["pending", "processing", "ready"].contains(status) else {
        let problem = answer.json["error"] ?? answer.json["challenges"].items.lazy.compactMap { $0["error"] }.first
        throw ACMEFailure(problem: problem, otherwise: "the order is \(status)")
      }
      let delay = max(answer.retryAfter ?? .zero, backoff.next())
      waited += delay
      guard waited <= Self.waitMax else {
        throw ACMEFailure(problem: nil, otherwise: "the order is still \(status)", retryAfter: answer.retryAfter)
      }
      try await Task.sleep(for: delay)
    }
  }

  private func accountKey() throws -> PrivateKey {
    let path = folder + "/account.key"
    if let key = try PrivateKey.load(path) { return key }
    try Files.makeDirectories(folder, mode: 0o700)
    let key = try PrivateKey.generate(.p256)
    try key.store(path)
    return key
  }

  private func binding() throws -> (keyID: String, key: Secret)? {
    guard let account = settings.externalAccount else { return nil }
    guard let text = try ProtectedFile.read(account.keyFile)?.exposed(),
      let key = try? Base64.decode(text.filter { $0 > 32 && $0 != UInt8(ascii: "=") }, .url), !key.isEmpty
    else {
      throw ACMEFailure("routes.acme.externalAccount.keyFile is not a file with a key in base64url", isUnreached: true)
    }
    return (account.keyID, Secret(key))
  }

  /// Removes the certificates that have expired. What fails here is tried again after the next order.
  ///
  /// - Parameter issuedAt: The start of the newest certificate. It comes from the CA's clock, so a wrong clock on this
  ///   host removes nothing.
  private func removeExpired(before issuedAt: UnixTime) {
    for name in (try? Files.names(in: folder)) ?? [] where name.hasSuffix(".pem") {
      let path = "\(folder)/\(name)"
      guard let certificate = try? Certificate(pem: Files.text(path)) else { continue }
      if certificate.notAfter < min(issuedAt, .now()) { unlink(path) }
    }
  }
}
