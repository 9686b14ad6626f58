import Glibc
import GuestProtocol
import Hypervisors
import System

/// A machine at one moment, from which clones start. Calls block.
struct Snapshot: Sendable {
  let folder: Folder
  private(set) var record: Wire.Record
  let driver: any Hypervisor

  private var ownFiles: [String] { driver.savedFiles + [Folder.disk(record.topDisk)] }

  /// Copies what a paused or hibernated machine has saved.
  func copy(from machine: Folder) throws {
    try folder.create()
    try folder.linkBase(of: machine, record)
    for name in ownFiles { try SparseFile.copy(machine[name], to: folder[name], mode: 0o444) }
    if Files.exists(machine.pages) { try WrittenPages.merge(machine.pages, into: folder.memory) }
  }

  /// Completes it, while the machine runs again.
  func sealed(as workload: String) throws -> Snapshot {
    var sealed = self
    sealed.record.workload = workload
    sealed.record.savedBytes = 0
    for name in ownFiles {
      try SparseFile.sync(folder[name])
      sealed.record.digests[name] = try SparseFile.digest(folder[name])
      sealed.record.savedBytes += SparseFile.usedBytes(folder[name])
    }
    for path in [folder.saved, folder.files, folder.path + "/.."] { try Files.sync(directory: path) }
    try folder.write(sealed.record, isDurable: true)
    return sealed
  }

  func check() throws {
    for name in ownFiles where try SparseFile.digest(folder[name]) != record.digests[name] {
      throw MachineError("the snapshot is damaged: its file \(name) has changed since it was taken")
    }
  }

  /// Makes the files of a hibernated machine that belongs to no resource yet.
  func clone(into target: Folder) throws -> Wire.Record {
    var clone = record
    (clone.workload, clone.state, clone.digests, clone.unsyncedIn) = ("", .hibernated, [:], "")
    (clone.loss, clone.restarts, clone.savedBytes, clone.savingMicroseconds) = (nil, 0, 0, 0)
    clone.sharesMemory = driver.features.contains(.memoryFile)
    try clone.changeCell { ($0.ports, $0.network) = ([], nil) }
    try target.create()
    let top = Folder.disk(record.topDisk)
    if driver.features.contains(.diskOverlays) {
      clone.topDisk += 1
      try Disks.makeOverlay(
        target[Folder.disk(clone.topDisk)], on: top, isRaw: record.topDisk == 0, bytes: record.diskBytes)
    } else {
      try SparseFile.copy(folder[top], to: target[top], mode: 0o666)
    }
    try SparseFile.sync(target[Folder.disk(clone.topDisk)])
    try target.linkBase(of: folder, clone)
    for name in driver.savedFiles { try SparseFile.link(folder[name], to: target[name]) }
    for path in [target.saved, target.files, target.path + "/.."] { try Files.sync(directory: path) }
    return clone
  }
}
