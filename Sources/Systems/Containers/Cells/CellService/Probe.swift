import ContainersSchema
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

  /// The time in which a process may still be starting.
  struct Start: Sendable, Equatable {
    var period: Duration
    var interval: Duration
  }

  public var method: Method
  public var interval: Duration
  public var timeout: Duration
  /// The number of checks in a row that must fail before the probe counts as failed.
  public var failuresMax: Int
  /// Set for the timing of Docker's `HEALTHCHECK`, where no check comes sooner than its interval says.
  var start: Start?

  /// Validates a probe.
  ///
  /// - Parameters:
  ///   - spec: Any probe or check, with its defaults.
  ///   - port: The port to check if the spec names none. It is checked by TCP if the spec names no method.
  init(_ spec: V1.Process.Spec.Probes.Readiness, path: String, port: UInt16? = nil) throws(APIError) {
    let methods = spec.only(.http, .tcp, .grpc, .exec).object.names
    guard methods.count == 1 || (methods.isEmpty && port != nil) else {
      throw .invalid(
        path, methods.isEmpty ? "has no kind of check" : "has several kinds of checks",
        accepted: "one of http, \(port == nil ? "tcp, " : "")grpc, exec")
    }
    if port == nil, spec.port != nil, methods == ["tcp"] || methods == ["exec"] {
      throw .invalid("\(path).port", "has no meaning with \(methods[0])", accepted: "a port for http and grpc")
    }
    if spec.has(.exec) {
      method = .exec(spec.exec)
    } else {
      guard let port = (spec.tcp ?? spec.port).map({ UInt16(clamping: $0) }) ?? port else {
        throw .invalid("\(path).port", "is missing", accepted: "the port on which the program listens")
      }
      method =
        spec.http.map { .http(port: port, path: $0) }
        ?? spec.grpc.map { .grpc(port: port, service: $0) } ?? .tcp(port: port)
    }
    if case .http(_, let target) = method, !target.hasPrefix("/") || !target.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F })
    {
      throw .invalid("\(path).http", "is not a path", accepted: "a path such as /healthz, percent-encoded")
    }
    if spec.startInterval != nil, spec.startPeriod == nil {
      throw .invalid("\(path).startInterval", "needs \(path).startPeriod")
    }
    if let period = spec.startPeriod, period < .zero || period > .seconds(86_400) {
      throw .invalid("\(path).startPeriod", "is out of range", accepted: "0s to 24h")
    }
    let startInterval = spec.startInterval ?? .seconds(5)
    for (field, time) in [("interval", spec.interval), ("timeout", spec.timeout), ("startInterval", startInterval)]
    where time < .milliseconds(100) || time > .seconds(3600) {
      throw .invalid("\(path).\(field)", "is out of range", accepted: "100ms to 1h")
    }
    interval = spec.interval
    timeout = spec.timeout
    failuresMax = Int(spec.failures)
    start = spec.startPeriod.map { Start(period: $0, interval: startInterval) }
  }
}
