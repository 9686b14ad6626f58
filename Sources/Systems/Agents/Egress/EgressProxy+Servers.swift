import Bytes
import Dialer
import HTTP
import Model
import Net
import Node

/// The side of the servers.
extension EgressProxy {
  /// Makes a request of the node's own to the host of a rule, as it would for a program.
  ///
  /// - Returns: the response, whose stream the caller closes. Its content may repeat the credential.
  public func send(_ head: HTTPRequestHead, content: [UInt8]?, by rule: EgressRule, isTLS: Bool) async throws
    -> MessageReader
  {
    var head = head
    head.authority = rule.destination.authority(without: isTLS ? 443 : 80)
    if let credential = rule.credential {
      _ = try credential.add(await delegate.value(of: credential).exposed(), to: &head)
    }
    let server = try await dial(rule.destination, rule, isTLS: isTLS).stream
    do {
      try Task.checkCancellation()
      let answer = try await withTaskCancellationHandler {
        try await MessageReader.response(to: head, content.map { .known($0.count) } ?? .none, on: server) {
          try await $0(content ?? [])
        }
      } onCancel: {
        server.abort()
      }
      // Some services have their key in the path.
      delegate.note("\(head.method) \(head.authority): \(answer.response.status.code)", isRefused: false)
      return answer
    } catch {
      server.abort()
      throw error
    }
  }

  func dial(_ destination: Destination, _ rule: EgressRule, isTLS: Bool) async throws -> Dialer.Route.Opened {
    var options = Self.options
    if isTLS { (options.tls, options.peerName) = (try delegate.clientTLS(), .host(destination.host)) }
    do {
      let route = try await route(
        to: destination, Dialer.Scope(rule.isPrivate ? .node : .internet, beyond: "private: true"))
      return try await route.connect(to: destination.host, port: destination.port ?? 0, on: loop, options: options)
    } catch let refusal as Dialer.Refusal { throw APIError(.forbidden, refusal.description) }
  }
}

extension EgressRule.Credential {
  /// - Returns: the forms of its value.
  func add(_ stored: [UInt8], to head: inout HTTPRequestHead) throws -> [[UInt8]] {
    guard head.method != .trace else { throw APIError(.forbidden, "TRACE would return the credential") }
    // Files end with a line break.
    let value = Array(
      stored.reversed().drop { $0 <= 32 }.reversed().trimmingPrefix([
        0xef, 0xbb, 0xbf,
      ]))
    let encoded = user.map { Base64.encode("\($0):".utf8 + value) }
    // Either would let a response carry the credential past the search for it.
    head.headers.set("accept-encoding", "identity")
    for name in ["range", header] { head.headers.remove(name) }
    guard !value.isEmpty, value.allSatisfy({ (32..<127).contains($0) }),
      head.headers.add(header, prefix + (encoded ?? String(decoding: value, as: UTF8.self)))
    else { throw APIError(.forbidden, "the value of secret \(secret) is not one line of ASCII") }
    return [value] + (encoded.map { [Array($0.utf8)] } ?? [])
  }
}
