/// A place on Earth, for the course of the sun.
///
/// The sun's position follows the low-precision formulas of the Astronomical Almanac, which are good to 0.01 degrees from
/// 1950 to 2050. Only the four basic operations are used, so that results are equal on every target.
public struct Place: Sendable, Equatable {
  /// Degrees north.
  public var latitude: Double
  /// Degrees east.
  public var longitude: Double

  public init(latitude: Double, longitude: Double) {
    self.latitude = latitude
    self.longitude = longitude
  }

  public var isValid: Bool { latitude.magnitude <= 90 && longitude.magnitude <= 180 }

  /// A sunrise or sunset, in Unix seconds.
  public struct Crossing: Sendable, Equatable {
    /// If it does not happen: solar noon in the polar night, solar midnight in the polar day.
    public var instant: Int64
    public var happens: Bool

    public init(instant: Int64, happens: Bool) {
      self.instant = instant
      self.happens = happens
    }
  }

  public func sunrise(on date: CivilDate, in zone: ZoneRule) -> Crossing { crossing(noon(date, zone), toward: -43_200) }
  public func sunset(on date: CivilDate, in zone: ZoneRule) -> Crossing { crossing(noon(date, zone), toward: 43_200) }

  /// Whether the upper edge of the sun is above a level horizon, with usual refraction: its center is above -0.833 degrees.
  public func hasDaylight(at instant: Int64) -> Bool {
    let days = Place.days(instant)
    let ecliptic = Place.eclipticLongitude(days)
    let tilt = 23.439 - 0.000_000_4 * days
    let sidereal = 280.460_618_37 + 360.985_647_366_29 * days + longitude
    let towardMeridian = cosine(ecliptic) * cosine(sidereal) + cosine(tilt) * sine(ecliptic) * sine(sidereal)
    return sine(latitude) * sine(tilt) * sine(ecliptic) + cosine(latitude) * towardMeridian > -0.014_538
  }

  /// Bisects between noon and midnight.
  private func crossing(_ noon: Int64, toward midnight: Int64) -> Crossing {
    var (light, dark) = (noon, noon + midnight)
    guard hasDaylight(at: light) else { return Crossing(instant: light, happens: false) }
    guard !hasDaylight(at: dark) else { return Crossing(instant: dark, happens: false) }
    while (light - dark).magnitude > 1 {
      let middle = light + (dark - light) / 2
      if hasDaylight(at: middle) { light = middle } else { dark = middle }
    }
    return Crossing(instant: max(light, dark), happens: true)
  }

  /// The solar noon that is nearest to 12:00 on the zone's clocks.
  private func noon(_ date: CivilDate, _ zone: ZoneRule) -> Int64 {
    let clock = zone.instants(of: CivilTime(date: date, hour: 12)).first
    let ahead = Int64(longitude * 240)
    let mean = (clock + ahead).flooredQuotient(86_400) * 86_400 + 43_200 - ahead
    let days = Place.days(mean)
    // The equation of time; a degree is 240 seconds.
    let degrees = 1.915 * sine(Place.anomaly(days)) - 2.466 * sine(2 * Place.eclipticLongitude(days))
    return mean + Int64(degrees * 240)
  }

  /// Days since 2000-01-01 12:00 UTC.
  private static func days(_ instant: Int64) -> Double { Double(instant - 946_728_000) / 86_400 }
  private static func anomaly(_ days: Double) -> Double { 357.528 + 0.985_600_3 * days }
  private static func eclipticLongitude(_ days: Double) -> Double {
    280.460 + 0.985_647_4 * days + 1.915 * sine(anomaly(days)) + 0.020 * sine(2 * anomaly(days))
  }
}

private func cosine(_ degrees: Double) -> Double { sine(degrees + 90) }

/// The Taylor series, after a reduction to ±90 degrees; the error is below 1e-7.
private func sine(_ degrees: Double) -> Double {
  let halfTurns = Int64(degrees / 180 + (degrees < 0 ? -0.5 : 0.5))
  let x = (degrees - Double(halfTurns) * 180) * (Double.pi / 180)
  let square = x * x
  let tail = 1 - square / 42 * (1 - square / 72 * (1 - square / 110))
  let value = x * (1 - square / 6 * (1 - square / 20 * tail))
  return halfTurns & 1 == 0 ? value : -value
}
