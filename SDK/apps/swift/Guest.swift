// A small library for guests in Embedded Swift, in addition to the host functions in AetherApp.swift.

/// An error returned by the host.
public struct AppError: Error, Equatable {
  /// A positive errno value.
  public let code: Int32

  public init(code: Int32) { self.code = code }

  /// Returns a result of the host, or throws the error that it stands for.
  static func check(_ result: Int32) throws(AppError) -> Int32 {
    if result < 0 { throw AppError(code: 0 &- result) }
    return result
  }
}

/// A NUL-terminated string for the host, from a literal or bytes.
public struct Text: ExpressibleByStringLiteral {
  private let literal: StaticString
  private let bytes: [UInt8]

  public init(stringLiteral value: StaticString) {
    literal = value
    bytes = []
  }

  /// - Parameter bytes: used up to the first NUL.
  public init(_ bytes: [UInt8]) {
    literal = ""
    self.bytes = bytes + [0]
  }

  func withText(_ body: (UnsafePointer<CChar>?) -> Int32) -> Int32 {
    guard bytes.isEmpty else {
      return bytes.withUnsafeBytes { body($0.baseAddress?.assumingMemoryBound(to: CChar.self)) }
    }
    // Literals are NUL-terminated.
    return body(UnsafeRawPointer(literal.utf8Start).assumingMemoryBound(to: CChar.self))
  }

  func withText(_ body: (UnsafePointer<CChar>?) -> Void) {
    _ = withText { address -> Int32 in
      body(address)
      return 0
    }
  }
}

/// A string builder: `Line("temperature ").add(21)`. Much smaller than string interpolation.
public struct Line {
  public private(set) var bytes: [UInt8]

  public init(_ literal: StaticString = "") { bytes = literal.bytes }
  public init(_ bytes: [UInt8]) { self.bytes = bytes }

  public var text: Text { Text(bytes) }

  public func add(_ literal: StaticString) -> Line { Line(bytes + literal.bytes) }
  public func add(_ more: [UInt8]) -> Line { Line(bytes + more) }

  public func add(_ number: Int32) -> Line { add(Int64(number)) }

  public func add(_ number: Int64) -> Line {
    var digits: [UInt8] = []
    var rest = number.magnitude
    repeat {
      digits.append(UInt8(truncatingIfNeeded: 48 + rest % 10))
      rest /= 10
    } while rest > 0
    if number < 0 { digits.append(45) }
    digits.reverse()
    return Line(bytes + digits)
  }

  /// Appends a number given in thousandths with one decimal place: 21456 becomes 21.4.
  public func add(thousandths number: Int32) -> Line {
    let tenths = number / 100
    let start = number < 0 && tenths > -10 ? add("-") : self
    let whole = start.add(tenths / 10).add(".")
    return whole.add(Int64((tenths % 10).magnitude))
  }
}

extension StaticString {
  /// The bytes of the literal.
  public var bytes: [UInt8] { withUTF8Buffer { Array($0) } }
}

extension [UInt8] {
  /// The integer at the start of the string, with an optional sign; `nil` if there is none.
  public var number: Int32? {
    var rest = self[...]
    let isNegative = rest.first == 45
    if isNegative { rest = rest.dropFirst() }
    var value: Int32 = 0
    var digits = 0
    while let byte = rest.first, byte >= 48, byte <= 57, digits < 9 {
      value = value * 10 + Int32(byte - 48)
      rest = rest.dropFirst()
      digits += 1
    }
    return digits == 0 ? nil : isNegative ? -value : value
  }

  /// The bytes before the first NUL.
  public var beforeZero: [UInt8] { Array(prefix { $0 != 0 }) }

  public func begins(with literal: StaticString) -> Bool {
    guard count >= literal.utf8CodeUnitCount else { return false }
    return literal.withUTF8Buffer { wanted in
      for index in wanted.indices where self[index] != wanted[index] { return false }
      return true
    }
  }
}

/// Converts 8-bit red, green and blue to a 16-bit RGB565 colour.
public func rgb(_ red: UInt8, _ green: UInt8, _ blue: UInt8) -> Int32 {
  Int32(red & 0xF8) << 8 | Int32(green & 0xFC) << 3 | Int32(blue >> 3)
}

/// A ring buffer of messages shared by guest and host, for `Network.txBind` and `Network.rxBind`. It must live until
/// the stream is closed.
///
/// A header of four 32-bit numbers (written, read, capacity, flags) is followed by messages with a 16-bit length each.
/// The host sets the capacity when the ring buffer is bound.
public final class Ring {
  let memory: UnsafeMutableRawBufferPointer

  /// - Parameter power: the capacity is two to this power in bytes, 6 to 20; a power of two lets the counters wrap at 2^32.
  public init(power: Int = 11) {
    let capacity = 1 << Swift.max(6, Swift.min(20, power))
    memory = .allocate(byteCount: 16 + capacity, alignment: 16)
    memory.initializeMemory(as: UInt8.self, repeating: 0)
  }

  deinit { memory.deallocate() }

  private func field(_ offset: Int) -> UInt32 { memory.load(fromByteOffset: offset, as: UInt32.self) }
  private var capacity: UInt32 { Swift.min(field(8), UInt32(memory.count - 16)) }

  /// Appends a message; `false` if it does not fit.
  public func write(_ message: [UInt8]) -> Bool {
    let written = field(0)
    let used = written &- field(4)
    guard message.count <= 0xFFFF, used <= capacity, UInt32(message.count) + 2 <= capacity - used else { return false }
    put(UInt8(message.count & 0xFF), written)
    put(UInt8(message.count >> 8), written &+ 1)
    for index in message.indices { put(message[index], written &+ 2 &+ UInt32(index)) }
    memory.storeBytes(of: written &+ 2 &+ UInt32(message.count), toByteOffset: 0, as: UInt32.self)
    return true
  }

  /// Removes the next message; `nil` if none is complete.
  public func read() -> [UInt8]? {
    let read = field(4)
    let used = field(0) &- read
    guard used >= 2, used <= capacity else { return nil }
    let count = UInt32(get(read)) | UInt32(get(read &+ 1)) << 8
    guard used >= count + 2 else { return nil }
    var message: [UInt8] = []
    message.reserveCapacity(Int(count))
    for index in 0..<count { message.append(get(read &+ 2 &+ index)) }
    memory.storeBytes(of: read &+ 2 &+ count, toByteOffset: 4, as: UInt32.self)
    return message
  }

  private func put(_ byte: UInt8, _ index: UInt32) { memory[16 + Int(index % capacity)] = byte }
  private func get(_ index: UInt32) -> UInt8 { memory[16 + Int(index % capacity)] }
}

extension Messages {
  /// The next message of a topic; `nil` if none arrives in time, or if it is too long, in which case it is dropped.
  ///
  /// - Parameter timeout: milliseconds; −1 without limit.
  public static func next(_ topic: Text, timeout: Int32, bytesMax: Int = 256) throws(AppError) -> [UInt8]? {
    var room = [UInt8](repeating: 0, count: bytesMax)
    do throws(AppError) {
      let count = try recv(topic: topic, into: &room, timeout: timeout)
      return Array(room.prefix(Int(count)))
    } catch {
      if error == .eagain || error == .emsgsize { return nil }
      throw error
    }
  }
}

extension Messages {
  /// Publishes a line; `false` if a lossless queue is full or the rate limit is exceeded.
  @discardableResult
  public static func send(_ line: Line, to topic: Text) throws(AppError) -> Bool {
    do throws(AppError) {
      try publish(topic: topic, data: line.bytes.span)
      return true
    } catch {
      if error == .eagain { return false }
      throw error
    }
  }
}

extension Settings {
  /// The value of a setting, up to 127 bytes; `nil` if it is not set.
  public static func text(_ key: Text) throws(AppError) -> [UInt8]? {
    var room = [UInt8](repeating: 0, count: 128)
    do throws(AppError) {
      try patiently { () throws(AppError) in try get(key: key, into: &room) }
      return room.beforeZero
    } catch {
      if error == .enoent { return nil }
      throw error
    }
  }
}

extension Settings {
  /// Stores a setting.
  public static func keep(_ key: Text, _ value: Line) throws(AppError) {
    let text = value.text
    try patiently { () throws(AppError) in try set(key: key, value: text) }
  }
}

/// Retries a call while its rate limit is exceeded. Not for calls that wait for something.
@discardableResult
public func patiently(_ call: () throws(AppError) -> Int32) throws(AppError) -> Int32 {
  while true {
    do throws(AppError) {
      return try call()
    } catch {
      if error != .eagain { throw error }
      try Time.sleepMs(milliseconds: 20)
    }
  }
}

extension Sensors {
  /// In thousandths of the channel's unit; `nil` if there is no value now.
  ///
  /// - Throws: ``AppError/eperm`` without the capability, for which `read` returns −1.
  public static func value(channel: Int32) throws(AppError) -> Int32? {
    let value = read(channel: channel)
    // −1 may be a valid value; reading a channel that never has one tells whether it is the error.
    if value == -1, read(channel: -1) == -1 { throw AppError.eperm }
    return value == .min ? nil : value
  }
}

extension Apps {
  /// This app's name. Commands arrive on `NAME.cmd`; answers go to `NAME.evt`.
  public static func ownName() throws(AppError) -> [UInt8] {
    var room = [UInt8](repeating: 0, count: 32)
    let count = try getSelfName(into: &room)
    return Array(room.prefix(Int(count)))
  }
}

extension Mesh {
  /// Returns the records of up to `count` neighbors, which have 52 bytes each.
  public static func neighbors(count: Int32 = 32) throws(AppError) -> [[UInt8]] {
    let recordSize = 52
    let capacity = min(max(count, 0), 32)
    var words = [Int32](repeating: 0, count: Int(capacity) * recordSize / 4)
    let found = Int(try AppError.check(host_mesh_get_nodes(&words, capacity)))
    return words.withUnsafeBytes { bytes in
      (0..<found).map { Array(bytes[($0 * recordSize)...].prefix(recordSize)) }
    }
  }

  /// Returns six counters: neighbors found, messages sent and received, frames relayed, routes, and 0.
  public static func statistics() throws(AppError) -> [UInt32] {
    var counters = [Int32](repeating: 0, count: 6)
    _ = try AppError.check(host_mesh_get_stats(&counters))
    return counters.map { UInt32(bitPattern: $0) }
  }

  @available(*, deprecated, renamed: "begin(node:name:role:interval:)")
  @discardableResult
  public static func begin(chip: Int32, key: Text, channel: Int32, power: Int32) throws(AppError) -> Int32 {
    try begin(node: chip, name: key, role: channel, interval: power)
  }

  @available(*, deprecated, message: "It stores only the first four bytes. Use neighbors(count:).")
  @discardableResult
  public static func getNodes(into: inout Int32, count: Int32) throws(AppError) -> Int32 {
    let records = try neighbors(count: count)
    if let first = records.first { into = first.withUnsafeBytes { $0.loadUnaligned(as: Int32.self) } }
    return Int32(records.count)
  }

  @available(*, deprecated, message: "It stores only the first counter. Use statistics().")
  @discardableResult
  public static func getStats(into: inout Int32) throws(AppError) -> Int32 {
    into = Int32(bitPattern: try statistics()[0])
    return 0
  }
}
