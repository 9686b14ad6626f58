import Bytes
import Compression
import Dialer
import HTTPClient
import JSON
import Model
import Net
import WireFormats

/// A URL that is polled, or called with each value. Redirects are not followed, since their targets are unchecked.
struct WebPeer: Peer {
  private let target: HTTPTarget
  private let attempt: Attempt
  /// Scheme and authority of the URLs.
  private let base: String
  private var headers = HTTPClient.Headers()
  private var options = HTTPClient.Options(totalTimeout: WebPeer.timeout)
  /// Set if the secret has a user name, for a server that asks for Digest instead of Basic authentication.
  private var digest: DigestAuthentication?

  init(_ target: HTTPTarget, _ attempt: Attempt) async throws {
    self.target = target
    self.attempt = attempt
    let origin = target.origin
    base = (origin.isSecure ? "https://" : "http://") + origin.authority
    for (name, value) in target.headers { headers.add(name, value) }
    options.tls.authority = attempt.text("ca").map { .text($0) }
    if let token = attempt.text("token") {
      options.bearer = token
    } else if let user = attempt.text("username") {
      let password = attempt.text("password") ?? ""
      headers.add("Authorization", "Basic " + Base64.encode(Array("\(user):\(password)".utf8)))
      digest = DigestAuthentication(user: user, password: password)
    } else if let name = attempt.text("header"), let value = attempt.text("value") {
      headers.add(name, value)
    } else if let name = target.secret, options.tls.authority == nil {
      throw APIError(.failedPrecondition, "secret \(name) needs token, username and password, or header and value")
    }
    do {
      try await Dialer.shared.confine(&options, to: origin.authority, isSecure: origin.isSecure, attempt.scope)
    } catch {
      throw APIError(error.kind == .invalidRequest ? .forbidden : .unavailable, error.message)
    }
  }

  func receive(into wire: Wire) async throws {
    try await wire.poll {
      let response = try await call(try target.path(value: ""), headers, .none)
      do {
        let body = try await response.body.collect(sizeMax: Conversion.messageBytesMax)
        return try wire.spec.conversion.reading(of: Self.decoded(body, encoding: response.headers["Content-Encoding"]))
      } catch let error as HTTPClientError where error.kind == .responseTooLarge { throw Misfit(error.message) }
    }
  }

  /// Decompresses a body, which some servers compress without being asked. The result is cut off one byte beyond the
  /// limit for messages, so that it is refused as too long.
  private static func decoded(_ body: [UInt8], encoding: String?) throws -> [UInt8] {
    guard let encoding = encoding?.lowercased(), ["gzip", "x-gzip", "deflate", "br", "zstd"].contains(encoding) else {
      return body
    }
    guard encoding.hasSuffix("gzip") else {
      throw Misfit("the response is compressed with \(encoding); accepted: gzip")
    }
    let decompressor = Decompressor(.gzip)
    var message = [UInt8](repeating: 0, count: Conversion.messageBytesMax + 1)
    let count = try? body.withUnsafeBytes { bytes in
      var input = bytes
      return try message.withUnsafeMutableBytes { try decompressor.decompress(&input, into: $0) }
    }
    guard let count, decompressor.isComplete || count == message.count else {
      throw Misfit("the response is not valid gzip")
    }
    return Array(message.prefix(count))
  }

  func send(_ value: JSON) async throws {
    let conversion = attempt.spec.conversion
    var headers = headers
    var body = HTTPClient.RequestBody.none
    if target.method != "GET" {
      body = .bytes(Array(conversion.message(value).utf8))
      if headers["Content-Type"] == nil {
        headers.add("Content-Type", conversion.field.isEmpty ? "text/plain; charset=utf-8" : "application/json")
      }
    }
    let response = try await call(try target.path(value: value.stringValue ?? value.text()), headers, body)
    // Read, so that the connection can be used again.
    _ = try? await response.body.collect(sizeMax: Conversion.messageBytesMax)
  }

  private func call(
    _ path: String, _ headers: HTTPClient.Headers, _ body: HTTPClient.RequestBody
  ) async throws -> HTTPClient.Response {
    var response = try await request(path, headers, body)
    if response.status == 401, digest?.adopt(challengeIn: response.headers.all("WWW-Authenticate")) == true {
      response = try await request(path, headers, body)
    }
    guard response.isSuccess else {
      throw APIError(.unavailable, "\(target.origin.authority) responded with status \(response.status)")
    }
    return response
  }

  /// Sends one request, with Digest authentication if the server has asked for it before.
  private func request(
    _ path: String, _ headers: HTTPClient.Headers, _ body: HTTPClient.RequestBody
  ) async throws -> HTTPClient.Response {
    var request = HTTPClient.Request(target.method, base + path, headers: headers, body: body, options: options)
    if let authorization = try digest?.authorization(method: target.method, path: path) {
      request.headers = ["Authorization": authorization]
      for field in headers where field.name.lowercased() != "authorization" {
        request.headers.add(field.name, field.value)
      }
    }
    return try await attempt.surroundings.http.send(request)
  }
}
