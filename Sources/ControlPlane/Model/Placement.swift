import JSON

/// On which nodes of a cluster a resource may run: `metadata.placement`. It is the same for every kind, and changing it
/// restarts nothing that may stay where it is.
public struct Placement: Sendable, Equatable {
  public enum OnNodeLoss: String, Sendable { case move, wait }

  public static let moveAfterDefault = Duration.seconds(60)

  /// The only node that is accepted.
  public var node: String?
  /// The labels that the node must have.
  public var selector = LabelSelector()
  /// The taints that are accepted: `KEY`, `KEY=VALUE` or `*`.
  public var tolerations: [String] = []
  /// Resources of an owner with the same group are kept apart; replicas are one without it.
  public var spreadGroup: String?
  /// The label of nodes over whose values a group is spread, before it is spread over nodes.
  public var spreadBy: String?
  /// `nil`: what keeps data on its node waits, and the rest moves.
  public var onNodeLoss: OnNodeLoss?
  /// How long its node must have been away.
  public var moveAfter = Placement.moveAfterDefault

  public init() {}

  public init(_ json: JSON) throws(APIError) {
    var reader = try FieldReader(json, path: "metadata.placement")
    func label(_ name: String) throws(APIError) -> String? {
      guard let text = try reader.optionalString(name) else { return nil }
      guard Labels.isValid(text, min: 1) else {
        throw .invalid(
          reader.path(name), "is \"\(text.prefix(80))\"",
          accepted: "1 to \(Labels.lengthMax) of A-Z, a-z, 0-9, -, _, ., /")
      }
      return text
    }
    (node, spreadGroup, spreadBy) = (try label("node"), try label("spreadGroup"), try label("spreadBy"))
    if let text = try reader.optionalString("selector") {
      do { selector = try LabelSelector(text) } catch {
        throw .invalid(reader.path("selector"), "is \"\(text.prefix(80))\"", accepted: error.accepted)
      }
    }
    tolerations = try reader.stringArray("tolerations")
    for (index, text) in tolerations.enumerated() where text != "*" {
      let parts = text.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
      guard parts.allSatisfy({ Labels.isValid(String($0), min: 1) }) else {
        throw .invalid(
          reader.path("tolerations[\(index)]"), "is \"\(text.prefix(80))\"", accepted: "KEY, KEY=VALUE, *")
      }
    }
    if let text = try reader.optionalString("onNodeLoss") {
      onNodeLoss = OnNodeLoss(rawValue: text)
      guard onNodeLoss != nil else {
        throw .invalid(reader.path("onNodeLoss"), "is \"\(text.prefix(80))\"", accepted: "move, wait")
      }
    }
    if let text = try reader.optionalString("moveAfter") {
      guard let milliseconds = Quantity.parse(text, .duration), (1000...2_592_000_000).contains(milliseconds) else {
        throw .invalid(reader.path("moveAfter"), "is \"\(text.prefix(80))\"", accepted: "1s to 30d")
      }
      moveAfter = .milliseconds(milliseconds)
    }
    try reader.refuseUnknown()
  }

  public func tolerates(_ key: String, value: String?) -> Bool {
    tolerations.contains { $0 == "*" || $0 == key || $0 == "\(key)=\(value ?? "")" }
  }
}

extension Metadata {
  /// The label with the node that a resource is placed on. Only the scheduler sets it.
  public static let nodeLabel = "aether/node"
  static let placementAnnotation = "aether/placement"

  /// `nil`: on a single machine, for kinds of the control plane, and before the resource is placed.
  public var node: String? {
    get { labels[Self.nodeLabel] }
    set { labels[Self.nodeLabel] = newValue }
  }

  /// Of a replica: the scheduler wants another one in its place, on another node.
  public var isLeaving: Bool {
    get { node != nil && annotations["aether/leaving"] == node }
    set { annotations["aether/leaving"] = newValue ? node : nil }
  }

  /// Of a replica that was made for one node, as with `everyNode`.
  public var onlyNode: String? {
    get { annotations["aether/only-node"] }
    set { annotations["aether/only-node"] = newValue }
  }

  /// Of a replica: the node of the one that it succeeds.
  public var homeNode: String? {
    get { annotations["aether/home-node"] }
    set { annotations["aether/home-node"] = newValue }
  }

  /// As it was declared. Stored among the annotations.
  public var declaredPlacement: JSON? {
    get { annotations[Self.placementAnnotation].map { text in (try? JSON.parse(text)) ?? .string(text) } }
    set { annotations[Self.placementAnnotation] = newValue?.text() }
  }

  public func placement() throws(APIError) -> Placement? { try declaredPlacement.map(Placement.init) }
}

/// Where the resources of a kind take effect in a cluster.
public enum Site: Sendable {
  /// On the control plane that leads.
  case controlPlane
  /// On every node that has work which refers to them.
  case withUsers
  /// On one node each.
  case node(@Sendable (Resource) -> NodeNeeds)

  public var isNode: Bool { if case .node = self { true } else { false } }
}

/// What a resource needs of its node, besides its ``KindDefinition/amounts``.
public struct NodeNeeds: Sendable, Equatable {
  /// The feature of nodes that can run virtual machines.
  public static let machines = "aether/machines"

  /// What must be on the same node, besides the resource that it is inside. Networks may span nodes.
  public var ties: [ResourceKey] = []
  /// It has a fixed address, so its networks cannot.
  public var hasFixedAddress = false
  /// Ports of the node, such as `tcp/8080`.
  public var ports: [String] = []
  /// Labels that the node must have with the value `true`.
  public var features: [String] = []
  /// It has data on its node, which a move must take along.
  public var keepsData = false
  /// It writes to a directory of its node, which no move takes along.
  public var writesToHost = false
  /// Nothing of it runs, so that it can follow what uses it.
  public var isPassive = false
  /// It needs the control plane that leads, to which devices connect.
  public var needsLeader = false

  public init() {}

  public mutating func tie(_ resource: Resource, to kind: String, _ name: String?) {
    if let name { ties.append(ResourceKey(owner: resource.metadata.owner, kind: kind, name: name)) }
  }
}

extension KindDefinition {
  public func at(_ site: Site) -> KindDefinition {
    var definition = self
    definition.site = site
    return definition
  }
}
