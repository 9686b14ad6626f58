import JSON
import Model
import Net
import Node

/// A service that a cell announces: an item of `spec.services`.
public struct ServiceSpec: Sendable, Equatable {
  public var announced: AnnouncedService
  /// `nil`: it is healthy while its cell runs.
  public var probe: Probe?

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
    let probe = try Probe(check, path: "\(path).check", port: announced.port)
    let isImplied = probe.method == .tcp(port: announced.port) && check["port"] == nil
    self.probe = announced.transport == .udp && isImplied ? nil : probe
  }
}
