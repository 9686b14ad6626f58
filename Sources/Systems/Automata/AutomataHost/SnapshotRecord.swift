import Automata
import Bytes

/// The contents of a snapshot file, from which an automaton continues after a restart.
///
/// Format: "AETHHS02", revision, origin, times of start and failure, latest error, snapshot of the run, optionally the
/// definition, and the CRC-32C of everything before. Each snapshot contains the hash of the previous one.
struct SnapshotRecord: Sendable, Equatable {
  static let magic = Array("AETHHS02".utf8)

  var revision: String
  /// When the automaton's clock was 0, in milliseconds since 1970.
  var origin: Int64
  /// In milliseconds since 1970.
  var beganAt: Int64
  var failedAt: Int64?
  /// The state of its run.
  var snapshot: RunSnapshot
  var lastError: ScriptFailure?
  /// What was running, for an edit that the next daemon applies.
  var definition: RunDefinition?

  var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.put(raw: SnapshotRecord.magic)
    writer.put16(Array(revision.utf8))
    writer.put(origin)
    writer.put(beganAt)
    writer.put(failedAt ?? -1)
    writer.put16(lastError?.encoded ?? [])
    writer.put32(snapshot.bytes)
    definition?.write(to: &writer)
    writer.put(CRC32C.checksum(writer.bytes))
    return writer.bytes
  }

  init(
    revision: String, origin: Int64, beganAt: Int64? = nil, failedAt: Int64? = nil, snapshot: RunSnapshot,
    lastError: ScriptFailure? = nil, definition: RunDefinition? = nil
  ) {
    self.definition = definition
    self.revision = revision
    self.origin = origin
    self.beganAt = beganAt ?? origin
    self.failedAt = failedAt
    self.snapshot = snapshot
    self.lastError = lastError
  }

  /// - Returns: `nil` if the bytes are not a valid record.
  init?(_ bytes: [UInt8]) {
    guard bytes.starts(with: SnapshotRecord.magic), bytes.count > SnapshotRecord.magic.count + 4 else { return nil }
    var tail = ByteReader(Array(bytes.suffix(4)))
    var reader = ByteReader(Array(bytes.dropLast(4)))
    do {
      guard try tail.u32() == CRC32C.checksum(Array(bytes.dropLast(4))) else { return nil }
      _ = try reader.take(SnapshotRecord.magic.count)
      revision = String(decoding: try reader.bytes16(), as: UTF8.self)
      origin = try reader.i64()
      beganAt = try reader.i64()
      let failed = try reader.i64()
      failedAt = failed >= 0 ? failed : nil
      // An error that cannot be decoded is no reason to give up the automaton's state.
      lastError = ScriptFailure(encoded: try reader.bytes16())
      snapshot = try RunSnapshot(try reader.bytes32())
      if !reader.isAtEnd { definition = try RunDefinition(&reader) }
    } catch {
      return nil
    }
    guard origin >= 0, origin < 1 << 60, snapshot.time >= 0, snapshot.time < 1 << 60 else { return nil }
  }
}
