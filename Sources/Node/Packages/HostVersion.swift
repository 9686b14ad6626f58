/// MAJOR.MINOR.PATCH of a host's software.
public struct HostVersion: Sendable, Equatable, Comparable, CustomStringConvertible {
  public var major: UInt16
  public var minor: UInt16
  public var patch: UInt16

  public init(_ major: UInt16, _ minor: UInt16, _ patch: UInt16) {
    self.major = major
    self.minor = minor
    self.patch = patch
  }

  /// `nil` unless the text is three numbers separated by dots.
  public init?(_ text: String) {
    guard let numbers = parseNumbers(text, count: 3) else { return nil }
    self.init(numbers[0], numbers[1], numbers[2])
  }

  public static func < (left: HostVersion, right: HostVersion) -> Bool {
    (left.major, left.minor, left.patch) < (right.major, right.minor, right.patch)
  }

  public var description: String { "\(major).\(minor).\(patch)" }
}

/// The numbers of a version; `nil` unless there are so many, separated by dots.
package func parseNumbers(_ text: String, count: Int) -> [UInt16]? {
  let parts = text.utf8.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
  guard parts.count == count else { return nil }
  var numbers: [UInt16] = []
  for part in parts {
    guard (1...5).contains(part.count), part.allSatisfy({ (0x30...0x39).contains($0) }),
      let number = UInt16(String(decoding: part, as: UTF8.self))
    else { return nil }
    numbers.append(number)
  }
  return numbers
}
