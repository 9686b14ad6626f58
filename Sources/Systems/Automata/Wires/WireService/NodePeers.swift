import AppsSchema
import Async
import ContainersSchema
import Control
import Gateway
import JSON
import Model
import Node
import NodeAPI
import Store
import WireFormats
import Wiring

/// A topic or command of an app.
struct AppPeer: Peer {
  enum Channel {
    case topic(String)
    case command(String)
  }

  /// Messages that wait for the automaton; of more, the oldest are dropped.
  private static let waitingMax = 4096

  private let app: Resource
  private let channel: Channel
  private let wire: Wire
  private var apps: any AppMessages { wire.surroundings.apps }

  init(_ name: String, _ channel: Channel, _ attempt: Attempt) async throws {
    wire = attempt.wire
    self.channel = channel
    app = try await attempt.surroundings.find(V1.App.kind, name, owner: wire.key.owner)
  }

  func receive(into wire: Wire) async throws {
    switch channel {
    case .topic(let topic):
      let messages = try await apps.messages(of: app, topic: topic, buffered: Self.waitingMax)
      wire.noteConnected()
      for await message in messages { try await wire.take(message: message) }
    case .command(let command):
      try await wire.poll { try wire.spec.conversion.reading(of: try await ask(command)) }
    }
  }

  func send(_ value: JSON) async throws {
    let message = wire.spec.conversion.message(value)
    do {
      switch channel {
      case .topic(let topic): try await apps.deliver(Array(message.utf8), topic: topic, to: app)
      case .command(let command): _ = try await ask("\(command) \(message)")
      }
    } catch let error as APIError where error.code == .invalid { throw Misfit(error.message) }
  }

  /// An app that starts again has forgotten the value, so that the wire starts again, too.
  func watch() async throws {
    let isInbound = wire.spec.isInbound
    let now = try await wire.surroundings.store.wait(for: app) { [app] now in
      guard !isInbound else { return false }
      let before = Typed<V1.App>(expecting: app).status
      let status = Typed<V1.App>(expecting: now).status
      return status.phase != before.phase || status.restarts != before.restarts || status.startedAt != before.startedAt
    }
    throw APIError(.unavailable, "app \(app.metadata.name) has \(now == nil ? "been deleted" : "started or stopped")")
  }

  private func ask(_ command: String) async throws -> [UInt8] {
    try await apps.send(command: Array(command.utf8), timeout: .seconds(3), to: app)
  }
}

/// The lines that a process writes to its standard output.
struct ProcessOutput: Peer {
  /// Lines from before an attempt are taken up to this age.
  private static let ageMaxMilliseconds: Int64 = 30_000

  let name: String
  let prefix: String

  func receive(into wire: Wire) async throws {
    let surroundings = wire.surroundings
    let process = try await surroundings.find(V1.Process.kind, name, owner: wire.key.owner)
    guard let cell = await surroundings.gateway.withLock({ $0 })?.controller.host(of: process.metadata.uid) else {
      throw APIError(.failedPrecondition, "process \(name) has not been started yet")
    }
    let oldest = UInt64(clamping: Timestamp.now().milliseconds - Self.ageMaxMilliseconds) * 1_000_000
    let query = LogQuery(since: max(oldest, wire.state.withLock { $0.lineTime } + 1), stream: .output, follow: true)
    let lines = try await surroundings.node.host(of: cell).readLog(cell: cell, process: process.metadata.uid, query)
    wire.noteConnected()
    try await race {
      while let batch = try await lines.next() {
        for line in batch where line.bytes.starts(with: prefix.utf8) {
          try await wire.take(message: Array(line.bytes.dropFirst(prefix.utf8.count)))
          wire.state.withLock { $0.lineTime = line.time }
        }
      }
    } against: {
      _ = try await surroundings.store.wait(for: process)
    }
    throw APIError(.unavailable, "process \(name) is gone")
  }
}

/// A command that runs in a cell for each value, as with `aether exec`.
struct CellCommand: Peer {
  let name: String
  let command: [String]
  let wire: Wire

  func send(_ value: JSON) async throws {
    let message = wire.spec.conversion.message(value)
    guard !message.utf8.contains(where: { $0 == 0 || $0 == 10 || $0 == 13 }), message.utf8.count <= 4096 else {
      throw Misfit(value, "is not one line of up to 4096 bytes")
    }
    let cell = try await wire.surroundings.find(V1.Cell.kind, name, owner: wire.key.owner)
    guard let gateway = wire.surroundings.gateway.withLock({ $0 }) else {
      throw APIError(.unavailable, "the daemon is starting")
    }
    // The cell may have been put under approval since the wire was declared.
    var caller = Caller(user: wire.key.owner, expiresAt: .now())
    caller.account = "wires:" + wire.key.owner
    try await gateway.requireApproval(toAccess: cell.key, by: caller)

    var configuration = ProcessConfiguration(id: "exec", arguments: command)
    configuration.inherited = [.directory, .user, .capabilities]
    configuration.environment["VALUE"] = message
    let session: any CommandSession
    do throws(NodeError) {
      session = try await wire.surroundings.node.host(of: cell.metadata.uid).exec(
        cell: cell.metadata.uid, configuration)
    } catch { throw APIError(node: error) }
    let exit = try await within(Self.timeout, command[0]) {
      await withTaskCancellationHandler {
        // A command need not read its input.
        try? await session.write(Array(message.utf8) + [10])
        await session.closeInput()
        while await session.read() != nil {}
        return await session.waitForExit()
      } onCancel: {
        Task { try? await session.kill() }
      }
    }
    guard exit == .code(0) else { throw APIError(.unavailable, "\(command[0]) in cell \(name): \(exit)") }
  }
}
