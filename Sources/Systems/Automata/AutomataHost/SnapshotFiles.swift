import Synchronization
import System
import Logging

/// Snapshots on disk, one atomically replaced file per automaton.
final class SnapshotFiles: Sendable {
  static let sizeMax = 64 << 20

  private let directory: String
  private let queue = FileQueue("automata-snapshots")
  private let logger = Logger("automata")
  /// The errors of the automata whose latest snapshot could not be written.
  private let failures = Mutex<[String: String]>([:])

  init(_ directory: String) throws(SystemError) {
    self.directory = directory
    try Files.makeDirectories(directory, mode: 0o700)
  }

  func path(_ id: String) -> String { "\(directory)/\(id).snapshot" }

  var failedIDs: [String] { failures.withLock { Array($0.keys) } }

  /// Returns why the latest snapshot of an automaton could not be written, or `nil` if it was.
  func failure(of id: String) -> String? { failures.withLock { $0[id] } }

  /// `nil` if there is no readable snapshot.
  func read(_ id: String) async -> SnapshotRecord? {
    await queue.reading(id) { [self] in
      guard Files.exists(path(id)) else { return nil }
      do throws(SystemError) {
        if let record = SnapshotRecord(try Files.read(path(id), limit: SnapshotFiles.sizeMax)) { return record }
        logger.warning("snapshot is damaged", ["file": .string(path(id))])
      } catch {
        logger.warning("snapshot cannot be read", ["error": .init(error)])
      }
      return nil
    }
  }

  /// Queued before the caller is suspended, so that a later removal cannot overtake it.
  ///
  /// - Returns: whether all were written.
  @discardableResult
  func write(_ records: [(id: String, bytes: [UInt8])], isolation: isolated (any Actor)? = #isolation) async -> Bool {
    guard !records.isEmpty else { return true }
    return await queue.writing { [self] in
      var isComplete = true
      // A status will say that these exist.
      let lastNew = records.last { !Files.exists(path($0.id)) }?.id
      for (id, bytes) in records {
        do throws(SystemError) {
          // After a power failure, the snapshot before is as good.
          try Files.replace(path(id), with: bytes, mode: 0o600, durable: true, syncsDirectory: id == lastNew)
          failures.withLock { $0[id] = nil }
        } catch {
          let isFirst = failures.withLock { $0.updateValue("\(error)", forKey: id) == nil }
          if isFirst { logger.error("snapshot cannot be written", ["automaton": .string(id), "error": .init(error)]) }
          isComplete = false
        }
      }
      return isComplete
    }
  }

  func remove(_ id: String) async {
    await queue.removing(id) { [self] in
      failures.withLock { $0[id] = nil }
      do throws(SystemError) { try Files.removeTree(path(id)) } catch {
        logger.error("snapshot cannot be removed", ["automaton": .string(id), "error": .init(error)])
      }
    }
  }
}
