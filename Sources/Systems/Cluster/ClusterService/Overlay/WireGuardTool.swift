import Crypto
import Glibc
import HostPrograms
import Linux
import System

/// Runs wg(8) with pipes as its only connection to the daemon.
///
/// Since Ubuntu 25.04, AppArmor lets `wg` use no file outside `/etc/wireguard`, not even through an inherited
/// descriptor. AppArmor does not restrict pipes, and `wg` can open one as `/dev/stdin`.
enum WireGuardTool {
  /// The input is written before the program starts, so it must fit into a pipe, which holds at least one page.
  static let inputBytesMax = 4096
  /// `wg` waits without a limit for a wireguard-go that does not answer.
  private static let timeoutSeconds: Int32 = 60

  /// Returns the path of `wg`. If it is not installed, the error names its package.
  static func path() throws(SystemError) -> String {
    guard let path = HostProgram.wg.path else {
      throw SystemError("start", "wg (package wireguard-tools)", errno: ENOENT)
    }
    return path
  }

  /// Runs `wg` and blocks until it has exited.
  ///
  /// - Returns: Its standard output. That may contain the private key, so an error quotes only standard error.
  @discardableResult
  static func run(_ arguments: [String], input: Secret = Secret([])) throws(SystemError) -> String {
    let inputReader = try pipe(holding: input)
    let outputEnds = try FileDescriptor.Pipe().split()
    let outputReader = FileDescriptor(owning: outputEnds.reader)
    let outputWriter = FileDescriptor(owning: outputEnds.writer)
    let errorsEnds = try FileDescriptor.Pipe().split()
    let errorsReader = FileDescriptor(owning: errorsEnds.reader)
    let errorsWriter = FileDescriptor(owning: errorsEnds.writer)
    let streams = [inputReader.raw, outputWriter.raw, errorsWriter.raw]
    let pid = try spawn(["wg"] + arguments, program: try path(), environment: ["LC_ALL=C"], streams: streams)
    // The reads below reach the end only if the program holds the last write ends.
    close(outputWriter.release())
    close(errorsWriter.release())
    let isLate = !hasAnswered(outputReader)
    if isLate { kill(pid, SIGKILL) }
    // Its messages are much shorter than a pipe's capacity, so it cannot block on them while the output is read.
    let output = Result { () throws(SystemError) in try outputReader.readAll(limit: .max) }
    let errors = Result { () throws(SystemError) in try errorsReader.readAll(limit: .max) }
    var status: Int32 = 0
    while waitpid(pid, &status, 0) < 0 {
      if errno != EINTR { throw SystemError("wait for", "wg", errno: errno) }
    }
    if isLate { throw SystemError("wg", "(killed after \(timeoutSeconds) seconds)", errno: ETIMEDOUT) }
    guard status == 0 else {
      let lines = String(decoding: try errors.get(), as: UTF8.self).split(separator: "\n")
      throw SystemError("wg", "(\(lines.joined(separator: " ").prefix(400)))", errno: EIO)
    }
    return String(decoding: try output.get(), as: UTF8.self)
  }

  /// Waits until `wg` prints or exits, which it does only after its exchange with the interface.
  private static func hasAnswered(_ output: borrowing FileDescriptor) -> Bool {
    var polled = pollfd(fd: output.raw, events: Int16(POLLIN), revents: 0)
    while true {
      let count = poll(&polled, 1, timeoutSeconds * 1000)
      if count >= 0 || errno != EINTR { return count != 0 }
    }
  }

  /// Returns the read end of a pipe that holds `input` and whose write end is closed.
  private static func pipe(holding input: Secret) throws(SystemError) -> FileDescriptor {
    precondition(input.count <= inputBytesMax)
    let ends = try FileDescriptor.Pipe().split()
    let reader = FileDescriptor(owning: ends.reader)
    let writer = FileDescriptor(owning: ends.writer)
    try input.withBytes { (bytes) throws(SystemError) in try writer.writeAll(bytes) }
    return reader
  }
}
