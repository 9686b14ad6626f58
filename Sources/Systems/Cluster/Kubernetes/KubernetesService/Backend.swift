import Async
import ClusterAPI
import ClusterSchema
import Control
import Gateway
import JSON
import KubernetesClient
import Logging
import Model
import Store
import Synchronization

/// The namespace while it is ours to write to.
struct Session: Sendable {
  let tenancy: Tenancy
  let client: KubernetesClient
}

/// Speaks for the node while this daemon leads, and runs its work while it also holds the Lease.
final class Backend: Sendable {
  /// Between two looks at the API server and the capacity.
  private static let reportInterval = Duration.seconds(5)
  /// So many of them must fail in a row until the node is away.
  private static let failuresMax = 3

  /// What the node reports that it runs.
  static var kinds: [String] { BackendCore.kinds + [PodSandboxes.kind] }

  let settings: KubernetesSettings
  let usage = PodUsage()
  /// Differs between daemons, and is the same after a restart.
  private let identity: String
  private let current = Monitor<Session?>(nil)
  private let logger = Logger("kubernetes")

  init(_ settings: KubernetesSettings, identity: String) { (self.settings, self.identity) = (settings, identity) }

  /// `nil` unless this daemon leads and holds the Lease.
  var session: Session? { current.value }

  /// Waits briefly, as for just after the start of the daemon.
  func held() async throws(APIError) -> Session {
    await current.wait(atMost: .seconds(10)) { $0 != nil }
    if let session { return session }
    throw APIError(
      .unavailable, "node \(settings.node) is not connected; `aether describe node \(settings.node)` says why")
  }

  /// Until the task is cancelled.
  ///
  /// - Parameter companion: runs for as long as each session lasts.
  func run(_ client: KubernetesClient, _ gateway: Gateway, companion: @escaping @Sendable (Session) async -> Void) async
  {
    guard await gateway.membership.leadership() else { return }
    let store = gateway.store
    repeat {
      do {
        let installation = try await register(store)
        // Before the Lease, which another installation must not take from the one that has its work here.
        _ = try await anchor(of: installation, client)
        await LeaderElection(client, lease: Tenancy.name, identity: identity).run { [self] outcome in
          switch outcome {
          case .success(let holder): await report(away: "\(holder) holds the Lease \(Tenancy.name)", store)
          case .failure(let error): await report(away: error.message, store)
          }
        } lead: { [self] in
          do { try await hold(installation, client, gateway, companion) } catch {
            await report(away: "\(error)", store)
          }
        }
      } catch {
        await report(away: (error as? APIError)?.message ?? "\(error)", store)
      }
    } while (try? await Task.sleep(for: .seconds(2))) != nil
  }

  /// - Returns: the id of the installation.
  private func register(_ store: ResourceStore) async throws -> String {
    let key = NodeRecord.key(settings.node)
    if let node = try await store.find(V1.Node.self, key) {
      guard node.status.role ?? .kubernetes == .kubernetes else {
        throw APIError.invalid("kubernetes.node", "is the name of another node")
      }
      return node.metadata.uid
    }
    let metadata = Metadata(name: key.name, owner: key.owner, finalizers: [KindDefinition.nodeFinalizer])
    return try await store.create(Resource(kind: key.kind, metadata: metadata, status: ["role": "kubernetes"])).metadata
      .uid
  }

  /// - Returns: the uid of the ConfigMap that marks the namespace as ours.
  private func anchor(of installation: String, _ client: KubernetesClient) async throws -> String {
    let wanted: JSON = [
      "metadata": ["name": .string(Tenancy.name), "labels": [Tenancy.installationLabel: .string(installation)]]
    ]
    let found = try await client.get(.configMap, Tenancy.name)
    let anchor = if let found { found } else { try await client.create(.configMap, wanted) }
    guard (anchor["metadata"]?["labels"]?[Tenancy.installationLabel]).text == installation else {
      throw APIError(
        .conflict,
        "namespace \(client.namespace) belongs to another installation of Aether; choose another, or delete its ConfigMap "
          + "\(Tenancy.name), and with that its pods")
    }
    return anchor.objectUID
  }

  /// Returns when the node is away, or it or the ConfigMap has been deleted.
  private func hold(
    _ installation: String, _ client: KubernetesClient, _ gateway: Gateway,
    _ companion: @escaping @Sendable (Session) async -> Void
  ) async throws {
    let tenancy = Tenancy(
      settings: settings, namespace: client.namespace, installation: installation,
      anchor: try await anchor(of: installation, client),
      minorVersion: try await client.serverVersion().split(separator: ".").dropFirst().first.flatMap { Int($0) } ?? 0)
    let session = Session(tenancy: tenancy, client: client)
    let reconciler = Reconciler(session, gateway)
    current.update { $0 = session }
    defer { current.update { $0 = nil } }
    logger.info("holding the namespace", ["namespace": .string(client.namespace)])
    await withTaskGroup(of: Void.self) { group in
      group.addTask { await reconciler.run() }
      group.addTask { await companion(session) }
      group.addTask { await self.usage.follow(session, reconciler) }
      await keepReporting(session, reconciler, gateway)
      group.cancelAll()
    }
    guard !Task.isCancelled, try await gateway.store.find(NodeRecord.key(settings.node))?.metadata.uid != installation
    else { return }
    try await client.delete(.configMap, Tenancy.name, uid: tenancy.anchor)
  }

  /// Returns also when the node is away: the scheduler then writes the statuses of its work, and nobody else may.
  private func keepReporting(_ session: Session, _ reconciler: Reconciler, _ gateway: Gateway) async {
    var (offer, failures) = (NodeOffer(), 0)
    await reconciler.waitForHealth(atMost: .seconds(60))
    repeat {
      do {
        let node = try await gateway.store.find(NodeRecord.key(settings.node))
        guard node?.metadata.uid == session.tenancy.installation,
          try await session.client.get(.configMap, Tenancy.name)?.objectUID == session.tenancy.anchor
        else { return }
        try (reconciler.health ?? .failure(KubernetesError(reason: "Unreachable", "its resources cannot be listed")))
          .get()
        try await gateway.store.report(try await offer.fields(session), ofNode: settings.node)
        failures = 0
      } catch {
        failures += 1
        let isTransient = (error as? KubernetesError)?.isTransient ?? true
        if failures >= Self.failuresMax || !isTransient { return await report(away: "\(error)", gateway.store) }
      }
    } while (try? await Task.sleep(for: Self.reportInterval)) != nil
  }

  private func report(away problem: String, _ store: ResourceStore) async {
    guard !Task.isCancelled else { return }
    do throws(StoreError) {
      let status = try await store.find(V1.Node.self, NodeRecord.key(settings.node))?.status
      guard status?.refusal != problem else { return }
      logger.warning("the node is not connected", ["error": .string(problem)])
      guard status?.role ?? .kubernetes == .kubernetes else { return }
      try await store.report(.init(role: .kubernetes, connected: false, refusal: problem), ofNode: settings.node)
    } catch {
      logger.error("cannot report the node", ["error": .init(error)])
    }
  }
}
