import CMosquitto

/// An error of libmosquitto.
public enum MosquittoError: Error, Codable, Equatable, Sendable, CustomStringConvertible {
  /// There is currently no connection.
  case notConnected
  /// An argument is not valid in MQTT, such as a topic name with a wildcard.
  case invalid
  case outOfMemory
  /// A certificate file that cannot be read, or conflicting options.
  case configuration(String)
  case other(code: Int32, String)

  public var description: String {
    switch self {
    case .notConnected: "not connected to a broker"
    case .invalid: "not a valid argument"
    case .outOfMemory: "out of memory"
    case .configuration(let text): text
    case .other(_, let text): text
    }
  }

  static func text(_ code: Int32) -> String { mosquitto_strerror(code).map { String(cString: $0) } ?? "\(code)" }

  static func check(_ code: Int32) throws(MosquittoError) {
    switch code {
    case MOSQ_ERR_SUCCESS.code: return
    case MOSQ_ERR_NO_CONN.code, MOSQ_ERR_CONN_LOST.code: throw .notConnected
    case MOSQ_ERR_INVAL.code, MOSQ_ERR_MALFORMED_UTF8.code, MOSQ_ERR_PAYLOAD_SIZE.code: throw .invalid
    case MOSQ_ERR_NOMEM.code: throw .outOfMemory
    default: throw .other(code: code, text(code))
    }
  }
}

extension mosq_err_t {
  /// The return code of libmosquitto's functions.
  var code: Int32 { Int32(truncatingIfNeeded: rawValue) }
}
