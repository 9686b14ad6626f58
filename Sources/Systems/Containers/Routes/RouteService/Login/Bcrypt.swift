/// Provos and Mazières, "A Future-Adaptable Password Scheme". OpenSSL has no such function, and its Blowfish takes no salt.
enum Bcrypt {
  private static let subkeyCount = 18

  /// Only the first 72 bytes of a password count.
  ///
  /// - Parameter salt: 16 bytes.
  /// - Returns: 23 bytes.
  static func hash(_ password: [UInt8], salt: [UInt8], cost: Int) -> [UInt8] {
    let key = words(repeating: password + [0], count: subkeyCount)
    let salt = words(repeating: salt, count: subkeyCount)
    let noSalt = [UInt32](repeating: 0, count: 4)
    var text = words(repeating: Array("OrpheanBeholderScryDoubt".utf8), count: 6)
    var state = digitsOfPi
    state.withUnsafeMutableBufferPointer { state in
      expand(state, key: key, salt: salt)
      for _ in 0..<1 << cost {
        expand(state, key: key, salt: noSalt)
        expand(state, key: salt, salt: noSalt)
      }
      for index in stride(from: 0, to: text.count, by: 2) {
        var block = (left: text[index], right: text[index + 1])
        for _ in 0..<64 { encrypt(&block, state) }
        text[index] = block.left
        text[index + 1] = block.right
      }
    }
    return Array(text.flatMap { word in withUnsafeBytes(of: word.bigEndian) { Array($0) } }.dropLast())
  }

  private static func words(repeating bytes: [UInt8], count: Int) -> [UInt32] {
    var words = [UInt32](repeating: 0, count: count)
    for index in 0..<count * 4 {
      let byte = UInt32(bytes[index % bytes.count])
      words[index / 4] = words[index / 4] << 8 | byte
    }
    return words
  }

  private static func expand(_ state: UnsafeMutableBufferPointer<UInt32>, key: [UInt32], salt: [UInt32]) {
    for index in 0..<subkeyCount { state[index] ^= key[index] }
    var block: (left: UInt32, right: UInt32) = (0, 0)
    for index in stride(from: 0, to: state.count, by: 2) {
      block.left ^= salt[index & 3]
      block.right ^= salt[(index + 1) & 3]
      encrypt(&block, state)
      state[index] = block.left
      state[index + 1] = block.right
    }
  }

  /// - Parameter state: the subkeys, then the four S-boxes.
  @inline(__always)
  private static func encrypt(_ block: inout (left: UInt32, right: UInt32), _ state: UnsafeMutableBufferPointer<UInt32>)
  {
    func box(_ number: Int, _ byte: UInt32) -> UInt32 { state[subkeyCount + number * 256 + Int(byte & 255)] }
    func mix(_ half: UInt32) -> UInt32 {
      ((box(0, half >> 24) &+ box(1, half >> 16)) ^ box(2, half >> 8)) &+ box(3, half)
    }
    for round in 0..<8 {
      block.left ^= state[2 * round]
      block.right ^= mix(block.left) ^ state[2 * round + 1]
      block.left ^= mix(block.right)
    }
    block = (block.right ^ state[17], block.left ^ state[16])
  }

  /// Blowfish starts with the fraction of π, here as 16 arctan(1/5) - 4 arctan(1/239) in base 2³².
  private static let digitsOfPi: [UInt32] = {
    // With the integer part, and two digits that take the rounding errors.
    let count: Int = subkeyCount + 1024 + 3
    var sum = [Int](repeating: 0, count: count)
    for (factor, base) in [(16, 5), (-4, 239)] {
      var power = [abs(factor) * base] + [Int](repeating: 0, count: count - 1)
      var sign = factor.signum()
      var divisor = 1
      while let first = power.firstIndex(where: { $0 != 0 }) {
        var powerRest = 0
        var termRest = 0
        for index in first..<count {
          let digit: Int = powerRest << 32 | power[index]
          power[index] = digit / (base * base)
          powerRest = digit % (base * base)
          let term: Int = termRest << 32 | power[index]
          sum[index] += sign * (term / divisor)
          termRest = term % divisor
        }
        sign = -sign
        divisor += 2
      }
    }
    for index in (1..<count).reversed() { sum[index - 1] += sum[index] >> 32 }
    return sum.dropFirst().dropLast(2).map { UInt32(truncatingIfNeeded: $0) }
  }()
}
