import Automata
import AutomatonRuns
import JSON

/// Runs the traces of a file again; one from a node may hold several in sequence.
public enum Replays {
  public static func firstDifference(in bytes: [UInt8], model: Automaton?) throws(RefusedInput) -> TraceDifference? {
    var line = 0
    for part in TraceFile.split(bytes) {
      let recorded = Array(part)
      let trace: TraceFile
      do { trace = try TraceFile(recorded, model: model) } catch {
        throw RefusedInput(TraceProblem(line: line + error.line, error.problem))
      }
      let again: [UInt8]
      do { again = try Replay.run(trace).bytes } catch { throw RefusedInput(error) }
      if var difference = TraceComparison.firstDifference(recorded, again) {
        difference.line += line
        return difference
      }
      line += recorded.count { $0 == 10 }
    }
    return nil
  }

  /// - Parameter names: the members for the two lines.
  public static func json(_ difference: TraceDifference?, _ names: (String, String), lines: Int) -> JSON {
    var result: JSONObject = ["identical": .bool(difference == nil), "lines": .integer(Int64(lines))]
    if let difference {
      result["line"] = .integer(Int64(difference.line))
      result[names.0] = difference.left.map { .string($0) } ?? .null
      result[names.1] = difference.right.map { .string($0) } ?? .null
    }
    return .object(result)
  }

  public static func json(_ difference: BehaviourComparison.Difference?) -> JSON {
    guard let difference else { return ["same": true] }
    return [
      "same": false, "milliseconds": .integer(difference.time),
      "recorded": .array(difference.recorded.map { .string($0) }),
      "changed": .array(difference.changed.map { .string($0) }),
    ]
  }
}
