import Async
import Logging

extension ResourceStore {
  /// Keeps a view of the store up to date, until the task is cancelled or the store is closed: `list` reads what there is, and
  /// `take` gets every change from just before that. If the watch or either of them fails, it begins again with `list`.
  ///
  /// A change may be in the list and come again, so `take` must be able to repeat itself.
  ///
  /// - Parameters:
  ///   - start: the revision from just before a list that the caller has made already.
  ///   - take: gets all changes that are waiting, in order; never none.
  public func follow(
    _ filter: ChangeFilter = .all, listedAt start: Int64? = nil, logger: Logger,
    isolation: isolated (any Actor)? = #isolation, list: () async throws -> Void, take: ([Change]) async throws -> Void
  ) async {
    var start = start
    var backoff = Backoff(first: .milliseconds(200), last: .seconds(5))
    var lastProblem: String?
    repeat {
      do {
        let listed = start.take()
        var feed = try changes(since: listed ?? revision, filter: filter).makeAsyncIterator()
        if listed == nil { try await list() }
        while case let batch = try await feed.nextBatch(), !batch.isEmpty {
          try await take(batch)
          backoff.reset()
          lastProblem = nil
        }
      } catch StoreError.closed {
        return
      } catch {
        guard !Task.isCancelled, exchange(&lastProblem, with: "\(error)") != "\(error)" else { continue }
        logger.warning("following the store has failed; listing again", ["error": .init(error)])
      }
    } while (try? await Task.sleep(for: backoff.next())) != nil
  }
}

/// A place in the changes of a store.
public struct StorePosition: Sendable {
  var revision: Int64
  /// See ``ChangeHub/load``.
  var load: Int
}

extension ResourceStore {
  /// Take it just before a list.
  public var position: StorePosition { hub.position }

  /// For a view that must have every write that has been answered: the changes up to now, without waiting.
  ///
  /// - Returns: `nil` if they are no longer in memory. List again then.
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
