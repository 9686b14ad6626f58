/// A board's TCP and UDP sockets over IPv4. This base class has no network.
///
/// No call blocks. A negative result is a negated Linux error number.
open class Sockets {
  public enum State: Equatable {
    case idle, connecting, open
    /// The connection has ended, with error 0 if the peer closed it. Data that arrived earlier can still be received.
    case ended(error: Int32)
  }

  public static var tryAgain: Int32 { -11 }
  public static var noDevice: Int32 { -19 }

  public init() {}

  /// Whether the board has a network.
  open var exists: Bool { false }
  /// The board's IPv4 address in dotted decimal form.
  open var address: [UInt8]? { nil }

  /// Opens a TCP or UDP socket, and returns its number.
  open func open(isUDP: Bool) -> Int32 { Self.noDevice }
  open func connect(_ socket: Int32, to host: [UInt8], port: UInt16) -> Int32 { Self.noDevice }
  open func bind(_ socket: Int32, port: UInt16) -> Int32 { Self.noDevice }
  open func listen(_ socket: Int32) -> Int32 { Self.noDevice }
  /// Returns the socket of a connection that waits at a listening socket, or ``tryAgain`` if there is none.
  open func accept(_ socket: Int32) -> Int32 { Self.noDevice }
  open func state(of socket: Int32) -> State { .ended(error: -Self.noDevice) }
  /// Sends as many of the bytes as the socket accepts, and returns their number.
  open func send(_ socket: Int32, _ bytes: [UInt8]) -> Int32 { Self.noDevice }
  /// Returns the number of bytes that have arrived, or the size of the next datagram.
  open func available(_ socket: Int32) -> Int { 0 }
  /// Removes and returns `count` bytes, which must be from 1 to ``available(_:)``. The rest of a datagram is dropped.
  open func take(_ socket: Int32, count: Int) -> [UInt8] { [] }
  open func close(_ socket: Int32) {}

  /// Returns up to `most` bytes, or no bytes if nothing has arrived.
  public final func receive(_ socket: Int32, most: Int) -> [UInt8] {
    let count = min(most, available(socket))
    return count > 0 ? take(socket, count: count) : []
  }

  /// Sends as much of `bytes` as the socket accepts, and removes that part.
  public final func send(_ socket: Int32, from bytes: inout [UInt8]) {
    if !bytes.isEmpty { bytes.removeFirst(Int(max(0, send(socket, bytes)))) }
  }
}
