import Spelling

/// Collects a project's errors and its differences from Docker, so that its author sees them all at once.
///
/// Since it is passed through every step, it also limits the cost of processing, which a small file can multiply with
/// aliases and variables.
public struct Findings: Sendable {
  public struct Finding: Sendable, CustomStringConvertible {
    public var place: Place
    public var message: String

    public var description: String { place.file.isEmpty ? message : "\(place): \(message)" }
  }

  /// The cost of one value, in addition to the bytes of its text.
  public static let valueCost = 200
  private static let countMax = 200

  public private(set) var errors: [Finding] = []
  public private(set) var warnings: [Finding] = []
  /// The variables that the Compose files need and that have no value, with their first use.
  public private(set) var unsetVariables: [String: Place] = [:]
  private var remainingCost: Int

  /// - Parameter costMax: The budget for processing the project, roughly in bytes.
  public init(costMax: Int = .max) { remainingCost = costMax }

  /// Whether the budget is used up. The rest of the project is then skipped.
  public var isExhausted: Bool { remainingCost < 0 }

  /// Records an error. It is dropped once the budget is used up, since errors about skipped parts would mislead.
  public mutating func error(_ place: Place?, _ message: String) {
    if !isExhausted { Self.add(place, message, to: &errors) }
  }

  public mutating func warn(_ place: Place?, _ message: String) {
    if !isExhausted { Self.add(place, message, to: &warnings) }
  }

  mutating func noteUnset(_ variable: String, at place: Place) {
    if unsetVariables.count < Self.countMax, unsetVariables[variable] == nil { unsetVariables[variable] = place }
  }

  /// Charges `cost` to the budget, and records an error when that uses it up.
  ///
  /// - Returns: Whether the work may be done.
  @discardableResult
  public mutating func spend(_ cost: @autoclosure () -> Int, at place: Place?) -> Bool {
    guard !isExhausted else { return false }
    remainingCost -= cost()
    guard isExhausted else { return true }
    let message =
      "the project is too large for the API once its aliases, variables and other files are expanded; "
      + "aether compose up accepts larger ones than the console"
    errors.append(Finding(place: place ?? Place(file: ""), message: message))
    return false
  }

  /// Returns the name among `names` that was probably meant, and charges the search to the budget.
  mutating func nearest(to name: String, among names: some Collection<String>, at place: Place?) -> String? {
    spend(min(name.utf8.count, Spelling.lengthMax) * names.count * 32, at: place)
      ? Spelling.nearest(to: name, among: names.sorted()) : nil
  }

  /// Adds a finding unless it is a duplicate, so that a line that several services share through an anchor or `extends`
  /// is reported once.
  private static func add(_ place: Place?, _ message: String, to all: inout [Finding]) {
    let place = place ?? Place(file: "")
    guard all.count < countMax,
      !all.contains(where: { $0.place.line == place.line && $0.place.file == place.file && $0.message == message })
    else { return }
    all.append(Finding(place: place, message: message))
  }
}
