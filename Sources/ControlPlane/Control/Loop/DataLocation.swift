import CommonSchema
import JSON
import Model

/// The node on which the data of a resource has been created. Its status remembers that, so that missing data is not
/// replaced by empty data.
public struct DataLocation: Sendable, Equatable {
  public static let statusField = V1.ResourceStatus.Field.dataOn.rawValue
  public static let missingReason = "DataMissing"
  /// Stands for a daemon that is in no cluster.
  private static let single = "local"

  private let node: String

  /// Where the resource is placed now.
  public init(placing metadata: Metadata) { node = metadata.node ?? Self.single }

  /// `nil`: no data has been created yet.
  init?(reportedBy resource: Resource) {
    if let node = resource.commonStatus.dataOn {
      self.node = node
      return
    }
    // Version 0.1.0 did not write the field.
    guard resource.metadata.node == nil, resource.observedGeneration == resource.metadata.generation,
      ["Ready", "Running", "Stopped", "Paused", "Hibernated", "Completed"].contains(resource.phase)
    else { return nil }
    node = Self.single
  }

  /// Whether its status says that it has data on the node where it is placed.
  public static func isHere(_ resource: Resource) -> Bool {
    DataLocation(reportedBy: resource)?.isSameHost(as: DataLocation(placing: resource.metadata)) == true
  }

  public var json: JSON { .string(node) }

  /// A daemon may have become a control plane, or a single daemon again.
  fileprivate func isSameHost(as other: DataLocation) -> Bool {
    self == other || [node, other.node].contains(Self.single)
  }
}

extension Entry {
  /// Notes data that the node has.
  ///
  /// - Returns: a plan that does nothing if the data should be here and is not; otherwise `nil`.
  mutating func planForMissingData(_ view: WorkloadView, _ kind: ControlledKind) -> Plan? {
    let resource = view.resource
    guard kind.listsData, kind.definition.keepsData(resource), !resource.isDeleting else {
      dataLocation = nil
      return nil
    }
    let here = DataLocation(placing: resource.metadata)
    if (observation as? any DataObservation)?.hasData == true, inFlight?.isRemoval != true {
      dataLocation = here
      return nil
    }
    // It has been placed here without its data, which its placement allows after the loss of a node.
    dataLocation = dataLocation?.isSameHost(as: here) == true ? here : nil
    guard dataLocation != nil else { return nil }
    let reason = DataLocation.missingReason
    let message =
      "its data is missing or unreadable; put it back into the daemon's state and restart the daemon, or delete the "
      + "\(kind.definition.singular) and create it again to start empty"
    var conditions = V1.ResourceStatus(writing ?? storedStatus).conditions
    conditions.set("Ready", false, reason: reason, message: message, at: view.now)
    var plan = Plan()
    plan.status =
      V1.ResourceStatus(
        phase: "Failed", observedGeneration: resource.metadata.generation, reason: reason, message: message,
        conditions: conditions
      ).object
    return plan
  }
}
