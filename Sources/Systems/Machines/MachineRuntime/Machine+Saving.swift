import Async
import Glibc
import GuestProtocol
import Hypervisors
import NodeAPI
import System

/// Hibernation and snapshots.
extension Machine {
  /// It runs with files of the node, such as a volume. Those that it has open cannot be saved.
  var sharesFiles: Bool { get throws { try up != nil && !layout.shared.isEmpty } }

  /// Saves the machine and ends its hypervisor. If it cannot be saved, it runs on.
  public func hibernate() async throws {
    try await enqueue { machine in
      guard machine.record.isUp else { return }
      try machine.requireSpace()
      let start = SystemClock.monotonic
      // Otherwise the guest cleans up after them when it wakes, while a request waits.
      if machine.record.isSandbox { await machine.endCalls() }
      if try machine.sharesFiles { return try await machine.hibernateWithVolumes() }
      do {
        try await machine.save()
        let bytes = machine.written.reduce(0) { $0 + SparseFile.usedBytes($1) }
        let stamps = machine.volumeStamps
        try machine.change {
          ($0.state, $0.unsyncedIn, $0.volumeStamps) = (.hibernated, MachineFleet.bootID, stamps)
          ($0.savedBytes, $0.savingMicroseconds) = (bytes, (SystemClock.monotonic - start) / 1000)
        }
      } catch {
        try await machine.goOn()
        throw error
      }
      try await machine.tearDown()
      machine.syncLater()
    }.value
  }

  /// Nothing locks a volume while the machine sleeps, and what the guest has cached of it would overwrite changes.
  private var volumeStamps: [String] {
    (record.boot?.volumes ?? []).map { SparseFile.status(Files.resolved($0.source)) }
      .map { "\($0.st_ino) \($0.st_size) \($0.st_mtim.tv_sec) \($0.st_mtim.tv_nsec)" }
  }

  /// The files that ``save()`` has written.
  var written: [String] {
    driver.savedFiles.map { folder[$0] }.map { $0 == folder.memory && record.sharesMemory ? folder.pages : $0 }
  }

  func save() async throws {
    guard let up else { return }
    try await halt()
    try await Thread.attempt(name: "machine") { [driver, folder, record] in
      try folder.discardSaved()
      chmod(folder.saved, 0o777)
      defer { chmod(folder.saved, 0o755) }
      try driver.save(up.jail.sockets)
      // The next hypervisor may be another user of the node.
      for name in driver.stateFiles {
        let file = try SparseFile.open("\(folder.saved)/\(name)")
        fchmod(file.raw, 0o444)
      }
      if record.sharesMemory { try WrittenPages(of: up.jail.pid, over: folder.memory).save(to: folder.pages) }
    }
  }

  /// After ``save()``, for a machine that stays up.
  func goOn() async throws {
    guard up != nil else { return }
    if record.state == .running { try await proceed() }
    try folder.discardSaved()
  }

  /// Writes the saved memory to the disk and frees it, without holding up a wake.
  ///
  /// - Parameter delay: nothing is written if a wake begins within it and succeeds.
  func syncLater(after delay: Duration? = nil) {
    syncing = Task { [written, folder, saved = record] in
      do {
        if let delay {
          try await Task.sleep(long: delay)
          let isAsleep = try await enqueue { machine in machine.record.state == .hibernated }.value
          guard isAsleep else { return }
        }
        try await Thread.attempt(name: "machine") {
          for path in written + [folder[Folder.disk(saved.topDisk)]] { try SparseFile.sync(path, evicts: true) }
          try Files.sync(directory: folder.saved)
        }
        try await enqueue {  // It may have been woken and saved again, from another jail.
          if $0.record.state == .hibernated, $0.record.jailPid == saved.jailPid {
            try $0.change(isDurable: true) { $0.unsyncedIn = "" }
          }
        }.value
      } catch {
        if record.state == .hibernated, !isRemoved { warn("cannot write the memory of a hibernated machine", error) }
      }
    }
  }

  /// Saved memory does not fit the node's hypervisor or processor.
  private struct Incompatible: Error, CustomStringConvertible { let description: String }

  /// - Parameters:
  ///   - mayLoseMemory: if the platform has changed and cannot load the memory, the machine is left stopped. That is
  ///     done only if all of its files are on its disk.
  ///   - volumes: The volumes that it has booted with. It is also left stopped if it could have a wrong view of them.
  /// - Returns: why it has lost its memory.
  @discardableResult
  public func wake(mayLoseMemory: Bool = false, volumes: [VolumeMount] = []) async throws -> String? {
    try await enqueue { machine -> String? in
      guard machine.record.state == .hibernated else { return nil }
      if machine.record.keepsHypervisor {
        guard let cause = try await machine.wakeWithVolumes(volumes) else { return nil }
        try await machine.tearDown()
        return try machine.discardMemory(because: cause)
      }
      // One failure may have another cause, such as a lack of memory.
      do {
        try await machine.restore()
        return nil
      } catch is Incompatible {}
      do { try await machine.restore() } catch let error as Incompatible {
        guard mayLoseMemory, machine.record.isSynced else {
          throw MachineError("\(error); stopping it discards its memory")
        }
        return try machine.discardMemory(because: error.description)
      }
      return nil
    }.value
  }

  /// Turns a hibernated machine into a stopped one that may boot at once, and returns the message for its user.
  @discardableResult
  func discardMemory(because cause: String) throws -> String {
    let reason = "it has booted from its disk, without its processes: \(cause)"
    try noteStopped(loss: reason)
    note { $0.loss?.count = 0 }
    return reason
  }

  func restore() async throws {
    let layout = try layout
    let hardware = layout.hardware
    guard !hardware.usesKVM || fleet.options.usesKVM else {
      throw Incompatible(description: "it was saved with KVM, which this node does not use now")
    }
    guard volumeStamps == record.volumeStamps else {
      throw MachineError(
        "a file of spec.disks changed while it was hibernated; aether machine stop discards its memory")
    }
    let platform = fleet.options.platform(of: driver)
    var hasLaunched = false
    do {
      try await load(layout, on: platform) { hasLaunched = true }
    } catch {
      guard hasLaunched, record.state == .hibernated, !["", platform].contains(record.platform) else { throw error }
      throw Incompatible(description: "its memory was saved by \(record.platform), and \(platform) says: \(error)")
    }
    try folder.discardSaved()
  }

  private func load(_ layout: Layout, on platform: String, onLaunch: () -> Void) async throws {
    let hardware = layout.hardware
    if record.sharesMemory { prefetchSaved() }
    try await launch(layout, restores: true) { [driver, folder] up in
      onLaunch()
      try await Thread.attempt(name: "machine") {
        // Before the devices, which read their queues from the memory.
        if Files.exists(folder.pages) {
          try WrittenPages(of: up.jail.pid, over: folder.memory).restore(from: folder.pages)
        }
        try driver.restore(hardware, from: folder.saved, up.jail.sockets)
      }
      record.unsyncedIn = ""
      record.platform = platform
      try await proceed(isRestored: true, writingFirst: true, isDurable: !record.workload.isEmpty)
    }
  }

  /// Lets the disk work while the jail and the hypervisor start. Failures show when the files are read.
  private func prefetchSaved() {
    let paths = written
    Task.detached {
      await Thread.run(name: "machine") {
        for path in paths { try? SparseFile.prefetch(path) }
      }
    }
  }

  /// Copies the machine, which is halted meanwhile.
  func snapshot(into target: Folder) async throws -> Snapshot {
    try await enqueue { machine in
      guard machine.record.state != .stopped else {
        throw MachineError("machine \(machine.record.name) is not running")
      }
      guard try machine.layout.shared.isEmpty, try machine.layout.lent.isEmpty else {
        throw MachineError("a machine with volumes, or with mounts, disks or a kernel of the node, has no snapshots")
      }
      try machine.requireSpace()
      let result: Result<Snapshot, any Error>
      do {
        try await machine.save()
        guard machine.record.isFrozen else { throw MachineError("the guest does not answer") }
        let snapshot = Snapshot(folder: target, record: machine.record, driver: machine.driver)
        try await Thread.attempt(name: "machine") { [folder = machine.folder] in try snapshot.copy(from: folder) }
        result = .success(snapshot)
      } catch { result = .failure(error) }
      try await machine.goOn()
      return try result.get()
    }.value
  }

  /// Wakes a clone as far as it goes without running its work, so that the emulator has translated that code.
  func warmUp() async throws {
    try await wake()
    _ = try await up?.calls.changeCell(.init(), options: .init(timeout: Channel.patience))
    try await pause()
  }

  /// Gives a clone to a resource.
  func assign(_ workload: String, name: String, labels: [String: String]) throws {
    try change(isDurable: true) {
      ($0.workload, $0.name, $0.bootedAt) = (workload, name, UInt64(SystemClock.wall))
      $0.labels.merge(labels) { $1 }
    }
  }
}
