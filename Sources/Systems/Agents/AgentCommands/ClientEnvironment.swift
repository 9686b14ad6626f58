import Arguments
import Client
import Glibc
import JSON
import Model

/// What another system's client needs to call the daemon in the caller's name: an address, a token, and trust in its
/// certificate.
package struct ClientEnvironment: Sendable {
  package typealias Variable = (name: String, value: String)

  package static let options = [
    Option.value(
      "ttl", nil, "TIME", "Create a token that is valid this long; for administrators [default: 24h, or your own token]"
    ).aliased("for"), .json,
  ]

  /// Of OpenSSL and rustls, requests, curl, and Node.js.
  private static let trustVariables = ["SSL_CERT_FILE", "REQUESTS_CA_BUNDLE", "CURL_CA_BUNDLE", "NODE_EXTRA_CA_CERTS"]
  private static let systemBundles = [
    "/etc/ssl/certs/ca-certificates.crt", "/etc/pki/tls/certs/ca-bundle.crt", "/etc/ssl/cert.pem",
  ]

  /// Such as `https://127.0.0.1:7443`.
  package let origin: String
  package let token: String
  /// A file with the daemon's authority and those that were trusted before; `nil` if those suffice.
  private let trustBundle: String?

  /// - Parameter arguments: of a command with ``options``.
  package init(_ arguments: ParsedArguments) async throws {
    guard !arguments.isGiven("owner") else {
      throw UsageError("--owner is not for this command: a token is your own", path: arguments.path)
    }
    let client = try APIClient(arguments)
    let context = client.context
    let seconds = try arguments.value("ttl").map { text in
      guard let time = Quantity.parse(text, .duration), (1000...365 * 86_400_000).contains(time) else {
        throw UsageError("--ttl is \"\(text)\"; accepted: a time from 1s to 365d, such as 12h", path: arguments.path)
      }
      return time / 1000
    }
    origin = context.socketPath == nil ? context.server : try await Self.origin(ofLocal: client)
    if seconds == nil, let own = try await client.validToken() {
      // A token that no longer works is better reported here than by the other client.
      _ = try await client.call("GET", "/v1/caller")
      token = own
    } else {
      token = try await Self.makeToken(client, seconds: seconds ?? 86_400)
    }
    let authority = try context.authority.map { context.authorityIsText ? $0 : try Self.text(of: $0) }
    trustBundle = try (authority ?? APIClient.authority(of: token)).map { [origin] in
      try Self.writeBundle(with: $0, for: origin)
    }
  }

  /// Prints lines for `eval` in a POSIX shell that set `variables`, and those that let programs reach the daemon.
  ///
  /// - Parameter domains: further names of the daemon.
  package func print(_ variables: [Variable], domains: [String] = [], _ arguments: ParsedArguments) throws {
    let trust = trustBundle.map { path in Self.trustVariables.map { Variable($0, path) } } ?? []
    let all = variables + trust + proxyExceptions(domains)
    try Output.write(
      .object(JSONObject(all.map { ($0.name, .string($0.value)) })), arguments,
      or: all.map { "export \($0.name)=\(Self.quoted($0.value))\n" }.joined())
  }

  private static func quoted(_ text: String) -> String { "'" + text.replacing("'", with: #"'\''"#) + "'" }

  /// A proxy cannot reach this machine's loopback, but most clients would ask it.
  private func proxyExceptions(_ domains: [String]) -> [Variable] {
    guard ["https_proxy", "HTTPS_PROXY", "all_proxy", "ALL_PROXY"].contains(where: { Self.variable($0) != nil }),
      let host = ["127.0.0.1", "localhost", "[::1]"].first(where: { origin.hasPrefix("https://\($0):") })
    else { return [] }
    let before = (Self.variable("no_proxy") ?? Self.variable("NO_PROXY") ?? "").split(separator: ",").map(String.init)
    guard before != ["*"] else { return [] }
    let list = before + ([host == "[::1]" ? "::1" : host] + domains).filter { !before.contains($0) }
    return ["no_proxy", "NO_PROXY"].map { ($0, list.joined(separator: ",")) }
  }

  private static func origin(ofLocal client: APIClient) async throws -> String {
    let listen: String
    do { listen = try await client.call("GET", "/v1/settings")["listen"].text } catch let error as APIError
      where error.code == .forbidden
    {
      throw APIError(.forbidden, "other clients cannot use the Unix socket; add --server https://ADDRESS:PORT")
    }
    return "https://" + listen.replacing("0.0.0.0:", with: "127.0.0.1:").replacing("[::]:", with: "127.0.0.1:")
  }

  /// An account that administers the daemon becomes a user of its name, who owns the same resources. Its tokens can
  /// then be listed and revoked like all others.
  private static func makeToken(_ client: APIClient, seconds: Int64) async throws -> String {
    let name = try await client.call("GET", "/v1/caller")["name"].text
    if client.context.isLocalAdministrator {
      do {
        _ = try await client.call("POST", "/v1/users", body: ["name": .string(name), "roles": ["admin"]])
        Output.error("user \(name) added, as an administrator; `aether user revoke \(name)` revokes its tokens")
      } catch let error as APIError where error.code == .alreadyExists {}
    }
    do {
      let path = "/v1/users/\(APIClient.segment(name))/tokens"
      return try await client.call("POST", path, body: ["lifetimeSeconds": .integer(seconds)])["token"].text
    } catch let error as APIError where error.code == .forbidden || error.code == .notFound {
      throw APIError(error.code, "--ttl: no token can be made (\(error.message)); without it, yours is printed")
    }
  }

  /// The variables replace a program's authorities, so the file has those as well.
  private static func writeBundle(with authority: String, for origin: String) throws -> String {
    let system = variable("SSL_CERT_FILE") == nil ? systemBundles.filter { access($0, R_OK) == 0 }.prefix(1) : []
    let files = system + Set(trustVariables.compactMap(variable)).sorted().filter { access($0, R_OK) == 0 }
    let (begin, end) = ("-----BEGIN CERTIFICATE-----", "-----END CERTIFICATE-----")
    var (seen, bundle, certificate) = (Set<String>(), "", String?.none)
    for line in try (files.map(text) + [authority]).flatMap({ $0.split(whereSeparator: \.isNewline) }) {
      if line == begin { certificate = "" }
      certificate? += line + "\n"
      if line == end, let whole = certificate.take(), seen.insert(whole).inserted { bundle += whole }
    }
    let folder = try File.absolute(ContextFile.path).split(separator: "/").dropLast().map { "/" + $0 }.joined()
    let name = origin.trimmingPrefix("https://").map { $0.isLetter || $0.isNumber || $0 == "." ? $0 : "-" }
    let path = "\(folder)/trust-\(String(name)).pem"
    try File.writePrivately(Array(bundle.utf8), to: path)
    return path
  }

  private static func text(of path: String) throws -> String {
    String(decoding: try File.read(path) ?? [], as: UTF8.self)
  }

  private static func variable(_ name: String) -> String? {
    getenv(name).map { String(cString: $0) }.flatMap { $0.isEmpty ? nil : $0 }
  }
}
