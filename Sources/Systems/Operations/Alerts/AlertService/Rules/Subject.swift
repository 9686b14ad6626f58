import ClusterAPI
import Gateway
import Model

/// What a problem is about: a resource, or something else that an alert can watch, such as a token.
struct Subject: Sendable, Hashable {
  /// The kind of the subject that stands for etcd.
  static let storeKind = "Store"
  /// The kinds that `spec.watch.kinds` accepts besides those of resources.
  static let otherKinds = [storeKind] + ExpiringCredential.Kind.allCases.map(\.rawValue)
  /// The owner of nodes, and of everything else that belongs to no user.
  static let clusterOwner = ExactString(NodeRecord.owner)

  var kind: String
  var name: String
  /// The owner, or `nil` if that is the owner of the alert.
  var owner: ExactString?

  var belongsToCluster: Bool { owner == Self.clusterOwner }
  var isCredential: Bool { ExpiringCredential.Kind(rawValue: kind) != nil }

  /// The owner that a notice names. The name of a credential already includes its holder.
  var otherOwner: String? { belongsToCluster || isCredential ? nil : owner?.text }

  /// The subject as a notice names it, such as `process shop/web of ada`.
  var label: String {
    let ownership = otherOwner.map { " of \($0.printable.prefix(scalars: 64))" } ?? ""
    return "\(kind.lowercased()) \(name)\(ownership)"
  }
}
