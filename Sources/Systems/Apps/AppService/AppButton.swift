/// The buttons beside the screen, with the numbers that apps read.
enum AppButton: UInt32, CaseIterable {
  case home = 1
  case up, down, left, right, a, b, x, y

  var name: String { "\(self)" }
}
