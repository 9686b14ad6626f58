import MicroWasm

/// The part of a C library that AkiraOS's runtime offers. Address 0 is valid here.
extension Guest {
  func library(_ native: Native, _ call: Call) throws(Errno) -> Int32 {
    if native.rawValue <= Native.strdup.rawValue { return Int32(bitPattern: try allocation(native, call)) }
    if native.rawValue >= Native.isupper.rawValue { return Self.classify(native, call.int(0)) }
    let first = call.uint(0)
    switch native {
    case .memmove:
      let source = try call.bytes(at: call.uint(1), count: call.uint(2))
      try call.bytes(at: first, count: call.uint(2)).copyMemory(from: UnsafeRawBufferPointer(source))
    case .memset:
      try call.bytes(at: first, count: call.uint(2))
        .initializeMemory(as: UInt8.self, repeating: UInt8(truncatingIfNeeded: call.int(1)))
    case .strcpy, .strncpy:
      let source = try call.string(at: call.uint(1), most: native == .strcpy ? .max : call.uint(2))
      let target = try call.bytes(at: first, count: native == .strcpy ? UInt32(source.count) + 1 : call.uint(2))
      target.copyMemory(from: UnsafeRawBufferPointer(source))
      for index in source.count..<target.count { target[index] = 0 }
    case .memcmp:
      return Self.compare(
        try call.bytes(at: first, count: call.uint(2)), try call.bytes(at: call.uint(1), count: call.uint(2)))
    case .strcmp, .strncmp, .strncasecmp:
      let most = native == .strcmp ? .max : call.uint(2)
      let (left, right) = (try call.string(at: first, most: most), try call.string(at: call.uint(1), most: most))
      return Self.compare(left, right, folding: native == .strncasecmp)
    case .strlen: return Int32(try call.string(at: first).count)
    case .memchr, .strchr:
      let count = native == .memchr ? call.uint(2) : UInt32(try call.string(at: first).count) + 1
      let index = try call.bytes(at: first, count: count).firstIndex(of: UInt8(truncatingIfNeeded: call.int(1)))
      return index.map { Int32(bitPattern: first + UInt32($0)) } ?? 0
    case .strstr:
      let index = Self.find(try call.string(at: call.uint(1)), in: try call.string(at: first))
      return index.map { Int32(bitPattern: first + UInt32($0)) } ?? 0
    case .strspn, .strcspn:
      var members = [UInt8](repeating: 0, count: 256)
      for byte in try call.string(at: call.uint(1)) { members[Int(byte)] = 1 }
      let text = try call.string(at: first)
      return Int32(text.firstIndex { (members[Int($0)] == 1) != (native == .strspn) } ?? text.count)
    case .atoi, .strtol, .strtoul:
      let (value, count) = Self.parse(try call.string(at: first), base: native == .atoi ? 10 : call.int(2))
      if native == .atoi { return Int32(truncatingIfNeeded: value) }
      if call.uint(1) != 0 { try call.put(UInt64(first) + UInt64(count), 4, at: call.uint(1)) }
      return native == .strtol
        ? Int32(clamping: value) : value.magnitude > 0xFFFF_FFFF ? -1 : Int32(truncatingIfNeeded: value)
    case .printf, .puts, .putchar:
      let text =
        native == .printf
        ? try PrintFormat.fill(first, call.uint(1), call)
        : native == .puts ? try call.text(0) + [0x0A] : [UInt8(truncatingIfNeeded: first)]
      text.withUnsafeBytes { print($0) }
      return native == .printf ? Int32(text.count) : native == .puts ? 0 : call.int(0)
    default:
      let (format, room) = native == .sprintf ? (1, Int.max) : (2, Int(clamping: call.uint(1)))
      let text = try PrintFormat.fill(call.uint(format), call.uint(format + 1), call)
      if room > 0 { try call.write(Array(text.prefix(room - 1)) + [0], at: first) }
      return Int32(text.count)
    }
    return call.int(0)
  }

  private func allocation(_ native: Native, _ call: Call) throws(Errno) -> UInt32 {
    guard let linearMemory else { return 0 }
    store.charge(heap.count * 16)
    let old = call.uint(0)
    var (size, kept) = (old, 0 as UInt32)
    switch native {
    case .free:
      heap.free(old)
      return 0
    case .calloc: size = UInt32(clamping: UInt64(old) * UInt64(call.uint(1)))
    case .strdup:
      size = UInt32(try call.string(at: old).count) + 1
      kept = size
    case .realloc:
      size = call.uint(1)
      guard old != 0 else { break }
      guard let oldSize = heap.size(of: old) else { return 0 }
      if size == 0 { heap.free(old) }
      if size <= oldSize { return size == 0 ? 0 : old }
      kept = oldSize
    default: break
    }
    let address = heap.allocate(size, in: linearMemory, of: store)
    guard address != 0 else { return 0 }
    // The memory may have moved.
    let moved = Call(slots: call.slots, memory: memory, store: store)
    if native == .calloc { try moved.bytes(at: address, count: size).initializeMemory(as: UInt8.self, repeating: 0) }
    if kept > 0 {
      let source = UnsafeRawBufferPointer(try moved.bytes(at: old, count: kept))
      try moved.bytes(at: address, count: kept).copyMemory(from: source)
      if native == .realloc { heap.free(old) }
    }
    return address
  }

  private static func lower(_ byte: UInt8) -> UInt8 { byte &- 0x41 < 26 ? byte + 32 : byte }

  private static func compare(
    _ left: UnsafeMutableRawBufferPointer, _ right: UnsafeMutableRawBufferPointer, folding: Bool = false
  ) -> Int32 {
    for index in 0..<min(left.count, right.count) {
      let (a, b) = folding ? (lower(left[index]), lower(right[index])) : (left[index], right[index])
      if a != b { return a < b ? -1 : 1 }
    }
    return Int32((left.count - right.count).signum())
  }

  /// Rabin and Karp's search, since a call cannot be interrupted and the plain one takes quadratic time. So would
  /// this one for texts that are made to collide, on which it gives up.
  private static func find(_ part: UnsafeMutableRawBufferPointer, in text: UnsafeMutableRawBufferPointer) -> Int? {
    guard !part.isEmpty else { return 0 }
    let factor: UInt32 = 16_777_619
    var (wanted, power, hash): (UInt32, UInt32, UInt32) = (0, 1, 0)
    for byte in part { (wanted, power) = (wanted &* factor &+ UInt32(byte), power &* factor) }
    var collisions = 0
    for index in text.indices where collisions < 16 {
      hash = hash &* factor &+ UInt32(text[index])
      let start = index + 1 - part.count
      if start > 0 { hash &-= power &* UInt32(text[start - 1]) }
      guard start >= 0, hash == wanted else { continue }
      if text[start...index].elementsEqual(part) { return start }
      collisions += 1
    }
    return nil
  }

  /// As `strtoll`, saturating beyond 2^56.
  private static func parse(_ text: UnsafeMutableRawBufferPointer, base wanted: Int32) -> (value: Int64, count: Int) {
    guard wanted == 0 || (wanted >= 2 && wanted <= 36) else { return (0, 0) }
    func byte(_ index: Int) -> UInt8 { index < text.count ? lower(text[index]) : 0 }
    func digit(_ index: Int) -> Int32 {
      byte(index) &- 0x30 < 10 ? Int32(byte(index) - 0x30) : byte(index) &- 0x61 < 26 ? Int32(byte(index) - 87) : 36
    }
    var (index, base) = (0, wanted)
    while classify(.isspace, Int32(byte(index))) != 0 { index += 1 }
    let isNegative = byte(index) == UInt8(ascii: "-")
    if isNegative || byte(index) == UInt8(ascii: "+") { index += 1 }
    if base == 0 || base == 16, digit(index) == 0, byte(index + 1) == UInt8(ascii: "x"), digit(index + 2) < 16 {
      (index, base) = (index + 2, 16)
    }
    if base == 0 { base = digit(index) == 0 ? 8 : 10 }
    guard digit(index) < base else { return (0, 0) }
    var value: Int64 = 0
    while digit(index) < base {
      value = min(value * Int64(base) + Int64(digit(index)), 1 << 56)
      index += 1
    }
    return (isNegative ? -value : value, index)
  }

  private static func classify(_ native: Native, _ value: Int32) -> Int32 {
    func isIn(_ first: Int32, _ last: Int32) -> Bool { value >= first && value <= last }
    let (isUpper, isLower, isDigit) = (isIn(0x41, 0x5A), isIn(0x61, 0x7A), isIn(0x30, 0x39))
    let result: Bool
    switch native {
    case .tolower: return isUpper ? value + 32 : value
    case .toupper: return isLower ? value - 32 : value
    case .isupper: result = isUpper
    case .isalpha: result = isUpper || isLower
    case .isspace: result = value == 0x20 || isIn(9, 13)
    case .isgraph: result = isIn(0x21, 0x7E)
    case .isprint: result = isIn(0x20, 0x7E)
    case .isdigit: result = isDigit
    case .isxdigit: result = isDigit || isIn(0x41, 0x46) || isIn(0x61, 0x66)
    default: result = isUpper || isLower || isDigit
    }
    return result ? 1 : 0
  }
}
