import Async
import JSON

/// A short hash of a specification: equal content gives an equal hash, on every machine and in every version.
///
/// FNV-1a of 64 bits (http://www.isthe.com/chongo/tech/comp/fnv/) over the canonical JSON text.
public struct Fingerprint: Sendable, Hashable, CustomStringConvertible {
  public var text: String

  public init(text: String) { self.text = text }

  public init(_ json: JSON) {
    let digits = String(Fingerprint.hash(json.bytes(.canonical)), radix: 16)
    text = String(repeating: "0", count: 16 - digits.count) + digits
  }

  public static func hash(_ bytes: some Sequence<UInt8>) -> UInt64 {
    var value: UInt64 = 0xcbf2_9ce4_8422_2325
    for byte in bytes { value = (value ^ UInt64(byte)) &* 0x100_0000_01b3 }
    return value
  }

  public var description: String { text }
}

extension Backoff {
  /// For failed commands of the node.
  public static let nodeCommand = Backoff(first: .milliseconds(100), last: .seconds(30))

  /// The delay, shortened by up to a quarter, so that many workloads do not retry at the same moment. The amount is derived from
  /// the workload and the number of failures.
  public func spreadDelay(failures: Int, workload: WorkloadID) -> Duration {
    let whole = delay(failures: failures)
    let quarters = Fingerprint.hash("\(workload)#\(failures)".utf8) >> 40 & 0xff
    return whole - whole * Double(quarters) / 1024
  }
}
