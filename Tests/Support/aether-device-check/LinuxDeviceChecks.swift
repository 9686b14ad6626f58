import DeviceAgent
import Glibc
import System

/// A Linux device, as `aether device run --gpio --i2c` starts it, driven through its shell. It keeps its lines
/// until the program ends, so this check comes last.
let linuxDeviceChecks: [Check] = [
  Check("device: a Linux device switches pins and reads I2C") {
    let chip = try SimulatedChip("device", lineCount: 4)
    try StubAdapter.plugIn()
    try StubAdapter.setRegister(0x76, 0xD0, 0x6A)
    let device = try LinuxDevice(
      folder: "/tmp/device", enrolment: .init(settings: [:], serialPath: nil, firmwareKeys: []),
      hardware: .init(gpio: chip.path, i2c: StubAdapter.path))
    var terminal: Int32 = -1
    var console: Int32 = -1
    try expect(openpty(&terminal, &console, nil, nil, nil) == 0, "a terminal opens")
    try await device.start(console: String(cString: ttyname(console)), smp: nil)
    _ = fcntl(terminal, F_SETFL, O_NONBLOCK)
    var shown: [UInt8] = []
    func enter(_ line: String, until holds: () throws -> Bool) throws {
      _ = write(terminal, line + "\r", line.utf8.count + 1)
      try eventually("\(line) has taken effect", holds)
    }
    func answers() throws -> [String] {
      var byte: UInt8 = 0
      while read(terminal, &byte, 1) == 1 { shown.append(byte) }
      return shown.split { $0 == 10 || $0 == 13 }.map { String(decoding: $0, as: UTF8.self) }
    }

    try enter("pins mode 2 output\rpins write 2 1") { try chip.isHigh(2) }
    try enter("pins write 2 0") { try !chip.isHigh(2) }
    try enter("pins mode 1 input_pullup") { try chip.pulled(1) == "pull-up" }
    try enter("pins read 1") { try answers().contains("1") }
    try chip.pull(1, false)
    try enter("pins read 1") { try answers().contains("0") }
    try enter("i2c transfer 0x76 d0 1") { try answers().contains("6a") }
    try enter("i2c transfer 0x50 1234 0") { try StubAdapter.register(0x50, 0x12) == 0x34 }
    try enter("i2c transfer 0x77 d0 1") { try answers().contains { $0.hasPrefix("nothing answers at 0x77") } }
    withExtendedLifetime(device) {}
  }
]
