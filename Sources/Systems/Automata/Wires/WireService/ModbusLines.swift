import Async
import Model
import Net
import Synchronization
import WireFormats

/// What carries one request at a time to the units of a Modbus device or bus.
protocol ModbusLine: Sendable {
  var hasEnded: Bool { get async }
  /// Waits until the answer comes, or the task is cancelled.
  func transact(_ request: [UInt8], unit: UInt8) async throws -> [UInt8]
  func close()
}

final class ModbusTCPLine: ModbusLine {
  private let address: SocketAddress
  private let stream: ByteStream
  private let transactions = Atomic<UInt16>(0)

  init(_ address: SocketAddress, timeout: Duration, on loop: EventLoop) async throws {
    var options = ConnectOptions()
    options.timeout = timeout
    self.address = address
    stream = try await ByteStream(to: .address(address), on: loop, options: options)
  }

  var hasEnded: Bool { get async { await stream.hasEnded } }
  func close() { stream.abort() }

  func transact(_ request: [UInt8], unit: UInt8) async throws -> [UInt8] {
    let transaction = transactions.wrappingAdd(1, ordering: .relaxed).newValue
    try await stream.write(ModbusFrame.wrap(request, transaction: transaction, unit: unit))
    var bytes: [UInt8] = []
    while let more = try await stream.read() {
      bytes += more
      if let answer = try ModbusFrame.unwrap(bytes, transaction: transaction) { return answer }
    }
    throw APIError(.unavailable, "\(address) has closed the connection")
  }
}

final class ModbusSerialLine: ModbusLine {
  private struct Input {
    /// Since the last request.
    var bytes: [UInt8] = []
    var lastByteAt = ContinuousClock.now
    var hasEnded = false
    /// Whether the adapter receives what it sends; `nil` until a read has shown it.
    var echoes: Bool?
  }

  /// Several of the longest frames.
  private static let bytesMax = 1024

  private let port: SerialPort
  private let input: Monitor<Input>
  /// The silence that ends a frame: 3.5 characters of 11 bits.
  private let gap: Duration

  init(_ serial: ModbusPoint.Serial, on loop: EventLoop) async throws {
    var configuration = SerialConfiguration(baud: serial.baud)
    configuration.parity = serial.parity == .even ? .even : serial.parity == .odd ? .odd : .none
    configuration.stopBits = serial.stopBits
    gap = max(.milliseconds(2), .seconds(38.5 / Double(serial.baud)))
    let input = Monitor(Input())
    self.input = input
    port = try await SerialPort.open(path: serial.path, configuration, on: loop) { event, _ in
      guard case .received(let bytes) = event else { return input.update { $0.hasEnded = true } }
      input.update { input in
        input.bytes = Array((input.bytes + bytes).suffix(Self.bytesMax))
        input.lastByteAt = .now
      }
    }
  }

  var hasEnded: Bool { input.value.hasEnded }
  func close() { port.loop.execute { [port] in port.close() } }

  /// The answer to a single write equals its echo.
  private static func isSingleWrite(_ request: [UInt8]) -> Bool { request[0] == 5 || request[0] == 6 }

  func needsRead(before request: [UInt8]) -> Bool { Self.isSingleWrite(request) && input.value.echoes == nil }

  func transact(_ request: [UInt8], unit: UInt8) async throws -> [UInt8] {
    let isSingleWrite = Self.isSingleWrite(request)
    if needsRead(before: request) {
      _ = try await transact([request[0] == 5 ? 1 : 3, request[1], request[2], 0, 1], unit: unit)
    }
    let frame = ModbusSerialFrame.wrap(request, unit: unit)
    while case let quietAt = input.value.lastByteAt + gap, .now < quietAt { try await Task.sleep(until: quietAt) }
    await port.loop.run { [self] in
      input.update { $0.bytes = [] }
      port.write(frame)
    }
    let answer = try await input.when { input in
      guard !input.hasEnded else { throw APIError(.unavailable, "\(port.path) was disconnected") }
      let skipped = isSingleWrite && input.echoes == true ? frame.count : 0
      return ModbusSerialFrame.answer(to: request, unit: unit, in: Array(input.bytes.dropFirst(skipped)))
    }
    if request[0] <= 4 { input.update { $0.echoes = $0.bytes.starts(with: frame) } }
    return answer
  }
}
