import CommonSchema
import JSON
import Model

/// The node on which the data of a resource was created. The status records it, so that missing data is not silently
/// replaced by empty data.
public struct DataLocation: Sendable, Equatable {
  public static let statusField = V1.ResourceStatus.Field.dataOn.rawValue
  public static let missingReason = "DataMissing"
  /// The node name that stands for a daemon outside a cluster.
  private static let standalone = "local"

  private let node: String

  /// Creates the location at which the resource is placed now.
  public init(placing metadata: Metadata) { node = metadata.node ?? Self.standalone }

  /// Reads the location from the status of a resource. Returns `nil` if no data has been created yet.
  init?(reportedBy resource: Resource) {
    if let node = resource.commonStatus.dataOn {
      self.node = node
      return
    }
    // Version 0.1.0 did not write the field.
    guard resource.metadata.node == nil, resource.observedGeneration == resource.metadata.generation,
      ["Ready", "Running", "Stopped", "Paused", "Hibernated", "Completed"].contains(resource.phase)
    else { return nil }
    node = Self.standalone
  }

  /// Returns whether the status of a resource says that it has data on the node where it is placed.
  public static func isHere(_ resource: Resource) -> Bool {
    DataLocation(reportedBy: resource)?.isSameHost(as: DataLocation(placing: resource.metadata)) == true
  }

  public var json: JSON { .string(node) }

  /// Returns whether two locations can be the same host. A standalone daemon may have become a control plane, or the
  /// reverse.
  fileprivate func isSameHost(as other: DataLocation) -> Bool {
    self == other || [node, other.node].contains(Self.standalone)
  }
}

extension Entry {
  /// Updates ``dataLocation`` from what the node reports, and checks that the data is still there.
  ///
  /// - Returns: A plan that only reports the failure if the data should be here and is missing, and otherwise `nil`.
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
    // A location on another host is dropped: after the loss of a node, a placement may allow starting without data.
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
