import DeviceRuntime
import MicroWasm

/// The buttons of the setting `buttons`. They are polled while an app reads them, which also debounces them.
struct Buttons {
  static var interval: UInt64 { 20 }
  static var eventsMax: Int { 64 }

  let wirings: [ButtonWiring]
  /// A bit for each button.
  var held: UInt32 = 0
  /// `nil` until the pins are set up.
  var pollAt: UInt64?
}

extension AppsPart {
  /// - Returns: when to be called again.
  func pollButtons(now: UInt64) -> UInt64? {
    guard !buttons.wirings.isEmpty, apps.contains(where: { $0.guest?.buttonEvents != nil }) else { return nil }
    let pins = device.board.peripherals
    guard let time = buttons.pollAt else {
      for button in buttons.wirings where !device.boundLines.contains(.pin(button.pin)) {
        _ = pins.configure(pin: button.pin, as: button.isActiveHigh ? .inputPullDown : .inputPullUp)
      }
      buttons.pollAt = now + 1
      return buttons.pollAt
    }
    guard now >= time else { return time }
    for button in buttons.wirings {
      let bit = UInt32(1) << UInt32(button.number)
      let isPressed = pins.read(pin: button.pin) == button.isActiveHigh
      guard isPressed != (buttons.held & bit != 0) else { continue }
      buttons.held ^= bit
      for app in apps { app.guest?.note(button: button.number, isPressed: isPressed) }
    }
    buttons.pollAt = now + Buttons.interval
    return buttons.pollAt
  }
}

extension Guest {
  /// If an app owns the screen, no other one gets input.
  private var getsInput: Bool { ownsScreen || part.painter?.guest?.ownsScreen != true }

  fileprivate func note(button: Int, isPressed: Bool) {
    guard getsInput, let count = buttonEvents?.count else { return }
    if count == Buttons.eventsMax { buttonEvents?.removeFirst() }
    buttonEvents?.append(UInt8(button << 1) | (isPressed ? 1 : 0))
  }

  func input(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    if buttonEvents == nil { buttonEvents = [] }
    if native == .input_get_buttons { return getsInput ? Int32(bitPattern: part.buttons.held) : 0 }
    guard native == .input_poll_event || call.uint(1) >= 8 else { throw .invalid }
    let target = try call.buffer(0, count: 8)
    guard let event = buttonEvents?.first else { return 0 }
    buttonEvents?.removeFirst()
    target.fill(with: [event >> 1, 0, 0, 0, event & 1, 0, 0, 0])
    return 1
  }
}
