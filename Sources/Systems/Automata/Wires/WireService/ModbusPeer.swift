import Async
import JSON
import Model
import Net
import Synchronization
import System
import WireFormats

/// A coil or register of a Modbus device.
struct ModbusPeer: Peer {
  private let point: ModbusPoint
  private let connection: ModbusConnection

  init(_ point: ModbusPoint, _ attempt: Attempt) async throws {
    self.point = point
    let destination: ModbusDestination =
      switch point.place {
      case .tcp(let host, let port): .tcp(try await attempt.address(of: host, port: port))
      case .rtu(let serial): .rtu(serial)
      }
    connection = try attempt.surroundings.modbus.connection(
      to: destination, owner: attempt.wire.key.owner, on: attempt.surroundings.loop)
  }

  func receive(into wire: Wire) async throws {
    try await wire.poll { try point.value(in: try await connection.ask(point.readRequest, unit: point.unit)) }
  }

  func send(_ value: JSON) async throws {
    let request = try point.writeRequest(value)
    try ModbusPoint.confirm(try await connection.ask(request, unit: point.unit, isWrite: true), ofWrite: request)
  }
}

private enum ModbusDestination: Sendable, CustomStringConvertible {
  case tcp(SocketAddress)
  case rtu(ModbusPoint.Serial)

  var serial: ModbusPoint.Serial? { if case .rtu(let serial) = self { serial } else { nil } }

  var description: String {
    switch self {
    case .tcp(let address): address.description
    case .rtu(let serial): serial.path
    }
  }
}

/// The wires of an owner share one connection to a device, since many devices accept only a few. All wires share a serial
/// port, since its bus has one master.
final class ModbusConnections: Sendable {
  private enum Key: Hashable {
    case tcp(owner: ExactString, SocketAddress)
    case rtu(device: String)
  }

  private struct Entry {
    weak var connection: ModbusConnection?
  }

  private let entries = Mutex<[Key: Entry]>([:])

  fileprivate func connection(to destination: ModbusDestination, owner: String, on loop: EventLoop) throws
    -> ModbusConnection
  {
    let key: Key =
      switch destination {
      case .tcp(let address): .tcp(owner: ExactString(owner), address)
      case .rtu(let serial): .rtu(device: Files.resolved(serial.path))
      }
    let connection = entries.withLock { entries in
      entries = entries.filter { $0.value.connection != nil }
      let connection = entries[key]?.connection ?? ModbusConnection(destination, loop)
      entries[key] = Entry(connection: connection)
      return connection
    }
    if let own = destination.serial, let other = connection.destination.serial,
      (own.baud, own.parity, own.stopBits) != (other.baud, other.parity, other.stopBits)
    {
      throw APIError(
        .conflict,
        "another wire uses \(own.path) with baud \(other.baud), parity \(other.parity) and stopBits \(other.stopBits)")
    }
    return connection
  }
}

/// Sends one request at a time, and connects when needed.
///
/// A unit that does not answer holds up the others behind the same gateway. So its polls are refused for a while, and
/// most attempts to reach it again get little time. Requests that it still answers are exempt, since it may only ignore
/// some addresses.
private actor ModbusConnection {
  private struct Unit {
    /// How long its last answer took; `nil` if it has never answered.
    var latency: Duration?
    /// Requests that it has not answered since it last answered one that was not in `served`.
    var silences = 0
    /// The requests that it has answered, writes without their values. Emptied when it leaves one of them unanswered.
    var served: Set<[UInt8]> = []
    var pausedUntil = ContinuousClock.now
    /// On a serial line: until then its answer to an abandoned request may come, and would pass for that of the next one.
    var mayAnswerUntil = ContinuousClock.now
    /// That request.
    var abandoned: [UInt8] = []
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

  let destination: ModbusDestination
  private let loop: EventLoop
  private var line: (any ModbusLine)?
  private var units: [UInt8: Unit] = [:]
  private var isBusy = false
  private var waiting: [Waiting] = []

  init(_ destination: ModbusDestination, _ loop: EventLoop) {
    self.destination = destination
    self.loop = loop
  }

  deinit { line?.close() }

  func ask(_ request: [UInt8], unit number: UInt8, isWrite: Bool = false) async throws -> [UInt8] {
    try await enter(isWrite: isWrite)
    // A unit may ignore one address and serve the others. If those were refused, their retries would keep step with its.
    if let unit = units[number], .now < unit.mayAnswerUntil, unit.abandoned != request {
      leave(afterWrite: isWrite)
      try await Task.sleep(until: unit.mayAnswerUntil)
      try await enter(isWrite: isWrite)
    }
    defer { leave(afterWrite: isWrite) }
    var unit = units[number] ?? Unit()
    let hasNeighbours = units.contains { $0.key != number && $0.value.latency != nil }
    let subject: [UInt8] = isWrite ? Array(request.prefix(3)) : request
    let isServed = unit.served.contains(subject)
    let isLimited = hasNeighbours && (isWrite ? unit.served.isEmpty : !isServed)
    if !isWrite, isLimited, unit.silences > 0, .now < unit.pausedUntil { throw silence(of: number, to: request) }
    if .now < unit.mayAnswerUntil { throw silence(of: number, to: request) }
    let isProbe = isLimited && !unit.silences.isMultiple(of: Self.probesPerFullAttempt)
    let timeout = isProbe ? min(max(Self.probeTimeout, (unit.latency ?? .zero) * 2), Self.timeout) : Self.timeout
    let answer: [UInt8]?
    var start = ContinuousClock.now
    do {
      let line = try await connected()
      start = .now
      if destination.serial != nil {
        unit.mayAnswerUntil = start + Self.timeout + .seconds(1)
        unit.abandoned = request
        units[number] = unit
      }
      let transaction: @Sendable () async throws -> [UInt8]? = {
        try await race {
          try await line.transact(request, unit: number)
        } against: {
          try await Task.sleep(for: timeout)
          return nil
        }
      }
      // A serial bus stays busy although the wire is cancelled.
      answer = try await destination.serial == nil ? transaction() : Task(operation: transaction).value
    } catch {
      if destination.serial == nil { line.take()?.close() }
      throw error is NetError ? APIError(.unavailable, "\(destination): \(error)") : error
    }
    if let answer, !ModbusError.isSilence(answer) {
      unit.latency = ContinuousClock.now - start
      unit.mayAnswerUntil = start
      unit.served.insert(subject)
      // Otherwise each attempt at an ignored address would get the whole timeout.
      if !isServed { unit.silences = 0 }
    } else {
      if isServed {
        unit.served = []
        unit.silences = 0
      }
      unit.silences += 1
      unit.pausedUntil = .now + Self.pause.delay(failures: unit.silences)
    }
    units[number] = unit
    if let answer { return answer }
    // A late answer must not be taken for that of the next request.
    if destination.serial == nil { line.take()?.close() } else { linger() }
    throw silence(of: number, to: request)
  }

  private func silence(of unit: UInt8, to request: [UInt8]) -> APIError {
    var message = "\(destination): unit \(unit) does not answer"
    if let serial = line as? ModbusSerialLine, serial.needsRead(before: request) {
      message += " the read before the first write; if it answers no reads, set writeMultiple"
    }
    return APIError(.unavailable, message)
  }

  /// Keeps this connection, and what it knows of late answers, although all of its wires have failed.
  private func linger() {
    Task { [self] in
      try? await Task.sleep(for: Self.timeout + .seconds(1))
      withExtendedLifetime(self) {}
    }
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

  private func connected() async throws -> any ModbusLine {
    if let line, await !line.hasEnded { return line }
    line.take()?.close()
    let opened: any ModbusLine =
      switch destination {
      case .tcp(let address): try await ModbusTCPLine(address, timeout: Self.timeout, on: loop)
      case .rtu(let serial): try await ModbusSerialLine(serial, on: loop)
      }
    line = opened
    return opened
  }
}
