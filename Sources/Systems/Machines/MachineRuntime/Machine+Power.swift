import Crypto
import Dialer
import GRPC
import Glibc
import GuestProtocol
import Hypervisors
import Identity
import JSON
import Linux
import Node
import NodeAPI
import System

/// Boot, pause, resize, stop. Each does nothing in a state where it does not apply.
extension Machine {
  /// After this time a guest that has not powered off is killed.
  static let stopGrace = Duration.seconds(30)
  /// Labels of the record of a machine whose network a CNI plugin has made.
  private static let (addressesLabel, mtuLabel) = ("cni.addresses", "cni.mtu")
  private static let bootTime = Duration.seconds(300)

  /// - Parameters:
  ///   - volumes: it has them until it stops.
  ///   - describe: changes the cell that the machine was allocated with. It must replace the mounts of the last boot.
  public func boot(
    _ boot: Wire.Boot, labels: [String: String] = [:], secrets: [SecretFiles] = [], volumes: [VolumeMount] = [],
    describe: @escaping @Sendable (inout CellConfiguration) -> Void
  ) async throws {
    try await enqueue { machine in
      guard machine.record.state == .stopped else { return }
      var cell = try machine.record.cellConfiguration()
      cell.lentDirectories = []
      describe(&cell)
      do {
        try await machine.mount(volumes, in: &cell)
        try await machine.beginGrowth()
        let usesKVM = machine.fleet.options.usesKVM
        let guestID = boot.kernel.isEmpty ? try machine.fleet.guestVersion().id : ""
        let hasMemoryFile = machine.driver.features.contains(.memoryFile)
        try machine.change {
          ($0.cell, $0.boot, $0.memoryBytes, $0.cpuCount) = (cell.json.bytes(), boot, boot.memoryBytes, boot.cpuCount)
          $0.boot?.usesKvm = usesKVM
          $0.labels.merge(labels) { $1 }
          $0.boot?.hasEntry = boot.kernel.isEmpty
          $0.boot?.guestId = guestID
          $0.boot?.hibernatesWithVolumes = !volumes.isEmpty && hasMemoryFile
        }
        try await machine.start(Layout(record: machine.record, cell: cell, driver: machine.driver), secrets)
      } catch {
        if !volumes.isEmpty { try await machine.removeJail() }
        throw error
      }
    }.value
  }

  private func mount(_ volumes: [VolumeMount], in cell: inout CellConfiguration) async throws {
    guard !volumes.isEmpty else { return }
    // A clone or a copy has the cell of its origin.
    cell.id = id
    // The image is on the machine's own disk. The node may have removed its layers since, and after a move the record
    // names the node's root in their place.
    let layers = cell.root.layers
    let hasImage = layers != RootFileSystem.host.layers && layers.allSatisfy(Files.exists)
    var volumes = volumes
    for index in volumes.indices where !hasImage { volumes[index].copies = false }
    try await fleet.volumes.mount(volumes, in: &cell)
  }

  private func start(_ layout: Layout, _ secrets: [SecretFiles]) async throws {
    let hardware = layout.hardware
    if !record.isForeign { try await fleet.base.linkGuest(from: fleet.options.guestFolder(), into: folder) }
    if hardware.memory == .ownFile { try SparseFile.create(folder.memory, bytes: hardware.memoryBytes, mode: 0o666) }
    try await launch(layout, restores: false) { [driver] up in
      record.platform = fleet.options.platform(of: driver)
      try await Thread.attempt(name: "machine") { [folder] in
        if hardware.memory == .ownFile { try SparseFile.reserve(folder.memory) }
        try up.processors.boot(hardware)
      }
      if !record.isForeign {
        _ = try await Thread.attempt(name: "machine") { try up.control.order(nil, within: Machine.bootTime) }
        if record.isGrowing { try change(isDurable: true) { $0.isGrowing = false } }
        try await announce()
        var request = layout.guestCell
        request.secrets = secrets.map(Wire.Secret.init)
        let report = try await up.calls.createCell(request, options: .init(timeout: Machine.bootTime))
        if let failure = report.failure { throw failure.error }
        if layout.cell.workloadSocketDirectory != nil {
          let setup = Wire.IdentitySetup(hasSocket: true)
          try await send(setup, to: up)
          record.identityVersion = setup.version
        }
      }
      if record.isCell { try await updateJail() }
      try change(isDurable: true) { ($0.state, $0.bootedAt) = (.running, wallTime()) }
      watch()
    }
  }

  /// Gives the guest the time, entropy, its name, addresses and a new certificate; then its work may run.
  func announce(isRestored: Bool = false) async throws {
    guard let up, !record.isForeign else { return }
    if isRestored { invalidateIdentity() }
    var presence = Wire.Presence(
      entropy: SecureRandom.bytes(64),
      hostname: try record.cellConfiguration().hostname
        ?? String(record.name.utf8.split(separator: 47).last?.printable(64) ?? ""),
      addresses: guestAddresses, mtu: 1500, isRestored: isRestored,
      staysFrozen: record.workload.isEmpty, cpuCount: record.cpuCount)
    if !presence.addresses.isEmpty {
      presence.mtu = try record.labels[Self.mtuLabel].flatMap { UInt32($0) } ?? GuestLink.mtu()
    }
    let holder = WorkloadIdentity.machine(record.workload.isEmpty ? id : record.workload)
    // A sandbox gets nothing secret.
    if !record.isSandbox {
      for (name, bytes) in try GivenIdentity.files(
        for: holder, lifetime: MachineFleet.identityLifetime, by: fleet.certificates.directory)
      {
        presence.identity[name] = bytes
      }
    }
    _ = try await Thread.attempt(name: "machine") { [presence] in try up.control.order(.resume(presence)) }
    announcedAddresses = presence.addresses
  }

  private var guestAddresses: [[UInt8]] {
    let taken = record.labels[Self.addressesLabel]?.split(separator: " ").compactMap { IPNetwork(String($0)) }
    return (taken ?? node.addresses(cell: id)).map(\.address)
  }

  /// Makes the addresses of a link in the jail the guest's.
  func take(_ addresses: [IPNetwork], on link: String) async throws {
    try await enqueue { machine in
      let mtu = try GuestLink.handOver(addresses, on: link, inJailOf: machine.running().jail.supervisorPid)
      try machine.change {
        $0.labels[Self.addressesLabel] = addresses.map(\.description).joined(separator: " ")
        $0.labels[Self.mtuLabel] = "\(min(mtu, 1500))"
      }
      try await machine.announce()
    }.value
  }

  /// A jail gets other addresses when its network is declared while it runs.
  func followAddresses() {
    guard guestAddresses != announcedAddresses else { return }
    later("give the guest its addresses") { machine in
      let addresses = machine.guestAddresses
      if machine.record.state == .running, addresses != machine.announcedAddresses { try await machine.announce() }
    }
  }

  func renew() {
    later("renew the guest's time and identity") { machine in
      // A guest that waits for space gets both when it continues.
      if machine.record.state == .running, machine.diskNotice == nil { try await machine.announce() }
    }
  }

  public func pause() async throws {
    try await enqueue { machine in
      guard machine.record.state == .running else { return }
      try machine.requireSpace()
      try await machine.halt()
      machine.note { $0.state = .paused }
    }.value
  }

  /// Stops the processors. The work is frozen first, so that it goes on only when the guest knows where it is. Its files
  /// are written to the disk, so that losing the memory costs only processes.
  ///
  /// - Parameter idleTime: How long the guest's clock runs on after that, before the processors stop.
  func halt(idlingFor idleTime: Duration = .zero) async throws {
    guard let up else { return }
    let isAsked = record.state == .running && !record.isForeign
    // A guest that does not answer must not prevent it.
    let (isFrozen, isSynced) = try await Thread.attempt(name: "machine") {
      let isFrozen = isAsked && (try? up.control.order(.freeze(.init()), within: .seconds(10))) != nil
      let isSynced = isFrozen && (try? up.control.order(.sync(.init()), within: Machine.bootTime)) != nil
      if idleTime > .zero { usleep(UInt32(idleTime / .microseconds(1))) }
      try up.processors.setPaused(true)
      return (isFrozen, isSynced)
    }
    guard isAsked else { return }
    record.isFrozen = isFrozen
    // Guests of version 0.1.0 confirm the order without knowing it.
    record.isSynced = isSynced && record.boot?.hasEntry == true
  }

  public func resume() async throws {
    try await enqueue { machine in
      guard machine.record.state == .paused else { return }
      // A daemon that is killed in between finishes it.
      try await machine.proceed(writingFirst: true, isDurable: false)
    }.value
  }

  /// Lets a halted machine run; nobody is told before the guest has answered.
  func proceed(isRestored: Bool = false, writingFirst: Bool = false, isDurable: Bool = true) async throws {
    guard let up else { return }
    if writingFirst {
      var running = record
      running.state = .running
      try await Thread.attempt(name: "machine") { [folder, running] in try folder.write(running, isDurable: isDurable) }
    }
    defer {
      record.state = .running
      fleet.changed(self, record)
      watch()
    }
    try await Thread.attempt(name: "machine") { try up.processors.setPaused(false) }
    try await announce(isRestored: isRestored)
  }

  /// Applies what can change without a boot; for a machine that is not running, ports and network only.
  public func update(
    size: (memoryBytes: Int64, cpuCount: UInt32)? = nil, labels: [String: String] = [:],
    describe: @escaping @Sendable (inout CellConfiguration) -> Void
  ) async throws {
    try await enqueue { machine in
      // The network first: a size that is refused must not keep access open that was taken away.
      let addresses = machine.node.addresses(cell: machine.id)
      try machine.record.changeCell(describe)
      let before = machine.record
      if machine.up != nil { try await machine.updateJail() }
      if before.state == .running, addresses != machine.node.addresses(cell: machine.id) {
        try await machine.announce()
      }
      try machine.change { $0.labels.merge(labels) { $1 } }
      guard let size, before.state == .running, let boot = before.boot, size != (before.memoryBytes, before.cpuCount)
      else { return }
      do {
        try await machine.resize(to: min(size.memoryBytes, boot.memoryBytes))
        machine.record.cpuCount = min(size.cpuCount, boot.cpuCount)
        try await machine.updateJail()
        if machine.record.cpuCount != before.cpuCount { try await machine.announce() }
        try machine.change { _ in }
      } catch {
        // Otherwise it would look done, and not be tried again.
        (machine.record.memoryBytes, machine.record.cpuCount) = (before.memoryBytes, before.cpuCount)
        throw error
      }
    }.value
  }

  func updateJail() async throws {
    let layout = try layout
    _ = try await node.updateCell(id, limits: layout.jailLimits, ports: layout.cell.ports, labels: layout.jailLabels)
    guard try await node.status(cell: id).configuration.network != layout.cell.network else { return }
    try await node.updateNetwork(cell: id, layout.cell.network)
    // Stores the network for the next daemon.
    _ = try await node.updateCell(id, limits: layout.jailLimits, ports: layout.cell.ports, labels: layout.jailLabels)
  }

  /// The jail's limit is raised before the guest gets more, and lowered when the guest has had time to give.
  private func resize(to bytes: Int64) async throws {
    guard let up, bytes != record.memoryBytes else { return }
    if bytes > record.memoryBytes {
      if try layout.hardware.memory == .ownFile { try SparseFile.reserve(folder.memory) }
      record.memoryBytes = bytes
      try await updateJail()
    } else if !record.isForeign {
      // The balloon would take it all the same, and the guest's kernel would panic.
      let used = try await up.calls.measure(.init(), options: .init(timeout: Channel.patience)).usedBytes
      // The kernel itself and its page descriptors are not counted there.
      let needed = Int64(min(used, 1 << 50)) + (record.boot?.memoryBytes ?? 0) / 32 + (48 << 20)
      if bytes < needed {
        throw MachineError("spec.memory: the guest needs \(needed >> 20)Mi at present; choose more, or stop it first")
      }
    }
    try await Thread.attempt(name: "machine") { [driver, hardware = try layout.hardware] in
      try driver.setMemory(bytes: bytes, hardware, up.jail.sockets)
    }
    record.memoryBytes = bytes
    let limit = try layout.jailLimits.memoryMax ?? .max
    for _ in 0..<100 where (try? await node.stats(cell: id).memoryBytes) ?? 0 > limit {
      try await Task.sleep(for: .milliseconds(100))
    }
  }

  /// Lets the guest end its work and write its disks, for a while; then kills the hypervisor.
  public func stop() async throws {
    try await enqueue { machine in
      guard machine.record.state != .stopped else { return }
      await machine.waitForBackup()
      var loss: String?
      do {
        // Its memory has data that is not on its disk yet. One with volumes has written everything, and must not run
        // while it does not have them.
        if machine.record.state == .hibernated, !machine.record.keepsHypervisor { try await machine.restore() }
        try await machine.powerOff()
      } catch {
        machine.warn("the guest did not power off, and is killed", error)
        if machine.diskNotice != nil { loss = "it was stopped while the node's disk was full, without its last writes" }
      }
      try await machine.tearDown()
      try machine.noteStopped(loss: loss)
    }.value
  }

  private func powerOff() async throws {
    guard let up else { return }
    watching.take()?.cancel()
    try await Thread.attempt(name: "machine") { [driver, record] in
      try Machine.powerOff(record, driver, up.jail.sockets, up.control, up.processors)
    }
  }

  static func powerOff(
    _ record: Wire.Record, _ driver: any Hypervisor, _ sockets: Sockets, _ control: GuestControl,
    _ processors: Processors
  ) throws {
    let grace = record.boot?.stopGraceMilliseconds.map { Duration.milliseconds($0) }
    try processors.setPaused(false)
    if record.isForeign {
      try driver.pressPowerButton(sockets)
      for _ in 0..<Int((grace ?? stopGrace) / .milliseconds(20)) where sockets.isAlive() { usleep(20_000) }
    } else {
      let longest = record.processes.values.compactMap { $0.status?.configuration.stopGracePeriod }.max()
      try control.order(.powerOff(.init()), within: grace ?? stopGrace + (longest ?? .zero))
    }
  }

  func remove() async throws {
    // Only files of the node outlive it.
    let cell = try? record.cellConfiguration()
    let hasVolumes = !record.isCell && cell?.lentDirectories.isEmpty == false
    if record.state != .stopped, !record.keepsHypervisor,
      cell?.keptDisk != nil || hasVolumes || record.boot?.volumes.contains(where: { !$0.isReadOnly }) == true
    {
      try await stop()
    }
    up?.jail.kill()
    try await enqueue { machine in
      await machine.detach()
      try await machine.removeJail()
      try await Thread.attempt(name: "machine") { [folder = machine.folder] in try folder.remove() }
      machine.isRemoved = true
    }.value
  }
}
