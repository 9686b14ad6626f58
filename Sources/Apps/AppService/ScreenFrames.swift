import AppDevices

extension Screen {
  /// Sends what an app shows, and then each change, until the task is cancelled. Changes that come faster than they
  /// can be sent are merged. An empty message says that the picture is not that app's.
  func sendFrames(of name: String, _ send: ([UInt8]) async throws -> Void) async throws {
    var version: UInt64?
    var isFirst = true
    while true {
      let wasShown = app == name
      var next: Frame?
      if wasShown { next = if let version { changes(since: version) } else { frame } }
      if !wasShown || app != name {
        if isFirst || version != nil { try await send([]) }
        version = nil
      } else if let next {
        try await send(next.message)
        version = next.version
      }
      isFirst = false
      try await Task.sleep(for: .milliseconds(33))
    }
  }
}

extension Screen.Frame {
  fileprivate var message: [UInt8] {
    var header: [UInt8] = []
    for number in [screenWidth, screenHeight, area.left, area.top, area.width, area.height] {
      header += [UInt8(truncatingIfNeeded: number), UInt8(truncatingIfNeeded: number >> 8)]
    }
    return header + bytes
  }
}
