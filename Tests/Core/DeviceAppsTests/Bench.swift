import AppABI
import Bytes
import Checkout
import DataItems
import DeviceCrypto
import DeviceProtocol
import DeviceRuntime
import Flash
import Foundation
import PythonPeer
import Testing

@testable import DeviceApps
@testable import MicroWasm

let packageFolder = checkout.path

func seeded(_ name: String) -> SeededNumbers { SeededNumbers.forTest(name) }

extension DataItem {
  var string: String { String(decoding: text ?? bytes ?? [], as: UTF8.self) }
  static func string(_ text: String) -> DataItem { .text(Array(text.utf8)) }
}

extension Outcome {
  var value: DataItem? { if case .done(let value) = self { value } else { nil } }
  var reason: String { if case .failed(_, let reason) = self { String(decoding: reason, as: UTF8.self) } else { "" } }
}

/// Modules from their text, assembled by Wasmtime.
func assemble(_ texts: String...) throws -> [[UInt8]] {
  let program = "import sys, wasmtime\nfor text in sys.argv[1:]: print(wasmtime.wat2wasm(text).hex())"
  return try PythonPeer.run(program, texts).split(separator: "\n").map { try Hex.decode(String($0)) }
}

func example(_ name: String) throws -> [UInt8] {
  let data = FileManager.default.contents(atPath: "\(packageFolder)/.build/apps/\(name).wasm")
  return Array(try #require(data, "scripts/build-apps makes the apps"))
}

final class Pins: Peripherals {
  var modes: [Int: PinMode] = [:]
  var levels: [Int: Bool] = [:]
  var pulses: [Int: [Int]] = [:]

  override var pinCount: Int { 8 }
  override func configure(pin: Int, as mode: PinMode) -> Bool {
    modes[pin] = mode
    return true
  }
  override func write(pin: Int, _ isHigh: Bool) -> Bool {
    levels[pin] = isHigh
    return true
  }
  override func read(pin: Int) -> Bool? { levels[pin] ?? false }
  override func readAnalog(channel: Int) -> Int? { channel == 0 ? 4095 : nil }
  override func readSensor(channel: Int) -> Int32? { channel == 13 ? 21_500 : nil }
  override func setPulses(channel: Int, hertz: Int, duty: Int) -> Bool {
    pulses[channel] = [hertz, duty]
    return true
  }
}

final class TestBoard: Board {
  var traits = BoardTraits(name: Array("test".utf8), profile: [])
  let flash: any Flash
  let cryptography: any DeviceCryptography = OpenSSLCryptography()
  let peripherals: Peripherals
  var now: UInt64 = 0
  var heap = HeapUse(free: 0, total: 0)
  var resetCause = ResetCause.power
  var console = ""

  init(_ flash: MemoryFlash, peripherals: Peripherals = Pins()) {
    self.flash = flash
    self.peripherals = peripherals
    traits.layout = .small
  }

  func reset() {}
  func feedWatchdog() {}
  func writeConsole(_ text: [UInt8]) { console += String(decoding: text, as: UTF8.self) }
  func openLink(to server: ServerAddress) {}
  func closeLink() {}
  func send(_ bytes: [UInt8]) {}
}

/// A device with apps, on a clock that the test moves.
final class Bench {
  let flash: MemoryFlash
  let board: TestBoard
  let device: Device
  let part: AppsPart
  let sockets = FakeSockets()

  init(
    _ flash: MemoryFlash = MemoryFlash(.small), limits: AppLimits = AppLimits(), cause: ResetCause = .power,
    modules: MemoryFlash? = nil, peripherals: Peripherals = Pins(),
    addParts: (Device, AppsPart) -> Void = { _, _ in }
  ) throws {
    self.flash = flash
    board = TestBoard(flash, peripherals: peripherals)
    board.resetCause = cause
    device = try Device(board: board)
    let moduleFiles = try modules.map { try FlashFiles($0, FlashRegion(offset: 0, size: $0.size)) }
    part = AppsPart(device, limits: limits, sockets: sockets, modules: moduleFiles)
    device.add(part)
    addParts(device, part)
    device.start()
  }

  deinit { device.shutDown() }

  /// Each turn takes at least a millisecond.
  func run(for milliseconds: UInt64, until isDone: () -> Bool = { false }) {
    let end = board.now + milliseconds
    while board.now < end {
      let next = device.advance(now: board.now)
      if isDone() { return }
      board.now = min(max(next, board.now + 1), end)
    }
  }

  @discardableResult func perform(_ operation: DeviceOperation, _ arguments: DataItem) -> Outcome {
    var outcome: Outcome?
    device.perform(operation, arguments) { outcome = $0 }
    if outcome == nil { run(for: 10_000) { outcome != nil } }
    return outcome ?? .refused(.unknown, "no reply")
  }

  func begin(_ name: String, _ module: [UInt8], _ options: DataItem = [:]) -> Outcome {
    let usual: DataItem = [
      "purpose": "app", "name": .string(name), "size": .integer(Int64(module.count)),
      "sha256": .bytes(SHA256.digest(module)), "capabilities": .integer(-1),
    ]
    return perform(.beginTransfer, .map((options.members ?? []) + (usual.members ?? [])))
  }

  @discardableResult func install(_ name: String, _ module: [UInt8], _ options: DataItem = [:]) -> Outcome {
    let begun = begin(name, module, options)
    guard let first = begun.value?["offset"].integer else { return begun }
    for offset in stride(from: Int(first), to: module.count, by: 512) {
      let piece = Array(module[offset...].prefix(512))
      let outcome = perform(.continueTransfer, ["offset": .integer(Int64(offset)), "data": .bytes(piece)])
      if outcome.value == nil { return outcome }
    }
    return perform(.finishTransfer, [:])
  }

  func status(_ name: String) -> DataItem {
    perform(.describe, [:]).value?["apps"].list?.first { $0["name"].string == name } ?? .null
  }

  func command(_ name: String, _ text: String) -> String {
    let outcome = perform(.commandApp, ["name": .string(name), "command": .bytes(Array(text.utf8))])
    return outcome.value?["answer"].string ?? outcome.reason
  }

  func shell(_ line: String) -> String {
    var output: [UInt8] = []
    let status = device.shell(Array(line.utf8), output: &output)
    return "\(status) " + String(decoding: output, as: UTF8.self)
  }
}

/// An app with one page of memory whose imports the test calls, bound as for any module.
final class Puppet {
  enum Argument: ExpressibleByIntegerLiteral, ExpressibleByStringLiteral {
    case number(Int32)
    /// Passed by address.
    case bytes([UInt8])

    init(integerLiteral value: Int32) { self = .number(value) }
    init(stringLiteral text: String) { self = .bytes(Array(text.utf8) + [0]) }
  }

  /// Where the tests let functions write.
  static var output: Argument { 0x8000 }
  private static let rows = Dictionary(grouping: AppABI.NativeTable.functions + AppABI.NativeTable.wasi, by: \.name)

  let bench: Bench
  let guest: Guest
  private var bound: [String: HostFunction] = [:]

  init(_ name: String = "puppet", on bench: Bench? = nil, _ options: DataItem = [:]) throws {
    self.bench = try bench ?? Bench()
    self.bench.install(name, [0, 0x61, 0x73, 0x6D, 1, 0, 0, 0, 5, 3, 1, 0, 1], options)
    guest = try #require(self.bench.part.app(Array(name.utf8))?.guest)
  }

  @discardableResult func callAsFunction(_ name: String, _ arguments: Argument...) -> Int32 {
    call(Self.rows[name]![0], arguments)
  }

  func call(_ name: String, _ arguments: [Argument]) -> Int32 { call(Self.rows[name]![0], arguments) }

  func call(_ row: NativeFunction, _ arguments: [Argument]) -> Int32 {
    var slots = [UInt64](repeating: 0, count: 16)
    var next = 0x4000
    for (index, argument) in arguments.enumerated() {
      switch argument {
      // The upper half of a slot is undefined.
      case .number(let number): slots[index] = UInt64(UInt32(bitPattern: number)) | 0xABCD << 32
      case .bytes(let bytes):
        UnsafeMutableRawBufferPointer(rebasing: guest.memory[next...]).copyBytes(from: bytes)
        slots[index] = UInt64(next)
        next += (bytes.count + 7) & ~7
      }
    }
    let key = "\(row.module) \(row.name) \(row.types) \(guest.app.record.capabilities)"
    let function = bound[key] ?? bind(row)
    bound[key] = function
    _ = function.body(function.context, &slots, function.tag)
    return Int32(truncatingIfNeeded: slots[0])
  }

  private func bind(_ row: NativeFunction) -> HostFunction {
    let types = [row.result == .int64 ? .i64 : .i32] + row.types.map { $0 == .i64 ? ValueType.i64 : .i32 }
    return types.withUnsafeBufferPointer { types in
      let type = FunctionType(parameters: .init(rebasing: types[1...]), results: .init(rebasing: types[..<1]))
      return Array(row.module.utf8).withUnsafeBytes { module in
        Array(row.name.utf8).withUnsafeBytes { guest.bind(Import(module: module, name: $0, type: type), type) }
      }
    }
  }

  func bytes(_ count: Int32) -> [UInt8] { Array(guest.memory[0x8000..<0x8000 + Int(count)]) }
  var text: String { String(decoding: guest.memory[0x8000...].prefix { $0 != 0 }, as: UTF8.self) }
}
