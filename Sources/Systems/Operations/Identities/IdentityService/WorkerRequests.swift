import Async
import ClusterAPI
import Crypto
import Identity
import JSON
import Model
import Tunnels

/// Answers the two streams that a worker opens to its leader: one for requests, and one for the trust bundle.
struct WorkerRequests: Sendable {
  static let requestsPurpose = "workload-identities"
  static let bundlePurpose = "workload-bundle"

  let issuer: LocalIssuer
  let bundle: Monitor<TrustBundle?>

  func accept(over relay: any Relay) {
    relay.accept(Self.requestsPurpose) { worker, _, stream in
      try await stream.receiveDocuments { request in
        let answer = await self.answer(request, of: worker)
        try await stream.sendLine(answer.with(["id": request["id"]]))
      }
    }
    relay.accept(Self.bundlePurpose) { _, _, stream in
      try await race([
        { try await stream.sendDocuments(of: self.bundle) { bundle in bundle.map(\.json) } },
        // The worker sends nothing, but only a read notices that it is gone.
        { try await stream.receiveDocuments { _ in } },
      ])
    }
  }

  private func answer(_ request: JSON, of worker: String) async -> JSON {
    var issuer = self.issuer
    issuer.worker = worker
    do {
      let claim = try IdentityClaim(request["workload"] ?? .null)
      guard let key = request["key"]?.stringValue else {
        return ["token": .string(try await issuer.token(for: claim, audience: request["audience"].words))]
      }
      let issued = try await issuer.certificate(for: claim, key: try PublicKey(pem: key))
      return ["chain": .string(issued.chain.map(\.pem).joined()), "lifetimeSeconds": .integer(issued.lifetimeSeconds)]
    } catch {
      return APIError(issuing: error).json()
    }
  }
}

extension TrustBundle {
  var json: JSON {
    [
      "trustDomain": .string(trustDomain),
      "authorities": .string(authorities.map(\.pem).joined()),
      "upstream": .string(upstream?.pem ?? ""),
    ]
  }

  init(_ json: JSON) throws {
    let chain = json["upstream"].text
    var upstream: UpstreamChain?
    if !chain.isEmpty { upstream = try UpstreamChain(pem: chain) }
    let authorities = try Certificate.bundle(pem: json["authorities"].text)
    self.init(trustDomain: json["trustDomain"].text, authorities: authorities, upstream: upstream)
  }
}
