import JSON
import Model
import Net
import Node

/// A service that a cell announces: an item of `spec.services`.
public struct ServiceSpec: Sendable, Equatable {
  public enum Probe: Sendable, Equatable {
    case tcp
    case http(path: String)
    case grpc(service: String)
    case exec([String])
  }

  public var announced: AnnouncedService
  /// `nil`: it is healthy while its cell runs.
  public var probe: Probe?
  public var probePort: UInt16
  public var interval: Duration
  public var timeout: Duration
  /// So many checks in a row must fail until a healthy service is unhealthy.
  public var failuresMax: Int

  /// - Parameter json: valid according to the schema, with its defaults.
  static func list(_ json: JSON?, path: String) throws(APIError) -> [ServiceSpec] {
    var all: [ServiceSpec] = []
    for (index, item) in (json?.arrayValue ?? []).enumerated() {
      let service = try ServiceSpec(item, path: "\(path)[\(index)]")
      if let first = all.firstIndex(where: { $0.announced.name == service.announced.name }) {
        throw .invalid("\(path)[\(index)].name", "is also the name of \(path)[\(first)]")
      }
      all.append(service)
    }
    return all
  }

  private init(_ json: JSON, path: String) throws(APIError) {
    let name = json["name"]?.stringValue ?? ""
    guard ResourceName.isValid(name), !name.contains("/"), name == name.lowercased() else {
      throw .invalid("\(path).name", "is \"\(name)\"", accepted: "a-z, 0-9 and -, not starting or ending with -")
    }
    announced = AnnouncedService(
      name: name, port: UInt16(clamping: json["port"]?.integerValue ?? 0),
      transport: json["protocol"] == "udp" ? .udp : .tcp)
    let check = json["check"] ?? [:]
    let probes: [Probe] = [
      check["http"]?.stringValue.map { .http(path: $0) }, check["grpc"]?.stringValue.map { .grpc(service: $0) },
      check["exec"]?.arrayValue.map { .exec($0.compactMap(\.stringValue)) },
    ].compactMap { $0 }
    guard probes.count <= 1 else {
      throw .invalid("\(path).check", "has several kinds of checks", accepted: "one of http, grpc, exec")
    }
    probe = probes.first ?? (announced.transport == .tcp || check["port"] != nil ? .tcp : nil)
    if case .http(let target) = probe, !target.hasPrefix("/") || !target.utf8.allSatisfy({ $0 > 0x20 && $0 < 0x7F }) {
      throw .invalid("\(path).check.http", "is not a path", accepted: "a path such as /healthz, percent-encoded")
    }
    probePort = check["port"]?.integerValue.map { UInt16(clamping: $0) } ?? announced.port
    func time(_ field: String) throws(APIError) -> Duration {
      guard let milliseconds = check.quantity(field, .duration), (100...3_600_000).contains(milliseconds) else {
        throw .invalid("\(path).check.\(field)", "is out of range", accepted: "100ms to 1h")
      }
      return .milliseconds(milliseconds)
    }
    interval = try time("interval")
    timeout = try time("timeout")
    failuresMax = Int(check["failures"]?.integerValue ?? 1)
  }
}
