import Crypto
import Glibc
import Identity
import JSON
import Model

/// Certificates in a form for people.
enum CertificateText {
  private static let portDefault: UInt16 = 7443

  /// The certificates of a PEM or DER file, of standard input (`-`), or those that a server presents.
  static func read(_ what: String) throws -> [Certificate] {
    if what != "-", access(what, F_OK) != 0, let (host, port) = server(what) {
      return try ServedCertificates.read(host: host, port: port)
    }
    let bytes = try File.read(what, sizeMax: 1 << 20) ?? []
    // DER begins with the tag of a sequence.
    let certificates =
      bytes.first == 0x30
      ? [try Certificate(der: bytes)] : try Certificate.bundle(pem: String(decoding: bytes, as: UTF8.self))
    guard !certificates.isEmpty else { throw APIError(.invalid, "\(what) has no certificate") }
    return certificates
  }

  /// `HOST`, `HOST:PORT`, `[ADDRESS]:PORT`, also after `https://`; `nil` for a path.
  static func server(_ text: String) -> (host: String, port: UInt16)? {
    var text = text[...]
    let scheme = "https://"
    if text.hasPrefix(scheme) {
      text = text.dropFirst(scheme.count)
      while text.hasSuffix("/") { text.removeLast() }
    }
    guard !text.isEmpty, !text.contains("/") else { return nil }
    if text.hasPrefix("[") {
      let parts = text.dropFirst().split(separator: "]", omittingEmptySubsequences: false)
      guard parts.count == 2, parts[1].isEmpty || parts[1].hasPrefix(":") else { return nil }
      guard let port = parts[1].isEmpty ? portDefault : UInt16(parts[1].dropFirst()) else { return nil }
      return (String(parts[0]), port)
    }
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    if parts.count > 2 { return (String(text), portDefault) }
    guard let port = parts.count == 2 ? UInt16(parts[1]) : portDefault, !parts[0].isEmpty else { return nil }
    return (String(parts[0]), port)
  }

  /// - Parameters:
  ///   - chain: the certificates that came with it.
  ///   - authorities: those of the daemon; `nil`: not known.
  ///   - revocation: when the daemon revoked it, or `no`.
  static func text(
    of certificate: Certificate, among chain: [Certificate], authorities: [Certificate]?, revocation: String?,
    now: UnixTime
  ) -> String {
    var text = ""
    func line(_ title: String, _ value: String?) {
      guard let value, !value.isEmpty else { return }
      text += title + ":" + String(repeating: " ", count: max(1, 11 - title.count)) + Readable.whole(value) + "\n"
    }
    line("Identity", certificate.uris.joined(separator: ", "))
    line("Subject", name(certificate.subject))
    line("Names", hosts(of: certificate).joined(separator: ", "))
    line("Signed by", signer(of: certificate, chain, authorities))
    line("Valid", validity(of: certificate, now: now))
    line("Revoked", revocation)
    line("Use", use(of: certificate))
    line("Key", certificate.publicKey.algorithm.description)
    line("Serial", certificate.serialHex)
    line("SHA-256", certificate.fingerprintHex)
    return text
  }

  /// With the parameters of ``text(of:among:authorities:revocation:now:)``.
  static func json(
    of certificate: Certificate, among chain: [Certificate], authorities: [Certificate]?, revocation: String?
  ) -> JSON {
    JSON.null.with([
      "identities": certificate.uris.json, "subject": name(certificate.subject).json,
      "names": hosts(of: certificate).json,
      "issuer": name(certificate.issuer).json,
      "trusted": authorities.map { .bool($0.contains(certificate) || isSigned(certificate, chain, by: $0)) },
      "notBefore": "\(certificate.notBefore)".json, "notAfter": "\(certificate.notAfter)".json,
      "revoked": revocation.map { .bool($0 != "no") }, "use": use(of: certificate).json,
      "key": certificate.publicKey.algorithm.description.json, "serial": certificate.serialHex.json,
      "sha256": certificate.fingerprintHex.json,
    ])
  }

  private static func hosts(of certificate: Certificate) -> [String] {
    certificate.altNames.filter { if case .uri = $0 { false } else { true } }.map(\.description)
  }

  private static func name(_ name: DistinguishedName) -> String {
    "CN=\(name.commonName)" + (name.organization.map { ", O=\($0)" } ?? "")
  }

  private static func signer(
    of certificate: Certificate, _ chain: [Certificate], _ authorities: [Certificate]?
  ) -> String {
    let issuer = name(certificate.issuer)
    guard let authorities else { return issuer }
    if authorities.contains(certificate) { return issuer + " (the daemon's CA itself)" }
    return issuer + (isSigned(certificate, chain, by: authorities) ? " (the daemon's CA)" : " (not the daemon's CA)")
  }

  private static func isSigned(_ certificate: Certificate, _ chain: [Certificate], by authorities: [Certificate])
    -> Bool
  {
    // Its validity is shown separately.
    let time = min(max(.now(), certificate.notBefore), certificate.notAfter)
    return [ExtendedKeyUsage.clientAuth, .serverAuth].contains { usage in
      (try? TrustAnchors(authorities).verify(certificate, intermediates: chain, for: usage, at: time)) != nil
    }
  }

  private static func validity(of certificate: Certificate, now: UnixTime) -> String {
    let range = "\(certificate.notBefore) to \(certificate.notAfter)"
    if now < certificate.notBefore { return range + " (not yet)" }
    let left = certificate.notAfter.seconds - now.seconds
    return range + (left < 0 ? " (expired)" : " (\(Readable.age(.seconds(left))) left)")
  }

  private static func use(of certificate: Certificate) -> String {
    if certificate.isAuthority { return "signs certificates" }
    let words = [(ExtendedKeyUsage.clientAuth, "client"), (.serverAuth, "server")]
      .filter { certificate.extendedKeyUsage.isEmpty || certificate.extendedKeyUsage.contains($0.0) }.map(\.1)
    return words.isEmpty ? "neither client nor server" : words.joined(separator: ", ")
  }
}
