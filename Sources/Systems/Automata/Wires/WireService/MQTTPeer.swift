import Async
import Control
import JSON
import Model
import Mosquitto
import Net
import System
import WireFormats
import Wiring

/// A topic at a broker, and its entity in Home Assistant.
struct MQTTPeer: Peer {
  private let topic: MQTTTopic
  private let wire: Wire
  private let lease: MQTTConnectionPool.Lease
  /// Whether retained messages are written to the input.
  private let takesRetained: Bool
  /// The entity in Home Assistant, if there is one. It has a connection of its own, since a connection has only one
  /// will.
  private var entity: (discovery: Discovery, connection: MQTTConnection)?

  private var connection: MQTTConnection { lease.connection }

  /// Connects to the broker with the port's safe value as the will, and announces the wire's entity to Home Assistant
  /// if it has one.
  init(_ topic: MQTTTopic, _ attempt: Attempt) async throws {
    self.topic = topic
    wire = attempt.wire
    takesRetained = !attempt.port.notesSilence && !attempt.spec.takesCommands
    var options = try await Self.options(topic.broker, attempt)
    // With the same id the broker ends an earlier connection, so that its will cannot come after the new values.
    let id = "aether" + Fingerprint(.string(wire.id)).text
    options.clientID = id
    let conversion = wire.spec.conversion
    if let safe = attempt.port.safe, let value = try? conversion.output(safe, type: attempt.port.type) {
      options.will = .init(
        topic: topic.topic, payload: Array(conversion.message(value).utf8), isRetained: topic.isRetained)
    }
    lease = try attempt.surroundings.mqtt.lease(options, for: topic, attempt)
    do {
      try await connection.waitUntilConnected()
      guard let discovery = Discovery(wire.spec, key: wire.key, type: attempt.port.type) else { return }
      options.clientID = id + "a"
      options.will = .init(topic: discovery.availability, payload: Array("offline".utf8), isRetained: true)
      let entityConnection = try MQTTConnection(options, name: topic.broker.authority)
      entity = (discovery, entityConnection)
      try await entityConnection.waitUntilConnected()
      let announcement = Announcement(discovery: discovery, options: options, broker: topic.broker.authority)
      wire.state.withLock { $0.announcement = announcement }
      try await entityConnection.publish(discovery.configuration.text(), to: discovery.topic)
      try await entityConnection.publish("online", to: discovery.availability)
    } catch {
      await close()
      throw error
    }
  }

  /// Resolves the broker's address and returns the client's options. A CA certificate in the wire's secret is written
  /// to a file, which the options name.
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
    guard let (discovery, entityConnection) = entity, let state = discovery.state else {
      return try await receiveMessages()
    }
    try await race(receiveMessages) {
      try await wire.followInput {
        try await entityConnection.publish(wire.spec.conversion.message(giving: $0), to: state)
      }
    }
  }

  /// Subscribes to the topic and passes its messages to the wire. Whenever the automaton restarts, it subscribes again,
  /// so that the broker repeats its retained messages.
  @Sendable private func receiveMessages() async throws {
    let beginnings = wire.beginnings.value
    let subscription = try connection.subscribe(topic.topic, quality: topic.quality) { [wire] in
      wire.refuse(Misfit("a message was dropped: they arrive faster than the automaton takes them"))
    }
    defer { subscription.cancel() }
    try await subscription.waitUntilGranted()
    wire.noteConnected()
    try await race {
      try await forwardMessages(from: subscription)
    } against: {
      var known = beginnings
      while true {
        known = try await wire.beginnings.when { [known] in $0 == known ? nil : $0 }
        try connection.resubscribe(subscription, quality: topic.quality)
      }
    }
  }

  /// Passes a subscription's messages to the wire. After each start of the automaton, a retained message is passed on
  /// at most once for each topic, and only until the first live message.
  private func forwardMessages(from subscription: MQTTConnection.Subscription) async throws {
    // The broker repeats its retained messages whenever another wire subscribes to the same filter.
    var retainedTopics: Set<String> = []
    var isLive = false
    var beginnings = wire.beginnings.value
    while true {
      let message = try await subscription.next()
      if case let now = wire.beginnings.value, exchange(&beginnings, with: now) != now {
        retainedTopics = []
        isLive = false
      }
      if !message.isRetained {
        isLive = true
        try await wire.take(message: message.payload)
      } else if takesRetained, !isLive, retainedTopics.insert(message.topic).inserted {
        try await wire.take(message: message.payload, isNews: false)
      }
    }
  }

  func send(_ value: JSON) async throws {
    try await connection.publish(
      wire.spec.conversion.message(value), to: topic.topic, quality: topic.quality, isRetained: topic.isRetained)
  }

  func watch() async throws { try await race(connection.watch, against: (entity?.connection ?? connection).watch) }

  func close() async {
    // In a task of its own, since the wire's may have been cancelled.
    await Task {
      if let (discovery, entityConnection) = entity {
        try? await within(.seconds(2), "the broker") {
          try await entityConnection.publish("offline", to: discovery.availability)
        }
        await entityConnection.close()
      }
      await wire.surroundings.mqtt.release(lease)
    }.value
  }
}

/// An entity that a broker has retained for Home Assistant. It outlasts the attempts of its wire.
struct Announcement: Sendable {
  let discovery: Discovery
  let options: MosquittoClient.Options
  let broker: String

  /// Removes the entity from Home Assistant by clearing its retained messages, over a new connection.
  func withdraw() async throws {
    let connection = try MQTTConnection(options, name: broker)
    do {
      try await within(.seconds(5), "the broker") {
        try await connection.waitUntilConnected()
        for case let topic? in [discovery.topic, discovery.state, discovery.availability] {
          try await connection.publish("", to: topic)
        }
      }
    } catch {
      await connection.close()
      throw error
    }
    await connection.close()
  }
}
