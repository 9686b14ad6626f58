import Archive
import Async
import HTTPClient
import JSON

extension Repository {
  /// Why an attempt has failed, and whether another may succeed.
  struct Fault: Error {
    var error: ImageError
    /// It is often over within seconds.
    var isBrief = false
    /// The registry or the network may be down. At the start, a wrong name is more likely.
    var isOutage = false
    /// What the registry has asked for.
    var pause = Duration.zero

    init(_ error: ImageError) { self.error = error }

    init(_ error: HTTPClientError) {
      self.error = ImageError(error)
      isBrief = error.kind == .connectionLost || error.kind == .timeout(.stalled)
      isOutage = error.isTransient || error.kind == .tlsHandshake
    }

    func about(_ subject: String) -> Fault {
      var fault = self
      fault.error = error.about(subject)
      return fault
    }
  }

  /// Decides whether and when to try again. A value without I/O.
  struct Patience {
    /// An outage of a minute, and the time to notice its end.
    static let outageMax = Duration.seconds(90)
    private static let briefTriesMax = 5
    /// A registry that wants a longer pause at the start is left to the caller.
    private static let backoff = Backoff(first: .milliseconds(200), last: .seconds(5))

    private var failures = 0
    private var firstFailure: ContinuousClock.Instant?

    /// - Parameter hasServed: the registry has worked before.
    /// - Returns: `nil` to give up.
    mutating func pause(after fault: Fault, hasServed: Bool, at now: ContinuousClock.Instant) -> Duration? {
      failures += 1
      let since = firstFailure ?? now
      firstFailure = since
      let pause = max(fault.pause, Self.backoff.delay(failures: failures))
      if fault.isBrief, failures < Self.briefTriesMax, pause <= Self.backoff.last { return pause }
      return fault.isOutage && hasServed && now - since + pause <= Self.outageMax ? pause : nil
    }
  }

  /// Repeats an attempt while its fault may pass.
  ///
  /// - Parameter position: how far a transfer has got. Each advance renews the patience, since a large layer may break
  ///   many times.
  func retrying<Value>(
    position: () -> Int = { 0 }, _ attempt: () async throws(Fault) -> Value
  ) async throws(ImageError) -> Value {
    var patience = Patience()
    while true {
      let start = position()
      do throws(Fault) { return try await attempt() } catch let fault {
        if position() > start { patience = Patience() }
        guard let pause = patience.pause(after: fault, hasServed: hasServed, at: .now) else { throw fault.error }
        guard (try? await Task.sleep(for: pause)) != nil else { throw .cancelled }
      }
    }
  }

  // MARK: Responses

  /// - Parameter body: of the refusal.
  func unauthorized(_ body: [UInt8] = []) -> Fault {
    var message = isForPush ? "pushing needs a login" : "it does not exist, or needs a login"
    if let credentials {
      let login = credentials.identityToken == nil ? "the login of \(credentials.user)" : "the identity token"
      message = "\(login) is not accepted, or gives no access"
    }
    return Fault(ImageError(.unauthorized, message + Self.reason(in: body)))
  }

  func fault(_ response: HTTPClient.Response, _ address: WebAddress, _ body: [UInt8]) -> Fault {
    let isOwn = address.hasSameOrigin(as: origin)
    let wanted = response.headers["Retry-After"].flatMap { Int32($0) }.map { Duration.seconds(max(0, $0)) }
    var fault = Fault(ImageError(.unavailable, "\(address.host) answers \(response.status)" + Self.reason(in: body)))
    fault.pause = wanted ?? .zero
    switch response.status {
    case 401 where isOwn, 403 where isOwn: return unauthorized(body)
    case 404 where isOwn: fault.error = ImageError(.notFound, "not in the registry" + Self.reason(in: body))
    case 429:
      let pause = wanted.map { "try again in \($0.components.seconds) s" } ?? "try again later"
      let hint = credentials == nil ? "; registries often allow more after a login" : ""
      fault.error = ImageError(
        .rateLimited(retryAfter: wanted), "the registry's rate limit is exceeded; \(pause)\(hint)")
      fault.isBrief = true
    case 408, 500, 502, 503, 504:
      fault.isBrief = true
      fault.isOutage = true
    default: break
    }
    return fault
  }

  /// What a registry or a token server says in its own format, after a colon. Other text is not passed on, since the
  /// server may be one that only the node can read.
  private static func reason(in body: [UInt8]) -> String {
    let json = try? JSON.parse(body)
    let first = json?["errors"]?.arrayValue?.first
    let texts: [JSON?] = [first?["message"], first?["code"], json?["details"], json?["error_description"]]
    return texts.compactMap { $0?.stringValue }.first { !$0.isEmpty }.map { ": \(String(showing: $0.utf8))" } ?? ""
  }
}

extension ImageError {
  init(_ error: HTTPClientError) {
    self = error.kind == .cancelled ? .cancelled : ImageError(.unavailable, "\(error)")
  }
}
