import DataItems
import DeviceProtocol
import DeviceRuntime
import Glibc
import System

/// What firmware is on Linux: the code of the running image is put into a file, and run if it is a program or a script.
/// The device is unhealthy once that has failed, so an image on trial is then rolled back.
final class FirmwareProgram: DevicePart {
  private static let graceMilliseconds = 2000
  private static let setpriv = "/usr/bin/setpriv"

  private let device: Device
  private var process: pid_t?
  private(set) var problems: [[UInt8]] = []

  init(_ device: Device, code: [UInt8], isOnTrial: Bool, path: String) throws {
    self.device = device
    guard !code.isEmpty else {
      unlink(path)
      return
    }
    let isProgram = code.starts(with: "#!".utf8) || code.starts(with: "\u{7F}ELF".utf8)
    // Such an image is likely meant for another kind of device.
    if isOnTrial, !isProgram, access(path, X_OK) == 0 {
      fail("would be replaced by an image that is not a program")
      return
    }
    try Files.replace(path, with: code, mode: isProgram ? 0o700 : 0o600, durable: false)
    if isProgram { start(path) }
  }

  func handle(_ operation: DeviceOperation, _ arguments: DataItem, reply: @escaping (Outcome) -> Void) -> Bool { false }

  func advance(now: UInt64) -> UInt64? {
    guard let process else { return nil }
    var status: Int32 = 0
    guard waitpid(process, &status, WNOHANG) != 0 else { return now + 250 }
    self.process = nil
    let end = status & 0x7F == 0 ? "exited with status \(status >> 8)" : "was killed by signal \(status & 0x7F)"
    if status != 0 { fail(end) }
    return status == 0 ? nil : now
  }

  /// Two versions must not run at once, so this waits.
  func prepareForReset() {
    guard let process = process.take() else { return }
    kill(-process, SIGTERM)
    for _ in 0..<Self.graceMilliseconds / 10 {
      guard waitpid(process, nil, WNOHANG) == 0 else { return }
      usleep(10_000)
    }
    kill(-process, SIGKILL)
    waitpid(process, nil, 0)
  }

  private func start(_ path: String) {
    // So that it does not run twice after this process was killed.
    let words = (access(Self.setpriv, X_OK) == 0 ? [Self.setpriv, "--pdeathsig", "KILL", "--"] : []) + [path]
    do { process = try spawn(words, hasOwnGroup: true) } catch {
      fail("cannot be started: \(SystemError.message(errno: error.errno))")
    }
  }

  private func fail(_ what: String) {
    problems = [Array("the firmware's program \(what)".utf8)]
    device.log(.error, source: .text("firmware"), problems[0])
  }
}
