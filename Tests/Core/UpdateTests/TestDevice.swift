import Crypto
import DataItems
import DeviceCrypto
import DeviceProtocol
import DeviceRuntime
import DeviceUpdates
import FirmwareFiles
import Flash
import Testing
import Update

/// A board whose reset runs the bootloader, and whose clock is moved by hand.
final class TestDevice: Board {
  final class Health: DevicePart {
    var problems: [[UInt8]] = []
    var failing: [[UInt8]] = []

    func handle(_: DeviceOperation, _: DataItem, reply: @escaping (Outcome) -> Void) -> Bool { false }
    func advance(now: UInt64) -> UInt64? { nil }
  }

  var traits = BoardTraits(name: bytes("test"), profile: bytes("test"))
  let memory: MemoryFlash
  var flash: any Flash { memory }
  let cryptography: any DeviceCryptography = OpenSSLCryptography()
  let peripherals = Peripherals()
  var now: UInt64 = 0
  let heap = HeapUse(free: 0, total: 0)
  let resetCause = ResetCause.power
  let health = Health()
  private(set) var device: Device!
  private(set) var smp: SMPServer!
  private var wasReset = false

  init(running file: FirmwareFile = image(1)) throws {
    memory = try MemoryFlash(running: file)
    traits.layout = tiny
    try start()
    #expect(device.configure([.init(named: "server", "serial"), .init(named: "protocol", "1")]) == .done([:]))
  }

  func start() throws {
    device?.shutDown()
    (now, wasReset) = (0, false)
    _ = try memory.boot()
    device = try Device(board: self)
    let updates = try FirmwareUpdates(device)
    smp = SMPServer(device, updates)
    for part in [updates, smp, health] as [any DevicePart] { device.add(part) }
    device.start()
  }

  /// Calls the device at its deadlines only. Ends at a reset.
  func run(for milliseconds: UInt64) throws {
    let end = now + milliseconds
    for _ in 0..<10_000 {
      let deadline = device.advance(now: now)
      if wasReset { return try start() }
      if now == end { return }
      now = min(end, max(now, deadline))
    }
    Issue.record("the device does not rest")
  }

  func meetServer() throws {
    device.advance(now: now)
    device.linkOpened()
    let answer = Message.helloAck(assignedID: 1, serverTime: 0, isAccepted: true, reason: [])
    device.receive(frame: try Version1.encode(Envelope(id: 1, source: 0, answer)))
    try #require(device.hasReachedServer)
  }

  @discardableResult func perform(_ operation: DeviceOperation, _ arguments: DataItem = [:]) -> Outcome? {
    var outcome: Outcome?
    device.perform(operation, arguments) { outcome = $0 }
    return outcome
  }

  /// - Returns: the last outcome, and how often the device was busy.
  @discardableResult func transfer(_ bytes: [UInt8]) -> (outcome: Outcome?, waits: Int) {
    let size = DataItem.integer(Int64(bytes.count))
    var requests: [(DeviceOperation, DataItem)] = [
      (.beginTransfer, ["purpose": "firmware", "size": size, "sha256": .bytes(Digest.sha256(bytes))])
    ]
    for offset in stride(from: 0, to: bytes.count, by: 1000) {
      let data = Array(bytes[offset...].prefix(1000))
      requests.append((.continueTransfer, ["offset": .integer(Int64(offset)), "data": .bytes(data)]))
    }
    var (outcome, waits) = (Outcome?.none, 0)
    for (operation, arguments) in requests + [(.finishTransfer, [:])] {
      outcome = perform(operation, arguments)
      while case .busy? = outcome, waits < 100 {
        waits += 1
        device.advance(now: now)
        outcome = perform(operation, arguments)
      }
      guard case .done? = outcome else { break }
    }
    return (outcome, waits)
  }

  var firmware: DataItem { if case .done(let all)? = perform(.describe) { all["firmware"] } else { .null } }

  /// Version, state and reason.
  var summary: String {
    [firmware["version"], firmware["state"], firmware["reason"]].compactMap(\.text)
      .map { String(decoding: $0, as: UTF8.self) }.joined(separator: " ")
  }

  func shell(_ line: String) -> String {
    var output: [UInt8] = []
    return "\(device.shell(bytes(line), output: &output)) \(String(decoding: output, as: UTF8.self))"
  }

  func reset() { wasReset = true }
  func feedWatchdog() {}
  func writeConsole(_ text: [UInt8]) {}
  func openLink(to server: ServerAddress) {}
  func closeLink() {}
  func send(_ bytes: [UInt8]) {}
}
