import Async

extension TokenBucket {
  /// - Parameter now: milliseconds.
  mutating func take(_ amount: Int = 1, perSecond: Int, burst: Int, now: UInt64) -> Bool {
    take(Double(amount), perSecond: Double(perSecond), burst: Double(burst), now: Int64(now) * 1_000_000)
  }
}

/// A table that forgets what has not been written for the longest time, half of it at once.
struct Recent<Key: Hashable & Sendable, Value: Sendable>: Sendable {
  private let countMax: Int
  private var newer: [Key: Value] = [:]
  private var older: [Key: Value] = [:]

  init(countMax: Int) { self.countMax = countMax }

  var values: [Value] { Array(newer.values) + older.values }

  subscript(key: Key) -> Value? {
    get { newer[key] ?? older[key] }
    set {
      if newValue != nil, newer[key] == nil, newer.count >= countMax / 2 { (older, newer) = (newer, [:]) }
      (older[key], newer[key]) = (nil, newValue)
    }
  }
}
