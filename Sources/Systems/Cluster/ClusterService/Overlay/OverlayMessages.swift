import Dialer
import JSON
import Node

/// The overlay state that a node reports to the leader.
struct OverlayReport: Sendable, Equatable {
  /// The node's WireGuard key, or `nil` if it cannot have a tunnel.
  var publicKey: String?
  var port: UInt16 = 0
  /// The node's current address range, which it keeps unless another node has it.
  var range: IPNetwork?
  /// The nodes to which its tunnel works.
  var peers: [String] = []
  var problem: String?
  /// The node's network members. It is `nil` until a daemon that has just started knows which of them are serving.
  var members: [NetworkMember]?

  init() {}

  init(_ json: JSON) {
    publicKey = json["publicKey"]?.stringValue.flatMap { WireGuard.isKey($0) ? $0 : nil }
    port = UInt16(clamping: json["port"].whole)
    range = IPNetwork(json["range"].text)
    peers = json["peers"].words
    problem = json["problem"]?.stringValue.map { String($0.prefix(1000)) }
    members = json["members"]?.arrayValue?.compactMap(NetworkMember.init)
  }

  var json: JSON {
    JSON.object(["port": .integer(Int64(port)), "peers": JSON(words: peers)]).with([
      "publicKey": publicKey.map(JSON.string), "range": range.map { .string("\($0)") },
      "problem": problem.map(JSON.string), "members": members.map { .array($0.map(\.json)) },
    ])
  }
}

/// Another node, as the leader describes it.
struct OverlayPeer: Sendable, Equatable {
  var name: String
  var range: String
  var publicKey: String
  var host: String
  var port: UInt16
  /// The port of the Node API, if the peer is a control plane.
  var planePort: UInt16?

  var json: JSON {
    JSON.object([
      "name": .string(name), "range": .string(range), "publicKey": .string(publicKey), "host": .string(host),
      "port": .integer(Int64(port)),
    ]).with(["planePort": planePort.map { .integer(Int64($0)) }])
  }
}

extension OverlayPeer {
  init(_ json: JSON) {
    self.init(
      name: json["name"].text, range: json["range"].text, publicKey: json["publicKey"].text, host: json["host"].text,
      port: UInt16(clamping: json["port"].whole),
      planePort: json["planePort"]?.integerValue.map { UInt16(clamping: $0) })
  }
}
