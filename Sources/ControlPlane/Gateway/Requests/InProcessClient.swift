import HTTP
import HTTPServer
import Model
import Net
import Synchronization

/// Calls the daemon's API from within the daemon, as a given caller.
///
/// Requests pass through the router and all of its middleware, so access rules, rate limits, quotas, approvals and the
/// audit log apply as they do to any other client. A failed request is returned as a response, and is not retried.
public struct InProcessClient: Sendable {
  /// The headers that say who calls, and for which owner.
  private static let credentialHeaders = ["authorization", "aether-owner"]

  private let router: Router
  private let peer: HTTPPeer
  /// The caller as a service has identified it. If it is `nil`, the peer and the credentials identify the caller.
  private let admission: Admission?
  private let authority: String
  private let credentials: [(name: String, value: String)]

  /// Creates a client that calls as the sender of `request`. The credentials are checked again for each call.
  public init(_ router: Router, asSenderOf request: HTTPRequestHead, _ context: HTTPContext) {
    self.router = router
    peer = context.peer
    admission = context[Admission.self]
    authority = request.authority
    credentials = Self.credentialHeaders.compactMap { name in request.headers[name].map { (name, $0) } }
  }

  /// Creates a client for a caller that a service of the daemon vouches for.
  ///
  /// - Parameter source: The name that the audit log shows in place of a client's address.
  public init(_ router: Router, as admission: Admission, source: String, on loop: EventLoop) {
    self.router = router
    self.admission = admission
    peer = HTTPPeer(loop: loop, address: .unix(source))
    authority = ""
    credentials = []
  }

  /// Sends a request.
  ///
  /// - Parameters:
  ///   - target: The percent-encoded path, with or without a query.
  ///   - query: Further parameters for the query. Their values are percent-encoded here.
  public func send(
    _ method: HTTPMethod, _ target: String, query: [(name: String, value: String)] = [],
    headers: HTTPHeaders = HTTPHeaders(), body: HTTPRequestBody = .empty
  ) async throws -> HTTPResponse {
    let parts = target.split(separator: "?", maxSplits: 1).map(String.init)
    let pairs = parts.dropFirst() + query.map { "\($0.name)=\(PercentCoding.encode($0.value))" }
    let head = HTTPRequestHead(
      method: method, path: parts.first ?? "", query: pairs.isEmpty ? nil : pairs.joined(separator: "&"),
      headers: headers)
    return try await send(head, body: body)
  }

  /// Adds the caller's credentials to a request, and passes it to the router.
  func send(_ head: HTTPRequestHead, body: HTTPRequestBody) async throws -> HTTPResponse {
    var head = head
    head.authority = authority
    for (name, value) in credentials { head.headers.add(name, value) }
    let (handler, parameters) = router.match(head)
    var context = HTTPContext(peer: peer, parameters: parameters)
    context[Admission.self] = admission
    return try await handler(HTTPRequest(head: head, body: body), context)
  }
}

extension HTTPResponse {
  /// Reads the whole body. It throws `tooLarge` if the body exceeds `bytesMax`.
  ///
  /// - Parameter subject: The name of the response in the message of that error.
  public func collectBody(bytesMax: Int, describedAs subject: String = "the answer") async throws -> [UInt8] {
    let content = Mutex<[UInt8]>([])
    try await read { piece in
      try content.withLock {
        guard $0.count + piece.count <= bytesMax else {
          throw APIError(.tooLarge, "\(subject) exceeds \(bytesMax) bytes")
        }
        $0 += piece
      }
    }
    return content.withLock { $0 }
  }
}
