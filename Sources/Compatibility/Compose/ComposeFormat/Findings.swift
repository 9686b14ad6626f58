import Spelling

/// Everything that is wrong with a project, or differs from Docker, so that its author learns it at once. Since it
/// passes through every step, it also counts the work, which a small file can multiply with aliases and variables.
public struct Findings: Sendable {
  public struct Finding: Sendable, CustomStringConvertible {
    public var place: Place
    public var message: String

    public var description: String { place.file.isEmpty ? message : "\(place): \(message)" }
  }

  /// Of one value, besides the bytes of its text.
  public static let valueCost = 200
  private static let countMax = 200

  public private(set) var errors: [Finding] = []
  public private(set) var warnings: [Finding] = []
  /// The variables that the Compose files need and that have no value, with their first use.
  public private(set) var unsetVariables: [String: Place] = [:]
  private var costLeft: Int

  /// - Parameter costMax: roughly in bytes.
  public init(costMax: Int = .max) { costLeft = costMax }

  /// The project is too large, and the rest of it is left out.
  public var isExhausted: Bool { costLeft < 0 }

  /// Errors about what has been left out would mislead, and are dropped.
  public mutating func error(_ place: Place?, _ message: String) {
    if !isExhausted { Self.add(place, message, to: &errors) }
  }

  public mutating func warn(_ place: Place?, _ message: String) {
    if !isExhausted { Self.add(place, message, to: &warnings) }
  }

  mutating func noteUnset(_ variable: String, at place: Place) {
    if unsetVariables.count < Self.countMax, unsetVariables[variable] == nil { unsetVariables[variable] = place }
  }

  /// - Returns: whether the work may be done; if not, there is an error.
  @discardableResult
  public mutating func spend(_ cost: @autoclosure () -> Int, at place: Place?) -> Bool {
    guard !isExhausted else { return false }
    costLeft -= cost()
    guard isExhausted else { return true }
    let message =
      "the project is too large for the API once its aliases, variables and other files are expanded; "
      + "use aether compose up"
    errors.append(Finding(place: place ?? Place(file: ""), message: message))
    return false
  }

  /// The name that was probably meant.
  mutating func nearest(to name: String, among names: some Collection<String>, at place: Place?) -> String? {
    spend(min(name.utf8.count, Spelling.lengthMax) * names.count * 32, at: place)
      ? Spelling.nearest(to: name, among: names.sorted()) : nil
  }

  /// A line that several services share through an anchor or `extends` is reported once.
  private static func add(_ place: Place?, _ message: String, to all: inout [Finding]) {
    let place = place ?? Place(file: "")
    guard all.count < countMax,
      !all.contains(where: { $0.place.line == place.line && $0.place.file == place.file && $0.message == message })
    else { return }
    all.append(Finding(place: place, message: message))
  }
}
