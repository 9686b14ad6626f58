import JSON
import Model

/// What a runtime says about itself in a heartbeat. It comes from the sandbox, so every part is bounded, and a part
/// that is missing or malformed counts as empty.
struct RuntimeReport {
  struct LogLine {
    let message: String
    let level: String
  }

  /// The work and the counters that `aether-agent` reports.
  struct Details {
    let work: [String]
    /// The totals by the names in ``RuntimeReport/counterNames``.
    let counters: [String: Int64]
    /// The number and the hash of the last entry in the runtime's record.
    let recordSeq: Int64
    let recordHash: String
  }

  enum Activity {
    case detailed(Details)
    /// Another runtime than `aether-agent` has said that it is busy.
    case busy
    case unknown
  }

  static let counterNames = ["turns", "tool_calls", "input_tokens", "output_tokens"]
  private static let logLinesMax = 256
  private static let workItemsMax = 16
  private static let textLengthMax = 64

  let logs: [LogLine]
  var activity: Activity

  init(_ json: JSON) {
    logs = json["logs"].items.prefix(Self.logLinesMax).map { line in
      let level = ["warn", "error"].first { $0 == line["level"].text } ?? "info"
      return LogLine(message: line["message"].text, level: level)
    }
    guard json["busy"] != nil else {
      activity = json["status"] == "busy" ? .busy : .unknown
      return
    }
    var counters: [String: Int64] = [:]
    for name in Self.counterNames { counters[name] = json["usage"]?[name]?.integerValue }
    let details = Details(
      work: json["busy"].words.prefix(Self.workItemsMax).map { $0.printable(Self.textLengthMax) }, counters: counters,
      recordSeq: json["record_head_seq"].whole, recordHash: json["record_head_hash"].text.printable(Self.textLengthMax))
    activity = .detailed(details)
  }
}
