/// Sizes and durations as Compose files write them.
public enum Amounts {
  /// `512m`, `1.5GB`, `1024`: units are powers of 1024. `-1` is unlimited.
  public static func bytes(_ text: String) -> Int64? {
    if text == "-1" { return -1 }
    let number = text.prefix { "0123456789.".contains($0) }
    let unit = text.dropFirst(number.count).trimmingPrefix(" ").lowercased()
    let power = ["", "k", "m", "g", "t", "p"].firstIndex { [$0, $0 + "b", $0 + "i", $0 + "ib"].contains(unit) }
    guard let power, let value = Double(number) else { return nil }
    return Int64(exactly: (value * Double(1 << (10 * power))).rounded(.down))
  }

  /// `1m30s`, `500ms`, `1.5h`.
  public static func milliseconds(_ text: String) -> Int64? {
    let units: [Substring: Double] = [
      "ns": 1e-6, "us": 1e-3, "µs": 1e-3, "ms": 1, "s": 1e3, "m": 6e4, "h": 36e5, "d": 864e5, "w": 6048e5,
    ]
    if text == "0" { return 0 }
    var (rest, sum) = (text[...], 0.0)
    repeat {
      let number = rest.prefix { "0123456789.".contains($0) }
      let unit = rest.dropFirst(number.count).prefix(while: \.isLetter)
      guard let value = Double(number), let factor = units[unit] else { return nil }
      sum += value * factor
      rest = rest[unit.endIndex...]
    } while !rest.isEmpty
    return sum < 1e15 ? Int64(sum.rounded(.up)) : nil
  }
}

/// Paths as text, without a look at the disk.
public enum Paths {
  /// Absolute, and without `.`, `..` and doubled slashes.
  public static func resolved(_ path: String, in directory: String = "/") -> String {
    var parts: [Substring] = []
    for part in (path.hasPrefix("/") ? path : directory + "/" + path).split(separator: "/") where part != "." {
      if part == ".." { _ = parts.popLast() } else { parts.append(part) }
    }
    return "/" + parts.joined(separator: "/")
  }

  public static func parent(_ path: String) -> String { resolved("..", in: path) }
}

/// Splits a command as a shell would, without expanding anything.
public enum ShellWords {
  /// - Returns: the words, and the operator such as `&` or `>` at which they end early, as they do for Docker; `nil` if
  ///   a quote is not closed.
  public static func split(_ text: String) -> (words: [String], cutAt: Unicode.Scalar?)? {
    var words: [String] = []
    var word: String.UnicodeScalarView?
    var quote: Unicode.Scalar?
    var rest = text.unicodeScalars[...]
    func add(_ scalar: Unicode.Scalar?) {
      if word == nil { word = .init() }
      if let scalar { word?.append(scalar) }
    }
    func end() {
      if let done = word { words.append(String(done)) }
      word = nil
    }
    while let scalar = rest.popFirst() {
      if scalar == quote {
        quote = nil
      } else if scalar == "\\", quote != "'" {
        guard let escaped = rest.popFirst() else { return nil }
        add(escaped)
      } else if quote != nil {
        add(scalar)
      } else if scalar == "\"" || scalar == "'" {
        quote = scalar
        add(nil)
      } else if " \t\r\n".unicodeScalars.contains(scalar) {
        end()
      } else if ";&|<>".unicodeScalars.contains(scalar) {
        // The 2 of `2>` is no argument.
        if scalar == ">", word?.first?.properties.numericType != nil { word = nil }
        end()
        return (words, scalar)
      } else {
        add(scalar)
      }
    }
    end()
    return quote == nil ? (words, nil) : nil
  }
}
