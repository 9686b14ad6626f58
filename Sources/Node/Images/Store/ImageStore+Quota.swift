import Model
import Synchronization

/// Decides how much owners may add to the store.
public protocol ImageQuota: Sendable {
  func isLimited(_ owner: String) -> Bool
  /// Throws if the owner's current usage, including ``ImageStore/bytes(of:)``, exceeds the quota.
  func check(_ owner: String) async throws(ImageError)
}

extension ImageStore {
  public func setQuota(_ quota: (any ImageQuota)?) { store.quota.withLock { $0 = quota } }

  /// Returns the size of an owner's images, cached build steps and running imports. A layer counts once for each owner
  /// who has it.
  public func bytes(of owner: String) -> Int { store.state.withLock { $0.bytes(of: ExactString(owner)) } }

  /// Removes an owner's build cache, except what running builds use.
  ///
  /// - Returns: Whether there was any cache.
  public func dropBuildCache(of owner: String) async throws(ImageError) -> Bool {
    let hadSteps = try await writer.remove { state throws(ImageError) in state.catalog.steps.forget(ExactString(owner))
    }
    if hadSteps { _ = await sweep() }
    return await removeCacheFolders(owner: owner) || hadSteps
  }

  /// Returns the folders that an owner's builds write to, which must be measured for the quota.
  public func buildFolders(of owner: String) -> [String] {
    [cacheFolders(of: owner)] + store.state.withLock { $0.workspaces(of: ExactString(owner)) }
  }
}

extension StoreReader {
  /// Returns whether the owner of the import with this ID has a quota.
  func isMetered(_ id: Int) -> Bool {
    state.withLock { $0.owner(of: id) }.flatMap { owner in quota.withLock { $0 }?.isLimited(owner) } ?? false
  }

  /// Charges the bytes that an import is about to write until it ends, and throws if that exceeds its owner's quota.
  func reserve(_ bytes: Int, _ id: Int) async throws(ImageError) {
    state.withLock { $0.reserve(bytes, id) }
    if let owner = state.withLock({ $0.owner(of: id) }) { try await quota.withLock { $0 }?.check(owner) }
  }
}
