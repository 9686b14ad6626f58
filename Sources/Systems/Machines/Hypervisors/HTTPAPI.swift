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
    let answer = Answer()
    do {
      try channel.write(Array("\(head)\r\n".utf8) + content)
      try answer.read(from: channel)
    } catch {
      throw MachineError("\(title) failed at \(method) \(path): \(error)")
    }
    let result = (try? JSON.parse(answer.body)) ?? .null
    if answer.status.isSuccess { return result }
    let text = reason(result) ?? String(decoding: answer.body, as: UTF8.self)
    throw MachineError("\(title) refused \(method) \(path): \(text.isEmpty ? "\(answer.status)" : printable(text))")
  }

  /// The text is not trusted, and ends up on terminals.
  private func printable(_ text: String) -> String {
    String(text.unicodeScalars.prefix(500).map { $0.properties.generalCategory == .control ? " " : Character($0) })
  }
}

private final class Answer: HTTP1ParserDelegate {
  private(set) var status = HTTPStatus(0)
  private(set) var body: [UInt8] = []

  func read(from channel: Channel) throws {
    let parser = HTTP1Parser(role: .responses, delegate: self)
    var bytesLeft = HTTPAPI.answerBytesMax
    while bytesLeft > 0 {
      let bytes = try channel.read(upTo: min(bytesLeft, 16_384))
      switch bytes.withUnsafeBytes(parser.execute) {
      case .needsMore: bytesLeft -= bytes.count
      case .paused: return
      case .upgrade, .failed: throw MachineError("the answer is not valid HTTP")
      }
    }
    throw MachineError("the answer is too long")
  }

  func http1(_ parser: HTTP1Parser, received head: HTTPResponseHead, body: HTTP1BodyLength) { status = head.status }
  func http1(_ parser: HTTP1Parser, received content: UnsafeRawBufferPointer) { body += content }
  func http1Ended(_ parser: HTTP1Parser, trailers: HTTPHeaders) -> Bool { false }
}
