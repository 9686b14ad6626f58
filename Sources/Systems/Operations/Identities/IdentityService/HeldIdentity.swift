import Async
import Crypto
import Identity
import Logging
import Model
import Synchronization

/// The identity of one workload on this node. It keeps the X.509-SVID renewed, and its key only in memory.
final class HeldIdentity: Sendable {
  /// An X.509-SVID with its key.
  struct SVID: Sendable {
    var leaf: Certificate
    var intermediates: [Certificate]
    var key: PrivateKey

    var id: String { leaf.uris.first ?? "" }
  }

  struct State: Sendable {
    var bundle: TrustBundle?
    var svid: SVID?
    /// Why the last renewal has failed.
    var failure: APIError?
    /// Counts the callers that have found no valid SVID. Each brings the next attempt forward.
    fileprivate var missCount = 0

    /// Whether the issuer says that the workload has no identity any more.
    var isRefused: Bool { failure?.code == .forbidden }
    fileprivate var isReady: Bool { bundle != nil && svid.map { UnixTime.now() < $0.leaf.notAfter } == true }
  }

  /// How long a caller waits for the first SVID or bundle.
  private static let timeout = Duration.seconds(5)
  /// How long a caller waits for a new token if an earlier one is still valid.
  private static let newTokenTimeout = Duration.seconds(1)
  /// An earlier token is given out again only if it is valid for this long.
  private static let tokenRemainingMin = Duration.seconds(5)
  private static let keptTokensMax = 32

  let claim: IdentityClaim
  let state = Monitor(State())
  private let source: IdentitySource
  /// The latest token for each of the last audiences, oldest first.
  private let keptTokens = Mutex<[(audience: [String], token: String)]>([])

  init(_ claim: IdentityClaim, source: IdentitySource) {
    self.claim = claim
    self.source = source
  }

  /// Takes the node's latest bundle. A change also replaces the SVID, since its CA may have been replaced or revoked.
  func refreshBundle() { state.update { $0.bundle = source.bundle.value } }

  /// Returns the bundle, or throws if none is known after a short time.
  func bundle() async throws(APIError) -> TrustBundle {
    await state.wait(atMost: Self.timeout) { $0.bundle != nil }
    guard let bundle = state.value.bundle else { throw notReady }
    return bundle
  }

  /// Returns an SVID that has not expired, or throws if none is issued in a short time.
  func svid() async throws(APIError) -> SVID {
    if !state.value.isReady {
      state.update { $0.missCount += 1 }
      await state.wait(atMost: Self.timeout) { $0.isReady || $0.isRefused }
    }
    let latest = state.value
    guard latest.isReady, let svid = latest.svid else { throw notReady }
    return svid
  }

  /// Returns a new token. If the issuer does not answer, it returns the last one for that audience while that is valid,
  /// so that a change of the leader fails no request.
  func token(audience: [String]) async throws(APIError) -> String {
    guard let kept = keptToken(audience: audience) else { return try await newToken(audience: audience) }
    do {
      return try await withTimeout(Self.newTokenTimeout) { try await self.newToken(audience: audience) } ?? kept
    } catch {
      let failure = APIError(issuing: error)
      guard failure.code == .unavailable else { throw failure }
      return kept
    }
  }

  private func newToken(audience: [String]) async throws(APIError) -> String {
    let issuer = try await source.issuer()
    let token: String
    do { token = try await issuer.token(for: claim, audience: audience) } catch { throw APIError(issuing: error) }
    keptTokens.withLock { kept in
      kept.removeAll { $0.audience == audience }
      kept.append((audience, token))
      if kept.count > Self.keptTokensMax { kept.removeFirst() }
    }
    return token
  }

  /// The bundle decides whether a token is still valid, since its CA may have been revoked.
  private func keptToken(audience: [String]) -> String? {
    guard let token = keptTokens.withLock({ $0.first { $0.audience == audience }?.token }), let name = audience.first
    else { return nil }
    let soon = UnixTime.now().adding(Self.tokenRemainingMin)
    return (try? state.value.bundle?.verify(token: token, audience: name, now: soon)) == nil ? nil : token
  }

  /// Replaces the SVID after half of its lifetime, and when the bundle changes, until the task is cancelled.
  func keepRenewed() async {
    var backoff = Backoff(first: .milliseconds(200), last: .seconds(30))
    while !Task.isCancelled {
      let bundle = state.value.bundle
      let pause: Duration
      do {
        pause = try await renew() / 2
        backoff.reset()
      } catch {
        note(APIError(issuing: error))
        pause = backoff.next()
      }
      let missCount = state.value.missCount
      await state.wait(atMost: pause) { $0.bundle != bundle || $0.missCount != missCount }
    }
  }

  /// Gets an SVID for a new key, and returns its lifetime.
  private func renew() async throws -> Duration {
    let issuer = try await source.issuer()
    let key = try PrivateKey.generate(.p256)
    let issued = try await issuer.certificate(for: claim, key: key.publicKey)
    let svid = SVID(leaf: issued.chain[0], intermediates: Array(issued.chain.dropFirst()), key: key)
    state.update { state in
      state.svid = svid
      state.failure = nil
    }
    return .seconds(max(1, issued.lifetimeSeconds))
  }

  /// Keeps the SVID through a failure, unless the workload has lost its identity.
  private func note(_ failure: APIError) {
    guard !Task.isCancelled else { return }
    let isFirst = state.update { state -> Bool in
      let isFirst = state.failure == nil
      state.failure = failure
      if state.isRefused { state.svid = nil }
      return isFirst
    }
    guard isFirst else { return }
    Logger("identities").warning(
      "cannot renew the identity of a workload; trying again",
      ["workload": .string("\(claim.key)"), "error": .string(failure.message)])
  }

  private var notReady: APIError {
    state.value.failure ?? APIError(.unavailable, "this node has no valid identity for the workload yet")
  }
}
