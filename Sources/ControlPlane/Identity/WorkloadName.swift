import Bytes

/// The owner, kind and name of a workload, which make up its SPIFFE ID: `spiffe://DOMAIN/workload/OWNER/KIND/NAME`.
public struct WorkloadName: Sendable, Equatable {
  static let pathPrefix = "/workload/"
  private static let escape = UInt8(ascii: "_")

  public let owner: String
  /// The kind in lower case, such as `pod`.
  public let kind: String
  public let name: String

  public init(owner: String, kind: String, name: String) {
    self.owner = owner
    self.kind = kind.lowercased()
    self.name = name
  }

  /// Returns `nil` unless the ID is exactly what ``spiffeID(in:)`` gives for some workload.
  public init?(_ id: SPIFFEID) {
    guard id.path.hasPrefix(Self.pathPrefix) else { return nil }
    let parts = id.path.dropFirst(Self.pathPrefix.count).split(separator: "/", maxSplits: 2).map(String.init)
    guard parts.count == 3, let owner = Self.owner(inSegment: parts[0]) else { return nil }
    self.init(owner: owner, kind: parts[1], name: parts[2])
    guard path == id.path else { return nil }
  }

  public func spiffeID(in trustDomain: String) throws(IdentityError) -> SPIFFEID {
    try SPIFFEID(trustDomain: trustDomain, path: path)
  }

  /// Returns the workload's DNS name, `NAME.KIND.OWNER.DOMAIN.spiffe.internal`, for clients that check only host names.
  ///
  /// DNS ignores case and has no escapes, so two workloads could get the same name unless each part is one label in lower
  /// case. The others have none. The suffix is reserved for private use, so that no workload can pose as a real host.
  public func hostName(in trustDomain: String) -> String? {
    let labels = [name, kind, owner]
    guard labels.allSatisfy({ !$0.contains(".") && $0 == $0.lowercased() }) else { return nil }
    let host = (labels + [trustDomain, "spiffe.internal"]).joined(separator: ".")
    return ServerNames.name(host) == nil ? nil : host
  }

  private var path: String { "\(Self.pathPrefix)\(Self.segment(for: owner))/\(kind)/\(name)" }

  /// An owner can have any name, but a SPIFFE ID has few characters. Every other byte, and the underscore itself, is
  /// written as an underscore and two hexadecimal digits, so that no two owners get the same segment.
  private static func segment(for owner: String) -> String {
    let isDotSegment = owner == "." || owner == ".."
    var segment: [UInt8] = []
    for byte in owner.utf8 {
      if isPlain(byte), !isDotSegment {
        segment.append(byte)
      } else {
        segment.append(escape)
        segment += Hex.encode([byte]).utf8
      }
    }
    return String(decoding: segment, as: UTF8.self)
  }

  private static func owner(inSegment segment: String) -> String? {
    var bytes: [UInt8] = []
    var rest = Array(segment.utf8)[...]
    while let byte = rest.popFirst() {
      guard byte == escape else {
        bytes.append(byte)
        continue
      }
      guard let escaped = UInt8(String(decoding: rest.prefix(2), as: UTF8.self), radix: 16) else { return nil }
      bytes.append(escaped)
      rest = rest.dropFirst(2)
    }
    return String(validating: bytes, as: UTF8.self)
  }

  private static func isPlain(_ byte: UInt8) -> Bool {
    switch byte {
    case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): true
    case UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."): true
    default: false
    }
  }
}
