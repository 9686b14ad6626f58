import JSON

/// What is recorded, by its name in the API. Processor time is in thousandths of a core, amounts are in bytes, and the
/// rest in bytes per second.
enum Measure: String, CaseIterable, Sendable {
  case cpu, memory, diskSpace, diskRead, diskWritten, networkReceived, networkSent, networkLoopback

  /// Its name on disk.
  var code: String {
    switch self {
    case .cpu: "c"
    case .memory: "m"
    case .diskSpace: "d"
    case .diskRead: "r"
    case .diskWritten: "w"
    case .networkReceived: "i"
    case .networkSent: "o"
    case .networkLoopback: "l"
    }
  }
}

/// Usage over a span of time.
struct Sample: Sendable, Equatable {
  struct Level: Sendable, Equatable {
    var mean: Double
    var peak: Double
  }

  /// No real value or time is larger, and sums of such numbers still fit into an integer.
  private static let numbers: ClosedRange<Int64> = 0...(1 << 53)

  /// In milliseconds since 1970; never empty.
  var span: Range<Int64>
  var levels: [Measure: Level]

  var start: Int64 { span.lowerBound }
  var end: Int64 { span.upperBound }
  var milliseconds: Double { Double(end - start) }

  init(_ span: Range<Int64>, levels: [Measure: Level]) {
    self.span = span
    self.levels = levels
  }

  init(_ span: Range<Int64>, _ values: [Measure: Double]) {
    self.init(span, levels: values.mapValues { Level(mean: $0, peak: $0) })
  }

  /// What several nodes have measured in the same step: added up while they ran side by side, but not if one took over
  /// from another.
  init?(together samples: [Sample]) {
    guard let start = samples.map(\.start).min(), let end = samples.map(\.end).max() else { return nil }
    self.init(start..<end, levels: [:])
    for measure in Measure.allCases {
      let parts = samples.compactMap { sample in sample.levels[measure].map { (level: $0, time: sample.milliseconds) } }
      guard let highest = parts.map(\.level.peak).max() else { continue }
      let time = parts.reduce(0) { $0 + $1.time }
      let amount = parts.reduce(0) { $0 + $1.level.mean * $1.time }
      let peak = time > milliseconds ? parts.reduce(0) { $0 + $1.level.peak } : highest
      levels[measure] = Level(mean: amount / min(time, milliseconds), peak: peak)
    }
  }

  /// The span of two readings in a row; `nil` if the clock was set or the host slept between them.
  static func span(from earlier: Int64, to now: Int64, atMost milliseconds: Int64) -> Range<Int64>? {
    earlier < now && now - earlier <= milliseconds ? earlier..<now : nil
  }

  // MARK: Coding

  /// `t` is the length of the span. A level is `[mean, peak]`, or one number if they are equal.
  var fields: JSONObject {
    var fields: JSONObject = ["t": .integer(end - start)]
    for measure in Measure.allCases {
      guard let level = levels[measure] else { continue }
      let mean = Self.rounded(level.mean)
      let peak = Self.rounded(level.peak)
      fields[measure.code] = mean == peak ? JSON.integer(mean) : JSON.array([.integer(mean), .integer(peak)])
    }
    return fields
  }

  /// Takes nothing on trust, since the fields may come from another node.
  init?(start: Int64, fields: JSONObject) {
    func number(_ json: JSON?) -> Int64? { json?.integerValue.flatMap { Self.numbers.contains($0) ? $0 : nil } }
    guard Self.numbers.contains(start), let length = number(fields["t"]), length > 0 else { return nil }
    self.init(start..<start + length, levels: [:])
    for measure in Measure.allCases {
      guard let value = fields[measure.code] else { continue }
      let both = value.arrayValue ?? [value]
      guard let mean = number(both.first), let peak = number(both.last) else { continue }
      levels[measure] = Level(mean: Double(mean), peak: Double(peak))
    }
  }

  static func rounded(_ value: Double) -> Int64 { Int64(min(value, Double(numbers.upperBound)).rounded()) }
}
