import Async
import System
import Bytes
import Crypto
import GuestProtocol
import Hypervisors
import Logging

/// The snapshots of a node by the uids of their resources, and spares: clones that wait, paused, to be taken.
public actor Snapshots {
  /// Spares go when nobody has cloned their snapshot for this long.
  private static let spareTime = Duration.seconds(600)
  private static let sparesMax = 16

  private struct Entry {
    let snapshot: Snapshot
    /// Once in the life of a daemon, before the first clone.
    var check: Task<Void, any Error>?
    var spares: [Machine] = []
    var keeper: Task<Void, Never>?
  }

  private let directory: String
  private var entries: [String: Entry] = [:]

  init(directory: String) throws {
    self.directory = directory
    for (id, record) in try MachineFleet.records(in: directory) {
      entries[id] = Entry(
        snapshot: Snapshot(
          folder: Folder(path: "\(directory)/\(id)"), record: record,
          driver: try MachineOptions.hypervisor(record.driver)))
    }
  }

  public var records: [Wire.Record] { entries.values.map(\.snapshot.record) }
  public func record(_ id: String) -> Wire.Record? { entries[id]?.snapshot.record }
  public func spareCount(_ id: String) -> Int { entries[id]?.spares.count ?? 0 }

  public func take(_ id: String, of machine: Machine) async throws {
    guard entries[id] == nil else { return }
    let folder = Folder(path: "\(directory)/\(id)")
    do {
      let copy = try await machine.snapshot(into: folder)
      entries[id] = Entry(
        snapshot: try await Thread.attempt(name: "machine") { try copy.sealed(as: id) }, check: Task {})
    } catch {
      try await Thread.attempt(name: "machine") { try folder.remove() }
      throw error
    }
    keepSpares(id, machine.fleet, after: .zero)
  }

  func folder(of id: String) -> String? { entries[id]?.snapshot.folder.path }

  /// Takes an accepted folder of another node. Does nothing once that is gone.
  public func adopt(_ path: String, as id: String) async throws {
    guard let record = try Folder(path: path).read() else { return }
    let (folder, driver) = (Folder(path: "\(directory)/\(id)"), try MachineOptions.hypervisor(record.driver))
    try await remove(id)
    try await Folder(path: path).move(over: folder)
    entries[id] = Entry(snapshot: Snapshot(folder: folder, record: record, driver: driver))
  }

  /// Its clones go on: they have links to its files.
  public func remove(_ id: String) async throws {
    await dismiss(entries.removeValue(forKey: id))
    try await Thread.attempt(name: "machine") { [directory] in try Folder(path: "\(directory)/\(id)").remove() }
  }

  func clone(_ id: String, _ fleet: MachineFleet) async throws -> Machine {
    // The next spare must not take the processor from this clone's first work.
    defer { keepSpares(id, fleet, after: .milliseconds(500)) }
    while let spare = entries[id]?.spares.popLast() {
      if await spare.up?.jail.isAlive == true { return spare }
      await discard([spare])
    }
    return try await makeClone(id, fleet)
  }

  private func makeClone(_ id: String, _ fleet: MachineFleet) async throws -> Machine {
    guard let snapshot = entries[id]?.snapshot else { throw MachineError("the snapshot is not ready") }
    if entries[id]?.check == nil {
      entries[id]?.check = Task { try await Thread.attempt(name: "machine") { try snapshot.check() } }
    }
    do { try await entries[id]?.check?.value } catch let error as SystemError {
      // It says nothing about the snapshot, and may pass.
      entries[id]?.check = nil
      throw error
    }
    let name = MachineFleet.clonePrefix + Hex.encode(SecureRandom.bytes(12))
    let folder = fleet.folder(name)
    do {
      return try Machine(id: name, await Thread.attempt(name: "machine") { try snapshot.clone(into: folder) }, fleet)
    } catch {
      try folder.remove()
      throw error
    }
  }

  private func keepSpares(_ id: String, _ fleet: MachineFleet, after delay: Duration) {
    let earlier = entries[id]?.keeper
    earlier?.cancel()
    entries[id]?.keeper = Task {
      await earlier?.value
      guard (try? await Task.sleep(long: delay)) != nil else { return }
      do {
        while !Task.isCancelled, spareCount(id) < fleet.options.spares,
          entries.values.reduce(0, { $0 + $1.spares.count }) < Self.sparesMax
        {
          // In a task of its own: one that has been begun is finished.
          try await Task { try await addSpare(id, fleet) }.value
        }
      } catch { Logger("machines").warning("cannot prepare a clone", ["error": .string("\(error)")]) }
      guard (try? await Task.sleep(long: Self.spareTime)) != nil else { return }
      let unused = entries[id]?.spares ?? []
      entries[id]?.spares = []
      await discard(unused)
    }
  }

  private func addSpare(_ id: String, _ fleet: MachineFleet) async throws {
    let spare = try await makeClone(id, fleet)
    do { try await spare.warmUp() } catch {
      await discard([spare])
      throw error
    }
    if entries[id]?.spares.append(spare) == nil { await discard([spare]) }
  }

  private func discard(_ spares: [Machine]) async {
    for spare in spares {
      do { try await spare.remove() } catch { await spare.warn("cannot remove a waiting clone", error) }
    }
  }

  private func dismiss(_ entry: Entry?) async {
    entry?.keeper?.cancel()
    await entry?.keeper?.value
    await discard(entry?.spares ?? [])
  }

  func close() async {
    while let (_, entry) = entries.popFirst() { await dismiss(entry) }
  }
}
