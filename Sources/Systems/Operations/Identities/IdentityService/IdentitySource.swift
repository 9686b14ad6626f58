import Async
import ClusterAPI
import Identity
import Model
import Tunnels

/// Where this node gets identities and the trust bundle: from its own CA, or on a worker from the leader.
final class IdentitySource: Sendable {
  /// How long a request waits for the daemon to start, or for the leader to be reached.
  private static let issuerTimeout = Duration.seconds(3)

  /// The latest bundle, which a worker keeps while it is disconnected. It is `nil` until the first one is known.
  let bundle = Monitor<TrustBundle?>(nil)
  private let current = Monitor<(any IdentityIssuer)?>(nil)
  /// Opens with the first socket, so that a worker without identities keeps no streams open.
  private let isNeeded = Latch()

  func noteNeeded() { isNeeded.open() }

  /// Returns the issuer, or throws `unavailable` if none appears in a short time.
  func issuer() async throws(APIError) -> any IdentityIssuer {
    await current.wait(atMost: Self.issuerTimeout) { $0 != nil }
    guard let issuer = current.value else {
      throw APIError(.unavailable, "this node is not connected to a control plane that issues identities")
    }
    return issuer
  }

  /// Uses this daemon's CA and follows its changes, until the task is cancelled.
  func follow(_ issuer: LocalIssuer) async throws {
    let certificates = issuer.certificates
    current.update { $0 = issuer }
    while true {
      let seen = certificates.changeCount.value
      let latest = certificates.bundle
      bundle.update { $0 = latest }
      try await certificates.changeCount.wait { $0 != seen }
    }
  }

  /// Uses whichever control plane leads, until the task is cancelled.
  func followLeader(over relay: any Relay) async throws {
    try await isNeeded.wait()
    try await race([
      { await relay.subscribe(WorkerRequests.bundlePurpose, [:]) { try await self.receiveBundles(from: $0) } },
      { await relay.subscribe(WorkerRequests.requestsPurpose, [:]) { try await self.sendRequests(to: $0) } },
    ])
  }

  private func receiveBundles(from stream: any Tunnel) async throws {
    try await stream.receiveDocuments { document in
      let latest = try TrustBundle(document)
      bundle.update { $0 = latest }
    }
  }

  private func sendRequests(to stream: any Tunnel) async throws {
    let issuer = LeaderIssuer()
    current.update { $0 = issuer }
    defer { current.update { $0 = nil } }
    try await issuer.run(over: stream)
  }
}
