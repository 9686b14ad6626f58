import JSON
import Model

/// A kind of resource that a system defines. The control loop reconciles the kinds that have a driver; a system watches
/// its other kinds itself.
public struct ControlledKind: Sendable {
  public var definition: KindDefinition
  /// Status fields that are counters or change continuously: they may be stored with a short delay.
  public var counters: Set<String>
  /// Whether the kind's driver lists the data on the disk (``DataObservation``). Data that it does not list is then
  /// missing.
  public var listsData: Bool
  /// Creates the core that decides about one resource; `nil` for a kind that no driver handles.
  public var makeCore: (@Sendable (Resource) -> any WorkloadCore)?

  public init(
    _ definition: KindDefinition, counters: Set<String> = [], listsData: Bool = false,
    makeCore: (@Sendable (Resource) -> any WorkloadCore)? = nil
  ) {
    self.definition = definition
    self.counters = counters
    self.listsData = listsData
    self.makeCore = makeCore
  }
}

extension KindDefinition {
  /// The finalizer that keeps a resource until nothing of it is left on the node.
  public static let nodeFinalizer = "aether/node"

  /// Whether the resource has data on its node that no file can declare again. An approver has its keys and its log.
  public func keepsData(_ resource: Resource) -> Bool {
    if case .node(let needs) = site { needs(resource).keepsData } else { approves }
  }

  /// Whether deleting the resource leaves something for the trash.
  public func hasData(_ resource: Resource) -> Bool { keepsData(resource) || hasOwnFiles?(resource) == true }

  /// Returns the definition of a kind whose schema is part of the program. Its resources get ``nodeFinalizer``.
  public static func embedded(
    _ kind: String, plural: String, singular: String, shortNames: [String], summary: String, schema: SpecSchema,
    columns: [PrinterColumn], parentKind: String? = nil,
    validate: @escaping @Sendable (_ resource: Resource, _ previous: Resource?) throws(APIError) -> Void,
    peers: PeerRule? = nil,
    rights: @escaping @Sendable (_ resource: Resource) -> [NodeRight.Request] = { _ in [] },
    consequence: @escaping @Sendable (_ resource: Resource, _ previous: Resource) -> String? = { _, _ in nil }
  ) -> KindDefinition {
    var definition = KindDefinition(
      kind: kind, plural: plural, singular: singular, shortNames: shortNames, summary: summary, schema: schema,
      columns: columns, parentKind: parentKind, finalizers: [KindDefinition.nodeFinalizer], validate: validate,
      peers: peers)
    definition.rights = rights
    definition.consequence = consequence
    return definition
  }
}
