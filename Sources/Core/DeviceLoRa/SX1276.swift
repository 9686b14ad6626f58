import DeviceRuntime

struct LoRaPacket {
  var bytes: [UInt8]
  /// The signal strength in dBm.
  var strength: Int
  /// The signal-to-noise ratio in dB.
  var signalToNoise: Int
  /// Whether the sender has added a CRC, which the chip has then checked.
  var hasChecksum: Bool
}

/// Drives Semtech's SX1276 in LoRa mode, with the antenna on PA_BOOST as in the RFM95W. It is polled, so it needs no DIO pin.
///
/// No call waits for the chip. Times are milliseconds.
final class SX1276 {
  enum State { case off, resetting, booting, calibrating, asleep, receiving, transmitting }

  enum Event {
    case ready
    case received(LoRaPacket)
    case receivedCorruptPacket
    case sent
    /// The chip is now held in reset, until the next ``poll(now:)``.
    case failed(StaticString)
  }

  private enum Register: UInt8 {
    case fifo = 0x00
    case opMode = 0x01
    case frequency = 0x06
    case paConfig = 0x09
    case lna = 0x0C
    case fifoPointer = 0x0D
    case fifoTxBase = 0x0E
    case fifoRxBase = 0x0F
    case fifoRxCurrent = 0x10
    case irqFlags = 0x12
    case receivedByteCount = 0x13
    case modemStatus = 0x18
    case packetSNR = 0x19
    case packetRSSI = 0x1A
    case rssi = 0x1B
    case hopChannel = 0x1C
    case modemConfig1 = 0x1D
    case modemConfig2 = 0x1E
    case payloadLength = 0x22
    case modemConfig3 = 0x26
    case intermediateFrequency = 0x2F
    case detectOptimize = 0x31
    case highBandwidthOptimize1 = 0x36
    case syncWord = 0x39
    case highBandwidthOptimize2 = 0x3A
    /// This register exists only in FSK mode.
    case imageCalibration = 0x3B
    case version = 0x42
  }

  /// The values of the register `opMode`.
  private enum Mode: UInt8 {
    case fskSleep = 0x00
    case sleep = 0x80
    case standby = 0x81
    case transmit = 0x83
    case receiveContinuously = 0x85
  }

  /// The power in dBm that PA_BOOST can deliver without a limit on its duty cycle.
  static var powers: ClosedRange<Int> { 2...17 }
  /// The frequencies of the chip's high-frequency port, in hertz.
  static var frequencies: ClosedRange<Int> { 862_000_000...1_020_000_000 }

  private static var rxDone: UInt8 { 0x40 }
  private static var payloadCRCError: UInt8 { 0x20 }
  private static var txDone: UInt8 { 0x08 }
  private static var rssiOffset: Int { -157 }

  private(set) var state = State.off
  /// The earliest time of the next step of the start.
  private(set) var nextStepAt: UInt64 = 0
  private let bus: Peripherals
  private let wiring: RadioWiring
  private let calibrationFrequency: Int
  /// When the calibration or the transmission must have ended.
  private var deadline: UInt64 = 0

  /// - Parameter calibrationFrequency: A frequency in the band that will be used.
  init(_ wiring: RadioWiring, on bus: Peripherals, calibrationFrequency: Int) {
    self.wiring = wiring
    self.bus = bus
    self.calibrationFrequency = calibrationFrequency
  }

  var isReady: Bool { state == .asleep || state == .receiving || state == .transmitting }

  /// Whether the receiver has detected a preamble, or is in the middle of a packet.
  var isChannelBusy: Bool { read(.modemStatus) & 0x0B != 0 }

  /// The present signal strength in dBm, while the chip is receiving.
  var signalStrength: Int { Self.rssiOffset + Int(read(.rssi)) }

  /// Takes the next step of the start, or asks the chip what has happened.
  func poll(now: UInt64) -> Event? {
    guard now >= nextStepAt else { return nil }
    switch state {
    case .off: return beginReset(now: now)
    case .resetting:
      // The data sheet asks for a pulse of 100 µs, and for 5 ms after it.
      _ = bus.configure(pin: wiring.resetPin, as: .inputPullUp)
      state = .booting
      nextStepAt = now + 10
      return nil
    case .booting: return beginCalibration(now: now)
    case .calibrating: return finishCalibration(now: now)
    case .asleep: return isIn(.sleep) ? nil : fail("has stopped answering")
    case .receiving: return isIn(.receiveContinuously) ? takePacket() : fail("has stopped answering")
    case .transmitting: return finishTransmission(now: now)
    }
  }

  /// Tunes the chip and starts its receiver. It must be ready.
  func listen(on channel: LoRaChannel) {
    enter(.standby)
    setFrequency(channel.frequency)
    // PA_BOOST delivers 2 dBm more than the field says.
    write(.paConfig, [0xF0 | UInt8(channel.power - 2)])
    // The LNA gets its highest gain and its boost.
    write(.lna, [0x23])
    write(.fifoTxBase, [0])
    write(.fifoRxBase, [0])
    let bandwidth: UInt8 = channel.bandwidth == 125_000 ? 7 : channel.bandwidth == 250_000 ? 8 : 9
    write(.modemConfig1, [bandwidth << 4 | UInt8(channel.codingRate - 4) << 1])
    // Bit 2 turns on the CRC in the first of these registers, and automatic gain control in the second.
    write(.modemConfig2, [UInt8(channel.spreadingFactor) << 4 | 0x04])
    write(.modemConfig3, [channel.optimizesForLowDataRate ? 0x0C : 0x04])
    write(.syncWord, [channel.syncWord])
    applyErrata(isWide: channel.bandwidth == 500_000)
    startReceiver()
  }

  /// Begins to send 1 to 255 bytes on the channel that the chip is listening on. It listens again afterward.
  func transmit(_ bytes: [UInt8], airtime: Int, now: UInt64) {
    enter(.standby)
    write(.fifoPointer, [0])
    write(.fifo, bytes)
    write(.payloadLength, [UInt8(bytes.count)])
    write(.irqFlags, [0xFF])
    enter(.transmit)
    state = .transmitting
    // The margin allows for a board whose clock is fast.
    deadline = now + UInt64(airtime + airtime / 16 + 50)
  }

  /// Ends reception or transmission. The chip must be ready.
  func sleep() {
    enter(.sleep)
    state = .asleep
  }

  // MARK: The start

  private func beginReset(now: UInt64) -> Event? {
    // An empty transfer starts the bus, so that its clock is at rest before the chip is selected.
    var noBytes: [UInt8] = []
    guard bus.transferSPI(&noBytes) else { return .failed("needs an SPI bus, which this board lacks") }
    guard bus.drive(pin: wiring.selectPin, true), bus.drive(pin: wiring.resetPin, false) else {
      return .failed("is on a pin that this board does not offer")
    }
    state = .resetting
    nextStepAt = now + 2
    return nil
  }

  /// After a reset, the chip has calibrated its receiver only for 434 MHz. It can repeat that only in FSK mode.
  private func beginCalibration(now: UInt64) -> Event? {
    guard read(.version) == 0x12 else { return fail("does not answer") }
    setFrequency(calibrationFrequency)
    write(.imageCalibration, [0x42])
    state = .calibrating
    nextStepAt = now + 12
    deadline = now + 100
    return nil
  }

  private func finishCalibration(now: UInt64) -> Event? {
    let isRunning = read(.imageCalibration) & 0x20 != 0
    if isRunning { return now < deadline ? nil : fail("does not finish its calibration") }
    // The chip changes between FSK and LoRa only while it sleeps.
    enter(.fskSleep)
    sleep()
    return isIn(.sleep) ? .ready : fail("does not enter LoRa mode")
  }

  /// Holding the chip in reset also stops a transmitter that is stuck.
  private func fail(_ reason: StaticString) -> Event {
    _ = bus.drive(pin: wiring.resetPin, false)
    state = .off
    return .failed(reason)
  }

  // MARK: Packets

  /// Applies sections 2.1 and 2.3 of Semtech's errata note: the sensitivity at 500 kHz, and spurious reception below that.
  private func applyErrata(isWide: Bool) {
    write(.detectOptimize, [isWide ? 0xC3 : 0x43])
    write(.highBandwidthOptimize1, [isWide ? 0x02 : 0x03])
    if isWide {
      write(.highBandwidthOptimize2, [0x64])
    } else {
      write(.intermediateFrequency, [0x40, 0x00])
    }
  }

  private func startReceiver() {
    write(.irqFlags, [0xFF])
    enter(.receiveContinuously)
    state = .receiving
  }

  private func takePacket() -> Event? {
    let flags = read(.irqFlags)
    guard flags & Self.rxDone != 0 else { return nil }
    write(.irqFlags, [flags])
    guard flags & Self.payloadCRCError == 0 else { return .receivedCorruptPacket }
    let count = Int(read(.receivedByteCount))
    write(.fifoPointer, [read(.fifoRxCurrent)])
    let bytes = read(.fifo, count: count)
    let signalToNoise = Int(Int8(bitPattern: read(.packetSNR))) / 4
    // Below the noise floor, the register shows the noise.
    let level = Int(read(.packetRSSI))
    let strength = Self.rssiOffset + (signalToNoise < 0 ? level + signalToNoise : level * 16 / 15)
    let hasChecksum = read(.hopChannel) & 0x40 != 0
    return .received(
      LoRaPacket(bytes: bytes, strength: strength, signalToNoise: signalToNoise, hasChecksum: hasChecksum))
  }

  private func finishTransmission(now: UInt64) -> Event? {
    guard isIn(.standby), read(.irqFlags) & Self.txDone != 0 else {
      return now < deadline ? nil : fail("does not finish a transmission")
    }
    startReceiver()
    return .sent
  }

  // MARK: Registers

  /// The synthesizer's step is 32 MHz / 2^19.
  private func setFrequency(_ hertz: Int) {
    let steps = (UInt64(hertz) << 19 + 16_000_000) / 32_000_000
    write(.frequency, [steps >> 16, steps >> 8, steps].map { UInt8(truncatingIfNeeded: $0) })
  }

  private func enter(_ mode: Mode) { write(.opMode, [mode.rawValue]) }

  /// A chip that is missing reads as 0x00 or 0xFF, and one that has lost its power is back in FSK mode.
  private func isIn(_ mode: Mode) -> Bool { read(.opMode) == mode.rawValue }

  private func read(_ register: Register) -> UInt8 { read(register, count: 1)[0] }

  private func read(_ register: Register, count: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: 1 + count)
    bytes[0] = register.rawValue
    exchange(&bytes)
    return Array(bytes[1...])
  }

  /// Writes to the FIFO, or to consecutive registers.
  private func write(_ register: Register, _ values: [UInt8]) {
    var bytes = [register.rawValue | 0x80] + values
    exchange(&bytes)
  }

  /// A transfer that fails reads as zeros, so the next check of the mode notices it.
  private func exchange(_ bytes: inout [UInt8]) {
    let succeeded = bus.write(pin: wiring.selectPin, false) && bus.transferSPI(&bytes)
    _ = bus.write(pin: wiring.selectPin, true)
    if !succeeded { bytes = [UInt8](repeating: 0, count: bytes.count) }
  }
}
