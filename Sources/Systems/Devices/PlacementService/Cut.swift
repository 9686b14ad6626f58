import Bytes
import Crypto
import DeviceModel
import DevicesSchema
import JSON
import Model

/// What one automaton on one device has recorded, in order.
struct RunLog {
  var device: String
  var automaton: String
  var records: [DeviceRecord]

  /// The last snapshot with the events after it.
  ///
  /// - Returns: `nil` without a snapshot.
  func replayed() -> (state: String, variables: JSONObject, events: Int)? {
    guard let base = records.lastIndex(where: { $0.series == .snapshots }) else { return nil }
    let snapshot = V1.RewoundAutomaton(object: records[base].fields)
    var state = snapshot.state
    var variables = snapshot.variables.objectValue ?? [:]
    for event in records[(base + 1)...].map(\.event) {
      switch event.type {
      case "transition": state = event.to ?? ""
      case "input", "output", "variable": variables[event.name ?? ""] = event.value
      default: break
      }
    }
    return (state, variables, records.count - base - 1)
  }
}

extension DeviceRecord {
  fileprivate var event: V1.NetworkEvent { .init(object: fields) }

  /// For a value that came over a connection from a device: the record of the output there.
  var cause: (device: String, automaton: String, cursor: Int64)? {
    guard let cause = event.cause, let device = cause.device else { return nil }
    return (device, cause.automaton, cause.cursor ?? 0)
  }
}

enum Cut {
  /// The longest prefixes with no record after `time` in which nothing is received that was not sent. Only the order
  /// within each log and the causes count for that, so it holds whatever the clocks said.
  static func latest(_ logs: [RunLog], at time: Timestamp) -> [RunLog] {
    var cut = logs
    for index in cut.indices { cut[index].records = Array(cut[index].records.prefix { $0.at <= time }) }
    let positions = Dictionary(logs.enumerated().map { ([$1.device, $1.automaton], $0) }) { first, _ in first }
    // Taking a receipt back takes back what followed it, which others may have received.
    var isShrinking = true
    while isShrinking {
      isShrinking = false
      for index in cut.indices {
        let orphan = cut[index].records.firstIndex { record in
          guard let cause = record.cause, let sender = positions[[cause.device, cause.automaton]] else { return false }
          return cause.cursor > cut[sender].records.last?.cursor ?? .min
        }
        guard let orphan else { continue }
        cut[index].records.removeSubrange(orphan...)
        isShrinking = true
      }
    }
    assert(cut.allSatisfy { log in log.records.allSatisfy { $0.at <= time } }, "the cut has a record after its time")
    return cut
  }

  /// The values of an output that were sent within a cut, but not received. If the target has no record of the
  /// connection, that is the last one.
  static func inFlight(from source: RunLog, output: String, to target: RunLog, input: String) -> [DeviceRecord] {
    let sent = source.records.filter { $0.event.type == "output" && $0.event.name == output }
    let received = target.records.last {
      $0.event.name == input && $0.cause?.device == source.device && $0.cause?.automaton == source.automaton
    }
    guard let cursor = received?.cause?.cursor else { return sent.suffix(1) }
    return sent.filter { $0.cursor > cursor }
  }

  /// SHA-256 of canonical JSON, which anybody can compute again.
  static func fingerprint(_ json: JSON) -> String { Hex.encode(Digest.sha256(json.bytes(.canonical))) }
}
