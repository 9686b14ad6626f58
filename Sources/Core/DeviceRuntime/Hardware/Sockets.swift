/// TCP and UDP over IPv4. No call waits, and a negative result is a Linux error number. This base class has no network.
open class Sockets {
  public enum State: Equatable {
    case idle, connecting, open
    /// With 0 if the peer has closed it. What has arrived before can still be received.
    case ended(error: Int32)
  }

  public static var tryAgain: Int32 { -11 }
  public static var noDevice: Int32 { -19 }

  public init() {}

  open var exists: Bool { false }
  /// In dotted form.
  open var address: [UInt8]? { nil }

  open func open(isUDP: Bool) -> Int32 { Self.noDevice }
  open func connect(_ socket: Int32, to host: [UInt8], port: UInt16) -> Int32 { Self.noDevice }
  open func bind(_ socket: Int32, port: UInt16) -> Int32 { Self.noDevice }
  open func listen(_ socket: Int32) -> Int32 { Self.noDevice }
  open func accept(_ socket: Int32) -> Int32 { Self.noDevice }
  open func state(of socket: Int32) -> State { .ended(error: -Self.noDevice) }
  /// - Returns: how many of the bytes it has taken.
  open func send(_ socket: Int32, _ bytes: [UInt8]) -> Int32 { Self.noDevice }
  /// The bytes that have arrived, or those of the next datagram.
  open func available(_ socket: Int32) -> Int { 0 }
  /// Takes 1 to ``available(_:)`` bytes. The rest of a datagram is dropped.
  open func take(_ socket: Int32, count: Int) -> [UInt8] { [] }
  open func close(_ socket: Int32) {}

  /// Empty if nothing has arrived.
  public final func receive(_ socket: Int32, most: Int) -> [UInt8] {
    let count = min(most, available(socket))
    return count > 0 ? take(socket, count: count) : []
  }

  /// Sends the start of `bytes`, and removes it.
  public final func send(_ socket: Int32, from bytes: inout [UInt8]) {
    if !bytes.isEmpty { bytes.removeFirst(Int(max(0, send(socket, bytes)))) }
  }
}
