import DataItems

/// The region, the pins and the antenna of a LoRa radio, as given in the setting `radio`.
public struct RadioWiring {
  public enum Region: UInt8 { case eu868, us915, au915 }

  /// Describes the valid values of the setting `radio`, for error messages.
  static var accepted: StaticString {
    "sx1276, the region eu868, us915 or au915, the pins CS and RESET, and optionally the antenna's gain from 0 to 14 dBi, such as sx1276,eu868,17,20"
  }

  public var region: Region
  public var selectPin: Int
  public var resetPin: Int
  /// The antenna's gain in dBi. The default is that of a dipole or a whip.
  public var antennaGain: Int

  public var claims: [PinClaim] {
    [PinClaim(.pin(selectPin), for: PinOwner(.radio)), PinClaim(.pin(resetPin), for: PinOwner(.radio))]
  }

  /// Parses the setting `radio`. Returns `nil` if it is not valid.
  public init?(_ text: [UInt8]) {
    let regions: [StaticString] = ["eu868", "us915", "au915"]
    let items = text.pieces { $0 == UInt8(ascii: ",") }
    guard items.count == 4 || items.count == 5, items[0].spells("sx1276"),
      let index = regions.firstIndex(where: { items[1].spells($0) }), let region = Region(rawValue: UInt8(index)),
      let selectPin = items[2].decimal, let resetPin = items[3].decimal, selectPin != resetPin,
      max(selectPin, resetPin) <= 0xFFFF, let antennaGain = items.count == 5 ? items[4].decimal : 2, antennaGain <= 14
    else { return nil }
    self.region = region
    self.selectPin = Int(selectPin)
    self.resetPin = Int(resetPin)
    self.antennaGain = Int(antennaGain)
  }
}
