// The operation `simulation`. Its requests and answers are typed in SDK/typescript/src/engine/simulation.ts.
import Automata
import AutomatonRuns
import AutomatonTools
import Bytes
import JSON

private let sessionsMax = 32
// The module is single-threaded.
nonisolated(unsafe) private var sessions: [Int64: Session] = [:]
nonisolated(unsafe) private var lastSession: Int64 = 0

func simulation(_ request: Request) throws(Refusal) -> JSON {
  let json = request.json
  let action = json["action"].text
  if action == "open" { return try open(request) }
  guard let session = sessions[json["session"].whole] else { throw Refusal("the simulation has been closed") }
  let work = Int(min(max(1, json["work"].whole), 1 << 30))
  switch action {
  case "close": sessions[json["session"].whole] = nil
  case "view": break
  case "run":
    let pause = session.run(
      to: try tick(json), work: work, pauses: true, untilTransition: json["untilTransition"]?.boolValue == true)
    return session.view(pause)
  case "seek": try session.seek(to: try tick(json), work: work)
  case "send": try send(json, to: session)
  case "breakpoints": session.breakpoints = try Breakpoints(json["breakpoints"].items, session.player)
  case "branch": try session.branchOff()
  case "restore": session.forgetFuture()
  case "select": try session.select(Int(clamping: json["branch"].whole))
  case "remove": try session.remove(Int(clamping: json["branch"].whole))
  case "explain": return try session.verdicts()
  case "series": return session.series(json["names"].words, since: json["since"].whole)
  case "inputs": return session.inputTexts
  case "export":
    let part = try session.exportPart(isFirst: json["first"]?.boolValue == true, work: work)
    return ["text": .string(String(bytes: part.bytes)), "last": .bool(part.isLast)]
  case "test":
    let test = try RecordedTest(upTo: session.player)
    return ["steps": .array(test.steps.map { .string($0) }), "readings": test.readings.map { .string($0) } ?? .null]
  default: throw Refusal("a simulation has no action \"\(action)\"")
  }
  return session.view(nil)
}

private func open(_ request: Request) throws(Refusal) -> JSON {
  guard sessions.count < sessionsMax else { throw Refusal("\(sessionsMax) simulations are open; close one first") }
  var about: JSONObject = [:]
  var course: Course
  if request.json["trace"] != nil {
    let (trace, hash, runs) = try lastTrace(try request.bytes("trace"))
    course = try Course(trace)
    about["recordedHash"] = .string(Hex.encode(hash))
    about["notes"] = runs > 1 ? [.string("the file has \(runs) runs; this is the last")] : []
  } else {
    let plan = try request.plan()
    // A plan has the readings first, then the single inputs.
    let readings = plan.stimuli.count - request.json["input"].items.count
    course = Course(subject: plan.subject)
    course.cues = plan.stimuli.enumerated().map {
      Cue(tick: $1.tick, part: $1.part, command: $1.command, isReading: $0 < readings)
    }
    course.cues.sort { $0.tick < $1.tick }
    about["notes"] = .array(plan.notes.map { .string($0) })
    about["lastReading"] = course.cues.last { $0.isReading }.map { JSON(count: $0.tick + 1) }
  }
  let session = try Session(course)
  lastSession += 1
  sessions[lastSession] = session
  describe(course.subject, &about)
  return ["session": .integer(lastSession), "about": .object(about), "view": session.view(nil)]
}

/// The last run of a file, and the hash of its lines before `end`.
private func lastTrace(_ file: [UInt8]) throws(Refusal) -> (TraceFile, hash: [UInt8], runs: Int) {
  guard !file.prefix(64).contains(0) else { throw Refusal("the trace is not text in UTF-8") }
  // Traces escape carriage returns, so any that are there were added on the way, like a byte order mark.
  let runs = TraceFile.split(file.dropFirst(file.starts(with: [0xEF, 0xBB, 0xBF]) ? 3 : 0).filter { $0 != 13 })
  var bytes = Array(runs[runs.count - 1])
  let trace: TraceFile
  do throws(TraceProblem) { trace = try TraceFile(bytes) } catch { throw Refusal(error.description) }
  while bytes.last == 10 { bytes.removeLast() }
  if trace.isComplete { bytes.removeLast(bytes.count - (bytes.lastIndex(of: 10) ?? 0)) }
  return (trace, SHA256.digest(bytes + [10]), runs.count)
}

private func tick(_ json: JSON) throws(Refusal) -> UInt64 {
  guard let tick = json["tick"]?.integerValue, tick >= 0 else {
    throw Refusal("tick is \(json["tick"]?.text() ?? "missing"); accepted: a whole number from 0")
  }
  return UInt64(tick)
}

private func send(_ json: JSON, to session: Session) throws(Refusal) {
  let subject = session.branch.course.subject
  let part = try subject.part(named: json["automaton"].text)
  if let event = json["event"]?.stringValue { return try session.send(.raise(Array(event.utf8)), to: part) }
  let (automaton, name) = (subject.network.instances[part].automaton, json["name"].text)
  guard let index = automaton.variable(named: Array(name.utf8)), automaton.variables[index].direction == .input else {
    throw Refusal(unknown: "input", name, automaton.variables.filter { $0.direction == .input }.map { $0.name })
  }
  let (type, given) = (automaton.variables[index].type, json["value"] ?? .null)
  guard let value = AutomatonValue(json: given, type: type) else {
    throw Refusal("\(name) is \(String(given.text().prefix(80))); accepted: a value of type \(type.word)")
  }
  try session.send(.set(variable: index, value), to: part)
}

// MARK: Answers

private func describe(_ subject: RunSubject, _ about: inout JSONObject) {
  about["name"] = JSON(name: subject.network.name)
  about["system"] = .bool(subject.isSystem)
  about["tickLength"] = .integer(subject.options.tickLength)
  about["seed"] = .string("\(subject.options.seed)")
  about["epoch"] = .integer(subject.options.epoch)
  about["hasFaults"] = .bool(!subject.options.faults.isEmpty)
  about["automata"] = .array(
    subject.network.instances.enumerated().map { part, instance in
      let model = instance.automaton.model
      var events: [Name] = []
      for transition in model.transitions {
        guard case .event(let event) = transition.trigger else { continue }
        for signal in event.signals where model.variable(named: signal.signal) == nil {
          if !events.contains(signal.signal) { events.append(signal.signal) }
        }
      }
      let variables: [JSON] = model.variables.enumerated().map { index, variable in
        [
          "name": JSON(name: variable.name), "type": .string(variable.type.word), "initial": variable.initial.json,
          "direction": .string(variable.direction.word),
          "wired": .bool(subject.network.wires.contains { $0.target == part && $0.input == index }),
        ]
      }
      let transitions: [JSON] = model.transitions.map {
        [
          "name": JSON(name: $0.name), "from": JSON(name: model.states[$0.from.index].name),
          "to": JSON(name: model.states[$0.to.index].name),
        ]
      }
      return [
        "id": JSON(name: instance.name), "hash": .string(Hex.encode(instance.automaton.hash)),
        "states": .array(model.states.map { JSON(name: $0.name) }), "transitions": .array(transitions),
        "variables": .array(variables), "events": .array(events.map { JSON(name: $0) }),
      ]
    })
}

extension Session {
  fileprivate func view(_ pause: Pause?) -> JSON {
    let automata: [JSON] = player.engines.map { engine in
      [
        "execution": .string(engine.execution.name.withUTF8Buffer { String(decoding: $0, as: UTF8.self) }),
        "states": .array(engine.leaves.map { JSON(name: engine.automaton.name(of: $0)) }),
        "transitions": JSON(count: engine.transitionCount), "errors": JSON(count: engine.errorCount),
        "values": .array(engine.automaton.variables.indices.map { engine.value($0).json }),
      ]
    }
    let all: [JSON] = branches.map {
      ["id": .integer(Int64($0.id)), "fork": $0.fork.map { JSON(count: $0) } ?? .null, "end": JSON(count: $0.end)]
    }
    var view: JSONObject = [
      "tick": JSON(count: player.tickCount), "time": .integer(player.time), "hash": .string(Hex.encode(player.hash)),
      "first": JSON(count: branch.course.firstTick), "end": JSON(count: branch.end),
      "branch": .integer(Int64(branch.id)), "branches": .array(all), "automata": .array(automata),
      "lines": .string(String(bytes: lines)),
    ]
    switch pause {
    case .breakpoint(let hit):
      view["pause"] = [
        "reason": "breakpoint", "index": .integer(Int64(hit.index)),
        "problem": hit.problem.map { .string($0) } ?? .null,
      ]
    case .transition: view["pause"] = ["reason": "transition"]
    case .ended: view["pause"] = ["reason": "ended"]
    case nil: break
    }
    return .object(view)
  }

  fileprivate func verdicts() throws(Refusal) -> JSON {
    var all: [JSON] = []
    for (engine, verdicts) in zip(player.engines, try explain()) {
      all.append(.array(zip(engine.model.transitions, verdicts).map { $1.json(of: $0, engine.automaton) }))
    }
    return .array(all)
  }

  /// For each name, times and values in turn.
  fileprivate func series(_ names: [String], since time: Int64) -> JSON {
    let subject = branch.course.subject
    var found: JSONObject = [:]
    for series in branch.series {
      let name = subject.qualified(player.engines[series.part].automaton.variables[series.variable].name, series.part)
      guard names.contains(name) else { continue }
      let points = series.points(since: time, intervals: 128)
      found[name] = .array(points.flatMap { [.integer($0.time), $0.value.isFinite ? .number($0.value) : .null] })
    }
    return .object(found)
  }

  /// The inputs so far that are not readings, as `--input` takes them; null for more than a command line should hold.
  fileprivate var inputTexts: JSON {
    let subject = branch.course.subject
    var texts: [JSON] = []
    for cue in branch.course.cues[..<player.cue] where !cue.isReading {
      guard texts.count < 1000 else { return .null }
      switch cue.command {
      case .raise(let name): texts.append(.string("\(cue.tick):\(subject.qualified(name, cue.part))!"))
      case .set(let index, let value):
        let name = subject.qualified(player.engines[cue.part].automaton.variables[index].name, cue.part)
        texts.append(.string("\(cue.tick):\(name)=\(value.json.stringValue ?? value.json.text())"))
      default: return .null
      }
    }
    return .array(texts)
  }
}

extension Verdict {
  fileprivate func json(of transition: Transition, _ automaton: CompiledAutomaton) -> JSON {
    func rival(_ word: String, _ index: Int) -> JSONObject {
      ["reason": .string(word), "by": JSON(name: automaton.name(ofTransition: index))]
    }
    var json: JSONObject
    switch reason {
    case .taken: json = ["reason": "taken"]
    case .disabled: return ["reason": "disabled"]
    case .notRunning: return ["reason": "notRunning"]
    case .sourceInactive: return ["reason": "sourceInactive"]
    case .notTriggered: json = ["reason": "notTriggered"]
    case .debouncing(let left): json = ["reason": "debouncing", "left": .integer(left)]
    case .waiting(let left): json = ["reason": "waiting", "left": .integer(left)]
    case .expired: json = ["reason": "expired"]
    case .conditionFalse: json = ["reason": "conditionFalse"]
    case .noEdge: json = ["reason": "noEdge"]
    case .failed(let message): json = ["reason": "failed", "message": JSON(name: message)]
    case .outranked(let other): json = rival("outranked", other)
    case .preceded(let other): json = rival("preceded", other)
    case .notDrawn(let other): json = rival("notDrawn", other)
    case .displaced(let other): json = rival("displaced", other)
    case .blocked(let other): json = rival("blocked", other)
    case .passedOver: json = ["reason": "passedOver"]
    }
    switch transition.trigger {
    case .classic(let classic): json["condition"] = JSON(name: classic.condition)
    case .timed(let timed): json["condition"] = JSON(name: timed.condition)
    case .event(let event):
      json["condition"] = JSON(name: event.condition)
      json["signals"] = .array(event.signals.map { .string($0.sentence) })
      json["requiresAll"] = .bool(event.requiresAll)
    case .probabilistic, .immediate: break
    }
    json["reads"] = .array(reads.map { ["name": JSON(name: $0.name), "value": $0.value.json] })
    return .object(json)
  }
}

extension SignalTrigger {
  /// What it waits for, to follow "waits for".
  fileprivate var sentence: String {
    let name = String(bytes: signal)
    let sign = ["==", "!=", "<", "<=", ">", ">="][Int(comparison.rawValue) - 1]
    return switch kind {
    case .onChange: name
    case .onRise: "\(name) to rise"
    case .onFall: "\(name) to fall"
    case .onThreshold: "\(name) to \(isOneShot ? "become" : "change and be") \(sign) \(threshold.json.text())"
    case .onMatch: "\(name) to change to \"\(String(bytes: pattern))\""
    case .onWrite: "\(name) to be written"
    case .onSilence: "\(name) to fall silent"
    }
  }
}

extension JSON {
  fileprivate init(name: Name) { self = .string(String(bytes: name)) }
  fileprivate init(count: UInt64) { self = .integer(Int64(clamping: count)) }
}
