import AgentsSchema
import Model
import Protobuf
import Synchronization
import System

/// The file `record` in an agent's folder, which names its sandboxes and holds its keys and counters.
final class RecordFile {
  private static let version: UInt32 = 1

  private(set) var record = Kept.Agent(version: RecordFile.version) {
    didSet {
      let users = record.usedBy
      if users != oldValue.usedBy { context.fleet.sandboxUsers.withLock { $0.formUnion(users) } }
    }
  }
  /// Why the file cannot be read. A file that cannot be read is never overwritten.
  private(set) var readFailure: String?
  /// Whether the agent has been erased or retired, after which nothing is written.
  private(set) var isClosed = false

  private let context: AgentContext
  private let indexEntries: IndexEntries

  init(_ context: AgentContext, _ indexEntries: IndexEntries) {
    self.context = context
    self.indexEntries = indexEntries
  }

  private var path: String { context.folder + "/record" }

  var exists: Bool { Files.exists(path) }

  /// Reads the record in an agent's folder, or returns `nil` if the folder has none.
  static func read(in folder: String) throws -> Kept.Agent? {
    guard let bytes = try Files.readIfPresent(folder + "/record") else { return nil }
    let stored = try Kept.Agent(serialized: bytes)
    guard stored.version == version else {
      throw APIError(.internal, "its version is \(stored.version); this daemon reads \(version)")
    }
    return stored
  }

  /// Loads the record that an earlier daemon has left.
  ///
  /// - Throws: if it cannot be read, or is missing although the resource says that a sandbox was created.
  func load(for declaration: Declaration) throws {
    if let stored = try Self.read(in: context.folder) {
      replace(with: stored)
      if stored.sandbox?.diskBytes == 0 { addMissingDiskSize(declaration.spec.diskBytes) }
    } else if declaration.resource.status.isolation != nil, !declaration.resource.isDeleting {
      throw APIError(.internal, "it is missing; restore the folders agents and machines, or delete the agent")
    }
  }

  func markUnreadable(_ error: any Error) { readFailure = "\(path) cannot be read: \(error.reason)" }

  func requireReadable() throws {
    if let readFailure { throw APIError(.failedPrecondition, readFailure) }
  }

  /// Changes the record and writes it durably. Nothing changes if it cannot be written.
  func save(_ change: (inout Kept.Agent) throws -> Void = { _ in }) throws {
    try requireReadable()
    if isClosed { throw context.beingDeletedError }
    var new = record
    try change(&new)
    try Files.makeDirectory(context.folder, mode: 0o700)
    try Files.replace(path, with: new.serialized(), mode: 0o600, durable: true)
    if record.sandbox == nil { try Files.sync(directory: context.fleet.directory) }
    replace(with: new)
  }

  /// Changes values that may be lost in a crash, such as counters. The next ``save(_:)`` writes them.
  func updateInMemory(_ change: (inout Kept.Agent) -> Void) {
    var new = record
    change(&new)
    assert(new.sandboxes == record.sandboxes, "a change of sandboxes must be saved")
    record = new
  }

  /// Refuses all further writes.
  func close() { isClosed = true }

  /// Completes a record from a release in which disks could not grow, so that they have the size in the specification.
  private func addMissingDiskSize(_ diskBytes: Int64) {
    var new = record
    new.sandbox?.diskBytes = diskBytes
    for index in new.checkpoints.indices { new.checkpoints[index].diskBytes = diskBytes }
    replace(with: new)
    do { try save() } catch { context.warn("cannot write the record", error) }
  }

  private func replace(with new: Kept.Agent) {
    indexEntries.replaceSandbox(record.sandbox?.id, with: new.sandbox?.id)
    record = new
  }
}

extension Kept.Agent {
  /// The ids of the agent's sandbox and of its checkpoints.
  var sandboxes: [String] { ((sandbox.map { [$0] } ?? []) + checkpoints).map(\.id) }

  var isMachine: Bool { lineage?.isMachine == true }
}
