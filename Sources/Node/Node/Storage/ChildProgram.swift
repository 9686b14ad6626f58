import Glibc
import Linux
import System

/// A program of the distribution that runs beside this process, with a connection to each of its standard streams.
public final class ChildProgram: Sendable {
  private let process: Pidfd
  /// This side of its input, output and errors.
  private let streams: [Int32]

  /// - Returns: `nil` if it is not installed.
  public static func path(_ name: String) -> String? {
    access("/usr/local/bin/" + name, X_OK) == 0 ? "/usr/local/bin/" + name : SystemProgram.path(name)
  }

  public init(_ words: [String], environment: [String: String] = [:]) throws(SystemError) {
    guard let program = Self.path(words[0]) else { throw SystemError("start", words[0], errno: ENOENT) }
    var near: [Int32] = []
    var far: [Int32] = []
    defer { for descriptor in near + far { close(descriptor) } }
    for _ in 0..<3 {
      var pair: [Int32] = [-1, -1]
      guard socketpair(AF_UNIX, Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue), 0, &pair) == 0 else {
        throw SystemError("socketpair", errno: errno)
      }
      near.append(pair[0])
      far.append(pair[1])
    }
    let variables = environment.map { "\($0.key)=\($0.value)" }
    let pid = try spawn(words, program: program, environment: variables, streams: far, hasOwnGroup: true)
    process = try Pidfd(pid: pid)
    streams = exchange(&near, with: [])
  }

  deinit { for descriptor in streams { close(descriptor) } }

  /// Does nothing once it has ended.
  public func send(signal: Int32) { try? process.send(signal: signal) }

  /// Closes its input, and blocks until it has ended.
  ///
  /// - Parameters:
  ///   - take: gets each line, and whether that is from standard error.
  ///   - meanwhile: called at least five times a second.
  @discardableResult
  public func finish(take: ([UInt8], Bool) -> Void = { _, _ in }, meanwhile: () -> Void = {}) -> Pidfd.Exit? {
    shutdown(streams[0], Int32(SHUT_WR))
    var waits = streams.dropFirst().map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
    var lines: [[UInt8]] = [[], []]
    var buffer = [UInt8](repeating: 0, count: 64 << 10)
    while waits.contains(where: { $0.fd >= 0 }) {
      // What it has started may keep its streams open.
      let hasEnded = process.waitUntilEnded(milliseconds: 0)
      let ready = poll(&waits, 2, 200)
      if ready == 0, hasEnded { break }
      for index in 0..<2 where ready > 0 && waits[index].revents != 0 {
        let count = read(waits[index].fd, &buffer, buffer.count)
        if count <= 0 { waits[index].fd = -1 }
        for byte in buffer.prefix(max(0, count)) {
          if byte == 10 { take(exchange(&lines[index], with: []), index == 1) } else { lines[index].append(byte) }
        }
      }
      meanwhile()
    }
    for index in 0..<2 where !lines[index].isEmpty { take(lines[index], index == 1) }
    return process.waitForExit()
  }
}
