import System
import Glibc
import JSON
import Model
import Node
import Linux
import WebSocket

/// Channels of `aether.exec.v1`: the first byte of every binary message.
public enum ExecChannel: UInt8, Sendable {
  case stdin = 0
  case stdout = 1
  case stderr = 2
  case endOfInput = 3
  /// Columns and rows as two 16-bit big-endian numbers.
  case terminalSize = 4
  /// The last message: JSON with `code` or `signal`.
  case exit = 5
  /// The number of a signal for the command, as one byte.
  case signal = 6
  /// Only for runs: the cell exists, and the client may send from now on.
  case ready = 7

  public static let subprotocol = "aether.exec.v1"
}

/// Whoever runs a command: over a WebSocket, or with a plain request.
public protocol ExecClient: Sendable {
  func send(_ channel: ExecChannel, _ bytes: [UInt8]) async throws
  /// Returns when the client disconnects.
  func forwardInput(to session: any CommandSession) async throws
  /// Fails when the client has left.
  func requirePresence() async throws
  /// Ends the command, if it still runs.
  func end(_ session: any CommandSession) async
}

/// Connects a command in a cell to its client.
public enum ExecConnection {
  public static var configuration: WebSocketConfiguration {
    var configuration = WebSocketConfiguration()
    configuration.protocols = [ExecChannel.subprotocol]
    return configuration
  }

  /// Returns when the command has ended. It keeps running when the token expires: authorization is checked only when the
  /// connection is opened.
  ///
  /// - Returns: the content of the last message, which the caller sends.
  public static func run(
    _ command: ProcessConfiguration, hasInput: Bool, in cell: String, of node: any CellHost, _ client: any ExecClient
  ) async -> JSON {
    await run(command, hasInput: hasInput, client) { () throws(NodeError) in try await node.exec(cell: cell, command) }
  }

  /// The same for a command that `start` starts.
  public static func run(
    _ command: ProcessConfiguration, hasInput: Bool, _ client: any ExecClient,
    start: () async throws(NodeError) -> any CommandSession
  ) async -> JSON {
    let session: any CommandSession
    do throws(NodeError) { session = try await start() } catch {
      return await tell(error, hasTerminal: command.terminal != nil, client)
    }
    if !hasInput, command.terminal == nil { await session.closeInput() }
    return await run(session, client)
  }

  /// The same for a program that has been started.
  public static func run(_ session: any CommandSession, _ client: any ExecClient) async -> JSON {
    await withTaskGroup(of: Void.self) { group in
      // A failure on either side closes the connection.
      group.addTask { try? await forwardOutput(of: session, to: client) }
      group.addTask { try? await client.forwardInput(to: session) }
      // While the command does not read its input, nothing is received, not even the end of the connection.
      group.addTask {
        while (try? await Task.sleep(for: .seconds(2))) != nil, (try? await client.requirePresence()) != nil {}
      }
      await group.next()
      await client.end(session)
      group.cancelAll()
    }
    return switch await session.waitForExit() {
    case .code(let code): ["code": .integer(Int64(code))]
    case .signal(let signal): ["signal": .integer(Int64(signal))]
    case .outOfMemory(let scope): ["signal": 9, "message": .string(ExitReason.outOfMemory(scope).description)]
    case .cellLost: ["signal": 9]
    // The exit code of shells for a command that cannot be run.
    case .startFailed: ["code": 127]
    }
  }

  /// Reports why a command could not run, with the exit codes of shells: 127 when the program does not exist, 126 when
  /// it cannot be executed.
  private static func tell(_ error: NodeError, hasTerminal: Bool, _ client: any ExecClient) async -> JSON {
    guard case .failed("execute", let program, let code) = error else { return APIError(node: error).json() }
    let message = "\(program): \(SystemError.message(errno: code))\(hasTerminal ? "\r\n" : "\n")"
    try? await client.send(.stderr, Array(message.utf8))
    return ["code": code == ENOENT ? 127 : 126]
  }

  private static func forwardOutput(of session: any CommandSession, to client: any ExecClient) async throws {
    while let output = await session.read() {
      switch output {
      case .output(let bytes): try await client.send(.stdout, bytes)
      case .errors(let bytes): try await client.send(.stderr, bytes)
      }
    }
    _ = await session.waitForExit()
  }
}

extension WebSocket: ExecClient {
  public func send(_ channel: ExecChannel, _ bytes: [UInt8]) async throws { try await send([channel.rawValue] + bytes) }
  public func requirePresence() async throws { try await ping() }

  /// First with SIGTERM.
  public func end(_ session: any CommandSession) async {
    // Fails when the command has already ended.
    guard (try? await session.signal(.terminate)) != nil else { return }
    await withTaskGroup(of: Void.self) { group in
      group.addTask { _ = await session.waitForExit() }
      group.addTask { try? await Task.sleep(for: Self.endGrace) }
      await group.next()
      try? await session.kill()
      group.cancelAll()
    }
  }

  private static let endGrace = Duration.seconds(5)

  public func forwardInput(to session: any CommandSession) async throws {
    var isTaken = true
    while let message = try await receive() {
      guard case .binary(let bytes) = message, let channel = bytes.first.flatMap(ExecChannel.init(rawValue:)) else {
        await close(.unsupportedData, reason: "a binary message of a known channel is expected")
        return
      }
      switch channel {
      case .stdin:
        // A command need not read its input, or may have ended already; its output is still delivered.
        if isTaken { do { try await session.write(Array(bytes.dropFirst())) } catch { isTaken = false } }
      case .endOfInput: await session.closeInput()
      case .terminalSize where bytes.count == 5:
        // Fails when the terminal is gone, and then the size does not matter.
        try? await session.resize(
          .init(rows: UInt16(bytes[3]) << 8 | UInt16(bytes[4]), columns: UInt16(bytes[1]) << 8 | UInt16(bytes[2])))
      // Fails when the command has ended.
      case .signal where bytes.count == 2: try? await session.signal(PosixSignal(rawValue: Int32(bytes[1])))
      case .terminalSize, .signal, .stdout, .stderr, .exit, .ready:
        await close(.protocolError, reason: "channel \(channel.rawValue) is not open to clients")
        return
      }
    }
  }
}
