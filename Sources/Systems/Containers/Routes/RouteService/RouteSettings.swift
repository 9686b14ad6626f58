import Dialer
import Gateway
import JSON
import Model
import Net

/// The section `routes` of the configuration.
public struct RouteSettings: ServiceSettings {
  public static let section = "routes"

  struct ACME: Sendable {
    enum Challenge: String, Sendable {
      case http = "http-01"
      case tlsALPN = "tls-alpn-01"
    }

    var directory: String
    var contact: String?
    /// A file of certificates that are trusted for the directory, instead of the system's.
    var authority: String?
    var challenge: Challenge
    /// RFC 8555 section 7.3.4.
    var externalAccount: (keyID: String, keyFile: String)?
  }

  var http = [SocketAddress.loopback(port: 7080)]
  var https = [SocketAddress.loopback(port: 7843)]
  /// Of each listener; as many requests may be in progress in all.
  var connections = 10_000
  var trustedProxies: [IPNetwork] = []
  var acme: ACME?
  /// Whether the configuration names `http` or `https`.
  private(set) var hasAddresses = false

  public init() {}

  public var listeners: [ServiceListener] {
    http.compactMap { ServiceListener("routes.http", $0) } + https.compactMap { ServiceListener("routes.https", $0) }
  }

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    hasAddresses = section["http"] != nil || section["https"] != nil
    http = try Self.addresses("http", &reader) ?? http
    https = try Self.addresses("https", &reader) ?? https
    if let count = try reader.optionalInteger("connections") {
      guard (2...1_000_000).contains(count) else {
        throw .invalid(reader.path("connections"), "is \(count)", accepted: "2 to 1000000")
      }
      connections = Int(count)
    }
    trustedProxies = []
    for (index, text) in try reader.stringArray("trustedProxies").enumerated() {
      guard let network = IPNetwork(text) else {
        throw .invalid(
          reader.path("trustedProxies[\(index)]"), "is \"\(text.prefix(80))\"",
          accepted: "an address such as 192.0.2.1, or a range such as 10.0.0.0/24")
      }
      trustedProxies.append(network)
    }
    if let json = try reader.optionalObject("acme") { acme = try readACME(json, path: reader.path("acme")) }
    try reader.refuseUnknown()
  }

  /// For workers without addresses of their own: the section with those that mean the same on every host, such as
  /// `0.0.0.0:80`. `nil` if there are none.
  var inherited: JSON? {
    let lists = [http, https].map { $0.filter { ["0.0.0.0", "::"].contains($0.host) }.map { JSON.string("\($0)") } }
    guard !lists.joined().isEmpty else { return nil }
    return [
      "http": .array(lists[0]), "https": .array(lists[1]), "connections": .integer(Int64(connections)),
      "trustedProxies": .array(trustedProxies.map { .string("\($0)") }),
    ]
  }

  private static func addresses(_ name: String, _ reader: inout FieldReader) throws(APIError) -> [SocketAddress]? {
    guard let value = reader.optional(name) else { return nil }
    var addresses: [SocketAddress] = []
    for item in value.arrayValue ?? [value] {
      guard let address = try? SocketAddress(parsing: item.stringValue ?? ""), !address.isUnix, address.port > 0 else {
        throw .invalid(
          reader.path(name), "has \(item.text().prefix(80))",
          accepted: "an address such as 0.0.0.0:80 or \"[::]:80\", a list of them, or [] for none")
      }
      addresses.append(address)
    }
    return addresses
  }

  private func readACME(_ json: JSON, path: String) throws(APIError) -> ACME {
    var reader = try FieldReader(json, path: path)
    let directory = try reader.string("directory")
    guard directory.hasPrefix("https://") else {
      throw .invalid(reader.path("directory"), "is \"\(directory.prefix(80))\"", accepted: "an https URL")
    }
    guard try reader.optionalBool("agreeToTerms") == true else {
      throw .invalid(reader.path("agreeToTerms"), "is not true", accepted: "true, after reading the CA's terms")
    }
    let name = try reader.optionalString("challenge") ?? (http.isEmpty ? "tls-alpn-01" : "http-01")
    guard let challenge = ACME.Challenge(rawValue: name), challenge == .tlsALPN || !http.isEmpty else {
      throw .invalid(
        reader.path("challenge"), "is \"\(name.prefix(80))\"",
        accepted: "http-01, which needs routes.http, or tls-alpn-01")
    }
    var acme = ACME(
      directory: directory, contact: try reader.optionalString("contact"),
      authority: try reader.optionalString("authority"), challenge: challenge)
    if let contact = acme.contact, !contact.contains("@") || contact.contains(":") {
      throw .invalid(reader.path("contact"), "is \"\(contact.prefix(80))\"", accepted: "a mail address")
    }
    if let json = try reader.optionalObject("externalAccount") {
      var inner = try FieldReader(json, path: reader.path("externalAccount"))
      acme.externalAccount = (try inner.string("keyID"), try inner.string("keyFile"))
      try inner.refuseUnknown()
    }
    try reader.refuseUnknown()
    return acme
  }
}
