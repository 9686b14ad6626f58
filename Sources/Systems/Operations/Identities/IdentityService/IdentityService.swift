import ClusterAPI
import Control
import Gateway
import Model
import Net
import NodeAPI
import Store

/// Serves the SPIFFE Workload API to the workloads that ask for an identity.
public struct IdentityService: Service {
  public static let contract: [UInt8] = []

  private let issuer: LocalIssuer
  private let source: IdentitySource
  private let endpoints: WorkloadEndpoints

  public init(_ settings: IdentitySettings, _ context: ServiceContext) async throws {
    guard let certificates = context.certificates else { throw APIError(.internal, "identities need certificates") }
    issuer = LocalIssuer(store: context.store, certificates: certificates, settings: settings)
    source = IdentitySource()
    endpoints = WorkloadEndpoints(root: context.folders.runtime + "/identities", source: source)
    try await endpoints.adopt(from: context.store)
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let distributing = Task { try await endpoints.distributeBundles() }
    let following: Task<Void, any Error>
    // Every control plane has the CA, so its own workloads get identities even while there is no leader.
    let isWorker = !gateway.membership.isLeader && !gateway.store.isShared
    if isWorker, let relay = gateway.relay {
      following = Task { try await source.followLeader(over: relay) }
    } else {
      if let relay = gateway.relay { WorkerRequests(issuer: issuer, bundle: source.bundle).accept(over: relay) }
      following = Task { try await source.follow(issuer) }
    }
    return {
      following.cancel()
      distributing.cancel()
    }
  }

  public func stop(endsWork: Bool) async { await endpoints.shutDown() }
}

extension IdentityService: WorkloadSocketProvider {
  @discardableResult
  public func openSocket(for holder: String, as resource: ResourceKey, uid: String) throws -> String {
    try endpoints.open(holder, claim: IdentityClaim(key: resource, uid: uid)).directory
  }

  public func socketDirectory(of holder: String) -> String? { endpoints[holder]?.directory }

  public func connect(toSocketOf holder: String, on loop: EventLoop) async throws -> ByteStream {
    guard let endpoint = endpoints[holder] else { throw APIError(.notFound, "the workload has no identity") }
    return try await endpoint.connect(on: loop)
  }

  public func closeSocket(of holder: String) { endpoints.close(holder) }
}
