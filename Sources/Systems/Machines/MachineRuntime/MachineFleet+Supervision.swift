import System

/// Watches for changes of the node that its guests cannot deal with by themselves.
extension MachineFleet {
  private static let checkInterval = Duration.seconds(2)
  /// With less free space than this, every machine is asked at every check whether it waits for space.
  private static let lowSpaceBytes: Int64 = 1 << 30
  /// Otherwise they are asked once in this many checks. The disk may have been full only briefly, or be another one.
  private static let checksPerRound = 15
  /// With less free space than this, guests are paused if their hypervisor would not wait for space.
  private static let nearlyFullBytes: Int64 = 256 << 20
  /// The disk is assumed to fill no faster than this, which is 1 GiB a second.
  private static let writtenBytesPerMillisecond: Int64 = 1 << 20
  private static let shortestCheckInterval = Duration.milliseconds(100)
  private static let clockStepMinNanoseconds: Int64 = 1_000_000_000

  /// Resumes machines that have waited for disk space, until the task is cancelled.
  func superviseSpace(in directory: String) async {
    var checkCount = 0
    while (try? await Task.sleep(for: Self.checkInterval)) != nil {
      checkCount += 1
      let isLow = DiskSpace(at: directory).map { $0.freeBytes < Self.lowSpaceBytes } ?? false
      let asksAll = isLow || checkCount.isMultiple(of: Self.checksPerRound)
      for machine in all() { await machine.checkSpace(onlyIfWaiting: !asksAll) }
    }
  }

  /// Pauses guests before the disk is full if their hypervisor would give them I/O errors, until the task is cancelled.
  func holdGuestsBeforeDiskIsFull(in directory: String) async {
    var interval = Self.checkInterval
    while (try? await Task.sleep(for: interval)) != nil {
      let spareBytes = (DiskSpace(at: directory)?.freeBytes ?? .max) - Self.nearlyFullBytes
      var hasSuchGuests = false
      for machine in all() where await machine.hold(whileDiskIsNearlyFull: spareBytes < 0) { hasSuchGuests = true }
      let timeToFill = Duration.milliseconds(spareBytes / Self.writtenBytesPerMillisecond)
      let intervalForGuests = min(max(timeToFill, Self.shortestCheckInterval), Self.checkInterval)
      interval = hasSuchGuests ? intervalForGuests : Self.checkInterval
    }
  }

  /// Gives guests the time after the node's clock was set or the node was suspended, until the task is cancelled.
  func superviseClock() async {
    // Both events move the wall clock against the monotonic one, which guests follow.
    var knownOffset = SystemClock.wall - SystemClock.monotonic
    while (try? await Task.sleep(for: Self.checkInterval)) != nil {
      let offset = SystemClock.wall - SystemClock.monotonic
      guard abs(offset - knownOffset) >= Self.clockStepMinNanoseconds else { continue }
      knownOffset = offset
      for machine in all() { await machine.renew() }
    }
  }
}
