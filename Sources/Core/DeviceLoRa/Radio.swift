import DataItems
import DeviceProtocol
import DeviceRuntime

/// Sends and receives packets with an SX1276, within the rules of a region. Every transmission passes through here.
///
/// It listens before it talks, and waits a random time after other radios have. Times are milliseconds.
final class Radio {
  struct Counters {
    var sent = 0
    var received = 0
    var corrupt = 0
    /// The packets that were not sent, or that nobody took.
    var dropped = 0
  }

  typealias Completion = (RadioError?) -> Void

  private struct Transmission {
    var bytes: [UInt8]
    var completion: Completion?
    /// When to give up waiting for a free channel. It is set once the packet is the next one.
    var deadline: UInt64?
  }

  static var queueDepth: Int { 8 }
  private static var pollInterval: UInt64 { 5 }
  /// The time between two checks of a chip that sleeps, and between two attempts to start one.
  private static var checkInterval: UInt64 { 5000 }
  private static var backOffSlotsMax: UInt64 { 9 }

  let wiring: RadioWiring
  let rules: RegionRules
  /// The channel that it listens on, or `nil` while it sleeps.
  private(set) var channel: LoRaChannel?
  /// Why the chip does not work.
  private(set) var failure: [UInt8]?
  private(set) var counters = Counters()
  private(set) var dutyCycle: DutyCycle
  private let device: Device
  private let chip: SX1276
  private var outgoing: [Transmission] = []
  private var incoming: [LoRaPacket] = []
  private var pollAt: UInt64 = 0
  /// The earliest time of the next transmission.
  private var quietUntil: UInt64 = 0

  init(_ wiring: RadioWiring, on device: Device) {
    self.wiring = wiring
    self.device = device
    rules = RegionRules(wiring)
    dutyCycle = DutyCycle(rules.bands, on: device)
    chip = SX1276(wiring, on: device.board.peripherals, calibrationFrequency: rules.defaultChannel.frequency)
    _ = claimPins()
  }

  /// Whether it is not known yet if the chip works.
  var isStarting: Bool { !chip.isReady && failure == nil }

  /// The present signal strength in dBm, or `nil` unless the chip is receiving.
  var signalStrength: Int? { chip.state == .receiving ? chip.signalStrength : nil }

  /// Starts to listen on a channel, or with `nil` goes to sleep. Packets that are waiting in either direction are discarded.
  func tune(to newChannel: LoRaChannel?) {
    guard newChannel != channel else { return }
    channel = newChannel
    outgoing = []
    incoming = []
    guard chip.isReady else { return }
    if let newChannel { chip.listen(on: newChannel) } else { chip.sleep() }
    pollAt = 0
  }

  /// Queues a packet of 1 to 255 bytes.
  ///
  /// - Parameter completion: Called once the packet has been sent or dropped, unless the radio is tuned before that.
  func send(_ bytes: [UInt8], completion: Completion? = nil) throws(RadioError) {
    do throws(RadioError) { try checkRoom(forBytes: bytes.count) } catch {
      counters.dropped += 1
      throw error
    }
    if outgoing.isEmpty { backOff() }
    outgoing.append(Transmission(bytes: bytes, completion: completion))
  }

  /// Throws unless a packet of this size can be sent after those that are waiting.
  func checkRoom(forBytes count: Int) throws(RadioError) {
    if let failure { throw .unavailable(failure) }
    guard let channel, outgoing.count < Self.queueDepth else { throw .congested }
    let band = try rules.band(toTransmitOn: channel)
    let waiting = outgoing.dropFirst(chip.state == .transmitting ? 1 : 0)
    let airtime = waiting.reduce(channel.airtime(ofBytes: count)) { $0 + channel.airtime(ofBytes: $1.bytes.count) }
    guard dutyCycle.allows(airtime, inBand: band, now: device.board.now) else { throw .dutyCycle }
  }

  func takePacket() -> LoRaPacket? { incoming.isEmpty ? nil : incoming.removeFirst() }

  /// The usual time from queuing the largest packet until it has been sent, on a free channel.
  static func transmissionTimeMax(on channel: LoRaChannel) -> UInt64 {
    UInt64(channel.airtime(ofBytes: LoRaChannel.packetBytesMax)) + backOffSlotsMax * slot(on: channel)
  }

  /// Polls the chip if that is due, and returns the time of the next poll.
  func advance() -> UInt64 {
    let now = device.board.now
    guard now >= pollAt else { return pollAt }
    pollAt = now + Self.pollInterval
    if chip.state == .off, let refusal = claimPins() {
      fail(.text("the radio does not work: %", refusal), now: now)
      return pollAt
    }
    if let event = chip.poll(now: now) { handle(event, now: now) }
    if chip.state == .receiving, let channel { transmitNext(on: channel, now: now) }
    if chip.state == .asleep { pollAt = now + Self.checkInterval }
    return pollAt
  }

  /// Returns why the radio cannot have its pins, or `nil` if it has them.
  private func claimPins() -> [UInt8]? {
    var refusal: [UInt8]?
    for claim in wiring.claims {
      if let other = device.pinOwners.claim(claim) { refusal = other.refusal }
    }
    return refusal
  }

  private func handle(_ event: SX1276.Event, now: UInt64) {
    switch event {
    case .ready:
      failure = nil
      if let channel { chip.listen(on: channel) }
    case .received(let packet):
      counters.received += 1
      if incoming.count == Self.queueDepth {
        incoming.removeFirst()
        counters.dropped += 1
      }
      incoming.append(packet)
      backOff()
    case .receivedCorruptPacket:
      counters.corrupt += 1
      backOff()
    case .sent:
      // The next packet follows after one slot, before any radio that has backed off.
      if let channel { quietUntil = now + Self.slot(on: channel) }
      finishFirst(with: nil)
    case .failed(let reason):
      fail(
        .text("the radio, an SX1276 with its chip select on pin %, %", .digits(wiring.selectPin), .text(reason)),
        now: now)
    }
  }

  private func fail(_ reason: [UInt8], now: UInt64) {
    if reason != failure { device.log(.error, source: .text("radio"), reason) }
    failure = reason
    pollAt = now + Self.checkInterval
    while !outgoing.isEmpty { finishFirst(with: .unavailable(reason)) }
  }

  // MARK: Access to the channel

  /// The time in which other radios notice that a transmission has begun.
  private static func slot(on channel: LoRaChannel) -> UInt64 {
    UInt64(8 * channel.symbolMicroseconds / 1000) + 2 * pollInterval
  }

  private func backOff() {
    guard let channel else { return }
    let slots = 2 + UInt64(device.board.cryptography.random(1)[0]) % (Self.backOffSlotsMax - 1)
    quietUntil = device.board.now + slots * Self.slot(on: channel)
  }

  private func transmitNext(on channel: LoRaChannel, now: UInt64) {
    guard let next = outgoing.first else { return }
    let deadline = next.deadline ?? now + 16 * Self.transmissionTimeMax(on: channel)
    outgoing[0].deadline = deadline
    guard now < deadline else { return finishFirst(with: .congested) }
    guard now >= quietUntil else { return }
    guard !chip.isChannelBusy else { return backOff() }
    let airtime = channel.airtime(ofBytes: next.bytes.count)
    do throws(RadioError) {
      try dutyCycle.spend(airtime, inBand: rules.band(toTransmitOn: channel), now: now)
    } catch {
      return finishFirst(with: error)
    }
    // Writing the airtime to flash may have taken a while.
    chip.transmit(next.bytes, airtime: airtime, now: device.board.now)
  }

  private func finishFirst(with error: RadioError?) {
    if error == nil { counters.sent += 1 } else { counters.dropped += 1 }
    outgoing.removeFirst().completion?(error)
  }
}
