import JSON
import JSONRPC
import Synchronization

/// What a tool is doing. Setting that never waits for the client, however often it changes.
final class Progress: Sendable {
  private static let interval = Duration.milliseconds(250)
  /// Clients extend their timeouts with each notification, so one is sent even without news.
  private static let silenceMax = Duration.seconds(5)

  private let message = Mutex("working")

  func set(_ text: some StringProtocol) {
    message.withLock { $0 = String(text.unicodeScalars.prefix(200).map(Character.init)) }
  }

  /// Notifies until the task is cancelled.
  func report(token: JSON, _ notify: Server.Notify) async throws {
    var (sent, sentAt, count) = ("", ContinuousClock.now, Int64(0))
    while true {
      try await Task.sleep(for: Progress.interval)
      let text = message.withLock { $0 }
      guard text != sent || .now - sentAt > Progress.silenceMax else { continue }
      (sent, sentAt, count) = (text, .now, count + 1)
      try await notify(
        .notification(
          method: "notifications/progress",
          parameters: ["progressToken": token, "progress": .integer(count), "message": .string(text)]))
    }
  }
}
