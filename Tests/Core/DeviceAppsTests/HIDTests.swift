import AppDevices
import DeviceHID
import Testing

@testable import DeviceApps

/// A computer that takes a number of reports, and then stalls.
private final class Computer: HIDTransport {
  var isConnected = true
  var room = Int.max
  var reports: [[UInt8]] = []

  var problem: StaticString? { nil }
  func setEnabled(_ isEnabled: Bool) {}
  func isReceived(_ report: HIDReport) -> Bool { isConnected }
  func takeOutput() -> [UInt8]? { nil }

  func send(_ report: [UInt8]) -> Bool {
    guard reports.count < room else { return false }
    reports.append(report)
    return true
  }
}

struct HIDTests {
  private let computer = Computer()
  private let bench: Bench
  private let app: Puppet

  init() throws {
    bench = try Bench()
    let part = HIDPart(bench.device, apps: bench.part)
    part.usb = computer
    bench.device.add(part)
    app = try Puppet(on: bench)
    #expect(app("hid_init", 2, 7) == 0 && app("hid_enable") == 0)
  }

  @Test func reportsAndErrorsAreThoseOfANode() throws {
    var numbers = seeded("HID calls")
    let node = Devices().hid
    let user = DeviceUser(app: "puppet") {}
    try node.configure(user, transport: 2, types: 7)
    try node.enable(user)
    let values: [Int32] = [-32769, -300, -1, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 31, 0xE0, 0xE7, 0xE8, 300, 2047]
    for _ in 0..<2000 {
      let first = values.randomElement(using: &numbers) ?? 0
      let second = values.randomElement(using: &numbers) ?? 0
      let text = String(decoding: (0..<3).map { _ in UInt8.random(in: 8...127, using: &numbers) }, as: UTF8.self)
      let step: [UInt8] = [
        .random(in: 0...5, using: &numbers), .random(in: 0...31, using: &numbers), UInt8(first & 0xFF), 0,
      ]
      let calls: [(name: String, arguments: [Puppet.Argument], onNode: () throws -> Void)] = [
        ("hid_key_press", [.number(first)], { try node.press(user, key: first) }),
        ("hid_key_release", [.number(first)], { try node.release(user, key: first) }),
        ("hid_set_modifiers", [.number(first)], { try node.set(user, modifiers: first) }),
        ("hid_type_string", [.bytes(Array(text.utf8) + [0])], { try node.type(user, text) }),
        ("hid_mouse_move", [.number(first), .number(second)], { try node.moveMouse(user, first, second) }),
        ("hid_mouse_scroll", [.number(first)], { try node.scrollMouse(user, first) }),
        ("hid_mouse_btn_press", [.number(first)], { try node.setMouse(user, buttons: first, true) }),
        ("hid_mouse_btn_release", [.number(first)], { try node.setMouse(user, buttons: first, false) }),
        ("hid_gamepad_press", [.number(first)], { try node.setGamepad(user, buttons: first, true) }),
        ("hid_gamepad_release", [.number(first)], { try node.setGamepad(user, buttons: first, false) }),
        (
          "hid_gamepad_set_axis", [.number(first), .number(second)], { try node.setGamepad(user, axis: first, second) }
        ),
        ("hid_gamepad_set_dpad", [.number(first)], { try node.setGamepad(user, hat: first) }),
        ("hid_consumer_send", [.number(first)], { try node.sendConsumer(user, first) }),
        ("hid_action_register", ["step", .bytes(step), 4], { try node.register(user, action: "step", step) }),
        ("hid_action_trigger", ["step"], { try node.play(user, action: "step") }),
      ]
      let call = try #require(calls.randomElement(using: &numbers))
      let next = (node.reports().last?.number ?? 0) + 1
      var expected: Int32 = 0
      do { try call.onNode() } catch let error as DeviceError { expected = -error.errno }
      computer.reports = []
      try #require(app.call(call.name, call.arguments) == expected, "\(call.name) \(call.arguments)")
      try #require(
        computer.reports == node.reports(from: next).map { [$0.id] + $0.bytes }, "\(call.name) \(call.arguments)")
    }
  }

  @Test func aComputerThatStallsIsLeftWithNoKeyPressed() {
    computer.room = 1
    app("hid_type_string", "abc")
    bench.board.now += 5000
    #expect(app("hid_type_string", "abc") == -11)
    #expect(bench.board.console.contains("does not read the HID reports"))
    computer.room = .max
    bench.run(for: 100)
    #expect(computer.reports == [[1, 0, 0, 4, 0, 0, 0, 0, 0], HIDReport.keyboard.released])
  }

  @Test func aDisconnectionEndsTheTyping() {
    computer.room = 2
    app("hid_type_string", "abc")
    computer.isConnected = false
    #expect(app("hid_type_string", "abc") == -107)
    computer.isConnected = true
    computer.room = .max
    #expect(app("hid_key_press", 5) == 0)
    #expect(computer.reports.map { $0[3] } == [4, 0, 5])
  }

  @Test func theDeviceBelongsToOneAppWithTheCapability() throws {
    let other = try Puppet("other", on: bench)
    #expect(other("hid_init", 2, 1) == -16 && other("hid_key_press", 4) == -16)
    #expect(try Puppet("bare", on: bench, ["capabilities": .integer(0)])("hid_key_press", 4) == -1)
    app("hid_key_press", 4)
    _ = bench.shell("app stop puppet")
    #expect(computer.reports.last == HIDReport.keyboard.released)
    #expect(other("hid_init", 1, 1) == 0 && other("hid_enable") == -19)
    #expect(bench.board.console.contains("this device has no HID over Bluetooth"))
  }
}
