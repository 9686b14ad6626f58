import DeviceRuntime

/// A response or an unsolicited report of ESP-AT. The names of commands and messages are those of Espressif's
/// "AT Command Set".
enum ATMessage: Equatable {
  case ok, error, busy
  /// The module waits for the data of `AT+CIPSEND`.
  case prompt
  case sendOK, sendFailed
  /// The module has booted.
  case ready
  /// The module repeats a command, as it does after a reset. The text is dropped, since it may hold the password.
  case echo
  case version(major: Int, minor: Int)

  case gotAddress, disconnected
  /// The error code of `AT+CWJAP`.
  case joinFailed(code: Int)
  /// The signal strength of the access point that the module has joined, in dBm.
  case signal(Int)
  case address(UInt32)
  case mask(UInt32)
  /// The result of `AT+CIPDOMAIN`.
  case resolved(UInt32)

  case connected(id: Int)
  case closed(id: Int)
  /// A connection in passive mode has data for `AT+CIPRECVDATA`.
  case readable(id: Int)
  /// The result of `AT+CIPRECVDATA`.
  case read([UInt8])
  /// A connection in active mode has received these bytes.
  case received(id: Int, from: Endpoint, [UInt8])
}

/// Splits the output of a module into messages. It expects `AT+CIPMUX=1` and `AT+CIPDINFO=1`, and drops lines that it
/// does not know.
struct ATParser {
  /// The number of connections that Espressif's released firmware has. Their IDs start at 0.
  static var connectionCount: Int { 5 }
  /// The module forwards at most this many bytes in one message.
  static var payloadBytesMax: Int { 2920 }
  static var lineBytesMax: Int { 256 }

  /// The header of a message with binary data. It has no ID if it answers `AT+CIPRECVDATA`.
  private struct PayloadHeader {
    var id: Int?
    var count: Int
    var sender: Endpoint
  }

  /// The incomplete line, or the incomplete data after `header`.
  private(set) var buffer: [UInt8] = []
  private var header: PayloadHeader?

  /// Returns the message that this byte completes, if any.
  mutating func receive(_ byte: UInt8) -> ATMessage? {
    if let header {
      buffer.append(byte)
      guard buffer.count == header.count else { return nil }
      self.header = nil
      let payload = takeBuffer()
      guard let id = header.id else { return .read(payload) }
      return .received(id: id, from: header.sender, payload)
    }
    if byte == UInt8(ascii: "\r") || byte == UInt8(ascii: "\n") {
      let line = takeBuffer()
      return line.isEmpty || line.count > Self.lineBytesMax ? nil : Self.message(in: line)
    }
    if byte == UInt8(ascii: ">"), buffer.isEmpty { return .prompt }
    guard buffer.count <= Self.lineBytesMax else { return nil }
    header = payloadHeader(endingWith: byte)
    if header == nil { buffer.append(byte) } else { buffer = [] }
    return nil
  }

  private mutating func takeBuffer() -> [UInt8] {
    defer { buffer = [] }
    return buffer
  }

  /// Recognizes `+IPD,ID,COUNT,"ADDRESS",PORT:` and `+CIPRECVDATA:COUNT,"ADDRESS",PORT,`.
  private func payloadHeader(endingWith byte: UInt8) -> PayloadHeader? {
    var id: Int?
    var fields: [[UInt8]] = []
    if byte == UInt8(ascii: ":"), let rest = buffer.after("+IPD,") {
      fields = rest.fields
      id = Self.connectionID(fields.removeFirst())
      guard id != nil else { return nil }
    } else if byte == UInt8(ascii: ","), let rest = buffer.after("+CIPRECVDATA:") {
      fields = rest.fields
    }
    guard fields.count == 3, let count = fields[0].number(upTo: Self.payloadBytesMax), count > 0,
      let port = fields[2].number(upTo: 0xFFFF)
    else { return nil }
    // The data must be skipped even if the address is not one of IPv4.
    let sender = Endpoint(address: fields[1].address ?? 0, port: UInt16(port))
    return PayloadHeader(id: id, count: count, sender: sender)
  }

  private static func connectionID(_ text: [UInt8]) -> Int? { text.number(upTo: connectionCount - 1) }

  private static func message(in line: [UInt8]) -> ATMessage? {
    if line.spells("OK") { return .ok }
    if line.spells("ERROR") { return .error }
    if line.spells("SEND OK") { return .sendOK }
    if line.spells("SEND FAIL") || line.spells("SEND Canceled") { return .sendFailed }
    if line.spells("ready") { return .ready }
    if line.spells("WIFI GOT IP") { return .gotAddress }
    if line.spells("WIFI DISCONNECT") { return .disconnected }
    if line.spells("AT") || line.after("AT+") != nil { return .echo }
    if line.after("busy ") != nil { return .busy }
    if let rest = line.after("+IPD,"), let id = connectionID(rest.fields[0]) { return .readable(id: id) }
    if let address = line.after("+CIPSTA:ip:")?.address { return .address(address) }
    if let mask = line.after("+CIPSTA:netmask:")?.address { return .mask(mask) }
    if let address = line.after("+CIPDOMAIN:")?.address { return .resolved(address) }
    if let rest = line.after("+CWJAP:") { return joinMessage(rest) }
    if let rest = line.after("AT version:") { return version(rest) }
    let fields = line.fields
    guard fields.count == 2, let id = connectionID(fields[0]) else { return nil }
    if fields[1].spells("CONNECT") { return .connected(id: id) }
    return fields[1].spells("CLOSED") ? .closed(id: id) : nil
  }

  /// Parses an error code, or `"SSID","BSSID",CHANNEL,RSSI,…`, in which the SSID can have quotes and commas.
  private static func joinMessage(_ text: [UInt8]) -> ATMessage? {
    if let code = text.number(upTo: 0xFFFF) { return .joinFailed(code: code) }
    guard let lastQuote = text.lastIndex(of: UInt8(ascii: "\"")) else { return nil }
    let fields = Array(text[lastQuote...]).fields
    guard fields.count >= 3, let loss = fields[2].after("-")?.number(upTo: 255) else { return .signal(0) }
    return .signal(-loss)
  }

  private static func version(_ text: [UInt8]) -> ATMessage? {
    let parts = text.pieces { $0 == UInt8(ascii: ".") }
    guard parts.count >= 3, let major = parts[0].number(upTo: 999), let minor = parts[1].number(upTo: 999) else {
      return nil
    }
    return .version(major: major, minor: minor)
  }
}

extension [UInt8] {
  /// Returns what follows the prefix, or `nil` if the text does not start with it.
  fileprivate func after(_ prefix: StaticString) -> [UInt8]? {
    guard prefix.withUTF8Buffer({ starts(with: $0) }) else { return nil }
    return Array(dropFirst(prefix.utf8CodeUnitCount))
  }

  fileprivate var fields: [[UInt8]] { pieces { $0 == UInt8(ascii: ",") } }
  /// The IPv4 address that the text holds, with or without quotes.
  fileprivate var address: UInt32? { UInt32(dotted: filter { $0 != UInt8(ascii: "\"") }) }

  fileprivate func number(upTo limit: Int) -> Int? {
    guard let number = decimal, number <= UInt64(limit) else { return nil }
    return Int(number)
  }
}
