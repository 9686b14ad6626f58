/// Splits an app's output into lines.
struct LineSplitter {
  private var rest: [UInt8] = []

  /// Complete lines; a line longer than the log allows is split.
  mutating func add(_ bytes: UnsafeRawBufferPointer) -> [String] {
    var lines: [String] = []
    for byte in bytes {
      if byte != UInt8(ascii: "\n") { rest.append(byte) }
      if byte == UInt8(ascii: "\n") || rest.count >= AppLog.lineBytesMax { lines.append(take()) }
    }
    return lines
  }

  /// The last line of a program may have no line break.
  mutating func finish() -> String? { rest.isEmpty ? nil : take() }

  private mutating func take() -> String {
    defer { rest.removeAll(keepingCapacity: true) }
    return String(decoding: rest, as: UTF8.self)
  }
}

extension AppHost {
  /// Writes output to the log, at level `info` or `error`, as soon as a line is complete.
  func write(_ bytes: UnsafeRawBufferPointer, isError: Bool) {
    for line in isError ? errorLine.add(bytes) : line.add(bytes) { writeLimited(isError ? .error : .info, line) }
  }

  /// Writes the incomplete last lines.
  func finishLines() {
    if let rest = line.finish() { writeLimited(.info, rest) }
    if let rest = errorLine.finish() { writeLimited(.error, rest) }
  }

  /// Writes a line if the rate limit of the app's log allows it.
  private func writeLimited(_ level: AppLog.Level, _ line: String) {
    if take(.log) { write(level, line) }
  }
}
