import Model
import Synchronization

/// Decides how much owners may add to the store.
public protocol ImageQuota: Sendable {
  func isLimited(_ owner: String) -> Bool
  /// - Throws: if the owner has too much, with ``ImageStore/bytes(of:)`` as it is now.
  func check(_ owner: String) async throws(ImageError)
}

extension ImageStore {
  public func setQuota(_ quota: (any ImageQuota)?) { store.quota.withLock { $0 = quota } }

  /// Of an owner's images, cached steps of builds, and running imports. A layer counts once for each owner who has it.
  public func bytes(of owner: String) -> Int { store.state.withLock { $0.bytes(of: ExactString(owner)) } }

  /// Except what running builds use.
  ///
  /// - Returns: whether there was any.
  public func dropBuildCache(of owner: String) async throws(ImageError) -> Bool {
    let hadSteps = try await writer.remove { state throws(ImageError) in state.catalog.steps.forget(ExactString(owner))
    }
    if hadSteps { _ = await sweep() }
    return await removeCacheFolders(owner: owner) || hadSteps
  }

  /// Where the builds of an owner write, which must be measured.
  public func buildFolders(of owner: String) -> [String] {
    [cacheFolders(of: owner)] + store.state.withLock { $0.workspaces(of: ExactString(owner)) }
  }
}

extension StoreReader {
  func isMetered(_ id: Int) -> Bool {
    state.withLock { $0.owner(of: id) }.flatMap { owner in quota.withLock { $0 }?.isLimited(owner) } ?? false
  }

  /// Counts bytes that an import is about to write, until it ends.
  func reserve(_ bytes: Int, _ id: Int) async throws(ImageError) {
    state.withLock { $0.reserve(bytes, id) }
    if let owner = state.withLock({ $0.owner(of: id) }) { try await quota.withLock { $0 }?.check(owner) }
  }
}
