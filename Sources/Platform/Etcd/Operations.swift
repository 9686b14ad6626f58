/// The keys from `start` up to `end`; without an end, one key.
public struct EtcdKeys: Sendable, Equatable {
  public var start: [UInt8]
  public var end: [UInt8]

  public init(from start: [UInt8], to end: [UInt8]) { (self.start, self.end) = (start, end) }

  public static func key(_ key: [UInt8]) -> EtcdKeys { EtcdKeys(from: key, to: []) }

  public static func prefix(_ prefix: [UInt8]) -> EtcdKeys {
    // An end of one zero byte means all further keys.
    guard let last = prefix.lastIndex(where: { $0 < 0xFF }) else { return EtcdKeys(from: prefix, to: [0]) }
    return EtcdKeys(from: prefix, to: prefix[..<last] + [prefix[last] + 1])
  }
}

/// Conditions of a transaction. One on a range must hold for every key in it; an empty range counts as one missing key.
extension EtcdV3.Compare {
  public static func absent(_ keys: EtcdKeys) -> Self {
    Self(target: .create, key: keys.start, createRevision: 0, rangeEnd: keys.end)
  }

  public static func created(_ keys: EtcdKeys, after revision: Int64) -> Self {
    Self(result: .greater, target: .create, key: keys.start, createRevision: revision, rangeEnd: keys.end)
  }

  public static func modified(_ key: [UInt8], at revision: Int64) -> Self {
    Self(target: .mod, key: key, modRevision: revision)
  }

  public static func holds(_ key: [UInt8], _ value: [UInt8]) -> Self { Self(target: .value, key: key, value: value) }

  public static func leased(_ key: [UInt8], by lease: Int64) -> Self { Self(target: .lease, key: key, lease: lease) }
}

extension EtcdV3.RequestOp {
  public static func get(_ keys: EtcdKeys, limit: Int = 0) -> Self {
    Self(requestRange: .init(key: keys.start, rangeEnd: keys.end, limit: Int64(limit)))
  }

  public static func put(_ key: [UInt8], _ value: [UInt8], lease: Int64 = 0) -> Self {
    Self(requestPut: .init(key: key, value: value, lease: lease))
  }

  public static func delete(_ keys: EtcdKeys) -> Self {
    Self(requestDeleteRange: .init(key: keys.start, rangeEnd: keys.end))
  }
}

extension EtcdV3.TxnResponse {
  public var revision: Int64 { header?.revision ?? 0 }

  /// What the operation with this index has read.
  public func found(_ index: Int) -> [EtcdV3.KeyValue] {
    responses.indices.contains(index) ? responses[index].responseRange?.kvs ?? [] : []
  }
}
