import Automata
import AutomatonRuns
import AutomatonTools

/// A run that can be paused, examined, taken back and branched.
final class Session {
  enum Pause {
    case breakpoint(Breakpoints.Hit)
    case transition
    /// Every automaton has stopped.
    case ended
  }

  private static let branchesMax = 16
  private static let cuesMax = 2_000_000
  private static let eventStart = Array(#"{"seq":"#.utf8)
  private static let linesBytesMax = 16 << 10
  /// A snapshot is taken at the end of a call after the lower number of executed ticks, and within one after the upper.
  private static let checkpointTicks = 256...65_536

  private(set) var branches: [Branch]
  private(set) var branch: Branch
  private(set) var player: Player
  var breakpoints: Breakpoints
  /// The last lines of the trace.
  private(set) var lines: [UInt8] = []
  private var ticksSinceCheckpoint = 0
  private var lastID = 1
  private var export: (player: Player, end: UInt64)?

  init(_ course: Course) throws(Refusal) {
    guard course.cues.count <= Session.cuesMax else {
      throw Refusal("there are \(course.cues.count) inputs; accepted: up to \(Session.cuesMax)")
    }
    branch = Branch(course)
    branches = [branch]
    player = try Player(course)
    breakpoints = try Breakpoints([], player)
    settle()
  }

  /// Runs up to a tick, through what the branch holds and then beyond.
  ///
  /// - Parameters:
  ///   - work: the most ticks to execute; idle ones are not counted.
  ///   - pauses: whether breakpoints and the end of the automata pause the run.
  func run(to target: UInt64, work: Int, pauses: Bool, untilTransition: Bool = false) -> Pause? {
    let target = min(target, Course.lastTick(branch.course.subject.options))
    let (player, branch) = (player, branch)
    let watches = pauses && (untilTransition || !breakpoints.isEmpty)
    let everyTick = pauses && breakpoints.readsClock
    if watches { _ = breakpoints.check(player, []) }
    var pause: Pause?
    var lineCount = player.lineCount
    var mayHaveStopped = pauses
    for _ in 0..<work {
      guard pause == nil, player.tickCount < target else { break }
      if mayHaveStopped, player.hasStopped {
        if player.tickCount >= branch.end { pause = .ended; break }
      } else {
        mayHaveStopped = false
      }
      player.tick(until: everyTick ? player.tickCount + 1 : mayHaveStopped ? min(target, branch.end) : target)
      player.deliver()
      ticksSinceCheckpoint += 1
      let count = player.lineCount
      if count != lineCount {
        branch.sample(player)
        mayHaveStopped = pauses
      }
      if watches, count != lineCount || everyTick {
        let fresh = takeLines()
        pause = breakpoints.check(player, fresh).map { .breakpoint($0) }
        if pause == nil, untilTransition, !Breakpoints.transitions(in: fresh).isEmpty { pause = .transition }
      } else if count >> 7 != lineCount >> 7 {
        _ = takeLines()
      }
      lineCount = count
      if ticksSinceCheckpoint >= Session.checkpointTicks.upperBound { checkpoint() }
    }
    settle()
    if ticksSinceCheckpoint >= Session.checkpointTicks.lowerBound { checkpoint() }
    return pause
  }

  /// Goes to a tick of the branch, or as near to it as `work` allows.
  func seek(to tick: UInt64, work: Int) throws(Refusal) {
    let tick = min(max(tick, branch.course.firstTick), branch.end)
    if tick < player.tickCount || branch.checkpoints.last(until: tick)?.tick ?? 0 > player.tickCount {
      try jump(before: tick)
    }
    _ = run(to: tick, work: work, pauses: false)
  }

  /// Sets an input or raises an event now. In the past, that begins a branch.
  func send(_ command: RunCommand, to part: Int) throws(Refusal) {
    guard branch.course.cues.count < Session.cuesMax else {
      throw Refusal("a run takes up to \(Session.cuesMax) inputs; start it again")
    }
    if player.tickCount < branch.end { try branchOff() }
    // While the player shares the list, inserting would copy it.
    player.course.cues = []
    branch.course.cues.insert(
      Cue(tick: player.tickCount, part: part, command: command, time: player.time), at: player.cue)
    player.course = branch.course
    settle()
  }

  // MARK: Branches

  func branchOff() throws(Refusal) {
    guard branches.count < Session.branchesMax else {
      throw Refusal("a simulation has up to \(Session.branchesMax) branches; delete one first")
    }
    lastID += 1
    branch = Branch(branch, id: lastID, fork: player.tickCount)
    branches.append(branch)
    forgetFuture()
  }

  func forgetFuture() {
    branch.cut(at: player)
    branch.sample(player)
  }

  /// Goes to the last snapshot of a branch.
  func select(_ id: Int) throws(Refusal) {
    branch = try branch(id)
    try jump(before: branch.end)
  }

  func remove(_ id: Int) throws(Refusal) {
    guard try branch(id) !== branch else { throw Refusal("branch \(id) is the current one; switch to another first") }
    branches.removeAll { $0.id == id }
  }

  private func branch(_ id: Int) throws(Refusal) -> Branch {
    guard let found = branches.first(where: { $0.id == id }) else {
      throw Refusal(unknown: "branch", "\(id)", branches.map { Array("\($0.id)".utf8) })
    }
    return found
  }

  // MARK: Copies of the run

  /// The verdicts of the current tick; none at the start.
  func explain() throws(Refusal) -> [[Verdict]] {
    guard player.tickCount > branch.course.firstTick else { return [] }
    let before = player.tickCount - 1
    let copy = try Player(branch.course, from: branch.checkpoints.last(until: before)?.place)
    copy.run.muteTrace()
    copy.deliver()
    while copy.tickCount < before {
      copy.tick(until: before)
      copy.deliver()
    }
    return try copy.explainNextTick()
  }

  /// The next part of the trace from the start up to the tick that was current at the first call.
  func exportPart(isFirst: Bool, work: Int) throws(Refusal) -> (bytes: [UInt8], isLast: Bool) {
    if isFirst { export = (try Player(branch.course), player.tickCount) }
    guard let (copy, end) = export else { throw Refusal("no export has begun") }
    copy.deliver()
    let lineCount = copy.lineCount
    for _ in 0..<work {
      guard copy.tickCount < end, copy.lineCount - lineCount < 8192 else { break }
      copy.tick(until: end)
      copy.deliver()
    }
    if copy.tickCount >= end {
      copy.run.finish()
      export = nil
    }
    return (copy.run.takeTrace(), export == nil)
  }

  // MARK: Helpers

  private func jump(before tick: UInt64) throws(Refusal) {
    let entry = branch.checkpoints.last(until: tick)
    player = try Player(branch.course, from: entry?.place)
    lines = entry?.lines ?? []
    ticksSinceCheckpoint = 0
    settle()
  }

  private func settle() {
    player.deliver()
    branch.end = max(branch.end, player.tickCount)
    branch.sample(player)
    _ = takeLines()
    trimLines()
    // The header holds the models, which would be sent with every view.
    while !lines.starts(with: Session.eventStart), let end = lines.firstIndex(of: 10) { lines.removeFirst(end + 1) }
  }

  private func takeLines() -> [UInt8] {
    let fresh = player.run.takeTrace()
    lines += fresh
    if lines.count > 8 * Session.linesBytesMax { trimLines() }
    return fresh
  }

  private func trimLines() {
    guard lines.count > Session.linesBytesMax else { return }
    let end = lines[(lines.count - Session.linesBytesMax)...].firstIndex(of: 10) ?? lines.count - 1
    lines = Array(lines[(end + 1)...])
  }

  private func checkpoint() {
    ticksSinceCheckpoint = 0
    _ = takeLines()
    trimLines()
    if let place = player.place { branch.checkpoints.add(Checkpoints.Entry(place: place, lines: lines)) }
  }
}
