import Model
import Synchronization

/// The small files of the state that must be the same on all control planes, such as keys and the list of users. Only
/// the leader may change them. With one control plane, nothing happens to them.
public final class SharedFiles: Sendable {
  public struct Group: Sendable {
    /// Of files or folders, relative to the state.
    public var paths: [String]
    /// Reads them again. `nil`: they are read only at the start, so that a change restarts the daemon.
    public var reload: (@Sendable () async throws -> Void)?
  }

  public typealias Exchange = @Sendable () async throws(APIError) -> Void

  private let state = Mutex<(groups: [Group], exchange: Exchange?)>(([], nil))

  /// While the daemon starts its services.
  public func share(_ paths: String..., reload: (@Sendable () async throws -> Void)?) {
    state.withLock { $0.groups.append(Group(paths: paths, reload: reload)) }
  }

  public var groups: [Group] { state.withLock { $0.groups } }

  public func connect(_ exchange: @escaping Exchange) { state.withLock { $0.exchange = exchange } }

  /// On the leader, returns when the files as they are now would outlive it. On a follower, returns when it has the files
  /// that belong to what it has seen of the store.
  public func synchronize() async throws(APIError) { try await state.withLock { $0.exchange }?() }
}
