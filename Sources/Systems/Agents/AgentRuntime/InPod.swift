import Bridge
import Glibc
import System

/// What a cell's supervisor and the node do for an agent, for a pod of Kubernetes, whose image may have no other program.
public enum InPod {
  private static let program = "/proc/self/exe"

  /// For the init container.
  public static func install(at path: String) throws {
    try Files.replace(path, with: Files.read(program, limit: 1 << 30), mode: 0o755, durable: false)
  }

  /// The first process: runs `serve`, passes SIGTERM on to it, and reaps orphans.
  ///
  /// - Returns: its exit status.
  public static func supervise() throws -> Int32 {
    var signals = sigset_t()
    for number in [SIGTERM, SIGCHLD] { sigaddset(&signals, number) }
    let streams = [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO].map { Stream(owning: fcntl($0, F_DUPFD_CLOEXEC, 3)) }
    let pid = try Spawned(
      [Files.resolved(program), "serve"], in: ".", environment: Configuration().environment, on: streams
    ).pid
    // Its commands are to be killed for memory before it is.
    try? Files.write(Files.text("/proc/self/oom_score_adj"), to: "/proc/\(pid)/oom_score_adj")
    sigprocmask(SIG_BLOCK, &signals, nil)
    while true {
      var status: Int32 = 0
      while case let ended = waitpid(-1, &status, WNOHANG), ended > 0 {
        if ended == pid { return status & 0x7f == 0 ? status >> 8 & 0xff : 128 + status & 0x7f }
      }
      if sigwaitinfo(&signals, nil) == SIGTERM { kill(pid, SIGTERM) }
    }
  }

  /// The first process of a machine without one: reaps orphans until SIGTERM.
  public static func idle() {
    var signals = sigset_t()
    sigaddset(&signals, SIGTERM)
    sigprocmask(SIG_BLOCK, &signals, nil)
    signal(SIGCHLD, SIG_IGN)
    while sigwaitinfo(&signals, nil) != SIGTERM {}
  }

  /// For the kubelet's probes, which cannot reach the loopback address.
  public static func probe(_ address: String) throws {
    let response = try Incoming(.get, "/health", to: address, patience: .seconds(30))
    if !response.status.isSuccess { throw Failure(response.reason()) }
  }

  /// Becomes a command, after a line with its pid: Kubernetes' exec has no directory, variables or signals.
  ///
  /// - Parameter words: `NAME=VALUE`s, `--`, and the command.
  /// - Returns: what shells do for a command that cannot be run.
  public static func run(_ words: [String], in directory: String) throws -> Int32 {
    setpgid(0, 0)
    try Stream(owning: dup(STDOUT_FILENO)).write(Array("\(getpid())\n".utf8))
    guard chdir(directory) == 0 else { throw SystemError("enter", directory, errno: errno) }
    for variable in words.prefix(while: { $0 != "--" }) { putenv(strdup(variable)) }
    for number in [SIGPIPE, SIGXFSZ] { signal(number, SIG_DFL) }
    let command = words.drop { $0 != "--" }.dropFirst()
    execvp(command.first ?? "", command.map { strdup($0) } + [nil])
    let code = errno
    try Stream(owning: STDERR_FILENO).write(Array("\(command.first ?? ""): \(SystemError.message(errno: code))\n".utf8))
    return code == ENOENT ? 127 : 126
  }

  /// Carries the node's connections to ports of the pod, and those to the egress proxy, over its input and output.
  public static func bridge(proxy: String) throws {
    endPredecessor()
    var listener: Int32?
    for _ in 0..<200 where listener == nil {
      listener = try? Stream.socket(proxy, listens: true)
      if listener == nil { usleep(10_000) }
    }
    let (bridge, socket) = (try Bridge(.sandbox), try listener ?? Stream.socket(proxy, listens: true))
    var reading = flock()
    reading.l_type = Int16(F_RDLCK)
    _ = fcntl(open(program, O_RDONLY), F_SETLK, &reading)
    try Thread.start(name: "proxy") {
      Stream.accept(from: socket) { bridge.open(dup($0.descriptor.raw), to: 0) }
    }
    try bridge.run(input: STDIN_FILENO, output: STDOUT_FILENO, acceptedMax: 4096) { connect(to: $0) }
  }

  /// Joins its input and output to a port, since Kubernetes' port-forward does not enter the guest of a Kata pod.
  public static func forward(port: UInt16) throws {
    guard let raw = connect(to: port) else {
      throw Failure("nothing accepts connections on port \(port) of 127.0.0.1 or ::1")
    }
    let (socket, input, output) = (Stream(owning: raw), Stream(owning: STDIN_FILENO), Stream(owning: STDOUT_FILENO))
    try Thread.start(name: "input") {
      // A server may answer and close without reading everything.
      while let bytes = try? input.read(), (try? socket.write(bytes)) != nil {}
      shutdown(raw, Int32(SHUT_WR))
    }
    while let bytes = try socket.read() { try output.write(bytes) }
  }

  /// Kubernetes does not end a command whose connection has died. The lock is on the program, which nobody can delete.
  private static func endPredecessor() {
    var holder = flock()
    holder.l_type = Int16(F_WRLCK)
    guard let file = try? FileDescriptor.open(program), fcntl(file.raw, F_GETLK, &holder) == 0 else { return }
    if holder.l_type != Int16(F_UNLCK), holder.l_pid > 0 { kill(holder.l_pid, SIGKILL) }
  }

  /// To 127.0.0.1, or else to ::1.
  private static func connect(to port: UInt16) -> Int32? {
    func attempt<Address>(_ family: Int32, _ address: Address) -> Int32? {
      guard case let raw = socket(family, Int32(SOCK_STREAM.rawValue), 0), raw >= 0 else { return nil }
      let socket = FileDescriptor(owning: raw)
      // It waits only for a server that does not accept, and all other connections wait with it.
      setsockopt(raw, SOL_SOCKET, SO_SNDTIMEO, [timeval(tv_sec: 0, tv_usec: 200_000)], 16)
      setsockopt(raw, Int32(IPPROTO_TCP), TCP_NODELAY, [Int32(1)], 4)
      let result = withUnsafeBytes(of: address) {
        Glibc.connect(raw, $0.assumingMemoryBound(to: sockaddr.self).baseAddress, socklen_t($0.count))
      }
      return result == 0 ? socket.release() : nil
    }
    var (four, six) = (sockaddr_in(), sockaddr_in6())
    (four.sin_family, four.sin_port) = (sa_family_t(AF_INET), port.bigEndian)
    four.sin_addr.s_addr = UInt32(0x7f00_0001).bigEndian
    (six.sin6_family, six.sin6_port, six.sin6_addr) = (sa_family_t(AF_INET6), port.bigEndian, in6addr_loopback)
    return attempt(AF_INET, four) ?? attempt(AF_INET6, six)
  }
}
