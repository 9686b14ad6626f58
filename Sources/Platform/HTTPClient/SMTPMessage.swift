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
    /// The server refused the connection or the sender with this reply.
    case refused(String)
    /// The server refused one recipient with this reply.
    case recipientRefused(String)
    /// The server accepted the recipient, and then refused the text of the message with this reply.
    case contentRefused(String)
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
  /// No recipient keeps the message from another. If the server refuses some of them, the others still get it. If the
  /// submission fails in a way that one of them may have caused, it is repeated for each of them alone.
  ///
  /// - Parameters:
  ///   - server: The server as `HOST:PORT`.
  ///   - client: The name by which this host introduces itself.
  /// - Returns: The recipients for which the server has not accepted the message, with the reasons.
  public func send(
    to server: String, as client: String, _ encryption: Encryption, login: (user: String, password: String)?,
    _ options: HTTPClient.Options
  ) async throws -> [String: Failure] {
    let submit: @Sendable (SMTPMessage) async throws -> Submission = { message in
      try await Thread.attempt(name: "smtp") {
        try message.submit(to: server, as: client, encryption, login: login, options)
      }
    }
    let submission = try await submit(self)
    return try await withThrowingTaskGroup(of: Submission.self) { group in
      var failures = submission.failures
      for recipient in submission.recipientsToSeparate {
        failures[recipient] = nil
        group.addTask { try await submit(SMTPMessage(from: from, to: [recipient], text: text)) }
      }
      for try await single in group { failures.merge(single.failures) { $1 } }
      return failures
    }
  }

  /// Submits the message in one transaction. Blocks.
  private func submit(
    to server: String, as client: String, _ encryption: Encryption, login: (user: String, password: String)?,
    _ options: HTTPClient.Options
  ) throws(HTTPClientError) -> Submission {
    var options = options
    options.alwaysTunnels = true
    let session = try SMTPSession("\(encryption == .implicit ? "smtps" : "smtp")://\(server)/\(client)", self, options)
    // 3 is CURLUSESSL_ALL, which is an enum in the libcurl of Debian 12 and a macro in that of Debian 13.
    if encryption == .starttls { try session.set(CURLOPT_USE_SSL, 3) }
    if let login {
      session.needsLogin = true
      try session.set(CURLOPT_USERNAME, login.user)
      try session.set(CURLOPT_PASSWORD, login.password)
      try session.set(CURLOPT_LOGIN_OPTIONS, "AUTH=PLAIN;AUTH=LOGIN")
    }
    return session.perform(options)
  }
}

/// The result of one SMTP transaction.
private struct Submission: Sendable {
  /// Why the message was not accepted, for each recipient that has not got it.
  var failures: [String: SMTPMessage.Failure] = [:]
  /// The recipients whose failure may be the fault of another recipient.
  var recipientsToSeparate: [String] = []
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

  /// Runs the transfer.
  func perform(_ options: HTTPClient.Options) -> Submission {
    let code = curl_easy_perform(easy)
    // Closing the connection must not call back into a session that is being released.
    _ = aether_curl_set_data(easy, CURLOPT_HEADERFUNCTION, { _, size, count, _ in size * count })
    let transactionReplies = repliesAfterSender
    var submission = Submission()
    for (recipient, reply) in zip(recipients, transactionReplies ?? []) where !reply.hasPrefix("2") {
      submission.failures[recipient] = .recipientRefused(reply)
    }
    if code == CURLE_OK { return submission }

    let remaining = recipients.filter { submission.failures[$0] == nil }
    let contentRefusal = transactionReplies?.dropFirst(recipients.count).last(where: Self.isRefusal)
    let failure = contentRefusal.map(SMTPMessage.Failure.contentRefused) ?? failure(code, options)
    for recipient in remaining { submission.failures[recipient] = failure }
    // A server has only one reply to the text for all recipients, and may hang or disconnect at any of them.
    let suspects = contentRefusal == nil ? recipients : remaining
    if transactionReplies != nil, !needsLogin, suspects.count > 1 { submission.recipientsToSeparate = remaining }
    return submission
  }

  /// The replies to the recipients, to DATA and to the text, or `nil` unless the server has accepted the sender.
  private var repliesAfterSender: ArraySlice<String>? {
    // The reply 220 greets or starts TLS, and 250 then answers EHLO. The reply 235 ends a login, and 221 answers QUIT.
    let replies = replies.filter { !$0.hasPrefix("221") }
    guard let greeting = replies.lastIndex(where: { $0.hasPrefix("220") }),
      let hello = replies[greeting...].firstIndex(where: { $0.hasPrefix("250") })
    else { return nil }
    let transaction = replies[((replies.lastIndex { $0.hasPrefix("235") } ?? hello) + 1)...]
    return transaction.first?.hasPrefix("2") == true ? transaction.dropFirst() : nil
  }

  /// Explains a failure that is not the refusal of a recipient or of the text.
  private func failure(_ code: CURLcode, _ options: HTTPClient.Options) -> SMTPMessage.Failure {
    let refusal = repliesAfterSender == nil ? replies.last(where: Self.isRefusal) : nil
    if needsLogin, replies.last?.hasPrefix("354") == true { return .login(nil) }
    if code == CURLE_USE_SSL_FAILED, refusal?.hasPrefix("4") != true { return .noStartTLS }
    if code == CURLE_LOGIN_DENIED || isLoggingIn { return .login(refusal.flatMap { Int($0.prefix(3)) }) }
    if let refusal { return .refused(refusal) }
    let facts = facts(code, hasAnswer: !replies.isEmpty)
    return .transport(HTTPClientError(CurlFailure.kind(facts, options), facts.message))
  }

  private static func isRefusal(_ reply: String) -> Bool { reply.hasPrefix("4") || reply.hasPrefix("5") }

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
    // The head of a proxy's response arrives here too, and does not start with a digit.
    guard line.count > 3, line[3] != UInt8(ascii: "-"), "2345".utf8.contains(line[0]) else { return true }
    replies.append(String(decoding: line.prefix { $0 != 13 && $0 != 10 }, as: UTF8.self))
    // The reply 235 accepts the login.
    if line.starts(with: "235".utf8) { needsLogin = false }
    let wouldSendWithoutLogin = needsLogin && line.starts(with: "354".utf8)
    return !wouldSendWithoutLogin
  }
}
