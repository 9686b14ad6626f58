/// The numbers of the Node API that this version speaks.
public enum ProtocolNumbers {
  public static let spoken: ClosedRange<UInt32> = 1...1

  /// The highest number that both sides speak.
  public static func common(min: UInt32, max: UInt32) -> UInt32? {
    let number = Swift.min(max, spoken.upperBound)
    return number >= Swift.max(min, spoken.lowerBound) ? number : nil
  }
}
