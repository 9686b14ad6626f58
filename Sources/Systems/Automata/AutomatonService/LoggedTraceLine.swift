import AutomataHost
import JSON

/// A line of a trace (docs/reference/automata-traces.md) that matters for the log of an automaton.
enum LoggedTraceLine {
  /// The first line of a trace. `epoch` is the time at which the run's clock is 0, in milliseconds since 1970.
  case header(epoch: Int64)
  /// An event, with its time on the run's clock in milliseconds.
  case event(Event, time: Int64)
  /// The marker that a reader gets in place of lines that it did not read in time.
  case dropped(lineCount: Int64)

  enum Event {
    case started(state: String)
    case stopped(reason: String)
    case paused
    case resumed
    case reset
    case restored
    case forced(state: String)
    case faulted(state: String)
    case transition(name: String, from: String, to: String)
    case safe(reason: String)
    case live
    case silent(input: String)
    case log(level: String, text: String)
    case printed(String)
    case error(ScriptFailure)
  }

  /// The error for a line that lacks a member, or whose kind is not part of the log.
  struct DecodingError: Error {}

  /// The filter that selects these lines from a trace.
  static let filter = TraceFilter(kinds: [
    TraceFilter.header, "start", "stop", "pause", "resume", "reset", "restore", "force", "fault_state", "transition",
    "safe", "live", "silent", "log", "print", "error",
  ])

  init(_ bytes: ArraySlice<UInt8>) throws {
    let line = try JSON.parse(Array(bytes))
    switch line["kind"]?.stringValue {
    case nil: self = .header(epoch: try line.integer("epoch"))
    case "dropped": self = .dropped(lineCount: try line.integer("lines"))
    default: self = .event(try Event(line), time: try line.integer("t"))
    }
  }
}

extension LoggedTraceLine.Event {
  fileprivate init(_ line: JSON) throws {
    switch try line.string("kind") {
    case "start": self = .started(state: try line.string("state"))
    case "stop": self = .stopped(reason: try line.string("reason"))
    case "pause": self = .paused
    case "resume": self = .resumed
    case "reset": self = .reset
    case "restore": self = .restored
    case "force": self = .forced(state: try line.string("state"))
    case "fault_state": self = .faulted(state: try line.string("state"))
    case "transition":
      self = try .transition(name: line.string("transition"), from: line.string("from"), to: line.string("to"))
    case "safe": self = .safe(reason: try line.string("reason"))
    case "live": self = .live
    case "silent": self = .silent(input: try line.string("name"))
    case "log": self = try .log(level: line.string("level"), text: line.string("text"))
    case "print": self = .printed(try line.string("text"))
    case "error":
      let lineNumber = Int(clamping: try line.integer("line"))
      self = try .error(ScriptFailure(script: line.string("in"), line: lineNumber, message: line.string("message")))
    default: throw LoggedTraceLine.DecodingError()
    }
  }

  /// Whether the event is a script error, or a message that a script has logged as an error.
  var isError: Bool {
    switch self {
    case .error, .log(level: "error", text: _): true
    default: false
    }
  }

  /// The event as the log shows it.
  var message: String {
    switch self {
    case .started(let state): "started in \(state)"
    case .stopped(reason: "asked"): "stopped"
    case .stopped(let reason): "stopped: \(reason.replacing("_", with: " "))"
    case .paused: "paused"
    case .resumed: "resumed"
    case .reset: "reset"
    case .restored: "restored from a snapshot"
    case .forced(let state): "forced into \(state)"
    case .faulted(let state): "entered the fault state \(state)"
    case .transition(let name, let from, let to): "\(from) -> \(to) (\(name))"
    case .safe(let reason): "outputs have their safe values: \(reason)"
    case .live: "outputs are live again"
    case .silent(let input): "input \(input) is silent"
    case .log(let level, let text): "\(level): \(text)"
    case .printed(let text): text
    case .error(let error) where error.line > 0: "error in \(error.script), line \(error.line): \(error.message)"
    case .error(let error): "error in \(error.script): \(error.message)"
    }
  }
}

extension JSON {
  fileprivate func string(_ member: String) throws -> String {
    guard let value = self[member]?.stringValue else { throw LoggedTraceLine.DecodingError() }
    return value
  }

  fileprivate func integer(_ member: String) throws -> Int64 {
    guard let value = self[member]?.integerValue else { throw LoggedTraceLine.DecodingError() }
    return value
  }
}
