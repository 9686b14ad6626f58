import Automata
import AutomatonRuns
import AutomatonTools

/// The values of one variable over time, in bounded memory: the latest changes exactly, older ones thinned.
struct Series {
  struct Point {
    var time: Int64
    var value: Double
  }

  private static let pointsMax = 2048
  private static let exactCount = 512

  let part: Int
  let variable: Int
  private(set) var points: [Point] = []

  init(part: Int, variable: Int) { (self.part, self.variable) = (part, variable) }

  mutating func record(_ value: Double, at time: Int64) {
    guard points.last?.value.bitPattern != value.bitPattern else { return }
    points.append(Point(time: time, value: value))
    guard points.count >= Series.pointsMax else { return }
    let border = points.count - Series.exactCount
    points = Series.thinned(points[..<border], intervals: 256) + points[border...]
  }

  mutating func forget(after time: Int64) { points.removeAll { $0.time > time } }

  /// The points from a time on, with the one that is in effect then.
  func points(since time: Int64, intervals: Int) -> [Point] {
    let first = points.lastIndex { $0.time <= time } ?? 0
    guard points.count - first > 3 * intervals else { return Array(points[first...]) }
    return [points[first]] + Series.thinned(points[(first + 1)...], intervals: intervals)
  }

  /// Keeps the lowest, the highest and the last point of each interval, so that no peak is lost.
  private static func thinned(_ points: ArraySlice<Point>, intervals: Int) -> [Point] {
    guard let first = points.first, let last = points.last else { return [] }
    // Powers of two, so that an interval that was thinned earlier lies within one interval now.
    var width: Int64 = 1
    while width * Int64(intervals) < last.time - first.time { width *= 2 }
    var kept: [Point] = []
    var start = points.startIndex
    while start < points.endIndex {
      let border = (points[start].time / width + 1) * width
      var (low, high, end) = (start, start, start)
      while end + 1 < points.endIndex, points[end + 1].time < border {
        end += 1
        if points[end].value < points[low].value { low = end }
        if points[end].value > points[high].value { high = end }
      }
      if start == points.startIndex, min(low, high) > start { kept.append(first) }
      if low != high { kept.append(points[min(low, high)]) }
      if max(low, high) != end { kept.append(points[max(low, high)]) }
      kept.append(points[end])
      start = end + 1
    }
    return kept
  }
}

/// Snapshots of one branch, in bounded memory: dense around the tick that is shown, sparse far from it.
struct Checkpoints {
  struct Entry {
    var place: Player.Place
    /// The last lines of the trace at that tick.
    var lines: [UInt8]
    var tick: UInt64 { place.snapshot.tick }
  }

  private static let countMax = 64
  private static let bytesMax = 8 << 20

  /// Ordered by tick.
  private(set) var all: [Entry] = []

  func last(until tick: UInt64) -> Entry? { all.last { $0.tick <= tick } }

  mutating func forget(after tick: UInt64) { all.removeAll { $0.tick > tick } }

  mutating func add(_ entry: Entry) {
    guard last(until: entry.tick)?.tick != entry.tick else { return }
    all.insert(entry, at: all.firstIndex { $0.tick > entry.tick } ?? all.count)
    let room = max(4, min(Checkpoints.countMax, Checkpoints.bytesMax / entry.place.snapshot.bytes.count))
    while all.count > room { all.remove(at: leastMissed(near: entry.tick)) }
  }

  /// The one whose removal leaves the smallest gap, measured by its distance from a tick.
  private func leastMissed(near tick: UInt64) -> Int {
    var best = (index: 0, cost: Double.infinity)
    for index in 0..<all.count - 1 where all[index].tick != tick {
      let gap = Double(all[index + 1].tick - (index > 0 ? all[index - 1].tick : 0))
      let cost = gap / abs(Double(all[index].tick) - Double(tick))
      if cost < best.cost { best = (index, cost) }
    }
    return best.index
  }
}

/// One history of a session.
final class Branch {
  let id: Int
  /// The tick at which it left another branch.
  let fork: UInt64?
  var course: Course
  /// The last tick that was run or recorded.
  var end: UInt64
  /// The series hold what happened up to this tick.
  var sampledUntil: UInt64
  var series: [Series] = []
  var checkpoints = Checkpoints()

  private static let seriesMax = 512

  init(_ course: Course) {
    (id, fork, self.course) = (1, nil, course)
    end = course.recordedUntil ?? 0
    sampledUntil = course.firstTick
    for (part, instance) in course.subject.network.instances.enumerated() {
      for (index, variable) in instance.automaton.variables.enumerated()
      where variable.initial.asDouble != nil && series.count < Branch.seriesMax {
        series.append(Series(part: part, variable: index))
      }
    }
  }

  init(_ other: Branch, id: Int, fork: UInt64) {
    (self.id, self.fork, course) = (id, fork, other.course)
    (end, sampledUntil, series, checkpoints) = (other.end, other.sampledUntil, other.series, other.checkpoints)
  }

  /// Forgets what came after the place of a player, except for readings.
  func cut(at player: Player) {
    end = player.tickCount
    sampledUntil = end
    course.cues = Array(course.cues[..<player.cue]) + course.cues[player.cue...].filter { $0.isReading }
    course.moments.removeLast(course.moments.count - player.moment)
    course.recordedUntil = course.recordedUntil.map { min($0, end) }
    checkpoints.forget(after: end)
    for index in series.indices { series[index].forget(after: player.time) }
    player.course = course
  }

  func sample(_ player: Player) {
    guard player.tickCount >= sampledUntil else { return }
    sampledUntil = player.tickCount
    let time = player.time
    for index in series.indices {
      let value = player.engines[series[index].part].value(series[index].variable)
      series[index].record(value.asDouble ?? .nan, at: time)
    }
  }
}
