import Consensus
import Crypto
import Glibc
import Net

/// One authenticated connection, cut into frames.
final class Link: ConnectionHandler, @unchecked Sendable {
  // Sendable: confined to the loop of its mesh.

  /// For ALPN. Both have the same messages, but a peer with only the second takes a ``Rest`` for a failure.
  static let protocols = ["aether-swarm/2", "aether-swarm/1"]
  /// With more waiting, messages are dropped; the peer asks again for what it lacks.
  private static let outputBytesMax = (replica: 24 << 20, client: 1 << 20)
  private static let clientFrameBytesMax = WireLimits.payloadBytes + 1024
  /// With more waiting for their signatures to be checked, it is not read.
  private static let unverifiedMax = (messages: 64, bytes: 1 << 20)

  private let mesh: Mesh
  /// Whom it was meant to reach; `nil`: the peer has connected.
  let dialled: ID?
  let connection: Connection
  private(set) var key = Key.zero
  /// `nil` until the handshake has shown a known key.
  private(set) var identity: Mesh.Identity?
  private(set) var allowsRest = false
  let openedAt = MonotonicInstant.now
  private(set) var heardAt: MonotonicInstant?
  /// The part of a frame that has arrived.
  private var input: [UInt8] = []
  /// Messages whose clients' signatures will be checked next.
  var unverified: (messages: [Message], bytes: Int) = ([], 0) { didSet { regulate() } }
  var isVerifying = false
  private var isThrottled = false { didSet { regulate() } }

  init(_ connection: Connection, of mesh: Mesh, dialled: ID?) {
    (self.connection, self.mesh, self.dialled) = (connection, mesh, dialled)
  }

  /// - Returns: whether there was room for it.
  func send(_ frame: [UInt8]) -> Bool {
    let limit = identity?.replica == nil ? Self.outputBytesMax.client : Self.outputBytesMax.replica
    guard connection.pendingOutputBytes < limit else { return false }
    connection.write(frame)
    return true
  }

  func throttle(for duration: Duration) {
    guard !isThrottled else { return }
    isThrottled = true
    connection.loop.schedule(after: duration) { [self] in isThrottled = false }
  }

  private func regulate() {
    let isFull =
      unverified.messages.count >= Self.unverifiedMax.messages || unverified.bytes >= Self.unverifiedMax.bytes
    if isFull || isThrottled { connection.pauseReading() } else { connection.resumeReading() }
  }

  func connected(_ connection: Connection) {
    guard let der = connection.peerCertificate?.der,
      let key = (try? Certificate(der: der)).flatMap({ Key($0.publicKey) }),
      let identity = mesh.identify(key), dialled == nil || dialled == identity.replica
    else { return connection.abort() }
    (self.key, self.identity) = (key, identity)
    allowsRest = connection.negotiatedALPN == Self.protocols[0]
    // Clients and resting replicas are silent, so the kernel has to find out whether the other end is gone (tcp(7)).
    let (tcp, seconds) = (Int32(IPPROTO_TCP), Int32(clamping: mesh.silenceMax.components.seconds + 1))
    let (idle, interval) = identity.replica == nil ? (10 * seconds, seconds) : (max(1, seconds / 2), 1)
    let options = [
      (SOL_SOCKET, SO_KEEPALIVE, 1), (tcp, TCP_KEEPIDLE, idle), (tcp, TCP_KEEPINTVL, interval),
      (tcp, TCP_USER_TIMEOUT, 1000 * seconds),
    ]
    for (level, name, value) in options { setsockopt(connection.descriptor, level, name, [value], 4) }
    mesh.add(self, identity)
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    guard let identity else { return }
    heardAt = connection.loop.now
    var rest = bytes.assumingMemoryBound(to: UInt8.self)[...]
    // Never beyond the end of the frame, so that it is copied only once.
    func fill(to count: Int) -> Bool {
      let part = rest.prefix(max(0, count - input.count))
      input.reserveCapacity(count)
      input.append(contentsOf: UnsafeBufferPointer(rebasing: part))
      rest = rest.dropFirst(part.count)
      return input.count >= count
    }
    while !rest.isEmpty, connection.isOpen, fill(to: 4) {
      let length = Int(input.withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(as: UInt32.self)) })
      guard length <= (identity.replica == nil ? Self.clientFrameBytesMax : WireLimits.frameBytes) else {
        return mesh.penalize(identity.sender)
      }
      guard fill(to: 4 + length) else { return }
      guard let message = Message(bytes: exchange(&input, with: []), in: mesh.cluster) else {
        return mesh.penalize(identity.sender)
      }
      mesh.deliver?(message, self)
    }
  }

  /// Nothing is owed to a peer that has left.
  func inputEnded(on connection: Connection) { connection.abort(.closed) }

  func closed(_ reason: CloseReason, on connection: Connection) { mesh.remove(self) }
}
