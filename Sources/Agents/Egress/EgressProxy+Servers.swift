import Bytes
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
    if let credential = rule.credential { _ = try await add(credential, to: &head) }
    let server = try await dial(rule.destination, rule, isTLS: isTLS)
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

  /// Connects to the very addresses that were checked.
  func dial(_ destination: Destination, _ rule: EgressRule, isTLS: Bool) async throws -> ByteStream {
    var options = ConnectOptions()
    options.connection.idleTimeout = EgressProxy.idleTime
    if isTLS { (options.tls, options.peerName) = (try delegate.clientTLS(), .host(destination.host)) }
    let found = try await resolve(destination)
    let reaches = found.map { IPNetwork($0.host)?.reach }
    let usable = zip(found, reaches).filter { $1 == .internet || ($1 == .local && rule.isPrivate) }.map(\.0)
    var failure: any Error = APIError(
      .forbidden,
      reaches.contains(.local)
        ? "the host is the node or in a private network, which needs private: true"
        : "the host has a link-local or reserved address")
    // The last ones are of the other family, if there are two.
    for address in usable.prefix(1) + usable.dropFirst().reversed().prefix(3) where !Task.isCancelled {
      do { return try await ByteStream(to: .address(address), on: loop, options: options) } catch {
        failure = error
      }
    }
    throw failure
  }

  /// - Returns: the forms of its value.
  func add(_ credential: EgressRule.Credential, to head: inout HTTPRequestHead) async throws -> [[UInt8]] {
    guard head.method != .trace else { throw APIError(.forbidden, "TRACE would return the credential") }
    // Files end with a line break.
    let value = Array(
      try await delegate.value(of: credential).exposed().reversed().drop { $0 <= 32 }.reversed().trimmingPrefix([
        0xef, 0xbb, 0xbf,
      ]))
    let encoded = credential.user.map { Base64.encode("\($0):".utf8 + value) }
    // Either would let a response carry the credential past the search for it.
    head.headers.set("accept-encoding", "identity")
    for name in ["range", credential.header] { head.headers.remove(name) }
    guard !value.isEmpty, value.allSatisfy({ (32..<127).contains($0) }),
      head.headers.add(credential.header, credential.prefix + (encoded ?? String(decoding: value, as: UTF8.self)))
    else { throw APIError(.forbidden, "the value of secret \(credential.secret) is not one line of ASCII") }
    return [value] + (encoded.map { [Array($0.utf8)] } ?? [])
  }
}
