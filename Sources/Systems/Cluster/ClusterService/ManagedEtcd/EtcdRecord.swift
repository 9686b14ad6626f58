import Crypto
import Identity
import JSON
import Model
import Net
import Synchronization
import System

/// What a control plane keeps about the etcd member that it runs. The daemon runs one exactly if this record exists.
struct EtcdRecord: Sendable, Equatable {
  /// What the member does at its next start.
  enum Phase: String, Sendable {
    /// It creates a new cluster, which gets the resources in `store/`.
    case founding
    /// It has been added to a cluster, and has not received its data yet.
    case joining
    /// It continues with its data.
    case member
    /// It keeps its data, and removes all other members.
    case recovering
  }

  private static let lock = Mutex(())

  /// The name of the member, which is that of its node.
  var name: String
  /// The `HOST:PORT` at which the other members reach it.
  var address: String
  /// Where it listens for the other members.
  var listen: SocketAddress
  var phase: Phase
  /// While it joins, the peer URLs of all members by their names.
  var initialMembers: [String: String] = [:]
  /// Whether the store may still list control planes that are not members, after a recovery or a restore.
  var hasLostPlanes = false
  /// Whether an interface of the host had ``address`` when it was chosen. A name or the address of a NAT has not.
  var isAddressLocal = false

  /// Whether the host has been renumbered, or the state was restored on another one.
  var hasLostAddress: Bool { isAddressLocal && !Self.isLocal(address) }
  var peerURL: String { Self.peerURL(of: address) }
  /// Where the member listens for its own daemon, which is its only client.
  var clientAddress: SocketAddress { .loopback(port: listen.port + 1) }

  static func peerURL(of address: String) -> String { "https://" + address }

  static func address(inPeerURL url: String) -> String { String(url.trimmingPrefix("https://")) }

  /// Returns whether the host of a `HOST:PORT` is an IP address of this machine.
  static func isLocal(_ address: String) -> Bool {
    guard let host = NodeNames.hostAndPort(address)?.host, let name = try? SubjectAltName.ip(address: host) else {
      return false
    }
    return ServerNames.ofMachine().contains(name)
  }

  /// Joins a host and a port, with brackets around an IPv6 address.
  static func address(host: String, port: UInt16) -> String {
    host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)"
  }

  static func path(in state: String) -> String { SavedNode.folder(in: state) + "/etcd.json" }

  static func read(in state: String) throws(APIError) -> EtcdRecord? {
    let file = path(in: state)
    // A join writes this record first, and counts only once the node is saved too.
    guard Files.exists(file), let node = try SavedNode.read(in: state), node.worker == nil else { return nil }
    let json: JSON
    do {
      json = try JSON.parse(Files.read(file))
    } catch {
      throw APIError(.internal, "\(file) cannot be read: \(error)")
    }
    guard let record = EtcdRecord(json) else {
      throw APIError(.internal, "\(file) cannot be read: a field is missing or not valid")
    }
    return record
  }

  /// Writes the record durably. It blocks.
  func write(in state: String) throws {
    try ProtectedFile.makeDirectory(SavedNode.folder(in: state), mode: 0o700)
    try ProtectedFile.write(json.bytes(), to: Self.path(in: state), mode: 0o600)
  }

  /// Changes the record on the disk, if there is one. It blocks.
  static func update(in state: String, _ change: (inout EtcdRecord) -> Void) throws {
    try lock.withLock { _ in
      guard var record = try read(in: state) else { return }
      change(&record)
      try record.write(in: state)
    }
  }

  static func remove(in state: String) throws(SystemError) {
    try Files.removeTree(path(in: state))
    try Files.sync(directory: SavedNode.folder(in: state))
  }
}

extension EtcdRecord {
  init?(_ json: JSON) {
    guard let name = json["name"]?.stringValue, let address = json["address"]?.stringValue,
      NodeNames.hostAndPort(address) != nil, let listenText = json["listen"]?.stringValue,
      let listen = try? SocketAddress(parsing: listenText), (1..<UInt16.max).contains(listen.port),
      let phase = Phase(rawValue: json["phase"]?.stringValue ?? "")
    else { return nil }
    self.init(
      name: name, address: address, listen: listen, phase: phase,
      initialMembers: [String: String](labels: json["initialMembers"]),
      hasLostPlanes: json["hasLostPlanes"]?.boolValue ?? false,
      isAddressLocal: json["isAddressLocal"]?.boolValue ?? false)
  }

  var json: JSON {
    [
      "name": .string(name), "address": .string(address), "listen": .string(listen.description),
      "phase": .string(phase.rawValue), "initialMembers": JSON(labels: initialMembers),
      "hasLostPlanes": .bool(hasLostPlanes), "isAddressLocal": .bool(isAddressLocal),
    ]
  }
}
