import Bytes
import Consensus
import Crypto
import Dialer
import Gateway
import Glibc
import Governance
import JSON
import Model
import Net
import Replication
import SwarmSchema
import System

/// What a node keeps of a swarm besides the logs of its members.
struct SwarmRecord: Sendable {
  struct Member: Sendable {
    var name: String
    var id: ID
    var listen: SocketAddress
    var keys: [SigningKey]
  }

  var genesis: Genesis
  var members: [Member]
  /// The members as last seen, by which one that has lost its log finds them.
  var seats: [Seat]
  /// For warrants.
  var secret = Secret.random(32)
  /// With whose rights agents are created, by the digest of their template. Others get the plain ones of the owner.
  var agentRights: JSONObject = [:]
  /// How many discoveries each proposer has been shown.
  var discoveriesShown: JSONObject = [:]
}

/// `swarm.json`, and a folder with the log of each member. Blocks.
package struct SwarmFolder: Sendable {
  package let path: String

  func folder(of member: SwarmRecord.Member) -> String { "\(path)/\(member.id.hex)" }

  /// `nil` if the swarm has not been founded or joined yet.
  func read() throws -> SwarmRecord? {
    guard let bytes = try Files.readIfPresent(path + "/swarm.json", limit: 16 << 20) else { return nil }
    let json = try JSON.parse(bytes)
    let members = try json["members"].items.map { member in
      let keys = try member["keys"].words.map { try SigningKey(PrivateKey(der: Secret(Hex.decode($0)))) }
      guard let id = ID(hex: member["id"].text), !keys.isEmpty else {
        throw APIError(.internal, "\(path)/swarm.json is damaged")
      }
      return SwarmRecord.Member(
        name: member["name"].text, id: id, listen: try SocketAddress(parsing: member["listen"].text), keys: keys)
    }
    return SwarmRecord(
      genesis: try Genesis(json["genesis"] ?? [:]), members: members, seats: json["seats"].items.map(Seat.init),
      secret: Secret(try Hex.decode(json["secret"].text)), agentRights: json["agentRights"]?.objectValue ?? [:],
      discoveriesShown: json["discoveriesShown"]?.objectValue ?? [:])
  }

  /// An unreadable record is reported when the members start.
  func reservePorts(spec: JSON) { reservePorts(of: try? read(), spec: spec) }

  /// Those that the daemon has chosen.
  func reservePorts(of record: SwarmRecord?, spec json: JSON) {
    let spec = V1.Swarm.Spec(json)
    let chosen = Set(spec.members.filter { $0.listen == nil }.map(\.name))
    let members = spec.joined == nil ? record?.members.filter { chosen.contains($0.name) } : nil
    ReservedPorts.keep(members?.map(\.listen.port) ?? [], for: "a member of a swarm", holder: path)
  }

  func write(_ record: SwarmRecord) throws {
    let members = try record.members.map { member -> JSON in
      [
        "name": .string(member.name), "id": .string(member.id.hex), "listen": .string(member.listen.description),
        "keys": .array(try member.keys.map { .string(Hex.encode(try $0.privateKey.der().exposed())) }),
      ]
    }
    let json: JSON = [
      "genesis": record.genesis.json, "members": .array(members), "seats": .array(record.seats.map(\.json)),
      "secret": .string(Hex.encode(record.secret.exposed())), "agentRights": .object(record.agentRights),
      "discoveriesShown": .object(record.discoveriesShown),
    ]
    try Files.replace(path + "/swarm.json", with: json.bytes(.pretty), mode: 0o600, durable: true)
  }

  func found(_ spec: JSON, owner: String) throws -> SwarmRecord {
    var charter = try Charter(spec)
    var members: [SwarmRecord.Member] = []
    for (index, wanted) in V1.Swarm.Spec(spec).members.enumerated() {
      if wanted.invitation != nil {
        // Whoever made its token knows this key, so it shows its own as soon as it has joined.
        charter.seats[index].id = .random()
        charter.seats[index].key = try wanted[.invitation].key("spec.members[\(index)].invitation")
        charter.seats[index].awaitsKey = true
        continue
      }
      let listen =
        try wanted.listen.map { try SocketAddress(parsing: $0) } ?? Self.freePort(besides: members.map(\.listen))
      let member = SwarmRecord.Member(name: wanted.name, id: .random(), listen: listen, keys: [try SigningKey()])
      (charter.seats[index].id, charter.seats[index].key) = (member.id, member.keys[0].key)
      charter.seats[index].address = wanted.address ?? listen.description
      members.append(member)
    }
    let genesis = try Genesis(charter, network: V1.Swarm.Spec(spec).network.rawValue)
    var record = SwarmRecord(genesis: genesis, members: members, seats: charter.seats)
    // The rights that these need were checked when the Swarm was declared.
    let rights: JSON = ["account": .string(owner), "roles": [.string(Caller.administrator)]]
    for group in charter.agents { record.agentRights[AgentManifest.digest(of: group.template)] = rights }
    return try create(record)
  }

  func join(_ token: JoinToken, listen: SocketAddress) throws -> SwarmRecord {
    let key = try SigningKey(token.key)
    let founder = token.genesis.charter.seats.first { $0.key == key.key }
    let id = founder?.id ?? Verifier().cluster(token.genesis.id).client(with: key.key)
    let member = SwarmRecord.Member(name: token.name, id: id, listen: listen, keys: [key])
    return try create(SwarmRecord(genesis: token.genesis, members: [member], seats: token.seats))
  }

  /// The record comes last: a member that has one and no log has lost it.
  private func create(_ record: SwarmRecord) throws -> SwarmRecord {
    for member in record.members {
      try Files.makeDirectories(folder(of: member), mode: 0o700)
      try LogFile.create(in: folder(of: member), Verifier().cluster(record.genesis.id))
    }
    try write(record)
    for above in ["/..", "/../.."] { try Files.sync(directory: path + above) }
    return record
  }

  /// Below the ports that the kernel gives to outgoing connections.
  private static func freePort(besides taken: [SocketAddress]) throws -> SocketAddress {
    for _ in 0..<1000 {
      let address = SocketAddress.loopback(port: .random(in: 20_000..<32_768))
      if ReservedPorts.reason(against: address.port) != nil { continue }
      if !taken.contains(address), Listener.problem(binding: address) == nil { return address }
    }
    throw APIError(.unavailable, "no port of 127.0.0.1 from 20000 to 32767 is free")
  }
}
