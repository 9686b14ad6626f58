import Model

/// What waits for approval.
public enum GuardedChange: Sendable {
  case apply([Resource])
  case delete(ResourceKey)
  /// A deletion that erases the data, instead of moving it to the trash.
  case purge(ResourceKey)
  /// Commands inside of the resource, and starting, stopping or setting it by hand.
  case access(ResourceKey)
}

/// A service whose resources can be named in `metadata.approval`.
public protocol Approver: Service {
  /// `false` saves the gateway all work for this owner.
  func hasApprovers(of owner: String) -> Bool
  /// Returns if the change is allowed already. Otherwise it asks for approval, throws `approvalPending`, and carries the
  /// change out once it is approved.
  ///
  /// - Parameter caller: `nil`: the owner, without roles.
  func require(_ change: GuardedChange, from approver: Resource, by caller: Caller?) async throws
  /// The caller has declared these resources as they are, and so takes back their own changes of them that still wait.
  ///
  /// - Returns: what became of each such change.
  func supersedeChanges(of keys: Set<ResourceKey>, by caller: Caller) async throws -> [(
    key: ResourceKey, notice: String
  )]
}
