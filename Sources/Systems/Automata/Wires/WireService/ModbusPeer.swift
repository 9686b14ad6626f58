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
    try ModbusPoint.confirm(try await connection.ask(request, unit: point.unit), ofWrite: request)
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
private actor ModbusConnection {
  private static let timeout = Duration.seconds(3)

  private let address: SocketAddress
  private let loop: EventLoop
  private var stream: ByteStream?
  private var transaction: UInt16 = 0
  /// Opens when the latest request is over.
  private var latest: Latch?

  init(_ address: SocketAddress, _ loop: EventLoop) {
    self.address = address
    self.loop = loop
  }

  deinit { stream?.abort() }

  func ask(_ request: [UInt8], unit: UInt8) async throws -> [UInt8] {
    let own = Latch()
    let earlier = exchange(&latest, with: own)
    do { try await earlier?.wait() } catch {
      Task {
        try? await earlier?.wait()
        own.open()
      }
      throw error
    }
    defer { own.open() }
    do {
      return try await within(Self.timeout, "\(address)") { try await self.transact(request, unit: unit) }
    } catch {
      // A late answer must not be taken for that of the next request.
      stream.take()?.abort()
      throw error is NetError ? APIError(.unavailable, "\(address): \(error)") : error
    }
  }

  private func transact(_ request: [UInt8], unit: UInt8) async throws -> [UInt8] {
    let stream = try await connected()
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
