import CCurl
import CCurlShim
import System

/// An email that libcurl submits to an SMTP server (RFC 5321).
public struct SMTPMessage: Sendable {
  public enum Encryption: String, Sendable { case starttls, implicit, none }

  public enum Failure: Error {
    /// The server does not offer STARTTLS.
    case noStartTLS
    /// The login failed with this reply code, which is `nil` if the server offers neither PLAIN nor LOGIN. The text of
    /// the reply is left out, because it may quote the password.
    case login(Int?)
    /// The server refused the message with this reply.
    case refused(String)
    case transport(HTTPClientError)
  }

  public var from: String
  public var to: [String]
  /// The header and the body, with CRLF at the end of each line.
  public var text: [UInt8]

  public init(from: String, to: [String], text: [UInt8]) {
    self.from = from
    self.to = to
    self.text = text
  }

  /// Submits the message. This cannot be cancelled, so `options` must have a total timeout.
  ///
  /// If a recipient is refused permanently, the others still get the message. If one is refused temporarily, nobody
  /// gets it.
  ///
  /// - Parameters:
  ///   - server: The server as `HOST:PORT`.
  ///   - client: The name by which this host introduces itself.
  /// - Returns: The recipients that were refused, with the server's replies.
  public func send(
    to server: String, as client: String, _ encryption: Encryption, login: (user: String, password: String)?,
    _ options: HTTPClient.Options
  ) async throws -> [(address: String, reply: String)] {
    try await Thread.attempt(name: "smtp") {
      var options = options
      options.alwaysTunnels = true
      do {
        let session = try SMTPSession(
          "\(encryption == .implicit ? "smtps" : "smtp")://\(server)/\(client)", self, options)
        // 3 is CURLUSESSL_ALL, which is an enum in the libcurl of Debian 12 and a macro in that of Debian 13.
        if encryption == .starttls { try session.set(CURLOPT_USE_SSL, 3) }
        if let login {
          session.needsLogin = true
          try session.set(CURLOPT_USERNAME, login.user)
          try session.set(CURLOPT_PASSWORD, login.password)
          try session.set(CURLOPT_LOGIN_OPTIONS, "AUTH=PLAIN;AUTH=LOGIN")
        }
        return try session.perform(options)
      } catch let error as HTTPClientError { throw Failure.transport(error) }
    }
  }
}

/// The libcurl transfer that submits one message. It records the server's replies to tell why a submission failed.
private final class SMTPSession: CurlHandle {
  /// The largest size of all replies together.
  private static let replyBytesMax = 64 << 10

  /// Whether a login is required and the server has not accepted it yet. libcurl itself would continue without a login
  /// if the server offers none.
  var needsLogin = false
  private let recipients: [String]
  private var unsent: ArraySlice<UInt8>
  /// The last line of each reply.
  private var replies: [String] = []
  private var replyBytes = 0

  init(_ url: String, _ message: SMTPMessage, _ options: HTTPClient.Options) throws(HTTPClientError) {
    recipients = message.to
    unsent = message.text[...]
    try super.init(url, protocols: "smtp,smtps", options)
    try set(CURLOPT_MAIL_FROM, "<\(message.from)>")
    try set(CURLOPT_MAIL_RCPT, list: message.to.map { "<\($0)>" })
    // 290 is CURLOPT_MAIL_RCPT_ALLOWFAILS, which is spelled differently before libcurl 8.2.
    try set(CURLoption(290), 1)
    try set(CURLOPT_UPLOAD, 1)
    // A server may take the message and then keep silent instead of answering QUIT.
    try set(CURLOPT_SERVER_RESPONSE_TIMEOUT, (options.totalTimeout?.milliseconds ?? 0) / 1000)
    for option in [CURLOPT_READDATA, CURLOPT_HEADERDATA] { try set(option, Unmanaged.passUnretained(self).toOpaque()) }
    let onRead: aether_curl_data = { data, size, count, context in
      SMTPSession.from(context)?.fill(UnsafeMutableRawBufferPointer(start: data, count: size * count)) ?? 0
    }
    let onLine: aether_curl_data = { data, size, count, context in
      SMTPSession.from(context)?.receiveLine(UnsafeRawBufferPointer(start: data, count: size * count)) == true
        ? size * count : 0
    }
    try check(aether_curl_set_data(easy, CURLOPT_READFUNCTION, onRead), CURLOPT_READFUNCTION)
    try check(aether_curl_set_data(easy, CURLOPT_HEADERFUNCTION, onLine), CURLOPT_HEADERFUNCTION)
  }

  /// Runs the transfer, and returns the recipients that were refused.
  func perform(_ options: HTTPClient.Options) throws -> [(address: String, reply: String)] {
    let code = curl_easy_perform(easy)
    // Closing the connection must not call back into a session that is being released.
    _ = aether_curl_set_data(easy, CURLOPT_HEADERFUNCTION, { _, size, count, _ in size * count })
    // The reply 354 answers DATA, so the replies just before it are those to the recipients.
    if let dataIndex = replies.firstIndex(where: { $0.hasPrefix("354") }), code == CURLE_OK {
      let recipientReplies = replies[..<dataIndex].suffix(recipients.count)
      return zip(recipients, recipientReplies).filter { !$1.hasPrefix("2") }.map { ($0, $1) }
    }
    if code == CURLE_OK { return [] }
    let refusal = replies.last { ($0.hasPrefix("4") || $0.hasPrefix("5")) }
    if needsLogin, replies.last?.hasPrefix("354") == true { throw SMTPMessage.Failure.login(nil) }
    if code == CURLE_USE_SSL_FAILED { throw SMTPMessage.Failure.noStartTLS }
    if code == CURLE_LOGIN_DENIED || isLoggingIn {
      throw SMTPMessage.Failure.login(refusal.flatMap { Int($0.prefix(3)) })
    }
    if let refusal { throw SMTPMessage.Failure.refused(refusal) }
    let facts = facts(code, hasAnswer: !replies.isEmpty)
    throw HTTPClientError(CurlFailure.kind(facts, options), facts.message)
  }

  /// Whether the last reply answered a step of the login without accepting it. The reply 334 asks for such a step.
  private var isLoggingIn: Bool {
    replies.dropLast().last?.hasPrefix("334") == true && replies.last?.hasPrefix("2") == false
  }

  private static func from(_ context: UnsafeMutableRawPointer?) -> SMTPSession? {
    context.map { Unmanaged<SMTPSession>.fromOpaque($0).takeUnretainedValue() }
  }

  /// Copies the next part of the message into libcurl's buffer, and returns its size.
  private func fill(_ buffer: UnsafeMutableRawBufferPointer) -> Int {
    let chunk = unsent.prefix(buffer.count)
    buffer.copyBytes(from: chunk)
    unsent = unsent.dropFirst(chunk.count)
    return chunk.count
  }

  /// Records one line from the server. Returns `false` to abort the transfer.
  private func receiveLine(_ line: UnsafeRawBufferPointer) -> Bool {
    replyBytes += line.count
    guard replyBytes <= Self.replyBytesMax else { return false }
    guard line.count > 3, line[3] != UInt8(ascii: "-") else { return true }
    replies.append(String(decoding: line.prefix { $0 != 13 && $0 != 10 }, as: UTF8.self))
    // The reply 235 accepts the login.
    if line.starts(with: "235".utf8) { needsLogin = false }
    let isTemporaryFailure = line[0] == UInt8(ascii: "4")
    let wouldSendWithoutLogin = needsLogin && line.starts(with: "354".utf8)
    return !isTemporaryFailure && !wouldSendWithoutLogin
  }
}
