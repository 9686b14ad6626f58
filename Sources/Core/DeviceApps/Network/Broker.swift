import DataItems
import DeviceProtocol
import DeviceRuntime
import MicroWasm

/// An app's connection to the MQTT broker, with its subscriptions and unread messages. Each app has its own.
final class AppBroker {
  static var filtersMax: Int { 8 }
  static var inboxMessagesMax: Int { 64 }
  static var inboxBytesMax: Int { 8192 }
  /// The most memory that the queues of this object and of its client can use.
  static var heapBytesMax: Int { 36 << 10 }

  let client: MQTTClient
  var filters: [TopicFilter] = []
  var lights: [Light] = []
  var inbox: [(topic: [UInt8], payload: [UInt8])] = []
  /// Whether the app is waiting for a message.
  var isAwaited = false
  /// Whether the app is waiting until its message is sent and acknowledged. Without this wait, an app that exits would
  /// lose the message.
  var isSending = false

  init(_ client: MQTTClient) { self.client = client }

  /// Adds a message to the inbox, and drops the oldest messages if the inbox is over its limits.
  func enqueue(_ topic: [UInt8], _ payload: [UInt8]) {
    inbox.append((topic, payload))
    while inbox.count > Self.inboxMessagesMax
      || inbox.reduce(0, { $0 + $1.topic.count + $1.payload.count }) > Self.inboxBytesMax
    {
      inbox.removeFirst()
    }
  }
}

/// An MQTT topic filter: levels separated by slashes, where `+` matches any one level and a final `#` matches any
/// number of levels. A topic is a filter without wildcards.
struct TopicFilter: Equatable {
  let text: [UInt8]

  /// Returns `nil` if the text is empty, has more than 256 bytes, or has a control character or a misplaced wildcard.
  init?(_ text: [UInt8]) {
    self.text = text
    guard (1...256).contains(text.count), text.allSatisfy({ $0 >= 0x20 && $0 != 0x7F }) else { return nil }
    let levels = levels
    for (index, level) in levels.enumerated() where level.contains(where: Self.isWildcard) {
      guard level.spells("+") || level.spells("#") && index == levels.count - 1 else { return nil }
    }
  }

  private static func isWildcard(_ byte: UInt8) -> Bool { byte == UInt8(ascii: "+") || byte == UInt8(ascii: "#") }
  private var levels: [[UInt8]] { text.pieces { $0 == UInt8(ascii: "/") } }
  var hasWildcards: Bool { text.contains(where: Self.isWildcard) }

  /// Whether this filter matches every topic that `other` matches.
  func covers(_ other: TopicFilter) -> Bool {
    if other.text[0] == UInt8(ascii: "$"), Self.isWildcard(text[0]) { return false }
    let ownLevels = levels
    let otherLevels = other.levels
    for (index, level) in ownLevels.enumerated() {
      if level.spells("#") { return true }
      guard index < otherLevels.count, !otherLevels[index].spells("#"), level.spells("+") || level == otherLevels[index]
      else {
        return false
      }
    }
    return ownLevels.count == otherLevels.count
  }
}

extension Guest {
  /// Implements the host functions `mqtt_*` and `ha_light_*`.
  func mqtt(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    store.charge(4000)
    if native == .mqtt_connected { return (try? openBroker())?.client.isConnected == true ? 1 : 0 }
    let broker = try openBroker()
    switch native {
    case .mqtt_publish:
      let topic = try allowedTopic(call)
      guard !topic.hasWildcards, call.uint(3) <= 2 else { throw .invalid }
      guard call.uint(2) <= UInt32(MQTTClient.messageBytesMax) else { throw .messageSize }
      let payload = Array(try call.buffer(1))
      try whenConnected(broker) { () throws(Errno) in
        try broker.client.publish(payload, to: topic.text, qos: UInt8(call.uint(3)), isRetained: call.int(4) != 0)
      }
    case .mqtt_subscribe:
      let filter = try allowedTopic(call)
      guard !broker.filters.contains(filter) else { return 0 }
      guard broker.filters.count < AppBroker.filtersMax else { throw .tooManyHandles }
      broker.filters.append(filter)
      broker.client.subscribe(filter.text)
    case .mqtt_poll:
      let target = try call.buffer(2)
      try awaitMessage(broker, for: call.int(4), unless: !broker.inbox.isEmpty)
      guard !broker.inbox.isEmpty else { throw .tryAgain }
      let (topic, payload) = broker.inbox.removeFirst()
      guard payload.count <= target.count else { throw .messageSize }
      try call.answer(topic, in: 0)
      target.fill(with: payload)
      return Int32(payload.count)
    default: return try light(native, call, broker)
    }
    return 0
  }

  /// Suspends the app until a message arrives or the time has passed, unless it already has a message to read.
  func awaitMessage(_ broker: AppBroker, for milliseconds: Int32, unless hasMessage: Bool) throws(Errno) {
    broker.isAwaited = true
    if !hasMessage { try wait(milliseconds, polling: 60_000) }
  }

  /// Calls `publish` once, and suspends the app for up to five seconds until the message is sent and acknowledged.
  ///
  /// A node connects to the broker before its apps start. A device connects on first use, so the first message of an
  /// app waits until the first connection attempt has ended.
  func whenConnected(_ broker: AppBroker, _ publish: () throws(Errno) -> Void) throws(Errno) {
    if !broker.isSending {
      if broker.client.isAtFirstAttempt { try wait(-1, polling: 20) }
      try publish()
      endWait()
      broker.isSending = true
    }
    if broker.client.hasOutput { try wait(5000, polling: 5) }
  }

  /// Drives the app's MQTT connection and handles its events.
  func advanceBroker(now: UInt64) {
    guard let broker else { return }
    broker.client.advance(now: now) { event in
      switch event {
      case .warning(let text): warn(.text("mqtt: %", text))
      case .connected:
        for filter in broker.filters { broker.client.subscribe(filter.text) }
        for light in broker.lights { light.isAnnounced = false }
      case .message(let topic, let payload):
        for light in broker.lights { light.handleMessage(topic, payload) }
        if let name = TopicFilter(topic), broker.filters.contains(where: { $0.covers(name) }) {
          broker.enqueue(topic, payload)
        }
        if broker.isAwaited { wakeTime = 1 }
      }
    }
    for light in broker.lights { light.announce(broker.client) }
  }

  /// Returns the app's connection, and creates it on first use.
  private func openBroker() throws(Errno) -> AppBroker {
    if let broker { return broker }
    guard part.sockets.exists else { throw .noDevice }
    guard part.device.setting("mqtt") != nil else {
      warn(.text("mqtt: the device has no broker; set mqtt to mqtt://HOST:PORT"))
      throw .noDevice
    }
    guard part.hasFreeSocket else { throw .tooManyHandles }
    let opened = AppBroker(MQTTClient(part.device, part.sockets))
    broker = opened
    return opened
  }

  /// Returns the topic or filter in argument 0. Throws unless the setting `mqtt.topics` allows it.
  private func allowedTopic(_ call: Call) throws(Errno) -> TopicFilter {
    guard let topic = TopicFilter(try call.text(0)) else { throw .invalid }
    let allowed = (part.device.setting("mqtt.topics") ?? .text("apps/{app}/#")).pieces { $0 == UInt8(ascii: ",") }
    for pattern in allowed {
      let levels = pattern.pieces { $0 == UInt8(ascii: "/") }
      let expanded = levels.map { (level: [UInt8]) -> [UInt8] in
        if level.spells("{app}") { return app.name }
        return level.spells("{device}") ? part.device.name : level
      }
      if TopicFilter(Array(expanded.joined(separator: [UInt8(ascii: "/")])))?.covers(topic) == true { return topic }
    }
    warn(.text("mqtt: the setting mqtt.topics does not allow %", topic.text.map { $0 < 0x7F ? $0 : UInt8(ascii: "?") }))
    throw .denied
  }
}
