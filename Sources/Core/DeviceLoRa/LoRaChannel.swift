/// What two LoRa radios must agree on to hear each other, and the sender's power.
///
/// Packets always have a preamble of 8 symbols, an explicit header and a CRC.
struct LoRaChannel: Equatable {
  static var packetBytesMax: Int { 255 }
  static var bandwidths: [Int] { [125_000, 250_000, 500_000] }
  static var spreadingFactors: ClosedRange<Int> { 7...12 }
  static var codingRates: ClosedRange<Int> { 5...8 }

  /// The center frequency in hertz.
  var frequency: Int
  /// The bandwidth in hertz.
  var bandwidth: Int
  /// The power at the antenna's connector in dBm.
  var power: Int
  var spreadingFactor = 7
  /// The denominator of the coding rate, such as 5 for 4/5.
  var codingRate = 5
  /// The default is the value for private networks. LoRaWAN uses 0x34.
  var syncWord: UInt8 = 0x12

  var symbolMicroseconds: Int { (1000 << spreadingFactor) / (bandwidth / 1000) }

  /// Whether symbols are so long that they must carry two bits less, to tolerate the drift of the crystal.
  var optimizesForLowDataRate: Bool { symbolMicroseconds > 16_000 }

  /// Returns the milliseconds that a packet is on the air, rounded up (SX1276 data sheet, "Time on air").
  func airtime(ofBytes count: Int) -> Int {
    let bits = max(0, 8 * count - 4 * spreadingFactor + 28 + 16)
    let bitsPerBlock = 4 * (optimizesForLowDataRate ? spreadingFactor - 2 : spreadingFactor)
    let payloadSymbols = 8 + (bits + bitsPerBlock - 1) / bitsPerBlock * codingRate
    // The preamble and the sync word take 12.25 symbols.
    let quarterSymbols = 49 + 4 * payloadSymbols
    return (quarterSymbols * symbolMicroseconds + 3999) / 4000
  }
}
