import Glibc
import GuestProtocol
import Hypervisors
import System

/// Copies of sandboxes. Unlike a snapshot, a copy has only what the machine has changed since its template.
extension Machine {
  /// Most copies are woken within this time, and their saved memory need never reach the disk.
  private static let copyWakeTime = Duration.milliseconds(250)

  /// - Returns: a hibernated machine, or a stopped one if this one is stopped.
  func copy(as id: String) async throws -> Machine {
    let target = fleet.folder(id)
    do {
      var copy = try await enqueue { machine in
        guard try !machine.sharesFiles else { throw MachineError("it cannot be copied while it has a volume") }
        try machine.requireSpace()
        let result = await Task { try await machine.copyFiles(into: target) }.result
        try await machine.goOn()
        return try result.get()
      }.value
      (copy.workload, copy.name, copy.loss, copy.restarts) = (id, MachineSandboxes.name(id), nil, 0)
      copy.title = ""
      try copy.changeCell { $0.network = nil }
      if copy.state != .stopped { (copy.state, copy.unsyncedIn) = (.hibernated, MachineFleet.bootID) }
      try await Thread.attempt(name: "machine") { [copy] in
        if !copy.sharesMemory, Files.exists(target.memory) { try SparseFile.reserve(target.memory) }
        try SparseFile.sync(target[Folder.disk(copy.topDisk)])
        for path in [target.files, target.path + "/.."] { try Files.sync(directory: path) }
        try target.write(copy, isDurable: true)
      }
      let machine = try Machine(id: id, copy, fleet)
      if copy.state == .hibernated { await machine.syncLater(after: Self.copyWakeTime) }
      return machine
    } catch {
      try await Thread.attempt(name: "machine") { try target.remove() }
      throw error
    }
  }

  private func copyFiles(into target: Folder) async throws -> Wire.Record {
    try await save()
    var record = record
    // That memory cannot be copied, and the disk has all files.
    if record.keepsHypervisor { record.setStopped() }
    let changed = (record.state == .stopped ? [] : written) + [folder[Folder.disk(record.topDisk)]]
    // A machine that stays up discards its pages next, so the copy can have that file.
    let passesPages = up != nil && record.sharesMemory
    return try await Thread.attempt(name: "machine") { [folder, record] in
      try target.create()
      try target.linkBase(of: folder, record)
      if record.sharesMemory { try SparseFile.link(folder.memory, to: target.memory) }
      if passesPages { try SparseFile.link(folder.pages, to: target.pages) }
      for path in changed where !passesPages || path != folder.pages {
        try SparseFile.copy(
          path, to: target.path + path.dropFirst(folder.path.count), mode: SparseFile.status(path).st_mode & 0o666)
      }
      return record
    }
  }

  /// Makes the memory and disk of a hibernated machine that has booted read-only, with empty layers on top.
  func makeTemplate() async throws {
    await syncing?.value
    try await enqueue { machine in
      let (folder, record) = (machine.folder, machine.record)
      guard record.state == .hibernated, record.unsyncedIn.isEmpty else {
        throw MachineError("the machine has not been saved")
      }
      guard machine.driver.features.contains([.memoryFile, .diskOverlays]) else { return }
      try await Thread.attempt(name: "machine") {
        // The copy leaves out the space that was only reserved.
        try SparseFile.copy(folder.memory, to: folder.pages, mode: 0o444)
        guard rename(folder.pages, folder.memory) == 0, chmod(folder[Folder.disk(0)], 0o444) == 0 else {
          throw SystemError("protect", folder.files, errno: errno)
        }
        try SparseFile.create(folder.pages, bytes: 0, mode: 0o600)
        try Disks.makeOverlay(folder[Folder.disk(1)], on: Folder.disk(0), isRaw: true, bytes: record.diskBytes)
        for path in [folder.memory, folder[Folder.disk(1)]] { try SparseFile.sync(path) }
        try Files.sync(directory: folder.files)
      }
      try machine.change(isDurable: true) { ($0.sharesMemory, $0.topDisk) = (true, 1) }
    }.value
  }
}
