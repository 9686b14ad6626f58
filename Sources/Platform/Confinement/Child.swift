import CConfinement
import CLinux
import Dispatch
import Glibc
import Linux
import Logging
import Synchronization
import System

/// A confined child, as the daemon sees it. Nothing that it says is trusted.
public final class Child: Sendable {
  /// False in a program that has not called ``Role/enter(among:)``, such as a unit test: there a child is a thread.
  static let areProcesses = Atomic(false)

  private static let inheritedVariables = ["LD_LIBRARY_PATH", "OPENSSL_CONF", "SSL_CERT_FILE", "SSL_CERT_DIR"]
  private static let outputBytesMax = 16 << 10
  private static let logger = Logger("children")

  public let channel: Channel
  private let process: Descriptor?
  private let isEnding = Atomic(false)
  private let running = DispatchGroup()

  /// The paths are absolute, and the same inside. Those that do not exist are left out.
  public init(_ role: Role, writable: [String] = [], readable: [String] = []) throws(SystemError) {
    let (near, far) = try Descriptor.pair()
    channel = Channel(near)
    guard Self.areProcesses.load(ordering: .relaxed) else {
      process = nil
      try run { try? role.serve(Channel(far)) }
      return
    }
    let output = try Descriptor.pair()
    let environment = Self.inheritedVariables.compactMap { name in getenv(name).map { "\(name)=\(String(cString: $0))" }
    }
    let pid = withVector(["aether-" + role.name, Role.command, role.name] + writable + ["--"] + readable) { arguments in
      withVector(environment + ["SWIFT_BACKTRACE=enable=no"]) { confine_spawn(arguments, $0, output.1.raw, far.raw) }
    }
    guard pid > 0 else { throw SystemError("spawn", "aether-" + role.name, errno: -pid) }
    process = try Descriptor(result: clinux_pidfd_open(pid), of: "pidfd_open")
    try run { [output = output.0] in self.watch(role.name, output) }
  }

  /// One that an earlier daemon has left listening at this socket; `nil` if there is none.
  public init?(listeningAt name: String, in folder: String) {
    var pid: Int32 = 0
    var user: UInt32 = 0
    guard let socket = try? Descriptor.unixSocket(name, in: folder, clinux_connect),
      clinux_peer(socket.raw, &pid, &user) == 0,
      let process = try? Descriptor(result: clinux_pidfd_open(pid), of: "pidfd_open")
    else { return nil }
    self.process = process
    channel = Channel(socket)
    try? run {
      process.wait(for: POLLIN)
      // After a restart in place it is still a child of this process.
      _ = self.reap()
    }
  }

  private func run(_ work: @escaping @Sendable () -> Void) throws(SystemError) {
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

  private func watch(_ name: String, _ output: Descriptor) {
    var buffer = [UInt8](repeating: 0, count: 2048)
    var left = Self.outputBytesMax
    while left > 0, let count = buffer.withUnsafeMutableBytes(output.read) {
      left -= count
      Self.logger.warning(
        "aether-\(name) reports", ["text": .string(String(decoding: buffer[..<count], as: UTF8.self))])
    }
    guard let cause = reap(), !isEnding.load(ordering: .relaxed) else { return }
    Self.logger.error("aether-\(name) has ended; it is started again when needed", ["cause": .string(cause)])
  }

  /// - Returns: how it failed.
  private func reap() -> String? {
    var code: Int32 = 0
    var signal: Int32 = 0
    guard let process, clinux_pidfd_wait(process.raw, 0, &code, &signal) == 1 else { return nil }
    return signal != 0 ? "signal \(signal)" : code != 0 ? "exit status \(code)" : nil
  }

  /// Handles its messages on a thread, in their order. It is killed when it closes the channel or breaks the protocol.
  ///
  /// - Parameter handle: must not block.
  public func listen<Message: Decodable & Sendable>(
    _ handle: @escaping @Sendable (Message, Channel.Call) -> Void, ended: @escaping @Sendable () -> Void = {}
  ) throws(SystemError) {
    try Thread.start(name: "child-channel", stackBytes: 1 << 20, takesSignals: false) { [self] in
      channel.serve(handle)
      if let process, !isEnding.load(ordering: .relaxed) { clinux_pidfd_signal(process.raw, SIGKILL) }
      ended()
    }
  }

  public func kill() {
    leave()
    if let process { clinux_pidfd_signal(process.raw, SIGKILL) }
  }

  /// Closes the channel, and lets it decide when to exit.
  public func leave() {
    isEnding.store(true, ordering: .relaxed)
    channel.close()
  }

  /// Blocks until it can no longer change any file.
  public func killAndWait() {
    kill()
    running.wait()
  }
}

public struct ChildError: Error, CustomStringConvertible {
  public let description: String

  public init(_ description: String) { self.description = description }
}
