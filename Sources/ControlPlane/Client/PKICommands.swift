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
    "pki", "Issue and revoke certificates; show and renew those of the daemon",
    discussion: """
      For administrators, except for inspect. A certificate identifies its holder like a token, for every protocol:
        aether pki issue ci --for 30d
        curl --cacert ci/authority.pem --cert ci/certificate.pem --key ci/key.pem https://SERVER:7443/v1/cells
      """,
    subcommands: [issue, list, inspect, revoke, rotate, create])

  // MARK: Certificates

  private static let issue = Command(
    "issue", "Issue a certificate to a user, program or server",
    discussion: """
      The key is made here and sent to nobody. It is written with the certificate and the daemon's authority; files of
      an earlier certificate are replaced.
      With --aurae the files have the names that Aurae's clients expect: --to ~/.aurae is where they look.
      """,
    options: [
      .value("for", nil, "TIME", "How long it is valid, up to 365d", default: "90d"),
      .value("kind", nil, "KIND", "client, or node for a server", default: "client", choices: ["client", "node"]),
      .value("host", nil, "HOST", "With --kind node: a name or address of the server", isRepeatable: true),
      .value("to", nil, "DIR", "Directory for the files [default: NAME]", completion: .directories),
      .flag("aurae", nil, "For Aurae's clients: its names and file layout, and its client configuration"),
      .value(
        "socket", nil, "ADDRESS", "With --aurae: where its clients connect", default: "/var/run/aurae/aurae.sock"),
    ],
    operands: [Operand("NAME", "the user, as in aether user", completion: .dynamic("users"))]
  ) { arguments in
    let name = arguments.operand("NAME") ?? ""
    let text = arguments.value("for") ?? ""
    guard let milliseconds = Quantity.parse(text, .duration), milliseconds >= 1000 else {
      throw UsageError(
        "--for is \"\(text)\"; accepted: a time from 1s to 365d, such as 12h or 30d", path: arguments.path)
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
      "\(try reader.string("id")) is valid until \(try reader.string("expiresAt"))\n"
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

  private static let list = Command("list", "List the certificates that were issued and are valid") { arguments in
    var table = Table(["NAME", "SERIAL", "CREATED", "EXPIRES"])
    let answer = try await APIClient(arguments).call("GET", "/v1/identities/certificates")
    for item in V1.CertificateList(answer).items {
      table.add([item.name, item.serial, "\(item.createdAt)", "\(item.expiresAt)"])
    }
    try Output.write(table.text)
    return 0
  }

  private static let revoke = Command(
    "revoke", "Revoke certificates, with effect from the next request on, also on open connections",
    discussion: """
      A certificate that another daemon with the same authority issued, or a further authority, is revoked by its serial
      number, on each machine.
      """,
    operands: [Operand("NAME", "whose certificates, such as ci or node/worker-1; or a serial number")]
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
    "inspect", "Print a certificate and those that signed it",
    discussion: """
      examples:
        aether pki inspect                        the daemon's
        aether pki inspect ci/certificate.pem     a file, and whether the daemon accepts it
        aether pki inspect 192.0.2.7:7443         what a server presents
      """,
    operands: [Operand("WHAT", "FILE, - or HOST[:PORT]; default: the daemon", .optional, completion: .files)]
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
    for certificate in certificates {
      var revocation: String?
      if let client {
        let path = "/v1/identities/certificates/0x" + certificate.serialHex
        revocation = V1.CertificateStatus(try await client.call("GET", path)).revokedAt?.description ?? "no"
      }
      texts.append(
        CertificateText.text(
          of: certificate, among: certificates, authorities: client == nil ? nil : authorities, revocation: revocation,
          now: .now()))
    }
    try Output.write(texts.joined(separator: "\n"))
    return 0
  }

  private static let rotate = Command(
    "rotate", "Renew the daemon's certificates",
    discussion: """
      The daemon renews them by itself before they expire; this is for keys that somebody else may have. Open
      connections go on.
      With --authority its authority gets a new key, too. Certificates of the old one are accepted until they expire;
      to end that at once, revoke the serial number of the old authority.
      """,
    options: [.flag("authority", nil, "Replace the authority's key as well")]
  ) { arguments in
    let answer = try await APIClient(arguments).call(
      "POST", "/v1/identities/daemon", body: ["authority": .bool(arguments.flag("authority"))])
    for certificate in try Certificate.bundle(pem: V1.DaemonCertificates(answer).certificate).prefix(1) {
      try Output.write("the daemon has a new certificate, valid until \(certificate.notAfter)\n")
    }
    return 0
  }

  private static let create = Command(
    "init", "Make an authority without a daemon",
    discussion: """
      A daemon whose state directory has such a directory `pki` uses it from its first start on; copies of it let
      several machines share one authority:
        aether pki init /var/lib/aether/pki
      """,
    options: [
      .value(
        "trust-domain", nil, "DOMAIN", "The same as trustDomain in the daemon's configuration",
        default: SPIFFEID.defaultTrustDomain)
    ],
    operands: [Operand("DIR", "new directory", completion: .directories)]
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
