import Port
import Runner

/// A test image that replaces the application and answers `Runner` requests on the console.
///
/// A request consists of its length (u32, little-endian) and its bytes. An answer has the same form, and follows the
/// line `answer`.
@main struct Corpus {
  static func main() {
    while true {
      let length = read(4).reversed().reduce(0) { $0 << 8 | Int($1) }
      let answer = Runner.answer(read(length))
      write(Array("answer\n".utf8) + (0..<4).map { UInt8(truncatingIfNeeded: answer.count >> (8 * $0)) })
      write(answer)
    }
  }

  /// Reads `count` bytes. While nothing arrives, it prints `ready` repeatedly, because a USB port drops what is written
  /// before a host has opened it.
  private static func read(_ count: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    var filledCount = 0
    var lastPromptAt = port_milliseconds()
    while filledCount < count {
      port_feed_watchdog()
      let receivedCount = bytes.withUnsafeMutableBufferPointer {
        port_serial_read(0, $0.baseAddress.map { $0 + filledCount }, count - filledCount)
      }
      filledCount += receivedCount
      guard receivedCount == 0 else { continue }
      if port_milliseconds() >= lastPromptAt + 200 {
        write(Array("ready\n".utf8))
        lastPromptAt = port_milliseconds()
      }
      port_sleep(lastPromptAt + 200)
    }
    return bytes
  }

  private static func write(_ bytes: [UInt8]) {
    port_feed_watchdog()
    port_serial_write(0, bytes, bytes.count)
  }
}
