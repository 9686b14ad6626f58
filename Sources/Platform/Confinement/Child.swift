import CConfinement
import CLinux
import Dispatch
import Glibc
import Linux
import Logging
import Synchronization
import System

/// The daemon's handle on a confined child process. Nothing that the child sends is trusted.
public final class Child: Sendable {
  /// Whether children run as processes. In a program that has not called ``Role/enter(among:)``, such as a unit test,
  /// they run as threads.
  static let usesProcesses = Atomic(false)

  private static let inheritedVariables = ["LD_LIBRARY_PATH", "OPENSSL_CONF", "SSL_CERT_FILE", "SSL_CERT_DIR"]
  private static let outputBytesMax = 16 << 10
  private static let logger = Logger("children")

  public let channel: Channel
  /// The pidfd of the child, or `nil` if the child is a thread.
  private let process: Descriptor?
  private let isExitExpected = Atomic(false)
  private let running = DispatchGroup()

  /// Whether the child is a process, and so can outlive the daemon.
  public var isProcess: Bool { process != nil }

  /// Starts a child that can reach only the given paths.
  ///
  /// The paths must be absolute, and are the same inside the child. Paths that do not exist are left out.
  public init(_ role: Role, writable: [String] = [], readable: [String] = []) throws(SystemError) {
    let (daemonEnd, childEnd) = try Descriptor.pair()
    channel = Channel(daemonEnd)
    guard Self.usesProcesses.load(ordering: .relaxed) else {
      process = nil
      try startThread { try? role.serve(Channel(childEnd)) }
      return
    }
    let (outputReader, outputWriter) = try Descriptor.pair()
    let environment = Self.inheritedVariables.compactMap { name in
      getenv(name).map { "\(name)=\(String(cString: $0))" }
    }
    let commandLine: [String] = ["aether-" + role.name, Role.command, role.name] + writable + ["--"] + readable
    let pid = withCStringArray(commandLine) { arguments in
      withCStringArray(environment + ["SWIFT_BACKTRACE=enable=no"]) { variables in
        confine_spawn(arguments, variables, outputWriter.raw, childEnd.raw)
      }
    }
    guard pid > 0 else { throw SystemError("spawn", "aether-" + role.name, errno: -pid) }
    process = try Descriptor(result: clinux_pidfd_open(pid), of: "pidfd_open")
    try startThread { self.supervise(role.name, outputReader) }
  }

  /// Connects to a child that an earlier daemon left listening on this socket. Returns `nil` if there is none.
  public init?(listeningAt name: String, in folder: String) {
    var pid: Int32 = 0
    var user: UInt32 = 0
    guard let socket = try? Descriptor.unixSocket(name, in: folder, clinux_connect),
      clinux_peer(socket.raw, &pid, &user) == 0,
      let process = try? Descriptor(result: clinux_pidfd_open(pid), of: "pidfd_open")
    else { return nil }
    self.process = process
    channel = Channel(socket)
    try? startThread {
      process.wait(for: POLLIN)
      // If the daemon has restarted in place, the process is still its child and must be reaped.
      _ = self.reap()
    }
  }

  /// Runs `work` on a thread that ``killAndWait()`` waits for. Kills the child if the thread cannot start.
  private func startThread(_ work: @escaping @Sendable () -> Void) throws(SystemError) {
    running.enter()
    do {
      try Thread.start(name: "child", stackBytes: 8 << 20, takesSignals: false) {
        work()
        self.running.leave()
      }
    } catch {
      running.leave()
      kill()
      throw error
    }
  }

  /// Logs what the child prints, up to a limit. Then waits for its exit, and logs an unexpected failure.
  private func supervise(_ name: String, _ output: Descriptor) {
    var buffer = [UInt8](repeating: 0, count: 2048)
    var remainingBytes = Self.outputBytesMax
    while remainingBytes > 0, let count = buffer.withUnsafeMutableBytes(output.read) {
      remainingBytes -= count
      Self.logger.warning(
        "aether-\(name) reports", ["text": .string(String(decoding: buffer[..<count], as: UTF8.self))])
    }
    guard let cause = reap(), !isExitExpected.load(ordering: .relaxed) else { return }
    Self.logger.error("aether-\(name) has ended; it is started again when needed", ["cause": .string(cause)])
  }

  /// Waits for the process to exit. Returns the cause if it has failed.
  private func reap() -> String? {
    var code: Int32 = 0
    var signal: Int32 = 0
    guard let process, clinux_pidfd_wait(process.raw, 0, &code, &signal) == 1 else { return nil }
    if signal != 0 { return "signal \(signal)" }
    return code != 0 ? "exit status \(code)" : nil
  }

  /// Handles the child's messages in order on a new thread. The child is killed if it closes the channel or violates
  /// the protocol.
  ///
  /// - Parameters:
  ///   - handle: Handles one message. It must not block.
  ///   - ended: Runs after the channel has closed.
  public func listen<Message: Decodable & Sendable>(
    _ handle: @escaping @Sendable (Message, Channel.Call) -> Void, ended: @escaping @Sendable () -> Void = {}
  ) throws(SystemError) {
    try Thread.start(name: "child-channel", stackBytes: 1 << 20, takesSignals: false) { [self] in
      channel.serve(handle)
      if let process, !isExitExpected.load(ordering: .relaxed) { clinux_pidfd_signal(process.raw, SIGKILL) }
      ended()
    }
  }

  public func kill() {
    detach()
    if let process { clinux_pidfd_signal(process.raw, SIGKILL) }
  }

  /// Closes the channel without killing the child, which decides itself when to exit.
  public func detach() {
    isExitExpected.store(true, ordering: .relaxed)
    channel.close()
  }

  /// Kills the child, and blocks until it can no longer change any file.
  public func killAndWait() {
    kill()
    running.wait()
  }
}

/// A failure of a child or of the channel to it.
public struct ChildError: Error, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
}
