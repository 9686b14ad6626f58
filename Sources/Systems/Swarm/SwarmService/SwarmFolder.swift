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
  /// All members of the swarm as last seen. A member that has lost its log finds the others by this list.
  var seats: [Seat]
  /// The secret of this node that seals warrants, and from which the keys of agents are derived.
  var secret = Secret.random(32)
  /// The permissions with which agents are created, by the digest of their template. Other agents get the owner's.
  var agentRights: [String: ProposerRights] = [:]
  /// How many discoveries each proposer has been shown.
  var discoveriesShown: [String: UInt64] = [:]
  /// The version of the protocol, if this node has seen an upgrade. `aetherd doctor` reads it, as it cannot run the log.
  var upgradedVersion: Int?
  /// How `aetherd doctor` refers to a swarm of an earlier version, such as `swarm release of ada`.
  var title: String?

  var hasRemoteMembers: Bool { seats.count > members.count }
  /// The version of the protocol when the swarm last ran on this node.
  var version: Int { upgradedVersion ?? genesis.version }

  func json() throws -> JSON {
    let rights = agentRights.sorted { $0.key < $1.key }.map { ($0.key, $0.value.json) }
    let shown = discoveriesShown.sorted { $0.key < $1.key }.map { ($0.key, JSON.count($0.value)) }
    let required: JSON = [
      "genesis": genesis.json, "members": .array(try members.map { try $0.json() }), "seats": .array(seats.map(\.json)),
      "secret": .string(Hex.encode(secret.exposed())), "agentRights": .object(JSONObject(rights)),
      "discoveriesShown": .object(JSONObject(shown)),
    ]
    return required.with(["upgradedVersion": upgradedVersion.map { .count($0) }, "title": title.map(JSON.string)])
  }
}

extension SwarmRecord {
  /// Decodes ``json()``. Records of version 0.1.0 have no `agentRights` and `discoveriesShown`.
  ///
  /// - Parameter genesis: the record's field `genesis`, decoded.
  init(_ json: JSON, genesis: Genesis) throws {
    var reader = try FieldReader(json, path: "")
    self.genesis = genesis
    members = try reader.array("members").enumerated().map { try Member($1, path: "members[\($0)]") }
    seats = try reader.array("seats").map(Seat.init)
    secret = Secret(try Hex.decode(reader.string("secret")))
    upgradedVersion = try reader.optionalInteger("upgradedVersion").map { Int(clamping: $0) }
    title = try reader.optionalString("title")
    for entry in try reader.optionalObject("agentRights")?.objectValue?.members ?? [] {
      agentRights[entry.name] = try ProposerRights(entry.value, path: "agentRights.\(entry.name)")
    }
    for entry in try reader.optionalObject("discoveriesShown")?.objectValue?.members ?? [] {
      guard let count = entry.value.integerValue.flatMap(UInt64.init(exactly:)) else {
        throw APIError.invalid("discoveriesShown.\(entry.name)", "is not a count")
      }
      discoveriesShown[entry.name] = count
    }
  }
}

extension SwarmRecord.Member {
  fileprivate init(_ json: JSON, path: String) throws {
    var reader = try FieldReader(json, path: path)
    guard let id = ID(hex: try reader.string("id")) else { throw APIError.invalid(reader.path("id"), "is not an ID") }
    self.id = id
    name = try reader.string("name")
    listen = try SocketAddress(parsing: reader.string("listen"))
    keys = try reader.stringArray("keys").map { try SigningKey(PrivateKey(der: Secret(Hex.decode($0)))) }
    guard !keys.isEmpty else { throw APIError.invalid(reader.path("keys"), "is empty") }
  }

  fileprivate func json() throws -> JSON {
    [
      "name": .string(name), "id": .string(id.hex), "listen": .string(listen.description),
      "keys": .array(try keys.map { .string(Hex.encode(try $0.privateKey.der().exposed())) }),
    ]
  }
}

/// The folder of a swarm on this node, which holds `swarm.json` and a folder with the log of each member. Its methods
/// block on the disk.
package struct SwarmFolder: Sendable {
  package let path: String

  func folder(of member: SwarmRecord.Member) -> String { "\(path)/\(member.id.hex)" }

  /// Reads the record from the disk. Returns `nil` if the swarm has not been founded or joined yet.
  func read() throws -> SwarmRecord? {
    guard let bytes = try Files.readIfPresent(path + "/swarm.json", limit: 16 << 20) else { return nil }
    let json = try JSON.parse(bytes)
    let genesis = try Genesis(json["genesis"] ?? [:])
    do {
      return try SwarmRecord(json, genesis: genesis)
    } catch let error as APIError {
      // The error's own message may quote a key.
      throw APIError(.internal, "\(path)/swarm.json is damaged" + (error.field.map { " at \($0)" } ?? ""))
    }
  }

  /// Reserves the ports that the daemon has chosen for the members in the stored record. An unreadable record is
  /// ignored here, and reported when the members start.
  func reservePorts(spec: JSON) { reservePorts(of: try? read(), spec: spec) }

  /// Reserves the ports that the daemon has chosen for members without `listen`. A `nil` record releases them.
  func reservePorts(of record: SwarmRecord?, spec json: JSON) {
    let spec = V1.Swarm.Spec(json)
    let chosen = Set(spec.members.filter { $0.listen == nil }.map(\.name))
    let members = spec.joined == nil ? record?.members.filter { chosen.contains($0.name) } : nil
    ReservedPorts.keep(members?.map(\.listen.port) ?? [], for: "a member of a swarm", holder: path)
  }

  func write(_ record: SwarmRecord) throws {
    try Files.replace(path + "/swarm.json", with: record.json().bytes(.pretty), mode: 0o600, durable: true)
  }

  /// Founds a swarm: gives each member on this node an ID, a key and an address, and writes their logs and the record.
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
      charter.seats[index].id = member.id
      charter.seats[index].key = member.keys[0].key
      charter.seats[index].address = wanted.address ?? listen.description
      members.append(member)
    }
    let genesis = try Genesis(charter, network: V1.Swarm.Spec(spec).network.rawValue)
    var record = SwarmRecord(genesis: genesis, members: members, seats: charter.seats)
    // The rights that these need were checked when the Swarm was declared.
    let rights = ProposerRights(account: owner, roles: [Caller.administrator])
    for group in charter.agents { record.agentRights[AgentManifest.digest(of: group.template)] = rights }
    return try create(record)
  }

  /// Writes the log and the record for the member that a token invites.
  func join(_ token: JoinToken, listen: SocketAddress) throws -> SwarmRecord {
    let key = try SigningKey(token.key)
    let founder = token.genesis.charter.seats.first { $0.key == key.key }
    let id = founder?.id ?? Verifier().cluster(token.genesis.id).client(with: key.key)
    let member = SwarmRecord.Member(name: token.name, id: id, listen: listen, keys: [key])
    var record = SwarmRecord(genesis: token.genesis, members: [member], seats: token.seats)
    if token.version > record.version { record.upgradedVersion = token.version }
    return try create(record)
  }

  /// Creates an empty log for each member, and then writes the record. The record comes last, because a member that has
  /// a record and no log has lost that log.
  private func create(_ record: SwarmRecord) throws -> SwarmRecord {
    for member in record.members {
      try Files.makeDirectories(folder(of: member), mode: 0o700)
      try LogFile.create(in: folder(of: member), Verifier().cluster(record.genesis.id))
    }
    try write(record)
    for above in ["/..", "/../.."] { try Files.sync(directory: path + above) }
    return record
  }

  /// Returns a loopback address with a random free port, below the ports that the kernel gives to outgoing connections.
  private static func freePort(besides taken: [SocketAddress]) throws -> SocketAddress {
    for _ in 0..<1000 {
      let address = SocketAddress.loopback(port: .random(in: 20_000..<32_768))
      if ReservedPorts.reason(against: address.port) != nil { continue }
      if !taken.contains(address), Listener.problem(binding: address) == nil { return address }
    }
    throw APIError(.unavailable, "no port of 127.0.0.1 from 20000 to 32767 is free")
  }
}
