/// The numeric instructions that are rare or long, and the cases of the others that may trap.
extension Registers {
  mutating func calculate() -> Trap? {
    switch operation {
    case .i32DivS, .i32DivU, .i32RemS, .i32RemU:
      // The divisor is 0 or −1.
      guard get(3, Int32.self) != 0 else { return .divisionByZero }
      if operation == .i32DivS, get(2, Int32.self) == .min { return .overflow }
      finish(operation == .i32DivS ? 0 &- get(2, Int32.self) : 0, words: 4)
    case .i64DivS, .i64DivU, .i64RemS, .i64RemU:
      guard get(3, Int64.self) != 0 else { return .divisionByZero }
      if operation == .i64DivS, get(2, Int64.self) == .min { return .overflow }
      finish(operation == .i64DivS ? 0 &- get(2, Int64.self) : 0, words: 4)
    case .i64Clz: unary { (x: UInt64) in UInt64(truncatingIfNeeded: x.leadingZeroBitCount) }
    case .i64Ctz: unary { (x: UInt64) in UInt64(truncatingIfNeeded: x.trailingZeroBitCount) }
    case .i64Popcnt: unary { (x: UInt64) in UInt64(truncatingIfNeeded: x.nonzeroBitCount) }
    // Every Float is a Double, and so are these results.
    case .f32Ceil, .f32Floor, .f32Trunc, .f32Nearest:
      finish(Float(Self.round(Double(get(2, Float.self)), operation.number - Operation.f32Ceil.number)), words: 3)
    case .f64Ceil, .f64Floor, .f64Trunc, .f64Nearest:
      finish(Self.round(get(2), operation.number - Operation.f64Ceil.number), words: 3)
    case .f32Min, .f32Max:
      let (a, b) = (Double(get(2, Float.self)), Double(get(3, Float.self)))
      finish(Float(Self.extreme(a, b, isMinimum: operation == .f32Min)), words: 4)
    case .f64Min, .f64Max: finish(Self.extreme(get(2), get(3), isMinimum: operation == .f64Min), words: 4)
    case .f32Copysign: binary(UInt32.self) { $0 & (.max >> 1) | $1 & (1 << 31) }
    case .f64Copysign: binary(UInt64.self) { $0 & (.max >> 1) | $1 & (1 << 63) }
    case .f32ConvertI64S: unary { (x: Int64) in Float(x) }
    case .f32ConvertI64U: unary { (x: UInt64) in Float(x) }
    case .f64ConvertI64S: unary { (x: Int64) in Double(x) }
    case .f64ConvertI64U: unary { (x: UInt64) in Double(x) }
    case .i32TruncF32S, .i32TruncF32U, .i32TruncF64S, .i32TruncF64U, .i64TruncF32S, .i64TruncF32U, .i64TruncF64S,
      .i64TruncF64U:
      let distance = operation.number - Operation.i32TruncF32S.number
      let (bits, trap) = Self.truncate(slot(2), form: UInt(distance < 4 ? distance : distance - 2))
      if let trap { return trap }
      finish(bits, words: 3)
    // All that is left are the loads and stores, which leave the loop only if they are out of bounds.
    default: return .memoryBounds
    }
    return nil
  }

  /// - Parameter rule: up, down, towards zero, to the nearest even.
  private static func round(_ x: Double, _ rule: UInt8) -> Double {
    guard x.magnitude < 0x1p52 else { return x.isNaN ? x + x : x }
    // Adding 2^52 leaves no bits for a fraction.
    let nearest = Double(signOf: x, magnitudeOf: (x.magnitude + 0x1p52) - 0x1p52)
    let goesUp = rule == 0 || (rule == 2 && x < 0)
    let step: Double = rule == 3 ? 0 : goesUp ? (nearest < x ? 1 : 0) : (nearest > x ? -1 : 0)
    return Double(signOf: x, magnitudeOf: nearest + step)
  }

  private static func extreme(_ a: Double, _ b: Double, isMinimum: Bool) -> Double {
    if a.isNaN || b.isNaN { return a + b }
    // Zeros of different sign are equal.
    if a == b { return Double(bitPattern: isMinimum ? a.bitPattern | b.bitPattern : a.bitPattern & b.bitPattern) }
    return (a < b) == isMinimum ? a : b
  }

  /// - Parameter form: 1 for an unsigned result, plus 2 for a Double, plus 4 for a result of 64 bits.
  /// - Returns: the saturated result, and the trap of the instruction that does not saturate.
  static func truncate(_ slot: UnsafeRawPointer, form: UInt) -> (bits: UInt64, trap: Trap?) {
    let x = round(form & 2 == 0 ? Double(slot.load(as: Float.self)) : slot.load(as: Double.self), 2)
    guard !x.isNaN else { return (0, .invalidConversion) }
    let (half, largest): (Double, UInt64) = form & 4 == 0 ? (0x1p31, .max >> 32) : (0x1p63, .max)
    if form & 1 != 0 { return x < 0 ? (0, .overflow) : x >= half * 2 ? (largest, .overflow) : (UInt64(x), nil) }
    if x < -half { return (~(largest >> 1), .overflow) }
    return x >= half ? (largest >> 1, .overflow) : (UInt64(truncatingIfNeeded: Int64(x)), nil)
  }
}
