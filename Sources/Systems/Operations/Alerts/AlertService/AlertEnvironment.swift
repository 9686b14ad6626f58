import ClusterAPI
import Gateway
import Model
import Store
import System

/// The parts of the daemon that alerts read from and send through.
struct AlertEnvironment: Sendable {
  let store: ResourceStore
  /// The kinds of resources that the daemon serves.
  let kinds: [String]
  let access: Access
  let credentialSources: [any CredentialSource]
  let sender: AlertSender

  /// Returns how full the disk is, for each node that is low on space.
  func diskPressures() async throws -> [String: String] {
    let nodes = try await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner).map(NodeRecord.init)
    var pressures: [String: String] = [:]
    for node in nodes { pressures[node.name] = node.diskPressure }
    // With a full disk the leader may be unable to store that.
    let own = nodes.first { $0.role == .leader }?.name ?? AlertSender.hostName
    pressures[own] = DiskSpace.pressure(at: store.path)
    return pressures
  }

  /// Returns the tokens and certificates that are valid or have expired recently.
  func credentials() async throws -> [ExpiringCredential] {
    var credentials = access.credentials(validAt: .now() + (.zero - Symptoms.expiredPeriod))
    for source in credentialSources { credentials += try await source.expiringCredentials() }
    return credentials
  }
}
