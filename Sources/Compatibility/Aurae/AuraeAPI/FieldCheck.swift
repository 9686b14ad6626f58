import GRPC
import Model

/// Checks the fields of a request in the order of their declaration. Errors have Aurae's code and wording, which its
/// clients may compare.
enum FieldCheck {
  private static let cpuset = #"^([0-9]+(-[0-9]+)?(,([0-9]+(-[0-9]+)?|$))*)?$"#
  private static let component = "^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$"

  static func failure(_ path: String, _ problem: String) -> GRPCError {
    GRPCError(.failedPrecondition, "Field = \(path); \(problem)")
  }

  static func required<Value>(_ value: Value?, _ path: String) throws(GRPCError) -> Value {
    guard let value else { throw failure(path, "Required") }
    return value
  }

  static func text(_ value: String, _ path: String) throws(GRPCError) -> String {
    if value.isEmpty { throw failure(path, "Required") }
    return value
  }

  static func range(_ value: UInt64?, _ range: ClosedRange<UInt64>, _ path: String) throws(GRPCError) {
    guard let value else { return }
    if value < range.lowerBound { throw failure(path, "Minimum = \(range.lowerBound) unit") }
    if value > range.upperBound { throw failure(path, "Maximum = \(range.upperBound) units") }
  }

  static func notNegative(_ value: Int64?, _ path: String) throws(GRPCError) {
    if let value, value < 0 { throw failure(path, "Minimum = 0 units") }
  }

  /// - Returns: the name without slashes at its ends.
  static func cellName(_ value: String, _ path: String) throws(GRPCError) -> String {
    var name = String(value.drop { $0 == "/" })
    while name.hasSuffix("/") { name.removeLast() }
    if name.isEmpty { throw failure(path, "Required") }
    guard name.split(separator: "/").count <= ResourceName.componentCountMax else {
      throw failure(path, "Maximum = \(ResourceName.componentCountMax) components")
    }
    guard ResourceName.isValid(name) else { throw failure(path, " Regex = \(component)") }
    return name
  }

  /// Digits and ranges, separated by single commas; a comma at the end is accepted.
  ///
  /// - Returns: `nil` for an empty list.
  static func cpuset(_ value: String?, _ path: String) throws(GRPCError) -> String? {
    guard let value, !value.isEmpty else { return nil }
    var parts = value.split(separator: ",", omittingEmptySubsequences: false)
    if parts.count > 1, parts.last?.isEmpty == true { parts.removeLast() }
    let isList = parts.allSatisfy { part in
      let ends = part.split(separator: "-", omittingEmptySubsequences: false)
      return (1...2).contains(ends.count)
        && ends.allSatisfy { !$0.isEmpty && $0.utf8.allSatisfy { (0x30...0x39).contains($0) } }
    }
    guard isList else { throw failure(path, " Regex = \(cpuset)") }
    return parts.joined(separator: ",")
  }
}
