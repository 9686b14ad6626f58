import Bytes
import Crypto
import HTTP
import HTTPClient
import JSON
import Model
import Net
import OperationsSchema

/// A receiver that gets notices by SMTP, as `spec.mail` of an alert describes it.
struct Mail: Sendable {
  var server: Server
  var from: String
  var to: [String]
  var encryption: SMTPMessage.Encryption
  var username: String
  var password: SecretReference?
  var path: NetworkPath

  init(_ spec: V1.Alert.Spec.Mail) throws(APIError) {
    encryption = SMTPMessage.Encryption(rawValue: spec.tls.rawValue) ?? .starttls
    let port: UInt16 = encryption == .starttls ? 587 : encryption == .implicit ? 465 : 25
    guard let server = Server(spec.server, port: port) else {
      throw .invalid("spec.mail.server", "is not a server", accepted: "HOST or HOST:PORT, such as smtp.example.org:587")
    }
    self.server = server
    from = spec.from
    var seen: Set<String> = []
    to = (spec.to.value ?? [spec.to.text ?? ""]).filter { seen.insert($0).inserted }
    username = spec.username ?? from
    password = spec.password
    path = NetworkPath(isPrivate: spec.private, authority: spec.authority)
    for (field, address) in [("from", from)] + to.map({ ("to", $0) }) where !Mail.isAddress(address) {
      throw .invalid(
        "spec.mail.\(field)", "has \"\(address.prefix(80))\"",
        accepted: "plain addresses in ASCII, such as ada@example.org")
    }
    if password == nil, spec.username != nil { throw .invalid("spec.mail.username", "needs spec.mail.password") }
    if password != nil, encryption == .none {
      throw .invalid("spec.mail.password", "is never sent without encryption", accepted: "tls: starttls or implicit")
    }
  }

  private static func isAddress(_ text: String) -> Bool {
    text.isVisibleASCII && !text.contains(where: "<>()[],;:\\\"".contains)
      && text.split(separator: "@", omittingEmptySubsequences: false).map(\.isEmpty) == [false, false]
  }

  /// Returns the header and body of the mail for a notice. The body is in quoted-printable, where no line starts with a
  /// dot, which could end the message.
  func message(_ notice: Notice, from origin: Notice.Origin, id: String, at now: Timestamp) -> String {
    let header = [
      "From: \(from)", "To: \(to.joined(separator: ",\r\n "))", "Subject: \(notice.title(origin))",
      "Date: \(HTTPDate.format(Int(now.milliseconds / 1000)).replacing("GMT", with: "+0000"))",
      "Message-ID: <\(id)\(from.drop { $0 != "@" })>", "Auto-Submitted: auto-generated", "MIME-Version: 1.0",
      "Content-Type: text/plain; charset=utf-8", "Content-Transfer-Encoding: quoted-printable", "",
    ]
    let body =
      notice.lines(origin).map(\.plainText) + [
        "", "Sent by alert \(origin.alert.name) of \(origin.alert.owner.oneLine) on \(origin.node).",
      ]
    return (header + body.map(Mail.quotedPrintable)).joined(separator: "\r\n")
  }

  /// Encodes one line as quoted-printable (RFC 2045, section 6.7).
  static func quotedPrintable(_ line: String) -> String {
    var text = ""
    var column = 0
    for (index, byte) in line.utf8.enumerated() {
      if column > 72 {
        text += "=\r\n"
        column = 0
      }
      let isLeadingDot = byte == UInt8(ascii: ".") && column == 0
      let isTrailingSpace = byte == 0x20 && index == line.utf8.count - 1
      let isPlain = (0x20..<0x7F).contains(byte) && byte != UInt8(ascii: "=") && !isLeadingDot && !isTrailingSpace
      text += isPlain ? String(Unicode.Scalar(byte)) : "=" + Hex.encode([byte]).uppercased()
      column += isPlain ? 1 : 3
    }
    return text
  }

  /// Sends a notice to some of the addresses in ``to``, and returns the outcome for each of them.
  func send(_ notice: Notice, to addresses: [String], from origin: Notice.Origin, _ sender: AlertSender) async throws
    -> [Recipient: DeliveryOutcome]
  {
    let options = try await sender.connectionOptions(for: server, path)
    var login: (user: String, password: String)?
    if let password { login = (username, try await sender.line(password, owner: origin.alert.owner)) }
    let id = Hex.encode(SecureRandom.bytes(16))
    let fitted = notice.fitted { notice in
      let bytes = Array((message(notice, from: origin, id: id, at: .now()) + "\r\n").utf8)
      return Payload(body: bytes, length: bytes.count)
    }
    let failures = try await SMTPMessage(from: from, to: addresses, text: fitted.payload.body)
      .send(to: server.authority, as: origin.node, encryption, login: login, options)
    var outcomes: [Recipient: DeliveryOutcome] = [:]
    for address in addresses {
      switch failures[address] {
      case nil:
        outcomes[.mailbox(address)] = .accepted
      case .recipientRefused(let reply):
        let message = "the server refused \(address): \(reply)".oneLine
        // If the server refuses every address, the fault is more likely its own, and nobody has been told.
        let isFinal = reply.hasPrefix("5") && failures.count < to.count
        outcomes[.mailbox(address)] = isFinal ? .dropped(message) : .failed(DeliveryError(message))
      case .contentRefused(let reply):
        var error = DeliveryError("the server refused the mail to \(address): \(reply)")
        // The reply 552 says that the message exceeds a limit on size.
        if reply.hasPrefix("552"), fitted.canBeShorter { error.refusedLength = fitted.payload.length }
        outcomes[.mailbox(address)] = .failed(error)
      case let failure?:
        outcomes[.mailbox(address)] = .failed(DeliveryError(describing: failure))
      }
    }
    return outcomes
  }
}
