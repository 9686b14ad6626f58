import Dialer
import JSON
import Model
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

  init(_ json: JSON) throws(APIError) {
    guard let port = UInt16(port: json["port"]), let peers = [String](strings: json["peers"]) else {
      throw .malformed("an overlay report")
    }
    self.port = port
    self.peers = peers
    publicKey = json["publicKey"]?.stringValue.flatMap { WireGuard.isKey($0) ? $0 : nil }
    range = json["range"]?.stringValue.flatMap { IPNetwork($0) }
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
  init(_ json: JSON) throws(APIError) {
    guard let name = json["name"]?.stringValue, let range = json["range"]?.stringValue,
      let publicKey = json["publicKey"]?.stringValue, let host = json["host"]?.stringValue,
      let port = UInt16(port: json["port"])
    else { throw .malformed("the description of a peer") }
    self.init(
      name: name, range: range, publicKey: publicKey, host: host, port: port, planePort: UInt16(port: json["planePort"])
    )
  }
}

/// The overlay configuration that the leader sends to one node.
struct OverlayDocument: Sendable, Equatable {
  /// Another node with its members in the receiver's networks, and those that the receiver's networks may admit.
  struct Entry: Sendable, Equatable {
    var peer: OverlayPeer
    /// Whether the leader has lost its link to the node.
    var isDisconnected: Bool
    /// The node's members, or `nil` if the receiver is to keep those that it knows.
    var members: [NetworkMember]?
    /// The connections between different networks on the two nodes, or `nil` if the receiver is to keep those that it
    /// knows.
    var crossNetworkRules: CrossNetworkRules?

    var json: JSON {
      peer.json.with([
        "away": .bool(isDisconnected), "members": members.map { .array($0.map(\.json)) },
        "crossNetwork": crossNetworkRules?.json,
      ])
    }
  }

  var pool: IPNetwork
  /// The receiver's part of the pool, or `nil` if it has none yet.
  var range: IPNetwork?
  var nodes: [Entry]
  /// The leader's `cluster.tunnelMTU`.
  var tunnelMTU: UInt32?

  var json: JSON {
    JSON.object(["pool": .string("\(pool)"), "nodes": .array(nodes.map(\.json))])
      .with(["range": range.map { .string("\($0)") }, "mtu": tunnelMTU.map { .integer(Int64($0)) }])
  }
}

extension OverlayDocument {
  /// Throws if the list of nodes is missing or malformed, since peers that it does not name are removed from the tunnel.
  init(_ json: JSON) throws(APIError) {
    guard let pool = json["pool"]?.stringValue.flatMap({ IPNetwork($0) }), let nodes = json["nodes"]?.arrayValue else {
      throw .malformed("an overlay configuration")
    }
    let range = json["range"]?.stringValue.flatMap { IPNetwork($0) }
    self.init(pool: pool, range: range, nodes: try nodes.map(Entry.init), tunnelMTU: UInt32(mtu: json["mtu"]))
  }
}

extension OverlayDocument.Entry {
  init(_ json: JSON) throws(APIError) {
    guard let isDisconnected = json["away"]?.boolValue else { throw .malformed("the description of a peer") }
    let members = json["members"]?.arrayValue?.compactMap(NetworkMember.init)
    let rules = json["crossNetwork"].map { CrossNetworkRules($0) }
    self.init(peer: try OverlayPeer(json), isDisconnected: isDisconnected, members: members, crossNetworkRules: rules)
  }
}

/// The contents of `peers.json`, with which a restarted daemon maintains its tunnel before it reaches the leader.
struct SavedPeers: Sendable, Equatable {
  /// The name of the tunnel's network link.
  var link: String
  var peers: [OverlayPeer]
  /// The leader's `cluster.tunnelMTU`.
  var tunnelMTU: UInt32?

  var json: JSON {
    JSON.object(["link": .string(link), "peers": .array(peers.map(\.json))])
      .with(["mtu": tunnelMTU.map { .integer(Int64($0)) }])
  }
}

extension SavedPeers {
  init?(_ json: JSON) {
    guard let link = json["link"]?.stringValue, let peers = try? json["peers"]?.arrayValue?.map(OverlayPeer.init)
    else { return nil }
    self.init(link: link, peers: peers, tunnelMTU: UInt32(mtu: json["mtu"]))
  }
}

extension UInt32 {
  /// Returns `nil` unless the value is an MTU that a tunnel can have.
  fileprivate init?(mtu json: JSON?) {
    guard let number = json?.integerValue, let mtu = UInt32(exactly: number), Overlay.tunnelMTUs.contains(mtu) else {
      return nil
    }
    self = mtu
  }
}
