import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime
import Mesh

/// The LoRa radio of the setting `radio`. One app at a time uses it, with the host functions `rf_*` or `mesh_*`.
///
/// Add it to the device after the apps, so that it sees in the same turn what they have asked for.
public final class RadioPart: DevicePart {
  /// Creates the keys of a mesh node from the 32 bytes of its Ed25519 key. It returns `nil` if the board has no safe source
  /// of random bytes.
  public typealias MeshKeyMaker = ([UInt8]) -> (any MeshCryptography)?

  /// The state of a call that waits until something has been sent.
  enum Sending {
    case idle, waiting
    case finished(Errno?)
  }

  /// The milliseconds after which an app that waits asks again.
  static var waitInterval: UInt64 { 20 }

  let device: Device
  let makeMeshKeys: MeshKeyMaker
  /// The radio, or `nil` if the setting names none.
  let radio: Radio?
  /// The name of the app that uses the radio.
  var owner: [UInt8]?
  var mesh: RadioMesh?
  var sending = Sending.idle

  public init(_ device: Device, makeMeshKeys: @escaping MeshKeyMaker) {
    self.device = device
    self.makeMeshKeys = makeMeshKeys
    radio = device.setting("radio").flatMap { RadioWiring($0) }.map { Radio($0, on: device) }
  }

  private static var missingSetting: [UInt8] { .text("the device has no radio; set the setting radio, and reboot") }

  // MARK: DevicePart

  public var usage: [StaticString] { ["radio info"] }
  public var problems: [[UInt8]] { radio?.failure.map { [$0] } ?? [] }

  public var metrics: [DataItem.Member] {
    guard let counters = radio?.counters else { return [] }
    return [
      DataItem.Member(named: "radioSent", .integer(Int64(counters.sent))),
      DataItem.Member(named: "radioReceived", .integer(Int64(counters.received))),
      DataItem.Member(named: "radioDropped", .integer(Int64(counters.dropped))),
    ]
  }

  public func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    false
  }

  public func advance(now: UInt64) -> UInt64? {
    guard let radio else { return nil }
    let nextPoll = radio.advance()
    return min(nextPoll, mesh?.advance() ?? .max)
  }

  public func shell(_ words: [[UInt8]], output: inout [UInt8]) -> Int32? {
    guard words[0].spells("radio") else { return nil }
    guard words.count == 2, words[1].spells("info") else { return Shell.misused }
    guard let radio else {
      output += Self.missingSetting + [10]
      return 1
    }
    output += describe(radio)
    return radio.failure == nil ? 0 : 1
  }

  private func describe(_ radio: Radio) -> [UInt8] {
    let use: [UInt8] = owner.map { .text("used by app %", $0) } ?? .text("not in use")
    var text = [UInt8].text("state: %\n", radio.failure ?? use)
    let channel = radio.channel ?? radio.rules.defaultChannel
    text += .text(
      "channel: % Hz, bandwidth % Hz, spreading factor %, coding rate 4/%, % dBm\n", .digits(channel.frequency),
      .digits(channel.bandwidth), .digits(channel.spreadingFactor), .digits(channel.codingRate), .digits(channel.power))
    if let band = radio.rules.band(frequency: channel.frequency, bandwidth: channel.bandwidth),
      let limit = radio.rules.bands[band].airtimeMax
    {
      let used = radio.dutyCycle.used(inBand: band, now: device.board.now)
      text += .text("airtime in the last hour: % of % ms\n", .digits(used), .digits(limit))
    }
    let counters = radio.counters
    text += .text(
      "packets: % sent, % received, % corrupt, % dropped\n", .digits(counters.sent), .digits(counters.received),
      .digits(counters.corrupt), .digits(counters.dropped))
    for neighbor in mesh?.neighbors ?? [] {
      text.add("neighbor: ")
      text.add(hex: neighbor.id.bigEndianBytes)
      // Anybody in range can choose this name.
      let name = neighbor.name.map { $0 < 0x20 || $0 > 0x7E ? UInt8(ascii: "?") : $0 }
      text += .text(" %, % dBm\n", name, .digits(neighbor.strength))
    }
    return text
  }

  // MARK: For the host functions

  /// Gives the radio to the calling app, unless it is missing or another app has it.
  func acquireRadio(for call: AppCall) throws(Errno) -> Radio {
    guard let radio else { throw errno(for: .unavailable(Self.missingSetting), in: call) }
    guard owner == nil || owner == call.appName else { throw .busy }
    guard !radio.isStarting else { throw call.retry(after: Self.waitInterval) }
    if let failure = radio.failure {
      // This ends a call that was waiting, so its result must not reach a later one.
      mesh?.abandonDelivery()
      sending = .idle
      throw errno(for: .unavailable(failure), in: call)
    }
    if owner == nil {
      owner = call.appName
      radio.tune(to: radio.rules.defaultChannel)
    }
    return radio
  }

  /// Takes the radio from an app that has it, and lets it sleep.
  func releaseRadio(from app: [UInt8]) {
    guard owner == app else { return }
    owner = nil
    mesh = nil
    sending = .idle
    radio?.tune(to: nil)
  }

  /// Lets the app wait until a completion has set `sending`.
  ///
  /// - Parameter begin: Starts the transmission. It is called only the first time.
  func awaitSending(_ call: AppCall, begin: () throws(RadioError) -> Void) throws(Errno) -> Int32 {
    if case .idle = sending {
      sending = .waiting
      do throws(RadioError) { try begin() } catch { sending = .finished(errno(for: error, in: call)) }
    }
    guard case .finished(let error) = sending else { throw call.retry(after: Self.waitInterval) }
    sending = .idle
    if let error { throw error }
    return 0
  }

  /// The completion for a packet that an app is waiting for.
  func finishSending(with error: RadioError?) { sending = .finished(error?.errno) }

  /// Returns the error number, and writes the reason to the app's log.
  func errno(for error: RadioError, in call: AppCall) -> Errno {
    switch error {
    case .unavailable(let reason), .forbidden(let reason): call.warn(reason)
    case .dutyCycle: call.warn(.text("the radio has used up the band's airtime for this hour"))
    case .storage, .congested: break
    }
    return error.errno
  }
}

extension RadioPart: NativeProvider {
  private static var firstMeshFunction: UInt8 { 64 }

  public func number(ofFunction name: [UInt8], parameterCount: Int) -> UInt8? {
    RadioFunction(name: name, parameterCount: parameterCount)?.rawValue
      ?? MeshFunction(name: name).map { Self.firstMeshFunction + $0.rawValue }
  }

  public func call(function number: UInt8, _ call: AppCall) throws(Errno) -> Int32 {
    if let function = RadioFunction(rawValue: number) { return try perform(function, call) }
    guard let function = MeshFunction(rawValue: number &- Self.firstMeshFunction) else { throw .invalid }
    return try perform(function, call)
  }

  public func appEnded(_ name: [UInt8]) { releaseRadio(from: name) }
}

extension RadioError {
  fileprivate var errno: Errno {
    switch self {
    case .unavailable: .noDevice
    case .forbidden: .denied
    case .dutyCycle: .tryAgain
    case .storage: .io
    case .congested: .busy
    }
  }
}

extension UInt64 {
  var bigEndianBytes: [UInt8] { withUnsafeBytes(of: bigEndian) { Array($0) } }
}

extension UnsafeMutableRawBufferPointer {
  /// Copies as much of the content as fits, and returns how many bytes that was.
  @discardableResult
  func fill(withStartOf content: [UInt8]) -> Int32 {
    let size = Swift.min(count, content.count)
    for index in 0..<size { self[index] = content[index] }
    return Int32(size)
  }
}
