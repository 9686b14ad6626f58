@preconcurrency import Dispatch
import Client
import Glibc
import Model
import Net
import System

/// Runs a script on Deno, which gets no permissions: ``ScriptCalls`` makes its calls.
enum Deno {
  private static let forwardedSignals = [SIGINT, SIGTERM, SIGHUP]

  /// Runs a script, makes its calls and forwards signals to it, until it exits.
  ///
  /// - Returns: Deno's exit status, or 128 plus the number of the signal that ended it.
  static func run(_ script: String, arguments: [String]) async throws -> Int32 {
    let modules = try ScriptModules(script: script)
    let folder = try makeTemporaryFolder()
    defer {
      do { try Files.removeTree(folder) } catch { Output.error("cannot remove the script's modules: \(error)") }
    }
    let importMap = try modules.write(to: folder)
    let command =
      ["deno", "run", "--quiet", "--no-prompt", "--no-config", "--no-lock", "--no-remote", "--no-npm"]
      + ["--no-code-cache", "--import-map", importMap, modules.main] + arguments

    var sockets: [Int32] = [-1, -1]
    let kind = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
    guard socketpair(AF_UNIX, kind, 0, &sockets) == 0 else { throw SystemError("socketpair", errno: errno) }
    let loops = try EventLoopGroup(count: 1)
    defer { loops.shutdown() }
    let channel = try await ByteStream(adopting: sockets[0], on: loops.next())

    // The handlers are installed before Deno starts, so that no signal ends this program and leaves Deno running.
    let (signals, received) = AsyncStream.makeStream(of: Int32.self)
    let sources = forwardedSignals.map { number in
      signal(number, SIG_IGN)
      let source = DispatchSource.makeSignalSource(signal: number)
      source.setEventHandler { received.yield(number) }
      source.resume()
      return source
    }
    defer { for source in sources { source.cancel() } }
    let pid = try start(command, channel: FileDescriptor(owning: sockets[1]), cache: folder + "/cache")
    let forwarding = Task { for await number in signals { kill(pid, number) } }
    defer { forwarding.cancel() }
    async let status = Thread.attempt(name: "deno") { try exitStatus(of: pid) }
    await ScriptCalls(on: channel.loop).serve(channel)
    return try await status
  }

  /// Starts Deno with `channel` as file descriptor 3, and returns its process ID.
  private static func start(_ command: [String], channel: consuming FileDescriptor, cache: String) throws -> pid_t {
    // Only these variables are inherited, since others could configure Deno or grant it permissions.
    let inherited = ["NO_COLOR", "FORCE_COLOR", "TERM", "TZ", "LANG", "LC_ALL", "PATH", "HOME", "LD_LIBRARY_PATH"]
      .compactMap { name in getenv(name).map { name + "=" + String(cString: $0) } }
    let denoVariables = ["NODE_CHANNEL_FD=3", "DENO_DIR=" + cache, "DENO_NO_UPDATE_CHECK=1", "DENO_NO_PACKAGE_JSON=1"]
    let streams = [STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO, channel.raw]
    // The channel must stay open until Deno has its own copy.
    defer { withExtendedLifetime(channel) {} }
    do { return try spawn(command, environment: inherited + denoVariables, streams: streams) } catch {
      guard error.errno == ENOENT else { throw error }
      throw APIError(
        .notFound,
        "scripts need Deno 2.3 or newer, and no deno is in PATH; install it with `pipx install deno`, "
          + "or as https://docs.deno.com/runtime/getting_started/installation/ describes")
    }
  }

  /// Blocks until the process has exited, and returns its status, or 128 plus the number of the signal that ended it.
  private static func exitStatus(of pid: pid_t) throws -> Int32 {
    var status: Int32 = 0
    while waitpid(pid, &status, 0) < 0 {
      if errno != EINTR { throw SystemError("wait for", "deno", errno: errno) }
    }
    let signal = status & 0x7f
    return signal == 0 ? status >> 8 : 128 + signal
  }

  private static func makeTemporaryFolder() throws -> String {
    let parent = getenv("TMPDIR").map { String(cString: $0) }?.nonEmpty ?? "/tmp"
    var template = Array((Files.resolved(parent) + "/aether-XXXXXX").utf8CString)
    guard mkdtemp(&template) != nil else { throw SystemError("create", "a directory in \(parent)", errno: errno) }
    return String(decoding: template.dropLast().map(UInt8.init(bitPattern:)), as: UTF8.self)
  }
}
