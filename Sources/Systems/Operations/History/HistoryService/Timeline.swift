/// Merges consecutive samples into steps of equal length, which begin at multiples of that length.
struct Timeline: Sendable {
  private struct Step {
    /// The period from the first to the last moment that was measured.
    var span: Range<Int64>
    var sums: [Measure: Sum] = [:]

    var sample: Sample {
      Sample(span, levels: sums.mapValues { Sample.Level(mean: $0.amount / $0.milliseconds, peak: $0.peak) })
    }

    mutating func add(_ sample: Sample, during part: Range<Int64>) {
      span = min(span.lowerBound, part.lowerBound)..<max(span.upperBound, part.upperBound)
      for (measure, level) in sample.levels { sums[measure, default: Sum()].add(level, Double(part.count)) }
    }
  }

  /// Accumulates the time-weighted mean and the peak of one measure.
  private struct Sum {
    var amount = 0.0
    var milliseconds = 0.0
    var peak = 0.0

    mutating func add(_ level: Sample.Level, _ time: Double) {
      amount += level.mean * time
      milliseconds += time
      peak = max(peak, level.peak)
    }
  }

  let stepMilliseconds: Int64
  private var steps: [Int64: Step] = [:]

  init(stepMilliseconds: Int64) { self.stepMilliseconds = stepMilliseconds }

  var isEmpty: Bool { steps.isEmpty }
  /// One sample for each step in which something was measured, oldest first.
  var samples: [Sample] { steps.sorted { $0.key < $1.key }.map(\.value.sample) }

  /// Adds the part of a sample between `first` and `last` to each step that it overlaps.
  mutating func add(_ sample: Sample, from first: Int64 = 0, until last: Int64 = .max) {
    var start = max(sample.start, first)
    while start < min(sample.end, last) {
      let step = start.rounded(downTo: stepMilliseconds)
      let part = start..<min(sample.end, last, step + stepMilliseconds)
      steps[step, default: Step(span: part)].add(sample, during: part)
      start = part.upperBound
    }
  }

  /// Removes and returns the steps that begin before `time`.
  mutating func removeSamples(before time: Int64) -> [Sample] {
    steps.keys.filter { $0 < time }.sorted().compactMap { steps.removeValue(forKey: $0)?.sample }
  }
}

extension Int64 {
  /// Rounds down to a multiple of `unit`. The number must not be negative.
  func rounded(downTo unit: Int64) -> Int64 { self / unit * unit }
  /// Rounds up to a multiple of `unit`. The number must not be negative.
  func rounded(upTo unit: Int64) -> Int64 { (self + unit - 1).rounded(downTo: unit) }
}
