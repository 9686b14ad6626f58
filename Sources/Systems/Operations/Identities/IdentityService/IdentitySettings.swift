import Gateway
import JSON
import Model

/// The section `identities` of the daemon's configuration.
public struct IdentitySettings: ServiceSettings {
  public static let section = "identities"
  private static let lifetimeSecondsMin: Int64 = 10

  private(set) var certificateLifetime = Duration.seconds(3600)
  private(set) var tokenLifetime = Duration.seconds(300)

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if reader.optional("certificateLifetime") != nil {
      certificateLifetime = try Self.lifetime("certificateLifetime", in: section, daysMax: 30)
    }
    if reader.optional("tokenLifetime") != nil {
      tokenLifetime = try Self.lifetime("tokenLifetime", in: section, daysMax: 1)
    }
    try reader.refuseUnknown()
  }

  private static func lifetime(_ name: String, in json: JSON, daysMax: Int64) throws(APIError) -> Duration {
    let accepted = (lifetimeSecondsMin * 1000)...(daysMax * 86_400_000)
    guard json[name]?.stringValue != nil, let milliseconds = json.quantity(name, .duration),
      accepted.contains(milliseconds)
    else {
      throw .invalid(
        "\(section).\(name)", "is not a time from \(lifetimeSecondsMin)s to \(daysMax)d", accepted: "such as 30m or 1h")
    }
    return .milliseconds(milliseconds)
  }
}
