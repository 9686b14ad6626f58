import Bytes
import Crypto
import HTTP
import JSON
import Model
import Net

/// `spec.mail`, and the client's side of SMTP (RFC 5321) with STARTTLS (RFC 3207) and AUTH (RFC 4954).
struct Mail: Sendable {
  enum Encryption: String, Sendable { case starttls, implicit, none }

  var server: Server
  var from: String
  var to: [String]
  var encryption: Encryption
  var username: String
  var password: SecretReference?
  var path: NetworkPath

  init(_ json: JSON) throws(APIError) {
    encryption = Encryption(rawValue: json["tls"].text) ?? .starttls
    let port: UInt16 = encryption == .starttls ? 587 : encryption == .implicit ? 465 : 25
    guard let server = Server(json["server"].text, port: port) else {
      throw .invalid("spec.mail.server", "is not a server", accepted: "HOST or HOST:PORT, such as smtp.example.org:587")
    }
    self.server = server
    from = json["from"].text
    to = json["to"]?.stringValue.map { [$0] } ?? json["to"].words
    username = json["username"]?.stringValue ?? from
    (password, path) = (SecretReference(json["password"]), NetworkPath(json))
    for (field, address) in [("from", from)] + to.map({ ("to", $0) }) where !Mail.isAddress(address) {
      throw .invalid(
        "spec.mail.\(field)", "has \"\(address.prefix(80))\"",
        accepted: "plain addresses in ASCII, such as ada@example.org")
    }
    if password == nil, json["username"] != nil { throw .invalid("spec.mail.username", "needs spec.mail.password") }
    if password != nil, encryption == .none {
      throw .invalid("spec.mail.password", "is never sent without encryption", accepted: "tls: starttls or implicit")
    }
  }

  private static func isAddress(_ text: String) -> Bool {
    text.isVisibleASCII && !text.contains(where: "<>()[],;:\\\"".contains)
      && text.split(separator: "@", omittingEmptySubsequences: false).map(\.isEmpty) == [false, false]
  }

  // MARK: The message

  /// In quoted-printable, where no line starts with a dot, which could end the message.
  func message(_ notice: Notice, from origin: Notice.Origin, id: String, at now: Timestamp) -> String {
    let header = [
      "From: \(from)", "To: \(to.joined(separator: ",\r\n "))", "Subject: \(notice.title(origin))",
      "Date: \(HTTPDate.format(Int(now.milliseconds / 1000)).replacing("GMT", with: "+0000"))",
      "Message-ID: <\(id)\(from.drop { $0 != "@" })>", "Auto-Submitted: auto-generated", "MIME-Version: 1.0",
      "Content-Type: text/plain; charset=utf-8", "Content-Transfer-Encoding: quoted-printable", "",
    ]
    let body =
      notice.lines + ["", "Sent by alert \(origin.alert.name) of \(origin.alert.owner.oneLine) on \(origin.node)."]
    return (header + body.map(Mail.quotedPrintable)).joined(separator: "\r\n")
  }

  /// RFC 2045, section 6.7.
  static func quotedPrintable(_ line: String) -> String {
    var (text, column) = ("", 0)
    for (index, byte) in line.utf8.enumerated() {
      if column > 72 { (text, column) = (text + "=\r\n", 0) }
      let isPlain =
        (0x20..<0x7F).contains(byte) && byte != UInt8(ascii: "=") && !(byte == UInt8(ascii: ".") && column == 0)
        && !(byte == 0x20 && index == line.utf8.count - 1)
      text += isPlain ? String(Unicode.Scalar(byte)) : "=" + Hex.encode([byte]).uppercased()
      column += isPlain ? 1 : 3
    }
    return text
  }

  // MARK: SMTP

  /// One line of a reply.
  struct ReplyLine: Equatable {
    var code: Int
    var isLast: Bool
    var text: String

    init(_ line: String) throws(DeliveryError) {
      let bytes = Array(line.utf8)
      guard let code = Int(String(decoding: bytes.prefix(3), as: UTF8.self)), (200...599).contains(code),
        bytes.count == 3 || " -".utf8.contains(bytes[3])
      else { throw DeliveryError("the answer of the server is not SMTP") }
      self.code = code
      isLast = bytes.count == 3 || bytes[3] == 0x20
      text = String(decoding: bytes.dropFirst(4), as: UTF8.self)
    }
  }

  /// - Returns: what the server refused while it took the mail for others.
  func send(_ notice: Notice, from origin: Notice.Origin, _ courier: Courier) async throws -> String? {
    var secret: String?
    if let password { secret = try await courier.line(password, owner: origin.alert.owner) }
    let link = try await Link(server, path, on: courier.loop)
    if encryption == .implicit { try await link.startTLS() }
    try await exchange(nil, "the connection", link)
    var extensions = try await exchange("EHLO \(origin.node)", "EHLO", link)
    if encryption == .starttls {
      guard extensions.contains(["STARTTLS"]) else {
        throw DeliveryError("the server does not offer STARTTLS; see spec.mail.tls")
      }
      try await exchange("STARTTLS", "STARTTLS", link)
      try await link.startTLS()
      extensions = try await exchange("EHLO \(origin.node)", "EHLO", link)
    }
    if let secret { try await logIn(secret, methods: extensions.first { $0.first == "AUTH" } ?? [], link) }
    try await exchange("MAIL FROM:<\(from)>", "the sender", link)
    var refusals: [Refusal] = []
    for address in to {
      do { try await exchange("RCPT TO:<\(address)>", address, link) } catch let refusal as Refusal {
        refusals.append(refusal)
      }
    }
    // One wrong address must not silence the others; one that is refused for now gets the mail later, with all.
    if let refusal = refusals.count == to.count ? refusals.first : refusals.first(where: { $0.code < 500 }) {
      throw refusal
    }
    try await exchange("DATA", "DATA", link, expecting: 3)
    let text = message(notice, from: origin, id: Hex.encode(SecureRandom.bytes(16)), at: .now())
    try await exchange(text + "\r\n.", "the message", link)
    try? await link.write("QUIT\r\n".utf8)
    _ = try? await link.readLine()
    return refusals.first?.message
  }

  struct Refusal: Error {
    var code: Int
    var message: String
  }

  private func logIn(_ password: String, methods: [String], _ link: Link) async throws {
    do {
      if methods.contains("PLAIN") {
        try await exchange("AUTH PLAIN " + Base64.encode("\0\(username)\0\(password)".utf8), "", link)
      } else if methods.contains("LOGIN") {
        try await exchange("AUTH LOGIN", "", link, expecting: 3)
        try await exchange(Base64.encode(username.utf8), "", link, expecting: 3)
        try await exchange(Base64.encode(password.utf8), "", link)
      } else {
        throw DeliveryError("the server offers no login with PLAIN or LOGIN")
      }
    } catch let refusal as Refusal {
      // Its text may quote the command.
      throw DeliveryError("the server refused the login with code \(refusal.code)")
    }
  }

  /// - Parameter expected: the first digit of the reply.
  /// - Returns: the words of each line of the reply, in capitals.
  @discardableResult
  private func exchange(_ command: String?, _ what: String, _ link: Link, expecting expected: Int = 2) async throws
    -> [[String]]
  {
    if let command { try await link.write((command + "\r\n").utf8) }
    var lines = [try ReplyLine(try await link.readLine())]
    // Ends with the bytes that a link reads at most.
    while lines.last?.isLast == false { lines.append(try ReplyLine(try await link.readLine())) }
    guard lines[0].code / 100 == expected else {
      let text = lines.map(\.text).joined(separator: " ")
      throw Refusal(code: lines[0].code, message: "the server refused \(what): \(lines[0].code) \(text)")
    }
    return lines.map { $0.text.uppercased().split(separator: " ").map(String.init) }
  }
}
