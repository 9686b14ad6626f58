import ClusterAPI
import ClusterSchema
import Crypto
import Model
import Store
import System

/// Finds the control planes of a cluster, also without a quorum.
enum ControlPlanes {
  private static let probeTimeout = Duration.seconds(2)

  /// Returns the Nodes of the control planes that have not been removed.
  static func all(in store: ResourceStore) async throws -> [Typed<V1.Node>] {
    try await store.all(V1.Node.self, owner: NodeRecord.owner).filter { $0.isControlPlane && !$0.isDeleting }
  }

  /// Returns the name of a control plane whose daemon answers at its address, or `nil` if none does.
  static func firstRunning(among planes: [Typed<V1.Node>], except own: String) async -> String? {
    // Hosts can have private addresses in common, such as that of a bridge for containers.
    let ownAddresses = planes.filter { $0.metadata.name == own }.flatMap { $0.status.addresses }
    for plane in planes where plane.metadata.name != own {
      for address in plane.status.addresses where !ownAddresses.contains(address) {
        if await isServed(address) { return plane.metadata.name }
      }
    }
    return nil
  }

  private static func isServed(_ address: String) async -> Bool {
    guard let target = NodeNames.hostAndPort(address) else { return false }
    let served = try? await Thread.attempt(name: "cluster") {
      try ServedCertificates.read(host: target.host, port: target.port, timeout: probeTimeout)
    }
    // The CA may have been rotated since a backup, so any control plane at that address counts.
    return served?.first?.uris == [LinkAuthority.serverID]
  }
}
