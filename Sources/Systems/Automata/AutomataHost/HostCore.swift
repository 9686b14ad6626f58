import Async
import Automata

/// The scheduler of many automata on one thread: deadlines, fair sharing between owners, connections, and pending
/// snapshots and reports. Does no I/O and reads no clock: the caller passes times in milliseconds since 1970, which
/// never decrease.
final class HostCore {
  private var slots: [ScheduledAutomaton?] = []
  private var free: [Int] = []
  private var places: [String: Int] = [:]
  private var queue = Heap<Int64>()
  private var turns = OwnerTurns()
  /// Returns the CPU time used so far in nanoseconds, for fair sharing.
  private let measure: () -> Int64
  /// Whether traces are written to files.
  private let keepsFiles: Bool
  /// Scripts may change state that no line of the trace shows, so an automaton that executes ticks is saved at least
  /// this often, in milliseconds.
  static let recordInterval: Int64 = 10_000
  /// Automata that are idle for at least this long, in milliseconds, release memory.
  static let restInterval: Int64 = 1000

  /// Automata that have changed since their last snapshot, in the order of the changes.
  private var dirty: [(slot: Int, since: Int64)] = []
  private var changed: [Int] = []
  /// Values for automata in other cores.
  private(set) var outbox: [Delivery] = []
  private var inbox: [Delivery] = []
  /// Values that did not match the type of the input.
  private(set) var refusedValues: UInt64 = 0

  /// Automata with unwritten trace lines, ordered by the age of the oldest line.
  private var unwritten: [(slot: Int, since: Int64)] = []
  private(set) var traceWrites: [TraceWrite] = []
  /// Whether the disk is slower than the traces. Lines are then buffered, and eventually lost.
  var isTraceBlocked = false

  /// How far the wall clock is ahead of the caller's clock, in milliseconds.
  private(set) var wallOffset: Int64 = 0

  /// Is told when the availability of a port may have changed.
  private let edits: EditSignals

  init(keepsFiles: Bool = false, edits: EditSignals = EditSignals(), measure: @escaping () -> Int64 = { 0 }) {
    self.keepsFiles = keepsFiles
    self.edits = edits
    self.measure = measure
  }

  var count: Int { places.count }

  /// When `advance` must be called next; 0 if it still has work.
  var nextDeadline: Int64? { turns.isEmpty ? queue.first : 0 }

  func takeOutbox() -> [Delivery] {
    defer { outbox = [] }
    return outbox
  }

  func takeTraceWrites() -> [TraceWrite] {
    defer { traceWrites = [] }
    return traceWrites
  }

  subscript(id: String) -> HostedAutomaton? { places[id].flatMap { slots[$0]?.automaton } }

  var ids: [String] { Array(places.keys) }

  // MARK: Lifecycle

  /// Makes an automaton run as specified: starts it, continues from a record, or edits the running automaton.
  ///
  /// - Parameter lastRun: number of the last run with a retained trace.
  func apply(
    _ spec: HostedSpec, record: SnapshotRecord? = nil, lastRun: UInt32 = 0, at now: Int64
  ) throws(HostError) {
    let start = measure()
    defer { if let slot = places[spec.id], let owner = slots[slot]?.owner { turns.charge(owner, measure() - start) } }
    do throws(EngineError) {
      if let slot = places[spec.id], let present = slots[slot]?.automaton {
        present.catchUp(to: now)
        replaceAutomaton(in: slot, with: try edited(present, spec, at: now), at: now)
        settle(slot, at: now, isChanged: true)
      } else {
        try add(spec, record, lastRun, at: now)
      }
    } catch .foreignSnapshot, .inconsistentSnapshot, .notASnapshot {
      // Starting from the beginning would overwrite a state that another version may still be able to read.
      throw .unusableSnapshot
    } catch {
      throw HostError(error)
    }
    route(at: now)
  }

  /// - Returns: the automaton that runs the new specification, which may be the same one.
  private func edited(
    _ present: HostedAutomaton, _ spec: HostedSpec, at now: Int64
  ) throws(EngineError) -> HostedAutomaton {
    let keepsTrace = keepsFiles && spec.trace != nil
    let wasStopped = present.spec.isStopped
    // Before the edit, which may enter states.
    if spec.isStopped { present.keepStopped() }
    if present.spec.revision == spec.revision || present.spec.behaves(like: spec) {
      // The lines so far belong to files, and to a header, of the earlier specification.
      if !keepsTrace || present.spec.automaton.hash != spec.automaton.hash { writeTrace(of: present) }
      try present.update(to: spec, keepsFiles: keepsTrace)
      if wasStopped, !spec.isStopped { try present.startAgain(at: now) }
      return present
    }
    present.endSteps()
    finishRun(of: present)
    if spec.onChange == .keep, let next = present.migrated(to: spec, at: now, keepsFiles: keepsTrace) {
      // The edit may have added safe values.
      if spec.isStopped { next.keepStopped() }
      if wasStopped, !spec.isStopped { try next.startAgain(at: now) }
      return next
    }
    return try begin(spec, carrying: present, lastRun: present.trace.lastRun, at: now)
  }

  /// Gives a slot to the successor of its automaton. Does nothing if the automaton is the same.
  private func replaceAutomaton(in slot: Int, with successor: HostedAutomaton, at now: Int64) {
    guard let present = slots[slot], present.automaton !== successor else { return }
    assert(present.automaton.spec.id == successor.spec.id)
    slots[slot] = ScheduledAutomaton(successor, owner: present.owner, at: now)
  }

  /// A new run.
  private func begin(
    _ spec: HostedSpec, carrying earlier: HostedAutomaton?, lastRun: UInt32, at now: Int64
  ) throws(EngineError) -> HostedAutomaton {
    let automaton = HostedAutomaton(
      spec, origin: spec.origin(at: now), lastRun: lastRun, keepsFiles: keepsFiles && spec.trace != nil,
      wallOffset: wallOffset)
    try automaton.begin(carrying: earlier)
    guard spec.isStopped else { return automaton }
    // A replay starts the automaton at once, unless the trace begins with a snapshot.
    return automaton.retimed(wallOffset: wallOffset, at: now) ?? automaton
  }

  /// Passes on what an automaton has produced, before another one replaces it.
  private func finishRun(of automaton: HostedAutomaton) {
    if automaton.trace.hasLinesToWrite { writeTrace(of: automaton) }
    inbox += automaton.takeDeliveries()
  }

  /// Returns the specification that ran when a record was made.
  ///
  /// - Returns: `nil` for an edited automaton whose record is too old to say what ran. It starts from the beginning.
  private static func spec(before spec: HostedSpec, in record: SnapshotRecord) throws(EngineError) -> HostedSpec? {
    guard let definition = record.definition else { return record.revision == spec.revision ? spec : nil }
    guard let before = definition.spec(before: spec, revision: record.revision) else { throw .foreignSnapshot }
    return before
  }

  private func add(
    _ spec: HostedSpec, _ record: SnapshotRecord?, _ lastRun: UInt32, at now: Int64
  ) throws(EngineError) {
    let keepsFiles = keepsFiles && spec.trace != nil
    var continued: HostedAutomaton?
    // The state in the snapshot is already on disk.
    var isRecorded = false
    if let record, let before = try Self.spec(before: spec, in: record) {
      let restored = try HostedAutomaton(
        before, record, at: now, lastRun: lastRun, keepsFiles: keepsFiles, wallOffset: wallOffset)
      let next = try edited(restored, spec, at: now)
      isRecorded =
        try !next.continueFromRecord(at: now) && record.revision == spec.revision && record.definition != nil
      if before.isStopped != spec.isStopped { isRecorded = false }
      continued = next
    }
    let automaton = if let continued { continued } else { try begin(spec, carrying: nil, lastRun: lastRun, at: now) }
    let slot = free.popLast() ?? slots.count
    if slot == slots.count { slots.append(nil) }
    assert(slots[slot] == nil, "a free slot must be empty")
    slots[slot] = ScheduledAutomaton(automaton, owner: turns.join(spec.owner), at: now)
    places[spec.id] = slot
    assert(places.count + free.count == slots.count, "every slot is either in use or free")
    settle(slot, at: now, isChanged: true, isRecorded: isRecorded)
  }

  /// Puts the outputs of an automaton to their safe values, and tells its readers and connections.
  func secure(_ id: String, at now: Int64) {
    guard let slot = places[id] else { return }
    slots[slot]?.automaton.secure()
    settle(slot, at: now, isChanged: false)
    route(at: now)
  }

  /// Follows a wall clock that was set. Every automaton begins a new trace, since the header holds the time of day.
  func setWallOffset(_ offset: Int64, at now: Int64) {
    wallOffset = offset
    for slot in slots.indices {
      guard let present = slots[slot]?.automaton else { continue }
      present.endSteps()
      present.catchUp(to: now)
      finishRun(of: present)
      replaceAutomaton(in: slot, with: present.retimed(wallOffset: offset, at: now) ?? present, at: now)
      settle(slot, at: now, isChanged: true)
    }
    route(at: now)
  }

  /// - Returns: whether the automaton existed.
  @discardableResult
  func remove(_ id: String) -> Bool {
    guard let slot = places.removeValue(forKey: id) else { return false }
    assert(slots[slot] != nil, "an id must lead to an automaton")
    slots[slot]?.automaton.finishSubscriptions()
    if let owner = slots[slot]?.owner { turns.leave(owner) }
    slots[slot] = nil
    queue.set(slot, nil)
    free.append(slot)
    assert(places.count + free.count == slots.count, "every slot is either in use or free")
    return true
  }

  /// - Parameters:
  ///   - command: `nil` to continue the ticks of a `step`.
  ///   - slice: time limit for the ticks of a `step`, in nanoseconds.
  /// - Returns: whether ticks are left.
  @discardableResult
  func perform(
    _ command: LiveCommand?, on id: String, at now: Int64, for slice: Int64 = .max
  ) throws(HostError) -> Bool {
    guard let slot = places[id], let scheduled = slots[slot] else { throw .noSuchAutomaton(id) }
    let automaton = scheduled.automaton
    let start = measure()
    defer {
      turns.charge(scheduled.owner, measure() - start)
      settle(slot, at: now, isChanged: true)
      route(at: now)
    }
    if let command { try automaton.perform(command, at: now) }
    while automaton.isStepping, measure() - start < slice { automaton.step() }
    return automaton.isStepping
  }

  /// Aborts all unfinished `step` commands.
  func endSteps() { for scheduled in slots { scheduled?.automaton.endSteps() } }

  /// Sets the outgoing connections of an automaton. New connections transfer the current values immediately.
  ///
  /// - Parameter fresh: a target that has not received any values yet.
  func connect(_ id: String, _ outgoing: [ResolvedLink], fresh: String? = nil, at now: Int64) {
    guard let slot = places[id], let automaton = slots[slot]?.automaton else { return }
    automaton.connect(outgoing, newTarget: fresh)
    settle(slot, at: now, isChanged: false)
    route(at: now)
  }

  /// Sets the inactive connections of an automaton.
  func setLinkProblems(_ id: String, _ problems: [String], at now: Int64) {
    guard let slot = places[id], let automaton = slots[slot]?.automaton, automaton.linkProblems != problems else {
      return
    }
    automaton.linkProblems = problems
    settle(slot, at: now, isChanged: false)
  }

  /// Delivers values from other cores. Values for a missing target are dropped: its sources send again once it exists.
  func deliver(_ deliveries: [Delivery], at now: Int64) {
    inbox += deliveries.filter { places[$0.target] != nil }
    route(at: now)
  }

  // MARK: Time

  /// Executes the ticks that are due, alternating between owners, until none is left or `slice` nanoseconds have
  /// passed.
  func advance(to now: Int64, for slice: Int64 = .max) {
    let start = measure()
    var last = start
    call(to: now)
    while last - start < slice, let slot = turns.next() {
      guard let scheduled = slots[slot], scheduled.isWaiting else { continue }
      slots[slot]?.isWaiting = false
      if let deadline = scheduled.automaton.deadline, deadline <= now {
        scheduled.automaton.tick(dueAt: deadline, at: now, isThrottled: scheduled.isThrottled)
        settle(slot, at: now, isChanged: false)
      }
      let time = measure()
      turns.charge(scheduled.owner, time - last)
      last = time
      call(to: now)
    }
    route(at: now)
  }

  /// Moves automata whose deadline has come to the queues of their owners.
  private func call(to now: Int64) {
    while let due = queue.firstEntry, due.element <= now {
      queue.set(due.slot, nil)
      guard var scheduled = slots[due.slot], !scheduled.isWaiting else { continue }
      scheduled.isWaiting = true
      scheduled.isThrottled = turns.isAhead(scheduled.owner)
      slots[due.slot] = scheduled
      turns.add(due.slot, of: scheduled.owner)
    }
  }

  /// Updates deadlines, deliveries and pending writes after an automaton has changed.
  private func settle(_ slot: Int, at now: Int64, isChanged: Bool, isRecorded: Bool = false) {
    guard let scheduled = slots[slot] else { return }
    let automaton = scheduled.automaton
    let deadline = automaton.deadline
    queue.set(slot, deadline)
    if (deadline ?? .max) - now >= HostCore.restInterval { automaton.rest() }
    inbox += automaton.takeDeliveries()
    if automaton.trace.hasLinesToWrite { hold(slot, automaton, at: now) }
    if automaton.takeAvailabilityChange() { edits.signal(automaton.spec) }
    let needsReport = automaton.takeStatusChange() || isChanged
    let isRecordOld = now - scheduled.recordedAt >= HostCore.recordInterval && deadline != nil
    if needsReport || isRecordOld, scheduled.dirtySince == nil, !isRecorded {
      slots[slot]?.dirtySince = now
      dirty.append((slot, now))
    }
    if needsReport, !scheduled.isReportPending {
      slots[slot]?.isReportPending = true
      changed.append(slot)
    }
  }

  private func route(at now: Int64) {
    // Each round delivers what the previous one has sent. This terminates, since setting an input does not change
    // outputs.
    while !inbox.isEmpty {
      let deliveries = inbox
      inbox = []
      for delivery in deliveries {
        guard let slot = places[delivery.target], let automaton = slots[slot]?.automaton else {
          outbox.append(delivery)
          continue
        }
        if !automaton.accept(delivery, at: now) { refusedValues += 1 }
        settle(slot, at: now, isChanged: false)
      }
    }
  }

  // MARK: Traces

  private func hold(_ slot: Int, _ automaton: HostedAutomaton, at now: Int64) {
    if automaton.trace.needsFlush, !isTraceBlocked { return writeTrace(of: automaton) }
    guard slots[slot]?.unwrittenSince == nil else { return }
    slots[slot]?.unwrittenSince = now
    unwritten.append((slot, now))
  }

  /// Drops the unwritten lines of an automaton whose file could not be written, and begins a new run.
  func loseTrace(of id: String, at now: Int64) {
    guard let slot = places[id], let automaton = slots[slot]?.automaton else { return }
    automaton.loseTrace()
    if automaton.trace.hasLinesToWrite { hold(slot, automaton, at: now) }
  }

  /// Prepares the unwritten lines of an automaton for writing. One that is being restored has no slot yet.
  private func writeTrace(of automaton: HostedAutomaton) {
    if let slot = places[automaton.spec.id] { slots[slot]?.unwrittenSince = nil }
    traceWrites += automaton.takeTraceWrites()
  }

  /// Prepares trace lines for writing that are at least `age` milliseconds old.
  func writeTraces(age: Int64, at now: Int64) {
    guard !isTraceBlocked else { return }
    var taken = 0
    for (slot, since) in unwritten {
      guard now - since >= age else { break }
      // Skips automata whose lines have been written since.
      if let scheduled = slots[slot], scheduled.unwrittenSince == since { writeTrace(of: scheduled.automaton) }
      taken += 1
    }
    unwritten.removeFirst(taken)
  }

  /// Prepares all unwritten trace lines of one automaton for writing.
  func writeTrace(of id: String) { if let automaton = self[id] { writeTrace(of: automaton) } }

  // MARK: Snapshots and reports

  /// How long records and trace lines wait before they are written, in milliseconds.
  struct Ages {
    var record: Int64
    var trace: Int64
  }

  /// When the next report, record or trace line is due.
  func nextChore(after ages: Ages) -> Int64? {
    guard changed.isEmpty else { return 0 }
    let due = min(
      dirty.first.map { $0.since + ages.record } ?? .max, unwritten.first.map { $0.since + ages.trace } ?? .max)
    return due < .max ? due : nil
  }

  /// Records of automata that changed at least `age` milliseconds ago, oldest first.
  func takeRecords(max count: Int, age: Int64, at now: Int64) -> [(id: String, bytes: [UInt8])] {
    var records: [(id: String, bytes: [UInt8])] = []
    var taken = 0
    for (slot, since) in dirty {
      guard now - since >= age, records.count < count else { break }
      taken += 1
      // The slot may have been reused.
      guard let automaton = slots[slot]?.automaton, slots[slot]?.dirtySince == since else { continue }
      slots[slot]?.dirtySince = nil
      // During a `step` the automaton counts as running; the end of the step marks it as changed again.
      if automaton.isStepping { continue }
      slots[slot]?.recordedAt = now
      do throws(EngineError) {
        records.append((automaton.spec.id, try automaton.record().bytes))
      } catch {
        // If the state cannot be saved, the last snapshot remains.
        continue
      }
    }
    dirty.removeFirst(taken)
    return records
  }

  /// Makes the records of automata due although they have not changed. Unknown ids are ignored.
  func markUnsaved(_ ids: [String], at now: Int64) {
    for slot in ids.compactMap({ places[$0] }) where slots[slot]?.dirtySince == nil {
      slots[slot]?.dirtySince = now
      dirty.append((slot, now))
    }
  }

  /// Statuses of changed automata, oldest change first.
  func takeChanged(max count: Int) -> [AutomatonStatus] {
    var statuses: [AutomatonStatus] = []
    var taken = 0
    for slot in changed {
      guard statuses.count < count else { break }
      taken += 1
      // The slot may have been reused.
      guard let scheduled = slots[slot], scheduled.isReportPending else { continue }
      slots[slot]?.isReportPending = false
      statuses.append(scheduled.automaton.status)
    }
    changed.removeFirst(taken)
    return statuses
  }

  /// - Parameter owner: only automata of this owner; `nil` for all.
  func statuses(owner: String? = nil) -> [AutomatonStatus] {
    slots.compactMap { scheduled in
      guard let automaton = scheduled?.automaton, owner == nil || automaton.spec.owner == owner else { return nil }
      return automaton.status
    }
  }

  var counters: Counters {
    var sum = Counters()
    for case let scheduled? in slots { sum.add(scheduled.automaton.counters) }
    return sum
  }
}
