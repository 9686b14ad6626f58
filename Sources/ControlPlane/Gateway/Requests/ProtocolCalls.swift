import HTTP
import HTTPServer
import Model
import Net
import Synchronization

/// Marks a call of another protocol.
struct CallKey: HTTPContextKey, Sendable {
  typealias Value = CallKey
  var ownerForAdministrators: String?
}

/// Runs calls of other protocols, such as gRPC, through the middleware of the REST API.
struct ProtocolCalls {
  let observer: RequestObserver
  let authenticator: Authenticator
  let tracker: RequestTracker

  /// Runs `body` for the authenticated caller. The parameters are described with `Gateway.call`.
  func call<Value: Sendable>(
    _ name: String, from peer: HTTPPeer, authorization: String?, owner: String?, ownerForAdministrators: String?,
    admission: Admission?, isStream: Bool, _ body: @escaping @Sendable (Caller) async throws -> Value
  ) async throws(APIError) -> Value {
    var headers = HTTPHeaders()
    if let authorization { headers.add("authorization", authorization) }
    if let owner { headers.add("aether-owner", owner) }
    let request = HTTPRequest(head: HTTPRequestHead(method: .post, path: name, headers: headers))
    var context = HTTPContext(peer: peer)
    context[CallKey.self] = CallKey(ownerForAdministrators: ownerForAdministrators)
    context[Admission.self] = admission

    // The middleware passes only HTTP responses, so the value or the error takes this way around it.
    let outcome = CallOutcome<Value>()
    let handler = HTTPHandler { _, context in
      let caller = try context.caller()
      if isStream {
        outcome.set(.success(try await Self.whileCallerIsValid { try await body(caller) }))
      } else {
        outcome.set(.success(try await body(caller)))
      }
      return HTTPResponse()
    }
    let authenticated = handler.wrapped(by: tracker.track).wrapped(by: authenticator.authenticate)
    let recordingErrors = authenticated.wrapped { request, context, next in
      do {
        return try await next(request, context)
      } catch {
        outcome.set(.failure(APIError(wrapping: error)))
        throw error
      }
    }
    do { _ = try await observer.observe(request, context, recordingErrors) } catch { throw APIError(wrapping: error) }
    guard let result = outcome.get() else {
      throw APIError(.rateLimited, "too many calls without credentials from this address", retryAfterSeconds: 1)
    }
    return try result.get()
  }

  /// Runs `body`, and cancels it when the caller's token or certificate expires or is revoked.
  private static func whileCallerIsValid<Value: Sendable>(
    _ body: @escaping @Sendable () async throws -> Value
  ) async throws -> Value {
    try await withThrowingTaskGroup(of: Value?.self) { group in
      group.addTask { try await body() }
      group.addTask {
        // When the call is cancelled, `body` decides how it ends.
        do { try await Share.untilCallerIsRefused() } catch { return nil }
        throw APIError(.unauthenticated, "the token or certificate is no longer valid")
      }
      defer { group.cancelAll() }
      for try await case let value? in group { return value }
      throw CancellationError()
    }
  }
}

extension Router {
  /// Answers a workload's request within this process. The request is limited and audited like one of the workload's
  /// owner. The content of a streamed response is not returned.
  ///
  /// - Parameter origin: who asks, for the audit log.
  public func call(
    _ method: HTTPMethod, _ path: String, content: [UInt8], for owner: String, from origin: String, on loop: EventLoop
  ) async throws -> (status: HTTPStatus, content: [UInt8]) {
    let head = HTTPRequestHead(method: method, path: path, headers: ["content-type": "application/json"])
    let client = InProcessClient(self, as: .workload(owner: owner), source: origin, on: loop)
    let response = try await client.send(head, body: HTTPRequestBody(content: content))
    guard case .bytes(let bytes) = response.body else { return (response.status, []) }
    return (response.status, bytes)
  }
}

/// Carries the value or the error of a call past the middleware, which passes only HTTP responses.
private final class CallOutcome<Value: Sendable>: Sendable {
  private let result = Mutex<Result<Value, APIError>?>(nil)

  func set(_ result: Result<Value, APIError>) { self.result.withLock { $0 = result } }
  func get() -> Result<Value, APIError>? { result.withLock { $0 } }
}
