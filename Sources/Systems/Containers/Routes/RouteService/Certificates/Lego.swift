import Async
import Crypto
import Dialer
import Glibc
import HTTP
import JSON
import Linux
import Model
import Node
import Substitution
import System

/// Orders certificates with the DNS-01 challenge through lego, which speaks the APIs of DNS providers.
///
/// lego uses the daemon's ACME account, and gets only a signing request, not the certificate's key.
struct Lego: Sendable {
  /// Some providers take half an hour to publish a record.
  private static let timeMax = Duration.seconds(3600)
  /// Shorter values of variables are not hidden in messages, since they would match parts of ordinary words.
  private static let hiddenBytesMin = 6
  /// One order runs at a time, since two may need a record of the same name.
  private static let turns = AsyncSemaphore(1)

  let acme: RouteSettings.ACME
  let dns: RouteSettings.DNS
  /// The folder for lego's files during an order.
  let folder: String

  /// Returns the certificate chain for a signing request.
  ///
  /// - Parameter account: The URL and the key of an account that exists.
  func order(_ request: CertificateRequest, account: (url: String, key: PrivateKey)) async throws -> [UInt8] {
    guard let program = ChildProgram.path("lego") else {
      throw ACMEFailure("lego is not installed on the node: apt install lego", isUnreached: true)
    }
    await Self.turns.enter()
    defer { Self.turns.leave() }
    let credentials = try await Thread.attempt(name: "lego") { try readCredentials() }
    var variables = ["PATH": "/usr/local/bin:/usr/bin:/bin", "HOME": folder]
    variables["LEGO_CA_CERTIFICATES"] = acme.authority
    variables["SSL_CERT_FILE"] = Dialer.shared.authorities
    variables["HTTPS_PROXY"] = try await Dialer.shared.proxyURL(for: acme.directory)
    variables.merge(credentials) { $1 }
    let cancellation = Monitor(false)
    return try await withTaskCancellationHandler {
      try await Thread.attempt(name: "lego") { [variables] in
        defer { try? Files.removeTree(folder) }
        try prepareFolder(for: request, account: account)
        try run(program, variables, hiding: Array(credentials.values), cancellation)
        return try readChain()
      }
    } onCancel: {
      cancellation.update { $0 = true }
    }
  }

  /// Reads the provider's variables from its env file.
  private func readCredentials() throws -> [String: String] {
    guard let path = dns.environmentFile else { return [:] }
    let field = "routes.acme.dns.environmentFile"
    let content: Secret?
    do { content = try ProtectedFile.read(path, ownerOnly: true) } catch {
      throw ACMEFailure("\(field) cannot be used: \(error)", isUnreached: true)
    }
    guard let content else { throw ACMEFailure("\(field) does not exist", isUnreached: true) }
    do { return try EnvFile.values(content.exposed(), file: field) { _ in nil } } catch {
      throw ACMEFailure(error.message, isUnreached: true)
    }
  }

  private var email: String { acme.contact ?? "" }

  /// Writes the request, and the account in lego's layout, so that lego registers none of its own.
  private func prepareFolder(for request: CertificateRequest, account: (url: String, key: PrivateKey)) throws {
    if Files.exists(folder) { try Files.removeTree(folder) }
    let server = (AbsoluteURL(acme.directory)?.authority ?? "").replacing(":", with: "_")
    let accountFolder = "\(folder)/accounts/\(server)/\(email)"
    try Files.makeDirectories(accountFolder + "/keys", mode: 0o700)
    try ProtectedFile.write(account.key.traditionalPEM(), to: "\(accountFolder)/keys/\(email).key")
    let record: JSON = [
      "email": .string(email), "registration": ["body": ["status": "valid"], "uri": .string(account.url)],
    ]
    try ProtectedFile.write(record.bytes(), to: accountFolder + "/account.json", mode: 0o600)
    try ProtectedFile.write(Array(request.pem.utf8), to: folder + "/request.pem", mode: 0o600)
  }

  private var arguments: [String] {
    var arguments = [
      "--server=\(acme.directory)", "--email=\(email)", "--accept-tos", "--path=\(folder)",
      "--csr=\(folder)/request.pem", "--dns=\(dns.provider)", "--cert.timeout=300",
    ]
    arguments += dns.resolvers.map { "--dns.resolvers=\($0)" }
    if !dns.waitsForAllServers { arguments.append("--dns.disable-cp") }
    // lego demands this flag for a CA with external accounts, although it needs no binding for an existing account.
    if acme.externalAccount != nil { arguments.append("--eab") }
    return arguments + ["run"]
  }

  /// Runs lego, and throws its last message if it fails. It blocks.
  private func run(
    _ program: String, _ variables: [String: String], hiding secrets: [String], _ cancellation: Monitor<Bool>
  )
    throws
  {
    let child = try ChildProgram(["setpriv", "--pdeathsig", "KILL", program] + arguments, environment: variables)
    let deadline = ContinuousClock.now + Self.timeMax
    var lastLines: [String] = []
    let exit = child.finish { line, _ in
      let text = String(decoding: line, as: UTF8.self)
      if !text.isEmpty, !text.contains("[INFO]") { lastLines = lastLines.suffix(2) + [text] }
    } onTick: {
      if cancellation.value || .now > deadline { child.send(signal: SIGKILL) }
    }
    if case .code(0) = exit { return }
    var message = .now > deadline ? "it has not ended within an hour" : lastLines.joined(separator: " ")
    for secret in secrets.sorted(by: { $0.count > $1.count }) where secret.utf8.count >= Self.hiddenBytesMin {
      message = message.replacing(secret, with: "***")
    }
    let printable = message.unicodeScalars.filter { $0.properties.generalCategory != .control }.suffix(500)
    throw ACMEFailure("lego has failed: \(String(String.UnicodeScalarView(printable)))")
  }

  private func readChain() throws -> [UInt8] {
    let names = try Files.names(in: folder + "/certificates")
    // The other file, `NAME.issuer.crt`, has only the CA's certificates.
    guard let name = names.filter({ $0.hasSuffix(".crt") }).min(by: { $0.count < $1.count }) else {
      throw ACMEFailure("lego has written no certificate")
    }
    return try Files.read("\(folder)/certificates/\(name)")
  }
}
