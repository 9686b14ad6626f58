import Model
import RocksDB

/// Why the store rejected a request or failed. Converted to an `APIError` only in ``apiError``.
public enum StoreError: Error, Sendable, Equatable {
  case notFound(ResourceKey)
  case alreadyExists(ResourceKey)
  /// The stored resource is at revision `current` (0: it does not exist), not at the expected one.
  case conflict(ResourceKey, expected: Int64, current: Int64)
  /// The resource was deleted and recreated: its uid differs from the expected one.
  case replaced(ResourceKey, expected: String, current: String)
  /// The resource is being deleted, so it cannot be applied.
  case deleting(ResourceKey)
  /// A field of the request is not valid.
  case invalid(field: String, problem: String, accepted: String)
  /// `what` has more than `max` bytes or members.
  case tooLarge(what: String, size: Int, max: Int)
  /// The owner would exceed a quota.
  case quotaExceeded(Quota, owner: String, amount: Int64, limit: Int64)
  /// The use of an owner, which is needed to check a quota, is not known yet.
  case uncounted(owner: String)
  /// Changes after the requested revision are no longer kept; `oldest` is the oldest revision to resume from.
  case compacted(oldest: Int64)
  /// The requested revision was never reached: the store was restored from an older backup or is another store.
  case revisionAhead(requested: Int64, current: Int64)
  /// The disk is (nearly) full; nothing was written.
  case storageFull(String)
  /// More than `StoreLimits.queuedWritesMax` writes are waiting.
  case overloaded
  /// Stored bytes are damaged.
  case corrupted(String)
  /// Another process has the store open.
  case locked(String)
  /// The store was written by a newer release.
  case newerSchema(found: UInt32, supported: UInt32)
  /// The directory holds something that is not a store.
  case foreignDirectory(String)
  /// The directory does not exist, or holds no backup of a store.
  case noBackup(String)
  /// The store that declarations are sent to has refused one.
  case refused(APIError)
  /// The store was closed.
  case closed
  /// Reading or writing failed for another reason.
  case unavailable(String)
}

extension StoreError: CustomStringConvertible {
  public var description: String { apiError.message }

  init(_ error: RocksError) {
    self =
      switch error {
      case .locked: .locked(error.description)
      case .noSpace(let message): .storageFull(message)
      case .corruption(let message): .corrupted(message)
      case .closed: .closed
      case .invalidArgument(let message), .io(let message), .other(let message): .unavailable(message)
      }
  }

  public var apiError: APIError {
    switch self {
    case .notFound(let key): APIError(.notFound, "\(key.kind) \"\(key.name)\" does not exist")
    case .alreadyExists(let key): APIError(.alreadyExists, "\(key.kind) \"\(key.name)\" already exists")
    case .conflict(let key, let expected, let current):
      APIError(
        .conflict,
        current == 0
          ? "\(key.kind) \"\(key.name)\" does not exist, expected revision \(expected)"
          : "\(key.kind) \"\(key.name)\" is at revision \(current), not \(expected); read it again and retry",
        field: "metadata.revision")
    case .replaced(let key, let expected, let current):
      APIError(
        .conflict, "\(key.kind) \"\(key.name)\" was recreated: its uid is \(current), not \(expected)",
        field: "metadata.uid")
    case .deleting(let key):
      APIError(
        .conflict, "\(key.kind) \"\(key.name)\" is being deleted; retry when it is gone", retryAfterSeconds: 1)
    case .invalid(let field, let problem, let accepted): .invalid(field, problem, accepted: accepted)
    case .tooLarge(let what, let size, let max): APIError(.tooLarge, "\(what) has \(size), at most \(max) are accepted")
    case .quotaExceeded(let quota, let owner, let amount, let limit):
      .quotaExceeded(quota, owner: owner, amount: amount, limit: limit)
    case .uncounted(let owner):
      APIError(.unavailable, "the use of quotas by \(owner) is still being counted; retry", retryAfterSeconds: 1)
    case .compacted(let oldest):
      APIError(.compacted, "changes before revision \(oldest) are no longer kept; list again and watch from there")
    case .revisionAhead(let requested, let current):
      APIError(.compacted, "revision \(requested) is ahead of the store (\(current)); list again and watch from there")
    case .storageFull(let message):
      APIError(.storageFull, "the store's disk is full, nothing was written: \(message)", retryAfterSeconds: 10)
    case .overloaded: APIError(.unavailable, "too many writes are waiting", retryAfterSeconds: 1)
    case .corrupted(let message): APIError(.internal, "the store is damaged: \(message)")
    case .locked(let message): APIError(.unavailable, "the store is open elsewhere: \(message)")
    case .newerSchema(let found, let supported):
      APIError(
        .failedPrecondition,
        "the store has schema version \(found), this release supports up to \(supported); use the one that wrote it")
    case .foreignDirectory(let path):
      APIError(.failedPrecondition, "\(path) holds files that are not an Aether store; choose an empty directory")
    case .noBackup(let path):
      APIError(
        .failedPrecondition,
        "there is no backup at \(path); accepted: a directory written by `aetherd backup`, or a Backup's repository")
    case .refused(let error): error
    case .closed: APIError(.unavailable, "the store is closed")
    case .unavailable(let message): APIError(.unavailable, "the store failed: \(message)")
    }
  }
}

/// Runs calls of the RocksDB wrapper, converting errors to those of this module.
@inline(__always)
func stored<Result: ~Copyable>(_ body: () throws(RocksError) -> Result) throws(StoreError) -> Result {
  do { return try body() } catch { throw StoreError(error) }
}
