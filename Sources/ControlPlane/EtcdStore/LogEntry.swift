import Bytes
import Store

/// A point in the history of a store. Two histories never share one, even at the same revision.
struct LogPosition: Sendable, Equatable {
  static let format: UInt8 = 1
  static let byteCount = 25

  var revision: Int64
  /// Chosen at random by whoever made the commit.
  var token = UInt64.random(in: 0 ... .max)
  /// About how many bytes all commits up to here took in etcd.
  var volume: Int64 = 0

  var bytes: [UInt8] {
    var writer = ByteWriter()
    writer.put(Self.format)
    writer.put(revision)
    writer.put(token)
    writer.put(volume)
    return writer.bytes
  }
}

extension LogPosition {
  init(decoding bytes: some Collection<UInt8>) throws(StoreError) {
    var reader = SteadyReader(Array(bytes))
    let format = reader.u8()
    guard format <= Self.format else { throw .newerSchema(found: UInt32(format), supported: UInt32(Self.format)) }
    let (revision, token, volume) = (reader.number(8), reader.number(8), reader.number(8))
    guard format == Self.format, !reader.isBroken, reader.isAtEnd, revision < 1 << 62, volume < 1 << 62 else {
      throw .corrupted("etcd holds a value that is not a log position")
    }
    self.init(revision: Int64(revision), token: token, volume: Int64(volume))
  }
}

/// One commit: the changes that lead from one position to the next.
struct LogEntry: Sendable, Equatable {
  /// etcd accepts requests of 1.5 MiB by default.
  static let partBytesMax = 1 << 20
  /// What etcd keeps for a commit besides its changes.
  private static let overheadBytes = 256

  var previous: LogPosition
  var position: LogPosition
  /// How many parts of the body are under keys of their own, and missing in front of `body`.
  var partCount = 0
  /// Each change with its length in front.
  var body: [UInt8]

  init(_ changes: [EncodedChange], after previous: LogPosition) {
    var writer = ByteWriter()
    for change in changes {
      writer.put(UInt32(change.bytes.count))
      writer.put(raw: change.bytes)
    }
    body = writer.bytes
    self.previous = previous
    position = LogPosition(
      revision: previous.revision + Int64(changes.count),
      volume: previous.volume + Int64(body.count + Self.overheadBytes))
  }

  /// The value of the entry's own key, and the parts that must be stored before it.
  func encoded() -> (value: [UInt8], parts: [ArraySlice<UInt8>]) {
    let count = max(0, body.count - 1) / Self.partBytesMax
    var writer = ByteWriter()
    writer.put(raw: previous.bytes + position.bytes)
    writer.put(UInt32(count))
    return (
      writer.bytes + body[(count * Self.partBytesMax)...],
      (0..<count).map { body[($0 * Self.partBytesMax)...].prefix(Self.partBytesMax) }
    )
  }

  init(decoding value: [UInt8]) throws(StoreError) {
    let size = LogPosition.byteCount
    previous = try LogPosition(decoding: value.prefix(size))
    position = try LogPosition(decoding: value.dropFirst(size).prefix(size))
    var reader = SteadyReader(Array(value.dropFirst(2 * size).prefix(4)))
    partCount = Int(reader.u32())
    body = Array(value.dropFirst(2 * size + 4))
    guard !reader.isBroken, position.revision > previous.revision else { throw damage }
  }

  func changes() throws(StoreError) -> [EncodedChange] {
    var reader = ByteReader(body)
    var changes: [EncodedChange] = []
    while !reader.isAtEnd {
      guard let bytes = try? reader.bytes32() else { throw damage }
      let item = try EncodedChange(decoding: bytes)
      changes.append(item)
      guard item.change.revision == previous.revision + Int64(changes.count) else { throw damage }
    }
    guard previous.revision + Int64(changes.count) == position.revision else { throw damage }
    return changes
  }

  private var damage: StoreError { .corrupted("the commit after revision \(previous.revision) in etcd cannot be read") }
}

extension [LogEntry] {
  /// The first entries, as far as they continue a position without a gap.
  func continuing(_ start: LogPosition) -> [LogEntry] {
    var position = start
    return prefix { exchange(&position, with: $0.position) == $0.previous }
  }

  func changes() throws(StoreError) -> [EncodedChange] {
    Swift.Array(try map { (entry) throws(StoreError) in try entry.changes() }.joined())
  }
}
