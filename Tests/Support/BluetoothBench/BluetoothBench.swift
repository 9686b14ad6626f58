import Bluetooth
import DeviceCrypto

/// A controller that completes each command, and otherwise delivers what the test gives it.
public final class ScriptedController: HCITransport {
  public var answersCommands = true
  /// Whether it has no buffers for LE, and shares those of classic Bluetooth.
  public var sharesBuffers = false
  public var unread: [UInt8] = []
  public private(set) var isOpen = false
  public private(set) var opcodes: [Int] = []
  /// The ACL packets that the host has sent.
  public var dataPackets: [[UInt8]] = []

  public func open() -> Bool {
    isOpen = true
    return true
  }

  public func close() {
    isOpen = false
    unread = []
  }

  public func read() -> [UInt8] {
    defer { unread = [] }
    return unread
  }

  public func write(_ packet: [UInt8]) -> Int {
    guard packet[0] == 1 else {
      precondition(packet.count <= 5 + 27, "a packet is larger than the controller's buffers")
      dataPackets.append(packet)
      return packet.count
    }
    precondition(packet.count == 4 + Int(packet[3]))
    let opcode = Int(packet[1]) | Int(packet[2]) << 8
    opcodes.append(opcode)
    let results: [Int: [UInt8]] = [0x2002: sharesBuffers ? [0, 0, 0] : [27, 0, 4], 0x1005: [27, 0, 0, 2, 0, 0, 0]]
    if answersCommands { deliver(event: 0x0E, [1, packet[1], packet[2], 0] + (results[opcode] ?? [])) }
    return packet.count
  }

  public func deliver(event code: UInt8, _ body: [UInt8]) { unread += [4, code, UInt8(body.count)] + body }
}

/// A host with one open and one protected service, on a clock that the test moves.
public final class BluetoothBench: BondStore {
  public let controller = ScriptedController()
  public private(set) var host: BluetoothHost!
  public var bonds: [Bond] = []
  public private(set) var now: UInt64 = 0
  /// What peers have written to the protected characteristic, whose handle is ``protectedHandle``.
  public private(set) var protectedWrites: [[UInt8]] = []
  public static let protectedHandle: [UInt8] = [0x03, 0x01]
  public static let secret = Array("only for a bonded peer".utf8)
  public let openService = GATTService(
    BluetoothUUID(0x181A), needsBond: false, [GATTCharacteristic(BluetoothUUID(0x2A6E), .all)])

  public init() {
    let address = BluetoothAddress(isRandom: true, bytes: [1, 2, 3, 4, 5, 0xC6])
    host = BluetoothHost(
      transport: controller, cryptography: OpenSSLBluetoothCryptography(), address: address, store: self)
    let protected = GATTCharacteristic(BluetoothUUID(0xFE5A), .all, value: Self.secret)
    protected.onWrite = { [unowned self] value in
      protectedWrites.append(value)
      return true
    }
    host.add(GATTService(BluetoothUUID(0xFE59), needsBond: true, [protected]))
  }

  /// Releases the host, which refers to this.
  public func close() {
    host.shutDown()
    host = nil
  }

  public func save(_ bond: Bond) -> Bool {
    bonds = bonds.filter { $0.address != bond.address } + [bond]
    return true
  }

  /// Calls the host at each of its deadlines, until the time has passed and it has nothing left to do.
  public func run(for milliseconds: UInt64 = 0) {
    let end = now + milliseconds
    for _ in 0..<100_000 {
      let deadline = host.advance(now: now)
      // After a fault, the host reads nothing until it opens the controller again.
      if controller.isOpen, !controller.unread.isEmpty { continue }
      if now == end, deadline > now { return }
      now = min(max(deadline, now), end)
    }
    preconditionFailure("the host never comes to rest")
  }

  /// Connects a central with the handle 1.
  public func connect() {
    run()
    controller.deliver(event: 0x3E, [0x01, 0, 1, 0, 1, 1, 9, 9, 9, 9, 9, 0xC9, 24, 0, 0, 0, 100, 0, 0])
    run()
  }

  /// Sends an L2CAP frame from the central, and returns the frames that the host answers with, without their headers.
  @discardableResult public func send(_ payload: [UInt8], on channel: UInt8) -> [[UInt8]] {
    func length(_ bytes: [UInt8]) -> [UInt8] { [UInt8(bytes.count & 0xFF), UInt8(bytes.count >> 8)] }
    let frame = length(payload) + [channel, 0] + payload
    controller.unread += [2, 1, 0x20] + length(frame) + frame
    var frames: [[UInt8]] = []
    run()
    while !controller.dataPackets.isEmpty {
      let packet = controller.dataPackets.removeFirst()
      if packet[2] & 0x10 == 0 || frames.isEmpty { frames.append([]) }
      frames[frames.count - 1] += packet[5...]
      controller.deliver(event: 0x13, [1, 1, 0, 1, 0])
      run()
    }
    return frames.map { Array($0.dropFirst(4)) }
  }

  /// Gives a host arbitrary input, and checks that a peer without the passkey gets no access.
  ///
  /// The input is a series of steps: a byte for the kind, a byte for the length, and the content. Otherwise a search would
  /// rarely get past the lengths and handles of the outer layers.
  public static func withstand(_ input: [UInt8]) {
    let bench = BluetoothBench()
    defer { bench.close() }
    bench.host.add(bench.openService)
    bench.host.isScanning = true
    _ = bench.host.openPairing(now: 0)
    bench.connect()
    var rest = input[...]
    while let kind = rest.popFirst(), let length = rest.popFirst() {
      let content = Array(rest.prefix(Int(length)))
      rest = rest.dropFirst(content.count)
      switch kind % 8 {
      case 0, 1: for answer in bench.send(content, on: 4) { precondition(!answer.contains(secret.prefix(8))) }
      case 2: bench.send(content, on: 6)
      case 3: bench.send(content, on: kind / 8)
      case 4: bench.controller.deliver(event: content.first ?? 0, Array(content.dropFirst()))
      case 5: bench.controller.unread += [2, 1, kind & 0x30, UInt8(content.count), 0] + content
      case 6: bench.controller.unread += content
      default: bench.run(for: UInt64(length) * 200)
      }
      bench.run()
      precondition(!bench.host.isBonded && bench.bonds.isEmpty && bench.protectedWrites.isEmpty)
    }
  }
}
