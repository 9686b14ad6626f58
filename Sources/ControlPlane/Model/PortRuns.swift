extension Array {
  /// The length up to which a list of ports has one entry for each port. That is all that version 0.2.0 accepts, and it
  /// does not know ranges.
  public static var singlePortsMax: Int { 64 }

  /// Groups a long list of ports into runs of consecutive ones. In a short list, each port is a run of its own.
  ///
  /// - Parameter continues: Whether a port directly follows the previous one, and is otherwise the same.
  public func portRuns(where continues: (_ previous: Element, _ port: Element) -> Bool) -> [(
    first: Element, count: Int
  )] {
    guard count > Self.singlePortsMax else { return map { ($0, 1) } }
    var runs: [(first: Element, count: Int)] = []
    for index in indices {
      if index > 0, continues(self[index - 1], self[index]) {
        runs[runs.count - 1].count += 1
      } else {
        runs.append((self[index], 1))
      }
    }
    return runs
  }
}

extension ClosedRange<Int64> {
  /// Creates the range of `count` ports that begins at `first`. The values need not have been validated.
  public init(firstPort first: Int64, count: Int64?) {
    let lowest = Int64(UInt16(clamping: first))
    self = lowest...lowest + Int64(Swift.max(UInt16(clamping: count ?? 1), 1)) - 1
  }

  /// The range as people write ports, such as `80` or `8000-8010`.
  public var portText: String { count == 1 ? "\(lowerBound)" : "\(lowerBound)-\(upperBound)" }
}
