/// What a hypervisor prints for `--version`.
public struct HypervisorVersion: Sendable, Equatable, CustomStringConvertible {
  private let numbers: [Int]

  /// - Returns: `nil` if no word of the first line is a version, such as `7.2.22` or `v52.0`.
  public init?(_ output: String) {
    let words = output.prefix { !$0.isNewline }.split(separator: " ")
    let candidates = words.map { word in
      word.trimmingPrefix("v").prefix { $0.isNumber || $0 == "." }.split(separator: ".").compactMap { Int($0) }
    }
    guard let found = candidates.first(where: { $0.count >= 2 }) else { return nil }
    numbers = found
  }

  public var description: String { numbers.map(String.init).joined(separator: ".") }

  func isBefore(_ other: Int...) -> Bool { numbers.lexicographicallyPrecedes(other) }
}
