import Async
@preconcurrency import Dispatch
import Model
import Mosquitto
import Synchronization
import WireFormats

/// One connection to a broker, which is not opened again.
final class MQTTConnection: Sendable {
  typealias Message = MosquittoClient.Message

  /// The messages for one wire, in order.
  final class Subscription: Sendable {
    fileprivate let filter: String
    fileprivate let queue = Monitor(ArraySlice<Message>())
    /// `nil` until the broker has answered.
    fileprivate let isGranted = Monitor<Bool?>(nil)
    fileprivate let noteDrop: @Sendable () -> Void
    private let connection: MQTTConnection

    fileprivate init(_ filter: String, _ connection: MQTTConnection, noteDrop: @escaping @Sendable () -> Void) {
      self.filter = filter
      self.connection = connection
      self.noteDrop = noteDrop
    }

    /// Throws if the broker refuses it.
    func granted() async throws {
      try await connection.wait { try await self.isGranted.wait { $0 != nil } }
      guard isGranted.value == false else { return }
      throw APIError(.forbidden, "\(connection.name) refuses the subscription to \(filter); check the user's rights")
    }

    func next() async throws -> Message {
      let message = try await queue.when { $0.popFirst() }
      connection.events.inbox.withLock { $0.bytes -= message.weight }
      return message
    }

    func cancel() { connection.end(self) }
  }

  private struct Inbox {
    var exact: [MQTTFilter: [Subscription]] = [:]
    var wildcard: [MQTTFilter: [Subscription]] = [:]
    /// In the queues of all subscriptions.
    var bytes = 0

    subscript(filter: MQTTFilter) -> [Subscription] {
      get { (filter.hasWildcards ? wildcard : exact)[filter] ?? [] }
      set {
        let value = newValue.isEmpty ? nil : newValue
        if filter.hasWildcards { wildcard[filter] = value } else { exact[filter] = value }
      }
    }
  }

  private final class Events: Sendable {
    let connected = Latch()
    let ended = Latch()
    let reason = Mutex("the connection was lost")
    /// The broker acknowledges messages of one quality in order.
    let delivered = Monitor(0)
    let inbox = Mutex(Inbox())

    func pass(_ message: Message) {
      let topic = MQTTFilter(message.topic)
      inbox.withLock { inbox in
        let matches = inbox.wildcard.lazy.filter { $0.key.overlaps(topic) }.flatMap(\.value)
        for subscription in (inbox.exact[topic] ?? []) + matches {
          inbox.bytes += message.weight
          subscription.queue.update { queue in
            queue.append(message)
            // The latest message of a wire always arrives, so that a flood on one topic starves no other.
            guard inbox.bytes > MQTTConnection.waitingBytesMax, queue.count > 1 else { return }
            inbox.bytes -= queue.removeFirst().weight
            subscription.noteDrop()
          }
        }
      }
    }
  }

  /// Of messages that wait for their automata; beyond it, the oldest are dropped.
  private static let waitingBytesMax = 16 << 20

  private let client: MosquittoClient
  private let events = Events()
  private let published = Mutex(0)
  private let name: String

  /// Begins to connect.
  init(_ options: MosquittoClient.Options, name: String) throws {
    self.name = "broker \(name)"
    client = try MosquittoClient(options) { [events] event in
      switch event {
      case .connected: events.connected.open()
      case .message(var message):
        message.payload = Array(message.payload.prefix(Conversion.messageBytesMax + 1))
        events.pass(message)
      case .delivered: events.delivered.update { $0 += 1 }
      case .subscribed(let filter, let isGranted):
        for subscription in events.inbox.withLock({ $0[Self.pattern(filter)] }) where subscription.filter == filter {
          subscription.isGranted.update { $0 = isGranted }
        }
      case .failed(let reason):
        events.reason.withLock { $0 = reason }
        events.ended.open()
      case .lost: events.ended.open()
      }
    }
  }

  var hasEnded: Bool { events.ended.isOpen }

  func opened() async throws { try await wait(events.connected.wait) }

  func publish(_ text: String, to topic: String, quality: Int = 1, isRetained: Bool = true) async throws {
    let number = try published.withLock { count in
      try client.publish(Array(text.utf8), to: topic, quality: quality, isRetained: isRetained)
      count += 1
      return count
    }
    try await wait { try await self.events.delivered.wait { $0 >= number } }
  }

  func subscribe(_ filter: String, quality: Int, noteDrop: @escaping @Sendable () -> Void) throws -> Subscription {
    let subscription = Subscription(filter, self, noteDrop: noteDrop)
    // Under the lock, so that the broker gets the requests for one filter in their order.
    try events.inbox.withLock { inbox in
      try client.subscribe(filter, quality: quality)
      inbox[Self.pattern(filter)].append(subscription)
    }
    return subscription
  }

  /// Makes the broker send its retained messages again. Other messages go on meanwhile.
  func renew(_ subscription: Subscription, quality: Int) throws {
    try events.inbox.withLock { _ in try client.subscribe(subscription.filter, quality: quality) }
  }

  private func end(_ subscription: Subscription) {
    let pattern = Self.pattern(subscription.filter)
    events.inbox.withLock { inbox in
      inbox[pattern].removeAll { $0 === subscription }
      inbox.bytes -= subscription.queue.value.reduce(0) { $0 + $1.weight }
      if inbox[pattern].isEmpty { try? client.unsubscribe(subscription.filter) }
    }
  }

  /// The topics that a filter may bring. Brokers have their own rules for those that begin with `$`, such as `$share`.
  static func pattern(_ filter: String) -> MQTTFilter { MQTTFilter(filter.hasPrefix("$") ? "#" : filter) }

  /// Throws when the connection has ended.
  @Sendable func watch() async throws {
    try await events.ended.wait()
    throw APIError(.unavailable, "\(name): \(events.reason.withLock { $0 })")
  }

  /// A broker that does not answer ends the connection for all who share it.
  private func wait(_ body: @escaping @Sendable () async throws -> Void) async throws {
    do { try await within(MQTTPeer.timeout, name) { try await race(body, against: self.watch) } } catch {
      if !Task.isCancelled { events.ended.open() }
      throw error
    }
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

extension MosquittoClient.Message {
  /// Its memory in a queue, roughly.
  fileprivate var weight: Int { payload.count + topic.utf8.count + 128 }
}
