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
      case .rtuOverTCP(let host, let port): .rtuOverTCP(try await attempt.address(of: host, port: port))
      case .rtu(let serial): .rtu(serial)
      }
    connection = try attempt.surroundings.modbus.connection(
      to: destination, owner: attempt.wire.key.owner, on: attempt.surroundings.loop)
    await connection.requireConnectDelay(point.connectDelay)
  }

  func receive(into wire: Wire) async throws {
    try await wire.poll {
      let value = try point.value(in: try await connection.ask(point.readRequest, unit: point.unit))
      try point.checkIsReading(value)
      return value
    }
  }

  func rounded(_ value: JSON) -> JSON? { point.rounded(value) }

  func send(_ value: JSON) async throws {
    let request = try point.writeRequest(value)
    try ModbusPoint.confirm(try await connection.ask(request, unit: point.unit, isWrite: true), ofWrite: request)
  }
}

/// The resolved TCP address or the serial port at which a device is reached.
private enum ModbusDestination: Sendable, CustomStringConvertible {
  case tcp(SocketAddress)
  case rtuOverTCP(SocketAddress)
  case rtu(ModbusPoint.Serial)

  var serial: ModbusPoint.Serial? { if case .rtu(let serial) = self { serial } else { nil } }
  /// Whether frames have no transaction number, so that a late answer could pass for that of the next request.
  var isRTU: Bool { if case .tcp = self { false } else { true } }

  var description: String {
    switch self {
    case .tcp(let address), .rtuOverTCP(let address): address.description
    case .rtu(let serial): serial.path
    }
  }
}

/// The pool of Modbus connections. The wires of an owner share one connection to a device, since many devices accept
/// only a few. All wires share a serial port, since its bus has one master.
final class ModbusConnections: Sendable {
  private enum Key: Hashable {
    case tcp(owner: ExactString, SocketAddress)
    case rtuOverTCP(owner: ExactString, SocketAddress)
    case rtu(device: String)
  }

  private struct Entry {
    weak var connection: ModbusConnection?
  }

  private let entries = Mutex<[Key: Entry]>([:])

  /// Returns the shared connection to a destination, and creates it if there is none. Throws if another wire uses the
  /// serial port with other settings.
  fileprivate func connection(to destination: ModbusDestination, owner: String, on loop: EventLoop) throws
    -> ModbusConnection
  {
    let key: Key =
      switch destination {
      case .tcp(let address): .tcp(owner: ExactString(owner), address)
      case .rtuOverTCP(let address): .rtuOverTCP(owner: ExactString(owner), address)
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
private actor ModbusConnection {
  /// A request that waits for the line.
  private struct Waiter {
    let turn = Latch()
    let isWrite: Bool
  }

  let destination: ModbusDestination
  private let loop: EventLoop
  private var line: (any ModbusLine)?
  private var units: [UInt8: ModbusUnit] = [:]
  /// The longest time that one of its wires wants between opening the line and the first request.
  private var connectDelay = Duration.zero
  private var openedAt = ContinuousClock.now
  private var isBusy = false
  private var waiting: [Waiter] = []

  init(_ destination: ModbusDestination, _ loop: EventLoop) {
    self.destination = destination
    self.loop = loop
  }

  deinit { line?.close() }

  func requireConnectDelay(_ delay: Duration) { connectDelay = max(connectDelay, delay) }

  /// Waits for the line, sends a request to a unit and returns the answer. It throws without sending while
  /// ``ModbusUnit`` holds back requests to a unit that has not answered.
  func ask(_ request: [UInt8], unit number: UInt8, isWrite: Bool = false) async throws -> [UInt8] {
    try await acquireLine(isWrite: isWrite)
    // A unit may ignore one address and serve the others. Requests for those wait instead of being refused, or their
    // retries would keep step with those for the ignored address.
    if let unit = units[number], .now < unit.mayAnswerUntil, unit.abandonedRequest != request {
      releaseLine(afterWrite: isWrite)
      try await Task.sleep(until: unit.mayAnswerUntil)
      try await acquireLine(isWrite: isWrite)
    }
    defer { releaseLine(afterWrite: isWrite) }
    var unit = units[number] ?? ModbusUnit(at: .now)
    let hasNeighbours = units.contains { $0.key != number && $0.value.latency != nil }
    let asked = ModbusUnit.Request(request, isWrite: isWrite)
    guard let timeout = unit.timeout(for: asked, hasNeighbours: hasNeighbours, at: .now) else {
      throw noAnswerError(from: number, to: request)
    }
    let answer: [UInt8]?
    var start = ContinuousClock.now
    do {
      let line = try await openLine()
      if .now < openedAt + connectDelay { try await Task.sleep(until: openedAt + connectDelay) }
      start = .now
      if destination.isRTU {
        unit.mayAnswerUntil = start + ModbusUnit.fullTimeout + .seconds(1)
        unit.abandonedRequest = request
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
      answer = try await destination.isRTU ? Task(operation: transaction).value : transaction()
    } catch {
      if destination.serial == nil { line.take()?.close() }
      throw error is NetError ? APIError(.unavailable, "\(destination): \(error)") : error
    }
    if let answer, !ModbusError.isSilence(answer) {
      unit.noteAnswer(to: asked, sentAt: start, at: .now)
    } else {
      unit.noteSilence(after: asked, at: .now)
    }
    units[number] = unit
    if let answer { return answer }
    let error = noAnswerError(from: number, to: request)
    // A late answer must not be taken for that of the next request. An RTU gateway passes it on even to a new connection.
    if destination.serial == nil { line.take()?.close() }
    if destination.isRTU { linger() }
    throw error
  }

  /// Returns the error for a unit that has not answered a request.
  private func noAnswerError(from unit: UInt8, to request: [UInt8]) -> APIError {
    var message = "\(destination): unit \(unit) does not answer"
    if let serial = line as? ModbusSerialLine, serial.needsRead(before: request) {
      message += " the read before the first write; if it answers no reads, set writeMultiple"
    } else if connectDelay == .zero, units.values.allSatisfy({ $0.latency == nil }) {
      message += "; check the unit, or set connectDelay if the device ignores requests just after connecting"
    }
    return APIError(.unavailable, message)
  }

  /// Keeps this connection alive while a late answer may still arrive, even if all of its wires have failed, so that it
  /// still knows to expect one.
  private func linger() {
    Task { [self] in
      try? await Task.sleep(for: ModbusUnit.fullTimeout + .seconds(1))
      withExtendedLifetime(self) {}
    }
  }

  /// Waits until the caller has exclusive use of the line.
  private func acquireLine(isWrite: Bool) async throws {
    guard exchange(&isBusy, with: true) else { return }
    let own = Waiter(isWrite: isWrite)
    waiting.append(own)
    do { try await own.turn.wait() } catch {
      if own.turn.isOpen { releaseLine(afterWrite: false) } else { waiting.removeAll { $0.turn === own.turn } }
      throw error
    }
  }

  /// Passes the line to the next waiting request. Writes and polls take turns, so that neither waits for all of the
  /// others.
  private func releaseLine(afterWrite: Bool) {
    isBusy = !waiting.isEmpty
    guard isBusy else { return }
    let next = waiting.firstIndex { $0.isWrite != afterWrite } ?? 0
    waiting.remove(at: next).turn.open()
  }

  /// Returns the open line, or opens a new one if there is none or it has ended.
  private func openLine() async throws -> any ModbusLine {
    if let line, await !line.hasEnded { return line }
    line.take()?.close()
    let opened: any ModbusLine =
      switch destination {
      case .tcp(let address): try await ModbusTCPLine(address, timeout: ModbusUnit.fullTimeout, on: loop)
      case .rtuOverTCP(let address): try await ModbusSerialLine(address, timeout: ModbusUnit.fullTimeout, on: loop)
      case .rtu(let serial): try await ModbusSerialLine(serial, on: loop)
      }
    line = opened
    openedAt = .now
    return opened
  }
}
