import DataItems
import DeviceProtocol
import DeviceRuntime

/// The head of an HTTP/1.1 request.
struct Request {
  static var bytesMax: Int { 2048 }
  static var headTerminator: [UInt8] { .text("\r\n\r\n") }

  /// The method and the path, such as `GET /api/v1/info`.
  let route: [UInt8]
  let bodySize: Int
  private let query: [UInt8]
  private let lines: [[UInt8]]

  /// Parses the request line and the headers. Throws the error response if they are not acceptable.
  init(_ head: [UInt8]) throws(Response) {
    // The number of separators is limited, because each piece between them needs an allocation.
    guard head.count(where: { $0 <= 0x20 || $0 == UInt8(ascii: "&") }) <= 256 else {
      throw Response(431, "the request has too many headers")
    }
    lines = head.filter { $0 != 13 }.pieces { $0 == 10 }
    let requestLine = lines[0].pieces { $0 == 0x20 }
    guard requestLine.count == 3, requestLine[2].starts(with: [UInt8]("HTTP/1.")) else {
      throw Response(400, "this is not HTTP/1.1")
    }
    let path = Array(requestLine[1].prefix { $0 != UInt8(ascii: "?") })
    route = .text("% %", requestLine[0], path)
    query = Array(requestLine[1].dropFirst(path.count + 1))
    guard Self.header("transfer-encoding:", in: lines) == nil else { throw Response(411, "send a Content-Length") }
    guard let size = (Self.header("content-length:", in: lines) ?? [0x30]).decimal, size < 1 << 30 else {
      throw Response(400, "Content-Length must be a number below 2^30")
    }
    bodySize = Int(size)
  }

  /// Returns the value of a header.
  ///
  /// - Parameter name: The name in lower case, including its colon.
  func header(_ name: StaticString) -> [UInt8]? { Self.header(name, in: lines) }

  private static func header(_ name: StaticString, in lines: [[UInt8]]) -> [UInt8]? {
    let name = [UInt8](name)
    guard let line = lines.first(where: { $0.lowercased.starts(with: name) }) else { return nil }
    var value = Array(line.dropFirst(name.count).drop { $0 <= 0x20 })
    while let last = value.last, last <= 0x20 { value.removeLast() }
    return value
  }

  /// The percent-decoded value of the query parameter `name`.
  var name: [UInt8]? {
    let parameters = query.pieces { $0 == UInt8(ascii: "&") }
    guard var rest = parameters.first(where: { $0.starts(with: [UInt8]("name=")) })?.dropFirst(5) else { return nil }
    var name: [UInt8] = []
    while let byte = rest.popFirst() {
      let digits = Array(rest.prefix(2)).lowercased.compactMap { [UInt8]("0123456789abcdef").firstIndex(of: $0) }
      if byte == UInt8(ascii: "%"), digits.count == 2 {
        name.append(UInt8(digits[0] << 4 | digits[1]))
        rest = rest.dropFirst(2)
      } else {
        name.append(byte == UInt8(ascii: "+") ? 0x20 : byte)
      }
    }
    return name
  }

  /// The bytes that follow the file in a multipart form with one part, or `nil` if the body is not a form.
  var closingBoundary: [UInt8]? {
    guard let type = header("content-type:"), type.lowercased.starts(with: [UInt8]("multipart/")),
      let start = type.lowercased.position(of: [UInt8]("boundary="))
    else { return nil }
    let valueStart = start + 9  // The length of "boundary=".
    return .text(
      "\r\n--%--\r\n", type[valueStart...].prefix { $0 != UInt8(ascii: ";") }.filter { $0 != UInt8(ascii: "\"") })
  }
}

/// An HTTP response with a JSON body. It is an `Error` so that any step of a request can end it by throwing.
struct Response: Error {
  var status: Int
  var body: DataItem

  init(_ body: DataItem) {
    status = 200
    self.body = body
  }

  init(_ status: Int, _ problem: StaticString) {
    self.status = status
    body = ["error": .text([UInt8](problem))]
  }

  /// Creates the error response for an outcome. Returns `nil` if the outcome is a success.
  init?(failure: Outcome) {
    switch failure {
    case .done: return nil
    case .failed(let code, let reason):
      body = ["error": .text(reason)]
      switch code {
      case .notTrusted: status = 403
      case .notFound: status = 404
      case .invalidState: status = 409
      case .noSpace, .outOfMemory: status = 413
      case .unknown: status = 500
      default: status = 400
      }
    default:
      status = 503
      body = ["error": "the device is busy"]
    }
  }

  /// The response as it is sent: the status line, the headers and the body.
  var bytes: [UInt8] {
    let json = JSONText.encode(body) + [10]
    return .text(
      "HTTP/1.1 % %\r\nContent-Type: application/json\r\nContent-Length: %\r\nConnection: close\r\n%\r\n%",
      .digits(status),
      .text(status == 200 ? "OK" : "Error"), .digits(json.count),
      status == 401 ? .text("WWW-Authenticate: Bearer\r\n") : [], json)
  }
}
