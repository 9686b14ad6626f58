/// Limits of the store.
public enum StoreLimits {
  /// Maximum encoded size of one resource in bytes.
  public static let resourceBytesMax = 1 << 20
  /// The same for one that is being deleted, in a shared store: with the time of its deletion, and a last status.
  public static let deletingBytesMax = resourceBytesMax + (128 << 10)
  /// Encoded bytes after which a page of a list ends, whatever its item limit.
  public static let pageBytesMax = 2 << 20
  /// Maximum encoded bytes read for one page when a selector excludes most resources.
  public static let pageScanBytesMax = 16 << 20
  /// Maximum UTF-8 bytes of an owner, a kind or a name.
  public static let keyComponentBytesMax = 512
  public static let labelsMax = 64
  /// Maximum UTF-8 bytes of a label's name or value.
  public static let labelBytesMax = 253
  public static let finalizersMax = 32
  /// Maximum nesting depth of arrays and objects in `spec` and in `status`.
  public static let jsonDepthMax = 64
  /// Maximum number of writes in one transaction.
  public static let transactionWritesMax = 10_000
  /// Writes in one transaction for work that can be split, so that other writers do not wait long.
  public static let batchWritesMax = 256
  /// Maximum number of requests that wait for the writer.
  public static let queuedWritesMax = 16_384
  /// Maximum number of requests that share one synced write.
  public static let groupRequestsMax = 512
  /// Maximum time that a group waits for as many requests as the previous one had.
  public static let gatheringNanosecondsMax: Int64 = 200_000
  /// Encoded bytes after which a group accepts no further request.
  public static let groupBytesMax = 4 << 20
  /// A group of at least this many requests is written while the next one is planned.
  static let overlappingRequestsMin = 16
  /// Maximum encoded bytes of such a group.
  static let overlappingBytesMax = 512 << 10
  /// Number of changes kept in memory for watchers; those further behind read the log.
  public static let recentChangesMax = 4096
  /// Maximum encoded bytes of these changes.
  public static let recentBytesMax = 16 << 20
  /// Maximum number of changes that a watcher reads from the log at once.
  public static let logChunkChangesMax = 256
  /// Maximum encoded bytes of one such read.
  public static let logChunkBytesMax = 2 << 20
  /// Number of revisions between two checks for old changes.
  public static let compactionInterval: Int64 = 1024
}
