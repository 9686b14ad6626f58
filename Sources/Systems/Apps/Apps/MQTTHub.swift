import Crypto
import JSON
import Logging
import Mosquitto
import Synchronization

/// The node's MQTT broker, and the topics that its apps may use.
public struct MQTTOptions: Sendable {
  public var client: MosquittoClient.Options
  /// A file with the password, readable by its owner only.
  public var passwordFile: String?
  /// The node's name in Home Assistant topics: letters, digits, `_` and `-`.
  public var node: String
  /// Filters that an app may publish to and subscribe to; `{app}` stands for its name, `{owner}` for its owner's.
  /// Topics with only the app's name belong to the first owner with an app of that name; see ``BrokerNames``.
  public var topics: [String]
  /// Filters for single apps, which replace ``topics``; by app name.
  public var topicsOfApps: [String: [String]]
  /// The owner of these apps, and the names that belong to that owner at a shared broker.
  public var owner = ""
  public var names: BrokerNames?

  public init(
    client: MosquittoClient.Options, passwordFile: String? = nil, node: String = "aether",
    topics: [String] = ["apps/{app}/#"], topicsOfApps: [String: [String]] = [:]
  ) {
    self.client = client
    self.passwordFile = passwordFile
    self.node = node
    self.topics = topics
    self.topicsOfApps = topicsOfApps
  }
}

public enum MQTTSetupError: Error, Equatable, Sendable {
  case password(String)
  case invalidNode(String)
  case invalidTopic(String)
  case client(MosquittoError)
}

protocol BrokerConnection: Sendable {
  var isConnected: Bool { get }
  func publish(_ payload: [UInt8], to topic: String, quality: Int, isRetained: Bool) throws(MosquittoError)
  func subscribe(_ filter: String, quality: Int) throws(MosquittoError)
  func unsubscribe(_ filter: String) throws(MosquittoError)
  func close()
}

extension MosquittoClient: BrokerConnection {}

/// The connection to a broker that all apps of an owner share.
public final class MQTTHub: Sendable {
  /// Limit for messages that the broker has not acknowledged; further ones are refused.
  private static let underWayMax = 64

  private struct State {
    var client: (any BrokerConnection)?
    var options: MQTTOptions?
    var inboxes: [ObjectIdentifier: MQTTInbox] = [:]
    /// Filters subscribed at the broker, with the number of subscribers.
    var filters: [TopicFilter: Int] = [:]
    var lights: [String: Light] = [:]
    var underWay = 0
    var lastFailure: String?
  }

  private struct Light {
    var owner: MQTTInbox
    var name: String
    var topics: LightTopics
  }

  private let state = Mutex(State())

  init() {}

  deinit { state.withLock { $0.client }?.close() }

  // MARK: Connection

  /// Connects, and retries after a failure. An existing connection is closed.
  public func connect(_ options: MQTTOptions) throws(MQTTSetupError) {
    disconnect()
    use(try Self.client(options) { [weak self] event in self?.handle(event) }, options)
  }

  static func client(_ options: MQTTOptions, onEvent: @escaping @Sendable (MosquittoClient.Event) -> Void)
    throws(MQTTSetupError) -> MosquittoClient
  {
    guard LightTopics.isName(options.node) else { throw .invalidNode(options.node) }
    for topic in options.topics + options.topicsOfApps.values.joined() where TopicFilter(topic) == nil {
      throw .invalidTopic(topic)
    }
    var clientOptions = options.client
    if let path = options.passwordFile { clientOptions.password = try password(path) }
    let broker = "\(clientOptions.host):\(clientOptions.port)" + (clientOptions.security == .plain ? "" : " with TLS")
    let logged = Mutex<String?>(nil)
    do throws(MosquittoError) {
      return try MosquittoClient(clientOptions) { event in
        if case .connected = event { logged.withLock { $0 = nil } }
        if case .failed(let reason) = event, logged.withLock({ $0 != reason }) {
          logged.withLock { $0 = reason }
          Logger("apps").warning(
            "cannot connect to the broker of apps.mqtt", ["broker": .string(broker), "error": .string(reason)])
        }
        onEvent(event)
      }
    } catch { throw .client(error) }
  }

  func use(_ client: any BrokerConnection, _ options: MQTTOptions) {
    state.withLock { state in
      state.options = options
      state.client = client
    }
    // The client may have connected before.
    if client.isConnected { subscribeAgain() }
  }

  public func disconnect() {
    let client = state.withLock { state in
      defer {
        state.client = nil
        state.options = nil
        state.lastFailure = nil
        state.underWay = 0
      }
      return state.client
    }
    client?.close()
  }

  public var isConnected: Bool { state.withLock { $0.client }?.isConnected ?? false }

  /// Why the last connection attempt failed.
  public var lastFailure: String? { state.withLock { $0.lastFailure } }

  private static func password(_ path: String) throws(MQTTSetupError) -> String {
    let secret: Crypto.Secret?
    do throws(CryptoError) {
      secret = try ProtectedFile.read(path, ownerOnly: true)
    } catch { throw .password("\(error)") }
    guard let secret else { throw .password("there is no \(path)") }
    var text = String(decoding: secret.exposed(), as: UTF8.self)
    while text.last?.isNewline == true { text.removeLast() }
    return text
  }

  // MARK: Called on the client's thread

  func handle(_ event: MosquittoClient.Event) {
    switch event {
    case .connected: subscribeAgain()
    case .failed(let reason): state.withLock { $0.lastFailure = reason }
    case .lost: state.withLock { $0.underWay = 0 }
    case .delivered: state.withLock { $0.underWay = max(0, $0.underWay - 1) }
    case .message(let message): deliver(message)
    case .subscribed(let filter, let isGranted):
      if !isGranted { state.withLock { $0.lastFailure = "the broker refuses the subscription to \(filter)" } }
    }
  }

  private func subscribeAgain() {
    let (client, filters, lights) = state.withLock { state in
      state.underWay = 0
      return (state.client, Array(state.filters.keys), Array(state.lights))
    }
    guard let client else { return }
    for filter in filters { try? client.subscribe(filter.text, quality: 1) }
    for (id, light) in lights { announce(id, light, client) }
  }

  private func deliver(_ message: MosquittoClient.Message) {
    guard let topic = TopicFilter(message.topic), !topic.hasWildcards else { return }
    let (inboxes, light) = state.withLock { state in
      (Array(state.inboxes.values), state.lights.first { $0.value.topics.command == message.topic })
    }
    if let (id, light) = light, let command = LightCommand(message.payload) {
      light.owner.deliver(command, to: id)
    }
    for inbox in inboxes { inbox.deliver(message, topic) }
  }

  // MARK: Apps

  /// The broker's topic or filter for a topic or filter of an app; `nil` if the app may not use it.
  func address(_ app: String, _ filter: TopicFilter) throws(NativeError) -> BrokerAddress? {
    let options = state.withLock { $0.options }
    guard let options else { throw .noDevice }
    for pattern in options.topicsOfApps[app] ?? options.topics {
      guard let allowed = Self.filter(pattern, app, options.owner), allowed.covers(filter) else { continue }
      let namesAppAlone = pattern.contains("{app}") && !pattern.contains("{owner}")
      guard namesAppAlone, let names = options.names, try !names.take(app, .app, for: options.owner) else {
        return BrokerAddress(filter: filter)
      }
      // No app name starts with a dot, so that an app name can never match this prefix.
      let prefix = ".owners/\(BrokerNames.word(options.owner))/"
      guard let apart = TopicFilter(prefix + filter.text) else { throw .nameTooLong }
      return BrokerAddress(filter: apart, hidden: prefix.utf8.count)
    }
    return nil
  }

  /// The filters that an app may use, for messages.
  func allowed(_ app: String) -> String {
    guard let options = state.withLock({ $0.options }) else { return "" }
    return (options.topicsOfApps[app] ?? options.topics).compactMap { Self.filter($0, app, options.owner)?.text }
      .joined(separator: ", ")
  }

  private static func filter(_ pattern: String, _ app: String, _ owner: String) -> TopicFilter? {
    // The owner is replaced first: an app's name could contain `{owner}`.
    let parts = pattern.split(separator: "{owner}", omittingEmptySubsequences: false)
      .joined(separator: BrokerNames.word(owner))
    return TopicFilter(parts.split(separator: "{app}", omittingEmptySubsequences: false).joined(separator: app))
  }

  func publish(_ payload: [UInt8], to topic: String, quality: Int, isRetained: Bool) throws(NativeError) {
    let (client, hasRoom) = state.withLock { state in
      guard state.underWay < Self.underWayMax else { return (state.client, false) }
      state.underWay += 1
      return (state.client, true)
    }
    guard let client else { throw .noDevice }
    guard hasRoom else { throw .tryAgain }
    do throws(MosquittoError) {
      try client.publish(payload, to: topic, quality: quality, isRetained: isRetained)
    } catch {
      state.withLock { $0.underWay = max(0, $0.underWay - 1) }
      throw error.native
    }
  }

  /// Subscribes now, or when the connection is established. The broker then sends its retained messages again to
  /// everyone with this filter.
  func subscribe(_ inbox: MQTTInbox, _ filter: TopicFilter) {
    let client = state.withLock { state in
      state.inboxes[ObjectIdentifier(inbox)] = inbox
      state.filters[filter, default: 0] += 1
      return state.client
    }
    try? client?.subscribe(filter.text, quality: 1)
  }

  /// Removes all subscriptions and lights of an app.
  func leave(_ inbox: MQTTInbox) {
    let filters = inbox.filters
    let (client, unused) = state.withLock { state in
      state.inboxes[ObjectIdentifier(inbox)] = nil
      var unused: [String] = []
      for (id, light) in state.lights where light.owner === inbox {
        state.lights[id] = nil
        unused.append(light.topics.command)
      }
      for filter in filters {
        let count = (state.filters[filter] ?? 1) - 1
        state.filters[filter] = count > 0 ? count : nil
        if count <= 0 { unused.append(filter.text) }
      }
      return (state.client, unused)
    }
    for filter in unused { try? client?.unsubscribe(filter) }
  }

  // MARK: Lights

  func register(_ id: String, name: String, _ inbox: MQTTInbox) throws(NativeError) {
    guard LightTopics.isName(id), (1...64).contains(name.utf8.count) else { throw .invalid }
    guard let options = state.withLock({ $0.options }) else { throw .noDevice }
    let topics = LightTopics(node: options.node, id: try Self.lightID(id, options))
    let (light, client) = try state.withLock { (state) throws(NativeError) in
      guard let client = state.client else { throw .noDevice }
      guard state.lights[id].map({ $0.owner === inbox }) ?? true else { throw .exists }
      let light = Light(
        owner: inbox, name: name, topics: topics)
      state.lights[id] = light
      return (light, client)
    }
    if client.isConnected { announce(id, light, client) }
  }

  /// The light's name at the broker: its id, or the id with its owner's name if the id belongs to another owner.
  private static func lightID(_ id: String, _ options: MQTTOptions) throws(NativeError) -> String {
    guard let names = options.names, try !names.take(id, .light, for: options.owner) else { return id }
    let apart = "\(id)_\(BrokerNames.word(options.owner))"
    guard try names.take(apart, .light, for: options.owner) else { throw .exists }
    return apart
  }

  /// The topics of a light.
  func topics(of id: String, _ inbox: MQTTInbox) throws(NativeError) -> LightTopics {
    let light = state.withLock { $0.lights[id] }
    guard let light, light.owner === inbox else { throw .notFound }
    return light.topics
  }

  private func announce(_ id: String, _ light: Light, _ client: any BrokerConnection) {
    try? client.subscribe(light.topics.command, quality: 1)
    try? client.publish(
      light.topics.configuration(name: light.name), to: light.topics.config, quality: 1, isRetained: true)
  }
}

extension MosquittoError {
  var native: NativeError {
    switch self {
    case .notConnected: .notConnected
    case .invalid: .invalid
    case .outOfMemory: .outOfMemory
    case .configuration, .other: .inputOutput
    }
  }
}
