import JSON
import Node
import NodeAPI
import WebSocket

/// An exec or an attach.
struct RemoteCommand: Sendable {
  /// The raw values are the channels of a WebSocket, the names those of SPDY's `streamType`.
  enum Role: Int, CaseIterable { case stdin, stdout, stderr, error, resize }

  let wanted: StreamRequest.Channels
  let isAttach: Bool
  let start: @Sendable () async throws -> any CommandSession

  private var roles: [Role] {
    Role.allCases.filter {
      switch $0 {
      case .stdin: wanted.stdin
      case .stdout: wanted.stdout
      case .stderr: wanted.stderr && !wanted.tty
      case .error: true
      case .resize: wanted.tty
      }
    }
  }

  func serve(_ socket: WebSocket) async {
    let multiplexer = ChannelSocket(socket)
    await multiplexer.run(channels: Role.allCases.count) { all in
      let channels = Dictionary(uniqueKeysWithValues: roles.map { ($0, all[$0.rawValue]) })
      for role in Role.allCases where channels[role] == nil || ![.stdin, .resize].contains(role) {
        await all[role.rawValue].ignoreInput()
      }
      // Clients wait for an empty message on the first channel that they read. If it fails, they are gone.
      let first = roles.first { $0 != .stdin } ?? .error
      guard (try? await multiplexer.send([], on: UInt32(first.rawValue))) != nil else { return }
      await run(channels, CommandProtocol(socket.subprotocol))
    }
  }

  func serve(_ session: SPDYSession, _ dialect: CommandProtocol) async {
    let expected = roles.filter { $0 != .resize || dialect.version >= 3 }
    await session.run { streams in
      let deadline = Task {
        try await Task.sleep(for: StreamServer.streamCreationTimeout)
        session.abort()
      }
      defer { deadline.cancel() }
      await withDiscardingTaskGroup { group in
        var channels: [Role: Channel] = [:]
        for await (channel, headers) in streams {
          guard let role = expected.first(where: { "\($0)" == headers["streamtype"] }), channels[role] == nil else {
            await session.release(channel)
            continue
          }
          channels[role] = channel
          if role != .stdin, role != .resize { await channel.ignoreInput() }
          guard channels.count == expected.count else { continue }
          deadline.cancel()
          group.addTask { [channels] in
            await run(channels, dialect)
            for role in expected { if let channel = channels[role] { await session.release(channel) } }
          }
        }
      }
    }
  }

  private func run(_ channels: [Role: Channel], _ dialect: CommandProtocol) async {
    var outcome = CommandProtocol.Outcome.exited(0)
    do {
      let session = try await start()
      if !isAttach, !wanted.stdin, !wanted.tty { await session.closeInput() }
      let exit = await ExecConnection.run(session, Client(channels: channels))
      // How a container ended is in its status.
      if !isAttach { outcome = .exited(exit["code"]?.integerValue ?? 128 + (exit["signal"]?.integerValue ?? 0)) }
    } catch {
      outcome = .failed("\(error)")
    }
    for channel in channels.values { await channel.ignoreInput() }
    // Fails when the client is gone.
    try? await channels[.error]?.write(dialect.report(outcome))
  }

  private struct Client: ExecClient {
    private static let inputBytesMax = 64 << 10

    let channels: [Role: Channel]

    func send(_ channel: ExecChannel, _ bytes: [UInt8]) async throws {
      try await channels[channel == .stdout ? .stdout : .stderr]?.write(bytes)
    }

    func requirePresence() async throws { try await channels[.error]?.requirePresence() }

    /// Fails when the command has ended.
    func end(_ session: any CommandSession) async { try? await session.kill() }

    func forwardInput(to session: any CommandSession) async throws {
      async let _ = forwardSizes(to: session)
      if let stdin = channels[.stdin] {
        while let bytes = try await stdin.read() {
          do {
            for start in stride(from: 0, to: bytes.count, by: Self.inputBytesMax) {
              try await session.write(Array(bytes[start...].prefix(Self.inputBytesMax)))
            }
          } catch {
            // A command need not read its input; its output is still delivered.
            await stdin.ignoreInput()
          }
        }
        await session.closeInput()
      }
      await channels[.error]?.waitUntilLost()
    }

    private func forwardSizes(to session: any CommandSession) async throws {
      var sizes = TerminalSizes()
      while let bytes = try await channels[.resize]?.read() {
        // Fails when the terminal is gone, and then the size does not matter.
        if let size = sizes.take(bytes) { try? await session.resize(.init(rows: size.rows, columns: size.columns)) }
      }
    }
  }
}
