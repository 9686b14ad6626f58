import Consensus

/// SplitMix64, with its own way of drawing, so that a seed means the same with every version of Swift.
public final class Chance {
  private var state: UInt64

  public init(seed: UInt64) { state = seed }

  public func next() -> UInt64 {
    state &+= 0x9E37_79B9_7F4A_7C15
    return mix(state)
  }

  public func below(_ bound: Int) -> Int { Int(next() % UInt64(max(1, bound))) }
  public func within(_ range: ClosedRange<Int>) -> Int { range.lowerBound + below(range.count) }
  public func percent(_ share: Int) -> Bool { share > 0 && below(100) < share }
  public func pick<Element>(_ elements: [Element]) -> Element { elements[below(elements.count)] }
  /// Zero in half of the runs: faults hide each other when all are always on.
  func maybe(_ bound: Int) -> Int { percent(50) ? 0 : below(bound + 1) }
  /// With a long tail.
  func delay(mean: Int) -> Milliseconds { Milliseconds(below(mean + 1) * (1 + next().trailingZeroBitCount)) }
  func hash() -> Hash { Hash(ID(next(), next()), ID(next(), next())) }

  /// Flips bits, overwrites, cuts, or repeats a part.
  public func damage(_ original: [UInt8]) -> [UInt8] {
    var bytes = original
    for _ in 0...below(2) where !bytes.isEmpty {
      let place = below(bytes.count)
      switch below(8) {
      case 0: bytes.removeLast(bytes.count - place)
      case 1: bytes.insert(contentsOf: bytes[below(place)...place], at: place)
      case 2, 3:
        for index in place..<min(place + pick([1, 4, 8]), bytes.count) { bytes[index] = place % 2 == 0 ? 0xFF : 0 }
      default: bytes[place] ^= 1 << below(8)
      }
    }
    return bytes
  }
}

func mix(_ value: UInt64) -> UInt64 {
  var value = (value ^ value >> 30) &* 0xBF58_476D_1CE4_E5B9
  value = (value ^ value >> 27) &* 0x94D0_49BB_1331_11EB
  return value ^ value >> 31
}

/// Stands in for SHA-256 and Ed25519, which would take nearly all of the time. It is unforgeable only because the
/// simulated adversary signs with its own keys.
public enum QuickCrypto {
  public static let cluster = Cluster(id: ID(1, 2), sha256: hash) { sign($0.statement, with: $1) == $0.signature }

  public static func sign(_ statement: Statement, with key: Key) -> Signature {
    var state = UInt64(statement.kind.rawValue) | UInt64(statement.sender) << 8
    func absorb(_ word: UInt64) { state = mix(state ^ word) }
    absorb(statement.cluster.first ^ statement.epoch << 32)
    absorb(statement.view)
    absorb(statement.seq)
    absorb(statement.aux)
    for id in [statement.digest.first, statement.digest.second, statement.digest2.first, statement.digest2.second] {
      absorb(id.first &+ 3 &* id.second)
    }
    return Signature(Hash(ID(state, 0), .zero), key.point)
  }

  @Sendable private static func hash(_ head: [UInt8], _ tail: [UInt8]) -> Hash {
    var state = UInt64(head.count)
    func absorb(_ bytes: UnsafeRawBufferPointer) {
      let whole = bytes.count & ~7
      for offset in stride(from: 0, to: whole, by: 8) {
        let product = (state ^ bytes.loadUnaligned(fromByteOffset: offset, as: UInt64.self) ^ 0xA076_1D64_78BD_642F)
          .multipliedFullWidth(by: 0xE703_7ED1_A0B4_28DB)
        state = product.high ^ product.low
      }
      state = mix(state ^ bytes[whole...].reduce(1) { $0 << 8 | UInt64($1) })
    }
    head.withUnsafeBytes(absorb)
    tail.withUnsafeBytes(absorb)
    return Hash(ID(state, ~state), ID(state, 1))
  }
}
