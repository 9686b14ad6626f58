import BackupFormat
import ClusterAPI
import ClusterSchema
import Gateway
import JSON
import Model
import Secrets
import Store

/// The backups of one node, and how they are reached.
struct BackupSource: Sendable {
  enum Presence: Sendable {
    case connected
    /// The node is not connected, and has data or workloads.
    case unreachable
    /// The node was drained before it was switched off.
    case drained
    /// The node is no longer in the cluster.
    case removed
  }

  /// The node's name, or `nil` outside a cluster.
  let node: String?
  let presence: Presence
  /// The request for the node itself. It has only the password of the node's own repository.
  let request: RepositoryRequest
  /// The password that the node's repository had before, while the secret has a previous password.
  let previousPassword: String?

  /// The request with which the leader reads the node's backups.
  var requestForLeader: RepositoryRequest {
    var request = request
    request.node = node
    return request
  }

  /// The node that reads the backups, where `nil` is this one, and its request. A connected node reads its own, since
  /// the repository may be a folder that only it has.
  var reader: (node: String?, request: RepositoryRequest) {
    presence == .connected ? (node, request) : (nil, requestForLeader)
  }

  /// The text that introduces a message about the node.
  var prefix: String { BackupHistory.prefix(of: node) }

  /// Returns whether an error only means that a node that has left never had backups there.
  func isEmpty(given error: any Error) -> Bool {
    (presence == .removed || presence == .drained) && (error as? APIError)?.cause == .neverCreated
  }
}

/// The sources of one Backup: the nodes of the cluster, and those that have left it.
struct BackupSources: Sendable {
  /// The name of the secret's value that holds the old password while it is being changed.
  static let previousPasswordName = "PREVIOUS_RESTIC_PASSWORD"

  let spec: BackupSpec
  /// The nodes of the cluster that have a daemon. This node comes last.
  private(set) var members: [BackupSource] = []
  /// The nodes that were removed after they had been backed up.
  private(set) var former: [BackupSource] = []
  /// The request for the repository of the control planes, from which those of the workers are derived.
  private let request: RepositoryRequest
  private let previousPassword: String?

  init(of backup: Resource, _ gateway: Gateway) async throws {
    spec = try BackupSpec(backup.spec)
    var environment = try await Self.environment(secret: spec.secret, owner: backup.metadata.owner, gateway)
    // A worker must get neither password of the control planes.
    previousPassword = environment.removeValue(forKey: Self.previousPasswordName)
    let restic = Restic(repository: spec.repository, environment: environment, options: spec.options)
    request = RepositoryRequest(restic: restic, spec: spec.json.with(["hooks": .none]), plan: backup.metadata.uid)
    for (node, isWorker) in try await gateway.daemons() {
      members.append(source(node, isWorker: isWorker, try await Self.presence(of: node, gateway)))
    }
    let names = Set(members.map(\.node))
    let writers = BackupHistory(status: backup.status).nodes(of: spec.repository)
    former = writers.filter { !names.contains($0) }.flatMap(sources)
  }

  var all: [BackupSource] { former + members }

  /// Returns the places where the backups of a node may be. One that has left was either a worker or a control plane.
  func sources(of node: String) -> [BackupSource] {
    if let member = members.first(where: { $0.node == node }) { return [member] }
    return [true, false].map { source(node, isWorker: $0, .removed) }
  }

  private func source(_ node: String?, isWorker: Bool, _ presence: BackupSource.Presence) -> BackupSource {
    let restic = isWorker ? request.restic.forWorker(node ?? "") : request.restic
    let previous = previousPassword.map { isWorker ? Restic.password(ofWorker: node ?? "", derivedFrom: $0) : $0 }
    return BackupSource(
      node: node, presence: presence,
      request: RepositoryRequest(restic: restic, spec: request.spec, plan: request.plan),
      previousPassword: previous)
  }

  private static func presence(of node: String?, _ gateway: Gateway) async throws -> BackupSource.Presence {
    guard let node, node != gateway.membership.node else { return .connected }
    guard let record = try await gateway.store.find(NodeRecord.key(node)).map(NodeRecord.init) else { return .removed }
    if record.isConnected { return .connected }
    guard record.isDraining else { return .unreachable }
    return try await gateway.data(on: node).isEmpty ? .drained : .unreachable
  }

  private static func environment(secret: String, owner: String, _ gateway: Gateway) async throws -> [String: String] {
    let accepted = Restic.variables + [previousPasswordName]
    var environment: [String: String] = [:]
    for (name, value) in try await gateway.service((any SecretSource).self)?.secret(secret, owner: owner) ?? [:] {
      // Other variables, such as RESTIC_PASSWORD_COMMAND, would let whoever can change the secret run programs as root.
      guard accepted.contains(name) else {
        throw APIError.invalid(
          "secret " + secret, "has the value \(name)", accepted: accepted.joined(separator: ", "))
      }
      environment[name] = try Restic.trimmedSecret(value.exposed(), of: name)
    }
    guard environment["RESTIC_PASSWORD"] != nil else {
      throw APIError(.failedPrecondition, "secret \(secret) has no value RESTIC_PASSWORD")
    }
    return environment
  }
}

extension Gateway {
  /// Returns the resources that keep data on a node or write to its directories.
  func data(on node: String) async throws -> [Resource] {
    var found: [Resource] = []
    for kind in kinds.kinds {
      guard case .node(let needsOf) = kind.site else { continue }
      let placed = try await store.all(kind: kind.kind).filter { $0.metadata.node == node && !$0.isDeleting }
      found += placed.filter { needsOf($0).keepsData || needsOf($0).writesToHost }
    }
    return found
  }
}
