import DeviceRuntime

/// A colour display on the SPI bus that understands the commands of MIPI DCS. Frames are sent a few rows at a time.
final class Panel {
  private enum Phase {
    case off, resetting, reset, waking, idle
    case sending(row: Int)
    case broken
  }

  private enum Command: UInt8 {
    case leaveSleep = 0x11, invert = 0x21, turnOn = 0x29, setColumns, setRows, writePixels
    case setOrientation = 0x36, setPixelFormat = 0x3A
  }

  /// The number of pixels that one step sends, which takes about 5 ms.
  private static var slicePixels: Int { 2560 }

  let wiring: DisplayWiring
  /// Whether an app has drawn since the last frame began.
  var isStale = false
  private let bus: Peripherals
  private var phase = Phase.off
  private var readyAt: UInt64 = 0

  init(_ wiring: DisplayWiring, on bus: Peripherals) {
    self.wiring = wiring
    self.bus = bus
  }

  var width: Int { wiring.model == .st7735 ? 160 : 320 }
  var height: Int { wiring.model == .st7735 ? 128 : 240 }
  var isBroken: Bool { if case .broken = phase { true } else { false } }
  /// Whether a frame is being sent. Drawing during that time would tear the frame.
  var isSending: Bool { if case .sending = phase { true } else { false } }

  private var selectPin: Int { wiring.pins[0] }
  private var dataPin: Int { wiring.pins[1] }
  private var resetPin: Int { wiring.pins[2] }

  /// Takes the next step of initializing the display or of sending a frame.
  ///
  /// - Parameter isComplete: Whether the app has finished drawing its picture.
  /// - Returns: The time of the next step, or `nil` if there is nothing to do.
  func advance(now: UInt64, showing canvas: Canvas?, isComplete: Bool) -> UInt64? {
    guard now >= readyAt else { return readyAt }
    var succeeded = true
    switch phase {
    case .broken: return nil
    case .off:
      var noBytes: [UInt8] = []
      succeeded =
        bus.transferSPI(&noBytes) && bus.drive(pin: selectPin, true) && bus.drive(pin: dataPin, true)
        && bus.drive(pin: resetPin, false)
      enter(.resetting, at: now + 10)
    case .resetting:
      succeeded = bus.write(pin: resetPin, true)
      enter(.reset, at: now + 150)
    case .reset:
      succeeded = send(.leaveSleep)
      enter(.waking, at: now + 150)
    case .waking:
      // RGB565, in landscape. Modules with an ILI9341 swap red and blue, and those with an ST7789 invert.
      succeeded = send(.setPixelFormat, [0x55]) && send(.setOrientation, [wiring.model == .ili9341 ? 0x28 : 0x60])
      if wiring.model == .st7789 { succeeded = succeeded && send(.invert) }
      phase = .idle
    case .idle:
      guard isStale, isComplete, canvas != nil else { return nil }
      isStale = false
      phase = .sending(row: 0)
    case .sending(let row):
      guard let canvas else {
        phase = .idle
        return nil
      }
      let end = min(height, row + Self.slicePixels / width)
      succeeded = send(rows: row..<end, of: canvas) && (end < height || send(.turnOn))
      phase = end < height ? .sending(row: end) : .idle
    }
    if !succeeded { phase = .broken }
    return max(now, readyAt)
  }

  /// Enters a phase whose step must not run before `time`.
  private func enter(_ next: Phase, at time: UInt64) {
    phase = next
    readyAt = time
  }

  /// Writes these rows of the canvas to the display, and returns whether that succeeded.
  private func send(rows: Range<Int>, of canvas: Canvas) -> Bool {
    func addressRange(_ first: Int, _ last: Int) -> [UInt8] {
      [first >> 8, first, last >> 8, last].map { UInt8(truncatingIfNeeded: $0) }
    }
    var pixels: [UInt8] = []
    pixels.reserveCapacity(2 * rows.count * width)
    for index in rows.lowerBound * width..<rows.upperBound * width {
      pixels.append(UInt8(canvas.pixels[index] >> 8))
      pixels.append(UInt8(truncatingIfNeeded: canvas.pixels[index]))
    }
    return send(.setColumns, addressRange(0, width - 1))
      && send(.setRows, addressRange(rows.lowerBound, rows.upperBound - 1))
      && send(.writePixels, pixels)
  }

  /// Selects the display and sends a command with its parameters. Returns whether that succeeded.
  private func send(_ command: Command, _ parameters: [UInt8] = []) -> Bool {
    var parameters = parameters
    var code = [command.rawValue]
    defer { _ = bus.write(pin: selectPin, true) }
    return bus.write(pin: dataPin, false) && bus.write(pin: selectPin, false) && bus.transferSPI(&code)
      && bus.write(pin: dataPin, true) && bus.transferSPI(&parameters)
  }
}
