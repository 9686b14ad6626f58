import Model
import RocksDB

/// The quota that a transaction must respect: the owner of its resources, and that owner's limits.
public struct StoreQuota: Sendable {
  public var owner: String
  public var limits: QuotaAmounts

  public init(owner: String, limits: QuotaAmounts) {
    self.owner = owner
    self.limits = limits
  }
}

/// The current use of quotas by owner. The first request for an owner counts its resources on another thread than the
/// writer's; after that, each write updates the count.
struct OwnerUse {
  /// Maximum number of owners whose use is cached.
  static let ownersMax = 4096

  /// The start of a count.
  struct Start: Sendable {
    var snapshot: Snapshot
    /// Writes of the owner up to this point, since the first of its concurrent counts began.
    var changes: QuotaAmounts
    var round: Int
  }

  private enum Amounts {
    /// Not counted yet; the writes since the count began.
    case changes(QuotaAmounts)
    case known(QuotaAmounts)

    var amounts: QuotaAmounts {
      switch self {
      case .changes(let amounts), .known(let amounts): amounts
      }
    }

    func with(_ amounts: QuotaAmounts) -> Amounts {
      switch self {
      case .changes: .changes(amounts)
      case .known: .known(amounts)
      }
    }
  }

  private var owners: [ExactString: Amounts] = [:]
  /// The result of a count that began in an earlier round is discarded.
  private var round = 0

  /// - Throws: `uncounted`.
  func amounts(of owner: String) throws(StoreError) -> QuotaAmounts {
    guard case .known(let amounts) = owners[ExactString(owner)] else { throw .uncounted(owner: owner) }
    return amounts
  }

  /// Begins a count. Must not be called while writes are pending that the database has not received yet.
  ///
  /// - Returns: `nil` when the owner's use is already known.
  mutating func begin(_ owner: String, _ database: Database) throws(StoreError) -> Start? {
    if owners.count >= OwnerUse.ownersMax { forget() }
    let name = ExactString(owner)
    if case .known = owners[name] { return nil }
    let snapshot = try stored { () throws(RocksError) in try database.snapshot() }
    let changes = owners[name]?.amounts ?? QuotaAmounts()
    owners[name] = .changes(changes)
    return Start(snapshot: snapshot, changes: changes, round: round)
  }

  /// Adds the result of a count over its snapshot.
  mutating func end(_ owner: String, _ start: Start, found: QuotaAmounts) {
    let name = ExactString(owner)
    guard start.round == round, case .changes(let changes) = owners[name] else { return }
    var sum = found
    sum += changes
    sum -= start.changes
    owners[name] = .known(sum)
  }

  /// Adds the changes of a transaction.
  ///
  /// - Throws: `quotaExceeded` if it would exceed a limit, or exceed it further; then nothing is added.
  mutating func take(
    _ writes: [PlannedWrite], _ quota: StoreQuota?, _ ofSpecs: [String: QuotaAmounts.OfSpec]
  ) throws(StoreError) {
    guard !owners.isEmpty else { return }
    var changed: [ExactString: QuotaAmounts] = [:]
    for write in writes {
      let owner = ExactString(write.resource.metadata.owner)
      guard var amounts = changed[owner] ?? owners[owner]?.amounts else { continue }
      let ofSpec = ofSpecs[write.resource.kind]
      if let previous = write.previous {
        amounts -= QuotaAmounts(spec: previous.resource.spec, storedBytes: previous.byteCount, ofSpec)
      }
      if !write.isRemoval {
        amounts += QuotaAmounts(spec: write.resource.spec, storedBytes: write.bytes.count, ofSpec)
      }
      changed[owner] = amounts
    }
    if let quota, let after = changed[ExactString(quota.owner)] {
      let before = try amounts(of: quota.owner)
      for name in Quota.allCases where after[name] > before[name] && after[name] > quota.limits[name] {
        throw .quotaExceeded(name, owner: quota.owner, amount: after[name], limit: quota.limits[name])
      }
    }
    for (owner, amounts) in changed { owners[owner] = owners[owner]?.with(amounts) }
  }

  /// Must be called when writes were added here but failed.
  mutating func forget() {
    owners = [:]
    round += 1
  }
}

extension Engine {
  /// Reads how much an owner has stored.
  func use(of owner: String, at snapshot: Snapshot) throws(StoreError) -> QuotaAmounts {
    let prefix = StoreKeys.tuple(owner)
    var cursor = try stored { () throws(RocksError) in
      try Cursor(
        database, keys.resources, from: prefix, to: StoreKeys.end(ofPrefix: prefix), at: snapshot, fillsCache: false)
    }
    var sum = QuotaAmounts()
    while cursor.next() {
      let bytes = cursor.value
      let ofSpec = amounts[StoreKeys.parts(cursor.key)?[1] ?? ""]
      let spec = ofSpec == nil ? nil : try Engine.decode(bytes, "a resource of \(owner)").spec
      sum += QuotaAmounts(spec: spec, storedBytes: bytes.count, ofSpec)
    }
    do { try cursor.check() } catch { throw StoreError(error) }
    return sum
  }
}

extension ResourceStore {
  /// The current use of an owner.
  public func use(of owner: String) async throws(StoreError) -> QuotaAmounts {
    let writer = writer
    return try await counting { () throws(StoreError) in
      let result: Result<QuotaAmounts, StoreError> = await withCheckedContinuation { continuation in
        writer.submit(.use(owner: owner) { continuation.resume(returning: $0) })
      }
      return try result.get()
    }
  }

  /// Runs an operation that needs the use of an owner; if that is not known yet, counts it first.
  func counting<Value: Sendable>(_ body: () async throws(StoreError) -> Value) async throws(StoreError) -> Value {
    // More than one iteration only if writes fail at the same time, or very many owners are active.
    for _ in 0..<8 { do { return try await body() } catch .uncounted(let owner) { try await count(owner) } }
    return try await body()
  }

  private func count(_ owner: String) async throws(StoreError) {
    let (engine, writer) = (engine, writer)
    try await pool.run(for: owner) { () throws(StoreError) in
      let begun = BlockingQueue<Result<OwnerUse.Start?, StoreError>>(countMax: 1)
      writer.submit(.beginCount(owner: owner) { _ = begun.append($0) })
      guard let start = try begun.take(max: 1)?.first?.get() else { return }
      writer.submit(.endCount(owner: owner, start, found: try engine.use(of: owner, at: start.snapshot)))
    }
  }
}
