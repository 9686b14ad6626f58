import Synchronization

/// The values of one metric at one point in time.
public struct MetricSnapshot: Sendable, Equatable {
  public enum Kind: String, Sendable { case counter, gauge, histogram }

  public struct Label: Sendable, Equatable {
    public var name: String
    public var value: String
  }

  public struct Sample: Sendable, Equatable {
    /// Suffix of the metric's name: empty, `_bucket`, `_sum` or `_count`.
    public var suffix: String
    public var labels: [Label]
    public var value: Double
  }

  public var name: String
  public var help: String
  public var kind: Kind
  public var samples: [Sample]
}

extension MetricSnapshot {
  /// Merges series that differ only in these labels into their sum.
  func summing(_ names: Set<String>) -> MetricSnapshot {
    guard samples.contains(where: { $0.labels.contains { names.contains($0.name) } }) else { return self }
    var sum = self
    sum.samples = []
    var places: [[String]: Int] = [:]
    for var sample in samples {
      sample.labels.removeAll { names.contains($0.name) }
      let series = [sample.suffix] + sample.labels.flatMap { [$0.name, $0.value] }
      if let place = places[series] {
        sum.samples[place].value += sample.value
      } else {
        places[series] = sum.samples.count
        sum.samples.append(sample)
      }
    }
    return sum
  }
}

/// All series of a metric, one for each combination of label values.
public final class MetricFamily<Metric: Sendable>: Sendable {
  public let name: String
  public let help: String
  public let labelNames: [String]
  private let seriesMax: Int
  private let make: @Sendable () -> Metric
  private let samples: @Sendable (Metric, [MetricSnapshot.Label]) -> [MetricSnapshot.Sample]
  private let kind: MetricSnapshot.Kind
  private let series = Mutex<[[String]: Metric]>([:])
  /// Receives updates of series above the limit; never exported.
  private let overflow: Metric
  private let dropped: Counter

  init(
    name: String, help: String, labelNames: [String], kind: MetricSnapshot.Kind, seriesMax: Int, dropped: Counter,
    make: @escaping @Sendable () -> Metric,
    samples: @escaping @Sendable (Metric, [MetricSnapshot.Label]) -> [MetricSnapshot.Sample]
  ) {
    self.name = name
    self.help = help
    self.labelNames = labelNames
    self.kind = kind
    self.seriesMax = seriesMax
    self.dropped = dropped
    self.make = make
    self.samples = samples
    overflow = make()
  }

  /// The series with these label values, in the order of the label names. Keep a reference where it is used often: the
  /// lookup takes a lock, updates do not. Above the limit, updates of new series are dropped and counted.
  public subscript(_ values: String...) -> Metric { self[values] }

  public subscript(_ values: [String]) -> Metric {
    precondition(values.count == labelNames.count, "\(name) has the labels \(labelNames)")
    let found = series.withLock { series -> Metric? in
      if let known = series[values] { return known }
      guard series.count < seriesMax else { return nil }
      let new = make()
      series[values] = new
      return new
    }
    if let found { return found }
    dropped.increment()
    return overflow
  }

  /// Removes a series whose subject no longer exists, such as a deleted workload.
  public func remove(_ values: String...) { series.withLock { $0[values] = nil } }

  public var seriesCount: Int { series.withLock { $0.count } }
}

/// The interface between a metric and the registry.
protocol MetricSource: Sendable {
  var name: String { get }
  /// - Parameter summed: labels over which series are summed.
  func snapshot(summing summed: Set<String>) -> MetricSnapshot
}

extension MetricFamily: MetricSource {
  func snapshot(summing summed: Set<String>) -> MetricSnapshot {
    let sorted = series.withLock { Array($0) }.sorted { $0.key.lexicographicallyPrecedes($1.key) }
    let samples = sorted.flatMap { values, metric in
      self.samples(metric, zip(labelNames, values).map { MetricSnapshot.Label(name: $0, value: $1) })
    }
    return MetricSnapshot(name: name, help: help, kind: kind, samples: samples).summing(summed)
  }
}

/// Calls a closure for its values when the metrics are read.
struct ObservedMetric: MetricSource {
  var name: String
  var help: String
  var kind: MetricSnapshot.Kind
  var labelNames: [String]
  var seriesMax: Int
  var dropped: Counter
  var read: @Sendable () -> [MetricsRegistry.Observation]

  func snapshot(summing summed: Set<String>) -> MetricSnapshot {
    let samples = read().map { observation in
      let labels = zip(labelNames, observation.labels).map { MetricSnapshot.Label(name: $0, value: $1) }
      return MetricSnapshot.Sample(suffix: "", labels: labels, value: observation.value)
    }
    var snapshot = MetricSnapshot(name: name, help: help, kind: kind, samples: samples).summing(summed)
    let excess = snapshot.samples.count - seriesMax
    if excess > 0 {
      dropped.increment(by: UInt64(excess))
      snapshot.samples.removeLast(excess)
    }
    return snapshot
  }
}
