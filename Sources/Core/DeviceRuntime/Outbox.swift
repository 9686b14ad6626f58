import Automata
import DataItems
import DeviceProtocol

/// What waits to be sent, in the order in which it happened, so that an answer tells the server that it has all earlier
/// reports. When there is no room, the oldest reports are dropped. Answers are not.
struct Outbox {
  private struct Entry {
    var message: Message
    var size: Int
    var isAnswer: Bool
  }

  /// 2020. Smaller times are milliseconds since the reset.
  static var earliestTimeOfDay: UInt64 { 1_577_836_800_000 }
  private static var answersMax: Int { 128 }

  private let bytesMax: Int
  /// The next is `leaving.last`, and the newest `arriving.last`.
  private var leaving: [Entry] = []
  private var arriving: [Entry] = []
  private var bytes = 0
  private var answers = 0
  private(set) var dropped: Int64 = 0
  /// Whether the server may lack reports, until the parts have told it their state anew.
  var hasDropped = false

  init(bytesMax: Int) { self.bytesMax = bytesMax }

  var isEmpty: Bool { leaving.isEmpty && arriving.isEmpty }
  var hasRoom: Bool { bytes <= bytesMax / 2 }
  var hasRoomForAnswers: Bool { answers < Self.answersMax }

  mutating func add(answer: Message) {
    // Only a server that asks without reading gets here.
    guard answers < 2 * Self.answersMax else { return }
    arriving.append(Entry(message: answer, size: 0, isAnswer: true))
    answers += 1
  }

  mutating func add(report: Message) {
    let size = report.footprint
    guard size <= bytesMax else { return countDrop() }
    while bytes + size > bytesMax {
      if !leaving.contains(where: { !$0.isAnswer }) {
        leaving = arriving.reversed() + leaving
        arriving = []
      }
      guard let oldest = leaving.lastIndex(where: { !$0.isAnswer }) else { break }
      bytes -= leaving.remove(at: oldest).size
      countDrop()
      hasDropped = true
    }
    arriving.append(Entry(message: report, size: size, isAnswer: false))
    bytes += size
  }

  mutating func countDrop() { dropped += 1 }

  /// - Parameter epoch: the time of day at the reset, for messages from before it was known.
  mutating func next(epoch: UInt64?) -> Message? {
    if leaving.isEmpty {
      leaving = arriving.reversed()
      arriving = []
    }
    guard let entry = leaving.popLast() else { return nil }
    if leaving.isEmpty { leaving = [] }
    bytes -= entry.size
    if entry.isAnswer { answers -= 1 }
    guard let epoch else { return entry.message }
    return entry.message.retimed { $0 < Self.earliestTimeOfDay ? $0 &+ epoch : $0 }
  }

  mutating func dropAnswers() {
    leaving.removeAll { $0.isAnswer }
    arriving.removeAll { $0.isAnswer }
    answers = 0
  }
}

extension Message {
  /// About the memory that it takes in an outbox.
  fileprivate var footprint: Int {
    let content =
      switch self {
      case .output(_, _, let variable, _), .variable(_, _, let variable, _): variable.footprint
      case .status(let status): status.variables.reduce(0) { $0 + $1.footprint }
      case .telemetry(let telemetry): telemetry.variables.reduce(0) { $0 + $1.footprint }
      case .debug(_, _, let text, _), .error(_, let text, _, _): 16 + text.count
      case .report(_, let item, _): item.footprint
      default: 0
      }
    return MemoryLayout<Message>.stride + content
  }

  fileprivate func retimed(_ time: (UInt64) -> UInt64) -> Message {
    switch self {
    case .output(let run, let number, let value, let at):
      return .output(run: run, variable: number, value, time: time(at))
    case .variable(let run, let number, let value, let at):
      return .variable(run: run, variable: number, value, time: time(at))
    case .stateChange(let run, let from, let to, let transition, let at):
      return .stateChange(run: run, from: from, to: to, transition: transition, time: time(at))
    case .transitionFired(let run, let transition, let at):
      return .transitionFired(run: run, transition: transition, time: time(at))
    case .debug(let severity, let source, let text, let at):
      return .debug(severity, source: source, text: text, time: time(at))
    case .report(let kind, let item, let at): return .report(kind, item, time: time(at))
    case .telemetry(var telemetry):
      telemetry.time = time(telemetry.time)
      return .telemetry(telemetry)
    default: return self
    }
  }
}

extension NamedValue {
  fileprivate var footprint: Int {
    switch value {
    case .string(let bytes), .binary(let bytes): 32 + bytes.count
    default: 16
    }
  }
}

extension DataItem {
  fileprivate var footprint: Int {
    switch self {
    case .text(let bytes), .bytes(let bytes): 32 + bytes.count
    case .list(let items): items.reduce(32) { $0 + $1.footprint }
    case .map(let members): members.reduce(32) { $0 + 16 + $1.name.count + $1.value.footprint }
    default: 16
    }
  }
}
