import CLinux
import Glibc
import System

/// A run of a program that is killed, with its children, if it does not exit in time.
struct TimedRun {
  enum Outcome: Equatable {
    case exited(status: Int32)
    case killed(signal: Int32)
    case timedOut
  }

  private static let environment = ["PATH=/usr/sbin:/usr/bin:/sbin:/bin", "LC_ALL=C"]
  private static let outputBytesMax = 1000
  private static let pollMicroseconds: UInt32 = 2000
  /// A process that waits for a broken disk survives SIGKILL, so the wait after the signal is limited too.
  private static let killTimeout = Duration.seconds(2)

  let outcome: Outcome
  /// The start of what the program has written to standard output and standard error.
  let output: String

  /// Runs the command, and blocks until it has ended or the timeout has passed.
  init(_ command: [String], timeout: Duration) throws(SystemError) {
    let input = try FileDescriptor.open("/dev/null")
    var ends: [Int32] = [-1, -1]
    let result = clinux_pipe(&ends)
    guard result >= 0 else { throw SystemError("pipe", errno: -result) }
    let reader = FileDescriptor(owning: ends[0])
    let writer = FileDescriptor(owning: ends[1])
    reader.setBlocking(false)
    let pid = try spawn(
      command, environment: Self.environment, streams: [input.raw, writer.raw, writer.raw], hasOwnGroup: true)

    var bytes: [UInt8] = []
    var buffer = [UInt8](repeating: 0, count: 65_536)
    let outcome = try Self.wait(for: pid, timeout: timeout) {
      // Output beyond the limit is read too, so that the program does not block on a full pipe.
      let count = read(reader.raw, &buffer, buffer.count)
      if count > 0 { bytes += buffer.prefix(min(count, Self.outputBytesMax - bytes.count)) }
    }
    if outcome == .timedOut {
      kill(-pid, SIGKILL)
      _ = try Self.wait(for: pid, timeout: Self.killTimeout) {}
    }
    self.outcome = outcome
    output = String(decoding: bytes, as: UTF8.self)
  }

  /// Reaps a child. It calls `readOutput` at intervals while the child runs, and once after it has ended.
  private static func wait(for pid: pid_t, timeout: Duration, readOutput: () -> Void) throws(SystemError) -> Outcome {
    let start = SystemClock.monotonic
    while true {
      var status: Int32 = 0
      let reaped = waitpid(pid, &status, WNOHANG)
      guard reaped >= 0 else { throw SystemError("wait for", "process \(pid)", errno: errno) }
      readOutput()
      if reaped == pid {
        let signal = status & 0x7f
        return signal == 0 ? .exited(status: status >> 8) : .killed(signal: signal)
      }
      if .nanoseconds(SystemClock.monotonic - start) >= timeout { return .timedOut }
      usleep(pollMicroseconds)
    }
  }
}
