import System
import Synchronization

/// Publish and subscribe between apps and the host. Messages are not kept for later subscribers.
///
/// The cost of publishing depends only on the topic's own subscribers, and no lock is held while messages are queued
/// and apps are woken.
public final class MessageBus: Sendable {
  /// Limit for one message; AkiraOS's is 64 or 256.
  public static let messageBytesMax = 4096

  /// The outcome of publishing a message.
  public struct Delivery: Sendable, Equatable {
    /// Number of subscribers that received it.
    public var delivered = 0
    /// Number of subscribers whose queue was full.
    public var dropped = 0
  }

  private struct Index {
    var exact: [String: [Subscription]] = [:]
    var patterns = PatternTree()
  }

  private let index = Mutex(Index())
  private let now: @Sendable () -> Int64

  /// - Parameter now: milliseconds of a monotonic clock.
  init(now: @escaping @Sendable () -> Int64 = { SystemClock.monotonic / 1_000_000 }) { self.now = now }

  // MARK: For the host

  /// Publishes from the host.
  ///
  /// - Parameter app: the only recipient; `nil`: all subscribers.
  @discardableResult
  public func publish(_ topic: String, _ bytes: [UInt8], to app: String? = nil) -> Delivery {
    deliver(Message(topic: topic, bytes: bytes, sender: nil), to: app)
  }

  /// Calls a closure with each message, on the publisher's thread: it must not block. Topics are those of
  /// `msg_subscribe`. `nil` if nobody can publish to the topic.
  ///
  /// - Parameter sender: only messages of this app.
  public func subscribe(
    _ topic: String, from sender: String? = nil,
    _ handler: @escaping @Sendable (_ topic: String, _ bytes: [UInt8], _ sender: String?) -> Void
  ) -> Subscription? {
    guard let pattern = try? TopicPattern(topic) else { return nil }
    let subscription = Subscription(
      pattern,
      .handler { message in
        if sender == nil || message.sender == sender { handler(message.topic, message.bytes, message.sender) }
      })
    add(subscription)
    return subscription
  }

  public func unsubscribe(_ subscription: Subscription) {
    index.withLock { index in
      let pattern = subscription.pattern
      if let levels = pattern.levels { return index.patterns.remove(subscription, levels[...]) }
      index.exact[pattern.text]?.removeAll { $0 === subscription }
      if index.exact[pattern.text]?.isEmpty == true { index.exact[pattern.text] = nil }
    }
    if case .queue(let queue) = subscription.sink { queue.close() }
  }

  // MARK: For apps

  func add(_ subscription: Subscription) {
    index.withLock { index in
      if let levels = subscription.pattern.levels { return index.patterns.insert(subscription, levels[...]) }
      index.exact[subscription.pattern.text, default: []].append(subscription)
    }
  }

  /// Publishes for an app. Throws −EINVAL, −ENAMETOOLONG or −EMSGSIZE for an invalid topic or message, −EPERM if the
  /// app may not publish it, and −EAGAIN, without delivering it to anyone, while a lossless queue is full.
  ///
  /// - Parameter mayCommand: whether the app may publish commands to other apps.
  func publish(
    _ topic: String, _ bytes: [UInt8], from app: String, mayCommand: Bool
  ) throws(NativeError) -> Delivery {
    try Topic.check(topic)
    guard (1...Self.messageBytesMax).contains(bytes.count) else { throw .messageSize }
    if Topic.isReserved(topic) { throw .notPermitted }
    let message = Message(topic: topic, bytes: bytes, sender: app)
    let subscriptions = subscriptions(of: topic)
    if !mayCommand, let commanded = Topic.commanded(topic), commanded != app,
      subscriptions.contains(where: { $0.queue?.owner == commanded })
    {
      throw .notPermitted
    }
    guard let delivery = offer(message, to: subscriptions, waits: true) else { throw .tryAgain }
    return delivery
  }

  /// Delivers a message from the host, without waiting for full queues.
  ///
  /// - Parameter app: the only recipient; `nil`: all subscribers.
  func deliver(_ message: Message, to app: String? = nil) -> Delivery {
    var subscriptions = subscriptions(of: message.topic)
    if let app { subscriptions.removeAll { $0.queue?.owner != app } }
    return offer(message, to: subscriptions, waits: false) ?? Delivery()
  }

  private func subscriptions(of topic: String) -> [Subscription] {
    index.withLock { index in
      var found = index.exact[topic] ?? []
      if !index.patterns.isEmpty { index.patterns.collect(Topic.levels(topic)[...], into: &found) }
      return found
    }
  }

  /// `nil` if a lossless queue is full; nobody has then received the message.
  private func offer(_ message: Message, to subscriptions: [Subscription], waits: Bool) -> Delivery? {
    var delivery = Delivery()
    let now = now()
    var kept: [MessageQueue] = []
    // Lossless queues come first, since a delivery cannot be undone.
    var careful: [MessageQueue] = []
    var others = subscriptions
    if waits {
      others.removeAll { subscription in
        guard let queue = subscription.queue, queue.isReliable else { return false }
        careful.append(queue)
        return true
      }
    }
    for queue in careful {
      switch queue.reserve(message, waits: true, now: now) {
      case .taken: kept.append(queue)
      case .dropped: delivery.dropped += 1
      case .gone: break
      case .refused:
        for queue in kept { queue.cancel(message) }
        return nil
      }
    }
    for queue in kept where queue.put(message) { delivery.delivered += 1 }
    for subscription in others {
      switch subscription.sink {
      case .handler(let handler):
        handler(message)
        delivery.delivered += 1
      case .queue(let queue):
        switch queue.reserve(message, waits: false, now: now) {
        case .taken: if queue.put(message) { delivery.delivered += 1 }
        case .dropped: delivery.dropped += 1
        case .refused, .gone: break
        }
      }
    }
    return delivery
  }
}

/// A subscription and its destination. Ended by ``MessageBus/unsubscribe(_:)``.
public final class Subscription: Sendable {
  enum Sink: Sendable {
    case queue(MessageQueue)
    case handler(@Sendable (Message) -> Void)
  }

  let pattern: TopicPattern
  let sink: Sink

  init(_ pattern: TopicPattern, _ sink: Sink) {
    self.pattern = pattern
    self.sink = sink
  }

  var queue: MessageQueue? { if case .queue(let queue) = sink { queue } else { nil } }
}
