import AgentsSchema
import Bytes
import Control
import Identity
import Model

/// Aura Swarm's ids, which follow from what a resource has anyway.
enum PlatformID {
  /// Owners that are not UUIDs are hashed as text.
  static func user(_ owner: String) -> [UInt8] { BLAKE3.hash(UUIDText.decode(owner) ?? Array(owner.utf8)) }

  static func agent(user: [UInt8], name: String, nanoseconds: UInt64) -> [UInt8] {
    BLAKE3.hash(user + name.utf8 + (0..<16).map { UInt8(truncatingIfNeeded: nanoseconds >> ($0 * 8)) })
  }

  /// Resources have their time in milliseconds; the uid gives the rest.
  static func agent(_ resource: Resource) -> String {
    let time =
      UInt64(clamping: resource.metadata.createdAt.milliseconds) &* 1_000_000 &+ Fingerprint.hash(
        resource.metadata.uid.utf8) % 1_000_000
    let name = PlatformName.of(Typed(expecting: resource))
    return Hex.encode(agent(user: user(resource.metadata.owner), name: name, nanoseconds: time))
  }
}

/// Aura Swarm's names, which need not be unique or ASCII.
enum PlatformName {
  static func of(_ resource: Typed<V1.Agent>) -> String { resource.spec.displayName ?? resource.metadata.name }

  static func problem(_ name: String) -> String? {
    guard (1...64).contains(name.utf8.count) else { return "must be 1-64 characters" }
    let isValid = name.unicodeScalars.allSatisfy {
      $0 == "-" || $0 == "_" || $0.properties.isAlphabetic
        || [.decimalNumber, .letterNumber, .otherNumber].contains($0.properties.generalCategory)
    }
    return isValid ? nil : "must contain only alphanumeric characters, hyphens, or underscores"
  }
}

/// BLAKE3 of one chunk, which is all that ids need; neither OpenSSL nor Debian 12 has a library for it.
enum BLAKE3 {
  private static let initial: [UInt32] = [
    0x6a09_e667, 0xbb67_ae85, 0x3c6e_f372, 0xa54f_f53a, 0x510e_527f, 0x9b05_688c, 0x1f83_d9ab, 0x5be0_cd19,
  ]
  private static let permutation = [2, 6, 3, 10, 7, 0, 4, 13, 1, 11, 12, 5, 9, 14, 15, 8]

  /// - Parameter bytes: up to 1024.
  static func hash(_ bytes: [UInt8]) -> [UInt8] {
    precondition(bytes.count <= 1024)
    var chain = initial
    for start in stride(from: 0, to: max(1, bytes.count), by: 64) {
      let block = bytes[start...].prefix(64)
      var words = [UInt32](repeating: 0, count: 16)
      for (index, byte) in block.enumerated() { words[index / 4] |= UInt32(byte) << (index % 4 * 8) }
      // CHUNK_START; CHUNK_END and ROOT.
      let flags: UInt32 = (start == 0 ? 1 : 0) | (block.endIndex == bytes.count ? 10 : 0)
      var state = chain + initial[..<4] + [0, 0, UInt32(block.count), flags]
      for _ in 0..<7 {
        // Four columns, then four diagonals.
        for lane in 0..<8 { mix(&state, lane, words) }
        words = permutation.map { words[$0] }
      }
      chain = (0..<8).map { state[$0] ^ state[$0 + 8] }
    }
    return (0..<32).map { UInt8(truncatingIfNeeded: chain[$0 / 4] >> ($0 % 4 * 8)) }
  }

  private static func mix(_ state: inout [UInt32], _ lane: Int, _ words: [UInt32]) {
    func place(_ row: Int) -> Int { row * 4 + (lane + row * (lane / 4)) % 4 }
    func rotated(_ value: UInt32, _ bits: UInt32) -> UInt32 { value &>> bits | value &<< (32 - bits) }
    let (a, b, c, d) = (place(0), place(1), place(2), place(3))
    for (word, first, second): (UInt32, UInt32, UInt32) in [(words[2 * lane], 16, 12), (words[2 * lane + 1], 8, 7)] {
      state[a] &+= state[b] &+ word
      state[d] = rotated(state[d] ^ state[a], first)
      state[c] &+= state[d]
      state[b] = rotated(state[b] ^ state[c], second)
    }
  }
}
