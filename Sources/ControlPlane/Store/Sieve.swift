import Model

/// A condition on a resource that is checked on its stored bytes, which is much faster than decoding them.
public enum Sieve: Sendable {
  case deleting
  /// Its `spec` has a member of that name.
  case specHas(String)

  /// Follows the layout of ``ResourceCodec``.
  func passes(_ bytes: [UInt8]) throws(DecodingFault) -> Bool {
    var reader = ByteReader(bytes)
    guard try reader.byte() == ResourceCodec.format else { throw reader.fault("unknown resource format") }
    // Owner, kind, name and uid; generation, revision and time of creation.
    for _ in 0..<4 { _ = try reader.stringBytes() }
    for _ in 0..<3 { _ = try reader.signed() }
    let isDeleting = try reader.byte() != 0
    guard case .specHas(let name) = self else { return isDeleting }
    if isDeleting { _ = try reader.signed() }
    // Labels, annotations and finalizers.
    for stringsPerItem in [2, 2, 1] {
      for _ in 0..<(try reader.count() * stringsPerItem) { _ = try reader.stringBytes() }
    }
    return try reader.isObject(with: name)
  }
}
