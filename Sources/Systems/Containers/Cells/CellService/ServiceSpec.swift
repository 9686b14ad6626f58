import ContainersSchema
import JSON
import Model
import Net
import Node

/// A service that a cell announces: an item of `spec.services`.
public struct ServiceSpec: Sendable, Equatable {
  public var announced: AnnouncedService
  /// `nil`: it is healthy while its cell runs.
  public var probe: Probe?

  /// - Parameter services: with their defaults.
  static func list(_ services: [V1.Cell.Spec.Service], path: String) throws(APIError) -> [ServiceSpec] {
    var all: [ServiceSpec] = []
    for (index, item) in services.enumerated() {
      let service = try ServiceSpec(item, path: "\(path)[\(index)]")
      if let first = all.firstIndex(where: { $0.announced.name == service.announced.name }) {
        throw .invalid("\(path)[\(index)].name", "is also the name of \(path)[\(first)]")
      }
      all.append(service)
    }
    return all
  }

  private init(_ spec: V1.Cell.Spec.Service, path: String) throws(APIError) {
    let name = spec.name
    guard ResourceName.isValid(name), !name.contains("/"), name == name.lowercased() else {
      throw .invalid("\(path).name", "is \"\(name)\"", accepted: "a-z, 0-9 and -, not starting or ending with -")
    }
    announced = AnnouncedService(
      name: name, port: UInt16(clamping: spec.port), transport: spec.protocol == .udp ? .udp : .tcp)
    let probe = try Probe(.init(spec.check.json), path: "\(path).check", port: announced.port)
    let isImplied = probe.method == .tcp(port: announced.port) && spec.check.port == nil
    self.probe = announced.transport == .udp && isImplied ? nil : probe
  }
}
