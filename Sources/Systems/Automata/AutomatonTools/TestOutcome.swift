import Automata
import AutomatonFiles
import AutomatonRuns
import Calendar
import JSON
import YAML

/// The result of running one test.
public struct TestOutcome {
  private let file: String
  private let name: String
  /// Simulated time at the end.
  private var time = ""
  public private(set) var failure: TestRun.Failure?
  /// What the user should know about the readings.
  public let notes: [String]

  /// - Parameter path: of the file of tests, to which the paths in the test are relative.
  public init(_ test: TestFile.Test, _ given: RunSubject, _ path: String, read: FileReader) throws(RefusedInput) {
    (file, name) = (path, test.name)
    var subject = given
    let settings = test.settings
    do { try Self.setClock(settings, &subject) } catch { throw RefusedInput(error, in: path) }
    if let faults = settings.faults {
      subject.options.faults = try RunPlan.faults(Self.beside(path, faults.text), read)
    }
    let paths = settings.inputs.map { Self.beside(path, $0.text) }
    let readings = try ReadingFiles(paths, map: settings.map, for: subject, read: read)
    notes = readings.notes
    do { try run(test, subject, readings) } catch { throw RefusedInput(error, in: path) }
  }

  /// The path of a file that the file of tests at `path` names.
  public static func beside(_ path: String, _ name: String) -> String {
    let folder = FileAccess.folder(of: path)
    return folder.isEmpty || name.hasPrefix("/") ? name : "\(folder)/\(name)"
  }

  private static func setClock(_ settings: TestFile.Settings, _ subject: inout RunSubject) throws(TestFile.Problem) {
    if let tick = settings.tick {
      subject.options.tickLength = try tick.duration()
      guard RunPlan.tickRange.contains(subject.options.tickLength) else { throw tick.refusal("1ms to 1h") }
    }
    if let seed = settings.seed {
      guard let number = UInt64(seed.text) else { throw seed.refusal("a whole number from 0") }
      subject.options.seed = number
    }
  }

  private mutating func run(_ test: TestFile.Test, _ given: RunSubject, _ readings: ReadingFiles) throws(TestFile
    .Problem)
  {
    var subject = given
    subject.options.epoch = readings.start ?? 0
    if let start = test.settings.start {
      guard case .instant(let epoch, _) = TimeText.instant(Array(start.text.utf8)[...], zone: subject.zone) else {
        throw start.refusal(TimeText.acceptedInstants)
      }
      subject.options.epoch = epoch
    }
    let stimuli = readings.stimuli(epoch: subject.options.epoch)
    let run = try TestRun(test, subject, readings: stimuli)
    if (try? run.run(keepsHistory: false)) == nil {
      // Runs are deterministic, so the second one fails in the same way.
      let again = try TestRun(test, subject, readings: stimuli)
      do { try again.run() } catch { failure = error }
    }
    time = TimeText.text(run.time, epoch: failure == nil ? 0 : subject.options.epoch, zone: subject.zone)
  }

  public var text: String {
    guard let failure else { return "ok    \(name) (\(time))\n" }
    return "FAIL  \(name)\n      \(file)\(failure.position.map { ":\($0)" } ?? ""): at \(time): \(failure.message)\n"
      + failure.history.map { "        \($0)\n" }.joined()
  }

  public var json: JSON {
    var json: JSONObject = ["file": .string(file), "name": .string(name), "passed": .bool(failure == nil)]
    guard let failure else { return .object(json) }
    json["line"] = failure.position.map { .integer(Int64($0.line)) }
    json["milliseconds"] = .integer(failure.time)
    json["message"] = .string(failure.message)
    return .object(json)
  }
}

extension RefusedInput {
  public init(_ problem: TestFile.Problem, in path: String) { self.init(.quotation, text: "\(path):\(problem)") }
}
