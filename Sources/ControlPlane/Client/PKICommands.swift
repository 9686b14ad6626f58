import Arguments
import CommonSchema
import Crypto
import Glibc
import Identity
import JSON
import Model
import System

/// Commands for client certificates and the daemon's authority.
public enum PKICommands {
  public static let pki = Command(
    "pki", "Issue and revoke certificates; inspect and renew the daemon's own",
    discussion: """
      For administrators, except inspect. Like a token, a certificate identifies its holder in every
      protocol:
        aether pki issue ci --ttl 30d
        curl --cacert ci/authority.pem --cert ci/certificate.pem --key ci/key.pem https://SERVER:7443/v1/cells
      """,
    subcommands: [issue, list, inspect, revoke, rotate, UpstreamCommands.upstream, create])

  // MARK: Certificates

  private static let issue = Command(
    "issue", "Issue a certificate to a user, program or server",
    discussion: """
      The private key is generated locally and never sent. It is written together with the certificate and
      the daemon's CA certificate, replacing the files of an earlier certificate.
      With --aurae, the files get the names that Aurae's clients expect; they look in ~/.aurae (--to
      ~/.aurae).
      """,
    options: [
      .value("ttl", nil, "TIME", "Validity period, up to 365d", default: "90d").aliased("for"),
      .value(
        "kind", nil, "KIND", "Certificate type; use node for a server", default: "client", choices: ["client", "node"]),
      .value("host", nil, "HOST", "With --kind node: host name or address of the server", isRepeatable: true),
      .value("to", nil, "DIR", "Output directory [default: NAME]", completion: .directories),
      .flag("aurae", nil, "Use the names, file layout and client configuration of Aurae's clients"),
      .value(
        "socket", nil, "ADDRESS", "With --aurae: the address that its clients connect to",
        default: "/var/run/aurae/aurae.sock"),
      .json,
    ],
    operands: [Operand("NAME", "user name, as in `aether user`", completion: .dynamic("users"))]
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let text = arguments.value("ttl") ?? ""
    guard let milliseconds = Quantity.parse(text, .duration), milliseconds >= 1000 else {
      throw UsageError(
        "--ttl is \"\(text)\"; accepted: a time from 1s to 365d, such as 12h or 30d", path: arguments.path)
    }
    let isAurae = arguments.flag("aurae")
    guard isAurae || !arguments.isGiven("socket") else {
      throw UsageError("--socket is for --aurae", path: arguments.path)
    }
    let client = try APIClient(arguments)
    // Aurae's scripts make RSA keys, which each of its clients can use.
    let key = try PrivateKey.generate(isAurae ? .rsa(bits: 4096) : .p256)
    let request = try CertificateRequest(
      subject: DistinguishedName(commonName: name.isEmpty ? "-" : String(name.prefix(64))), key: key)
    let answer = try await client.call(
      "POST", "/v1/identities/certificates",
      body: [
        "name": .string(name), "kind": .string(arguments.value("kind") ?? ""), "form": isAurae ? "aurae" : "aether",
        "hosts": .array(arguments.all("host").map { .string($0) }), "lifetimeSeconds": .integer(milliseconds / 1000),
        "request": .string(request.pem),
      ])
    var reader = try FieldReader(answer, path: "")
    let files = CertificateFiles(
      name: name, key: key, certificate: try reader.string("certificate"), authority: try reader.string("authority"))
    let directory = try File.absolute(arguments.value("to") ?? name)
    let written = try files.write(to: directory, aurae: isAurae ? arguments.value("socket") : nil)
    try Output.write(
      answer.with(["files": written.json]), arguments,
      or: "\(try reader.string("id")) is valid until \(try reader.string("expiresAt"))\n"
        + written.map { "  \($0)\n" }.joined())
    if isAurae {
      let user = V1.UserList(try await client.call("GET", "/v1/users")).items.first { $0.name == name }
      if user?.roles.contains("admin") != true {
        Output.error(
          "\(name) may allocate only cells that isolate processes and network; everything that Aurae's daemon allows needs "
            + (user == nil ? "`aether user add \(name) --role admin`" : "the role admin (aether user role)"))
      }
    }
    return 0
  }

  private static let list = Command("list", "List the issued certificates that are still valid", options: [.json]) {
    arguments in
    var table = Table(["NAME", "SERIAL", "CREATED", "EXPIRES"])
    let answer = try await APIClient(arguments).call("GET", "/v1/identities/certificates")
    for item in V1.CertificateList(answer).items {
      table.add([item.name, item.serial, "\(item.createdAt)", "\(item.expiresAt)"])
    }
    try Output.write(answer, arguments, or: table.text)
    return 0
  }

  private static let revoke = Command(
    "revoke", "Revoke certificates; applies from the next request, even on open connections",
    discussion: """
      If a certificate was issued by another daemon with the same CA, or by an additional CA, revoke it by
      serial number on each host.
      """,
    operands: [
      Operand(
        "NAME", "certificate holder, such as ci or node/worker-1, or a serial number", completion: .dynamic("users"))
    ]
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let answer = try await APIClient(arguments).call(
      "DELETE", "/v1/identities/certificates/" + APIClient.segment(name))
    let count = V1.RevokedTokens(answer).revoked
    try Output.write("\(count) \(count == 1 ? "certificate" : "certificates") revoked\n")
    return 0
  }

  // MARK: The daemon

  private static let inspect = Command(
    "inspect", "Print a certificate and its chain",
    discussion: """
      examples:
        aether pki inspect                        the daemon's certificate
        aether pki inspect ci/certificate.pem     a file, and whether the daemon accepts it
        aether pki inspect 192.0.2.7:7443         the certificate that a server presents
      """,
    options: [.json],
    operands: [Operand("WHAT", "FILE, - or HOST[:PORT] [default: the daemon]", .optional, completion: .files)]
  ) { arguments in
    let what = arguments.operand("WHAT")
    var authorities: [Certificate] = []
    var certificates: [Certificate] = []
    var client: APIClient?
    do {
      let found = try APIClient(arguments)
      let answer = V1.DaemonCertificates(try await found.call("GET", "/v1/identities/daemon"))
      authorities = try Certificate.bundle(pem: answer.authority)
      if what == nil { certificates = try Certificate.bundle(pem: answer.certificate) }
      client = found
    } catch {
      // A file can be read without a daemon.
      guard what != nil else { throw error }
      Output.error("not compared with the daemon's CA and revocations: \(error)")
    }
    if let what { certificates = try CertificateText.read(what) }
    var texts: [String] = []
    var items: [JSON] = []
    for certificate in certificates {
      var revocation: String?
      if let client {
        let path = "/v1/identities/certificates/0x" + certificate.serialHex
        revocation = V1.CertificateStatus(try await client.call("GET", path)).revokedAt?.description ?? "no"
      }
      let known = client == nil ? nil : authorities
      texts.append(
        CertificateText.text(
          of: certificate, among: certificates, authorities: known, revocation: revocation, now: .now()))
      items.append(
        CertificateText.json(of: certificate, among: certificates, authorities: known, revocation: revocation))
    }
    try Output.write(["items": .array(items)], arguments, or: texts.joined(separator: "\n"))
    return 0
  }

  private static let rotate = Command(
    "rotate", "Renew the daemon's certificates",
    discussion: """
      The daemon renews them automatically before they expire; use this if a key may be compromised. Open
      connections are not interrupted.
      With --authority, the CA gets a new key too. Certificates from the old CA are accepted until they
      expire. To reject them immediately, revoke the old CA's serial number.
      """,
    options: [.flag("authority", nil, "Also replace the CA key")]
  ) { arguments in
    let answer = try await APIClient(arguments).call(
      "POST", "/v1/identities/daemon", body: ["authority": .bool(arguments.flag("authority"))])
    for certificate in try Certificate.bundle(pem: V1.DaemonCertificates(answer).certificate).prefix(1) {
      try Output.write("the daemon has a new certificate, valid until \(certificate.notAfter)\n")
    }
    if arguments.flag("authority"),
      let answer = try? await APIClient(arguments).call("GET", "/v1/identities/upstream"),
      V1.Upstream(answer).certificates != nil
    {
      Output.error("the chain to the upstream CA is for the old key; get a new one with `aether pki upstream request`")
    }
    return 0
  }

  private static let create = Command(
    "init", "Create a CA without a daemon",
    discussion: """
      If this directory is `pki` in a daemon's state directory, the daemon uses the CA from its first
      start. Copy the directory to share one CA between hosts:
        aether pki init /var/lib/aether/pki
      """,
    options: [
      .value(
        "trust-domain", nil, "DOMAIN", "Must match trustDomain in the daemon's configuration",
        default: SPIFFEID.defaultTrustDomain)
    ],
    operands: [Operand("DIR", "directory to create", completion: .directories)]
  ) { arguments in
    let directory = try File.absolute(arguments.operand("DIR") ?? "")
    // As the daemon makes its state directory; it changes the mode of `pki` itself.
    try Files.makeDirectories(directory, mode: 0o711)
    let authority = try CertificateAuthority.create(
      in: directory, trustDomain: arguments.value("trust-domain") ?? SPIFFEID.defaultTrustDomain)
    try Output.write(
      "\(directory): CA of \(authority.trustDomain), valid until \(authority.certificate.notAfter)\n"
        + "whoever can read ca.key can issue certificates\n")
    return 0
  }
}
