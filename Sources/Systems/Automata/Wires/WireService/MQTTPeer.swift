import Async
import Control
@preconcurrency import Dispatch
import JSON
import Model
import Mosquitto
import Net
import Synchronization
import System
import WireFormats
import Wiring

/// A topic at a broker, and its entity in Home Assistant.
struct MQTTPeer: Peer {
  private let topic: MQTTTopic
  private let wire: Wire
  private let connection: MQTTConnection
  private let takesRetained: Bool
  /// On a connection of its own, since a connection has only one will.
  private var entity: (discovery: Discovery, connection: MQTTConnection)?

  init(_ topic: MQTTTopic, _ attempt: Attempt) async throws {
    self.topic = topic
    wire = attempt.wire
    takesRetained = !attempt.port.notesSilence
    var options = try await Self.options(topic.broker, attempt)
    // With the same id the broker ends an earlier connection, so that its will cannot come after the new values.
    let id = "aether" + Fingerprint(.string(wire.id)).text
    options.clientID = id
    let conversion = wire.spec.conversion
    if let safe = attempt.port.safe, let value = try? conversion.output(safe, type: attempt.port.type) {
      options.will = .init(
        topic: topic.topic, payload: Array(conversion.message(value).utf8), isRetained: topic.isRetained)
    }
    connection = try await MQTTConnection(options, name: topic.broker.authority)
    guard let discovery = Discovery(wire.spec, key: wire.key, type: attempt.port.type) else { return }
    options.clientID = id + "a"
    options.will = .init(topic: discovery.availability, payload: Array("offline".utf8), isRetained: true)
    do {
      let second = try await MQTTConnection(options, name: topic.broker.authority)
      entity = (discovery, second)
      try await second.publish(discovery.configuration.text(), to: discovery.topic)
      try await second.publish("online", to: discovery.availability)
    } catch {
      await close()
      throw error
    }
  }

  private static func options(_ broker: Origin, _ attempt: Attempt) async throws -> MosquittoClient.Options {
    let address = try await attempt.address(of: broker.host, port: broker.port)
    // The wire makes the next attempt, after it has checked the address again.
    var options = MosquittoClient.Options(
      host: broker.isSecure ? broker.host : address.host, port: broker.port, security: broker.isSecure ? .tls : .plain,
      user: attempt.text("username"), password: attempt.text("password"), keepAlive: .seconds(20),
      retryDelay: .seconds(3600), retryDelayMax: .seconds(3600))
    if let name = attempt.spec.secret, options.user == nil, options.password != nil || attempt.secret["ca"] == nil {
      throw APIError(.failedPrecondition, "secret \(name) has no username")
    }
    if broker.isSecure, let authority = attempt.secret["ca"] {
      let file = "\(attempt.surroundings.folder)/\(attempt.wire.id).pem"
      try Files.makeDirectories(attempt.surroundings.folder, mode: 0o700)
      try Files.replace(file, with: authority.exposed(), mode: 0o600, durable: false)
      options.security = .tlsTrusting(file: file)
    }
    return options
  }

  func receive(into wire: Wire) async throws {
    try connection.client.subscribe(topic.topic, quality: topic.quality)
    wire.noteConnected()
    for await message in connection.messages where takesRetained || !message.isRetained {
      try await wire.take(message: message.payload)
    }
    try await connection.watch()
  }

  func send(_ value: JSON) async throws {
    try await connection.publish(
      wire.spec.conversion.message(value), to: topic.topic, quality: topic.quality, isRetained: topic.isRetained)
  }

  func watch() async throws { try await race(connection.watch, against: (entity?.connection ?? connection).watch) }

  func close() async {
    // In a task of its own, since the wire's may have been cancelled.
    await Task {
      if let (discovery, second) = entity {
        let withdraws = wire.withdraws.load(ordering: .acquiring)
        try? await within(.seconds(2), "the broker") {
          if withdraws { try await second.publish("", to: discovery.topic) }
          try await second.publish(withdraws ? "" : "offline", to: discovery.availability)
        }
        await second.close()
      }
      await connection.close()
    }.value
  }
}

/// One connection to a broker, which is not opened again. One task at a time publishes.
private final class MQTTConnection: Sendable {
  private final class Events: Sendable {
    let connected = Latch()
    let ended = Latch()
    let reason = Mutex("the connection was lost")
    let delivered = Mutex(Latch())
  }

  let client: MosquittoClient
  let messages: AsyncStream<MosquittoClient.Message>
  private let events = Events()
  private let name: String

  init(_ options: MosquittoClient.Options, name: String) async throws {
    let (messages, queue) = AsyncStream.makeStream(
      of: MosquittoClient.Message.self, bufferingPolicy: .bufferingNewest(Wire.queueMax))
    self.messages = messages
    self.name = "broker \(name)"
    client = try MosquittoClient(options) { [events] event in
      switch event {
      case .connected: events.connected.open()
      case .message(var message):
        message.payload = Array(message.payload.prefix(Conversion.messageBytesMax + 1))
        queue.yield(message)
      case .delivered: events.delivered.withLock { $0 }.open()
      case .failed(let reason):
        events.reason.withLock { $0 = reason }
        events.ended.open()
      case .lost: events.ended.open()
      }
    }
    do { try await wait(for: events.connected) } catch {
      await close()
      throw error
    }
  }

  func publish(_ text: String, to topic: String, quality: Int = 1, isRetained: Bool = true) async throws {
    let delivered = Latch()
    events.delivered.withLock { $0 = delivered }
    try client.publish(Array(text.utf8), to: topic, quality: quality, isRetained: isRetained)
    try await wait(for: delivered)
  }

  /// Throws when the connection has ended.
  @Sendable func watch() async throws {
    try await events.ended.wait()
    throw APIError(.unavailable, "\(name): \(events.reason.withLock { $0 })")
  }

  private func wait(for latch: Latch) async throws {
    try await within(MQTTPeer.timeout, name) { try await race(latch.wait, against: self.watch) }
  }

  func close() async {
    await withCheckedContinuation { continuation in
      DispatchQueue.global().async {
        self.client.close()
        continuation.resume()
      }
    }
  }
}
