import Automata

/// A file with consecutive snapshots of one run, each with the hash of the previous one.
public struct SnapshotFile: Sendable {
  /// An error in a snapshot file.
  public struct Problem: Error, Sendable, Equatable, CustomStringConvertible {
    /// Number of the snapshot, from 1.
    public var number: Int
    public var problem: String
    public var description: String { "snapshot \(number): \(problem)" }
  }

  /// Ordered by tick.
  public let snapshots: [RunSnapshot]

  /// - Throws: for damaged, missing and truncated snapshots.
  public init(_ bytes: [UInt8]) throws(Problem) {
    var snapshots: [RunSnapshot] = []
    var rest = bytes[...]
    while !rest.isEmpty {
      func problem(_ text: String) -> Problem { Problem(number: snapshots.count + 1, problem: text) }
      guard let length = RunSnapshot.length(rest) else { throw problem("is not a snapshot of a run") }
      guard length > 0, length <= rest.count else { throw problem("is truncated") }
      let snapshot: RunSnapshot
      do throws(EngineError) { snapshot = try RunSnapshot(Array(rest.prefix(length))) } catch {
        throw problem("is damaged")
      }
      if let last = snapshots.last {
        guard snapshot.previousHash == last.hash else { throw problem("does not follow the previous one") }
        guard snapshot.tick >= last.tick else { throw problem("has an earlier tick than the previous one") }
      }
      snapshots.append(snapshot)
      rest = rest.dropFirst(length)
    }
    self.snapshots = snapshots
  }

  /// The last one at or before a tick.
  public func last(until tick: UInt64) -> RunSnapshot? { snapshots.last { $0.tick <= tick } }
}
