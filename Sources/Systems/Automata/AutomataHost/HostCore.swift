import Async
import Automata

/// The scheduler of many automata on one thread: deadlines, fair sharing between owners, connections, and pending
/// snapshots and reports. Does no I/O and reads no clock: the caller passes times in milliseconds since 1970, which
/// never decrease.
final class HostCore {
  private var slots: [HostedAutomaton?] = []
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
  private(set) var outbox: [HostedAutomaton.Delivery] = []
  private var inbox: [HostedAutomaton.Delivery] = []
  /// Values that did not match the type of the input.
  private(set) var refusedValues: UInt64 = 0

  /// Automata with unwritten trace lines, ordered by the age of the oldest line.
  private var unwritten: [(slot: Int, since: Int64)] = []
  private(set) var traceWrites: [TraceWrite] = []
  /// Whether the disk is slower than the traces. Lines are then buffered, and eventually lost.
  var isTraceBlocked = false

  /// How far the wall clock is ahead of the caller's clock, in milliseconds.
  private(set) var wallOffset: Int64 = 0

  init(keepsFiles: Bool = false, measure: @escaping () -> Int64 = { 0 }) {
    self.keepsFiles = keepsFiles
    self.measure = measure
  }

  var count: Int { places.count }

  /// When `advance` must be called next; 0 if it still has work.
  var nextDeadline: Int64? { turns.isEmpty ? queue.first : 0 }

  func takeOutbox() -> [HostedAutomaton.Delivery] {
    defer { outbox = [] }
    return outbox
  }

  func takeTraceWrites() -> [TraceWrite] {
    defer { traceWrites = [] }
    return traceWrites
  }

  subscript(id: String) -> HostedAutomaton? { places[id].flatMap { slots[$0] } }

  var ids: [String] { Array(places.keys) }

  // MARK: Lifecycle

  /// Makes an automaton run as specified: starts it, continues from a record, or edits the running automaton.
  ///
  /// - Parameter lastRun: number of the last run with a retained trace.
  func apply(
    _ spec: HostedSpec, record: SnapshotRecord? = nil, lastRun: UInt32 = 0, at now: Int64
  ) throws(HostError) {
    let start = measure()
    defer { if let automaton = self[spec.id] { turns.charge(automaton.turn, measure() - start) } }
    do throws(EngineError) {
      if let slot = places[spec.id], let present = slots[slot] {
        present.catchUp(to: now)
        slots[slot] = try edited(present, spec, at: now)
        settle(slot, at: now, isChanged: true)
      } else {
        try add(spec, record, lastRun, at: now)
      }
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
      if !keepsTrace || present.spec.automaton.hash != spec.automaton.hash { traceWrites += present.takeTraceWrites() }
      try present.takeOver(spec)
      present.keepsFiles = keepsTrace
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
    return try begin(spec, carrying: present, lastRun: present.lastRun, at: now)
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
    if automaton.hasLinesToWrite { traceWrites += automaton.takeTraceWrites() }
    if !automaton.outgoing.isEmpty { inbox += automaton.takeDeliveries() }
  }

  private func add(
    _ spec: HostedSpec, _ record: SnapshotRecord?, _ lastRun: UInt32, at now: Int64
  ) throws(EngineError) {
    let keepsFiles = keepsFiles && spec.trace != nil
    var automaton: HostedAutomaton?
    // The state in the snapshot is already on disk.
    var isRecorded = false
    if let record,
      let before = record.definition?.spec(before: spec, revision: record.revision)
        ?? (record.revision == spec.revision ? spec : nil)
    {
      do throws(EngineError) {
        let restored = try HostedAutomaton(
          before, record, at: now, lastRun: lastRun, keepsFiles: keepsFiles, wallOffset: wallOffset)
        let next = try edited(restored, spec, at: now)
        isRecorded = try !next.goOn(at: now) && record.revision == spec.revision && record.definition != nil
        if before.isStopped != spec.isStopped { isRecorded = false }
        automaton = next
      } catch .foreignSnapshot {
        // Another version of this program wrote it: start from the beginning.
      } catch .inconsistentSnapshot {
        // This can also be caused by another version.
      } catch .notASnapshot {}
    }
    if automaton == nil { automaton = try begin(spec, carrying: nil, lastRun: lastRun, at: now) }
    automaton?.turn = turns.join(spec.owner)
    let slot = free.popLast() ?? slots.count
    if slot == slots.count { slots.append(nil) }
    slots[slot] = automaton
    places[spec.id] = slot
    settle(slot, at: now, isChanged: true, isRecorded: isRecorded)
  }

  /// Puts the outputs of an automaton to their safe values, and tells its readers and connections.
  func secure(_ id: String, at now: Int64) {
    guard let slot = places[id] else { return }
    slots[slot]?.secure()
    settle(slot, at: now, isChanged: false)
    route(at: now)
  }

  /// Follows a wall clock that was set. Every automaton begins a new trace, since the header holds the time of day.
  func setWallOffset(_ offset: Int64, at now: Int64) {
    wallOffset = offset
    for slot in slots.indices {
      guard let present = slots[slot] else { continue }
      present.endSteps()
      present.catchUp(to: now)
      finishRun(of: present)
      slots[slot] = present.retimed(wallOffset: offset, at: now) ?? present
      settle(slot, at: now, isChanged: true)
    }
    route(at: now)
  }

  /// - Returns: whether the automaton existed.
  @discardableResult
  func remove(_ id: String) -> Bool {
    guard let slot = places.removeValue(forKey: id) else { return false }
    for feed in slots[slot]?.feeds ?? [] { feed.finish() }
    if let automaton = slots[slot] { turns.leave(automaton.turn) }
    slots[slot] = nil
    queue.set(slot, nil)
    free.append(slot)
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
    guard let slot = places[id], let automaton = slots[slot] else { throw .noSuchAutomaton(id) }
    let start = measure()
    defer {
      turns.charge(automaton.turn, measure() - start)
      settle(slot, at: now, isChanged: true)
      route(at: now)
    }
    if let command { try automaton.perform(command, at: now) }
    while automaton.stepsLeft > 0, measure() - start < slice { automaton.takeStep() }
    return automaton.stepsLeft > 0
  }

  /// Aborts all unfinished `step` commands.
  func endSteps() { for automaton in slots { automaton?.endSteps() } }

  /// Sets the outgoing connections of an automaton. New connections transfer the current values immediately.
  ///
  /// - Parameter fresh: a target that has not received any values yet.
  func connect(_ id: String, _ outgoing: [HostedAutomaton.Outgoing], fresh: String? = nil, at now: Int64) {
    guard let slot = places[id], let automaton = slots[slot] else { return }
    let continued = outgoing.map { new in
      var new = new
      guard new.target != fresh else { return new }
      new.last =
        automaton.outgoing.first {
          $0.output == new.output && $0.target == new.target && $0.transform == new.transform
            && $0.inputName == new.inputName && $0.inputType == new.inputType
            && ($0.input == new.input || !new.inputName.isEmpty)
        }?.last
      return new
    }
    automaton.connect(continued)
    settle(slot, at: now, isChanged: false)
    route(at: now)
  }

  /// Sets the inactive connections of an automaton.
  func setLinkProblems(_ id: String, _ problems: [String], at now: Int64) {
    guard let slot = places[id], let automaton = slots[slot], automaton.linkProblems != problems else { return }
    automaton.linkProblems = problems
    settle(slot, at: now, isChanged: false)
  }

  /// Delivers values from other cores. Values for a missing target are dropped: its sources send again once it exists.
  func deliver(_ deliveries: [HostedAutomaton.Delivery], at now: Int64) {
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
      guard let automaton = slots[slot], automaton.isWaiting else { continue }
      automaton.isWaiting = false
      if let deadline = automaton.deadline, deadline <= now {
        automaton.tick(dueAt: deadline, at: now)
        settle(slot, at: now, isChanged: false)
      }
      let time = measure()
      turns.charge(automaton.turn, time - last)
      last = time
      call(to: now)
    }
    route(at: now)
  }

  /// Moves automata whose deadline has come to the queues of their owners.
  private func call(to now: Int64) {
    while let due = queue.firstEntry, due.element <= now {
      queue.set(due.slot, nil)
      guard let automaton = slots[due.slot], !automaton.isWaiting else { continue }
      automaton.isWaiting = true
      automaton.isHeldBack = turns.isAhead(automaton.turn)
      turns.add(due.slot, of: automaton.turn)
    }
  }

  /// Updates deadlines, deliveries and pending writes after an automaton has changed.
  private func settle(_ slot: Int, at now: Int64, isChanged: Bool, isRecorded: Bool = false) {
    guard let automaton = slots[slot] else { return }
    let deadline = automaton.deadline
    queue.set(slot, deadline)
    if (deadline ?? .max) - now >= HostCore.restInterval { automaton.rest() }
    if !automaton.outgoing.isEmpty { inbox += automaton.takeDeliveries() }
    if automaton.hasLinesToWrite { hold(slot, automaton, at: now) }
    let isOld = now - automaton.recordedAt >= HostCore.recordInterval && deadline != nil
    guard isChanged || automaton.isReportDue || isOld else { return }
    if automaton.dirtySince == nil, !isRecorded {
      automaton.dirtySince = now
      dirty.append((slot, now))
    }
    if isChanged || automaton.isReportDue, !automaton.isInReport {
      automaton.isInReport = true
      changed.append(slot)
    }
    automaton.isReportDue = false
  }

  private func route(at now: Int64) {
    // Each round delivers what the previous one has sent. This terminates, since setting an input does not change
    // outputs.
    while !inbox.isEmpty {
      let deliveries = inbox
      inbox = []
      for delivery in deliveries {
        guard let slot = places[delivery.target], let automaton = slots[slot] else {
          outbox.append(delivery)
          continue
        }
        if !automaton.take(delivery, at: now) { refusedValues += 1 }
        settle(slot, at: now, isChanged: false)
      }
    }
  }

  // MARK: Traces

  private func hold(_ slot: Int, _ automaton: HostedAutomaton, at now: Int64) {
    if automaton.buffer.bytes.count >= HostedAutomaton.bufferFull, !isTraceBlocked { return write(slot) }
    guard automaton.unwrittenSince == nil else { return }
    automaton.unwrittenSince = now
    unwritten.append((slot, now))
  }

  /// Drops the unwritten lines of an automaton whose file could not be written, and begins a new run.
  func loseTrace(of id: String, at now: Int64) {
    guard let slot = places[id], let automaton = slots[slot] else { return }
    automaton.loseTrace()
    if automaton.hasLinesToWrite { hold(slot, automaton, at: now) }
  }

  private func write(_ slot: Int) { if let automaton = slots[slot] { traceWrites += automaton.takeTraceWrites() } }

  /// Prepares trace lines for writing that are at least `age` milliseconds old.
  func writeTraces(age: Int64, at now: Int64) {
    guard !isTraceBlocked else { return }
    var taken = 0
    for (slot, since) in unwritten {
      guard now - since >= age else { break }
      // Skips automata whose lines have been written since.
      if slots[slot]?.unwrittenSince == since { write(slot) }
      taken += 1
    }
    unwritten.removeFirst(taken)
  }

  /// Prepares all unwritten trace lines of one automaton for writing.
  func writeTrace(of id: String) { if let slot = places[id] { write(slot) } }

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
      guard let automaton = slots[slot], automaton.dirtySince == since else { continue }
      automaton.dirtySince = nil
      // During a `step` the automaton counts as running; the end of the step marks it as changed again.
      if automaton.stepsLeft > 0 { continue }
      automaton.recordedAt = now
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

  /// Statuses of changed automata, oldest change first.
  func takeChanged(max count: Int) -> [AutomatonStatus] {
    var statuses: [AutomatonStatus] = []
    var taken = 0
    for slot in changed {
      guard statuses.count < count else { break }
      taken += 1
      // The slot may have been reused.
      guard let automaton = slots[slot], automaton.isInReport else { continue }
      automaton.isInReport = false
      statuses.append(automaton.status)
    }
    changed.removeFirst(taken)
    return statuses
  }

  /// - Parameter owner: only automata of this owner; `nil` for all.
  func statuses(owner: String? = nil) -> [AutomatonStatus] {
    slots.compactMap { automaton in
      guard let automaton, owner == nil || automaton.spec.owner == owner else { return nil }
      return automaton.status
    }
  }

  var counters: Counters {
    var sum = Counters()
    for automaton in slots { if let automaton { sum.add(automaton.counters) } }
    return sum
  }
}
