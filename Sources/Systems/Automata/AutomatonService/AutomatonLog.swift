import AutomataHost
import Gateway
import HTTP
import HTTPServer
import Model
import Node
import NodeAPI

extension AutomatonRoutes {
  /// Responds with the log of all retained runs or, with `previous`, of the run before the current one.
  @Sendable func logs(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let log = try LogRequest(request, hasPrevious: true)
    let automaton = try await automaton(context)
    let lines = try await SelectedLog.open(log.query) { follows in
      try await openLog(of: automaton, isPrevious: log.isPrevious, follows: follows)
    }
    // The trace ends with its automaton.
    return log.response(lines) { try await gateway.store.wait(for: automaton) }
  }

  /// Opens the traces of all retained runs, or only that of the run before the current one, as one log.
  private func openLog(of automaton: Resource, isPrevious: Bool, follows: Bool) async throws -> AutomatonLog {
    let id = automaton.metadata.uid
    var earlierRuns = await host.traceRuns(of: id).filter { !$0.isCurrent }.map(\.number)
    if isPrevious {
      guard let previousRun = earlierRuns.last else {
        throw APIError(
          .failedPrecondition, "automaton \(automaton.metadata.name) has no previous log: no earlier run is retained")
      }
      earlierRuns = [previousRun]
    }
    var runs: [AutomatonLog.Run] = []
    for number in earlierRuns {
      // The files of a run may have been rotated out since they were listed.
      guard let trace = try? await host.trace(of: id, LoggedTraceLine.filter, run: number, follows: false) else {
        continue
      }
      runs.append(AutomatonLog.Run(trace: trace, epoch: 0))
    }
    if isPrevious { return AutomatonLog(runs) }
    do throws(HostError) {
      let epoch = try await host.status(id).startedAt
      let trace = try await host.trace(of: id, LoggedTraceLine.filter, follows: follows)
      runs.append(AutomatonLog.Run(trace: trace, epoch: epoch))
    } catch {
      throw APIError(host: error, automaton)
    }
    return AutomatonLog(runs)
  }
}

/// Turns the traces of an automaton's runs into a log that people can read. Errors go to standard error.
private actor AutomatonLog: LogSource {
  struct Run {
    let trace: TraceStream
    /// The time at which the run's clock is 0, in milliseconds since 1970. Each header in the trace sets it again.
    var epoch: Int64
  }

  private static let lineFeed = UInt8(ascii: "\n")

  /// The runs that have not been read to their end, oldest first.
  private var runs: [Run]
  /// The time of the last event, which is also given to a notice of dropped lines.
  private var lastEventTime: WallTime = 0

  init(_ runs: [Run]) { self.runs = runs }

  deinit {
    for run in runs { run.trace.cancel() }
  }

  func next() async -> [LogEntry]? {
    while let run = runs.first {
      var chunks = run.trace.makeAsyncIterator()
      guard let chunk = await chunks.next() else {
        runs.removeFirst()
        continue
      }
      // A damaged line is left out, so that the rest of the log can still be read.
      let lines = chunk.split(separator: Self.lineFeed).compactMap { try? LoggedTraceLine($0) }
      let entries = lines.flatMap { process($0) }
      if !entries.isEmpty { return entries }
    }
    return nil
  }

  /// Stops following the current run.
  func finish() { runs.last?.trace.cancel() }

  /// Updates the time from the next line of the first run, and returns the log entries for that line.
  private func process(_ line: LoggedTraceLine) -> [LogEntry] {
    switch line {
    case .header(let epoch):
      runs[0].epoch = epoch
      return []
    case .event(let event, let time):
      lastEventTime = Timestamp(milliseconds: runs[0].epoch &+ time).wall
      return entries(for: event.message, isError: event.isError)
    case .dropped(let lineCount):
      return entries(for: "\(lineCount) lines were dropped because they were not read in time", isError: false)
    }
  }

  /// Returns one entry for each line of a message.
  private func entries(for message: String, isError: Bool) -> [LogEntry] {
    message.utf8.split(separator: Self.lineFeed, omittingEmptySubsequences: false).map {
      LogEntry(time: lastEventTime, stream: isError ? .errors : .output, isPartial: false, bytes: Array($0))
    }
  }
}
