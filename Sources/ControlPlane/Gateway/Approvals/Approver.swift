import Model

/// A change of a resource, or an access to one, that needs approval.
public enum GuardedChange: Sendable {
  case apply([Resource])
  case delete(ResourceKey)
  /// A deletion that erases the data, instead of moving it to the trash.
  case purge(ResourceKey)
  /// Running commands inside the resource, and starting, stopping or setting it by hand.
  case access(ResourceKey)
}

/// A service whose resources can be named in `metadata.approval`.
public protocol Approver: Service {
  /// Returns whether an owner has any approver of this service. `false` lets the gateway skip its checks for this
  /// owner.
  func hasApprovers(of owner: String) -> Bool
  /// Returns if the change is allowed already. Otherwise it asks for approval, throws `approvalPending`, and carries the
  /// change out once it is approved.
  ///
  /// - Parameter caller: who asks for the change. `nil` stands for the owner, without roles.
  func require(_ change: GuardedChange, from approver: Resource, by caller: Caller?) async throws
  /// Withdraws the caller's pending changes of these resources, because the caller has just declared them as they are.
  ///
  /// - Returns: what became of each such change.
  func supersedeChanges(of keys: Set<ResourceKey>, by caller: Caller) async throws -> [(
    key: ResourceKey, notice: String
  )]
}
