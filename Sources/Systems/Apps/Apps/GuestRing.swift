import Wasmtime

/// A ring buffer of messages in a guest's memory. Its 16-byte header has the total bytes written and read, which only
/// increase and are taken modulo the capacity; the capacity, which the host sets; and flags, which are 0. A message is
/// a 2-byte length and the data, and may wrap around.
///
/// The guest may overwrite everything at any time. The host keeps its own index and the capacity outside and compares.
struct GuestRing {
  static let headerBytes: UInt32 = 16
  /// The smallest size with room for a message.
  static let bytesMin: UInt32 = headerBytes + 8

  /// The header was overwritten with invalid values.
  struct Corrupted: Error {}

  let address: UInt32
  let capacity: UInt32
  /// The total bytes that the host has written or read.
  private(set) var index: UInt32 = 0

  /// Clears the ring buffer and sets its capacity.
  ///
  /// - Parameter size: with the header, ``bytesMin`` or more.
  init(at address: UInt32, size: UInt32, in memory: borrowing GuestMemory) throws(GuestFault) {
    self.address = address
    capacity = size - Self.headerBytes
    try memory.withBytes(at: address, count: size) { (_) throws(GuestFault) in }
    try memory.store(0 as UInt64, at: address)
    try memory.store(capacity, at: address + 8)
    try memory.store(0 as UInt32, at: address + 12)
  }

  // MARK: Reading

  /// Removes the next message; `nil` if no complete one is available.
  mutating func take(from memory: borrowing GuestMemory) throws(Corrupted) -> [UInt8]? {
    guard let length = try nextLength(in: memory) else { return nil }
    let bytes = try copy(from: index &+ 2, count: length, in: memory)
    index &+= 2 + length
    try orCorrupted { () throws(GuestFault) in try memory.store(index, at: address + 4) }
    return bytes
  }

  /// Length of the next message; `nil` if no complete one is available.
  func nextLength(in memory: borrowing GuestMemory) throws(Corrupted) -> UInt32? {
    let header = try header(in: memory)
    guard header.read == index else { throw Corrupted() }
    let used = try distance(from: index, to: header.written)
    guard used >= 2 else { return nil }
    let prefix = try copy(from: index, count: 2, in: memory)
    let length = UInt32(prefix[0]) | UInt32(prefix[1]) << 8
    guard length + 2 <= capacity else { throw Corrupted() }
    return length + 2 <= used ? length : nil
  }

  // MARK: Writing

  /// Maximum length of a message that fits now; negative: not even its length field fits.
  func room(in memory: borrowing GuestMemory) throws(Corrupted) -> Int {
    let header = try header(in: memory)
    guard header.written == index else { throw Corrupted() }
    return Int(capacity) - Int(try distance(from: header.read, to: index)) - 2
  }

  /// Appends a message that fits.
  mutating func add(_ message: some Collection<UInt8>, to memory: borrowing GuestMemory) throws(Corrupted) {
    let count = UInt32(message.count)
    // If the capacity is not a power of two, the index must not overflow: both sides would compute different positions.
    guard isPowerOfTwo || index <= UInt32.max - count - 2 else { throw Corrupted() }
    try put([UInt8(truncatingIfNeeded: count), UInt8(truncatingIfNeeded: count >> 8)], at: index, in: memory)
    try put(Array(message), at: index &+ 2, in: memory)
    index &+= 2 + count
    // The guest is not running, so that no memory ordering is needed.
    try orCorrupted { () throws(GuestFault) in try memory.store(index, at: address) }
  }

  // MARK: Access to the header and data

  private var isPowerOfTwo: Bool { capacity & (capacity - 1) == 0 }

  private func header(in memory: borrowing GuestMemory) throws(Corrupted) -> (written: UInt32, read: UInt32) {
    try orCorrupted { () throws(GuestFault) in
      (written: try memory.load(at: address), read: try memory.load(at: address + 4))
    }
  }

  private func distance(from: UInt32, to: UInt32) throws(Corrupted) -> UInt32 {
    guard isPowerOfTwo || to >= from, to &- from <= capacity else { throw Corrupted() }
    return to &- from
  }

  private func copy(from index: UInt32, count: UInt32, in memory: borrowing GuestMemory) throws(Corrupted) -> [UInt8] {
    let start = Int(index % capacity)
    let first = min(Int(count), Int(capacity) - start)
    return try orCorrupted { () throws(GuestFault) in
      try memory.withBytes(at: address + Self.headerBytes, count: capacity) { (ring) throws(GuestFault) in
        Array(ring[start..<start + first]) + ring[0..<Int(count) - first]
      }
    }
  }

  private func put(_ bytes: [UInt8], at index: UInt32, in memory: borrowing GuestMemory) throws(Corrupted) {
    let start = Int(index % capacity)
    let first = min(bytes.count, Int(capacity) - start)
    try orCorrupted { () throws(GuestFault) in
      try memory.withBytes(at: address + Self.headerBytes, count: capacity) { (ring) throws(GuestFault) in
        for (offset, byte) in bytes[..<first].enumerated() { ring[start + offset] = byte }
        for (offset, byte) in bytes[first...].enumerated() { ring[offset] = byte }
      }
    }
  }

  private func orCorrupted<Answer>(_ body: () throws(GuestFault) -> Answer) throws(Corrupted) -> Answer {
    do throws(GuestFault) { return try body() } catch { throw Corrupted() }
  }
}
