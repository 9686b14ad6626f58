import DataItems
import DeviceProtocol
import DeviceRuntime
import Network
import Port

/// What only a microcontroller has to tell, and the provisioning of its seed.
final class BoardPart: DevicePart {
  private static var seedBytesMin: Int { 32 }

  private let device: Device

  init(_ device: Device) { self.device = device }

  var usage: [StaticString] {
    ["board info", "board test [FREE_PIN]", "board seed RANDOM_TEXT", "board crash fault|hang"]
  }
  var problems: [[UInt8]] { BoardCryptography.shared.problem.map { [.text($0)] } ?? [] }
  var metrics: [DataItem.Member] { [DataItem.Member(named: "heapPeak", .integer(Int64(heap_peak())))] }

  /// Where the program was when a fault or the watchdog ended it; the addresses are those of `application.elf`.
  static var lastCrash: [UInt8]? {
    let report = port_last_reset()
    guard report.cause == RESET_FAULT || report.cause == RESET_WATCHDOG else { return nil }
    var text = [UInt8].text(report.cause == RESET_FAULT ? "fault" : "watchdog")
    if report.address != 0 { text += .text(" at %, called from %", hex(report.address), hex(report.caller)) }
    if report.status != 0 { text += .text(", status %", hex(report.status)) }
    if report.refused != 0 { text += .text(", after an allocation of % bytes had failed", .digits(report.refused)) }
    return text
  }

  private static func hex(_ number: UInt32) -> [UInt8] {
    var text = [UInt8].text("0x")
    text.add(hex: withUnsafeBytes(of: number.bigEndian) { Array($0) })
    return text
  }

  func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool { false }
  func advance(now: UInt64) -> UInt64? { nil }

  func shell(_ words: [[UInt8]], output: inout [UInt8]) -> Int32? {
    guard words[0].spells("board") else { return nil }
    if words.count == 2, words[1].spells("info") {
      output += .text("address: %\n", network_address().map { [UInt8](terminated: $0) } ?? .text("none"))
      if let clock = port_clock_source() { output += .text("clock: %\n", [UInt8](terminated: clock)) }
      output += .text("heap: % bytes used, % at most\n", .digits(heap_used()), .digits(heap_peak()))
      output += .text("stack: % bytes at most\n", .digits(port_stack_peak()))
      output += .text("last crash: %\n", Self.lastCrash ?? .text("none"))
      return 0
    }
    if words.count >= 2, words[1].spells("test") {
      let pin = words.count == 3 ? words[2].decimal.flatMap { Int(exactly: $0) } : nil
      guard words.count == 2 || pin != nil else { return Shell.misused }
      return SelfTest(device: device).run(pin: pin, &output) ? 0 : 1
    }
    guard words.count == 3 else { return Shell.misused }
    if words[1].spells("seed") { return seed(words[2], &output) }
    // For checking a port's fault handler and watchdog.
    if words[1].spells("crash"), words[2].spells("fault") { fatalError() }
    while words[1].spells("crash"), words[2].spells("hang") { _ = port_milliseconds() }
    return Shell.misused
  }

  private func seed(_ text: [UInt8], _ output: inout [UInt8]) -> Int32 {
    guard text.count >= Self.seedBytesMin else {
      output += .text("a seed must have at least % characters\n", .digits(Self.seedBytesMin))
      return 1
    }
    if BoardCryptography.shared.provision(text) { return 0 }
    output.add("the seed cannot be written to flash\n")
    return 1
  }
}
