import Bytes
import Crypto
import Glibc
import Linux
import Net
import Node
import System

/// A WireGuard interface, configured with wg(8). It is provided by the kernel or else by wireguard-go. All calls block.
struct WireGuard {
  struct Peer {
    var endpoint: SocketAddress?
    var range: String
    /// Whether the last handshake is recent enough for the session to be valid.
    var isReached: Bool
    /// The bytes of all authenticated packets from the peer, including those that a firewall drops afterwards.
    var receivedBytes: UInt64
  }

  /// The lifetime of a session. WireGuard repeats the handshake every two minutes, and drops a session after three.
  private static let sessionSeconds = 180
  /// The interval of keepalive packets, which keep NAT and firewall mappings open and tell peers of a new address.
  private static let keepAliveSeconds = 25

  let link: String
  let publicKey: String
  /// The key in Base64, as `wg` reads it.
  private let privateKey: Secret

  /// Loads the private key, and creates it first if there is none. The key never leaves this node.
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

  /// Creates the network interface.
  func create() throws {
    do throws(SystemError) { try NetworkLinks().makeWireGuard(link) } catch {
      guard error.errno == EOPNOTSUPP else { throw error }
      guard SystemProgram.path("wireguard-go") != nil else {
        throw SystemError("start", "wireguard-go, which a kernel without WireGuard needs", errno: ENOENT)
      }
      // The program keeps running in the background until its interface is removed.
      try SystemProgram.run(["wireguard-go", link], input: .open("/dev/null"))
      // It sets an MTU of its own while it starts, which would replace ours. Its first answer comes after that.
      try WireGuardTool.run(["show", link, "listen-port"])
    }
  }

  /// Sets the private key and the port if they differ. Setting the same values again would end the sessions.
  func listen(on port: UInt16) throws {
    if try !WireGuardTool.run(["show", link, "public-key"]).hasPrefix(publicKey) {
      try WireGuardTool.run(["set", link, "private-key", "/dev/stdin"], input: privateKey)
    }
    if try WireGuardTool.run(["show", link, "listen-port"]) != "\(port)\n" {
      try WireGuardTool.run(["set", link, "listen-port", "\(port)"])
    }
  }

  /// Returns the configured peers, by their public keys.
  func peers() throws -> [String: Peer] {
    var peers: [String: Peer] = [:]
    // The first line is about this node.
    for line in try WireGuardTool.run(["show", link, "dump"]).split(separator: "\n").dropFirst() {
      let fields = line.split(separator: "\t").map(String.init)
      guard fields.count > 5, let lastHandshake = Int(fields[4]), let receivedBytes = UInt64(fields[5]) else {
        continue
      }
      peers[fields[0]] = Peer(
        endpoint: try? SocketAddress(parsing: fields[2]), range: fields[3],
        isReached: time(nil) - lastHandshake < Self.sessionSeconds, receivedBytes: receivedBytes)
    }
    return peers
  }

  /// Adds or updates a peer, which may send only from addresses in its range.
  func add(_ key: String, range: String, at endpoint: SocketAddress?) throws {
    let endpointArguments = endpoint.map { ["endpoint", $0.description] } ?? []
    let otherArguments = ["allowed-ips", range, "persistent-keepalive", "\(Self.keepAliveSeconds)"]
    try WireGuardTool.run(["set", link, "peer", key] + endpointArguments + otherArguments)
  }

  func remove(_ key: String) throws { try WireGuardTool.run(["set", link, "peer", key, "remove"]) }
}
