import Port

struct SerialLine {
  static var console: Self { Self(number: UInt32(SERIAL_CONSOLE)) }
  static var link: Self { Self(number: min(UInt32(SERIAL_LINK), port_serial_count() - 1)) }

  let number: UInt32

  /// Some of what has arrived; `nil` if nothing has.
  func read() -> [UInt8]? {
    withUnsafeTemporaryAllocation(of: UInt8.self, capacity: 512) { buffer in
      let count = port_serial_read(number, buffer.baseAddress, buffer.count)
      return count > 0 ? Array(UnsafeBufferPointer(start: buffer.baseAddress, count: count)) : nil
    }
  }

  func write(_ bytes: [UInt8]) { port_serial_write(number, bytes, bytes.count) }

  /// For a terminal, which needs CR before LF.
  func print(_ text: [UInt8]) {
    var bytes: [UInt8] = []
    for byte in text {
      if byte == 10 { bytes.append(13) }
      bytes.append(byte)
    }
    write(bytes)
  }
}
