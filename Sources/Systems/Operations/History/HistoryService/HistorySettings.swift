import Control
import Arguments
import Gateway
import JSON
import Model

/// The section `history` of the configuration.
public struct HistorySettings: ServiceSettings {
  /// One of the resolutions in which samples are kept.
  struct Tier: Sendable {
    /// The letter that identifies the tier's series in the store.
    var letter: UInt8
    var stepMilliseconds: Int64
    /// How long samples of this tier are kept.
    var ageMilliseconds: Int64
  }

  public static let section = "history"
  static let ageMillisecondsMax: Int64 = 365 * 86_400_000
  private static let samplesPerTier: Int64 = 720

  var isEnabled = true
  var intervalMilliseconds: Int64 = 15_000
  var ageMilliseconds: Int64 = 7 * 86_400_000
  /// The size limit of the database.
  var bytes: Int64 = 4 << 30

  public init() {}

  /// The longest time between two readings of usage, so that each interval has one.
  var readingIntervalMax: Duration {
    max(Controller.usageInterval, min(Controller.restingUsageInterval, .milliseconds(intervalMilliseconds) * 2 / 3))
  }

  /// The tiers, finest first. Each step is a multiple of the one before. The defaults are 15 seconds for 3 hours, 2
  /// minutes for a day, and 14 minutes for a week.
  var tiers: [Tier] {
    let middle = intervalMilliseconds * 8
    let coarse = (ageMilliseconds / Self.samplesPerTier).rounded(upTo: middle)
    return zip("abc".utf8, [intervalMilliseconds, middle, coarse]).map { letter, step in
      Tier(letter: letter, stepMilliseconds: step, ageMilliseconds: min(ageMilliseconds, step * Self.samplesPerTier))
    }
  }

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    func amount(_ name: String, _ unit: Quantity.Unit, _ range: ClosedRange<Int64>, _ accepted: String)
      throws(APIError) -> Int64?
    {
      guard let value = reader.optional(name) else { return nil }
      guard let amount = Quantity.parse(value, unit), range.contains(amount) else {
        throw .invalid(reader.path(name), "is \(value.text().prefix(80))", accepted: accepted)
      }
      return amount
    }
    isEnabled = try reader.optionalBool("enabled") ?? isEnabled
    intervalMilliseconds = try amount("interval", .duration, 1000...300_000, "1s to 5m") ?? intervalMilliseconds
    ageMilliseconds = try amount("maxAge", .duration, 1000...Self.ageMillisecondsMax, "1s to 365d") ?? ageMilliseconds
    bytes = try amount("maxSize", .bytes, 1 << 20...1 << 40, "1Mi to 1Ti") ?? bytes
    try reader.refuseUnknown()
  }

  /// Turns the history off inside a guest, whose state is in its memory and whose host already records the machine.
  public mutating func take(_ arguments: ParsedArguments) { if arguments.flag("guest") { isEnabled = false } }
}
