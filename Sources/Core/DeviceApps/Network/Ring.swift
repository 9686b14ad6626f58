/// A ring buffer of messages in an app's memory, as on a node. Its header has the bytes written, the bytes read, the capacity
/// and flags. The app may overwrite all of it, so the host's counter and the capacity are kept here and compared.
struct Ring {
  private static var headerBytes: UInt32 { 16 }

  private let address: UInt32
  let capacity: UInt32
  /// The bytes that the host has written or read.
  private var index: UInt32 = 0

  /// Clears the buffer in the arguments 1 and 2.
  init(_ call: Call) throws(Errno) {
    guard call.uint(2) >= Self.headerBytes + 8 else { throw .invalid }
    _ = try call.buffer(1)
    (address, capacity) = (call.uint(1), call.uint(2) - Self.headerBytes)
    try call.put(0, 8, at: address)
    try call.put(UInt64(capacity), 8, at: address + 8)
  }

  /// The length of the next message, if all of it is there.
  func nextLength(in memory: UnsafeMutableRawBufferPointer) throws(Errno) -> Int? {
    let used = try used(isWrittenByHost: false, memory)
    guard used >= 2 else { return nil }
    let length = UInt32(memory[position(0)]) | UInt32(memory[position(1)]) << 8
    guard length + 2 <= capacity else { throw .invalid }
    return length + 2 <= used ? Int(length) : nil
  }

  /// Some bytes of the next message.
  func bytes(_ range: Range<Int>, in memory: UnsafeMutableRawBufferPointer) -> [UInt8] {
    range.map { memory[position(2 + $0)] }
  }

  mutating func removeMessage(of length: Int, from memory: UnsafeMutableRawBufferPointer) {
    index &+= UInt32(2 + length)
    memory.storeBytes(of: index.littleEndian, toByteOffset: Int(address) + 4, as: UInt32.self)
  }

  /// The length of the longest message that fits now; it may be negative.
  func room(in memory: UnsafeMutableRawBufferPointer) throws(Errno) -> Int {
    Int(capacity - (try used(isWrittenByHost: true, memory))) - 2
  }

  mutating func add(_ message: [UInt8], to memory: UnsafeMutableRawBufferPointer) {
    let length = [UInt8(truncatingIfNeeded: message.count), UInt8(message.count >> 8)]
    for (offset, byte) in (length + message).enumerated() { memory[position(offset)] = byte }
    index &+= UInt32(2 + message.count)
    memory.storeBytes(of: index.littleEndian, toByteOffset: Int(address), as: UInt32.self)
  }

  private func position(_ offset: Int) -> Int { Int(address + Self.headerBytes + (index &+ UInt32(offset)) % capacity) }

  private func used(isWrittenByHost: Bool, _ memory: UnsafeMutableRawBufferPointer) throws(Errno) -> UInt32 {
    let written = UInt32(littleEndian: memory.loadUnaligned(fromByteOffset: Int(address), as: UInt32.self))
    let read = UInt32(littleEndian: memory.loadUnaligned(fromByteOffset: Int(address) + 4, as: UInt32.self))
    // Unless the capacity is a power of two, both sides would compute different positions after an overflow.
    let canGoOn = capacity & (capacity - 1) == 0 || max(written, read) <= .max - capacity
    guard index == (isWrittenByHost ? written : read), written &- read <= capacity, canGoOn else { throw .invalid }
    return written &- read
  }
}
