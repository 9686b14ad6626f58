import Glibc

/// Overwrites a credential wherever a server repeats it, also across pieces. Lengths stay the same.
public struct Redactor {
  /// Shorter ones, such as the `none` that local servers are given, would be found in ordinary text.
  private static let bytesMin = 8

  private let secrets: [[UInt8]]
  /// May be the start of the secret.
  private var held: [UInt8] = []

  /// - Parameter secrets: printable ASCII, so the end of a line is never held back.
  public init(_ secrets: [[UInt8]]) { self.secrets = secrets.filter { $0.count >= Self.bytesMin } }

  public mutating func pass(_ piece: [UInt8], isLast: Bool) -> [UInt8] {
    guard let longest = secrets.lazy.map(\.count).max() else { return piece }
    var bytes = exchange(&held, with: []) + piece
    for secret in secrets {
      bytes.withUnsafeMutableBytes { all in
        guard var next = all.baseAddress, let last = all.baseAddress.map({ $0 + all.count - secret.count }) else {
          return
        }
        while next <= last, let found = memchr(next, Int32(secret[0]), last - next + 1) {
          if memcmp(found, secret, secret.count) == 0 { memset(found, Int32(UInt8(ascii: "*")), secret.count) }
          next = found + 1
        }
      }
    }
    // Whatever a secret could begin with. Holding back only the start of this one would tell an agent which guesses are right.
    let end =
      bytes.count - (isLast ? 0 : bytes.suffix(longest - 1).reversed().prefix { (32..<127).contains($0) }.count)
    held = Array(bytes[end...])
    bytes.removeSubrange(end...)
    return bytes
  }
}
