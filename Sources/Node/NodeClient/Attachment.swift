import System
import Client
import Arguments
@preconcurrency import Dispatch
import Glibc
import JSON
import Model
import WebSocket

/// Connects a command in a cell to the streams of this program.
public struct Attachment {
  public static let options: [Option] = [
    .flag("stdin", "i", "Pass standard input to the command"), .flag("tty", "t", "Allocate a terminal"),
    .value("user", "u", "USER", "User, or USER:GROUP, by name or number"),
    .value("workdir", "w", "DIR", "Working directory"),
    .value("env", "e", "NAME=VALUE", "Environment variable; NAME alone passes its current value", isRepeatable: true),
  ]

  /// The parameters for the command after `--`, with its user, directory and variables.
  public static func query(ofCommand arguments: ParsedArguments) throws -> [String] {
    let variables = try RunOptions.variables(arguments).map { "\($0)=\($1)" }
    return [
      ("command", arguments.all("entrypoint").filter { !$0.isEmpty } + arguments.rest), ("user", arguments.all("user")),
      ("directory", arguments.all("workdir")), ("env", variables),
    ].flatMap { name, values in values.map { "\(name)=\(APIClient.segment($0))" } }
  }

  public let socket: WebSocket
  private let hasTerminal: Bool
  private let hasInput: Bool

  public init(
    _ path: String, query: [String] = [], hasInput: Bool, wantsTerminal: Bool = false, _ arguments: ParsedArguments,
    _ client: APIClient
  )
    async throws
  {
    hasTerminal = wantsTerminal || arguments.flag("tty")
    self.hasInput = hasInput
    if hasTerminal, hasInput, isatty(STDIN_FILENO) != 1 {
      throw UsageError("-t needs a terminal on standard input", path: arguments.path)
    }
    if arguments.flag("tty"), isatty(STDOUT_FILENO) != 1, isatty(STDERR_FILENO) == 1 {
      Output.error("warning: -t changes line ends and mixes errors into the output, which damages dumps and archives")
    }
    var query = query + ["stdin=\(hasInput)", "tty=\(hasTerminal)"]
    if hasTerminal, let size = TerminalSize.now(), size.ws_col > 0, size.ws_row > 0 {
      query += ["columns=\(size.ws_col)", "rows=\(size.ws_row)"]
    }
    socket = try await SocketClient(client).connect(
      "\(path)?\(query.joined(separator: "&"))", subprotocol: "aether.exec.v1")
  }

  /// For a console, which takes no parameters.
  public init(console path: String, _ client: APIClient) async throws {
    (hasInput, hasTerminal) = (true, isatty(STDIN_FILENO) == 1)
    socket = try await SocketClient(client).connect(path, subprotocol: "aether.exec.v1")
  }

  /// Carries the bytes of a connection until either side ends it, and closes it.
  public static func tunnel(_ connection: Int32, to path: String, _ client: SocketClient) async throws {
    let file = FileDescriptor(owning: connection)
    let socket = try await client.connect(path, subprotocol: "aether.exec.v1")
    Input.forward(from: try file.duplicate().release(), to: socket)
    defer { shutdown(file.raw, Int32(SHUT_RDWR)) }
    while case .binary(let bytes) = try await socket.receive() {
      if bytes.first == Channel.exit {
        _ = try status(of: JSON.parse(Array(bytes.dropFirst())))
        break
      }
      let sent = await Thread.run(name: "tunnel") {
        bytes[...].dropFirst().withUnsafeBytes { send(connection, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      }
      if sent != bytes.count - 1 { break }
    }
    await socket.close()
  }

  /// - Returns: the exit status of the command.
  public func run(forwardsSignals: Bool = false) async throws -> Int32 {
    let terminal = hasTerminal && hasInput ? TerminalMode { cfmakeraw(&$0) } : nil
    defer { terminal?.restore() }
    let signals = forwardsSignals && terminal == nil ? [SIGINT, SIGTERM, SIGHUP, SIGQUIT].compactMap(forward) : []
    defer { for source in signals { source.cancel() } }
    if hasTerminal { TerminalSize.follow(socket) }
    if hasInput { Input.forward(to: socket) }
    // A machine first says that it is ready.
    while true { if let status = try await receive() { return status } }
  }

  /// Passes a signal on to the command. The second one ends this program, and so the command.
  private func forward(_ number: Int32) -> (any DispatchSourceSignal)? {
    // One that is ignored stays so, as with nohup(1).
    guard signal(number, SIG_IGN) == nil else { return nil }
    let source = DispatchSource.makeSignalSource(signal: number)
    source.setEventHandler { [socket] in
      if number != SIGHUP { signal(number, SIG_DFL) }
      Task { try await socket.send([Channel.signal, UInt8(number)]) }
    }
    source.resume()
    return source
  }

  /// Channels, see `ExecChannel` of the gateway and the description of `/v1/cells/{name}/exec`.
  enum Channel {
    static let stdin: UInt8 = 0
    static let stdout: UInt8 = 1
    static let stderr: UInt8 = 2
    static let endOfInput: UInt8 = 3
    static let terminalSize: UInt8 = 4
    static let exit: UInt8 = 5
    static let signal: UInt8 = 6
    static let ready: UInt8 = 7
  }

  /// Prints output until the command ends.
  ///
  /// - Returns: its exit status; `nil` when the cell of a run has become ready.
  public func receive() async throws -> Int32? {
    while let message = try await next() {
      guard case .binary(let bytes) = message, let channel = bytes.first else { continue }
      let content = Array(bytes.dropFirst())
      switch channel {
      case Channel.stdout: try Output.write(content)
      case Channel.stderr: try Output.write(content, to: STDERR_FILENO)
      case Channel.exit:
        let exit = try JSON.parse(content)
        if let message = exit["message"]?.stringValue { Output.error(message) }
        return try Attachment.status(of: exit)
      case Channel.ready: return nil
      default: continue
      }
    }
    throw APIError(.unavailable, "the connection ended before the command did")
  }

  private func next() async throws -> WebSocketMessage? {
    do { return try await socket.receive() } catch WebSocketError.closed {
      throw APIError(
        .unavailable, "the connection was closed: the daemon has stopped, or your token or permissions have ended")
    }
  }

  /// The exit status to end with, from the last message of the exec session.
  ///
  /// - Throws: ``APIError`` when the command could not be run.
  static func status(of exit: JSON) throws(APIError) -> Int32 {
    if let error = APIError(envelope: exit) { throw error }
    if let signal = exit["signal"]?.integerValue { return 128 + Int32(truncatingIfNeeded: signal & 0x7F) }
    return Int32(truncatingIfNeeded: (exit["code"]?.integerValue ?? 1) & 0xFF)
  }

  /// Reads standard input on its own thread, because the read blocks.
  private enum Input {
    /// Chunks waiting to be sent. When the queue is full, the thread stops reading until the command has consumed one.
    private static let pieceCountMax = 16

    /// Closes any other descriptor than standard input at its end.
    static func forward(from input: Int32 = STDIN_FILENO, to socket: WebSocket) {
      let (pieces, continuation) = AsyncStream.makeStream(of: [UInt8].self)
      // Starts at zero and is signalled up: libdispatch traps when a semaphore is freed below its initial value.
      let room = DispatchSemaphore(value: 0)
      for _ in 0..<pieceCountMax { room.signal() }
      try? Thread.start(name: "input") {
        var chunk = [UInt8](repeating: 0, count: 16_384)
        while true {
          room.wait()
          let count = read(input, &chunk, chunk.count)
          if count < 0 && errno == EINTR {
            room.signal()
            continue
          }
          guard count > 0 else { break }
          continuation.yield(Array(chunk[..<count]))
        }
        continuation.finish()
        if input != STDIN_FILENO { close(input) }
      }
      Task {
        for await piece in pieces {
          try await socket.send([Channel.stdin] + piece)
          room.signal()
        }
        try await socket.send([Channel.endOfInput])
      }
    }
  }
}

/// The size of the terminal, sent at the start and whenever it changes.
private enum TerminalSize {
  static func now() -> winsize? {
    var size = winsize()
    return ioctl(STDOUT_FILENO, UInt(TIOCGWINSZ), &size) == 0 ? size : nil
  }

  static func follow(_ socket: WebSocket) {
    Task {
      var last: [UInt8] = []
      while !Task.isCancelled {
        if let size = now() {
          let message = [
            Attachment.Channel.terminalSize, UInt8(size.ws_col >> 8), UInt8(size.ws_col & 255),
            UInt8(size.ws_row >> 8), UInt8(size.ws_row & 255),
          ]
          if message != last {
            try await socket.send(message)
            last = message
          }
        }
        try await Task.sleep(for: .milliseconds(250))
      }
    }
  }
}
