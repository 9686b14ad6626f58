import Bytes
import Consensus
import Crypto
import JSON
import Model
import Net

/// How a swarm was founded. Its id is the hash of this document, so the swarm's fingerprint covers all of it.
public struct Genesis: Sendable {
  public let json: JSON
  public let charter: Charter
  public let id: ID

  public init(_ charter: Charter, network: String, version: Int = SwarmState.latestVersion) throws(APIError) {
    try self.init(["format": .count(version), "network": .string(network), "charter": charter.json])
  }

  public init(_ json: JSON) throws(APIError) {
    guard (1...SwarmState.latestVersion).contains(Int(clamping: json["format"].whole)) else {
      throw .invalid("genesis.format", "is not known", accepted: "up to \(SwarmState.latestVersion); update this node")
    }
    (self.json, charter) = (json, try Charter(json["charter"] ?? [:]))
    id = ID(padding: Digest.sha256(json.bytes(.canonical)))
    guard configuration.isWellFormed else { throw .invalid("genesis.members", "are not those of a swarm") }
  }

  public var version: Int { Int(json["format"].whole) }
  public var configuration: Configuration { Configuration(epoch: 0, members: charter.members) }
  public var parameters: Parameters { json["network"] == "wan" ? .wan : Parameters() }
}

/// All that a node needs to become a member. It works once, and only after the voters have approved its key.
public struct JoinToken: Sendable {
  private static func prefix(_ version: Int) -> String { "aether-join-\(version)." }

  public var genesis: Genesis
  /// The members when it was made.
  public var seats: [Seat]
  public var name: String
  public var address: String
  public var key: PrivateKey
  /// Of the swarm's protocol. A node that does not know it refuses the token.
  public var version: Int

  public init(genesis: Genesis, seats: [Seat], name: String, address: String, key: PrivateKey, version: Int? = nil) {
    self.version = version ?? genesis.version
    (self.genesis, self.seats, self.name, self.address, self.key) = (genesis, seats, name, address, key)
  }

  public init(_ text: String) throws(APIError) {
    let text = text.filter { !$0.isWhitespace && $0 != "\"" && $0 != "'" && $0 != "\u{FEFF}" }
    guard let version = (1...SwarmState.latestVersion).first(where: { text.hasPrefix(Self.prefix($0)) }),
      let json = try? JSON.parse(Base64.decode(String(text.dropFirst(Self.prefix(version).count)), .url)),
      let key = try? PrivateKey(der: Secret(Hex.decode(json["key"].text))), let genesis = json["genesis"],
      (try? SwarmSchemas.swarm.validate(["members": [["name": json["name"] ?? .null]]], path: "")) != nil
    else {
      throw .invalid(
        "token", "is incomplete, not a join token, or from a later release",
        accepted: "what aether swarm member add prints")
    }
    self.init(
      genesis: try Genesis(genesis), seats: json["members"].items.map(Seat.init), name: json["name"].text,
      address: json["address"].text, key: key, version: version)
  }

  /// On which a member listens that others reach at `HOST:PORT`.
  public static func listenAddress(for address: String) -> String {
    let port = address.split(separator: ":").last ?? ""
    return (try? SocketAddress(parsing: address))?.description
      ?? "\(address.hasPrefix("localhost:") ? "127.0.0.1" : "0.0.0.0"):\(port)"
  }

  public func text() throws -> String {
    let json: JSON = [
      "genesis": genesis.json, "members": .array(seats.map(\.json)), "name": .string(name), "address": .string(address),
      "key": .string(Hex.encode(try key.der().exposed())),
    ]
    return Self.prefix(version) + Base64.encode(json.bytes(), .url)
  }
}
