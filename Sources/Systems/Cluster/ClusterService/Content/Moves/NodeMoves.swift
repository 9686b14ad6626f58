import Archive
import Async
import ClusterAPI
import Control
import Gateway
import JSON
import Logging
import Model
import Store
import System

/// A node's side of moves: what it has halted, and what it has received.
///
/// Both are on the disk before the leader learns of them, and the control loop holds them from its start. So a source that
/// restarts accepts no write that the copy lacks, and a target starts nothing before its data is in place.
actor NodeMoves {
  static let (sending, receiving) = ("move-out", "move-in")
  private static let adoptionRetryDelay = Duration.seconds(5)

  let store: ResourceStore
  let membership: Membership
  let kinds: MovableKinds
  private let path: String
  private let logger = Logger("moves")
  private(set) var controller: Controller?
  /// By uid, as the file has them.
  private(set) var held: [String: HeldResource] = [:] {
    didSet {
      changes.update { $0 += 1 }
      watch.noteChange(hasMoves: !held.isEmpty)
    }
  }
  nonisolated let watch = MoveWatch()
  /// Uids that a call is working on.
  var busy: Set<String> = [] { didSet { changes.update { $0 += 1 } } }
  /// For those who wait for a change of either.
  let changes = Monitor(0)
  /// Counts the changes of ``held``; an answer of the leader says nothing about what was changed after the question.
  private var version = 0
  private var versions: [String: Int] = [:]
  /// `nil` on a worker.
  private var arrivals: Arrivals?
  private var adoptAt: [String: ContinuousClock.Instant] = [:]

  private nonisolated let executor = QueueExecutor("aether.moves")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ context: ServiceContext) throws {
    (store, membership, kinds) = (context.store, context.membership, MovableKinds(context))
    path = context.folders.state + "/moves.json"
    guard membership.node != nil, let bytes = try Files.readIfPresent(path, limit: 256 << 20) else { return }
    let entries = try (JSON.parse(bytes).arrayValue ?? []).map { try HeldResource($0) }
    let held = Dictionary(entries.map { ($0.uid, $0) }) { $1 }
    self.held = held
    membership.initialHolds.withLock { $0.merge(held.mapValues(\.hold)) { $1 } }
  }

  func reclaimArrivals(in state: String) async throws {
    var found = try Arrivals(in: state)
    try await found.reclaim(kinds: Array(kinds.keepers.keys), for: membership.node ?? "", in: store)
    arrivals = found
  }

  /// Continues what an earlier daemon has left.
  func start(_ controller: Controller) async {
    self.controller = controller
    watch.noteChange(hasMoves: !held.isEmpty)
    for (kind, keeper) in kinds.keepers {
      await attempt("continue a move") {
        for name in (try? Files.names(in: keeper.staging)) ?? [] where held[name]?.isArriving != true {
          try await discard("\(keeper.staging)/\(name)", of: keeper)
        }
        var halted: [Resource] = []
        for entry in held.values where !entry.isArriving && entry.key.kind == kind {
          if let resource = try await hosted(entry.key, entry.uid) { halted.append(resource) }
        }
        _ = try await keeper.halt(halted)
      }
    }
  }

  func hosted(_ key: ResourceKey, _ uid: String) async throws -> Resource? {
    try await store.find(key).flatMap { $0.metadata.uid == uid && membership.hosts($0) ? $0 : nil }
  }

  func discard(_ folder: String, of keeper: any DataKeeper) async throws {
    if Files.exists(folder) { try await Thread.attempt(name: "cluster") { try keeper.discard(folder) } }
  }

  /// Waits until all that the services have written for these kinds is on the disk.
  func sync(_ entries: [HeldResource]) async throws {
    for folder in Set(entries.compactMap { kinds.keepers[$0.key.kind]?.staging }) {
      try await Thread.attempt(name: "cluster") { try FileTree.syncFileSystem(of: folder) }
    }
  }

  private func attempt(_ purpose: String, _ work: () async throws -> Void) async {
    do { try await work() } catch {
      if !Task.isCancelled { logger.error("cannot " + purpose, ["error": .init(error)]) }
    }
  }

  // MARK: Holding

  func hold(_ entries: [HeldResource]) async throws {
    guard !entries.isEmpty else { return }
    try write(held.merging(entries.map { ($0.uid, $0) }) { $1 })
    version += 1
    for entry in entries { versions[entry.uid] = version }
    await controller?.hold(Dictionary(entries.map { ($0.uid, $0.hold) }) { $1 })
  }

  /// Forgets them, lets the control loop go on, and removes what is left of received data.
  private func release(_ entries: [HeldResource]) async throws {
    guard !entries.isEmpty else { return }
    var rest = held
    for entry in entries { (rest[entry.uid], versions[entry.uid], adoptAt[entry.uid]) = (nil, nil, nil) }
    try write(rest)
    await controller?.release(entries.map(\.uid))
    let folders = entries.filter(\.isArriving).compactMap { entry in
      kinds.keepers[entry.key.kind].map { (keeper: $0, path: "\($0.staging)/\(entry.uid)") }
    }
    try await Thread.attempt(name: "cluster") { for (keeper, path) in folders { try keeper.discard(path) } }
  }

  private func write(_ new: [String: HeldResource]) throws {
    try Files.replace(path, with: JSON.array(new.values.map(\.json)).bytes(), mode: 0o600, durable: true)
    held = new
  }

  /// Runs `work` on those that nothing else is working on.
  private func claiming(_ entries: [HeldResource], _ work: ([HeldResource]) async -> Void) async {
    let free = entries.filter { busy.insert($0.uid).inserted }
    await work(free)
    busy.subtract(free.map(\.uid))
  }

  // MARK: The end of a move

  /// Adopts the data of resources that have been placed here, and lets go of those that have left.
  ///
  /// - Returns: whether none was due, so that only a change can make one due.
  func review() async -> Bool {
    let before = version
    var due: [HeldResource] = []
    var unread = held.count
    for entry in held.values where adoptAt[entry.uid] ?? .now <= .now {
      await attempt("read a resource") {
        if try await (hosted(entry.key, entry.uid) != nil) == entry.isArriving { due.append(entry) }
        unread -= 1
      }
    }
    await claiming(unchanged(due, since: before)) { entries in
      var done: [HeldResource] = []
      for entry in entries { if await adopt(entry) { done.append(entry) } }
      await attempt("finish a move") {
        try await sync(done.filter(\.isArriving))
        var revisions: [String: Int64?] = [:]
        for entry in done where entry.keepsData && arrivals != nil {
          revisions[entry.uid] = .some(try await hosted(entry.key, entry.uid)?.metadata.revision)
        }
        if !revisions.isEmpty { try await Arrivals.raiseMark(for: revisions, of: membership.node ?? "", in: store) }
        try arrivals?.record(revisions)
        for entry in done { try await kinds.keepers[entry.key.kind]?.release(entry.uid, hasLeft: !entry.isArriving) }
        try await release(done)
      }
    }
    return due.isEmpty && unread == 0
  }

  /// - Returns: whether its data is in place, if any has come.
  private func adopt(_ entry: HeldResource) async -> Bool {
    guard entry.isArriving, let keeper = kinds.keepers[entry.key.kind] else { return true }
    do {
      guard let resource = try await hosted(entry.key, entry.uid) else { return false }
      if resource.isDeleting { return true }
      // The loop may still be removing an earlier copy.
      guard await controller?.isAtRest(entry.uid) == true else { return false }
      try await keeper.adopt(resource, from: "\(keeper.staging)/\(entry.uid)")
      return true
    } catch {
      adoptAt[entry.uid] = .now + Self.adoptionRetryDelay
      let message = "its data has arrived, but cannot be put in place: \(APIError(moving: error).message)"
      await controller?.hold([entry.uid: Hold(removesWork: false, message: message)])
      return false
    }
  }

  /// Undoes what was done for moves that will not be completed.
  ///
  /// - Parameter ask: ``LeaderMoves/abandoned(among:on:)``.
  func settle(asking ask: @Sendable ([HeldResource]) async throws -> [String]) async {
    let (before, entries) = (version, held.values.filter { !busy.contains($0.uid) })
    // Without a leader everything stays as it is: the move may have been completed.
    guard !entries.isEmpty, let abandoned = try? await Set(ask(entries)) else { return }
    await claiming(unchanged(entries.filter { abandoned.contains($0.uid) }, since: before)) { entries in
      await attempt("undo a move") {
        for entry in entries where !entry.isArriving {
          try await kinds.keepers[entry.key.kind]?.release(entry.uid, hasLeft: false)
        }
        try await release(entries)
      }
    }
  }

  private func unchanged(_ entries: [HeldResource], since version: Int) -> [HeldResource] {
    entries.filter { held[$0.uid] != nil && versions[$0.uid] ?? 0 <= version }
  }
}

extension APIError {
  init(moving error: any Error) { self = error as? APIError ?? APIError(.failedPrecondition, "\(error)") }
}
