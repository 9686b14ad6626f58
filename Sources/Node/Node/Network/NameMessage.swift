import Dialer

/// The question section of a DNS message (RFC 1035), and the answers of a message.
struct NameQuestion: Equatable {
  /// In lower case, without the trailing dot.
  var name: String
  var type: UInt16
  /// Where the question ends in the message.
  var end: Int
  /// The client supports EDNS (RFC 6891).
  var hasExtensions: Bool

  static let ipv4: UInt16 = 1
  static let ipv6: UInt16 = 28

  /// nil: not a query with one question.
  init?(_ message: [UInt8], isAnswer: Bool = false) {
    guard message.count >= 12, (message[2] & 0x80 != 0) == isAnswer, message[2] & 0x78 == 0,
      NameMessage.number(message, 4) == 1
    else { return nil }
    var labels: [String] = []
    var at = 12
    while true {
      guard at < message.count else { return nil }
      let length = Int(message[at])
      if length == 0 { break }
      // Compression pointers cannot occur here: the question is the first name in the message.
      guard length < 64, at + 1 + length <= message.count else { return nil }
      let label = message[(at + 1)..<(at + 1 + length)]
      guard label.allSatisfy({ $0 > 0x20 && $0 < 0x7f && $0 != 0x2e }) else { return nil }
      labels.append(String(decoding: label, as: UTF8.self).lowercased())
      at += 1 + length
    }
    guard at + 5 <= message.count, at - 12 < 255 else { return nil }
    name = labels.joined(separator: ".")
    type = NameMessage.number(message, at + 1)
    end = at + 5
    hasExtensions = NameMessage.number(message, 10) > 0
  }
}

/// A resource record of this server.
enum NameRecord {
  case address(IPNetwork)
  /// SRV (RFC 2782).
  case service(port: UInt16, host: String)
  /// PTR: the name of an address.
  case name(String)

  var type: UInt16 {
    switch self {
    case .address(let address): address.isIPv6 ? NameQuestion.ipv6 : NameQuestion.ipv4
    case .service: 33
    case .name: 12
    }
  }

  /// Empty for a host whose name is too long for DNS.
  var bytes: [UInt8] {
    func labels(_ host: String) -> [UInt8] {
      host.utf8.split(separator: 0x2e).flatMap { [UInt8(clamping: $0.count)] + $0 } + [0]
    }
    let data: [UInt8] =
      switch self {
      case .address(let address): address.address
      case .service(let port, let host): [0, 0, 0, 1, UInt8(port >> 8), UInt8(port & 255)] + labels(host)
      case .name(let host): labels(host)
      }
    // Refers to the name in the question; TTL 3 s, since cells come and go.
    return data.count > 255 ? [] : [0xc0, 12, 0, UInt8(type), 0, 1, 0, 0, 0, 3, 0, UInt8(data.count)] + data
  }
}

enum NameMessage {
  /// Response codes (RFC 1035, 2136).
  enum Code: UInt8 { case success = 0, malformed = 1, serverFailure = 2, noSuchName = 3, notImplemented = 4 }

  static func number(_ message: [UInt8], _ at: Int) -> UInt16 {
    at + 2 <= message.count ? UInt16(message[at]) << 8 | UInt16(message[at + 1]) : 0
  }

  /// Builds a reply of this server.
  ///
  /// - Parameter reason: why the query is refused, as an extended DNS error (RFC 8914, "Prohibited").
  static func reply(
    to message: [UInt8], _ question: NameQuestion?, _ code: Code, records: [NameRecord] = [], overTCP: Bool = false,
    reason: String? = nil
  ) -> [UInt8] {
    guard message.count >= 12 else { return [] }
    var reply = Array(message[..<2])
    // An authoritative answer that repeats the opcode and the recursion flag of the query, with recursion available.
    reply += [0x84 | message[2] & 0x79, 0x80 | code.rawValue]
    let hasExtensions = question?.hasExtensions == true
    reply += [0, question == nil ? 0 : 1, 0, 0, 0, 0, 0, hasExtensions ? 1 : 0]
    guard let question else { return reply }
    reply += message[12..<question.end]
    for bytes in records.prefix(200).map(\.bytes) where !bytes.isEmpty {
      // A datagram has 512 bytes, 11 of them for EDNS. Told that the answer is truncated, a client asks again over TCP.
      guard overTCP || reply.count + bytes.count <= 501 else {
        reply[2] |= 0x02
        break
      }
      reply += bytes
      reply[7] += 1
    }
    if hasExtensions {
      let text = Array((reason ?? "").utf8.prefix(200))
      let option: [UInt8] = reason == nil ? [] : [0, 15, 0, UInt8(text.count + 2), 0, 18] + text
      reply += [0, 0, 41, 0x04, 0xd0, 0, 0, 0, 0, 0, UInt8(option.count)] + option
    }
    return reply
  }

  /// The addresses in a reply, after following its CNAME records, with their TTL in seconds.
  static func addresses(_ message: [UInt8], _ question: NameQuestion) -> [(address: IPNetwork, seconds: Int)] {
    var found: [(address: IPNetwork, seconds: Int)] = []
    var at = question.end
    for _ in 0..<number(message, 6) {
      guard let start = skipName(message, at), start + 10 <= message.count else { break }
      let (type, count) = (number(message, start), Int(number(message, start + 8)))
      let seconds = Int(number(message, start + 4)) << 16 | Int(number(message, start + 6))
      let data = start + 10
      guard data + count <= message.count else { break }
      if (type == NameQuestion.ipv4 && count == 4) || (type == NameQuestion.ipv6 && count == 16) {
        found.append((IPNetwork(Array(message[data..<(data + count)])), seconds))
      }
      at = data + count
    }
    return found
  }

  private static func skipName(_ message: [UInt8], _ start: Int) -> Int? {
    var at = start
    while at < message.count {
      let length = message[at]
      if length == 0 { return at + 1 }
      if length & 0xc0 == 0xc0 { return at + 2 }
      guard length < 64 else { return nil }
      at += 1 + Int(length)
    }
    return nil
  }
}
