/// A version that consists of numbers, such as `7.2.22`. Suffixes such as `-dev` or `p1` are not part of it.
public struct ProgramVersion: Sendable, Comparable, CustomStringConvertible {
  private let numbers: [Int]

  init(_ numbers: Int...) {
    self.numbers = numbers
  }

  /// Finds the version in what a program prints when it is asked for it.
  ///
  /// - Returns: `nil` unless a word of the first line starts with two or more numbers, as `v52.0` and `9.2p1` do.
  public init?(output: String) {
    // OpenSSH joins its name and its version with an underscore.
    let words = output.prefix { !$0.isNewline }.split { $0 == " " || $0 == "_" }
    let candidates = words.map { word in
      word.trimmingPrefix("v").prefix { $0.isNumber || $0 == "." }.split(separator: ".").compactMap { Int($0) }
    }
    guard let found = candidates.first(where: { $0.count >= 2 }) else { return nil }
    numbers = found
  }

  public var description: String { numbers.map(String.init).joined(separator: ".") }

  public static func < (left: ProgramVersion, right: ProgramVersion) -> Bool {
    left.numbers.lexicographicallyPrecedes(right.numbers)
  }
}
