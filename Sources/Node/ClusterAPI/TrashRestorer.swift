import Control
import Gateway
import Model

/// A service that restores the items of one kind from the trash itself, since declaring the resource is not enough.
public protocol TrashRestorer: Sendable {
  var restoredKind: String { get }

  /// Restores an item, which the trash erases afterwards.
  ///
  /// - Parameter node: The node whose trash has the item, or `nil` outside a cluster.
  /// - Returns: The restored resource.
  func restore(_ item: TrashItem, from node: String?, _ gateway: Gateway, by caller: Caller) async throws -> Resource
}
