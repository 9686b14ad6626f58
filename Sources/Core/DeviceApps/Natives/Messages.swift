import DataItems
import DeviceProtocol
import DeviceRuntime
import MicroWasm

/// The queue of an app for a topic. Levels are separated by dots or slashes; `*` matches one, a final `#` any number.
final class Subscription {
  static var depthMax: Int { 16 }

  let topic: [UInt8]
  let levels: [[UInt8]]
  var isLossless = false
  var queue: [[UInt8]] = []

  init(_ topic: [UInt8]) {
    self.topic = topic
    levels = Self.levels(topic)
  }

  static func levels(_ topic: [UInt8]) -> [[UInt8]] {
    topic.pieces { $0 == UInt8(ascii: ".") || $0 == UInt8(ascii: "/") }
  }

  var isExact: Bool { !levels.contains { $0.spells("*") || $0.spells("#") } }

  func matches(_ other: Subscription) -> Bool {
    guard !isExact else { return topic == other.topic }
    for (index, level) in levels.enumerated() {
      if level.spells("#") { return true }
      guard index < other.levels.count, level.spells("*") || level == other.levels[index] else { return false }
    }
    return levels.count == other.levels.count
  }
}

struct Mailbox {
  static var subscriptionsMax: Int { 8 }
  static var messageBytesMax: Int { 4096 }
  /// For all queues of an app.
  static var bytesMax: Int { 8192 }

  struct Command {
    let reply: (Outcome) -> Void
    let deadline: UInt64
    /// Its queue, and how many messages the app must take from that before what it publishes counts as the answer.
    let subscription: Subscription
    var untaken: Int
    var answer: Outcome?
  }

  var subscriptions: [Subscription] = []
  var command: Command?
  /// While `msg_recv` waits: for what, and until when.
  var awaited: Subscription?
  var timeout: UInt64 = 0

  func hasRoom(for count: Int, in subscription: Subscription) -> Bool {
    let used = subscriptions.reduce(0) { $1.queue.reduce($0) { $0 + $1.count } }
    return subscription.queue.count < Subscription.depthMax && used + count <= Self.bytesMax
  }
}

/// Messages between the apps of a device, and commands: a message on `<app>.cmd`, answered by one on `<app>.evt`.
extension Guest {
  func messages(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    var topic = try call.text(0)
    let isLossless = topic.last == UInt8(ascii: "!")
    if isLossless { topic.removeLast() }
    guard !topic.isEmpty else { throw .invalid }
    guard topic.count <= 128 else { throw .nameTooLong }
    store.charge(1000)
    if native == .msg_publish {
      guard call.uint(2) >= 1, call.uint(2) <= UInt32(Mailbox.messageBytesMax) else { throw .messageSize }
      guard call.uint(1) != 0 else { throw .fault }
      guard !isLossless else { throw .invalid }
      return try publish(Array(try call.buffer(1)), to: Subscription(topic))
    }
    let existing = mailbox.subscriptions.first { $0.topic == topic }
    if native == .msg_subscribe {
      let new = existing ?? Subscription(topic)
      guard new.isExact || (!isLossless && new.levels.count <= 16 && !new.levels.dropLast().contains { $0.spells("#") })
      else { throw .invalid }
      guard existing != nil || mailbox.subscriptions.count < Mailbox.subscriptionsMax else { throw .tooManyHandles }
      if existing == nil { mailbox.subscriptions.append(new) }
      new.isLossless = isLossless
      return 0
    }
    guard let subscription = existing else { throw .notFound }
    if native == .msg_pending { return Int32(subscription.queue.count) }
    if native == .msg_unsubscribe {
      mailbox.subscriptions.removeAll { $0 === subscription }
      return 0
    }
    return try receive(subscription, call, waiting: native == .msg_recv ? call.int(3) : 0)
  }

  private func receive(_ subscription: Subscription, _ call: Call, waiting milliseconds: Int32) throws(Errno) -> Int32 {
    let target = try call.bytes(at: call.uint(1), count: call.uint(2))
    guard call.uint(1) != 0 || target.isEmpty else { throw .fault }
    guard milliseconds >= -1 else { throw .invalid }
    if mailbox.awaited == nil { mailbox.timeout = milliseconds < 0 ? .max : board.now + UInt64(milliseconds) }
    mailbox.awaited = nil
    guard !subscription.queue.isEmpty else {
      guard board.now < mailbox.timeout else { throw .tryAgain }
      (mailbox.awaited, wakeTime) = (subscription, mailbox.timeout)
      throw .retry
    }
    let message = subscription.queue.removeFirst()
    if let command = mailbox.command, command.subscription === subscription {
      mailbox.command?.untaken = max(0, command.untaken - 1)
    }
    guard message.count <= target.count else { throw .messageSize }
    target.fill(with: message)
    return Int32(message.count)
  }

  private func publish(_ message: [UInt8], to topic: Subscription) throws(Errno) -> Int32 {
    guard topic.isExact else { throw .invalid }
    guard !topic.levels[0].spells("akira") else { throw .notPermitted }
    var targets: [(guest: Guest, subscription: Subscription)] = []
    for other in part.apps {
      guard let guest = other.guest else { continue }
      for subscription in guest.mailbox.subscriptions where subscription.matches(topic) {
        if other !== app, topic.topic == .text("%.cmd", other.name) { try require(.appControl) }
        guard !subscription.isLossless || guest.mailbox.hasRoom(for: message.count, in: subscription) else {
          throw .tryAgain
        }
        targets.append((guest, subscription))
      }
    }
    var reached: Int32 = 0
    for (guest, subscription) in targets where guest.deliver(message, to: subscription) { reached += 1 }
    if let command = mailbox.command, command.untaken == 0, command.answer == nil,
      topic.topic == .text("%.evt", app.name)
    {
      answerCommand(.done(["answer": .bytes(message)]))
      reached += 1
    }
    return reached
  }

  private func deliver(_ message: [UInt8], to subscription: Subscription) -> Bool {
    guard mailbox.hasRoom(for: message.count, in: subscription) else { return false }
    subscription.queue.append(message)
    if mailbox.awaited === subscription { wakeTime = 1 }
    return true
  }

  func command(_ message: [UInt8], reply: @escaping (Outcome) -> Void) {
    guard !message.isEmpty, message.count <= Mailbox.messageBytesMax else {
      return reply(.refused(.invalidMessage, "command: 1 to 4096 bytes"))
    }
    let topic = Subscription(.text("%.cmd", app.name))
    guard let subscription = mailbox.subscriptions.first(where: { $0.matches(topic) }) else {
      return reply(.refused(.invalidState, "the app does not listen for commands"))
    }
    guard mailbox.command == nil, deliver(message, to: subscription) else { return reply(.busy(retryAfter: 200)) }
    mailbox.command = Mailbox.Command(
      reply: reply, deadline: board.now + 5000, subscription: subscription, untaken: subscription.queue.count)
  }

  func answerCommand(_ outcome: Outcome) {
    if mailbox.command?.answer == nil { mailbox.command?.answer = outcome }
  }

  /// Only between slices, since whoever gets the answer may stop the app.
  func sendAnswer() {
    guard let command = mailbox.command, let answer = command.answer else { return }
    mailbox.command = nil
    command.reply(answer)
  }
}
