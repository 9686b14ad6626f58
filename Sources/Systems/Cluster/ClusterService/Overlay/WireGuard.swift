import Bytes
import Crypto
import Glibc
import Linux
import Net
import Node
import System

/// A link of WireGuard, the kernel's or else that of wireguard-go, configured with wg(8). All calls block.
struct WireGuard {
  struct Peer {
    var endpoint: SocketAddress?
    var range: String
    var isReached: Bool
    /// Counts every authenticated packet from the peer, including those that a firewall drops afterwards.
    var receivedBytes: UInt64
  }

  /// WireGuard shakes hands every two minutes, and gives a session up after three.
  private static let sessionSeconds = 180
  /// Keeps the way through a NAT or a firewall open, and tells peers of a new address.
  private static let keepAliveSeconds = 25

  let link: String
  let publicKey: String
  /// The key in Base64, as `wg` reads it.
  private let privateKey: Secret

  /// Creates the private key unless it exists. It never leaves this node.
  init(link: String, keyFile: String) throws {
    _ = try WireGuardTool.path()
    if !Files.exists(keyFile) {
      try ProtectedFile.write(Array(Base64.encode(SecureRandom.bytes(32)).utf8), to: keyFile, mode: 0o600)
    }
    self.link = link
    privateKey = Secret(try Files.read(keyFile, limit: WireGuardTool.inputBytesMax))
    publicKey = String(try WireGuardTool.run(["pubkey"], input: privateKey).prefix(44))
  }

  static func isKey(_ text: String) -> Bool { (try? Base64.decode(text))?.count == 32 }

  func create() throws {
    do throws(SystemError) { try NetworkLinks().makeWireGuard(link) } catch {
      guard error.errno == EOPNOTSUPP else { throw error }
      guard SystemProgram.path("wireguard-go") != nil else {
        throw SystemError("start", "wireguard-go, which a kernel without WireGuard needs", errno: ENOENT)
      }
      // It goes on in the background, until its link is removed.
      try SystemProgram.run(["wireguard-go", link], input: .open("/dev/null"))
    }
  }

  /// Setting the same again would end the sessions.
  func listen(on port: UInt16) throws {
    if try !WireGuardTool.run(["show", link, "public-key"]).hasPrefix(publicKey) {
      try WireGuardTool.run(["set", link, "private-key", "/dev/stdin"], input: privateKey)
    }
    if try WireGuardTool.run(["show", link, "listen-port"]) != "\(port)\n" {
      try WireGuardTool.run(["set", link, "listen-port", "\(port)"])
    }
  }

  /// By their public keys.
  func peers() throws -> [String: Peer] {
    var peers: [String: Peer] = [:]
    // The first line is about this node.
    for line in try WireGuardTool.run(["show", link, "dump"]).split(separator: "\n").dropFirst() {
      let fields = line.split(separator: "\t").map(String.init)
      guard fields.count > 5, let shaken = Int(fields[4]), let receivedBytes = UInt64(fields[5]) else { continue }
      peers[fields[0]] = Peer(
        endpoint: try? SocketAddress(parsing: fields[2]), range: fields[3],
        isReached: time(nil) - shaken < Self.sessionSeconds, receivedBytes: receivedBytes)
    }
    return peers
  }

  /// The peer may send only from its range.
  func add(_ key: String, range: String, at endpoint: SocketAddress?) throws {
    let place = endpoint.map { ["endpoint", $0.description] } ?? []
    let rest = ["allowed-ips", range, "persistent-keepalive", "\(Self.keepAliveSeconds)"]
    try WireGuardTool.run(["set", link, "peer", key] + place + rest)
  }

  func remove(_ key: String) throws { try WireGuardTool.run(["set", link, "peer", key, "remove"]) }
}
