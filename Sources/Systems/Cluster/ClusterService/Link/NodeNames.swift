import Glibc
import Identity
import Model
import Net

/// The names, labels and addresses of nodes.
enum NodeNames {
  static let addressesMax = 32

  static func check(_ name: String, field: String) throws(APIError) {
    guard name.utf8.count <= 63, !name.contains("/"), ResourceName.isValid(name), Labels.isValid(name, min: 1) else {
      throw .invalid(field, "is \"\(name.prefix(80))\"", accepted: "1 to 63 of a-z, 0-9 and inner -")
    }
  }

  static func check(labels: [String: String], field: String) throws(APIError) {
    guard labels.count <= 32 else { throw .invalid(field, "has \(labels.count) labels", accepted: "up to 32") }
    for (key, value) in labels {
      guard Labels.isValid(key, min: 1), Labels.isValid(value, min: 0), !key.hasPrefix("aether/") else {
        throw .invalid(
          field, "has \"\(key.prefix(80))=\(value.prefix(80))\"",
          accepted: "A-Z, a-z, 0-9, -, _, ., /; no key that starts with aether/")
      }
    }
  }

  static func check(addresses: [String], field: String) throws(APIError) {
    guard addresses.count <= addressesMax else {
      throw .invalid(field, "has \(addresses.count) addresses", accepted: "up to \(addressesMax)")
    }
    for address in addresses where hostAndPort(address) == nil {
      throw .invalid(field, "has \"\(address.prefix(80))\"", accepted: "HOST:PORT, such as plane.example.org:7444")
    }
  }

  static func hostAndPort(_ text: String) -> (host: String, port: UInt16)? {
    guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[colon...].dropFirst()), port > 0 else {
      return nil
    }
    var host = text[..<colon]
    if host.hasPrefix("["), host.hasSuffix("]") {
      host = host.dropFirst().dropLast()
    } else if host.contains(":") {
      return nil
    }
    return ServerNames.name(String(host)) == nil || ["0.0.0.0", "::"].contains(host) ? nil : (String(host), port)
  }

  /// The first label of the host name, in the characters of a resource's name.
  static func ofMachine() -> String {
    var bytes = [CChar](repeating: 0, count: 256)
    gethostname(&bytes, bytes.count - 1)
    let host = String(decoding: bytes.prefix { $0 != 0 && $0 != 0x2E }.map(UInt8.init(bitPattern:)), as: UTF8.self)
    let words = host.lowercased().prefix(63).split { !$0.isASCII || !($0.isLetter || $0.isNumber) }
    return words.isEmpty ? "node" : words.joined(separator: "-")
  }
}
