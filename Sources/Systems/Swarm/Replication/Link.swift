import Consensus
import Crypto
import Glibc
import Net

/// One authenticated connection, cut into frames.
final class Link: ConnectionHandler, @unchecked Sendable {
  // Sendable: confined to the loop of its mesh.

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
  let openedAt = MonotonicInstant.now
  private(set) var heardAt: MonotonicInstant?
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
    // Clients are silent for good reasons, so the kernel has to find out whether the other end is gone (tcp(7)).
    let (tcp, seconds) = (Int32(IPPROTO_TCP), Int32(clamping: mesh.silenceMax.components.seconds + 1))
    let options = [
      (SOL_SOCKET, SO_KEEPALIVE, 1), (tcp, TCP_KEEPIDLE, 10 * seconds), (tcp, TCP_KEEPINTVL, seconds),
      (tcp, TCP_USER_TIMEOUT, 1000 * seconds),
    ]
    for (level, name, value) in options { setsockopt(connection.descriptor, level, name, [value], 4) }
    mesh.add(self, identity)
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    guard let identity else { return }
    heardAt = connection.loop.now
    input.append(contentsOf: bytes.assumingMemoryBound(to: UInt8.self))
    var start = 0
    defer { if start == input.count { input = [] } else { input.removeFirst(start) } }
    while input.count - start >= 4, connection.isOpen {
      let length = Int(
        input[start..<start + 4].withUnsafeBytes { UInt32(littleEndian: $0.loadUnaligned(as: UInt32.self)) })
      guard length <= (identity.replica == nil ? Self.clientFrameBytesMax : WireLimits.frameBytes) else {
        return mesh.penalize(identity.sender)
      }
      guard input.count - start >= 4 + length else { return input.reserveCapacity(start + 4 + length) }
      let frame = input.count == 4 + length ? input : Array(input[start..<start + 4 + length])
      guard let message = Message(bytes: frame, in: mesh.cluster) else { return mesh.penalize(identity.sender) }
      start += 4 + length
      mesh.deliver?(message, self)
    }
  }

  /// Nothing is owed to a peer that has left.
  func inputEnded(on connection: Connection) { connection.abort(.closed) }

  func closed(_ reason: CloseReason, on connection: Connection) { mesh.remove(self) }
}
