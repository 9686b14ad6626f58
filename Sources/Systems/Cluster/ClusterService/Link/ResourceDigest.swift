import Crypto
import JSON
import Model

/// A hash of everything that the leader sends of a resource. It is equal in two stores exactly if their copies are, so
/// the leader need not send a worker what that has already.
struct ResourceDigest: Hashable, Sendable {
  static let byteCount = 16

  private let value: UInt128

  init(of resource: Resource) {
    let metadata = resource.metadata
    let parts: [JSON] = [
      .string(metadata.owner), .string(resource.kind), .string(metadata.name), .string(metadata.uid),
      .integer(metadata.generation), .integer(metadata.createdAt.milliseconds),
      .integer(metadata.deletedAt?.milliseconds ?? 0), JSON(labels: metadata.labels),
      JSON(labels: metadata.annotations), resource.spec, resource.status,
    ]
    value = Digest.sha256(JSON.array(parts).bytes()).withUnsafeBytes { $0.loadUnaligned(as: UInt128.self) }
  }

  private init(value: UInt128) { self.value = value }

  /// Splits the digests of a message, which follow each other without separators.
  static func list(in bytes: [UInt8]) throws(APIError) -> [ResourceDigest] {
    guard bytes.count.isMultiple(of: byteCount) else { throw .malformed("a list of digests") }
    return bytes.withUnsafeBytes { buffer in
      stride(from: 0, to: buffer.count, by: byteCount).map { offset in
        ResourceDigest(value: buffer.loadUnaligned(fromByteOffset: offset, as: UInt128.self))
      }
    }
  }

  func append(to bytes: inout [UInt8]) { withUnsafeBytes(of: value) { bytes.append(contentsOf: $0) } }
}
