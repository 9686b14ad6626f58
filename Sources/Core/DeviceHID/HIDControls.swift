import DataItems
import DeviceApps

/// What an app holds down on its keyboard, mouse and gamepad, and the reports that have not been sent yet.
struct HIDControls {
  private static var keysMax: Int { 6 }
  private static var firstModifier: Int32 { 0xE0 }
  private static var shift: UInt8 { 0x02 }
  private static var stepSize: Int { 4 }

  private var modifiers: UInt8 = 0
  private var keys: [UInt8] = []
  private var mouseButtons: UInt8 = 0
  private var axes = [Int16](repeating: 0, count: 6)
  private var gamepadButtons: UInt16 = 0
  private var hat: UInt8 = 0

  private var reports: [[UInt8]] = []
  /// A long text or movement becomes reports one at a time, because they would take much more memory.
  private var untyped: ArraySlice<UInt8> = []
  private var movement: [Int32] = [0, 0, 0]

  // MARK: The queue

  /// Returns the next report without removing it.
  mutating func nextReport() -> [UInt8]? {
    if reports.isEmpty, let key = untyped.popFirst().flatMap({ Self.key(for: $0) }) { tap(key.usage, key.modifiers) }
    if reports.isEmpty, movement != [0, 0, 0] { stepMouse() }
    return reports.first
  }

  mutating func removeReport() { reports.removeFirst() }
  mutating func queue(_ report: [UInt8]) { reports.append(report) }

  // MARK: Host functions

  /// Queues the reports of a function `hid_key_*`, `hid_set_modifiers` or `hid_type_string`.
  mutating func useKeyboard(_ function: HIDFunction, _ call: AppCall) throws(Errno) {
    let before = keyboardReport()
    switch function {
    case .typeString:
      let text = try call.text(0)
      guard !text.isEmpty, text.allSatisfy({ Self.key(for: $0) != nil }) else { throw .invalid }
      guard keys.count < Self.keysMax else { throw .noSpace }
      untyped = text[...]
    case .setModifiers: modifiers = UInt8(try call.int(0, in: 0...255))
    case .keyReleaseAll:
      modifiers = 0
      keys = []
    default: try setKey(call.int(0, in: 0x04...0xE7), isPressed: function == .keyPress)
    }
    if keyboardReport() != before { queue(keyboardReport()) }
  }

  /// Queues the reports of a function `hid_mouse_*`.
  mutating func useMouse(_ function: HIDFunction, _ call: AppCall) throws(Errno) {
    let distances: ClosedRange<Int32> = -32767...32767
    switch function {
    case .mouseMove, .mouseScroll:
      let distance = try call.int(0, in: distances)
      movement = function == .mouseScroll ? [0, 0, distance] : [distance, try call.int(1, in: distances), 0]
      stepMouse()
    default:
      let buttons = UInt8(try call.int(0, in: 1...31))
      let before = mouseButtons
      mouseButtons = function == .mouseButtonPress ? before | buttons : before & ~buttons
      if mouseButtons != before { stepMouse() }
    }
  }

  /// Queues the report of a function `hid_gamepad_*`.
  mutating func useGamepad(_ function: HIDFunction, _ call: AppCall) throws(Errno) {
    let positions: ClosedRange<Int32> = -32768...32767
    let before = gamepadReport
    switch function {
    case .gamepadPress: gamepadButtons |= UInt16(try call.int(0, in: 1...0xFFFF))
    case .gamepadRelease: gamepadButtons &= ~UInt16(try call.int(0, in: 1...0xFFFF))
    case .gamepadSetAxis: axes[Int(try call.int(0, in: 0...5))] = Int16(try call.int(1, in: positions))
    case .gamepadSetDpad: hat = UInt8(try call.int(0, in: 0...8))
    case .gamepadReset: return setGamepad(buttons: 0, axes: [0, 0, 0, 0, 0, 0], hat: 0)
    default:
      var axes: [Int16] = []
      for index in 1...6 { axes.append(Int16(try call.int(index, in: positions))) }
      return setGamepad(
        buttons: UInt16(try call.int(0, in: 0...0xFFFF)), axes: axes, hat: UInt8(try call.int(7, in: 0...8)))
    }
    if gamepadReport != before { queue(gamepadReport) }
  }

  mutating func tapMediaKey(_ usage: UInt16) {
    queue([HIDReport.mediaKeys.rawValue, UInt8(usage & 0xFF), UInt8(usage >> 8)])
    queue(HIDReport.mediaKeys.released)
  }

  // MARK: Actions

  /// One step of a named sequence, which presses and releases something.
  struct Step {
    var report: HIDReport
    /// The modifiers of a key, or the mouse buttons.
    var mask: UInt8
    /// The usage of a key, or the gamepad's buttons.
    var value: UInt16
  }

  /// Reads one to eight steps of four bytes each: the kind, the mask and the value.
  static func steps(in bytes: UnsafeMutableRawBufferPointer) throws(Errno) -> [Step] {
    guard (1...8 * stepSize).contains(bytes.count), bytes.count % stepSize == 0 else { throw .invalid }
    let kinds: [HIDReport] = [.keyboard, .mediaKeys, .mouse, .gamepad]
    var steps: [Step] = []
    for offset in stride(from: 0, to: bytes.count, by: stepSize) {
      guard (1...4).contains(bytes[offset]) else { throw .invalid }
      let value = UInt16(bytes[offset + 2]) | UInt16(bytes[offset + 3]) << 8
      let step = Step(report: kinds[Int(bytes[offset]) - 1], mask: bytes[offset + 1], value: value)
      if step.report == .keyboard, !(0x04...0xDF).contains(value) { throw .invalid }
      if step.report == .mediaKeys, value > HIDReport.mediaKeyMax { throw .invalid }
      steps.append(step)
    }
    return steps
  }

  mutating func play(_ step: Step) {
    switch step.report {
    case .keyboard: tap(UInt8(step.value), step.mask)
    case .mediaKeys: tapMediaKey(step.value)
    case .mouse:
      for buttons in [mouseButtons | step.mask, mouseButtons] {
        mouseButtons = buttons
        stepMouse()
      }
    case .gamepad:
      for buttons in [gamepadButtons | step.value, gamepadButtons] {
        setGamepad(buttons: buttons, axes: axes, hat: hat)
      }
    }
  }

  // MARK: Reports

  private mutating func setKey(_ usage: Int32, isPressed: Bool) throws(Errno) {
    if usage >= Self.firstModifier {
      let bit = UInt8(1) << UInt8(usage - Self.firstModifier)
      modifiers = isPressed ? modifiers | bit : modifiers & ~bit
    } else if !isPressed {
      keys.removeAll { $0 == UInt8(usage) }
    } else if !keys.contains(UInt8(usage)) {
      guard keys.count < Self.keysMax else { throw .noSpace }
      keys.append(UInt8(usage))
    }
  }

  private mutating func tap(_ usage: UInt8, _ modifiers: UInt8) {
    queue(keyboardReport(adding: [usage], modifiers))
    queue(keyboardReport())
  }

  private func keyboardReport(adding moreKeys: [UInt8] = [], _ moreModifiers: UInt8 = 0) -> [UInt8] {
    var report = HIDReport.keyboard.released
    report[1] = modifiers | moreModifiers
    for (index, key) in (keys + moreKeys).enumerated() where index < Self.keysMax { report[3 + index] = key }
    return report
  }

  /// Queues a report with the mouse's buttons and as much of the remaining movement as fits.
  private mutating func stepMouse() {
    var report = [HIDReport.mouse.rawValue, mouseButtons]
    for axis in movement.indices {
      let step = max(-127, min(127, movement[axis]))
      movement[axis] -= step
      report.append(UInt8(truncatingIfNeeded: step))
    }
    queue(report)
  }

  private mutating func setGamepad(buttons: UInt16, axes: [Int16], hat: UInt8) {
    gamepadButtons = buttons
    self.axes = axes
    self.hat = hat
    queue(gamepadReport)
  }

  private var gamepadReport: [UInt8] {
    var report = [HIDReport.gamepad.rawValue]
    for number in axes.map({ UInt16(bitPattern: $0) }) + [gamepadButtons] {
      report += [UInt8(number & 0xFF), UInt8(number >> 8)]
    }
    return report + [hat, 0]
  }

  /// Returns the key of a US keyboard for a character (HID Usage Tables, keyboard page).
  private static func key(for character: UInt8) -> (usage: UInt8, modifiers: UInt8)? {
    // These are the keys from usage 4 on. A zero stands for one that has no character.
    let plain = [UInt8]("abcdefghijklmnopqrstuvwxyz1234567890\n\u{1B}\u{08}\t -=[]\\\0;'`,./")
    let shifted = [UInt8]("ABCDEFGHIJKLMNOPQRSTUVWXYZ!@#$%^&*()\0\0\0\0\0_+{}|\0:\"~<>?")
    guard character != 0 else { return nil }
    if let index = plain.firstIndex(of: character == 0x0D ? 0x0A : character) { return (UInt8(4 + index), 0) }
    return shifted.firstIndex(of: character).map { (UInt8(4 + $0), shift) }
  }
}
