import Automata
import JSON

/// Readings in JSON Lines, in JSON lists such as Home Assistant's history, and in traces.
extension Readings {
  mutating func readLines(_ bytes: [UInt8]) throws(Problem) {
    var entity: String?
    for (index, line) in bytes.split(separator: 10, omittingEmptySubsequences: false).enumerated()
    where line.contains(where: { $0 > 0x20 }) {
      let json: JSON
      do { json = try JSON.parse(Array(line)) } catch {
        throw Problem(line: index + 1, problem: "\(error); accepted: one object on each line")
      }
      entity = nil
      try read(json, &entity, line: index + 1)
    }
  }

  /// A list of objects, or a list of such lists. In `minimal_response`, only the first object of a list has the name.
  mutating func readList(_ bytes: [UInt8]) throws(Problem) {
    let json: JSON
    do { json = try JSON.parse(bytes, limits: JSONLimits(sizeMax: Readings.sizeMax)) } catch {
      throw Problem(line: 0, problem: "\(error)")
    }
    for (index, item) in (json.arrayValue ?? []).enumerated() {
      var entity: String?
      for (inner, object) in (item.arrayValue ?? [item]).enumerated() {
        do { try read(object, &entity, line: 0) } catch {
          throw Problem(line: 0, problem: "[\(index)]\(item.arrayValue == nil ? "" : "[\(inner)]"): \(error.problem)")
        }
      }
    }
  }

  private mutating func read(_ json: JSON, _ entity: inout String?, line: Int) throws(Problem) {
    let members = json.objectValue?.members ?? []
    func member(_ names: [String]) -> JSONObject.Member? {
      for name in names { if let found = members.first(where: { $0.name.lowercased() == name }) { return found } }
      return nil
    }
    func text(_ value: JSON) -> ArraySlice<UInt8> {
      value.isNull ? [] : Array((value.stringValue ?? value.text()).utf8)[...]
    }
    guard let time = member(Readings.timeNames) else {
      throw Problem(
        line: line,
        problem: "has no time; accepted: an object with one of \(Readings.timeNames.joined(separator: ", "))")
    }
    let moment = try moment(text(time.value), line: line)
    entity = member(Readings.nameNames)?.value.stringValue ?? entity
    if let entity, let value = member(Readings.valueNames)?.value ?? (entity.hasSuffix("!") ? .bool(true) : .none) {
      return try add(text(value), to: try place(of: entity, line: line), at: moment, line: line)
    }
    for member in members where member.name != time.name {
      try add(text(member.value), to: try place(of: member.name, line: line), at: moment, line: line)
    }
  }

  /// What was written to inputs and raised, in all runs of the file.
  mutating func readTrace(_ bytes: [UInt8]) throws(Problem) {
    var lines = 0
    for part in TraceFile.split(bytes) {
      let trace: TraceFile
      do { trace = try TraceFile(Array(part)) } catch {
        throw Problem(line: lines + error.line, problem: error.problem)
      }
      try read(trace, after: lines)
      lines += part.count { $0 == 10 }
    }
  }

  private mutating func read(_ trace: TraceFile, after lines: Int) throws(Problem) {
    let epoch = trace.options.epoch
    let begin = trace.origin?.time ?? 0
    guard [epoch, begin, trace.time].allSatisfy((0...TimeText.millisecondsMax).contains) else {
      throw Problem(line: lines + 1, problem: "the times of the trace lie beyond the year 2100")
    }
    try note(hasDate: epoch > 0, line: lines + 1)
    var steps = trace.steps
    if span == nil, trace.origin != nil, let engine = try? Replay.makeRun(trace).engines.first?.engine {
      let values = engine.model.variables.indices.map {
        TraceFile.Step(tick: 0, part: 0, command: .set(variable: $0, engine.value($0)), line: 1, time: begin)
      }
      steps = values + steps
    }
    span = min(span?.lowerBound ?? .max, epoch + begin)...max(span?.upperBound ?? 0, epoch + max(begin, trace.time))
    for step in steps {
      let (part, line) = (trace.parts[step.part], lines + step.line)
      let prefix = part.name.isEmpty ? "" : part.name + "."
      let moment: TimeText.Moment = epoch > 0 ? .instant(epoch + step.time) : .sinceStart(step.time)
      switch step.command {
      case .set(let index, let value), .keep(let index, let value):
        let variable = part.model.variables[index]
        guard variable.direction == .input else { continue }
        let place = try place(of: prefix + String(decoding: variable.name, as: UTF8.self), line: line)
        try add(value, to: place, at: epoch + step.time, line: line)
      case .raise(let name):
        let place = try place(of: prefix + String(decoding: name, as: UTF8.self) + "!", line: line)
        try add([0x31], to: place, at: moment, line: line)
      default: continue
      }
    }
  }
}
