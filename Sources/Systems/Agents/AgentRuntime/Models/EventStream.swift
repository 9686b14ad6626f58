/// Reads the data of server-sent events (WHATWG HTML, section 9.2).
struct EventStream {
  private var lines = Lines()
  private var data: [UInt8] = []
  private(set) var hasEnded = false

  /// - Parameter piece: `nil` at the end, before which some servers leave out the empty line.
  mutating func add(_ piece: [UInt8]?) throws -> [[UInt8]] {
    var events: [[UInt8]] = []
    hasEnded = piece == nil
    for whole in try lines.add(piece ?? [10]) + (hasEnded ? [[]] : []) {
      let line = whole.dropLast(whole.last == 13 ? 1 : 0).trimmingPrefix([0xef, 0xbb, 0xbf])
      if line.starts(with: "data:".utf8) { data += (data.isEmpty ? [] : [10]) + line.dropFirst(5).drop { $0 == 32 } }
      if data.count > Lines.bytesMax { throw Failure("an event of the model is too large", code: "model_error") }
      if line.isEmpty, !data.isEmpty { events.append(exchange(&data, with: [])) }
    }
    return events
  }
}
