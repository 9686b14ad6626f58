import DataItems
import DeviceRuntime

/// A range of frequencies that needs no license, and its limits.
struct Band {
  var kilohertz: ClosedRange<Int>
  /// The highest radiated power (EIRP) in dBm.
  var radiatedPowerMax: Int
  /// The milliseconds that a device may transmit in any hour, or `nil` if there is no limit.
  var airtimeMax: Int?

  func contains(frequency: Int, bandwidth: Int) -> Bool {
    frequency >= kilohertz.lowerBound * 1000 + bandwidth / 2 && frequency <= kilohertz.upperBound * 1000 - bandwidth / 2
  }
}

/// What a region allows a radio with a certain antenna to transmit.
struct RegionRules {
  let bands: [Band]
  let bandwidthMin: Int
  private let defaultFrequency: Int
  private let antennaGain: Int

  init(_ wiring: RadioWiring) {
    antennaGain = wiring.antennaGain
    switch wiring.region {
    case .eu868:
      // These are the bands for short-range devices of ERC Recommendation 70-03. 25 mW ERP is 16 dBm EIRP.
      bands = [
        Band(kilohertz: 863_000...865_000, radiatedPowerMax: 16, airtimeMax: 3600),
        Band(kilohertz: 865_000...868_000, radiatedPowerMax: 16, airtimeMax: 36_000),
        Band(kilohertz: 868_000...868_600, radiatedPowerMax: 16, airtimeMax: 36_000),
        Band(kilohertz: 868_700...869_200, radiatedPowerMax: 16, airtimeMax: 3600),
        Band(kilohertz: 869_400...869_650, radiatedPowerMax: 29, airtimeMax: 360_000),
        Band(kilohertz: 869_700...870_000, radiatedPowerMax: 16, airtimeMax: 36_000),
      ]
      bandwidthMin = 125_000
      defaultFrequency = 869_525_000
    case .us915:
      // By 47 CFR 15.247, a transmitter that does not hop must be at least 500 kHz wide.
      bands = [Band(kilohertz: 902_000...928_000, radiatedPowerMax: 36, airtimeMax: nil)]
      bandwidthMin = 500_000
      defaultFrequency = 915_000_000
    case .au915:
      // The driver does not hop here either, so it keeps to the same bandwidth.
      bands = [Band(kilohertz: 915_000...928_000, radiatedPowerMax: 30, airtimeMax: nil)]
      bandwidthMin = 500_000
      defaultFrequency = 921_500_000
    }
  }

  /// The channel with which every app begins.
  var defaultChannel: LoRaChannel {
    LoRaChannel(frequency: defaultFrequency, bandwidth: bandwidthMin, power: min(14, powerMax))
  }

  /// The highest power at the antenna's connector that any band allows, in dBm.
  var powerMax: Int { bands.reduce(0) { max($0, $1.radiatedPowerMax) } - antennaGain }

  /// Returns the index of the band that contains the whole width of a signal.
  func band(frequency: Int, bandwidth: Int) -> Int? {
    bands.firstIndex { $0.contains(frequency: frequency, bandwidth: bandwidth) }
  }

  /// Returns the index of the band in which a channel may transmit.
  func band(toTransmitOn channel: LoRaChannel) throws(RadioError) -> Int {
    guard channel.bandwidth >= bandwidthMin,
      let index = band(frequency: channel.frequency, bandwidth: channel.bandwidth)
    else {
      throw .forbidden(
        .text(
          "the region has no band for % Hz with a bandwidth of % Hz", .digits(channel.frequency),
          .digits(channel.bandwidth)))
    }
    let limit = bands[index].radiatedPowerMax - antennaGain
    guard channel.power <= limit else {
      throw .forbidden(.text("the region allows up to % dBm at % Hz", .digits(limit), .digits(channel.frequency)))
    }
    return index
  }
}

/// Why a radio does not do what it was asked to.
enum RadioError: Error, Equatable {
  /// The chip is missing or does not work, for this reason.
  case unavailable([UInt8])
  /// The region does not allow it, for this reason.
  case forbidden([UInt8])
  /// The band's airtime for this hour is used up.
  case dutyCycle
  /// The airtime cannot be written to flash.
  case storage
  /// Other radios have occupied the channel for too long, or too many packets are waiting.
  case congested
}
