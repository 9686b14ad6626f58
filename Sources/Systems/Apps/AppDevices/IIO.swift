import System

/// The kernel's Industrial I/O subsystem (Documentation/ABI/testing/sysfs-bus-iio).
enum IIO {
  /// The measured value in the kernel's unit: thousandths for volts and degrees, whole units for others.
  ///
  /// - Parameter channel: such as "in_accel_x". Offset and scale are the channel's own, or those shared by all channels
  ///   of its kind, whose files lack the last part or the number of the name.
  static func value(_ folder: String, _ channel: String) -> Double? {
    if let ready = number("\(folder)/\(channel)_input") { return ready }
    guard let raw = number("\(folder)/\(channel)_raw") else { return nil }
    let value = (raw + (shared(folder, channel, "offset") ?? 0)) * (shared(folder, channel, "scale") ?? 1)
    return value.isFinite ? value : nil
  }

  private static func shared(_ folder: String, _ channel: String, _ name: String) -> Double? {
    if let own = number("\(folder)/\(channel)_\(name)") { return own }
    var kind = Substring(channel)
    while kind.utf8.last.map({ (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }) == true { kind.removeLast() }
    if kind.utf8.count == channel.utf8.count, let end = channel.lastIndex(of: "_") { kind = channel[..<end] }
    return number("\(folder)/\(kind)_\(name)")
  }

  /// Reads a number from a file.
  static func number(_ path: String) -> Double? {
    guard let text = try? Files.text(path), let value = Double(text.filter { !$0.isWhitespace }), value.isFinite else {
      return nil
    }
    return value
  }
}
