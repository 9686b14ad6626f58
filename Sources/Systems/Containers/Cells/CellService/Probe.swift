import JSON
import Model

/// A repeated check of health, of a process or of a service.
public struct Probe: Sendable, Equatable {
  public enum Method: Sendable, Equatable {
    case tcp(port: UInt16)
    case http(port: UInt16, path: String)
    case grpc(port: UInt16, service: String)
    case exec([String])
  }

  public var method: Method
  public var interval: Duration
  public var timeout: Duration
  /// So many checks in a row must fail until it counts.
  public var failuresMax: Int

  /// - Parameters:
  ///   - json: valid according to its schema, with its defaults.
  ///   - port: what is checked if it names no port; by TCP if it names no method.
  init(_ json: JSON, path: String, port: UInt16? = nil) throws(APIError) {
    let methods = ["http", "tcp", "grpc", "exec"].filter { json[$0] != nil }
    guard methods.count == 1 || (methods.isEmpty && port != nil) else {
      throw .invalid(
        path, methods.isEmpty ? "has no kind of check" : "has several kinds of checks",
        accepted: "one of http, \(port == nil ? "tcp, " : "")grpc, exec")
    }
    if port == nil, json["port"] != nil, methods == ["tcp"] || methods == ["exec"] {
      throw .invalid("\(path).port", "has no meaning with \(methods[0])", accepted: "a port for http and grpc")
    }
    if let command = json["exec"]?.arrayValue {
      method = .exec(command.compactMap(\.stringValue))
    } else {
      guard let port = (json["tcp"] ?? json["port"])?.integerValue.map({ UInt16(clamping: $0) }) ?? port else {
        throw .invalid("\(path).port", "is missing", accepted: "the port on which the program listens")
      }
      method =
        json["http"]?.stringValue.map { .http(port: port, path: $0) }
        ?? json["grpc"]?.stringValue.map { .grpc(port: port, service: $0) } ?? .tcp(port: port)
    }
    if case .http(_, let target) = method, !target.hasPrefix("/") || !target.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
    {
      throw .invalid("\(path).http", "is not a path", accepted: "a path such as /healthz, percent-encoded")
    }
    func time(_ field: String) throws(APIError) -> Duration {
      guard let milliseconds = json.quantity(field, .duration), (100...3_600_000).contains(milliseconds) else {
        throw .invalid("\(path).\(field)", "is out of range", accepted: "100ms to 1h")
      }
      return .milliseconds(milliseconds)
    }
    interval = try time("interval")
    timeout = try time("timeout")
    failuresMax = Int(json["failures"]?.integerValue ?? 1)
  }
}
