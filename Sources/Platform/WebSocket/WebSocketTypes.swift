/// A complete message.
public enum WebSocketMessage: Sendable, Equatable {
  case text(String)
  case binary([UInt8])

  var byteCount: Int {
    switch self {
    case .text(let text): text.utf8.count
    case .binary(let bytes): bytes.count
    }
  }
}

/// Why a WebSocket was closed (RFC 6455 section 7.4).
public struct WebSocketCloseCode: Sendable, Hashable, RawRepresentable {
  public var rawValue: UInt16
  public init(rawValue: UInt16) { self.rawValue = rawValue }

  public static let normal = WebSocketCloseCode(rawValue: 1000)
  public static let goingAway = WebSocketCloseCode(rawValue: 1001)
  public static let protocolError = WebSocketCloseCode(rawValue: 1002)
  public static let unsupportedData = WebSocketCloseCode(rawValue: 1003)
  /// The peer's close frame had no code. Never sent.
  public static let noStatus = WebSocketCloseCode(rawValue: 1005)
  /// The connection ended without a close frame. Never sent.
  public static let abnormal = WebSocketCloseCode(rawValue: 1006)
  /// Text that is not UTF-8.
  public static let invalidPayload = WebSocketCloseCode(rawValue: 1007)
  public static let policyViolation = WebSocketCloseCode(rawValue: 1008)
  public static let messageTooBig = WebSocketCloseCode(rawValue: 1009)
  public static let internalError = WebSocketCloseCode(rawValue: 1011)

  /// Whether the code is allowed in a close frame (RFC 6455 section 7.4.1).
  var isSendable: Bool {
    switch rawValue {
    case 1000...1003, 1007...1014, 3000...4999: true
    default: false
    }
  }
}

/// Limits and timeouts of one WebSocket.
public struct WebSocketConfiguration: Sendable {
  /// Maximum size of a received message over all its fragments; larger ones close the socket with 1009.
  public var messageBytes = 1 << 20
  /// Maximum number of frames of a received message.
  public var messageFragments = 16_384
  /// After this time without traffic a ping is sent; after twice that time without a response the connection is closed.
  /// Nil: never.
  public var pingInterval: Duration? = .seconds(30)
  /// Timeout for the peer's response to a close frame.
  public var closeTimeout: Duration = .seconds(5)
  /// Size of the queue of received messages (async interface) at which reading from the socket pauses.
  public var queueBytes = 256 * 1024
  /// Subprotocols, preferred first.
  public var protocols: [String] = []
  /// How long a client waits for the server to upgrade; nil: as long as for the connection.
  public var handshakeTimeout: Duration?

  public init() {}
}

/// Errors of a WebSocket.
public enum WebSocketError: Error, Sendable, Equatable {
  case closed(WebSocketCloseCode, reason: String)
  /// The server responded to the handshake with something other than an upgrade. `body` is as much of that response as
  /// arrived, which may give the reason.
  case refused(status: Int, body: [UInt8] = [])
  case invalidHandshake(String)
}

extension WebSocketError: CustomStringConvertible {
  public var description: String {
    switch self {
    case .closed(.abnormal, reason: ""): "the WebSocket ended unexpectedly"
    case .closed(let code, reason: ""): "the WebSocket was closed with code \(code.rawValue)"
    case .closed(let code, let reason): "the WebSocket was closed with code \(code.rawValue): \(reason)"
    case .refused(let status, _): "the WebSocket was refused with HTTP status \(status)"
    case .invalidHandshake(let problem): "the WebSocket handshake failed: \(problem)"
    }
  }
}
