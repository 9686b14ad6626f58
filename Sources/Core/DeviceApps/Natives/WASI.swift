import DeviceProtocol
import DeviceRuntime

/// The part of WASI preview 1 that the start-up code and standard streams of toolchains need. There is no preopened
/// folder. Errors are WASI's own numbers.
extension Guest {
  private enum Failure {
    static var badDescriptor: Int32 { 8 }
    static var fault: Int32 { 21 }
    static var invalid: Int32 { 28 }
    static var notSeekable: Int32 { 70 }
  }

  func wasi(_ native: Native, _ call: Call) -> Int32 { (try? perform(native, call)) ?? Failure.fault }

  /// Throws only for addresses.
  private func perform(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    switch native {
    case .args_get, .args_sizes_get, .environ_get, .environ_sizes_get:
      let isArguments = native == .args_get || native == .args_sizes_get
      let texts = isArguments ? [app.name] : app.record.environment.all.map { $0.name + [0x3D] + $0.value }
      var size: UInt32 = 0
      for (index, text) in texts.enumerated() {
        if native == .args_get || native == .environ_get {
          try call.write(text + [0], at: call.uint(1) &+ size)
          try call.put(UInt64(call.uint(1) &+ size), 4, at: call.uint(0) &+ UInt32(index) * 4)
        }
        size += UInt32(text.count) + 1
      }
      guard native == .args_sizes_get || native == .environ_sizes_get else { break }
      try call.put(UInt64(texts.count), 4, at: call.uint(0))
      try call.put(UInt64(size), 4, at: call.uint(1))
    case .clock_res_get, .clock_time_get:
      guard call.uint(0) < 4 else { return Failure.invalid }
      let time = native == .clock_res_get ? 1 : milliseconds(ofClock: call.uint(0))
      try call.put(time &* 1_000_000, 8, at: call.uint(native == .clock_res_get ? 1 : 2))
    case .poll_oneoff: return try poll(call)
    case .random_get: randomize(try call.bytes(at: call.uint(0), count: call.uint(1)))
    case .sched_yield: yield()
    default: return try stream(native, call)
    }
    return 0
  }

  private func milliseconds(ofClock clock: UInt32) -> UInt64 {
    clock == 0 ? wallTime : clock == 1 ? board.now : board.now - startTime
  }

  private func stream(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    let descriptor = call.uint(0)
    guard descriptor < 3 else { return Failure.badDescriptor }
    switch native {
    case .fd_seek: return Failure.notSeekable
    case .fd_fdstat_get:
      // A character device with the right to read, or to write: C libraries take it for a terminal, and flush lines.
      try call.write(
        [2, 0, 0, 0, 0, 0, 0, 0, descriptor == 0 ? 2 : 64] + [UInt8](repeating: 0, count: 15), at: call.uint(1))
    case .fd_read:
      guard descriptor == 0 else { return Failure.badDescriptor }
      try call.put(0, 4, at: call.uint(3))
    case .fd_write:
      guard descriptor != 0 else { return Failure.badDescriptor }
      guard call.uint(2) <= 1024 else { return Failure.invalid }
      // A longer write is cut short, which callers handle.
      var room: UInt32 = 4096
      for index in 0..<call.uint(2) {
        let vector = try call.load(8, at: call.uint(1) &+ index * 8)
        let bytes = try call.bytes(at: UInt32(truncatingIfNeeded: vector), count: min(UInt32(vector >> 32), room))
        print(UnsafeRawBufferPointer(bytes), descriptor == 1 ? .info : .error)
        room -= UInt32(bytes.count)
      }
      try call.put(UInt64(4096 - room), 4, at: call.uint(3))
    default: break
    }
    return 0
  }

  /// Reports the first subscription that is due. Streams are always ready.
  private func poll(_ call: Call) throws(Errno) -> Int32 {
    guard call.uint(2) >= 1, call.uint(2) <= 64 else { return Failure.invalid }
    var first: (wait: UInt64, data: UInt64, kind: UInt64) = (.max, 0, 0)
    for index in 0..<call.uint(2) {
      let address = call.uint(0) &+ index * 48
      let kind = try call.load(1, at: address &+ 8)
      var wait: UInt64 = 0
      if kind == 0 {
        let nanoseconds = try call.load(8, at: address &+ 24)
        wait = nanoseconds == 0 ? 0 : (nanoseconds - 1) / 1_000_000 + 1
        let clock = UInt32(try call.load(4, at: address &+ 16))
        if try call.load(2, at: address &+ 40) & 1 == 1 { wait -= min(wait, milliseconds(ofClock: clock)) }
      }
      if wait < first.wait { first = (wait, try call.load(8, at: address), kind) }
    }
    try call.write([UInt8](repeating: 0, count: 32), at: call.uint(1))
    try call.put(first.data, 8, at: call.uint(1))
    try call.put(first.kind, 1, at: call.uint(1) + 10)
    try call.put(1, 4, at: call.uint(3))
    sleep(first.wait)
    return 0
  }
}
