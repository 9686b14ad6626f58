import HTTP
import JSON

/// A hypervisor's HTTP API on a Unix socket, with one connection per request.
struct HTTPAPI {
  static let socket = "api"
  static let socketPath = "\(Jailed.sockets)/\(socket)"
  /// For calls that write or read all of a guest's memory before they answer.
  static let snapshotPatience = Duration.seconds(1800)
  static let answerBytesMax = 1 << 20

  /// The hypervisor's name in messages.
  let title: String
  var prefix = ""
  /// Finds the explanation in the body of an error.
  let reason: @Sendable (JSON) -> String?

  /// - Returns: the body of the answer; null if it is not JSON.
  @discardableResult
  func call(
    _ method: String, _ path: String, _ body: JSON = .null, on sockets: Sockets, patience: Duration = Channel.patience
  ) throws -> JSON {
    let content = body.isNull ? [] : body.bytes()
    var head = "\(method) \(prefix)\(path) HTTP/1.1\r\nHost: localhost\r\n"
    if !content.isEmpty { head += "Content-Type: application/json\r\nContent-Length: \(content.count)\r\n" }
    let channel = try sockets.connect(Self.socket)
    channel.deadline = .now + patience
    let answer: HTTP1Message
    do {
      try channel.write(Array("\(head)\r\n".utf8) + content)
      answer = try Self.answer(on: channel)
    } catch {
      throw MachineError("\(title) failed at \(method) \(path): \(error)")
    }
    let status = answer.response?.status ?? HTTPStatus(0)
    let bytes = answer.takeContent() ?? []
    let result = (try? JSON.parse(bytes)) ?? .null
    if status.isSuccess { return result }
    let text = reason(result) ?? String(decoding: bytes, as: UTF8.self)
    throw MachineError("\(title) refused \(method) \(path): \(text.isEmpty ? "\(status)" : printable(text))")
  }

  private static func answer(on channel: Channel) throws -> HTTP1Message {
    let message = HTTP1Message(.responses)
    var bytesLeft = answerBytesMax
    while !message.isComplete {
      guard bytesLeft > 0 else { throw MachineError("the answer is too long") }
      let bytes = try channel.read(upTo: min(bytesLeft, 16_384))
      do { try message.feed(bytes) } catch { throw MachineError("the answer is not valid HTTP") }
      bytesLeft -= bytes.count
    }
    return message
  }

  /// The text is not trusted, and ends up on terminals.
  private func printable(_ text: String) -> String {
    String(text.unicodeScalars.prefix(500).map { $0.properties.generalCategory == .control ? " " : Character($0) })
  }
}
