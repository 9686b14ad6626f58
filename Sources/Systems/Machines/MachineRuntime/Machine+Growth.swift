import Glibc
import GuestProtocol
import Hypervisors
import System

/// Enlarges a machine's disk. The guest grows its file system at the next boot, and a crash during that would damage
/// it. So the growth happens on a new overlay, which is emptied before each attempt until one succeeds.
extension Machine {
  private static let growthAttemptsMax = 3

  /// Enlarges the disk to `bytes`. It does nothing unless the machine is stopped and its disk is smaller.
  public func grow(to bytes: Int64) async throws {
    try await enqueue { machine in
      let folder = machine.folder
      let record = machine.record
      guard record.state == .stopped, bytes > record.diskBytes else { return }
      guard machine.driver.features.contains(.diskOverlays) else {
        throw MachineError("spec.disk: the disk of a machine with the driver \(record.driver) cannot grow")
      }
      guard try Files.text(machine.fleet.options.guestFolder() + "/packages").contains("e2fsprogs") else {
        throw MachineError("spec.disk: the guest image is too old to grow a disk; install the daemon's own")
      }
      var grown = record
      grown.diskBytes = bytes
      grown.topDisk += record.isGrowing ? 0 : 1
      grown.isGrowing = true
      let lower = folder[Folder.disk(grown.topDisk - 1)]
      try await Thread.attempt(name: "machine") { [grown] in
        try SparseFile.sync(lower)
        try folder.makeEmptyTopDisk(grown)
      }
      try machine.change(isDurable: true) {
        $0.diskBytes = grown.diskBytes
        $0.topDisk = grown.topDisk
        $0.isGrowing = true
        $0.growthAttempts = 0
      }
      if chmod(lower, 0o444) != 0 { throw SystemError("protect", lower, errno: errno) }
    }.value
  }

  /// Prepares an attempt to grow the file system before a boot. After too many attempts it keeps its size, so that its
  /// files stay accessible.
  func beginGrowth() async throws {
    guard record.isGrowing else { return }
    try await Thread.attempt(name: "machine") { [folder, record] in try folder.makeEmptyTopDisk(record) }
    try change(isDurable: true) { record in
      record.growthAttempts += 1
      guard record.growthAttempts > Self.growthAttemptsMax else { return }
      record.isGrowing = false
      let reason = "its file system could not grow, and keeps its size: \(record.loss?.reason ?? "see its console")"
      record.loss = Wire.Loss(time: UInt64(SystemClock.wall), reason: reason, count: 0)
    }
    if !record.isGrowing { warn("a disk keeps its size", MachineError(record.loss?.reason ?? "")) }
  }
}

extension Folder {
  /// Replaces the topmost disk overlay with an empty one, and syncs it.
  func makeEmptyTopDisk(_ record: Wire.Record) throws {
    let path = self[Folder.disk(record.topDisk)]
    unlink(path)
    try Disks.makeOverlay(
      path, on: Folder.disk(record.topDisk - 1), isRaw: record.topDisk == 1, bytes: record.diskBytes)
    try SparseFile.sync(path)
    try Files.sync(directory: files)
  }
}
