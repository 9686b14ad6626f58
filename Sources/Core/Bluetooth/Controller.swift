/// The connection to a Bluetooth controller: a UART, or a socket of Linux. No call may block.
///
/// Each packet starts with its type, as on a UART (Bluetooth Core, volume 4, part A).
public protocol HCITransport: AnyObject {
  /// Opens the connection, and returns whether that has succeeded.
  func open() -> Bool
  func close()
  /// Returns some of the bytes that have arrived.
  func read() -> [UInt8]
  /// Sends a packet or the rest of one, and returns how many of the bytes it has taken.
  func write(_ bytes: [UInt8]) -> Int
}

/// An HCI command (Bluetooth Core, volume 4, part E, 7).
struct Command {
  enum Opcode: Int {
    case disconnect = 0x0406
    case setEventMask = 0x0C01
    case reset = 0x0C03
    case readLocalVersion = 0x1001
    case readSharedBufferSize = 0x1005
    case readRSSI = 0x1405
    case readBufferSize = 0x2002
    case setRandomAddress = 0x2005
    case setAdvertisingParameters = 0x2006
    case setAdvertisingData = 0x2008
    case setScanResponse = 0x2009
    case enableAdvertising = 0x200A
    case setScanParameters = 0x200B
    case enableScanning = 0x200C
    case provideKey = 0x201A
    case refuseKey = 0x201B
  }

  var opcode: Opcode
  var parameters: [UInt8]
  /// Whether a working controller can refuse it, for example because a connection has just ended.
  var mayFail: Bool

  init(_ opcode: Opcode, _ parameters: [UInt8] = [], mayFail: Bool = false) {
    self.opcode = opcode
    self.parameters = parameters
    self.mayFail = mayFail
  }
}

/// The packets between the host and a controller, from one reset to the next. It sends one command at a time, and only as
/// much data as the controller has buffers for.
final class Controller {
  enum Input {
    case completed(Command, status: UInt8, result: [UInt8])
    case event(code: UInt8, [UInt8])
    case data(handle: Int, isFirst: Bool, [UInt8])
    /// The bytes are not HCI packets, so the start of the next packet is unknown.
    case garbage
  }

  private enum PacketType: UInt8 { case command = 1, data = 2, event = 4 }

  private static var commandTimeout: UInt64 { 2000 }
  private static var dataBytesMax: Int { 1024 }
  private static var commandComplete: UInt8 { 0x0E }
  private static var commandStatus: UInt8 { 0x0F }
  private static var completedPackets: UInt8 { 0x13 }

  private let transport: any HCITransport
  private var received: [UInt8] = []
  /// The packets that the transport has not taken yet.
  private var unsent: [[UInt8]] = []
  /// Until the first command has completed, other bytes are skipped. They can be a boot message, or from before the reset.
  private var isSynchronized = false

  private var commands: [Command] = []
  private var pending: Command?
  private var pendingDeadline: UInt64?
  private var acceptsCommands = true

  private var bufferSize = 0
  private var bufferCount = 0
  private var buffersInUse = 0
  /// The handle of the connection that the frames are for.
  private var handle = 0
  private var frames: [[UInt8]] = []
  /// The number of bytes of the first frame that have been sent.
  private var frameOffset = 0
  /// The size of the frames that wait for a buffer of the controller.
  private(set) var queuedBytes = 0

  init(_ transport: any HCITransport) { self.transport = transport }

  var isIdle: Bool { pending == nil && commands.isEmpty }
  var hasUnsentBytes: Bool { !unsent.isEmpty }
  var commandCount: Int { commands.count }

  // MARK: Sending

  func send(_ command: Command) {
    commands.append(command)
    flush()
  }

  func setBuffers(size: Int, count: Int) {
    bufferSize = min(size, Self.dataBytesMax)
    bufferCount = count
  }

  /// Queues an L2CAP frame.
  func send(frame: [UInt8], to handle: Int) {
    self.handle = handle
    frames.append(frame)
    queuedBytes += frame.count
    flush()
  }

  /// Drops the frames of a connection that has ended. The controller frees its buffers without an event.
  func dropFrames() {
    frames = []
    frameOffset = 0
    queuedBytes = 0
    buffersInUse = 0
  }

  func flush() {
    if pending == nil, acceptsCommands, !commands.isEmpty {
      let command = commands.removeFirst()
      pending = command
      let length = UInt8(command.parameters.count)
      unsent.append(joined([PacketType.command.rawValue], wire(command.opcode.rawValue), [length], command.parameters))
    }
    while buffersInUse < bufferCount, !frames.isEmpty { unsent.append(nextFragment()) }
    while let packet = unsent.first {
      let taken = transport.write(packet)
      guard taken == packet.count else {
        unsent[0].removeFirst(taken)
        return
      }
      unsent.removeFirst()
    }
  }

  private func nextFragment() -> [UInt8] {
    let fragment = frames[0].part(from: frameOffset, count: bufferSize)
    let continuationFlag = frameOffset == 0 ? 0 : 0x1000
    frameOffset += fragment.count
    if frameOffset == frames[0].count {
      frames.removeFirst()
      frameOffset = 0
    }
    queuedBytes -= fragment.count
    buffersInUse += 1
    return joined([PacketType.data.rawValue], wire(handle | continuationFlag), wire(fragment.count), fragment)
  }

  /// Returns the time by which the controller must have completed or accepted a command, if one is waiting.
  ///
  /// The time starts with the first call, because the device may have been busy since the command was queued.
  func deadline(now: UInt64) -> UInt64? {
    if !isIdle, pendingDeadline == nil { pendingDeadline = now + Self.commandTimeout }
    return pendingDeadline
  }

  // MARK: Receiving

  /// Reads from the transport, and returns whether there were any bytes.
  func read() -> Bool {
    let bytes = transport.read()
    received += bytes
    return !bytes.isEmpty
  }

  /// Removes and returns the next packet that the host must handle.
  func nextInput() -> Input? {
    while let first = received.first {
      let type = PacketType(rawValue: first)
      guard type == .event || type == .data && isSynchronized else {
        if isSynchronized { return .garbage }
        received.removeFirst()
        continue
      }
      let headerSize = type == .event ? 3 : 5
      guard received.count >= headerSize else { return nil }
      let length = type == .event ? Int(received[2]) : received.number(at: 3)
      guard length <= Self.dataBytesMax else { return .garbage }
      guard received.count >= headerSize + length else { return nil }
      let header = received.number(at: 1)
      let body = received.part(from: headerSize, count: length)
      received.removeFirst(headerSize + length)
      if type == .data { return .data(handle: header & 0xFFF, isFirst: header & 0x3000 != 0x1000, body) }
      if let input = input(forEvent: UInt8(truncatingIfNeeded: header), body) { return input }
    }
    return nil
  }

  private func input(forEvent code: UInt8, _ body: [UInt8]) -> Input? {
    switch code {
    case Self.commandComplete where body.count >= 3:
      let status = body.count > 3 ? body[3] : 0
      return complete(opcode: body.number(at: 1), credits: body[0], status: status, result: Array(body.dropFirst(4)))
    case Self.commandStatus where body.count >= 4:
      return complete(opcode: body.number(at: 2), credits: body[1], status: body[0], result: [])
    case Self.completedPackets:
      for offset in stride(from: 1, to: body.count - 3, by: 4) where body.number(at: offset) & 0xFFF == handle {
        buffersInUse = max(0, buffersInUse - body.number(at: offset + 2))
      }
      return nil
    default: return isSynchronized ? .event(code: code, body) : nil
    }
  }

  private func complete(opcode: Int, credits: UInt8, status: UInt8, result: [UInt8]) -> Input? {
    acceptsCommands = credits > 0
    guard let command = pending, command.opcode.rawValue == opcode else { return nil }
    pending = nil
    pendingDeadline = nil
    isSynchronized = true
    return .completed(command, status: status, result: result)
  }
}
