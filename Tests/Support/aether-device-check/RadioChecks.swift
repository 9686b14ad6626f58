import DeviceHID
import Dispatch
import Glibc
import Net

@testable import DeviceAgent

/// HID and Bluetooth of a Linux device, against the kernel's uhid and its virtual Bluetooth adapter.
let radioChecks: [Check] = [
  Check("device: uhid gives the kernel a keyboard, a mouse and a gamepad") {
    let computer = try await Computer()
    try eventually("the kernel has started the device") { computer.onLoop { $0.isReceived(.keyboard) } }
    let gamepad: [UInt8] = [3, 0xFF, 0x7F] + [UInt8](repeating: 0, count: 10) + [1, 0, 3, 0]
    // The codes of the events are those of linux/input-event-codes.h.
    let cases: [(device: String, report: [UInt8], events: [[Int]])] = [
      ("Aether Keyboard", [1, 2, 0, 4, 0, 0, 0, 0, 0], [[keyEvent, 42, 1], [keyEvent, 30, 1]]),
      (
        "Aether Mouse", [2, 1, 5, 0xFD, 1],
        [[keyEvent, 0x110, 1], [relativeEvent, 0, 5], [relativeEvent, 1, -3], [relativeEvent, 8, 1]]
      ),
      ("Aether", gamepad, [[keyEvent, 0x130, 1], [absoluteEvent, 0, 32767], [absoluteEvent, 0x10, 1]]),
      // The kernel adds media keys to the keyboard.
      ("Aether Keyboard", [4, 0xE9, 0], [[keyEvent, 115, 1]]),
    ]
    for (name, report, expected) in cases {
      let input = try EventDevice(named: name)
      try eventually("the report is sent") { computer.onLoop { $0.send(report) } }
      try eventually("\(name) has the events \(expected)") { expected.allSatisfy(input.events().contains) }
    }
    try EventDevice(named: "Aether Keyboard").send([ledEvent, 1, 1])
    try eventually("Caps Lock arrives") { computer.onLoop { $0.takeOutput() } == [1, 2] }
    computer.onLoop { $0.close() }
    try expect(!shell("cat /proc/bus/input/devices").contains("Aether"), "the device is unplugged")
  },
  Check("device: a Linux device takes a Bluetooth adapter from the kernel") {
    let adapter = open("/dev/vhci", O_RDWR | O_NONBLOCK)
    defer { close(adapter) }
    // This vendor packet creates an adapter that the kernel does not set up by itself.
    try equal(write(adapter, [0xFF, 0x80] as [UInt8], 2), 2, "bytes written")
    try eventually("the adapter can be opened") { (try? LinuxHCI.check("hci0")) != nil }
    let device = try LinuxDevice(
      folder: "/tmp/bluetooth", enrolment: .init(settings: [:], serialPath: nil, firmwareKeys: []),
      hardware: .init(hci: "hci0"))
    try await device.start(console: nil, smp: nil)
    var opcodes: [Int] = []
    try eventually("the host has set the controller up") {
      var packet = [UInt8](repeating: 0, count: 260)
      guard read(adapter, &packet, 260) > 0, packet[0] == 1 else { return false }
      opcodes.append(Int(packet[1]) | Int(packet[2]) << 8)
      let completion: [UInt8] = [4, 0x0E, 7, 1, packet[1], packet[2], 0, 27, 0, 4]
      try equal(write(adapter, completion, completion.count), completion.count, "bytes written")
      return opcodes.suffix(4) == [0x0C03, 0x0C01, 0x2005, 0x2002]
    }
    await device.stop()
    try LinuxHCI.check("hci0")
  },
]

private let keyEvent = 1
private let relativeEvent = 2
private let absoluteEvent = 3
private let ledEvent = 0x11

/// A uhid device and the loop that serves it.
private final class Computer: @unchecked Sendable {
  // Sendable: the device is used only on the loop.
  private let loop: EventLoop
  private var device: LinuxHID?

  init() async throws {
    loop = try EventLoop()
    await loop.run { [self] in device = LinuxHID(path: "/dev/uhid", loop: loop) }
  }

  /// Runs `body` on the loop, and waits for its result.
  func onLoop<Result>(_ body: @escaping @Sendable (LinuxHID) -> Result) -> Result {
    nonisolated(unsafe) var result: Result?
    let done = DispatchSemaphore(value: 0)
    loop.execute { [self] in
      result = device.map(body)
      done.signal()
    }
    done.wait()
    return result!
  }
}

/// An event device of the kernel. Each event is a type, a code and a value.
private final class EventDevice {
  private struct Event {
    var time = timeval()
    var type: UInt16 = 0
    var code: UInt16 = 0
    var value: Int32 = 0
  }

  private let descriptor: Int32
  private var seen: [[Int]] = []

  init(named name: String) throws {
    let path = try shell("grep -lx '\(name)' /sys/class/input/event*/device/name")
    descriptor = open("/dev/input/" + path.split(separator: "/")[3], O_RDWR | O_NONBLOCK)
    try expect(descriptor >= 0, "\(name) opens")
  }

  deinit { close(descriptor) }

  /// Returns all events so far.
  func events() -> [[Int]] {
    var event = Event()
    while read(descriptor, &event, MemoryLayout<Event>.size) > 0 {
      seen.append([Int(event.type), Int(event.code), Int(event.value)])
    }
    return seen
  }

  func send(_ numbers: [Int]) throws {
    let events = [Event(type: UInt16(numbers[0]), code: UInt16(numbers[1]), value: Int32(numbers[2])), Event()]
    try expect(write(descriptor, events, 2 * MemoryLayout<Event>.stride) > 0, "the event is written")
  }
}
