import DeviceProtocol
import DeviceRuntime
import MicroWasm

/// The unfinished line of an app, and the token bucket of its lines.
struct AppLog {
  static var lineBytesMax: Int { 256 }

  var line: [UInt8] = []
  var severity = LogSeverity.info
  /// Thousandths of lines that have been logged and not yet paid off by time.
  var debt: UInt64 = 0
  var debtTime: UInt64 = 0
  var dropped: UInt32 = 0
}

extension Guest {
  /// - Returns: `false` if the line was dropped.
  @discardableResult func write(_ severity: LogSeverity, _ line: [UInt8]) -> Bool {
    let (now, rate) = (board.now, UInt64(part.limits.logLinesPerSecond))
    log.debt -= min(log.debt, (now - log.debtTime) * rate)
    log.debtTime = now
    store.charge(2000)
    guard log.debt + 1000 <= rate * 1000 else {
      log.dropped &+= 1
      return false
    }
    log.debt += 1000
    reportDropped()
    part.device.log(severity, source: app.name, Self.readable(line))
    return true
  }

  /// Adds to the current line, as standard output does.
  func print(_ bytes: UnsafeRawBufferPointer, _ severity: LogSeverity = .info) {
    store.charge(bytes.count * 8)
    for byte in bytes {
      if byte != 0x0A, log.line.count < AppLog.lineBytesMax {
        log.line.append(byte)
        log.severity = severity
      } else if byte == 0x0A {
        write(severity, log.line)
        log.line = []
      }
    }
  }

  func flushLog() {
    if !log.line.isEmpty { write(log.severity, log.line) }
    reportDropped()
  }

  private func reportDropped() {
    guard log.dropped > 0 else { return }
    part.device.log(.warning, source: app.name, .text("% lines were dropped", .digits(log.dropped)))
    log.dropped = 0
  }

  /// The start of a line as valid UTF-8 without control characters, since it goes to terminals and into messages.
  private static func readable(_ line: [UInt8]) -> [UInt8] {
    var text: [UInt8] = []
    var bytes = line.prefix(AppLog.lineBytesMax).makeIterator()
    var parser = UTF8.ForwardParser()
    while true {
      switch parser.parseScalar(from: &bytes) {
      case .emptyInput: return text
      case .valid(let scalar) where UTF8.decode(scalar).value == 9 || UTF8.decode(scalar).value & ~0x80 >= 0x20:
        for byte in scalar { text.append(byte) }
      default: text.append(UInt8(ascii: "?"))
      }
    }
  }
}
