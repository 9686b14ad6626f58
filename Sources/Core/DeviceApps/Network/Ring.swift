/// A ring buffer of messages in an app's memory, with the same layout as on a node.
///
/// The header has four 32-bit fields: the bytes written, the bytes read, the capacity and flags. Each message is
/// preceded by its length in two bytes. The app may overwrite all of this, so the host keeps its own copy of its
/// counter and of the capacity, and checks the header against them.
struct Ring {
  private static var headerBytes: UInt32 { 16 }

  private let address: UInt32
  let capacity: UInt32
  /// The number of bytes that the host has written or read.
  private var hostCounter: UInt32 = 0

  /// Initializes an empty ring in the buffer whose address and size are the arguments 1 and 2 of the call.
  init(_ call: Call) throws(Errno) {
    guard call.uint(2) >= Self.headerBytes + 8 else { throw .invalid }
    _ = try call.buffer(1)
    address = call.uint(1)
    capacity = call.uint(2) - Self.headerBytes
    try call.put(0, 8, at: address)
    try call.put(UInt64(capacity), 8, at: address + 8)
  }

  /// Returns the length of the next message, or `nil` unless the app has written all of it.
  func nextLength(in memory: UnsafeMutableRawBufferPointer) throws(Errno) -> Int? {
    let used = try usedBytes(isWrittenByHost: false, memory)
    guard used >= 2 else { return nil }
    let length = UInt32(memory[position(0)]) | UInt32(memory[position(1)]) << 8
    guard length + 2 <= capacity else { throw .invalid }
    return length + 2 <= used ? Int(length) : nil
  }

  /// Returns a range of the bytes of the next message.
  func bytes(_ range: Range<Int>, in memory: UnsafeMutableRawBufferPointer) -> [UInt8] {
    range.map { memory[position(2 + $0)] }
  }

  /// Marks the next message as read, so that the app can reuse its space.
  mutating func removeMessage(of length: Int, from memory: UnsafeMutableRawBufferPointer) {
    hostCounter &+= UInt32(2 + length)
    memory.storeBytes(of: hostCounter.littleEndian, toByteOffset: Int(address) + 4, as: UInt32.self)
  }

  /// Returns the length of the longest message that fits now. The result is negative if not even a length fits.
  func room(in memory: UnsafeMutableRawBufferPointer) throws(Errno) -> Int {
    Int(capacity - (try usedBytes(isWrittenByHost: true, memory))) - 2
  }

  /// Appends a message for the app to read. The caller must have checked that it fits.
  mutating func add(_ message: [UInt8], to memory: UnsafeMutableRawBufferPointer) {
    let length = [UInt8(truncatingIfNeeded: message.count), UInt8(message.count >> 8)]
    for (offset, byte) in (length + message).enumerated() { memory[position(offset)] = byte }
    hostCounter &+= UInt32(2 + message.count)
    memory.storeBytes(of: hostCounter.littleEndian, toByteOffset: Int(address), as: UInt32.self)
  }

  /// Returns the address of the byte that lies `offset` bytes after the host's counter.
  private func position(_ offset: Int) -> Int {
    Int(address + Self.headerBytes + (hostCounter &+ UInt32(offset)) % capacity)
  }

  /// Returns the number of unread bytes. Throws if the counters in the header are not valid.
  private func usedBytes(isWrittenByHost: Bool, _ memory: UnsafeMutableRawBufferPointer) throws(Errno) -> UInt32 {
    let written = UInt32(littleEndian: memory.loadUnaligned(fromByteOffset: Int(address), as: UInt32.self))
    let read = UInt32(littleEndian: memory.loadUnaligned(fromByteOffset: Int(address) + 4, as: UInt32.self))
    // Unless the capacity is a power of two, both sides would compute different positions after an overflow.
    let isSafeFromOverflow = capacity & (capacity - 1) == 0 || max(written, read) <= .max - capacity
    guard hostCounter == (isWrittenByHost ? written : read), written &- read <= capacity, isSafeFromOverflow else {
      throw .invalid
    }
    return written &- read
  }
}
