import Async
import JSON
import Model
import Net
import Synchronization
import WireFormats

/// A coil or register of a Modbus TCP device.
struct ModbusPeer: Peer {
  private let point: ModbusPoint
  private let connection: ModbusConnection

  init(_ point: ModbusPoint, _ attempt: Attempt) async throws {
    self.point = point
    connection = attempt.surroundings.modbus.connection(
      to: try await attempt.address(of: point.host, port: point.port), owner: attempt.wire.key.owner,
      on: attempt.surroundings.loop)
  }

  func receive(into wire: Wire) async throws {
    try await wire.poll { try point.value(in: try await connection.ask(point.readRequest, unit: point.unit)) }
  }

  func send(_ value: JSON) async throws {
    let request = try point.writeRequest(value)
    try ModbusPoint.confirm(try await connection.ask(request, unit: point.unit, isWrite: true), ofWrite: request)
  }
}

/// The wires of an owner share one connection to a device, since many devices accept only a few.
final class ModbusConnections: Sendable {
  private struct Key: Hashable {
    var owner: ExactString
    var address: SocketAddress
  }

  private struct Entry {
    weak var connection: ModbusConnection?
  }

  private let entries = Mutex<[Key: Entry]>([:])

  fileprivate func connection(to address: SocketAddress, owner: String, on loop: EventLoop) -> ModbusConnection {
    entries.withLock { entries in
      entries = entries.filter { $0.value.connection != nil }
      let key = Key(owner: ExactString(owner), address: address)
      let connection = entries[key]?.connection ?? ModbusConnection(address, loop)
      entries[key] = Entry(connection: connection)
      return connection
    }
  }
}

/// Sends one request at a time, and connects when needed.
///
/// A unit that does not answer holds up the others behind the same gateway. So its polls are refused for a while, and
/// most attempts to reach it again get little time.
private actor ModbusConnection {
  private struct Unit {
    /// How long its last answer took; `nil` if it has never answered.
    var latency: Duration?
    /// Requests in a row that it has not answered.
    var silences = 0
    var pausedUntil = ContinuousClock.now
  }

  private struct Waiting {
    let turn = Latch()
    let isWrite: Bool
  }

  private static let timeout = Duration.seconds(3)
  private static let probeTimeout = Duration.milliseconds(250)
  /// Every so many attempts get the whole timeout, in case the unit has become slower.
  private static let probesPerFullAttempt = 8
  private static let pause = Backoff(first: .seconds(1), last: .seconds(10))

  private let address: SocketAddress
  private let loop: EventLoop
  private var stream: ByteStream?
  private var transaction: UInt16 = 0
  private var units: [UInt8: Unit] = [:]
  private var isBusy = false
  private var waiting: [Waiting] = []

  init(_ address: SocketAddress, _ loop: EventLoop) {
    self.address = address
    self.loop = loop
  }

  deinit { stream?.abort() }

  func ask(_ request: [UInt8], unit number: UInt8, isWrite: Bool = false) async throws -> [UInt8] {
    try await enter(isWrite: isWrite)
    defer { leave(afterWrite: isWrite) }
    var unit = units[number] ?? Unit()
    let silence = APIError(.unavailable, "\(address): unit \(number) does not answer")
    let hasNeighbours = units.contains { $0.key != number && $0.value.latency != nil }
    if !isWrite, hasNeighbours, unit.silences > 0, .now < unit.pausedUntil { throw silence }
    let isProbe = hasNeighbours && !unit.silences.isMultiple(of: Self.probesPerFullAttempt)
    let timeout = isProbe ? min(max(Self.probeTimeout, (unit.latency ?? .zero) * 2), Self.timeout) : Self.timeout
    let answer: [UInt8]?
    var start = ContinuousClock.now
    do {
      let stream = try await connected()
      start = .now
      answer = try await race {
        try await self.transact(request, unit: number, on: stream)
      } against: {
        try await Task.sleep(for: timeout)
        return nil
      }
    } catch {
      stream.take()?.abort()
      throw error is NetError ? APIError(.unavailable, "\(address): \(error)") : error
    }
    if let answer, !ModbusError.isSilence(answer) {
      unit = Unit(latency: .now - start)
    } else {
      unit.silences += 1
      unit.pausedUntil = .now + Self.pause.delay(failures: unit.silences)
    }
    units[number] = unit
    if let answer { return answer }
    // A late answer must not be taken for that of the next request.
    stream.take()?.abort()
    throw silence
  }

  private func enter(isWrite: Bool) async throws {
    guard exchange(&isBusy, with: true) else { return }
    let own = Waiting(isWrite: isWrite)
    waiting.append(own)
    do { try await own.turn.wait() } catch {
      if own.turn.isOpen { leave(afterWrite: false) } else { waiting.removeAll { $0.turn === own.turn } }
      throw error
    }
  }

  /// Writes and polls take turns, so that neither waits for all of the others.
  private func leave(afterWrite: Bool) {
    isBusy = !waiting.isEmpty
    if isBusy { waiting.remove(at: waiting.firstIndex { $0.isWrite != afterWrite } ?? 0).turn.open() }
  }

  private func transact(_ request: [UInt8], unit: UInt8, on stream: ByteStream) async throws -> [UInt8]? {
    transaction &+= 1
    try await stream.write(ModbusFrame.wrap(request, transaction: transaction, unit: unit))
    var bytes: [UInt8] = []
    while let more = try await stream.read() {
      bytes += more
      if let answer = try ModbusFrame.unwrap(bytes, transaction: transaction) { return answer }
    }
    throw APIError(.unavailable, "\(address) has closed the connection")
  }

  private func connected() async throws -> ByteStream {
    if let stream, await !stream.hasEnded { return stream }
    stream.take()?.abort()
    var options = ConnectOptions()
    options.timeout = Self.timeout
    let opened = try await ByteStream(to: .address(address), on: loop, options: options)
    stream = opened
    return opened
  }
}
