import Bytes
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
      headers.add("Authorization", "Basic " + Base64.encode(Array("\(user):\(attempt.text("password") ?? "")".utf8)))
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
      let body = try await call(try target.path(value: ""), headers, .none).body
      do {
        return try wire.spec.conversion.reading(of: try await body.collect(sizeMax: Conversion.messageBytesMax))
      } catch let error as HTTPClientError where error.kind == .responseTooLarge { throw Misfit(error.message) }
    }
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
    let response = try await attempt.surroundings.http.send(
      HTTPClient.Request(target.method, base + path, headers: headers, body: body, options: options))
    guard response.isSuccess else {
      throw APIError(.unavailable, "\(target.origin.authority) responded with status \(response.status)")
    }
    return response
  }
}
