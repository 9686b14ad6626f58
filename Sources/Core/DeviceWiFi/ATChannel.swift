import DeviceRuntime

/// The UART to which a module is connected. No call waits.
public protocol ModuleUART: AnyObject {
  /// Opens the UART, or empties its buffers if it is open. Returns `false` if the board has none.
  func open(baud: UInt32) -> Bool
  /// Returns some of the bytes that have arrived.
  func read() -> [UInt8]
  /// Returns how many of the bytes it has taken.
  func write(_ bytes: [UInt8]) -> Int
}

struct ATCommand {
  /// The message that ends a command successfully.
  enum Ending { case ok, ready, sendOK }

  var text: [UInt8]
  var ending = Ending.ok
  /// The milliseconds for which the module may work on the command before it answers.
  var duration: UInt64 = 0

  /// The command without its parameters, which may hold the password.
  var name: [UInt8] { Array(text.prefix { $0 != UInt8(ascii: "=") }) }

  /// Returns a string parameter. The text must not have control characters, for which there is no escape.
  static func quoted(_ text: [UInt8]) -> [UInt8] {
    var result = [UInt8(ascii: "\"")]
    for byte in text {
      let isSpecial = byte == UInt8(ascii: "\"") || byte == UInt8(ascii: ",") || byte == UInt8(ascii: "\\")
      if isSpecial { result.append(UInt8(ascii: "\\")) }
      result.append(byte)
    }
    return result + [UInt8(ascii: "\"")]
  }
}

/// Sends one command at a time, repeats it while the module is busy, and finds its result. Times are milliseconds.
final class ATChannel {
  static var baud: UInt32 { 115_200 }
  /// The most data that follows one `AT+CIPSEND`.
  static var sendBytesMax: Int { 2048 }
  /// How long an answer may take in addition to the command's own duration.
  private static var answerTimeout: UInt64 { 5000 }
  /// The module can still be joining a network for the firmware that ran before a reset of the board.
  private static var busyTimeout: UInt64 { 20_000 }
  /// A late answer may be queued behind data. It is awaited for up to ``queueTimeMax``, unless no byte arrives for
  /// ``silenceMax``.
  private static var silenceMax: UInt64 { 1000 }
  private static var queueTimeMax: UInt64 { 20_000 }
  private static var busyPause: UInt64 { 100 }

  private enum Phase { case awaitingResult, awaitingPrompt, awaitingSendResult, pausing }

  /// The command in progress.
  private(set) var command: ATCommand?
  /// The bytes that the UART has not taken yet.
  private(set) var output: [UInt8] = []
  private let uart: any ModuleUART
  private var parser = ATParser()
  private var phase = Phase.awaitingResult
  private var startedAt: UInt64 = 0
  private var phaseEnd: UInt64 = 0
  private var lastReadAt: UInt64 = 0

  init(_ uart: any ModuleUART) { self.uart = uart }

  /// Whether the module has asked for the data of `AT+CIPSEND`, given that a prompt has just arrived.
  var expectsPrompt: Bool { command != nil && phase == .awaitingPrompt }

  func abandonCommand() {
    command = nil
    output = []
  }

  /// Brings the module and the parser to the start of a line. Returns `false` if the board has no UART for a module.
  func reopen() -> Bool {
    abandonCommand()
    parser = ATParser()
    guard uart.open(baud: Self.baud) else { return false }
    // A module that still waits for the data of `AT+CIPSEND` would take commands for that data.
    write([UInt8](repeating: UInt8(ascii: " "), count: Self.sendBytesMax) + .text("\r\n"))
    return true
  }

  func start(_ command: ATCommand, now: UInt64) {
    self.command = command
    startedAt = now
    transmit(command, now: now)
  }

  /// Sends the data for which the module has prompted.
  func send(payload: [UInt8]) {
    phase = .awaitingSendResult
    write(payload)
  }

  /// Returns the messages that have arrived.
  func read(now: UInt64) -> [ATMessage] {
    var messages: [ATMessage] = []
    for byte in uart.read() {
      lastReadAt = now
      if let message = parser.receive(byte) { messages.append(message) }
    }
    return messages
  }

  /// Returns whether the command has succeeded if this message ends it, and otherwise `nil`.
  func result(after message: ATMessage, now: UInt64) -> Bool? {
    // During a pause, results belong to the command that has kept the module busy.
    guard let ending = command?.ending, phase != .pausing else { return nil }
    var succeeded: Bool?
    switch message {
    case .busy where phase != .awaitingSendResult:
      phase = .pausing
      phaseEnd = now + Self.busyPause
    case .ok where ending == .ok, .ready where ending == .ready: succeeded = true
    case .sendOK where phase == .awaitingSendResult: succeeded = true
    case .sendFailed where phase == .awaitingSendResult: succeeded = false
    case .error where ending != .ready: succeeded = false
    default: break
    }
    if succeeded != nil { command = nil }
    return succeeded
  }

  /// Continues to write, and repeats a command after its pause. Returns the command if it has timed out.
  func advance(now: UInt64) -> ATCommand? {
    write([])
    guard let command, now >= phaseEnd else { return nil }
    let isStillSending = now < lastReadAt + Self.silenceMax && now < phaseEnd + Self.queueTimeMax
    if phase != .pausing, isStillSending { return nil }
    guard phase == .pausing, now < startedAt + Self.busyTimeout else { return command }
    transmit(command, now: now)
    return nil
  }

  private func transmit(_ command: ATCommand, now: UInt64) {
    phase = command.ending == .sendOK ? .awaitingPrompt : .awaitingResult
    phaseEnd = now + command.duration + Self.answerTimeout
    write(command.text + .text("\r\n"))
  }

  private func write(_ bytes: [UInt8]) {
    output += bytes
    if !output.isEmpty { output.removeFirst(uart.write(output)) }
  }
}
