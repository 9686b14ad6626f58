import Async
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Synchronization

/// The daemon's own API, called with the credentials of a request, so that access rules, quotas and the audit log apply.
struct E2BCalls: Sendable {
  let router: Router
  let origin: HTTPRequestHead
  let context: HTTPContext

  /// - Throws: the error of a response that is no success.
  func send(_ method: HTTPMethod, _ target: String, _ own: HTTPHeaders, body: HTTPRequestBody = .empty) async throws
    -> HTTPResponse
  {
    var headers = own
    for name in ["authorization", "aether-owner"] { if let value = origin.headers[name] { headers.add(name, value) } }
    let parts = target.split(separator: "?", maxSplits: 1).map(String.init)
    let head = HTTPRequestHead(
      method: method, path: parts[0], query: parts.dropFirst().first, authority: origin.authority, headers: headers)
    let response = try await router.respond(
      to: HTTPRequest(head: head, body: body), from: context.peer, admission: context[Admission.self])
    if response.status.isSuccess { return response }
    let answer = try await Self.json(of: response)
    throw APIError(envelope: answer) ?? APIError(.unavailable, answer["message"]?.stringValue ?? "\(response.status)")
  }

  @discardableResult
  func call(_ method: HTTPMethod, _ target: String, _ body: JSON? = .none) async throws -> JSON {
    let content = body?.bytes() ?? []
    let headers: HTTPHeaders = ["content-type": "application/json", "content-length": "\(content.count)"]
    return try await Self.json(of: send(method, target, headers, body: HTTPRequestBody(content: content)))
  }

  /// Runs the image builder.
  ///
  /// - Parameters:
  ///   - files: the context, a tar archive that may be compressed.
  ///   - take: gets each line of progress.
  func buildImage(_ options: JSON, files: HTTPRequestBody? = nil, _ take: @escaping @Sendable (JSON) -> Void = { _ in })
    async throws
  {
    let emptyArchive = HTTPRequestBody(content: [UInt8](repeating: 0, count: 1024))
    let content = Prefixed(options.bytes() + [10], files ?? emptyArchive)
    let response = try await send(
      .post, "/v1/image-builds", ["accept": "application/x-ndjson", "content-type": "application/octet-stream"],
      body: HTTPRequestBody(source: content.next))
    let state = Mutex((rest: [UInt8](), last: JSON.null))
    try await response.read { piece in
      try state.withLock { state in
        state.rest += piece
        while let end = state.rest.firstIndex(of: 10) {
          state.last = try JSON.parse(Array(state.rest[..<end]))
          state.rest.removeFirst(end + 1)
          take(state.last)
        }
      }
    }
    let last = state.withLock { $0.last }
    guard last["image"] == nil else { return }
    throw APIError(envelope: last) ?? APIError(.unavailable, "the build has ended early")
  }

  /// Sends the content of one response as that of another request.
  func pipe(_ source: HTTPResponse, to target: String, type: String) async throws {
    // An empty piece is the end.
    let waiting = Monitor<[UInt8]?>(nil)
    @Sendable func offer(_ piece: [UInt8]) async throws {
      try await waiting.when { slot -> Bool? in
        guard slot == nil else { return nil }
        slot = piece
        return true
      }
    }
    let body = HTTPRequestBody {
      let piece = try await waiting.when { slot in slot == [] ? [] : slot.take() }
      return piece.isEmpty ? nil : piece
    }
    try await race([
      { _ = try await send(.put, target, ["content-type": type], body: body) },
      {
        try await source.read { if !$0.isEmpty { try await offer($0) } }
        try await offer([])
        try await untilCancelled()
      },
    ])
  }

  private static func json(of response: HTTPResponse) async throws -> JSON {
    let content = Mutex<[UInt8]>([])
    try await response.read { piece in content.withLock { $0 += piece } }
    return content.withLock { try? JSON.parse($0, limits: JSONLimits(sizeMax: 64 << 20)) } ?? .null
  }
}

/// Some bytes, and then a body.
private final class Prefixed: @unchecked Sendable {
  // Sendable: a body has one reader, which asks for one piece after the other.
  private var first: [UInt8]?
  private var rest: HTTPRequestBody.AsyncIterator

  init(_ first: [UInt8], _ rest: HTTPRequestBody) {
    self.first = first
    self.rest = rest.makeAsyncIterator()
  }

  @Sendable func next() async throws -> [UInt8]? {
    if let first = first.take() { return first }
    return try await rest.next()
  }
}

extension E2BAPI {
  func calls(_ request: HTTPRequest, _ context: HTTPContext) throws -> E2BCalls {
    E2BCalls(router: try fleet.gateway().router, origin: request.head, context: context)
  }
}
