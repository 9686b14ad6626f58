import Bytes
import DataItems
import DeviceProtocol
import DeviceRuntime
import MicroWasm

/// Waiting, logs, the end of an app, digests, and other apps.
extension Guest {
  func basics(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    switch native {
    case .delay:
      guard call.int(0) >= 0 else { throw .invalid }
      // The board's clock counts milliseconds.
      delayDebt += call.int(0) % 1000
      sleep(UInt64(call.int(0) / 1000 + delayDebt / 1000))
      delayDebt %= 1000
    case .sleep_ms:
      guard call.int(0) > 0, call.int(0) < 3_600_000 else { throw .invalid }
      sleep(UInt64(call.int(0)))
    case .clock_gettime:
      guard call.uint(0) < 2 else { throw .invalid }
      let time = call.int(0) == 0 ? wallTime : board.now
      _ = try call.bytes(at: call.uint(1), count: 12)
      try call.put(time / 1000, 8, at: call.uint(1))
      try call.put(time % 1000 * 1_000_000, 4, at: call.uint(1) + 8)
    case .printf_native:
      guard call.uint(0) != 0 else { throw .invalid }
      var isLogged = true
      for line in try call.text(0).pieces(where: { $0 == 0x0A }) where !line.isEmpty { isLogged = write(.info, line) }
      guard isLogged else { throw .tryAgain }
    case .log_debug, .log_info, .log_error:
      write(native == .log_debug ? .debug : native == .log_info ? .info : .error, try call.text(0))
    case .log:
      let level = call.int(0)
      guard level >= 1, level <= 4 else { throw .invalid }
      guard write(level == 1 ? .error : level == 2 ? .warning : level == 3 ? .info : .debug, try call.text(1)) else {
        throw .tryAgain
      }
    case .exit, .abort:
      end = native == .exit ? .exited(call.int(0)) : .failed([UInt8]("trapped: abort"))
      throw .end
    case .crypto_sha256:
      guard call.uint(1) <= 65536 else { throw .messageSize }
      try call.buffer(2, count: 32).fill(with: digest([], try call.buffer(0)))
    case .crypto_hmac_sha256:
      guard call.uint(1) >= 1, call.uint(1) <= 64 else { throw .invalid }
      guard call.uint(3) <= 65536 else { throw .messageSize }
      let key = Array(try call.buffer(0)) + [UInt8](repeating: 0, count: 64 - Int(call.uint(1)))
      let inner = digest(key.map { $0 ^ 0x36 }, try call.buffer(2))
      try call.buffer(4, count: 32).fill(with: SHA256.digest(key.map { $0 ^ 0x5C } + inner))
    case .crypto_random:
      guard call.uint(1) <= 65536 else { throw .invalid }
      randomize(try call.buffer(0))
    default: return try lifecycle(native, call)
    }
    return 0
  }

  private func digest(_ prefix: [UInt8], _ bytes: UnsafeMutableRawBufferPointer) -> [UInt8] {
    var digest = SHA256()
    digest.update(prefix)
    digest.update(UnsafeRawBufferPointer(bytes).assumingMemoryBound(to: UInt8.self))
    store.charge((bytes.count + 128) * 32)
    return digest.finish()
  }

  func randomize(_ bytes: UnsafeMutableRawBufferPointer) {
    for offset in stride(from: 0, to: bytes.count, by: 256) {
      UnsafeMutableRawBufferPointer(rebasing: bytes[offset...])
        .fill(with: board.cryptography.random(min(256, bytes.count - offset)))
    }
    store.charge((bytes.count + 128) * 32)
  }

  private func lifecycle(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    if native == .app_get_self_name {
      guard call.uint(1) >= 2 else { throw .invalid }
      try call.answer(app.name, in: 0)
      return Int32(app.name.count)
    }
    // The numbers and words of AkiraOS.
    func state(_ app: App) -> (number: Int32, word: StaticString) {
      app.phase == .running ? (2, "RUNNING") : app.phase == .failed ? (4, "ERROR") : (3, "STOPPED")
    }
    if native == .app_list {
      _ = try call.answer(lines: part.apps.map { .text("%:%", $0.name, [UInt8](state($0).word)) }, in: 0)
      return Int32(part.apps.count)
    }
    let name = try call.text(0)
    guard !name.isEmpty else { throw .invalid }
    guard let other = part.app(name) else { throw .notFound }
    if native == .app_get_status { return state(other).number }
    guard other !== app || native == .app_start else { throw .invalid }
    // These orders last until the next reset; what the server has asked for stays in flash.
    if native == .app_stop {
      part.stop(other)
    } else if other.guest == nil {
      other.startTime = board.now + (native == .app_switch ? 200 : 0)
    }
    yield()
    guard native == .app_switch else { return 0 }
    end = .stopped
    throw .end
  }
}
