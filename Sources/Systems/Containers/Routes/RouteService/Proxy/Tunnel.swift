import Net

/// Copies bytes between a client and a target after an upgrade, or for the proxy of another node.
/// The handler of both connections; confined to their loop.
final class Tunnel: ConnectionHandler {
  private let target: Connection
  private var client: Connection?
  private var first: [UInt8]
  private let idleTimeout: Duration?
  /// Route and cell count the tunnel as a request in progress until both connections have let go of it.
  private let held: (Exchange?, Targets.Client?)

  /// - Parameter first: what the target has sent already.
  init(to target: Connection, first: [UInt8], idleTimeout: Duration?, holding held: (Exchange?, Targets.Client?)) {
    self.target = target
    self.first = first
    self.idleTimeout = idleTimeout
    self.held = held
  }

  var isConnected: Bool { client != nil }

  private func other(than connection: Connection) -> Connection? { connection === target ? client : target }

  func connected(_ connection: Connection) {
    client = connection
    connection.idleTimeout = idleTimeout
    target.idleTimeout = nil
    connection.write(exchange(&first, with: []))
  }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) {
    if other(than: connection)?.write(bytes) == false { connection.pauseReading() }
  }

  func writabilityChanged(_ isWritable: Bool, on connection: Connection) {
    if isWritable { other(than: connection)?.resumeReading() }
  }

  /// WebSockets and HTTP have their own ways to close; after that, nobody has more to say.
  func inputEnded(on connection: Connection) {
    connection.close()
    other(than: connection)?.close()
  }

  func closed(_ reason: CloseReason, on connection: Connection) {
    guard let other = other(than: connection) else { return }
    guard held.0 == nil, connection === target, case .failed = reason else { return other.close() }
    // A response that ends with its connection must not look complete. One that is complete gets a moment to leave.
    other.loop.schedule(after: .milliseconds(200)) { other.abort() }
  }
}
