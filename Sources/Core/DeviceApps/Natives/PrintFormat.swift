import DataItems
import DeviceRuntime
import MicroWasm

/// Formats like C's `printf`. Arguments are in the app's memory: 4 bytes each, or 8 for `ll`, `j` and floating point,
/// aligned to their size. `%n` writes nothing; `%a` and unknown conversions are printed unchanged.
struct PrintFormat {
  /// For the format and for the result.
  static var bytesMax: Int { 4096 }

  private let call: Call
  private let format: [UInt8]
  private var position = 0
  private var next: UInt32
  private var output: [UInt8] = []
  /// For expanding floating-point numbers: the squares of their counts of digits. A call cannot be interrupted.
  private var work = 0

  // Of the current conversion.
  private var flags: [UInt8] = []
  private var width = 0
  private var precision: Int?

  static func fill(_ address: UInt32, _ arguments: UInt32, _ call: Call) throws(Errno) -> [UInt8] {
    let format = try call.string(at: address, most: UInt32(bytesMax) + 1)
    guard format.count <= bytesMax else { throw .messageSize }
    var run = PrintFormat(call: call, format: Array(format), next: arguments)
    while run.position < format.count {
      if run.skip("%") { try run.convert() } else { run.output.append(run.take()) }
      guard run.output.count <= bytesMax, run.work <= 8 << 20 else { throw .messageSize }
    }
    call.store.charge(run.output.count * 32)
    return run.output
  }

  private var byte: UInt8 { position < format.count ? format[position] : 0 }

  private mutating func take() -> UInt8 {
    defer { position = min(position + 1, format.count) }
    return byte
  }

  private mutating func skip(_ letter: Unicode.Scalar) -> Bool {
    guard byte == UInt8(ascii: letter) else { return false }
    position += 1
    return true
  }

  private func has(_ flag: Unicode.Scalar) -> Bool { flags.contains(UInt8(ascii: flag)) }

  private mutating func argument(_ size: UInt32) throws(Errno) -> UInt64 {
    let address = (next &+ size &- 1) & ~(size - 1)
    next = address &+ size
    return try call.load(size, at: address)
  }

  /// Digits, or `*` for an argument.
  private mutating func number() throws(Errno) -> Int {
    let limit = Self.bytesMax + 1
    if skip("*") { return max(-limit, min(limit, Int(Int32(truncatingIfNeeded: try argument(4))))) }
    var number = 0
    while byte &- 0x30 < 10 { number = min(number * 10 + Int(take() - 0x30), limit) }
    return number
  }

  private mutating func convert() throws(Errno) {
    let start = position - 1
    (flags, precision) = ([], nil)
    while [UInt8]("-+ #0").contains(byte) { flags.append(take()) }
    width = try number()
    if width < 0 { flags.append(UInt8(ascii: "-")) }
    if skip(".") { precision = try number() }
    if precision ?? 0 < 0 { precision = nil }
    let bits: UInt64 = skip("h") ? (skip("h") ? 8 : 16) : skip("j") || (skip("l") && skip("l")) ? 64 : 32
    _ = skip("z") || skip("t")
    let conversion = take()
    switch Unicode.Scalar(conversion) {
    case "%": output.append(conversion)
    case "d", "i", "u", "x", "X", "o", "p":
      add(try argument(bits == 64 ? 8 : 4), bits: bits, Unicode.Scalar(conversion))
    case "c": pad([], [UInt8(truncatingIfNeeded: try argument(4))])
    case "n": _ = try argument(4)
    case "s":
      let (address, most) = (UInt32(try argument(4)), precision ?? Self.bytesMax + 1)
      pad(
        [],
        address == 0 ? Array([UInt8]("(null)").prefix(most)) : Array(try call.string(at: address, most: UInt32(most))))
    case "f", "F", "e", "E", "g", "G": add(Double(bitPattern: try argument(8)), conversion)
    default:
      if conversion | 0x20 == UInt8(ascii: "a") { _ = try argument(8) }
      output += Array(format[start..<position])
    }
  }

  private mutating func pad(_ head: [UInt8], _ body: [UInt8], mayUseZeros: Bool = false) {
    let usesZeros = mayUseZeros && has("0") && !has("-")
    let padding = [UInt8](repeating: usesZeros ? 0x30 : 0x20, count: max(0, abs(width) - head.count - body.count))
    output += has("-") ? head + body + padding : usesZeros ? head + padding + body : padding + head + body
  }

  private func sign(isNegative: Bool) -> [UInt8] { isNegative ? [0x2D] : has("+") ? [0x2B] : has(" ") ? [0x20] : [] }

  private mutating func add(_ raw: UInt64, bits: UInt64, _ conversion: Unicode.Scalar) {
    let mask = UInt64.max >> (64 - bits)
    var (value, head): (UInt64, [UInt8]) = (raw & mask, [])
    let radix: UInt64 = conversion == "o" ? 8 : conversion == "x" || conversion == "X" || conversion == "p" ? 16 : 10
    if conversion == "d" || conversion == "i" {
      head = sign(isNegative: value > mask >> 1)
      if value > mask >> 1 { value = (0 &- value) & mask }
    } else if conversion == "p" || (has("#") && radix == 16 && value != 0) {
      head = [0x30, conversion == "X" ? 0x58 : 0x78]
    }
    var digits: [UInt8] = []
    while value > 0 || digits.count < precision ?? 1 {
      let digit = UInt8(value % radix)
      digits.append(digit + (digit < 10 ? 0x30 : conversion == "X" ? 55 : 87))
      value /= radix
    }
    if has("#"), radix == 8, digits.last != 0x30 { digits.append(0x30) }
    digits.reverse()
    pad(head, digits, mayUseZeros: precision == nil)
  }

  private mutating func add(_ value: Double, _ conversion: UInt8) {
    let (head, style) = (sign(isNegative: value.sign == .minus), Unicode.Scalar(conversion | 0x20))
    let isUpper = conversion & 0x20 == 0
    guard value.isFinite else {
      return pad(head, [UInt8](value.isNaN ? "nan" as StaticString : "inf").map { isUpper ? $0 - 32 : $0 })
    }
    var decimal = Decimal(value)
    let steps = (decimal.digits.count + 16) * (decimal.digits.count + 16)
    work += steps
    call.store.charge(steps)
    var places = precision ?? 6
    if style == "g" { places = max(places, 1) - 1 }
    decimal.round(to: style == "f" ? decimal.point + places : places + 1)
    let exponent = decimal.point - 1
    let isFixed = style == "f" || (style == "g" && exponent >= -4 && exponent <= places)
    if style == "g", isFixed { places -= exponent }
    let point = isFixed ? decimal.point : 1
    if style == "g", !has("#") { places = min(places, max(0, decimal.digits.count - point)) }
    var body: [UInt8] = []
    for index in min(0, point - 1)..<point { body.append(decimal[index]) }
    if places > 0 || has("#") { body.append(UInt8(ascii: ".")) }
    for index in point..<point + places { body.append(decimal[index]) }
    if !isFixed {
      body += [isUpper ? 0x45 : 0x65, exponent < 0 ? 0x2D : 0x2B] + (abs(exponent) < 10 ? [0x30] : [])
      body.add(decimal: UInt64(abs(exponent)))
    }
    pad(head, body, mayUseZeros: true)
  }
}

/// The exact decimal expansion of a finite number.
private struct Decimal {
  /// From 0 to 9, without zeros at either end.
  var digits: [UInt8] = []
  /// How many digits precede the decimal point.
  var point = 1

  init(_ value: Double) {
    guard value != 0 else { return }
    var mantissa = value.significandBitPattern | (value.isNormal ? 1 << 52 : 0)
    let exponent = max(Int(value.exponentBitPattern), 1) - 1075
    while mantissa > 0 {
      digits.append(UInt8(mantissa % 10))
      mantissa /= 10
    }
    // Dividing by 2 is multiplying by 5 and moving the point.
    for done in stride(from: 0, to: abs(exponent), by: 12) {
      var (factor, carry, index): (UInt32, UInt32, Int) = (1, 0, 0)
      for _ in 0..<min(12, abs(exponent) - done) { factor *= exponent < 0 ? 5 : 2 }
      while index < digits.count || carry > 0 {
        if index == digits.count { digits.append(0) }
        carry += UInt32(digits[index]) * factor
        (digits[index], carry, index) = (UInt8(carry % 10), carry / 10, index + 1)
      }
    }
    point = digits.count + min(exponent, 0)
    digits.reverse()
    while digits.last == 0 { digits.removeLast() }
  }

  /// The character of a digit.
  subscript(index: Int) -> UInt8 { 0x30 + (index >= 0 && index < digits.count ? digits[index] : 0) }

  /// To so many digits; ties go to the even one.
  mutating func round(to count: Int) {
    guard count < digits.count else { return }
    let goesUp = self[count] > 0x35 || (self[count] == 0x35 && (digits.count > count + 1 || self[count - 1] & 1 == 1))
    digits.removeLast(digits.count - max(count, 0))
    while digits.last == (goesUp ? 9 : 0) { digits.removeLast() }
    guard goesUp else { return }
    if digits.isEmpty { (digits, point) = ([1], point + 1) } else { digits[digits.count - 1] += 1 }
  }
}
