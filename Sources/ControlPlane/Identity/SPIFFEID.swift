import Crypto

/// A name of the form `spiffe://<trust-domain>/<path>` (SPIFFE-ID specification, section 2).
public struct SPIFFEID: Sendable, Hashable, CustomStringConvertible {
  public let trustDomain: String
  /// Empty, or segments that each start with `/`.
  public let path: String

  public static let defaultTrustDomain = "aether.local"
  static let scheme = "spiffe://"

  public init(trustDomain: String = defaultTrustDomain, path: String) throws(IdentityError) {
    guard (1...255).contains(trustDomain.utf8.count), trustDomain.utf8.allSatisfy(Self.isDomainCharacter) else {
      throw .invalidArgument(
        field: "trustDomain", reason: "must be 1 to 255 lower-case letters, digits, dots, dashes and underscores")
    }
    if !path.isEmpty {
      let segments = path.utf8.split(separator: 0x2F, omittingEmptySubsequences: false)
      guard path.utf8.first == 0x2F, segments.dropFirst().allSatisfy(Self.isSegment) else {
        throw .invalidArgument(
          field: "path", reason: "must be segments of letters, digits, dots, dashes and underscores, each after a '/'")
      }
    }
    guard trustDomain.utf8.count + path.utf8.count + 9 <= 2048 else {
      throw .invalidArgument(field: "path", reason: "makes the id longer than 2048 bytes")
    }
    self.trustDomain = trustDomain
    self.path = path
  }

  public init(_ uri: String) throws(IdentityError) {
    guard uri.utf8.starts(with: Self.scheme.utf8) else {
      throw .invalidArgument(field: "uri", reason: "does not start with \(Self.scheme)")
    }
    let rest = uri.utf8.dropFirst(Self.scheme.utf8.count)
    let slash = rest.firstIndex(of: 0x2F) ?? rest.endIndex
    try self.init(
      trustDomain: String(decoding: rest[..<slash], as: UTF8.self),
      path: String(decoding: rest[slash...], as: UTF8.self))
  }

  /// The identity that a certificate was issued for: its only URI (X509-SVID specification, section 2).
  public init(of certificate: Certificate) throws(IdentityError) {
    guard certificate.uris.count == 1 else {
      throw .invalidArgument(field: "certificate", reason: "has \(certificate.uris.count) URIs; an SVID has only one")
    }
    try self.init(certificate.uris[0])
  }

  public var description: String { "\(Self.scheme)\(trustDomain)\(path)" }

  /// The holder as a user and owner: `ada` for `/client/ada`; for other paths the path without its first slash, such as
  /// `node/worker-1`.
  public var holder: String {
    let client = "/client/"
    return String(path.dropFirst(path.hasPrefix(client) ? client.count : 1))
  }

  private static func isDomainCharacter(_ byte: UInt8) -> Bool {
    switch byte {
    case 0x61...0x7A, 0x30...0x39, 0x2D, 0x2E, 0x5F: true
    default: false
    }
  }

  private static func isSegment(_ segment: Substring.UTF8View) -> Bool {
    if segment.isEmpty || segment.elementsEqual([0x2E]) || segment.elementsEqual([0x2E, 0x2E]) { return false }
    return segment.allSatisfy { isDomainCharacter($0) || (0x41...0x5A).contains($0) }
  }
}

/// The holder of a certificate from Aether's own authority.
public enum WorkloadIdentity: Sendable, Hashable {
  case daemon(String)
  case gateway(String)
  case node(String)
  case client(String)
  /// A server in a cell, by the cell's uid. It is nobody's client.
  case cell(String)
  /// The same for a virtual machine.
  case machine(String)

  public func spiffeID(in trustDomain: String) throws(IdentityError) -> SPIFFEID {
    let id = try SPIFFEID(trustDomain: trustDomain, path: "/\(kind)/\(name)")
    guard !name.contains("/") else { throw .invalidArgument(field: "name", reason: "contains '/'") }
    return id
  }

  /// Parses the path of an identity: `/node/worker-1` is `.node("worker-1")`.
  public init(_ id: SPIFFEID) throws(IdentityError) {
    let segments = id.path.split(separator: "/").map(String.init)
    guard segments.count == 2 else { throw .invalidArgument(field: "path", reason: "must be /<kind>/<name>") }
    switch segments[0] {
    case "daemon": self = .daemon(segments[1])
    case "gateway": self = .gateway(segments[1])
    case "node": self = .node(segments[1])
    case "client": self = .client(segments[1])
    case "cell": self = .cell(segments[1])
    case "machine": self = .machine(segments[1])
    default:
      throw .invalidArgument(field: "path", reason: "kind must be daemon, gateway, node, client, cell or machine")
    }
  }

  public var kind: String {
    switch self {
    case .daemon: "daemon"
    case .gateway: "gateway"
    case .node: "node"
    case .client: "client"
    case .cell: "cell"
    case .machine: "machine"
    }
  }

  public var name: String {
    switch self {
    case .daemon(let name), .gateway(let name), .node(let name), .client(let name), .cell(let name), .machine(let name):
      name
    }
  }

  var usage: Set<ExtendedKeyUsage> {
    switch self {
    case .client: [.clientAuth]
    case .cell, .machine: [.serverAuth]
    case .daemon, .gateway, .node: [.serverAuth, .clientAuth]
    }
  }
}
