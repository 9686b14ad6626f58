import Automata

/// The readers that follow one automaton. They stay subscribed when an edit replaces its run.
struct Subscribers {
  private var feeds: [TraceFeed] = []

  var isEmpty: Bool { feeds.isEmpty }

  mutating func add(_ feed: TraceFeed) {
    feeds.removeAll { $0.isFinished }
    feeds.append(feed)
  }

  /// Passes complete lines to the readers of the trace.
  mutating func publish(lines: @autoclosure () -> [UInt8]) {
    guard !feeds.isEmpty else { return }
    feeds.removeAll { $0.isFinished }
    let lines = lines()
    for feed in feeds { feed.offer(lines[...]) }
  }

  /// Ends all subscriptions, and returns the feeds that were still open. Their readers can take the queued lines.
  mutating func finish() -> [TraceFeed] {
    let openFeeds = feeds.filter { !$0.isFinished }
    for feed in feeds { feed.finish() }
    self = Subscribers()
    return openFeeds
  }
}
