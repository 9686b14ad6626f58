import Automata
import Calendar
import JSON

/// Recorded values for the inputs of an automaton or a system (docs/reference/automata-testing.md).
public struct Readings {
  /// Why a file cannot be used.
  public struct Problem: Error, Sendable, Equatable, CustomStringConvertible {
    /// From 1; 0 for the whole file.
    public var line: Int
    public var problem: String
    public var description: String { line > 0 ? "\(line): \(problem)" : " \(problem)" }
  }

  struct Reading {
    var time: Int64
    var part: Int
    var command: RunCommand
  }

  /// A name in the file.
  struct Series {
    var name: String
    var ports: [RunSubject.Port]
    var types: [ValueType]
    /// For `NAME!`.
    var event: (parts: [Int], name: Name)?
    var last: Int64 = .min
    /// The decimal separator of its numbers so far.
    var separator: UInt8?
  }

  public static let sizeMax = 1 << 30
  public static let seriesMax = 16_384

  let subject: RunSubject
  private let zone: ZoneRule
  private let map: [String: String]
  private var series: [Series] = []
  private var places: [String: Int] = [:]
  /// The first number whose point may stand before thousands, and whether any number has a decimal comma.
  private var doubtful: Problem?
  var hasCommas = false
  var all: [Reading] = []
  /// Whether times count from 1970 rather than from the start.
  private var isDated: Bool?
  /// For a trace: when it begins and ends.
  var span: ClosedRange<Int64>?

  /// - Parameter map: inputs, by the names that the file has for them.
  public init(_ file: [UInt8], for subject: RunSubject, map: [String: String] = [:]) throws(Problem) {
    self.subject = subject
    self.map = map
    zone = subject.zone
    for (name, input) in map.sorted(by: <) where subject.inputs(named: input).isEmpty && !input.hasSuffix("!") {
      throw Problem(
        line: 0,
        problem:
          "\(name) is mapped to \"\(input)\", which is not an input; accepted: \(subject.titles(subject.openInputs))")
    }
    let bytes = try Readings.text(file)
    switch bytes.first(where: { $0 > 0x20 }) {
    case nil: throw Problem(line: 0, problem: "is empty")
    case UInt8(ascii: "{") where bytes.starts(with: #"{"trace":"#.utf8): try readTrace(bytes)
    case UInt8(ascii: "{"): try readLines(bytes)
    case UInt8(ascii: "["): try readList(bytes)
    default: try readTable(bytes)
    }
    if hasCommas, let doubtful { throw doubtful }
    guard all.isEmpty, span == nil else { return }
    let found = ignored.isEmpty ? "" : " (it has \(ignored.prefix(20).joined(separator: ", ")))"
    throw Problem(
      line: 0,
      problem:
        "has no reading for an input\(found); rename or map them; accepted: \(subject.titles(subject.openInputs))")
  }

  /// Names in the file that lead to no input.
  public var ignored: [String] {
    series.filter { $0.ports.isEmpty && $0.event == nil && !$0.name.isEmpty }.map { $0.name }
  }

  public func has(_ name: String) -> Bool {
    series.contains { Readings.plain($0.name[...]) == Readings.plain(name[...]) }
  }

  /// When the file begins, in milliseconds since 1970; `nil` if it has no dates.
  public var start: Int64? { isDated == true ? span?.lowerBound ?? all.lazy.map { $0.time }.min() : nil }

  /// The readings as stimuli, and the tick that sees the last one. Of those before the start, each input gets the latest.
  public func stimuli(epoch: Int64) -> (stimuli: [Stimulus], end: UInt64) {
    let zero = isDated == true ? epoch : 0
    let isSorted = all.indices.dropFirst().allSatisfy { all[$0 - 1].time <= all[$0].time }
    var early: [RunSubject.Port: Stimulus] = [:]
    var stimuli: [Stimulus] = []
    for reading in isSorted ? all : all.sorted(by: { $0.time < $1.time }) {
      let stimulus = Stimulus(tick: subject.tick(at: reading.time - zero), part: reading.part, command: reading.command)
      if reading.time >= zero {
        stimuli.append(stimulus)
      } else if case .set(let variable, _) = reading.command {
        early[RunSubject.Port(part: reading.part, variable: variable)] = stimulus
      }
    }
    let end = max((stimuli.last?.tick ?? 0) + 1, span.map { subject.tick(at: $0.upperBound - zero) } ?? 0)
    return (subject.ports.compactMap { early[$0] } + stimuli, end)
  }

  // MARK: Names, times and values

  static let timeNames = ["time", "timestamp", "datetime", "last_changed", "last_updated", "_time", "ts", "t", "date"]
  static let nameNames = ["name", "entity_id", "input", "_field"]
  static let valueNames = ["value", "state", "_value"]

  /// The index of the series of a name.
  mutating func place(of name: String, line: Int) throws(Problem) -> Int {
    if let place = places[name] { return place }
    guard series.count < Readings.seriesMax else {
      throw Problem(line: line, problem: "more than \(Readings.seriesMax) names")
    }
    let mapped =
      map[name] ?? map.sorted(by: <).first { Readings.plain($0.key[...]) == Readings.plain(name[...]) }?.value
    let wanted = mapped ?? name
    var ports = subject.inputs(named: wanted)
    if ports.isEmpty {
      // Home Assistant has `DOMAIN.NAME`, and spreadsheets have capitals and spaces.
      let split = subject.parts(wanted)
      let bare = String(decoding: split.name, as: UTF8.self).split(separator: ".").last.map(Readings.plain)
      let isTaken = Set(map.values.flatMap(subject.inputs(named:)))
      ports = subject.openInputs.filter {
        split.parts.contains($0.part) && !isTaken.contains($0)
          && Readings.plain(String(decoding: subject.variable($0).name, as: UTF8.self)[...]) == bare
      }
    }
    if let other = series.first(where: { $0.ports.contains(where: ports.contains) }), mapped == nil {
      throw Problem(
        line: line, problem: "both \(other.name) and \(name) match \(subject.titles(ports)); map one of them to it")
    }
    series.append(
      Series(
        name: name, ports: ports, types: ports.map { subject.variable($0).type },
        event: wanted.hasSuffix("!") ? subject.parts(String(wanted.dropLast())) : nil))
    places[name] = series.count - 1
    return series.count - 1
  }

  static func plain(_ name: Substring) -> String { String(name.lowercased().map { $0 == " " || $0 == "-" ? "_" : $0 }) }

  func isUsed(_ place: Int) -> Bool { !series[place].ports.isEmpty || series[place].event != nil }

  func moment(_ text: ArraySlice<UInt8>, line: Int) throws(Problem) -> TimeText.Moment {
    if let moment = TimeText.moment(text, zone: zone) {
      // Spreadsheets count days since 1900.
      guard isDated == nil, case .sinceStart(20_000_000...) = moment, text.last?.isDigit == true else { return moment }
      throw Problem(
        line: line,
        problem:
          "the first time is \(String(decoding: text, as: UTF8.self)), which may be seconds or a date as a number; "
          + "add the unit s, or write \(TimeText.acceptedInstants)")
    }
    let cause = text.contains(UInt8(ascii: "/")) ? ", a form in which the order of day and month varies" : ""
    throw Problem(
      line: line,
      problem: "the time is \"\(String(decoding: text.prefix(60), as: UTF8.self))\"\(cause); accepted: "
        + "\(TimeText.acceptedInstants); Unix time; \(TimeText.acceptedDurations)")
  }

  /// - Parameter hasDecimalCommas: whether a comma in a number can only be a decimal separator.
  mutating func add(
    _ text: ArraySlice<UInt8>, to place: Int, at moment: TimeText.Moment, line: Int, hasDecimalCommas: Bool = false
  ) throws(Problem) {
    guard !text.isEmpty, isUsed(place) else { return }
    let time = try time(moment, place, line)
    if let event = series[place].event {
      for part in event.parts { all.append(Reading(time: time, part: part, command: .raise(event.name))) }
    }
    for (port, type) in zip(series[place].ports, series[place].types) {
      guard let value = try value(text, type, place, line, hasDecimalCommas) else { continue }
      all.append(Reading(time: time, part: port.part, command: .set(variable: port.variable, value)))
    }
  }

  mutating func add(_ value: AutomatonValue, to place: Int, at time: Int64, line: Int) throws(Problem) {
    for (port, type) in zip(series[place].ports, series[place].types) {
      guard let converted = value.converted(to: type) else {
        throw Problem(line: line, problem: "\(series[place].name) is not a value of type \(type.word)")
      }
      all.append(Reading(time: time, part: port.part, command: .set(variable: port.variable, converted)))
    }
  }

  private mutating func time(_ moment: TimeText.Moment, _ place: Int, _ line: Int) throws(Problem) -> Int64 {
    let (time, hasDate) =
      switch moment {
      case .sinceStart(let time): (time, false)
      // An hour that comes twice is in the order of the file.
      case .instant(let first, let second): (first <= series[place].last ? second ?? first : first, true)
      }
    try note(hasDate: hasDate, line: line)
    series[place].last = time
    return time
  }

  mutating func note(hasDate: Bool, line: Int) throws(Problem) {
    guard isDated != !hasDate else { throw Problem(line: line, problem: "mixes dates with times since the start") }
    isDated = hasDate
  }

  /// - Returns: `nil` for a word that says that there is no reading.
  private mutating func value(
    _ text: ArraySlice<UInt8>, _ type: ValueType, _ place: Int, _ line: Int, _ hasDecimalCommas: Bool
  ) throws(Problem) -> AutomatonValue? {
    var bytes = Array(text)
    let word = String(decoding: text, as: UTF8.self)
    if type == .string { return word == "unavailable" || word == "unknown" ? nil : .string(bytes) }
    if bytes.starts(with: "\u{2212}".utf8) { bytes.replaceSubrange(..<3, with: "-".utf8) }
    func refusal(_ cause: String) -> Problem {
      Problem(line: line, problem: "\(series[place].name) is \"\(word.prefix(60))\"\(cause)")
    }
    if let index = bytes.firstIndex(where: { $0 == UInt8(ascii: ",") || $0 == UInt8(ascii: ".") }) {
      // Only three digits can be a group of thousands.
      let isWhole = type == .int32 || type == .int64
      if isWhole || (bytes[index] == UInt8(ascii: ",") && !hasDecimalCommas), bytes.count - index == 4 {
        throw refusal(
          ", in which the separator may be for decimals or thousands; write \(isWhole ? "none" : "a decimal point")")
      }
      guard series[place].separator ?? bytes[index] == bytes[index] else {
        throw refusal(", but earlier values have another decimal separator; use one, and none for thousands")
      }
      series[place].separator = bytes[index]
      if bytes[index] == UInt8(ascii: ",") {
        hasCommas = true
      } else if doubtful == nil, bytes.count - index == 4, bytes.first(where: { $0.isDigit }) != UInt8(ascii: "0") {
        doubtful = refusal(
          ", but other numbers have a decimal comma; use one decimal separator, and none for thousands")
      }
      bytes[index] = UInt8(ascii: ".")
    }
    let number = Double(String(decoding: bytes, as: UTF8.self))
    if let number, number.isFinite, type == .float64 { return .float64(number) }
    let lower = word.lowercased()
    if ["unavailable", "unknown", "null", "none", "nan", "n/a", "na", "#n/a", "-"].contains(lower) { return nil }
    if let value = AutomatonValue.string(bytes).parsed(as: type)
      ?? AutomatonValue.string(Array(lower.utf8)).parsed(as: type)
    {
      return value
    }
    if let whole = number.flatMap({ Int64(exactly: $0) }),
      let value = AutomatonValue.string(Array("\(whole)".utf8)).parsed(as: type)
    {
      return value
    }
    if type == .bool, let flag = ["open": true, "closed": false, "home": true, "not_home": false][lower] {
      return .bool(flag)
    }
    throw refusal(", which is not a value of type \(type.word)")
  }

  // MARK: Encodings

  /// UTF-8 without a byte order mark, from UTF-8, UTF-16 or Latin-1.
  private static func text(_ bytes: [UInt8]) throws(Problem) -> [UInt8] {
    if bytes.starts(with: [0xEF, 0xBB, 0xBF]) { return Array(bytes[3...]) }
    if bytes.starts(with: [0xFF, 0xFE]) || bytes.starts(with: [0xFE, 0xFF]) {
      let low = bytes[0] == 0xFF ? 0 : 1
      let units = stride(from: 2, to: bytes.count - 1, by: 2).map {
        UInt16(bytes[$0 + low]) | UInt16(bytes[$0 + 1 - low]) << 8
      }
      return Array(String(decoding: units, as: UTF16.self).utf8)
    }
    guard !bytes.prefix(4096).contains(0) else {
      throw Problem(
        line: 0, problem: "is not text; accepted: CSV, JSON Lines, a trace, or a history of Home Assistant, in UTF-8")
    }
    guard String(validating: bytes, as: UTF8.self) == nil else { return bytes }
    return Array(String(decoding: bytes.map { UInt16($0) }, as: UTF16.self).utf8)
  }
}
