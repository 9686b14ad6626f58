import Bytes
import Consensus
import Crypto
import JSON
import Model

/// What one agent tells others, signed with its key.
public struct AgentMessage: Sendable {
  public static let textBytesMax = 4096
  /// Agents that answer every answer would never stop.
  static let depthMax: UInt64 = 8

  public let signed: String
  public let signature: String
  private let fields: JSON
  public internal(set) var id: UInt64 = 0
  var time: UInt64 = 0
  /// The recipients that have yet to get it.
  public internal(set) var unread: [String] = []

  public var sender: String { fields["from"].text }
  public var recipient: String { fields["to"].text }
  public var text: String { fields["text"].text }
  /// How many messages have led to it.
  public var depth: UInt64 { fields["depth"].count }

  /// - Parameter cause: the message that the sender is handling.
  public init(
    _ text: String, from sender: SwarmAgent, to recipient: String, in swarm: ID, after cause: AgentMessage?,
    key: PrivateKey
  ) throws {
    fields = [
      "swarm": .string(swarm.hex), "from": .string(sender.name), "to": .string(recipient),
      "number": .count(sender.number + 1), "depth": .count(cause.map { $0.depth + 1 } ?? 0), "text": .string(text),
    ]
    signed = fields.text()
    signature = Hex.encode(try key.sign(Self.content(signed)))
  }

  /// Reads ``json``.
  init(_ json: JSON) {
    signed = json["signed"].text
    signature = json["signature"].text
    fields = (try? JSON.parse(signed)) ?? [:]
    id = json["id"].count
    time = json["time"].time
    unread = json["unread"].words
  }

  public var json: JSON {
    [
      "id": .count(id), "time": .time(time), "signed": .string(signed), "signature": .string(signature),
      "unread": .array(unread.map(JSON.string)),
    ]
  }

  fileprivate var number: UInt64 { fields["number"].count }

  fileprivate func isSigned(by key: Key, in swarm: ID) -> Bool {
    fields["swarm"].text == swarm.hex && key.hasSigned(Self.content(signed), signature: signature)
  }

  private static func content(_ signed: String) -> [UInt8] { Array("aether message\n\(signed)".utf8) }
}

/// From version 2 on.
extension SwarmState {
  /// Each message is a turn of a model, which somebody pays for.
  static let messagesPerHourMax = 60
  static let unreadPerAgentMax = 32
  /// Unread ones are kept beyond this.
  static let messagesKept = 256
  private static let messagesMax = 1024

  /// - Returns: its recipients.
  mutating func send(_ json: JSON) throws(APIError) -> [String] {
    var message = AgentMessage(json)
    guard (1...AgentMessage.textBytesMax).contains(message.text.utf8.count),
      message.signed.utf8.count <= 2 * AgentMessage.textBytesMax, message.signature.utf8.count == 128
    else { throw .invalid("text", "is empty or too long", accepted: "up to \(AgentMessage.textBytesMax) bytes") }
    guard let index = agents.firstIndex(where: { $0.name.isExactly(message.sender) }), let key = agents[index].key,
      message.isSigned(by: key, in: swarm)
    else { throw APIError(.forbidden, "the message is not signed by an agent of this swarm") }
    guard message.number == agents[index].number + 1 else { throw APIError(.conflict, "the message was sent already") }
    guard message.depth < AgentMessage.depthMax else {
      throw APIError(.failedPrecondition, "this exchange has reached its limit of \(AgentMessage.depthMax) messages")
    }
    let recent = agents[index].sentAt.filter { time < $0 + 3_600_000 }
    guard recent.count < Self.messagesPerHourMax else {
      throw APIError(.rateLimited, "an agent may send \(Self.messagesPerHourMax) messages in an hour")
    }
    message.unread = try recipients(of: message)
    message.id = totals["messages", default: 0] + 1
    message.time = time
    totals["messages"] = message.id
    agents[index].number = message.number
    agents[index].sentAt = recent + [time]
    messages.append(message)
    while messages.count > Self.messagesKept, let oldest = messages.firstIndex(where: \.unread.isEmpty) {
      messages.remove(at: oldest)
    }
    note("message", 0, "\(message.sender) to \(message.recipient): \(message.text)")
    return message.unread
  }

  private func recipients(of message: AgentMessage) throws(APIError) -> [String] {
    let others = agents.filter { $0.name != message.sender }
    let isForAll = message.recipient.isExactly(AgentGroup.everybody)
    let names = others.filter { isForAll ? $0.isAwake : $0.name.isExactly(message.recipient) }.map(\.name)
    guard !names.isEmpty else {
      throw .invalid(
        "to", "names no other agent", accepted: (others.map(\.name) + [AgentGroup.everybody]).joined(separator: ", "))
    }
    for name in names where messages.count(where: { $0.unread.contains(name) }) >= Self.unreadPerAgentMax {
      throw APIError(.rateLimited, "\(name) has \(Self.unreadPerAgentMax) unread messages")
    }
    guard messages.count < Self.messagesMax else { throw APIError(.rateLimited, "too many messages are unread") }
    return names
  }

  /// From the member of a recipient, which has handled it.
  mutating func receive(_ json: JSON, by member: String) throws(APIError) {
    let name = json["agent"].text
    guard agent(name)?.member == member else { throw APIError(.forbidden, "\(member) has no such agent") }
    guard let index = messages.firstIndex(where: { $0.id == json["message"].count }) else { return }
    messages[index].unread.removeAll { $0 == name }
  }
}
