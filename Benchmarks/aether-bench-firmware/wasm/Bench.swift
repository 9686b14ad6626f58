// On Cortex-M4: runs the kernels of the first file of the command line, then the app of the second on a device.
import Board
import Bytes
import DataItems
import DeviceApps
import DeviceProtocol
import DeviceRuntime
import Flash
import MicroWasm

final class Counter: Peripherals {
  override var pinCount: Int { 1 }
  override func configure(pin: Int, as mode: PinMode) -> Bool { true }
  override func write(pin: Int, _ isHigh: Bool) -> Bool { true }
  override func readSensor(channel: Int) -> Int32? { Int32(truncatingIfNeeded: instructions()) }
}

/// There is no link, so nothing is encrypted.
final class NoCryptography: DeviceCryptography {
  func seal(_ message: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8] { [] }
  func open(_ sealed: [UInt8], key: [UInt8], nonce: [UInt8], context: [UInt8]) -> [UInt8]? { nil }
  func verifies(_ signature: [UInt8], of message: [UInt8], publicKey: [UInt8]) -> Bool { false }
  func random(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }
}

final class BenchBoard: DeviceRuntime.Board {
  let traits = BoardTraits(name: .text("bench"), profile: [])
  let flash: any Flash = MemoryFlash(.standard)
  let cryptography: any DeviceCryptography = NoCryptography()
  let peripherals: Peripherals = Counter()
  var now: UInt64 { UInt64(milliseconds()) }
  let heap = HeapUse(free: 0, total: 0)
  let resetCause = ResetCause.power

  func reset() {}
  func feedWatchdog() {}
  func writeConsole(_ text: [UInt8]) { console_write(text, text.count) }
  func openLink(to server: ServerAddress) {}
  func closeLink() {}
  func send(_ bytes: [UInt8]) {}
}

@main enum Bench {
  static func main() {
    let board = BenchBoard()
    runKernels(board)
    runApp(board)
    host_exit(0)
  }

  private static func file(_ index: UInt32) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: 1 << 16)
    let count = host_read(host_open_argument(index, 0), &bytes, 1 << 16)
    return Array(bytes.prefix(Int(count)))
  }

  private static func runKernels(_ board: BenchBoard) {
    var limits = Limits()
    limits.stackBytes = 16 << 10
    let module = file(1)
    guard let store = try? Store(limits: limits) else { host_exit(1) }
    let before = instructions()
    guard let instance = module.withUnsafeBytes({ try? store.instantiate($0) { _ in nil } }),
      case .function(let run) = instance.export("run")
    else { host_exit(1) }
    let translated = store.bytesUsed - limits.stackBytes - instance.memory.bytes.count
    board.writeConsole(.text("load % %\n", .digits(instructions() - before), .digits(translated)))
    for kernel in 0..<8 {
      let start = instructions()
      store.call(run, [UInt64(kernel), 1])
      while store.run(fuel: 200_000) == .outOfFuel {}
      let count = instructions() - start
      board.writeConsole(.text("kernel % %\n", .digits(UInt32(truncatingIfNeeded: store.result(0))), .digits(count)))
    }
  }

  private static func runApp(_ board: BenchBoard) {
    guard let device = try? Device(board: board) else { host_exit(1) }
    var limits = AppLimits()
    limits.sliceFuel = .max
    device.add(AppsPart(device, limits: limits))
    device.start()
    let module = file(2)
    // Every capability but adc.
    let transfer: DataItem = [
      "purpose": "app", "name": "calls", "size": .integer(Int64(module.count)), "sha256": .bytes(SHA256.digest(module)),
      "capabilities": .integer(~(1 << 24)),
    ]
    device.perform(.beginTransfer, transfer) { _ in }
    for offset in stride(from: 0, to: module.count, by: 256) {
      let piece = Array(module[offset...].prefix(256))
      device.perform(.continueTransfer, ["offset": .integer(Int64(offset)), "data": .bytes(piece)]) { _ in }
    }
    device.perform(.finishTransfer, [:]) { _ in }
    device.advance(now: board.now)
  }
}
