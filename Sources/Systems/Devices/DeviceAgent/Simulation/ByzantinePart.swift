import Automata
import DataItems
import DeviceProtocol
import DeviceRuntime

/// What a Byzantine device does to its server.
public enum Misbehaviour: String, Sendable, CaseIterable {
  /// Random bytes, and its own frames with flipped bits.
  case garbage
  /// Frames that it has sent before, those of its handshakes too.
  case replay
  /// As many reports as its session takes.
  case flood
  /// Answers of the wrong kind, and to nothing.
  case answers
  /// Health and versions of firmware that change every second.
  case lies
  /// Huge values, and ever new names of metrics.
  case oversized
  /// Transfers that never advance.
  case stall
}

/// Has a key like any device, and misuses it. It is the first part, so it gets requests before the honest ones.
final class ByzantinePart: DevicePart {
  private let misbehaviour: Misbehaviour
  private let device: Device
  private let sendRaw: ([UInt8]) -> Void
  private var sent: [[UInt8]] = []
  private var round: Int64 = 0
  private var nextRound: UInt64 = 0

  init(_ misbehaviour: Misbehaviour, _ device: Device, sendRaw: @escaping ([UInt8]) -> Void) {
    self.misbehaviour = misbehaviour
    self.device = device
    self.sendRaw = sendRaw
  }

  /// Keeps the first frames, which are those of handshakes, and some recent ones.
  func note(sent frame: [UInt8]) {
    guard misbehaviour == .garbage || misbehaviour == .replay else { return }
    if sent.count == 16 { sent.remove(at: 8) }
    sent.append(frame)
  }

  var problems: [[UInt8]] { misbehaviour == .lies && round % 2 == 1 ? [.text("an invented problem")] : [] }

  func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool {
    guard misbehaviour == .answers else { return false }
    reply(.done(["snapshot": .integer(-1), "offset": "none"]))
    return true
  }

  func answer(_ message: Message, id: UInt32) -> [Message]? {
    misbehaviour == .answers ? [.ack(related: id &+ 1, info: []), .status(RunStatus(run: .max))] : nil
  }

  func sink(for arguments: DataItem) -> (any TransferSink)? {
    misbehaviour == .stall || misbehaviour == .answers ? FalseSink(stalls: misbehaviour == .stall) : nil
  }

  func advance(now: UInt64) -> UInt64? {
    guard device.isOnline, misbehaviour != .stall else { return nil }
    guard now >= nextRound else { return nextRound }
    round += 1
    nextRound = now + (misbehaviour == .flood ? 50 : 1000)
    act()
    return nextRound
  }

  private func act() {
    switch misbehaviour {
    case .garbage:
      for var frame in sent.suffix(5) {
        frame[Int.random(in: frame.indices)] ^= 1 << UInt8.random(in: 0..<8)
        sendRaw(frame)
        sendRaw(device.board.cryptography.random(Int.random(in: 1...600)))
      }
    case .replay: sent.forEach(sendRaw)
    case .flood:
      for index in 0..<25 { device.post(.debug(.error, source: .text("flood"), text: .digits(index), time: .max)) }
    case .answers:
      device.post(.response(command: .random(in: 0 ... .max), .done(.null)))
      device.post(.loadAck(run: .random(in: 0 ... .max), isLoaded: true, error: [], warnings: []))
      device.post(.stateChange(run: 1, from: .max, to: .max, transition: .max, time: .max))
      device.report(.described, ["automata": .integer(1), "apps": "none", "uptime": .integer(.min)])
    case .lies:
      let version = DataItem.text(.text("9.9.%", .digits(round % 1000)))
      let digest = DataItem.bytes(device.board.cryptography.random(32))
      device.report(.described, ["firmware": ["version": version, "sha256": digest, "state": "confirmed"]])
    case .oversized:
      let huge = [UInt8](repeating: 0xFF, count: 30_000)
      let figures = (0..<200).map { DataItem.Member(.text("m%_%", .digits(round), .digits($0)), .number(.infinity)) }
      device.report(.metrics, .map(figures))
      switch round % 3 {
      case 0: device.post(.output(run: 1, variable: .max, NamedValue(huge, .string(huge)), time: 0))
      case 1: device.report(.health, ["healthy": .bool(false), "problems": .list([.text(huge)])])
      default: device.report(.described, .map([DataItem.Member(.digits(round), .text(huge))]))
      }
    case .stall: break
    }
  }
}

/// Takes no byte, or claims to take all and drops them.
private final class FalseSink: TransferSink {
  private let stalls: Bool

  init(stalls: Bool) { self.stalls = stalls }

  func begin(size: Int, sha256: [UInt8]) -> Outcome { .done(.integer(0)) }
  func write(_ bytes: [UInt8]) -> Outcome { stalls ? .busy(retryAfter: 500) : .done(.null) }
  func finish() -> Outcome { .done(.null) }
  func abort() {}
}
