import Automata
import AutomatonRuns
import AutomatonTools

/// A command from outside, after `tick` ticks.
struct Cue {
  var tick: UInt64
  var part: Int
  var command: RunCommand
  /// Milliseconds since the start; only needed where ticks are not evenly spaced.
  var time: Int64 = 0
  /// Readings from files also apply to a branch that begins before them.
  var isReading = false
}

/// What determines a run: since runs are deterministic, any of its ticks can be reached again from this.
struct Course {
  var subject: RunSubject
  /// For a trace that begins in the middle of a run.
  var origin: RunSnapshot?
  /// Ordered by tick.
  var cues: [Cue] = []
  /// The ticks that do not follow the previous one by one tick length, in order.
  var moments: [(tick: UInt64, time: Int64)] = []
  /// Up to this tick, the cues come from a trace, and so include the switching off of failed automata.
  var recordedUntil: UInt64?

  var firstTick: UInt64 { origin?.tick ?? 0 }
}

/// Executes a course.
final class Player {
  /// Where a player is, so that another can go on from there.
  struct Place {
    var snapshot: RunSnapshot
    var cue: Int
    var moment: Int
  }

  var course: Course
  let run: AnyRun
  let engines: [Engine]
  /// The first cue and moment that are still to come.
  private(set) var cue = 0
  private(set) var moment = 0
  private var hasFailed: [Bool]

  init(_ course: Course, from place: Place? = nil) throws(Refusal) {
    self.course = course
    do throws(CompiledAutomaton.Failure) { run = try course.subject.makeRun() } catch {
      throw Refusal("the automaton cannot be run with these semantics")
    }
    do throws(EngineError) {
      if let place {
        try run.restore(place.snapshot)
        (cue, moment) = (place.cue, place.moment)
      } else if let origin = course.origin, case .automaton(let single) = run {
        try single.restore(origin)
        single.beginTrace(from: origin)
      } else {
        for input in course.subject.inputs { try run.apply(input.command, to: input.part) }
        try run.start()
      }
    } catch {
      throw Refusal("the run cannot begin: \(error.description)")
    }
    engines = run.engines.map { $0.engine }
    hasFailed = engines.map { place != nil && $0.execution == .error }
    switchOffFailed()
  }

  var tickCount: UInt64 { run.tickCount }

  var time: Int64 {
    switch run {
    case .automaton(let run): run.time
    case .system(let run): run.time
    }
  }

  /// Everything that happens writes a line, so this tells cheaply whether a tick had an effect.
  var lineCount: UInt64 {
    switch run {
    case .automaton(let run): run.trace.lineCount
    case .system(let run): run.trace.lineCount
    }
  }

  /// The hash in the last line of the trace if the run ended now.
  var hash: [UInt8] {
    switch run {
    case .automaton(let run): run.trace.digest
    case .system(let run): run.hash
    }
  }

  var hasStopped: Bool { engines.allSatisfy { $0.execution == .stopped || $0.execution == .error } }

  /// `nil` while scripts hold something that cannot be saved.
  var place: Place? {
    do throws(EngineError) { return Place(snapshot: try run.snapshot(), cue: cue, moment: moment) } catch { return nil }
  }

  private var nextTime: Int64? {
    moment < course.moments.count && course.moments[moment].tick == tickCount + 1 ? course.moments[moment].time : nil
  }

  /// Applies the cues that are due. Those that the state of an automaton does not allow have no effect.
  func deliver() {
    while cue < course.cues.count, course.cues[cue].tick <= tickCount {
      apply(course.cues[cue].command, to: course.cues[cue].part)
      cue += 1
    }
  }

  /// Executes the next tick that can have an effect or is followed by a cue, or else tick `limit`.
  func tick(until limit: UInt64) {
    var last = limit
    if cue < course.cues.count { last = min(last, course.cues[cue].tick) }
    if moment < course.moments.count { last = min(last, course.moments[moment].tick) }
    // Looking at one engine first spares most ticks of a busy run the search for idle ones.
    if last > tickCount + 1, engines[0].restsUntil > engines[0].now { run.skipIdleTicks(upTo: last - 1) }
    let time = nextTime
    if time != nil { moment += 1 }
    run.tick(at: time)
    switchOffFailed()
  }

  /// For each automaton, the verdict of the next tick on each transition. The player is of no use afterwards.
  func explainNextTick() throws(Refusal) -> [[Verdict]] {
    do throws(EngineError) {
      switch run {
      case .automaton(let run): return [try run.explainNextTick(at: nextTime)]
      case .system(let run): return try run.explainNextTick()
      }
    } catch {
      throw Refusal("this tick cannot be examined: \(error.description)")
    }
  }

  private func apply(_ command: RunCommand, to part: Int) {
    do throws(EngineError) { try run.apply(command, to: part) } catch { return }
  }

  /// As in `aether automaton run`.
  private func switchOffFailed() {
    guard case .system = run else { return }
    for part in engines.indices {
      let isFailed = engines[part].execution == .error
      if isFailed, !hasFailed[part], course.recordedUntil.map({ tickCount > $0 }) ?? true {
        for command in engines[part].switchingOff { apply(command, to: part) }
      }
      hasFailed[part] = isFailed
    }
  }
}

extension Course {
  init(_ trace: TraceFile) throws(Refusal) {
    var network = Network(name: Array(trace.name.utf8), instances: [], wires: trace.wires)
    for part in trace.parts {
      do throws(CompiledAutomaton.Failure) {
        let automaton = try CompiledAutomaton(part.model, semantics: part.semantics)
        network.instances.append(Network.Instance(name: Array(part.name.utf8), automaton: automaton))
      } catch {
        throw Refusal("the automaton of the trace cannot be run")
      }
    }
    guard !network.instances.isEmpty else { throw Refusal("the trace has no automaton") }
    let times = [trace.options.tickLength, trace.time, Int64(clamping: trace.tickCount)]
    guard times.allSatisfy({ $0 <= TimeText.millisecondsMax }), trace.tickCount <= Course.lastTick(trace.options) else {
      throw Refusal("the times of the trace lie beyond the year 2100")
    }
    self.init(subject: RunSubject(network), origin: trace.origin, recordedUntil: trace.tickCount)
    subject.options = trace.options
    for step in trace.steps {
      if trace.origin == nil, step.line < trace.startLine ?? 0 {
        subject.inputs.append(Stimulus(part: step.part, command: step.command))
      } else {
        cues.append(Cue(tick: step.tick, part: step.part, command: step.command, time: step.time))
      }
    }
    let first = firstTick
    moments = trace.moments.filter { $0.key > first }.map { (tick: $0.key, time: $0.value) }
    moments.sort { $0.tick < $1.tick }
  }

  /// Keeps times far from overflowing, and exact as numbers of JavaScript.
  static func lastTick(_ options: RunOptions) -> UInt64 { UInt64(TimeText.millisecondsMax / options.tickLength) }
}
