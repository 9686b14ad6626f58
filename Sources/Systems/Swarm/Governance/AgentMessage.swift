import Bytes
import Consensus
import Crypto
import JSON
import Model

/// A message from one agent to others, signed with the sender's key.
public struct AgentMessage: Sendable {
  public static let textBytesMax = 4096
  /// The greatest length of a chain of replies. Without a limit, agents that answer every answer would never stop.
  static let depthMax: UInt64 = 8

  /// The JSON text that the sender has signed.
  public let signedText: String
  /// The Ed25519 signature, in hex.
  public let signature: String
  /// The parsed form of ``signedText``.
  private let fields: JSON
  /// The message's number in the swarm, or 0 until the swarm has accepted it.
  public internal(set) var id: UInt64 = 0
  /// The swarm's time when it accepted the message.
  var time: UInt64 = 0
  /// The names of the recipients that have yet to handle the message.
  public internal(set) var unread: [String] = []

  public var sender: String { fields["from"].text }
  public var recipient: String { fields["to"].text }
  public var text: String { fields["text"].text }
  /// The number of earlier messages in the chain of replies that has led to this one.
  public var depth: UInt64 { fields["depth"].count }

  /// Creates and signs a message.
  ///
  /// - Parameter cause: the message that the sender is handling.
  public init(
    _ text: String, from sender: SwarmAgent, to recipient: String, in swarm: ID, after cause: AgentMessage?,
    key: PrivateKey
  ) throws {
    fields = [
      "swarm": .string(swarm.hex), "from": .string(sender.name), "to": .string(recipient),
      "number": .count(sender.lastMessageNumber + 1), "depth": .count(cause.map { $0.depth + 1 } ?? 0),
      "text": .string(text),
    ]
    signedText = fields.text()
    signature = Hex.encode(try key.sign(Self.signedBytes(signedText)))
  }

  /// Reads ``json``. It may come from a faulty member, so the swarm checks the result before it accepts the message.
  init(_ json: JSON) {
    signedText = json["signed"].text
    signature = json["signature"].text
    fields = (try? JSON.parse(signedText)) ?? [:]
    id = json["id"].count
    time = json["time"].time
    unread = json["unread"].words
  }

  public var json: JSON {
    [
      "id": .count(id), "time": .time(time), "signed": .string(signedText), "signature": .string(signature),
      "unread": .array(unread.map(JSON.string)),
    ]
  }

  /// The message's position among those of its sender.
  fileprivate var number: UInt64 { fields["number"].count }

  fileprivate func isSigned(by key: Key, in swarm: ID) -> Bool {
    fields["swarm"].text == swarm.hex && key.hasSigned(Self.signedBytes(signedText), signature: signature)
  }

  fileprivate var hasValidSizes: Bool {
    let signatureHexDigits = 128
    guard (1...Self.textBytesMax).contains(text.utf8.count) else { return false }
    return signedText.utf8.count <= 2 * Self.textBytesMax && signature.utf8.count == signatureHexDigits
  }

  private static func signedBytes(_ text: String) -> [UInt8] { Array("aether message\n\(text)".utf8) }
}

/// Delivers messages between agents, from version 2 of the protocol.
extension SwarmState {
  /// The number of messages that one agent may send in an hour. Each causes a turn of a model, which somebody pays for.
  static let messagesPerHourMax = 60
  static let unreadPerAgentMax = 32
  /// The number of messages in the history. Unread messages are kept beyond it, up to `messagesMax`.
  static let messagesKept = 256
  static let messagesMax = 1024
  private static let millisecondsPerHour: UInt64 = 3_600_000

  /// Checks a message and stores it, and returns the names of its recipients.
  mutating func send(_ json: JSON) throws(APIError) -> [String] {
    var message = AgentMessage(json)
    guard message.hasValidSizes else {
      throw .invalid("text", "is empty or too long", accepted: "up to \(AgentMessage.textBytesMax) bytes")
    }
    guard let index = agents.firstIndex(where: { $0.name.isExactly(message.sender) }), let key = agents[index].key,
      message.isSigned(by: key, in: swarm)
    else { throw APIError(.forbidden, "the message is not signed by an agent of this swarm") }
    guard message.number == agents[index].lastMessageNumber + 1 else {
      throw APIError(.conflict, "the message was sent already")
    }
    guard message.depth < AgentMessage.depthMax else {
      throw APIError(.failedPrecondition, "this exchange has reached its limit of \(AgentMessage.depthMax) messages")
    }
    let recent = agents[index].messageTimes.filter { time < $0 + Self.millisecondsPerHour }
    guard recent.count < Self.messagesPerHourMax else {
      throw APIError(.rateLimited, "an agent may send \(Self.messagesPerHourMax) messages in an hour")
    }
    message.unread = try recipients(of: message)
    message.id = totals["messages", default: 0] + 1
    message.time = time
    totals["messages"] = message.id
    agents[index].lastMessageNumber = message.number
    agents[index].messageTimes = recent + [time]
    messages.append(message)
    while messages.count > Self.messagesKept, let oldest = messages.firstIndex(where: \.unread.isEmpty) {
      messages.remove(at: oldest)
    }
    note("message", 0, "\(message.sender) to \(message.recipient): \(message.text)")
    return message.unread
  }

  /// Returns the agent that the message names, or for a broadcast all other agents that are awake.
  private func recipients(of message: AgentMessage) throws(APIError) -> [String] {
    let others = agents.filter { $0.name != message.sender }
    let isBroadcast = message.recipient.isExactly(AgentGroup.broadcastName)
    let names = others.filter { isBroadcast ? $0.isAwake : $0.name.isExactly(message.recipient) }.map(\.name)
    guard !names.isEmpty else {
      throw .invalid(
        "to", "names no other agent",
        accepted: (others.map(\.name) + [AgentGroup.broadcastName]).joined(separator: ", "))
    }
    for name in names where messages.count(where: { $0.unread.contains(name) }) >= Self.unreadPerAgentMax {
      throw APIError(.rateLimited, "\(name) has \(Self.unreadPerAgentMax) unread messages")
    }
    guard messages.count < Self.messagesMax else { throw APIError(.rateLimited, "too many messages are unread") }
    return names
  }

  /// Marks a message as handled by one recipient. Only the recipient's member may do that.
  mutating func receive(_ json: JSON, by member: String) throws(APIError) {
    let name = json["agent"].text
    guard agent(name)?.member == member else { throw APIError(.forbidden, "\(member) has no such agent") }
    guard let index = messages.firstIndex(where: { $0.id == json["message"].count }) else { return }
    messages[index].unread.removeAll { $0 == name }
  }
}
