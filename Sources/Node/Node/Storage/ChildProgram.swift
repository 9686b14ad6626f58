import Glibc
import Linux
import System

/// A program of the host that runs as a child process, with a socket connected to each of its standard streams.
public final class ChildProgram: Sendable {
  private let process: Pidfd
  /// This process's ends of the child's standard input, output and error.
  private let streams: [Int32]

  /// Returns the path of a program, or `nil` if it is not installed. /usr/local/bin is searched first.
  public static func path(_ name: String) -> String? {
    access("/usr/local/bin/" + name, X_OK) == 0 ? "/usr/local/bin/" + name : SystemProgram.path(name)
  }

  /// Starts a program in a process group of its own.
  public init(_ command: [String], environment: [String: String] = [:]) throws(SystemError) {
    guard let program = Self.path(command[0]) else { throw SystemError("start", command[0], errno: ENOENT) }
    var parentEnds: [Int32] = []
    var childEnds: [Int32] = []
    defer { for descriptor in parentEnds + childEnds { close(descriptor) } }
    for _ in 0..<3 {
      var pair: [Int32] = [-1, -1]
      guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &pair) == 0 else {
        throw SystemError("socketpair", errno: errno)
      }
      parentEnds.append(pair[0])
      childEnds.append(pair[1])
    }
    let variables = environment.map { "\($0.key)=\($0.value)" }
    let pid = try spawn(command, program: program, environment: variables, streams: childEnds, hasOwnGroup: true)
    process = try Pidfd(pid: pid)
    streams = exchange(&parentEnds, with: [])
  }

  deinit { for descriptor in streams { close(descriptor) } }

  /// Sends a signal to the program. It does nothing once the program has exited.
  public func send(signal: Int32) { try? process.send(signal: signal) }

  /// Closes the program's input, and blocks until it has exited.
  ///
  /// - Parameters:
  ///   - onLine: Receives each line of output, and whether it is from standard error.
  ///   - onTick: Is called at least five times a second.
  @discardableResult
  public func finish(onLine: ([UInt8], Bool) -> Void = { _, _ in }, onTick: () -> Void = {}) -> Pidfd.Exit? {
    shutdown(streams[0], Int32(SHUT_WR))
    var outputs = streams.dropFirst().map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var lines: [[UInt8]] = [[], []]
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    while outputs.contains(where: { $0.fd >= 0 }) {
      // The end of the output is not enough to wait for, since the program's children may keep its streams open.
      let hasEnded = process.waitUntilEnded(milliseconds: 0)
      let ready = poll(&outputs, 2, 200)
      if ready == 0, hasEnded { break }
      for index in 0..<2 where ready > 0 && outputs[index].revents != 0 {
        let count = read(outputs[index].fd, &buffer, buffer.count)
        if count <= 0 { outputs[index].fd = -1 }
        for byte in buffer.prefix(max(0, count)) {
          if byte == UInt8(ascii: "\n") {
            onLine(exchange(&lines[index], with: []), index == 1)
          } else {
            lines[index].append(byte)
          }
        }
      }
      onTick()
    }
    for index in 0..<2 where !lines[index].isEmpty { onLine(lines[index], index == 1) }
    return process.waitForExit()
  }
}
