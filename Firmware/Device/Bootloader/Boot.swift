import DataItems
import DeviceUpdates
import Flash
import Port
import Update

/// The bootloader: swaps and checks images, starts the one in the primary slot, and takes a new one on the console if there
/// is none that works.
@main struct Boot {
  /// After a crash, so that an image that is valid but never answers can be replaced too. A single line may be
  /// USB, which takes a while to appear at the host.
  private static var listening: UInt64 { port_serial_count() == 1 ? 3000 : 500 }
  /// How long a client may then be silent.
  private static var patience: UInt64 { 10_000 }

  static func main() {
    let flash = BoardFlash()
    guard let image = try? Bootloader.run(flash, .ofPort, verify: isValidSignature) else {
      SerialLine.console.print([UInt8]("boot: no image that may run; waiting for one by SMP on this line\n"))
      recover(flash, until: nil)
      port_reset()
    }
    let cause = port_last_reset().cause
    if cause == RESET_FAULT || cause == RESET_WATCHDOG, recover(flash, until: port_milliseconds() + listening) {
      port_reset()
    }
    SerialLine.console.print([UInt8]("boot: starting ") + image.release.version.text + [10])
    port_start_image(UInt32(FlashLayout.ofPort.primary.offset + image.headerSize))
  }

  /// Serves SMP until the client asks for a reset, or none has spoken by the deadline.
  ///
  /// - Returns: whether a client has spoken; it may have changed the primary slot.
  @discardableResult
  private static func recover(_ flash: BoardFlash, until deadline: UInt64?) -> Bool {
    var (deadline, hasClient, isDone) = (deadline, false, false)
    let server = SMPServer.recovery(flash, .ofPort, verify: isValidSignature) { isDone = true }
    while !isDone, port_milliseconds() < deadline ?? .max {
      port_feed_watchdog()
      let answer = server.receive(console: SerialLine.console.read() ?? []).answer
      if answer.isEmpty {
        port_sleep(deadline ?? .max)
      } else {
        SerialLine.console.write(answer)
        hasClient = true
        deadline = deadline.map { _ in port_milliseconds() + patience }
      }
    }
    return hasClient
  }
}
