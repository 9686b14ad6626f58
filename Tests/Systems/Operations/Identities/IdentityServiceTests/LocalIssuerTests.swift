import Crypto
import Foundation
import Identity
import JSON
import Model
import Store
import Testing

@testable import IdentityService

/// What a control plane signs when a worker asks.
@Suite struct LocalIssuerTests {
  private func cell(_ name: String, node: String, madeBy: String? = nil, spec: JSON = ["identity": true]) -> Resource {
    var metadata = Metadata(name: name, owner: "ada")
    metadata.labels[Metadata.nodeLabel] = node
    metadata.annotations[Metadata.madeBy] = madeBy
    return Resource(kind: "Cell", metadata: metadata, spec: spec)
  }

  @Test func aWorkerGetsOnlyTheIdentitiesOfWhatIsPlacedOnIt() async throws {
    let folder = FileManager.default.temporaryDirectory.appending(path: "identities-\(UUID())").path
    try FileManager.default.createDirectory(atPath: folder, withIntermediateDirectories: true)
    defer { try? FileManager.default.removeItem(atPath: folder) }
    let store = try ResourceStore(path: folder + "/store")
    defer { store.close() }
    let certificates = try CertificateIssuer(root: folder)
    let issuer = LocalIssuer(store: store, certificates: certificates, settings: IdentitySettings(), worker: "w1")
    let key = try PrivateKey.generate(.p256).publicKey

    /// Stores a resource, and returns the path of the SPIFFE ID that the worker gets for it, or `nil` for a refusal.
    func path(of resource: Resource, claimedUID: String? = nil) async throws -> String? {
      let stored = try await store.create(resource)
      _ = try await store.transaction([
        .place(stored.key, uid: stored.metadata.uid, node: resource.metadata.node, status: [:])
      ])
      let claim = IdentityClaim(key: stored.key, uid: claimedUID ?? stored.metadata.uid)
      do {
        return try SPIFFEID(of: try await issuer.certificate(for: claim, key: key).chain[0]).path
      } catch let error as APIError where error.code == .forbidden {
        await #expect(throws: APIError.self) { try await issuer.token(for: claim, audience: ["db"]) }
        return nil
      }
    }

    #expect(try await path(of: cell("web/v1-1", node: "w1", madeBy: "pod/web")) == "/workload/ada/pod/web")
    #expect(try await path(of: cell("web/lookalike", node: "w1")) == "/workload/ada/cell/web/lookalike")
    #expect(try await path(of: cell("other/v1-1", node: "w1", madeBy: "pod/web")) == "/workload/ada/cell/other/v1-1")
    #expect(try await path(of: cell("elsewhere", node: "w2")) == nil)
    #expect(try await path(of: cell("plain", node: "w1", spec: [:])) == nil)
    #expect(try await path(of: cell("recreated", node: "w1"), claimedUID: "earlier") == nil)
  }
}
