import Async
import Logging

extension ResourceStore {
  /// Keeps a view of the store up to date until the task is cancelled or the store is closed. `list` reads the current
  /// state, and `take` receives every change from just before that. If the watch or either function fails, it starts
  /// again with `list`.
  ///
  /// A change may be in the list and come again, so `take` must be idempotent.
  ///
  /// - Parameters:
  ///   - start: The revision from just before a list that the caller has already made.
  ///   - take: Receives all pending changes in order. The batch is never empty.
  public func follow(
    _ filter: ChangeFilter = .all, listedAt start: Int64? = nil, logger: Logger,
    isolation: isolated (any Actor)? = #isolation, list: () async throws -> Void, take: ([Change]) async throws -> Void
  ) async {
    var start = start
    var backoff = Backoff(first: .milliseconds(200), last: .seconds(5))
    var lastError: String?
    repeat {
      do {
        let listed = start.take()
        var feed = try changes(since: listed ?? revision, filter: filter).makeAsyncIterator()
        if listed == nil { try await list() }
        while case let batch = try await feed.nextBatch(), !batch.isEmpty {
          try await take(batch)
          backoff.reset()
          lastError = nil
        }
      } catch StoreError.closed {
        return
      } catch {
        guard !Task.isCancelled else { continue }
        let message = "\(error)"
        guard message != lastError else { continue }
        lastError = message
        logger.warning("following the store has failed; listing again", ["error": .init(error)])
      }
    } while (try? await Task.sleep(for: backoff.next())) != nil
  }
}

/// A position in the sequence of a store's changes.
public struct StorePosition: Sendable {
  var revision: Int64
  /// See ``ChangeHub/load``.
  var load: Int
}

extension ResourceStore {
  /// The current position. Read it just before listing resources.
  public var position: StorePosition { hub.position }

  /// Returns the changes up to now without waiting, for a view that must include every acknowledged write.
  ///
  /// - Returns: `nil` if the changes are no longer in memory. The caller must then list again.
  public func recentChanges(after position: inout StorePosition) -> [Change]? {
    switch hub.poll(after: position) {
    case .latest: return []
    case .changes(let changes):
      position.revision = changes.last?.revision ?? position.revision
      return changes
    case .behind, .reloaded, .closed: return nil
    }
  }
}
