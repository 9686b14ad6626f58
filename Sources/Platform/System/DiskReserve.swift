import Glibc
import Synchronization

/// The space of a file system that is available to workloads.
public struct DiskSpace: Sendable {
  private static let fullBelowBytes: Int64 = 16 << 20

  public let freeBytes: Int64
  public let totalBytes: Int64

  /// Reads the space of the file system at `path`. Returns `nil` if the file system does not report a size.
  public init?(at path: String) {
    var status = statvfs()
    guard statvfs(path, &status) == 0, status.f_blocks > 0 else { return nil }
    freeBytes = Int64(clamping: status.f_bavail * status.f_frsize)
    totalBytes = Int64(clamping: status.f_blocks * status.f_frsize)
  }

  /// Whether so little space is free that the store refuses new resources.
  public var isFull: Bool { freeBytes < Self.fullBelowBytes }
  /// Whether the disk is full, or has less than 5% and less than 1 GiB free.
  public var isUnderPressure: Bool { missingBytes > 0 }
  /// How much has to be freed so that the disk is no longer under pressure.
  public var missingBytes: Int64 { max(0, max(Self.fullBelowBytes, min(totalBytes / 20, 1 << 30)) - freeBytes) }
  public var summary: String { "\(freeBytes >> 20) of \(totalBytes >> 20) MiB are free" }
}

/// A file that holds disk space for this process, so that it can write its own records when workloads have filled the disk.
///
/// Space is freed only for the duration of a write, because the workload that filled the disk usually keeps writing.
public enum DiskReserve {
  private struct State {
    var descriptor: Int32
    var folder: String
    var targetBytes: Int64
    /// The number of writes that are using borrowed space.
    var borrowers = 0

    /// The current size of the file.
    var bytes: Int64 { max(0, Int64(lseek(descriptor, 0, SEEK_END))) }

    /// Grows the file by up to `amount` bytes, as far as its target size and the free space allow.
    func grow(by amount: Int64) {
      let end = min(bytes + amount, targetBytes)
      var step = end - bytes
      while step >= 4096, bytes < end {
        if posix_fallocate(descriptor, off_t(bytes), off_t(min(step, end - bytes))) != 0 { step /= 2 }
      }
    }
  }

  public static let fileName = "reserve"
  public static let bytesMax: Int64 = 64 << 20

  private static let state = Mutex<State?>(nil)

  /// Keeps a reserve in `folder` from now on: an eighth of its file system, up to ``bytesMax``.
  public static func open(in folder: String) throws(SystemError) {
    guard let space = DiskSpace(at: folder) else { return }
    let file = try FileDescriptor.open("\(folder)/\(fileName)", O_RDWR | O_CREAT | O_NOFOLLOW, mode: 0o600).release()
    state.withLock { $0 = State(descriptor: file, folder: folder, targetBytes: min(bytesMax, space.totalBytes / 8)) }
    refill()
  }

  /// How full the reserve is, from 0 to 1. It is 0 if there is no reserve.
  public static var level: Double { state.withLock { $0.map { Double($0.bytes) / Double($0.targetBytes) } ?? 0 } }

  /// Grows the reserve back to its target size, as far as that leaves 32 MiB free.
  public static func refill() {
    state.withLock { state in
      guard let state, state.borrowers == 0, let space = DiskSpace(at: state.folder) else { return }
      state.grow(by: space.freeBytes - (32 << 20))
    }
  }

  /// Frees up to `bytes` of the reserve.
  ///
  /// - Returns: A function that reclaims as much of the freed space as is still available.
  public static func borrow(_ bytes: Int64) -> () -> Void {
    let freed = state.withLock { state -> Int64? in
      guard let current = state, case let freed = min(bytes, current.bytes),
        ftruncate(current.descriptor, off_t(current.bytes - freed)) == 0
      else { return nil }
      state?.borrowers += 1
      return freed
    }
    guard let freed else { return {} }
    return {
      state.withLock { state in
        state?.borrowers -= 1
        state?.grow(by: freed)
      }
    }
  }
}
