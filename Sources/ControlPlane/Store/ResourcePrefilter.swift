import Model

/// A condition on a resource that is checked on its stored bytes, which is much faster than decoding them.
public enum ResourcePrefilter: Sendable {
  /// The resource is being deleted.
  case deleting
  /// The resource's `spec` has a member of that name.
  case specHas(String)

  /// Returns whether an encoded resource meets the condition. It follows the layout of ``ResourceCodec``.
  func passes(_ bytes: [UInt8]) throws(DecodingFault) -> Bool {
    var reader = ByteReader(bytes)
    guard try reader.byte() == ResourceCodec.format else { throw reader.fault("unknown resource format") }
    // Skip the owner, kind, name and uid, and then the generation, revision and creation time.
    for _ in 0..<4 { _ = try reader.stringBytes() }
    for _ in 0..<3 { _ = try reader.signed() }
    let isDeleting = try reader.byte() != 0
    guard case .specHas(let name) = self else { return isDeleting }
    if isDeleting { _ = try reader.signed() }
    // Skip the labels, annotations and finalizers.
    for stringsPerItem in [2, 2, 1] {
      for _ in 0..<(try reader.count() * stringsPerItem) { _ = try reader.stringBytes() }
    }
    return try reader.isObject(with: name)
  }
}
