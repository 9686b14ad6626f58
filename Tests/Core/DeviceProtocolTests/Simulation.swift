import Bytes
import DataItems
import DeviceCrypto
import DeviceProtocol
import Foundation
import PythonPeer
import Synchronization
import Testing

/// `AETHER_SEEDS`, or 8.
let seedCount = ProcessInfo.processInfo.environment["AETHER_SEEDS"].flatMap { Int($0) } ?? 8

let seeds = SeededNumbers.seeds(count: 8)

/// The real cipher with repeatable random numbers.
final class SeededCryptography: DeviceCryptography {
  private let real = OpenSSLCryptography()
  private let numbers: Mutex<SeededNumbers>

  init(seed: UInt64) { numbers = Mutex(SeededNumbers(seed: seed)) }

  func seal(_ message: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8] {
    real.seal(message, key: key, nonce: nonce, context: context)
  }

  func open(_ sealed: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8]? {
    real.open(sealed, key: key, nonce: nonce, context: context)
  }

  func verifies(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool {
    real.verifies(signature, of: message, publicKey: publicKey)
  }

  func random(_ count: Int) -> [UInt8] {
    numbers.withLock { numbers in (0..<count).map { _ in UInt8(truncatingIfNeeded: numbers.next()) } }
  }
}

/// A device and a server on a simulated link, in simulated time.
final class Simulation {
  /// Probabilities for each frame, and the longest delay.
  struct Faults {
    var loss = 0.0
    var duplication = 0.0
    var corruption = 0.0
    /// Of any earlier frame.
    var replay = 0.0
    var delay: UInt64 = 5
  }

  static let credential = DeviceCredential(keyID: Array("lab/pump".utf8), key: [UInt8](repeating: 7, count: 32))

  var faults = Faults()
  var random: SeededNumbers
  var deviceSettings = SessionSettings()
  var serverSettings = SessionSettings()
  var keys = [credential.key]
  /// While set, the server makes no session.
  var retryAfter: UInt32?
  var onDevice: (DeviceSession.Effect) -> Void = { _ in }
  var onServer: (ServerSession.Effect) -> Void = { _ in }

  let cryptography: SeededCryptography
  private(set) var now: UInt64 = 0
  private(set) var device: DeviceSession
  private(set) var sessions: [UInt64: ServerSession] = [:]
  /// The connection that was opened last.
  private(set) var current: UInt64?
  private(set) var history: [(isUp: Bool, bytes: [UInt8])] = []
  private(set) var deviceEffects: [DeviceSession.Effect] = []
  private(set) var serverEffects: [ServerSession.Effect] = []
  private var inFlight: [(at: UInt64, isUp: Bool, bytes: [UInt8])] = []

  init(seed: UInt64 = 1) {
    random = SeededNumbers(seed: seed)
    cryptography = SeededCryptography(seed: ~seed)
    device = DeviceSession(cryptography: cryptography)
  }

  var server: ServerSession? { current.flatMap { sessions[$0] } }
  var uplinkMessages: [Message] {
    serverEffects.compactMap { if case .received(let each) = $0 { each.message } else { nil } }
  }
  var downlinkMessages: [Message] {
    deviceEffects.compactMap { if case .received(let each) = $0 { each.message } else { nil } }
  }

  func chance(_ probability: Double) -> Bool { Double.random(in: 0..<1, using: &random) < probability }

  func resetDevice() {
    device = DeviceSession(settings: deviceSettings, cryptography: cryptography)
    reconnect()
  }

  func reconnect(as credential: DeviceCredential = credential) { carryOut(device.connect(as: credential, now: now)) }
  func restartServer() { (sessions, current) = ([:], nil) }

  func closeAtServer(retryAfter: UInt32) {
    if let current { carryOut(sessions[current]?.close(retryAfter: retryAfter, now: now) ?? [], of: current) }
  }

  @discardableResult func sendUp(_ message: Message) -> Bool {
    (try? device.send(Envelope(id: 1, message), now: now)).map { carryOut($0) } != nil
  }

  @discardableResult func sendDown(_ message: Message) -> Bool {
    guard let current, let effects = try? sessions[current]?.send(Envelope(id: 1, message), now: now) else {
      return false
    }
    carryOut(effects, of: current)
    return true
  }

  func run(for duration: UInt64) {
    let end = now + duration
    for _ in 0..<1_000_000 {
      let next = (inFlight.map(\.at) + sessions.values.map(\.deadline) + [device.deadline ?? .max]).min() ?? .max
      guard next <= end else { return now = end }
      now = max(now, next)
      if let index = inFlight.firstIndex(where: { $0.at <= now }) {
        let frame = inFlight.remove(at: index)
        frame.isUp ? deliverUp(frame.bytes) : deliverDown(frame.bytes)
      } else if device.deadline ?? .max <= now {
        carryOut(device.advance(now: now))
      } else if let connection = sessions.filter({ $0.value.deadline <= now }).keys.min() {
        carryOut(sessions[connection]?.advance(now: now) ?? [], of: connection)
      }
    }
    Issue.record("time stands still at \(now)")
  }

  func deliverDown(_ bytes: [UInt8]) { carryOut(device.receive(bytes, now: now)) }

  func deliverUp(_ bytes: [UInt8]) {
    guard let frame = SessionFrame(bytes) else { return }
    let keys = frame.keyID == Self.credential.keyID ? keys : []
    if sessions[frame.connection] == nil, retryAfter == nil {
      sessions[frame.connection] = ServerSession(
        hello: frame, keys: keys, settings: serverSettings, cryptography: cryptography, now: now)
    }
    let effects =
      sessions[frame.connection]?.receive(frame, keys: keys, now: now)
      ?? frame.refusal(retryAfter: retryAfter).map { [.reply($0)] } ?? []
    for case .reply(let answer) in effects { #expect(answer.count <= bytes.count) }
    carryOut(effects, of: frame.connection)
  }

  private func carryOut(_ effects: [DeviceSession.Effect]) {
    for effect in effects {
      if case .transmit(let bytes) = effect {
        transmit(bytes, isUp: true)
      } else {
        deviceEffects.append(effect)
        onDevice(effect)
      }
    }
  }

  private func carryOut(_ effects: [ServerSession.Effect], of connection: UInt64) {
    for effect in effects {
      switch effect {
      case .transmit(let bytes), .reply(let bytes):
        transmit(bytes, isUp: false)
        continue
      case .heard: continue
      case .opened:
        if let current, current != connection { sessions[current] = nil }
        current = connection
      case .expired:
        sessions[connection] = nil
        if current == connection { current = nil }
      case .received, .unreadable, .closed: break
      }
      serverEffects.append(effect)
      onServer(effect)
    }
  }

  private func transmit(_ bytes: [UInt8], isUp: Bool) {
    #expect(bytes.count <= min(deviceSettings.frameSize, serverSettings.frameSize))
    history.append((isUp, bytes))
    var copies = chance(faults.loss) ? [] : [(isUp, chance(faults.corruption) ? random.damage(bytes) : bytes)]
    if chance(faults.duplication) { copies.append((isUp, bytes)) }
    if chance(faults.replay), let old = history.randomElement(using: &random) { copies.append(old) }
    for (isUp, bytes) in copies { inFlight.append((now + .random(in: 5...faults.delay, using: &random), isUp, bytes)) }
  }
}
