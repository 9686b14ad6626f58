import Async
import Control
import HTTP
import HTTPServer
import Identity
import JSON
import Model

/// The middleware that counts each request towards its owner's quota until the response has been sent, and ends the
/// request if its caller's access is revoked before that.
final class RequestTracker: Sendable {
  /// The other gateway normally ends a relayed request itself. Asking it only covers the loss of that gateway.
  private static let relayedCheckIntervalSeconds = 15
  private static var revoked: APIError { APIError(.unauthenticated, "the token is no longer valid") }

  /// What decided, besides the credential, that a request was allowed. The request ends when this changes.
  private struct Permissions: Sendable, Equatable {
    var roles: Set<String>
    var team: String?
    var rules: [JSON]
  }

  private let shares: OwnerShares
  private let access: Access
  private let authenticator: Authenticator
  private let quotas: OwnerQuotas
  private let membership: Membership

  init(access: Access, authenticator: Authenticator, quotas: OwnerQuotas, membership: Membership) {
    self.access = access
    self.authenticator = authenticator
    self.quotas = quotas
    self.membership = membership
    shares = OwnerShares { quota, owner in quotas.isOverridden(quota, for: owner) }
  }

  /// The requests that are being answered, and the connections that requests were upgraded to.
  var openRequests: [OpenRequest] { shares.open.all }

  /// Returns the number of an owner's open requests, and the bytes that they hold in memory.
  func amounts(of owner: String) -> (requests: Int64, bytes: Int64) { shares.amounts(of: owner) }

  /// Whether the leader has passed the request on. The leader has the list of users, and has checked the tenure.
  func isVouchedFor(_ context: HTTPContext) -> Bool { context[RelayMark.self] == true && !membership.isLeader }

  /// Tracks a request that has a caller, or a credential that a user has created, such as a signed URL.
  @Sendable func track(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler
  ) async throws -> HTTPResponse {
    let caller = context[CallerKey.self]
    let creatorTenure = context[TenureKey.self].flatMap { isVouchedFor(context) ? nil : $0 }
    guard caller != nil || creatorTenure != nil else { return try await next(request, context) }
    let creator = creatorTenure.flatMap(access.holder(ofTenure:))
    guard access.lasts(creatorTenure) else {
      throw APIError(.unauthenticated, "this URL or token is no longer valid: its creator's permissions have ended")
    }
    let summary = OpenRequest.Summary(request, context, account: creator ?? caller?.account ?? "")
    let check = makeCheck(of: request, context, caller: caller, creatorTenure: creatorTenure)
    let share = try Share(
      shares, owner: caller?.user ?? "", limits: limits(for: request, by: caller),
      request: OpenRequest(summary, check: check))
    let response = try await respond(to: request, context, with: next, within: share)
    if let creator, caller != nil { context.audit(as: creator) }
    return response
  }

  /// Tracks a request that the gateway of another daemon has admitted, and has already counted towards a quota.
  ///
  /// - Parameter isCallerValid: asks that gateway whether the request may continue.
  func trackRelayed(
    _ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler, by caller: Caller,
    isCallerValid: @escaping @Sendable () async -> Bool
  ) async throws -> HTTPResponse {
    let summary = OpenRequest.Summary(request, context, account: caller.account)
    let open = OpenRequest(summary, checkIntervalSeconds: Self.relayedCheckIntervalSeconds, check: isCallerValid)
    let share = try Share(shares, owner: caller.user, limits: .unlimited, request: open)
    return try await respond(to: request, context, with: next, within: share)
  }

  /// Returns the quotas that a request counts towards.
  private func limits(for request: HTTPRequest, by caller: Caller?) -> QuotaAmounts {
    guard let caller else { return .unlimited }
    // A quota that is too small must not prevent its own correction.
    let setsQuota = caller.isAdministrator && request.method == .put && request.path == "/v1/quota"
    return setsQuota ? Quotas().everyone : quotas.limits(of: caller.user)
  }

  /// Runs the handler so that ending the request cancels it, and does the same for a streamed or upgraded response.
  private func respond(to request: HTTPRequest, _ context: HTTPContext, with next: HTTPHandler, within share: Share)
    async throws -> HTTPResponse
  {
    var response = try await Share.$current.withValue(share) {
      // These requests run in tasks that do more than answer them, so their tasks must not be cancelled. Streams of
      // other protocols end by themselves.
      if context.isWorkload || context[CallKey.self] != nil { return try await next(request, context) }
      do {
        return try await share.request.runCancellably { try await next(request, context) }
      } catch {
        throw share.request.isEnded ? Self.revoked : error
      }
    }
    switch response.body {
    case .stream where share.request.isEnded, .upgrade where share.request.isEnded: throw Self.revoked
    case .stream(let length, let produce):
      response.body = .stream(length: length) { writer in
        try await Share.$current.withValue(share) {
          try await race([
            { try await produce(writer) },
            {
              try await share.request.untilEnded(atExpiry: length == nil)
              throw Self.revoked
            },
          ])
          // A response that was cancelled must not look complete.
          if share.request.isEnded { throw Self.revoked }
        }
      }
    case .upgrade(let makeHandler):
      response.body = .upgrade { connection in
        share.request.connection = connection
        return Share.$current.withValue(share) { makeHandler(connection) }
      }
    case .none, .bytes, .file: break
    }
    return response
  }

  // MARK: Checking open requests

  /// Returns a function that tells whether the caller and the creator of the credential still have the access that
  /// they have now.
  private func makeCheck(of request: HTTPRequest, _ context: HTTPContext, caller: Caller?, creatorTenure: String?)
    -> @Sendable () async -> Bool
  {
    guard let caller else { return { [self] in access.lasts(creatorTenure) } }
    let requestWithoutBody = HTTPRequest(head: request.head)
    let initialPermissions = permissions(of: caller)
    let callerTenure = access.tenure(of: caller)
    let isOfOtherIssuer = caller.spiffeID == nil && !caller.isRelayed && !context.isWorkload
    return { [self] in
      guard access.lasts(creatorTenure) else { return false }
      // The credential of another issuer cannot be revoked here, so any revocation for its user counts.
      if isOfOtherIssuer, !access.lasts(callerTenure) { return false }
      if caller.expiresAt > .now(), await reauthenticate(requestWithoutBody, context, expecting: initialPermissions) {
        return true
      }
      // An expired token cannot be verified again, so any revocation for its user counts.
      return caller.expiresAt <= .now() && access.lasts(callerTenure) && permissions(of: caller) == initialPermissions
    }
  }

  /// Identifies the caller as for a new request, and returns whether their permissions are still the same.
  private func reauthenticate(_ request: HTTPRequest, _ context: HTTPContext, expecting expected: Permissions) async
    -> Bool
  {
    do {
      return permissions(of: try await authenticator.caller(of: request, context)) == expected
    } catch {
      // A request does not end just because its issuer cannot be reached.
      return error.code != .unauthenticated && error.code != .forbidden
    }
  }

  private func permissions(of caller: Caller) -> Permissions {
    let user = access.users.user(named: caller.account)
    return Permissions(roles: caller.roles.union(user?.roles ?? []), team: user?.team, rules: user?.access ?? [])
  }
}

extension Share {
  /// Waits until the current request is ended because its caller's credential has expired or been revoked.
  static func untilCallerIsRefused() async throws {
    guard let request = current?.request else { return try await untilCancelled() }
    try await request.untilEnded(atExpiry: true)
  }
}

extension OpenRequest.Summary {
  fileprivate init(_ request: HTTPRequest, _ context: HTTPContext, account: String) {
    self.init(
      id: context[RequestIDKey.self] ?? RequestID.make(), account: account, owner: context[CallerKey.self]?.user ?? "",
      method: request.method.name, path: request.path, address: context.peer.address,
      expiresAt: context[CallerKey.self]?.expiresAt)
  }
}
