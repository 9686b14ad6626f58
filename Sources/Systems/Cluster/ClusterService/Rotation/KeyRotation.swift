import Async
import ClusterAPI
import ClusterSchema
import Crypto
import Gateway
import JSON
import Logging
import Model
import Store
import System

/// Rotates the keys of a cluster: the cluster key at once, and then the CA of nodes and etcd members in steps.
///
/// Control planes read the CAs when they start, so they restart in place after each step. Workers get them, together
/// with a new certificate, when they reconnect.
struct KeyRotation: Sendable {
  /// A node that has not completed the present step.
  struct Pending: Sendable {
    var node: String
    var reason: String

    var json: JSON { ["node": .string(node), "reason": .string(reason)] }
  }

  private static let purpose = "trusted-authorities"
  private static let answerTimeout = Duration.seconds(5)

  private let context: ServiceContext
  private let links: any Links
  /// The CAs that this daemon has read at its start, or `nil` on a worker.
  private let authority: LinkAuthority?
  /// The exchange of shared files, or `nil` without etcd.
  private let files: FileExchange?
  private let clusterKey: ClusterKeyRotation?
  private let rotation: AuthorityRotation
  private let logger = Logger("cluster")

  init(
    _ settings: PlaneSettings, _ context: ServiceContext, _ links: any Links, authority: LinkAuthority?,
    files: FileExchange?
  ) {
    self.context = context
    self.links = links
    self.authority = authority
    self.files = files
    clusterKey = files.map { ClusterKeyRotation(settings: settings, context: context, links: links, files: $0) }
    rotation = AuthorityRotation(state: context.folders.state)
  }

  var isRunning: Bool { rotation.step != nil }

  // MARK: On every node

  /// Registers the handlers for the leader's requests.
  func answer() {
    clusterKey?.answer()
    links.handle(Self.purpose) { peer, _, stream in
      guard peer == .leader else { throw APIError(.forbidden, "only the leader can ask this") }
      let answer: JSON = ["authorities": JSON(words: try await authoritiesInUse())]
      try await Frames(stream).send(answer)
    }
  }

  /// Returns the fingerprints of the CAs that this node trusts, starting with the issuer of its own certificate.
  private func authoritiesInUse() async throws -> [String] {
    let state = context.folders.state
    guard let authority else {
      // Only what is on the disk counts, since the worker must be able to connect after a restart.
      return try Certificate.bundle(pem: SavedNode.read(in: state)?.worker?.authority ?? "").map(\.fingerprintHex)
    }
    let isMemberCurrent = try await Thread.attempt(name: "cluster") { () throws -> Bool in
      guard let record = try EtcdRecord.read(in: state) else { return true }
      let folder = EtcdFolder(state: state)
      return try EtcdProcess.find(in: folder)?.configuration == EtcdProcess.wantedConfiguration(of: record, in: folder)
    }
    guard isMemberCurrent else { throw APIError(.unavailable, "its etcd has not restarted yet") }
    try await context.store.catchUp()
    return authority.trusted.map(\.fingerprintHex)
  }

  // MARK: On the leader

  /// Returns the answer to `GET /v1/cluster/rotation`.
  func status() async throws -> JSON {
    // The step is read first, so that a rotation that advances meanwhile is never reported as complete.
    let step = rotation.step
    let status: JSON = ["pending": .array(try await pendingNodes().map(\.json))]
    return status.with(["step": step.map { JSON.string($0.rawValue) }])
  }

  /// Revokes the join tokens, replaces the cluster key, and creates the new CA. The caller must restart the daemon.
  ///
  /// - Returns: Whether the cluster key was replaced. There is none without etcd, and the user's own file is kept.
  func begin(_ gateway: Gateway) async throws -> Bool {
    if let first = try await pendingNodes().first {
      throw APIError(
        .failedPrecondition,
        "a rotation needs all nodes, but \(first.node) is not ready: \(first.reason). Try again when it is, or remove it"
      )
    }
    for token in try await TokenRecord.all(in: context.store, clock: gateway.clock) {
      try await context.store.delete(token.resource.key)
    }
    let replacesClusterKey = clusterKey != nil && clusterKey?.settings.keyFile == nil
    if replacesClusterKey { try await clusterKey?.run() }
    try await changeLocally { [rotation] in try rotation.begin() }
    do {
      try await files?.synchronize()
    } catch {
      // The write may still have been made. At its start, a control plane takes the files that the store has.
      context.restart("since the new CA could not be shared")
    }
    return replacesClusterKey
  }

  /// Completes the step in which this daemon has started, if any, and restarts the daemon for the next one.
  func resume() async {
    guard isRunning else { return }
    var isAdvanced = false
    while (try? await Task.sleep(for: .milliseconds(500))) != nil {
      do {
        if !isAdvanced {
          guard try await pendingNodes().isEmpty else { continue }
          try await changeLocally { [rotation] in try rotation.advance() }
          isAdvanced = true
        }
        try await files?.synchronize()
        context.restart("for the next step of rotating the cluster's CA")
      } catch {
        if !Task.isCancelled { logger.error("cannot continue to rotate the cluster's CA", ["error": .init(error)]) }
      }
    }
  }

  /// Changes the files of the CA on this control plane's disk.
  private func changeLocally(_ body: @escaping @Sendable () throws -> Void) async throws {
    guard let files else { return try await Thread.attempt(name: "cluster", body) }
    try await files.changeTogether(body)
  }

  /// Returns the nodes that do not use the CAs that are on this control plane's disk.
  private func pendingNodes() async throws -> [Pending] {
    let wanted = try rotation.trusted().map(\.fingerprintHex)
    var pending: [Pending] = []
    for node in try await context.store.all(V1.Node.self, owner: NodeRecord.owner)
    where !node.isDeleting && (node.isControlPlane || node.status.role == .worker) {
      let name = node.metadata.name
      do {
        guard try await authorities(of: node) != wanted else { continue }
        pending.append(Pending(node: name, reason: "it does not use the new certificates yet"))
      } catch {
        pending.append(Pending(node: name, reason: APIError(link: error).message))
      }
    }
    return pending
  }

  private func authorities(of node: Typed<V1.Node>) async throws -> [String] {
    let name = node.metadata.name
    guard name != context.membership.node else { return try await authoritiesInUse() }
    let peer = node.isControlPlane ? Peer.follower(name) : Peer.worker(name)
    let answer = try await withTimeout(Self.answerTimeout) { [links] () async throws -> JSON in
      try await links.open(Self.purpose, [:], to: peer) { stream in try await Frames(stream).document() }
    }
    guard let fingerprints = [String](strings: answer?["authorities"]) else {
      throw APIError(.unavailable, "it does not answer")
    }
    return fingerprints
  }
}
