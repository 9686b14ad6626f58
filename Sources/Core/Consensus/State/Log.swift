/// What a replica must remember across a crash.
public indirect enum Record: Canonical, Sendable {
  /// Begins a log, and makes all earlier records obsolete. The nonce is zero unless the member has lost a log.
  case start(nonce: ID)
  case checkpoint(StableCheckpoint, handovers: [StableCheckpoint], Snapshot)
  case body(Batch)
  case accepted(Signed)
  case prepared(Prepared)
  case committed(QuorumCertificate)
  case leftView(ViewChange)
  case enteredView(ViewProof)
  case halted(Replica.HaltReason)

  public var isStart: Bool { if case .start = self { true } else { false } }

  public init(from decoder: inout WireDecoder) {
    let code = decoder.u8()
    decoder.require(code < 9)
    switch code {
    case 0: self = .start(nonce: decoder.take())
    case 1: self = .checkpoint(decoder.take(), handovers: decoder.list(max: .max), decoder.take())
    case 2: self = .body(decoder.take())
    case 3: self = .accepted(decoder.take())
    case 4: self = .prepared(decoder.take())
    case 5: self = .committed(decoder.take())
    case 6: self = .leftView(decoder.take())
    case 7: self = .enteredView(decoder.take())
    default: self = .halted(decoder.choice(or: .storageFailed))
    }
  }

  public func write(to encoder: inout WireEncoder) {
    func put(_ code: UInt8, _ value: some Canonical) {
      encoder.u8(code)
      encoder.put(value)
    }
    switch self {
    case .start(let nonce): put(0, nonce)
    case .checkpoint(let checkpoint, let handovers, let snapshot):
      put(1, checkpoint)
      encoder.list(handovers)
      encoder.put(snapshot)
    case .body(let batch): put(2, batch)
    case .accepted(let proposal): put(3, proposal)
    case .prepared(let entry): put(4, entry)
    case .committed(let certificate): put(5, certificate)
    case .leftView(let change): put(6, change)
    case .enteredView(let proof): put(7, proof)
    case .halted(let reason): encoder.bytes += [8, reason.rawValue]
    }
  }
}

/// The format of a log file: a header, then records, each with a checksum that covers all before it.
///
/// The header is written again after every sync and says how much is durable. That tells a torn tail, which promised
/// nothing, from damage, after which the member no longer knows what it has promised. That holds only if no
/// message relies on a record before a durable header covers it (``LogProgress``).
public struct LogFormat: Sendable {
  public static let headerBytes = 48
  /// "SWLOG001"
  private static let tag: UInt64 = 0x3130_3047_4F4C_5753

  private let cluster: Cluster
  private let salt: ID
  private var checksum: ID
  /// Where the next record goes.
  public private(set) var length = headerBytes

  /// - Parameter salt: random, so that what an earlier log left in the file is not valid.
  public init(salt: ID, in cluster: Cluster) { (self.cluster, self.salt, checksum) = (cluster, salt, salt) }

  /// Says that all records so far are durable.
  public var header: [UInt8] {
    var encoder = WireEncoder()
    encoder.u64(Self.tag)
    encoder.put(salt)
    encoder.u64(UInt64(length))
    encoder.put(cluster.sha256(cluster.id.bytes, encoder.bytes).first)
    return encoder.bytes
  }

  public mutating func append(_ record: Record, to encoder: inout WireEncoder) {
    let content = record.bytes
    advance(over: content)
    encoder.put(checksum)
    encoder.blob(content)
  }

  private mutating func advance(over content: [UInt8]) {
    checksum = cluster.sha256(checksum.bytes, content).first
    length += 20 + content.count
  }

  /// `nil` if something is missing that was durable.
  public static func read(_ file: [UInt8], in cluster: Cluster) -> [Record]? {
    var decoder = WireDecoder(file, in: cluster)
    let (tag, salt, durable, checksum): (UInt64, ID, UInt64, ID) = (
      decoder.u64(), decoder.take(), decoder.u64(), decoder.take()
    )
    guard tag == Self.tag, checksum == cluster.sha256(cluster.id.bytes, Array(file.prefix(32))).first else {
      return nil
    }
    var format = LogFormat(salt: salt, in: cluster)
    var records: [Record] = []
    while true {
      let (start, checksum, content): (Int, ID, [UInt8]) = (format.length, decoder.take(), decoder.blob(max: .max))
      format.advance(over: content)
      guard checksum == format.checksum, let record = Record(bytes: content, in: cluster) else {
        return start >= durable && !records.isEmpty ? records : nil
      }
      records.append(record)
    }
  }
}
