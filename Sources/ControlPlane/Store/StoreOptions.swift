import Bytes
import Glibc
import Model

/// Options of a store. The defaults suit a daemon.
public struct StoreOptions: Sendable {
  /// The clock for the times of creations, deletions and changes.
  public var clock: @Sendable () -> Timestamp = { Timestamp.now() }
  /// Generates the uid of a new resource.
  public var makeUID: @Sendable () -> String = StoreOptions.randomUID
  /// Number of changes kept for watchers to resume from.
  public var changesMax: Int64 = 100_000
  /// Older changes are removed even before `changesMax` is reached. Whole seconds.
  public var changeAge: Duration = .seconds(24 * 3600)
  /// With less free space on the file system only deletions are accepted, so that the database never runs out of space
  /// during its own work, such as compaction. 0 disables the check.
  public var freeBytesMin: UInt64 = 16 << 20
  /// Called on the writer's thread when the database keeps rejecting writes although the disk error is over: then only
  /// reopening the database helps (RocksDB wiki, "Background Error Handling"). It recovers from a full disk without
  /// that.
  public var onRefusal: @Sendable (StoreError) -> Void = { _ in }
  /// Computes how much of their owner's quotas specifications use, by kind.
  public var amounts: [String: QuotaAmounts.OfSpec] = [:]
  /// The kinds of the resources. Without them, the store does not know which resource uses which.
  public var kinds: KindRegistry?
  /// The version of the program. The index of references is rebuilt when it changes, since the kinds may have changed.
  public var programVersion = ""
  /// Number of threads that read for lists and watchers.
  public var readerThreads = 2

  public init() {}

  var fullMessage: String { "fewer than \(freeBytesMin >> 20) MiB are free" }

  /// 128 random bits as 32 hexadecimal digits.
  @Sendable public static func randomUID() -> String {
    // One system call; the system's generator makes one for each 8 bytes.
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 16) { bytes in
      let status = getentropy(bytes.baseAddress, bytes.count)
      precondition(status == 0, "the kernel gives no random bytes")
      return Hex.encode(bytes)
    }
  }
}
