import Consensus

/// How often each kind of message met each mode of a replica.
public struct Coverage {
  private static let modes = ["normal", "view change", "syncing", "recovering", "learner", "halted"]
  private static let messages: KeyValuePairs<UInt8, String> = [
    1: "pre-prepare", 2: "prepare", 3: "commit", 4: "checkpoint", 5: "suspect", 6: "view change", 7: "new view",
    9: "status",
    10: "request", 16: "certificate", 17: "fetch body", 18: "body", 19: "fetch changes", 20: "fetch handovers",
    21: "checkpoints", 22: "fetch state", 23: "page hashes", 24: "pages",
  ]

  private var counts = [Int](repeating: 0, count: 32 * 6)
  /// The last message of each kind, as a corpus for fuzzing.
  public private(set) var samples = [Message?](repeating: nil, count: 32)

  public init() {}

  mutating func note(_ message: Message, in mode: Replica.Mode) {
    let column =
      switch mode {
      case .normal: 0
      case .viewChange: 1
      case .syncing: 2
      case .recovering: 3
      case .learner: 4
      case .halted: 5
      }
    counts[Int(message.code) * 6 + column] += 1
    samples[Int(message.code)] = message
  }

  public mutating func add(_ other: Coverage) {
    counts = zip(counts, other.counts).map(+)
    samples = zip(samples, other.samples).map { $1 ?? $0 }
  }

  public var table: String {
    let rows = Self.messages.map { code, name in [name] + counts[(Int(code) * 6)...].prefix(6).map(String.init) }
    let lines = ([[""] + Self.modes] + rows).map {
      $0.map { String(repeating: " ", count: 16 - $0.count) + $0 }.joined()
    }
    let reached = rows.flatMap { $0.dropFirst() }.count { $0 != "0" }
    return (lines + ["\(reached) of \(rows.count * 6) combinations reached"]).joined(separator: "\n")
  }

  static func describe(_ message: Message) -> String {
    let name = messages.first { $0.key == message.code }?.value ?? "reply"
    let statement: Statement
    switch message {
    case .prePrepare(let signed, _), .vote(let signed): statement = signed.statement
    case .viewChange(let change): statement = change.signed.statement
    case .newView(let newView): statement = newView.signed.statement
    case .status(let status): statement = status.signed.statement
    case .committed(let certificate): statement = certificate.statement
    default: return name
    }
    return
      "\(name) of \(statement.sender), epoch \(statement.epoch) view \(statement.view) slot \(statement.seq) \(statement.digest.hex.prefix(6))"
  }
}
