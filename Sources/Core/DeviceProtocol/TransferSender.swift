import Bytes
import DataItems

/// Sends the bytes of a transfer of version 2, as fast as the device takes them.
public struct TransferSender: Sendable {
  public enum Effect: Sendable, Equatable {
    /// A request.
    case send(Message)
    case progress(sent: Int)
    case done(DataItem)
    case failed(FailureCode, reason: [UInt8])
  }

  private enum Phase { case beginning, sending, finishing, ended }

  private let bytes: [UInt8]
  private let arguments: DataItem
  private let patience: UInt64
  private var phase = Phase.beginning
  private var nextCommand: UInt64
  /// The requests whose responses count, with the offset after each.
  private var awaited: [(command: UInt64, end: Int)] = []
  private var confirmed = 0
  private var furthest = 0
  private var chunk = 0
  private var window = 0
  private var resumeAt: UInt64?
  private var progressAt: UInt64 = 0

  /// - Parameters:
  ///   - arguments: `purpose` and what it needs; `size` and `sha256` are added.
  ///   - sha256: of the bytes, if it is known.
  ///   - firstCommand: commands are numbered from it; random, so that no other request to the device has those numbers.
  ///   - patience: the milliseconds without progress after which the transfer fails, whether the device is silent or busy.
  public init(
    _ bytes: [UInt8], _ arguments: DataItem, sha256: [UInt8]? = nil, firstCommand: UInt64, patience: UInt64 = 120_000
  ) {
    let added: DataItem = ["size": .integer(Int64(bytes.count)), "sha256": .bytes(sha256 ?? SHA256.digest(bytes))]
    self.bytes = bytes
    self.arguments = .map((added.members ?? []) + (arguments.members ?? []))
    self.patience = patience
    nextCommand = firstCommand
  }

  /// When ``advance(now:)`` is to be called; `nil` after the end.
  public var deadline: UInt64? { phase == .ended ? nil : min(progressAt + patience, resumeAt ?? .max) }

  /// Begins; also again in a session that does not resume the previous one. The device says where to continue.
  public mutating func start(now: UInt64) -> [Effect] {
    guard phase != .ended else { return [] }
    (phase, awaited, resumeAt, progressAt) = (.beginning, [], nil, now)
    return requests()
  }

  /// Ignores messages that do not concern the transfer.
  public mutating func receive(_ message: Message, now: UInt64) -> [Effect] {
    guard case .response(let command, let outcome) = message,
      let index = awaited.firstIndex(where: { $0.command == command })
    else { return [] }
    let end = awaited[index].end
    awaited.removeFirst(index + 1)
    switch outcome {
    case .failed(let code, let reason): return self.end(.failed(code, reason: reason))
    case .busy(let retryAfter):
      // The chunks after a refused one do not fit either.
      (awaited, resumeAt) = ([], now + UInt64(max(10, retryAfter)))
      return []
    case .done(let result) where phase == .finishing: return self.end(.done(result))
    case .done(let result):
      guard let offset = result["offset"].integer, offset >= 0, offset <= bytes.count else {
        return self.end(.failed(.invalidMessage, reason: ascii("the device names no offset within the transfer")))
      }
      confirmed = Int(offset)
      if confirmed > furthest { (furthest, progressAt) = (confirmed, now) }
      if phase == .beginning {
        // Within these bounds the chunks in flight fit the queue of a session, also as Base64.
        chunk = Int(max(1, min(result["chunk"].integer ?? 1024, 16384)))
        window = Int(max(1, min(result["window"].integer ?? 1, 32, Int64(32768 / chunk))))
        furthest = confirmed
      } else if confirmed != end {
        (awaited, resumeAt) = ([], now + 100)
      }
      phase = confirmed == bytes.count ? .finishing : .sending
      return [.progress(sent: confirmed)] + requests()
    }
  }

  public mutating func advance(now: UInt64) -> [Effect] {
    guard let deadline, now >= deadline else { return [] }
    guard now < progressAt + patience else {
      return end(.failed(.timeout, reason: ascii("the transfer makes no progress")))
    }
    resumeAt = nil
    return requests()
  }

  private mutating func requests() -> [Effect] {
    guard resumeAt == nil else { return [] }
    if phase == .beginning { return [request(.beginTransfer, arguments, end: 0)] }
    if phase == .finishing { return [request(.finishTransfer, [:], end: 0)] }
    var effects: [Effect] = []
    while awaited.count < window, case let start = awaited.last?.end ?? confirmed, start < bytes.count {
      let data = Array(bytes[start...].prefix(chunk))
      effects.append(
        request(.continueTransfer, ["offset": .integer(Int64(start)), "data": .bytes(data)], end: start + data.count))
    }
    return effects
  }

  private mutating func request(_ operation: DeviceOperation, _ arguments: DataItem, end: Int) -> Effect {
    defer { nextCommand &+= 1 }
    awaited.append((nextCommand, end))
    return .send(.request(command: nextCommand, operation, arguments))
  }

  private mutating func end(_ effect: Effect) -> [Effect] {
    (phase, awaited) = (.ended, [])
    return [effect]
  }
}
