import Bytes
import HTTP
import JSON
import JSONRPC

/// A revision of the protocol, newest first.
enum Revision: String, CaseIterable {
  /// Has no handshake: each request names the revision.
  case july2026 = "2026-07-28"
  case november2025 = "2025-11-25"
  case june2025 = "2025-06-18"
  case march2025 = "2025-03-26"
  case november2024 = "2024-11-05"

  static let prefix = "io.modelcontextprotocol/"
  static var names: JSON { .array(allCases.map { .string($0.rawValue) }) }

  var hasHandshake: Bool { self != .july2026 }
  var hasBatches: Bool { self == .march2025 || self == .november2024 }

  /// The answer to a client's offer in `initialize`.
  init(offered: String) { self = Revision(rawValue: offered).flatMap { $0.hasHandshake ? $0 : nil } ?? .november2025 }

  /// The header is younger than the transport, so its absence stands for the revision before it.
  init(_ headers: HTTPHeaders) throws(RPCError) {
    let name = headers["mcp-protocol-version"] ?? Revision.march2025.rawValue
    guard let revision = Revision(rawValue: name) else {
      throw RPCError(
        .unsupportedRevision, "the protocol version is not supported; accepted: \(Revision.names.text())",
        data: ["supported": Revision.names, "requested": .string(name)])
    }
    self = revision
  }

  /// That of a request. Without a handshake its headers must repeat what it says, since proxies decide by them.
  init(_ headers: HTTPHeaders, method: String, parameters: JSON) throws(RPCError) {
    func require(_ header: String, toBe value: JSON?) throws(RPCError) {
      let values = headers.values(of: header.lowercased())
      guard values.count == 1, Revision.decoded(values[0]).map(JSON.string) == value else {
        throw RPCError(.headerMismatch, "the header \(header) must be given once, and agree with the message")
      }
    }
    let declared = parameters["_meta"]?[Revision.prefix + "protocolVersion"]
    if method == "initialize", declared == .none {
      self.init(offered: parameters["protocolVersion"].text)
      return
    }
    if declared != .none { try require("MCP-Protocol-Version", toBe: declared) }
    try self.init(headers)
    if hasHandshake { return }
    guard declared != .none, parameters["_meta"]?[Revision.prefix + "clientCapabilities"]?.objectValue != nil else {
      throw RPCError(
        .invalidParameters,
        "params._meta needs \(Revision.prefix)protocolVersion and \(Revision.prefix)clientCapabilities")
    }
    try require("Mcp-Method", toBe: .string(method))
    if let name = ["tools/call": "name", "resources/read": "uri"][method].flatMap({ parameters[$0] }) {
      try require("Mcp-Name", toBe: name)
    }
  }

  /// Values that a header cannot carry are sent as `=?base64?…?=`.
  private static func decoded(_ value: String) -> String? {
    guard value.hasPrefix("=?base64?"), value.dropFirst(9).hasSuffix("?=") else { return value }
    return (try? Base64.decode(String(value.dropFirst(9).dropLast(2)))).flatMap {
      String(validating: $0, as: UTF8.self)
    }
  }
}

extension RPCError.Code {
  static let resourceNotFound = Self(-32002)
  static let headerMismatch = Self(-32020)
  static let unsupportedRevision = Self(-32022)
}
