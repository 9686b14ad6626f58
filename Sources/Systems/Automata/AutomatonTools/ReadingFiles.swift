import AutomatonRuns

/// The readings of several files, for one run.
struct ReadingFiles {
  private var files: [Readings] = []
  /// What the user should know, such as columns that lead to no input.
  private(set) var notes: [String] = []

  init(_ paths: [String], map: [String: String], for subject: RunSubject, read: FileReader) throws(RefusedInput) {
    for path in paths {
      let bytes = try read(path, Readings.sizeMax)
      let readings: Readings
      do { readings = try Readings(bytes, for: subject, map: map) } catch {
        throw RefusedInput(.quotation, text: "\(path):\(error)")
      }
      let ignored = readings.ignored
      if !ignored.isEmpty {
        let more = ignored.count > 10 ? " and \(ignored.count - 10) more" : ""
        notes.append("\(path): no input for \(ignored.prefix(10).joined(separator: ", "))\(more); ignored")
      }
      files.append(readings)
    }
    if let name = map.keys.sorted().first(where: { name in !files.contains { $0.has(name) } }), !files.isEmpty {
      throw RefusedInput(text: "\(name) is mapped to an input, but is not in \(paths.joined(separator: ", "))")
    }
  }

  /// The earliest date, in milliseconds since 1970.
  var start: Int64? { files.compactMap { $0.start }.min() }

  func stimuli(epoch: Int64) -> (stimuli: [Stimulus], end: UInt64) {
    let all = files.map { $0.stimuli(epoch: epoch) }
    return (all.flatMap { $0.stimuli }, all.map { $0.end }.max() ?? 0)
  }
}
