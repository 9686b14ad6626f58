/// Tells a host which position of its log it may report as durable.
///
/// A power cut during a sync can leave the same bytes as later damage to the records of that sync. Only a header that
/// was written after them tells the two apart, so a position counts once that header is durable, too. The header shares
/// the sync of the next records, and needs one of its own only if none are waiting.
public struct LogProgress: Sendable {
  /// A position whose records are durable, while the header that covers them may not be durable yet.
  private var uncovered: UInt64?

  public init() {}

  /// Whether the host must sync again, even without records.
  public var needsSync: Bool { uncovered != nil }

  /// Records a completed sync. Before this sync, the host must have written the header that covers all earlier syncs.
  ///
  /// - Parameters:
  ///   - records: The records that this sync made durable.
  ///   - position: The position of the last ``Replica/Effect/sync(_:)`` that this sync served, if any.
  /// - Returns: The position for ``Replica/Event/durable(_:)``, if there is a new one.
  public mutating func didSync(_ records: [Record], upTo position: UInt64?) -> UInt64? {
    let covered = uncovered.take()
    // A new log is synced with its header before it replaces the old one, so it is never torn.
    if records.isEmpty || records.contains(where: { $0.isStart }) { return position ?? covered }
    uncovered = position
    return covered
  }
}
