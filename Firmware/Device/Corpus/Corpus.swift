import Port
import Runner

/// An image for tests, in place of the application: it answers `Runner` requests on the console. A request is its length
/// (u32, little-endian) and its bytes; an answer is the same after the line `answer`.
@main struct Corpus {
  static func main() {
    while true {
      let length = read(4).reversed().reduce(0) { $0 << 8 | Int($1) }
      let answer = Runner.answer(read(length))
      write(Array("answer\n".utf8) + (0..<4).map { UInt8(truncatingIfNeeded: answer.count >> (8 * $0)) })
      write(answer)
    }
  }

  /// Says `ready` while nothing arrives, since a USB port drops what is written before a host has opened it.
  private static func read(_ count: Int) -> [UInt8] {
    var bytes = [UInt8](repeating: 0, count: count)
    var done = 0
    var heardAt = port_milliseconds()
    while done < count {
      port_feed_watchdog()
      let got = bytes.withUnsafeMutableBufferPointer {
        port_serial_read(0, $0.baseAddress.map { $0 + done }, count - done)
      }
      done += got
      guard got == 0 else { continue }
      if port_milliseconds() >= heardAt + 200 {
        write(Array("ready\n".utf8))
        heardAt = port_milliseconds()
      }
      port_sleep(heardAt + 200)
    }
    return bytes
  }

  private static func write(_ bytes: [UInt8]) {
    port_feed_watchdog()
    port_serial_write(0, bytes, bytes.count)
  }
}
