import AppsSchema
import AutomataSchema
import Control
import DevicesSchema
import JSON
import Model

/// `spec.device` of an automaton or app: the devices that run it.
public enum DeviceTarget: WorkloadSpec, Equatable {
  case name(String)
  case label(LabelSelector)

  /// - Parameter spec: the whole specification.
  public init(_ spec: JSON) throws(APIError) {
    // Apps have the same field.
    let device = V1.Automaton.Spec(spec).device
    switch (device?.name, device?.label) {
    case (let name?, nil):
      guard ResourceName.isValid(name, allowsUnderscores: true) else {
        throw .invalid("spec.device.name", "is \"\(name.prefix(80))\"", accepted: ResourceName.accepted)
      }
      self = .name(name)
    case (nil, let text?):
      guard let selector = try? LabelSelector(text), !selector.terms.isEmpty else {
        throw .invalid(
          "spec.device.label", "is \"\(text.prefix(80))\"",
          accepted: "name=value, name!=value, name or !name; several with commas")
      }
      self = .label(selector)
    default: throw .invalid("spec.device", "needs exactly one member", accepted: "name or label")
    }
  }

  public func matches(_ device: Metadata) -> Bool {
    switch self {
    case .name(let name): device.name == name
    case .label(let selector): selector.matches(device.labels)
    }
  }

  /// Placing work is like running a command on the devices; a label may come to match any of them.
  public static func accesses(of work: Resource) -> [(action: AccessAction, kind: String, name: String)] {
    guard work.isPlaced else { return [] }
    let name = Typed<V1.Automaton>(work)?.spec.device?.name ?? Typed<V1.App>(work)?.spec.device?.name
    return [(.exec, V1.Device.kind, name ?? "*")]
  }

  /// Validates `spec.device`, and refuses fields that have no effect on a device unless they have their default.
  ///
  /// - Parameter nodeOnly: paths such as `quotas.cpu`.
  public static func check(_ spec: JSON, schema: Schema, nodeOnly: [String]) throws(APIError) {
    guard V1.Automaton.Spec(spec).has(.device) else { return }
    _ = try DeviceTarget(spec)
    let (filled, defaults) = (schema.fillingDefaults(spec), schema.fillingDefaults([:]))
    for path in nodeOnly {
      func value(in json: JSON) -> JSON? { path.split(separator: ".").reduce(json) { $0?[String($1)] } }
      if value(in: filled) != value(in: defaults) {
        throw .invalid("spec.\(path)", "has no effect on a device", accepted: "only without spec.device")
      }
    }
  }

  /// What an edit that moves work between the node and devices does; `nil` for other edits.
  public static func move(_ work: Resource, from previous: Resource) -> String? {
    guard work.isPlaced != previous.isPlaced else { return nil }
    return "is removed from \(work.isPlaced ? "the node" : "its devices") with its state, and starts anew on "
      + (work.isPlaced ? "the devices" : "the node")
  }
}

extension Resource {
  /// Whether this automaton or app runs on devices.
  public var isPlaced: Bool {
    Typed<V1.Automaton>(self)?.spec.has(.device) ?? Typed<V1.App>(self)?.spec.has(.device) ?? false
  }

  /// The device that a request names in its query.
  ///
  /// - Throws: if it names one for work that runs on the node.
  public func device(named query: [String]) throws(APIError) -> String? {
    guard query.isEmpty || isPlaced else {
      throw .invalid("device", "is given, but \(kind.lowercased()) \(metadata.name) runs on the node")
    }
    return query.first
  }

  /// For what only work on the node has.
  public func requireOnNode() throws(APIError) {
    guard isPlaced else { return }
    let word = kind.lowercased()
    throw APIError(
      .failedPrecondition,
      "\(word) \(metadata.name) runs on devices: \"aether device placements \(word)/\(metadata.name)\" lists them, and "
        + "\"aether device logs DEVICE\" and \"aether device timeline DEVICE\" show what happens there")
  }
}
