import Bytes
import Glibc
import HTTP
import JSON
import System

/// The error codes of the Connect protocol that occur here.
enum ConnectCode: String {
  case invalidArgument = "invalid_argument", failedPrecondition = "failed_precondition", unauthenticated
  case permissionDenied = "permission_denied", notFound = "not_found", alreadyExists = "already_exists"
  case resourceExhausted = "resource_exhausted", deadlineExceeded = "deadline_exceeded", unimplemented, `internal`

  init(_ error: any Error) {
    if let failure = error as? Failure {
      self = failure == .timedOut ? .deadlineExceeded : ConnectCode(rawValue: failure.code) ?? .invalidArgument
      return
    }
    self =
      switch (error as? SystemError)?.errno {
      case ENOENT: .notFound
      case EACCES, EPERM, EROFS: .permissionDenied
      case EMFILE, ENFILE, EAGAIN, ENOMEM: .resourceExhausted
      case nil, EINVAL, ENOTDIR, EISDIR, ELOOP, ENAMETOOLONG, E2BIG, ENOTEMPTY, EEXIST, EXDEV, ENOEXEC: .invalidArgument
      default: .internal
      }
  }

  var status: Int {
    switch self {
    case .invalidArgument, .failedPrecondition: 400
    case .unauthenticated: 401
    case .permissionDenied: 403
    case .notFound: 404
    case .alreadyExists: 409
    case .resourceExhausted: 429
    case .internal: 500
    case .unimplemented: 501
    case .deadlineExceeded: 504
    }
  }
}

extension Failure {
  init(_ code: ConnectCode, _ description: String) { self.init(description, code: code.rawValue) }
}

/// Splits a stream of the Connect protocol into messages, each after a byte of flags and four of length.
struct Envelopes {
  static let bytesMax = 16 << 20
  private var rest: [UInt8] = []

  static func wrap(_ message: [UInt8], isEnd: Bool = false) -> [UInt8] {
    [isEnd ? 2 : 0] + withUnsafeBytes(of: UInt32(message.count).bigEndian, Array.init) + message
  }

  mutating func next(from source: () throws -> [UInt8]?) throws -> [UInt8]? {
    while true {
      if rest.count >= 5 {
        let size = rest[1..<5].reduce(0) { $0 << 8 | Int($1) }
        guard rest[0] == 0 else { throw Failure("a message has the flags \(rest[0]); accepted: 0, not compressed") }
        guard size <= Self.bytesMax else { throw Failure("a message is larger than \(Self.bytesMax >> 20) MiB") }
        if rest.count >= 5 + size {
          defer { rest.removeFirst(5 + size) }
          return Array(rest[5..<5 + size])
        }
      }
      guard let piece = try source() else {
        if rest.isEmpty { return nil }
        throw Failure("the request ends within a message")
      }
      rest += piece
    }
  }
}

/// A request and its answer: plain HTTP, or the Connect protocol with JSON, which is what all of E2B's SDKs send.
final class EnvdCall {
  private static let streamType = "application/connect+json"
  private static let streaming = ["Start", "Connect", "StreamInput", "WatchDir"]

  let request: Incoming
  let head: HTTPRequestHead
  let path: String
  private let startedAt = SuspendingClock.now
  private var sentAt = SuspendingClock.now
  private var envelopes = Envelopes()
  private var hasBegun = false

  init(_ request: Incoming, _ head: HTTPRequestHead) {
    (self.request, self.head, path) = (request, head, String(head.path.dropFirst(Envd.prefix.count)))
  }

  private var isConnect: Bool { path.hasPrefix("/process.") || path.hasPrefix("/filesystem.") }
  private var isStream: Bool { isConnect && Self.streaming.contains { path.hasSuffix("/" + $0) } }
  var mediaType: String { (head.headers["content-type"] ?? "").prefix { $0 != ";" && $0 != " " }.lowercased() }

  var userName: String? {
    get throws {
      if let name = head.query("username").first, !name.isEmpty { return name }
      guard let field = head.headers["authorization"], field.lowercased().hasPrefix("basic ") else { return nil }
      guard let name = try? Base64.decode(field.utf8.dropFirst(6)).prefix(while: { $0 != 58 }) else {
        throw Failure(.unauthenticated, "Authorization is not valid Base64")
      }
      return name.isEmpty ? nil : name.text
    }
  }

  /// Time in hibernation does not count.
  var deadline: SuspendingClock.Instant? {
    get throws { try number("connect-timeout-ms").map { startedAt + .milliseconds($0) } }
  }

  private func number(_ header: String) throws -> Int64? {
    try head.headers[header].map { text in
      guard let number = Int64(text), 1..<10_000_000_000 ~= number else {
        throw Failure("\(header) is \"\(text.prefix(80))\"; accepted: a positive number of up to 10 digits")
      }
      return number
    }
  }

  // MARK: Messages of the client

  /// The only one, or the first.
  func message() throws -> JSON {
    let type = isStream ? Self.streamType : "application/json"
    guard mediaType == type, head.headers["content-encoding"] ?? "identity" == "identity" else {
      throw Failure(.unimplemented, "the content is \"\(mediaType.prefix(80))\"; accepted: \(type), not compressed")
    }
    _ = try (deadline, number("keepalive-ping-interval"))
    guard isStream else { return try parse(request.collect(upTo: Envelopes.bytesMax + 1)) }
    guard let first = try nextMessage() else { throw Failure("the request has no message") }
    return first
  }

  func nextMessage() throws -> JSON? { try envelopes.next(from: request.next).map(parse) }

  private func parse(_ bytes: [UInt8]) throws -> JSON {
    let json = try JSON.parse(bytes)
    guard json.objectValue != nil else { throw Failure("the message is of type \(json.typeName); accepted: an object") }
    return json
  }

  // MARK: Answers

  func begin(_ status: HTTPStatus, _ headers: HTTPHeaders, _ framing: HTTP1Framing, with body: [UInt8] = []) throws {
    hasBegun = true
    try request.stream.write(
      HTTP1Writer.bytes(HTTPResponseHead(status: status, headers: headers), framing, closes: true) + body)
  }

  func respond(_ json: [UInt8], status: HTTPStatus = .ok) throws {
    try begin(status, ["content-type": "application/json"], .length(json.count), with: json)
  }

  func unary(_ answer: (JSON) throws -> JSON) throws { try respond(answer(message()).bytes()) }

  func send(_ message: [UInt8], isEnd: Bool = false) throws {
    var bytes = HTTP1Writer.chunk(Envelopes.wrap(message, isEnd: isEnd))
    if isEnd { bytes += HTTP1Writer.chunk(nil) }
    try hasBegun ? request.stream.write(bytes) : begin(.ok, ["content-type": Self.streamType], .chunked, with: bytes)
    sentAt = .now
  }

  func end() throws { try send(Array("{}".utf8), isEnd: true) }

  /// Waits until a descriptor is readable, and keeps the stream alive meanwhile.
  ///
  /// - Throws: if the client leaves, or its deadline passes.
  func wait(for descriptor: Int32, keepAlive: JSON) throws {
    while try request.next() != nil {}
    let (deadline, interval) = (try deadline, Duration.seconds(try number("keepalive-ping-interval") ?? 90))
    while true {
      try checkDeadline()
      if sentAt + interval <= .now { try send(keepAlive.bytes()) }
      let found = try ready(
        [(request.stream.descriptor.raw, POLLIN), (descriptor, POLLIN)],
        within: min(sentAt + interval, deadline ?? sentAt + interval) - .now)
      if found[0] { throw SystemError("read", errno: ECONNRESET) }
      if found[1] { return }
    }
  }

  func checkDeadline() throws {
    if let deadline = try deadline, deadline <= .now { throw Failure(.deadlineExceeded, "the deadline has passed") }
  }

  /// The client may be gone. A download that has begun just ends early.
  func fail(_ error: any Error) {
    let code = ConnectCode(error)
    let isFull = [ENOSPC, EDQUOT, EFBIG].contains((error as? SystemError)?.errno)
    let status = isFull && !isConnect ? 507 : code.status
    let body: JSON = ["code": isConnect ? .string(code.rawValue) : .whole(status), "message": .string("\(error)")]
    if isStream {
      try? send(JSON.object(["error": body]).bytes(), isEnd: true)
    } else if !hasBegun {
      try? respond(body.bytes(), status: HTTPStatus(status))
    }
  }
}
