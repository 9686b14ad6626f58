import HTTP
import HTTPServer
import Logging
import Model
import Net
import Synchronization
import Telemetry

/// The metrics of requests.
struct RequestMetrics: Sendable {
  let requests: MetricFamily<Counter>
  let seconds: MetricFamily<Histogram>
  let rateLimited: Counter

  init(_ registry: MetricsRegistry) {
    requests = registry.counters(
      "aether_http_requests_total", help: "Requests by method and status", labels: ["method", "status"])
    seconds = registry.histograms(
      "aether_http_request_seconds", help: "Time to the end of the handler", labels: ["method"])
    rateLimited = registry.counter("aether_http_rate_limited_total", help: "Requests refused by the rate limit")
  }
}

/// The gateway's outermost middleware. It assigns the request id, converts errors to responses, and records the metrics
/// and the audit entry.
///
/// It also limits the rate of strangers, that is, of requests without valid credentials, by their address.
final class RequestObserver: Sendable {
  private let metrics: RequestMetrics
  private let audit: AuditLog
  private let strangerLimiter: Mutex<RateLimiter>
  private let logger = Logger("gateway")

  init(metrics: RequestMetrics, audit: AuditLog, requestsPerSecond: Double, burst: Int) {
    self.metrics = metrics
    self.audit = audit
    strangerLimiter = Mutex(RateLimiter(ratePerSecond: requestsPerSecond, burst: burst))
  }

  @Sendable func observe(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    let started = MonotonicInstant.now
    let requestID = RequestID.make()
    let user = UserBox()
    var context = context
    context[RequestIDKey.self] = requestID
    context[UserBoxKey.self] = user
    let hasCredentials = context.hasCredentials(request)
    var isWithinRate = hasCredentials || countStranger(context)
    var response: HTTPResponse
    do {
      guard isWithinRate || Authenticator.openPaths.contains(request.path) else {
        throw APIError(.rateLimited, "too many requests without a token from this address", retryAfterSeconds: 1)
      }
      response = try await next(request, context)
      response.headers.set("x-request-id", requestID)
    } catch {
      response = Failures.response(for: error, requestID: requestID)
      if let error = error as? APIError, error.code == .forbidden { user.refusal = error.message }
      if response.status.code >= 500, !(error is CancellationError) {
        logger.error("request failed", ["request": "\(requestID)", "path": "\(request.path)", "error": "\(error)"])
      }
    }
    let elapsed = MonotonicInstant.now - started
    metrics.requests[request.method.name, String(response.status.code)].increment()
    metrics.seconds[request.method.name].observe(elapsed)

    // A request whose credentials identified nobody counts as a stranger's too.
    if hasCredentials, user.name == nil { isWithinRate = countStranger(context) }
    guard isWithinRate else {
      audit.leaveOutStranger()
      return response
    }
    let microseconds = elapsed.components.seconds * 1_000_000 + elapsed.components.attoseconds / 1_000_000_000_000
    audit.record(
      AuditLog.Entry(
        time: .now(), requestID: requestID, user: user.name, owner: user.owner, remoteAddress: context.peer.name,
        refusal: user.refusal, method: request.method.name, path: request.path, status: response.status.code,
        durationMicroseconds: microseconds))
    return response
  }

  /// Counts a stranger's request, and returns whether its address is within the rate limit. Unix sockets are exempt,
  /// since the kernel identifies the account.
  private func countStranger(_ context: HTTPContext) -> Bool {
    guard let source = context.peer.address.source else { return true }
    let now = MonotonicInstant.now.nanoseconds
    return strangerLimiter.withLock { $0.take(source, now: now) } == .allowed
  }
}

extension HTTPPeer {
  /// The address, or the process at the other end of a Unix socket.
  fileprivate var name: String {
    credentials.map { "unix:uid=\($0.user),pid=\($0.process)" } ?? address.description
  }
}
