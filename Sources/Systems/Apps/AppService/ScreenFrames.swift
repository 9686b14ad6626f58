import Apps

extension ConfinedApps {
  /// Sends what an app shows, and then each change, until the task is cancelled. Changes that come faster than they
  /// can be sent are merged. An empty message says that the picture is not that app's.
  func sendFrames(of name: String, _ send: ([UInt8]) async throws -> Void) async throws {
    var version: UInt64?
    var isFirst = true
    while true {
      let next = await frame(of: name, since: version)
      let isOnScreen = next.version != nil
      let hasChanged = isOnScreen ? !next.message.isEmpty : isFirst || version != nil
      if hasChanged { try await send(next.message) }
      version = next.version
      isFirst = false
      try await Task.sleep(for: .milliseconds(33))
    }
  }
}
