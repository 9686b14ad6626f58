import Async
import Crypto
import GRPC
import Identity
import JSON
import Model
import Protobuf
import Synchronization
import System
import WorkloadAPI

/// Answers the calls of the SPIFFE Workload API on the socket of one workload.
final class WorkloadCalls: SPIFFE.SpiffeWorkloadAPIService {
  private static let callsPerSecond = 100.0
  private static let callBurst = 500.0
  private static let audienceCountMax = 16
  private static let audienceBytesMax = 512

  private let identity: HeldIdentity
  private let rate = Mutex(TokenBucket())

  init(_ identity: HeldIdentity) { self.identity = identity }

  /// Checks the security header and the rate of each call, and converts the errors of its handler.
  var interceptor: GRPCMethod.Interceptor {
    { [self] context, _, handler in
      guard context.metadata[SPIFFE.securityHeader] == "true" else {
        throw GRPCError(.invalidArgument, "the metadata \(SPIFFE.securityHeader): true is missing")
      }
      let now = SystemClock.monotonic
      guard rate.withLock({ $0.take(perSecond: Self.callsPerSecond, burst: Self.callBurst, now: now) }) else {
        throw GRPCError(.resourceExhausted, "a workload can make \(Int(Self.callsPerSecond)) calls a second")
      }
      do { try await handler() } catch let error as APIError {
        throw GRPCError(GRPCStatusCode(rawValue: Int32(error.code.grpcStatus)) ?? .unknown, error.message)
      }
    }
  }

  // MARK: X.509

  func fetchX509SVID(
    _ request: SPIFFE.X509SVIDRequest, _ responses: GRPCResponses<SPIFFE.X509SVIDResponse>, _ context: GRPCContext
  ) async throws {
    while true {
      let svid = try await identity.svid()
      let bundle = try await identity.bundle()
      let message = SPIFFE.X509SVID(
        spiffeId: svid.id, x509Svid: svid.leaf.der + svid.intermediates.flatMap(\.der),
        x509SvidKey: try svid.key.der().exposed(), bundle: bundle.roots.flatMap(\.der))
      try await responses.send(SPIFFE.X509SVIDResponse(svids: [message]))
      try await identity.state.wait { $0.svid?.leaf != svid.leaf || $0.bundle != bundle }
    }
  }

  func fetchX509Bundles(
    _ request: SPIFFE.X509BundlesRequest, _ responses: GRPCResponses<SPIFFE.X509BundlesResponse>,
    _ context: GRPCContext
  ) async throws {
    try await followBundle { bundle in
      let roots = bundle.roots.flatMap(\.der)
      try await responses.send(SPIFFE.X509BundlesResponse(bundles: [bundle.trustDomainID: roots]))
    }
  }

  // MARK: JWT

  func fetchJWTSVID(_ request: SPIFFE.JWTSVIDRequest, _ context: GRPCContext) async throws -> SPIFFE.JWTSVIDResponse {
    guard (1...Self.audienceCountMax).contains(request.audience.count),
      request.audience.allSatisfy({ (1...Self.audienceBytesMax).contains($0.utf8.count) })
    else {
      throw GRPCError(
        .invalidArgument, "audience needs 1 to \(Self.audienceCountMax) names of 1 to \(Self.audienceBytesMax) bytes")
    }
    let id = try await identity.svid().id
    guard request.spiffeId.isEmpty || request.spiffeId == id else {
      throw GRPCError(.permissionDenied, "the only identity of this workload is \(id)")
    }
    let token = try await identity.token(audience: request.audience)
    return SPIFFE.JWTSVIDResponse(svids: [SPIFFE.JWTSVID(spiffeId: id, svid: token)])
  }

  func fetchJWTBundles(
    _ request: SPIFFE.JWTBundlesRequest, _ responses: GRPCResponses<SPIFFE.JWTBundlesResponse>, _ context: GRPCContext
  ) async throws {
    try await followBundle { bundle in
      let keys = try bundle.tokenKeys().bytes()
      try await responses.send(SPIFFE.JWTBundlesResponse(bundles: [bundle.trustDomainID: keys]))
    }
  }

  func validateJWTSVID(_ request: SPIFFE.ValidateJWTSVIDRequest, _ context: GRPCContext) async throws
    -> SPIFFE.ValidateJWTSVIDResponse
  {
    guard !request.audience.isEmpty, !request.svid.isEmpty else {
      throw GRPCError(.invalidArgument, "audience and svid are required")
    }
    let bundle = try await identity.bundle()
    let verified: TrustBundle.VerifiedToken
    do { verified = try bundle.verify(token: request.svid, audience: request.audience) } catch {
      throw GRPCError(.invalidArgument, error.description)
    }
    let claims = try WellKnown.Struct(json: .object(verified.claims), options: ProtobufJSONOptions())
    return SPIFFE.ValidateJWTSVIDResponse(spiffeId: verified.id.description, claims: claims)
  }

  /// Calls `send` with the bundle, and again whenever it changes, until the call is cancelled.
  private func followBundle(_ send: (TrustBundle) async throws -> Void) async throws {
    while true {
      let bundle = try await identity.bundle()
      try await send(bundle)
      try await identity.state.wait { $0.bundle != bundle }
    }
  }
}
