import AppDevices

/// The buttons beside the screen, with the numbers that apps read.
enum AppButton: UInt32, CaseIterable {
  case home = 1
  case up, down, left, right, a, b, x, y

  var name: String { "\(self)" }
}

extension InputDevice {
  /// Releases all other buttons, so that a client that has vanished leaves none held beyond the next request.
  func hold(_ held: [AppButton]) throws {
    for button in AppButton.allCases where !held.contains(button) { try release(button.rawValue) }
    for button in held { try press(button.rawValue) }
  }
}
