import DeviceApps
import DeviceRuntime

/// The host functions `rf_*`.
enum RadioFunction: UInt8 {
  case select, setFrequency, setPower, setModulation, setBandwidth, setCodingRate, setSpreadingFactor, setBitrate
  case setSyncWord, send, receive, pop, captureRaw, getStrength
  /// The form of `rf_get_rssi` that takes an address for the result.
  case storeStrength

  init?(name: [UInt8], parameterCount: Int) {
    let names: [StaticString] = [
      "rf_select", "rf_set_frequency", "rf_set_power", "rf_set_modulation", "rf_set_bandwidth", "rf_set_coding_rate",
      "rf_set_spreading_factor", "rf_set_bitrate", "rf_set_sync_word", "rf_send", "rf_receive", "rf_recv_pop",
      "rf_raw_capture", "rf_get_rssi",
    ]
    guard let index = names.firstIndex(where: { name.spells($0) }), let function = Self(rawValue: UInt8(index)) else {
      return nil
    }
    self = function == .getStrength && parameterCount == 1 ? .storeStrength : function
  }
}

extension RadioPart {
  /// AkiraOS numbers its LoRa chips, the LR1121 and the LR2021, like this. Both numbers select the board's radio.
  private static var loRaChips: [Int] { [3, 5] }
  private static var noChip: Int { 0 }
  private static var loRaModulation: Int { 5 }

  func perform(_ function: RadioFunction, _ call: AppCall) throws(Errno) -> Int32 {
    // `rf_get_rssi` has no arguments.
    let value = function == .getStrength ? 0 : Int(call.int(0))
    if function == .select, value == Self.noChip {
      if mesh == nil { releaseRadio(from: call.appName) }
      return 0
    }
    if function == .select, !Self.loRaChips.contains(value) { throw .noDevice }
    let radio = try acquireRadio(for: call)
    guard mesh == nil || function == .getStrength || function == .storeStrength else { throw .busy }
    switch function {
    case .select: return 0
    case .setModulation where value == Self.loRaModulation: return 0
    case .setModulation, .setBitrate, .captureRaw: throw .notSupported
    case .setFrequency, .setPower, .setBandwidth, .setCodingRate, .setSpreadingFactor, .setSyncWord:
      radio.tune(to: try channel(of: radio, changedBy: function, to: value, call))
      return 0
    case .send: return try send(with: radio, call)
    case .receive, .pop: return try receive(with: radio, call)
    case .getStrength, .storeStrength:
      guard let strength = radio.signalStrength else { throw call.retry(after: Self.waitInterval) }
      if function == .getStrength { return Int32(strength) }
      try call.buffer(0, count: 4).storeBytes(of: Int32(strength).littleEndian, as: Int32.self)
      return 0
    }
  }

  /// Checks one value against the chip and the region. Whether the values fit together is checked when a packet is sent,
  /// so that apps can set them in any order.
  private func channel(of radio: Radio, changedBy function: RadioFunction, to value: Int, _ call: AppCall) throws(Errno)
    -> LoRaChannel
  {
    let rules = radio.rules
    var channel = radio.channel ?? rules.defaultChannel
    var refusal: [UInt8]?
    switch function {
    case .setFrequency where SX1276.frequencies.contains(value):
      channel.frequency = value
      if rules.band(frequency: value, bandwidth: rules.bandwidthMin) == nil {
        refusal = .text("the region has no band for % Hz", .digits(value))
      }
    case .setPower where SX1276.powers.contains(value):
      channel.power = value
      if value > rules.powerMax {
        refusal = .text("the region allows up to % dBm with this antenna", .digits(rules.powerMax))
      }
    case .setBandwidth where LoRaChannel.bandwidths.contains(value):
      channel.bandwidth = value
      if value < rules.bandwidthMin {
        refusal = .text("the region requires a bandwidth of % Hz", .digits(rules.bandwidthMin))
      }
    case .setCodingRate where LoRaChannel.codingRates.contains(value): channel.codingRate = value
    case .setSpreadingFactor where LoRaChannel.spreadingFactors.contains(value): channel.spreadingFactor = value
    case .setSyncWord where (0...255).contains(value): channel.syncWord = UInt8(value)
    default: throw .invalid
    }
    if let refusal { throw errno(for: .forbidden(refusal), in: call) }
    return channel
  }

  private func send(with radio: Radio, _ call: AppCall) throws(Errno) -> Int32 {
    let bytes = try call.buffer(0)
    guard !bytes.isEmpty else { throw .invalid }
    guard bytes.count <= LoRaChannel.packetBytesMax else { throw .messageSize }
    return try awaitSending(call) { () throws(RadioError) in
      try radio.send(Array(bytes)) { self.finishSending(with: $0) }
    }
  }

  private func receive(with radio: Radio, _ call: AppCall) throws(Errno) -> Int32 {
    let target = try call.buffer(0)
    guard !target.isEmpty else { throw .invalid }
    if let packet = radio.takePacket() { return target.fill(withStartOf: packet.bytes) }
    try call.wait(timeout: call.int(2), polling: Self.waitInterval)
    throw .tryAgain
  }
}
