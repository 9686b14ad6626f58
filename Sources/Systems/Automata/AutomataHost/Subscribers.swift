import Automata

/// The readers that follow the trace or a port of one automaton. They stay subscribed when an edit replaces its run.
struct Subscribers {
  private var traceFeeds: [TraceFeed] = []
  private var portFeeds: [PortFeed] = []

  var isEmpty: Bool { traceFeeds.isEmpty && portFeeds.isEmpty }

  mutating func add(_ feed: TraceFeed) {
    traceFeeds.removeAll { $0.isFinished }
    traceFeeds.append(feed)
  }

  mutating func add(_ feed: PortFeed) {
    portFeeds.removeAll { $0.isFinished }
    portFeeds.append(feed)
  }

  /// Passes complete lines to the readers of the trace.
  mutating func publish(lines: @autoclosure () -> [UInt8]) {
    guard !traceFeeds.isEmpty else { return }
    traceFeeds.removeAll { $0.isFinished }
    let lines = lines()
    for feed in traceFeeds { feed.offer(lines[...]) }
  }

  /// Passes the values in the events to the readers of ports.
  mutating func publish(events: [EngineEvent], of automaton: CompiledAutomaton) {
    guard !portFeeds.isEmpty else { return }
    portFeeds.removeAll { $0.isFinished }
    for event in events {
      for feed in portFeeds { feed.offer(event, of: automaton) }
    }
  }

  /// Ends all subscriptions, and returns the trace feeds that were still open. Their readers can take the queued lines.
  mutating func finish() -> [TraceFeed] {
    let openFeeds = traceFeeds.filter { !$0.isFinished }
    for feed in traceFeeds { feed.finish() }
    for feed in portFeeds { feed.finish() }
    self = Subscribers()
    return openFeeds
  }
}
