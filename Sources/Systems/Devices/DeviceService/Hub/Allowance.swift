/// A token bucket, kept as the time at which it is full again. Times are milliseconds.
struct Allowance {
  private var fullAt = 0.0

  mutating func take(_ amount: Int = 1, perSecond: Int, burst: Int, now: UInt64) -> Bool {
    let cost = 1000 / Double(perSecond)
    let then = max(fullAt, Double(now)) + Double(amount) * cost
    guard then - Double(now) <= Double(burst) * cost + 0.001 else { return false }
    fullAt = then
    return true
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
