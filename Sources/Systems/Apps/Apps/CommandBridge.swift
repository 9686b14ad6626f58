import AppManager
import Synchronization

/// Sends commands to apps and waits for their answers: a message on `<app>.cmd`, and one on `<app>.evt`.
///
/// Each app handles one command at a time. Messages that the app published before it took the command from its queue,
/// or that others published in its name, are not accepted as the answer.
final class CommandBridge: Sendable {
  /// Limit for callers waiting for one app.
  static let waitingMax = 64

  private let messages: MessageBus
  /// Waiting callers for each app that is handling a command.
  private let turns = Mutex<[String: [CheckedContinuation<Bool, Never>]]>([:])

  init(_ messages: MessageBus) { self.messages = messages }

  /// The timeout starts when the command is delivered. An empty or oversized command is not delivered.
  func send(_ app: String, _ bytes: [UInt8], timeout: Duration) async -> CommandReply {
    guard (1...MessageBus.messageBytesMax).contains(bytes.count) else { return .notListening }
    guard await takeTurn(app) else { return .timeout }
    defer { giveTurn(app) }
    let answer = FirstReply()
    let command = Message(topic: "\(app).cmd", bytes: bytes, sender: nil)
    let subscription = messages.subscribe("\(app).evt", from: app) { _, bytes, _ in
      if command.isTaken { answer.set(.answer(bytes)) }
    }
    guard let subscription else { return .notListening }
    defer { messages.unsubscribe(subscription) }
    let delivery = messages.deliver(command, to: app)
    if delivery.delivered == 0 { return delivery.dropped == 0 ? .notListening : .timeout }
    let late = Task {
      try? await Task.sleep(for: timeout)
      answer.set(.timeout)
    }
    defer { late.cancel() }
    return await answer.first()
  }

  /// False if too many callers are waiting.
  private func takeTurn(_ app: String) async -> Bool {
    await withCheckedContinuation { continuation in
      let isMine: Bool? = turns.withLock { turns in
        guard let waiting = turns[app] else {
          turns[app] = []
          return true
        }
        guard waiting.count < Self.waitingMax else { return false }
        turns[app] = waiting + [continuation]
        return nil
      }
      if let isMine { continuation.resume(returning: isMine) }
    }
  }

  private func giveTurn(_ app: String) {
    let next: CheckedContinuation<Bool, Never>? = turns.withLock { turns in
      guard var waiting = turns[app], !waiting.isEmpty else {
        turns[app] = nil
        return nil
      }
      let next = waiting.removeFirst()
      turns[app] = waiting
      return next
    }
    next?.resume(returning: true)
  }
}

/// Keeps the first of several values from different threads.
private final class FirstReply: Sendable {
  private struct State {
    var reply: CommandReply?
    var waiting: CheckedContinuation<CommandReply, Never>?
  }
  private let state = Mutex(State())

  func set(_ reply: CommandReply) {
    let waiting = state.withLock { state -> CheckedContinuation<CommandReply, Never>? in
      guard state.reply == nil else { return nil }
      state.reply = reply
      defer { state.waiting = nil }
      return state.waiting
    }
    waiting?.resume(returning: reply)
  }

  func first() async -> CommandReply {
    await withCheckedContinuation { continuation in
      let reply: CommandReply? = state.withLock { state in
        if state.reply == nil { state.waiting = continuation }
        return state.reply
      }
      if let reply { continuation.resume(returning: reply) }
    }
  }
}
