import AutomataHost
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Node
import NodeAPI

extension AutomatonRoutes {
  /// All retained runs, or with `previous` the one before the current run.
  @Sendable func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let log = try LogRequest(request, hasPrevious: true)
    let automaton = try await automaton(context)
    let lines = try await SelectedLog.open(log.query) { follows in
      try await openLog(of: automaton, isPrevious: log.isPrevious, follows: follows)
    }
    // The trace ends with its automaton.
    return log.response(lines) { try await gateway.store.wait(for: automaton) }
  }

  private func openLog(of automaton: Resource, isPrevious: Bool, follows: Bool) async throws -> AutomatonLog {
    let id = automaton.metadata.uid
    let earlier = await host.traceRuns(of: id).filter { !$0.isCurrent }.map(\.number)
    guard !isPrevious || !earlier.isEmpty else {
      throw APIError(
        .failedPrecondition, "automaton \(automaton.metadata.name) has no previous log: no earlier run is retained")
    }
    var runs: [AutomatonLog.Run] = []
    for number in earlier.suffix(isPrevious ? 1 : earlier.count) {
      // Its files may have been rotated out meanwhile.
      guard let trace = try? await host.trace(of: id, AutomatonLog.filter, run: number, follows: false) else {
        continue
      }
      runs.append(.init(trace: trace, epoch: 0))
    }
    if isPrevious { return AutomatonLog(runs) }
    do throws(HostError) {
      let epoch = try await host.status(id).startedAt
      runs.append(.init(trace: try await host.trace(of: id, AutomatonLog.filter, follows: follows), epoch: epoch))
    } catch {
      throw APIError(host: error, automaton)
    }
    return AutomatonLog(runs)
  }
}

/// The lines of traces (docs/reference/automata-traces.md) that people read, in words. Errors go to standard error.
private actor AutomatonLog: LogSource {
  static let filter = TraceFilter(kinds: [
    TraceFilter.header, "start", "stop", "pause", "resume", "reset", "restore", "force", "fault_state", "transition",
    "safe", "live", "silent", "log", "print", "error",
  ])

  struct Run {
    let trace: TraceStream
    /// The time at `t` = 0 in milliseconds since 1970. Each header sets it.
    var epoch: Int64
  }

  private var runs: [Run]
  /// Of the last line.
  private var time: WallTime = 0

  init(_ runs: [Run]) { self.runs = runs }

  deinit { for run in runs { run.trace.cancel() } }

  func next() async -> [LogEntry]? {
    while let run = runs.first {
      var chunks = run.trace.makeAsyncIterator()
      guard let chunk = await chunks.next() else {
        runs.removeFirst()
        continue
      }
      let entries = chunk.split(separator: 0x0A).compactMap { try? JSON.parse(Array($0)) }.flatMap { take($0) }
      if !entries.isEmpty { return entries }
    }
    return nil
  }

  func finish() { runs.last?.trace.cancel() }

  private func take(_ line: JSON) -> [LogEntry] {
    if let epoch = line["epoch"]?.integerValue { runs[0].epoch = epoch }
    guard let text = Self.text(of: line) else { return [] }
    if let elapsed = line["t"]?.integerValue { time = Timestamp(milliseconds: runs[0].epoch &+ elapsed).wall }
    let isError = line["kind"] == "error" || line["level"] == "error"
    return text.utf8.split(separator: 0x0A, omittingEmptySubsequences: false).map {
      LogEntry(time: time, stream: isError ? .errors : .output, isPartial: false, bytes: Array($0))
    }
  }

  private static func text(of line: JSON) -> String? {
    switch line["kind"].text {
    case "start": "started in \(line["state"].text)"
    case "stop": line["reason"] == "asked" ? "stopped" : "stopped: \(line["reason"].text.replacing("_", with: " "))"
    case "pause": "paused"
    case "resume": "resumed"
    case "reset": "reset"
    case "restore": "restored from a snapshot"
    case "force": "forced into \(line["state"].text)"
    case "fault_state": "entered the fault state \(line["state"].text)"
    case "transition": "\(line["from"].text) -> \(line["to"].text) (\(line["transition"].text))"
    case "safe": "outputs have their safe values: \(line["reason"].text)"
    case "live": "outputs are live again"
    case "silent": "input \(line["name"].text) is silent"
    case "log": "\(line["level"].text): \(line["text"].text)"
    case "print": line["text"].text
    case "error":
      "error in \(line["in"].text)\(line["line"].whole > 0 ? ", line \(line["line"].whole)" : ""): \(line["message"].text)"
    case "dropped": "\(line["lines"].whole) lines were dropped because they were not read in time"
    default: nil
    }
  }
}
