import AppABI
import Bytes
import Crypto
import DataItems
import DeviceCrypto
import DeviceLoRa
import DeviceRuntime
import Flash
import Foundation
import PythonPeer
import Testing

@testable import DeviceApps

/// The chips and the air of sx1276.py, on the clock of the devices.
final class Air {
  struct Packet: Decodable {
    var payload: String
    var start: Double
    var end: Double
    var power: Int
    var frequency: Int
    var bandwidth: Int
  }

  var now: UInt64 = 0
  private let peer: PythonPeer

  init(chips: Int) throws {
    let program = "import runpy, sys\nsys.argv.pop(0)\nrunpy.run_path(sys.argv[0], run_name='__main__')"
    peer = try PythonPeer(program, ["\(packageFolder)/Tests/Systems/Devices/Scenarios/sx1276.py", "\(chips)"])
  }

  /// Calls a method of the model's server, whose arguments are given as JSON, and returns its result as JSON.
  @discardableResult func call(_ method: String, _ arguments: String...) -> String {
    do {
      try peer.write("[\(([String(now), "\"\(method)\""] + arguments).joined(separator: ","))]\n")
      return try peer.readLine()
    } catch {
      fatalError("the model of the SX1276 has failed: \(error)")
    }
  }

  /// Sends a packet from a radio without a device.
  func inject(_ bytes: [UInt8], hasChecksum: Bool = true, after seconds: Double = 0) {
    call("inject", "869525000", "\"\(Hex.encode(bytes))\"", "\(hasChecksum)", "\(seconds)")
  }

  /// What the devices have sent.
  func packets() throws -> [Packet] { try JSONDecoder().decode([Packet].self, from: Data(call("transmissions").utf8)) }
}

/// The pins of a board with one chip of an ``Air``, whose chip select is pin 1 and whose reset is pin 2.
final class RadioPins: Peripherals {
  private let air: Air
  private let chip: String
  private var outputs: Set<Int> = []
  private var highPins: Set<Int> = []

  init(_ air: Air, chip: Int) {
    self.air = air
    self.chip = "\(chip)"
    super.init()
  }

  override var pinCount: Int { 8 }

  override func configure(pin: Int, as mode: PinMode) -> Bool {
    if mode == .output { outputs.insert(pin) } else { outputs.remove(pin) }
    if pin == 2 { air.call("set_reset", chip, "\(isLow(2))") }
    return true
  }

  override func write(pin: Int, _ isHigh: Bool) -> Bool {
    if isHigh { highPins.insert(pin) } else { highPins.remove(pin) }
    return outputs.contains(pin)
  }

  override func transferSPI(_ bytes: inout [UInt8]) -> Bool {
    guard !bytes.isEmpty else { return true }
    #expect(isLow(1))
    let answer = air.call("transfer", chip, "\"\(Hex.encode(bytes))\"")
    bytes = (try? Hex.decode(String(answer.dropFirst().dropLast()))) ?? []
    return true
  }

  private func isLow(_ pin: Int) -> Bool { outputs.contains(pin) && !highPins.contains(pin) }
}

/// Devices with a radio and an app each, on one clock.
final class RadioRoom {
  let air: Air
  private(set) var apps: [Puppet] = []
  /// The time on the air's clock at which each device was reset.
  private var resetTimes: [UInt64] = []

  /// - Parameter setting: The devices' setting `radio`, or `nil` for none.
  init(devices: Int = 1, setting: String? = "sx1276,eu868,1,2") throws {
    air = try Air(chips: devices)
    for index in 0..<devices {
      apps.append(try start(index, flash: MemoryFlash(.small), setting: setting))
      resetTimes.append(0)
    }
    run(for: 100)
  }

  deinit { #expect(air.call("faults") == "[]") }

  private func start(_ index: Int, flash: MemoryFlash, setting: String?) throws -> Puppet {
    let bench = try Bench(flash, peripherals: RadioPins(air, chip: index)) { device, apps in
      if let setting { _ = device.configure([DataItem.Member(named: "radio", .string(setting))]) }
      let radio = RadioPart(device) { identity in
        try? OpenSSLMeshCryptography(identity: PrivateKey(ed25519Seed: Secret(identity)))
      }
      apps.providers.append(radio)
      device.add(radio)
    }
    return try Puppet(on: bench)
  }

  /// Cuts a device's power, and starts it again from its flash.
  func restart(_ index: Int) throws {
    let flash = apps[index].bench.flash
    apps[index].bench.device.shutDown()
    apps[index] = try start(index, flash: flash, setting: nil)
    resetTimes[index] = air.now
    run(for: 100)
  }

  /// Advances the devices, but not their apps, which the test plays.
  func run(for milliseconds: UInt64) {
    let end = air.now + milliseconds
    while air.now < end {
      var next = end
      for (app, resetTime) in zip(apps, resetTimes) {
        app.bench.board.now = air.now - resetTime
        app.guest.wakeTime = .max
        next = min(next, resetTime + app.bench.device.advance(now: app.bench.board.now))
      }
      air.now = max(next, air.now + 1)
    }
    skip(0)
  }

  /// Moves the clocks without advancing the devices.
  func skip(_ milliseconds: UInt64) {
    air.now += milliseconds
    for (app, resetTime) in zip(apps, resetTimes) { app.bench.board.now = air.now - resetTime }
  }

  /// Calls a host function on a device, again and again for as long as it makes the app wait.
  @discardableResult func call(_ index: Int, _ name: String, _ arguments: Puppet.Argument...) -> Int32 {
    guard let row = AppABI.NativeTable.functions.first(where: { $0.name == name }) else { return .min }
    for _ in 0..<10_000 {
      apps[index].guest.wakeTime = 0
      let result = apps[index].call(row, arguments)
      if apps[index].guest.wakeTime == 0 { return result }
      run(for: 20)
    }
    Issue.record("\(name) has not returned")
    return .min
  }

  func problems(_ index: Int) -> [String] {
    apps[index].bench.device.problems.map { String(decoding: $0, as: UTF8.self) }
  }
}
