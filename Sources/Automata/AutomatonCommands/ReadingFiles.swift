import AutomatonRuns
import Client

/// The readings of several files, for one run.
struct ReadingFiles {
  private var files: [Readings] = []
  /// What the user should know, such as columns that lead to no input.
  private(set) var notes: [String] = []

  init(_ paths: [String], map: [String: String], for subject: RunSubject) throws {
    for path in paths {
      let bytes = try File.read(path, sizeMax: Readings.sizeMax) ?? []
      let readings: Readings
      do { readings = try Readings(bytes, for: subject, map: map) } catch {
        throw RefusedInput(text: Readable.line("\(path):\(error)"))
      }
      let ignored = readings.ignored
      if !ignored.isEmpty {
        let more = ignored.count > 10 ? " and \(ignored.count - 10) more" : ""
        notes.append(
          Readable.line("\(path): no input for \(ignored.prefix(10).joined(separator: ", "))\(more); ignored"))
      }
      files.append(readings)
    }
    if let name = map.keys.sorted().first(where: { name in !files.contains { $0.has(name) } }), !files.isEmpty {
      throw RefusedInput(text: "\(name) is mapped to an input, but is not in \(paths.joined(separator: ", "))")
    }
  }

  /// The earliest date, in milliseconds since 1970.
  var start: Int64? { files.compactMap(\.start).min() }

  func stimuli(epoch: Int64) -> (stimuli: [Stimulus], end: UInt64) {
    let all = files.map { $0.stimuli(epoch: epoch) }
    return (all.flatMap(\.stimuli), all.map(\.end).max() ?? 0)
  }
}
