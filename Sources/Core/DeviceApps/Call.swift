import MicroWasm

/// The arguments of a host function, and the only way to the app's memory: every range is checked, and paid in fuel.
struct Call {
  static var textBytesMax: Int { 4095 }

  let slots: Slots
  /// As it was when the call began.
  let memory: UnsafeMutableRawBufferPointer
  unowned(unsafe) let store: Store

  func int(_ index: Int) -> Int32 { Int32(truncatingIfNeeded: slots[index]) }
  func uint(_ index: Int) -> UInt32 { UInt32(truncatingIfNeeded: slots[index]) }

  func bytes(at address: UInt32, count: UInt32) throws(Errno) -> UnsafeMutableRawBufferPointer {
    guard UInt64(address) + UInt64(count) <= UInt64(memory.count) else { throw .fault }
    store.charge(Int(count))
    return UnsafeMutableRawBufferPointer(start: memory.baseAddress?.advanced(by: Int(address)), count: Int(count))
  }

  /// The buffer whose address is in an argument; without `count`, its length is in the next.
  func buffer(_ index: Int, count: UInt32? = nil) throws(Errno) -> UnsafeMutableRawBufferPointer {
    let count = count ?? uint(index + 1)
    guard uint(index) != 0 || count == 0 else { throw .invalid }
    return try bytes(at: uint(index), count: count)
  }

  /// A C string without its NUL, or its first `most` bytes.
  func string(at address: UInt32, most: UInt32 = .max) throws(Errno) -> UnsafeMutableRawBufferPointer {
    var count: UInt32 = 0
    defer { store.charge(Int(count)) }
    while count < most {
      guard UInt64(address) + UInt64(count) < UInt64(memory.count) else { throw .fault }
      if memory[Int(address + count)] == 0 { break }
      count += 1
    }
    return try bytes(at: count == 0 ? 0 : address, count: count)
  }

  /// A string argument; empty for address 0.
  func text(_ index: Int) throws(Errno) -> [UInt8] {
    guard uint(index) != 0 else { return [] }
    let text = try string(at: uint(index), most: UInt32(Self.textBytesMax) + 1)
    guard text.count <= Self.textBytesMax else { throw .fault }
    return Array(text)
  }

  func write(_ content: [UInt8], at address: UInt32) throws(Errno) {
    try bytes(at: address, count: UInt32(content.count)).fill(with: content)
  }

  func load(_ size: UInt32, at address: UInt32) throws(Errno) -> UInt64 {
    try bytes(at: address, count: size).reversed().reduce(0) { $0 << 8 | UInt64($1) }
  }

  func put(_ value: UInt64, _ size: UInt32, at address: UInt32) throws(Errno) {
    let target = try bytes(at: address, count: size)
    for index in target.indices { target[index] = UInt8(truncatingIfNeeded: value >> UInt64(index * 8)) }
  }

  /// Writes a text and its NUL to a buffer argument.
  func answer(_ text: [UInt8], in index: Int) throws(Errno) {
    let target = try buffer(index)
    guard text.count < target.count else { throw .messageSize }
    target.fill(with: text + [0])
  }

  /// Writes as many whole lines as fit, and a NUL, to a buffer argument.
  func answer(lines: [[UInt8]], in index: Int) throws(Errno) -> (lines: Int32, bytes: Int32) {
    let target = try buffer(index)
    guard target.count > 0 else { throw .invalid }
    var text: [UInt8] = []
    var count: Int32 = 0
    for line in lines {
      guard text.count + line.count + 2 <= target.count else { break }
      text += line + [0x0A]
      count += 1
    }
    target.fill(with: text + [0])
    return (count, Int32(text.count + 1))
  }
}

extension UnsafeMutableRawBufferPointer {
  /// Overwrites its start.
  func fill(with content: [UInt8]) { content.withUnsafeBytes { copyMemory(from: $0) } }
}
