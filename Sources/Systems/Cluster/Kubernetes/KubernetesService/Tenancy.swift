import JSON
import Model

/// This installation in its namespace: how its objects are labelled, and who owns them.
struct Tenancy: Sendable {
  static let installationLabel = "aether/installation"
  /// Says which loop keeps an object; none touches those of another.
  static let partLabel = "aether/part"
  /// A digest, since the name of an owner may be any text.
  static let ownerLabel = "aether/owner"
  /// Of the ConfigMap that owns all objects but claims, and of the Lease.
  static let name = "aether"

  var settings: KubernetesSettings
  var namespace: String
  /// The uid of the resource of the kind Node.
  var installation: String
  /// The uid of the ConfigMap.
  var anchor: String
  /// Of Kubernetes: 34 for 1.34.
  var minorVersion = 34

  func selector(part: String) -> String { "\(Self.installationLabel)=\(installation),\(Self.partLabel)=\(part)" }

  /// `metadata` of an object.
  ///
  /// - Parameters:
  ///   - resource: what it is made from.
  ///   - isOwned: the garbage collector deletes it with the ConfigMap. Not for data.
  func metadata(
    _ name: String, part: String, of resource: ResourceKey?, labels: [String: String] = [:],
    annotations: [String: String] = [:], isOwned: Bool = true
  ) -> JSON {
    var (labels, annotations) = (labels, annotations)
    labels["app.kubernetes.io/managed-by"] = "aether"
    (labels[Self.installationLabel], labels[Self.partLabel]) = (installation, part)
    labels[Self.ownerLabel] = resource.map { Names.digest($0.owner) }
    annotations["aether/resource"] = resource?.description
    let owner: JSON = ["apiVersion": "v1", "kind": "ConfigMap", "name": .string(Self.name), "uid": .string(anchor)]
    return JSON.object(["name": .string(name), "labels": JSON(strings: labels)]).with([
      "annotations": annotations.isEmpty ? nil : JSON(strings: annotations),
      "ownerReferences": isOwned ? .array([owner]) : .none,
    ])
  }
}
