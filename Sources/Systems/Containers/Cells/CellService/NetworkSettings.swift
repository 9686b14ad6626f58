import Dialer
import NodeAPI
import Control
import JSON
import Model
import Node

extension NetworkOptions {
  /// Reads the section of the configuration.
  init(_ json: JSON, path: String) throws(APIError) {
    var reader = try FieldReader(json, path: path)
    self.init()
    if let text = try reader.optionalString("pool") {
      pool = try Self.pool(text, field: reader.path("pool"), isIPv6: false, lengths: 8...28)
    }
    if let text = try reader.optionalString("pool6") {
      pool6 = try Self.pool(text, field: reader.path("pool6"), isIPv6: true, lengths: 8...104)
    }
    for (index, text) in try reader.stringArray("dns").enumerated() {
      guard let server = NameServer(text) else {
        throw .invalid(
          reader.path("dns[\(index)]"), "is \"\(text)\"", accepted: "an address such as 192.0.2.53 or 192.0.2.53:5353")
      }
      nameServers.append(server)
    }
    for (index, item) in try reader.array("allow").enumerated() {
      let field = reader.path("allow[\(index)]")
      do throws(NodeError) { allowed.append(try CellNetwork.Destination(item, field: field)) } catch {
        throw APIError(invalid: error)
      }
      if case .name(let name) = allowed[index].target {
        throw .invalid("\(field).to", "is \"\(name)\"", accepted: "an address or a network such as 10.1.0.0/16")
      }
    }
    try reader.refuseUnknown()
  }

  static func pool(
    _ text: String, field: String, isIPv6: Bool, lengths: ClosedRange<Int>
  ) throws(APIError) -> IPNetwork {
    guard let pool = IPNetwork(text), pool.isIPv6 == isIPv6, lengths.contains(pool.length), !pool.isGuarded else {
      throw .invalid(
        field, "is \"\(text)\"",
        accepted: "a private \(isIPv6 ? "IPv6" : "IPv4") network of length \(lengths.lowerBound) to "
          + "\(lengths.upperBound), such as \(isIPv6 ? "fd12:3456:789a::/64" : "10.99.0.0/16")")
    }
    return pool
  }
}
