import CommonSchema
import ContainersSchema
import Control
import Gateway
import Governance
import HTTPServer
import JSON
import Logging
import Model
import Net
import Store
import SwarmSchema

/// The service that runs this node's members of each swarm, carries out their tasks, and asks them for approvals.
public struct SwarmService: Approver {
  public static let kinds = [ControlledKind.stored(SwarmKind.definition)]
  public static var contract: [UInt8] { PackageResources.swarms_yaml }

  let settings: SwarmSettings
  package let swarms: SwarmTable
  private let audit: AuditLog

  public static func reservePorts(_ settings: SwarmSettings, _ context: ServiceContext) async throws {
    for swarm in try await context.store.all(kind: V1.Swarm.kind) {
      SwarmFolder(path: "\(context.folders.state)/swarms/\(swarm.metadata.uid)").reservePorts(spec: swarm.spec)
    }
  }

  /// Loads the swarms of the store, and registers their metrics. Their members start in ``serve(_:on:)``.
  public init(_ settings: SwarmSettings, _ context: ServiceContext) async throws {
    self.settings = settings
    audit = context.audit
    swarms = SwarmTable(folder: context.folders.state + "/swarms", store: context.store, membership: context.membership)
    try await swarms.noteEarlierSwarms()
    try await swarms.reconcile()
    SwarmMetrics.observe(swarms, in: context.metrics)
    if !settings.enforcesApprovals { Logger("swarm").warning("swarms.approvals is false: changes need no quorum") }
  }

  public func routes(_ gateway: Gateway) -> [Route] { api(gateway).all }

  public func workloads(_ gateway: Gateway) -> [Workload] {
    var swarm = Workload(V1.Swarm.kind)
    swarm.answers = [.start: .service, .stop: .service]
    swarm.alternatives[.scale] = "change a swarm's members with aether swarm member"
    swarm.alternatives[.logs] = "read a swarm's events with aether swarm logs"
    swarm.describe = { row, swarm, _ in
      if Typed<V1.Swarm>(expecting: swarm).spec.stopped == true { row.setState("Stopped") }
    }
    return [swarm]
  }

  /// Returns the handlers of the swarm routes, which the API of Aether Swarm uses too.
  package func api(_ gateway: Gateway) -> SwarmRoutes { SwarmRoutes(gateway: gateway, swarms: swarms, auditLog: audit) }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    await swarms.start(Node(gateway, loop: group.next()))
    return { await swarms.stop() }
  }

  public func stop(endsWork: Bool) async {}

  /// Refuses new swarms that would give their owner more members on this node than `swarms.membersPerUser` allows.
  public func requireRoom(for resources: [Resource]) async throws(APIError) {
    guard let owner = resources.first?.metadata.owner else { return }
    let keys = Set(resources.map(\.key))
    let others = swarms.all(of: owner).filter { !keys.contains($0.key) }
    let newCount = resources.compactMap(Typed<V1.Swarm>.init).reduce(0) { $0 + $1.spec.localMembers.count }
    let count = others.reduce(0) { $0 + $1.founderCount } + newCount
    guard count <= settings.membersPerUser else {
      throw APIError(
        .failedPrecondition,
        "\(count) members on this node are more than \(settings.membersPerUser) (in the daemon's configuration: swarms.membersPerUser)",
        field: "spec.members")
    }
  }

  /// Checks the agents of a new swarm. An existing swarm is returned with its stored invitations.
  public func admit(_ resource: Resource, previous: Resource?) async throws(APIError) -> Resource {
    var swarm = Typed<V1.Swarm>(expecting: resource)
    if let previous {
      swarm.spec = swarm.spec.withInvitations(of: Typed<V1.Swarm>(expecting: previous).spec)
      return swarm.untyped
    }
    for (index, manifest) in AgentManifest.samples(of: swarm).enumerated() {
      guard let gateway = swarms.gateway else { throw APIError(.unavailable, "the daemon is starting") }
      try manifest.check(gateway.kinds, path: "spec.agents[\(index)]")
      do { try await gateway.requireOneApprover(for: manifest.resource) } catch {
        throw APIError(wrapping: error).inTemplate(of: "spec.agents[\(index)]")
      }
    }
    return resource
  }

  /// Returns the permissions on the node that the templates of a swarm's agents need. Whoever declares the swarm must
  /// have them, because its first agents are created later, without that user.
  public func rights(of resource: Resource) -> [NodeRight.Request] {
    guard let gateway = swarms.gateway, let swarm = Typed<V1.Swarm>(resource) else { return [] }
    return AgentManifest.samples(of: swarm).enumerated().flatMap { index, manifest in
      let agent = manifest.resource
      let requests =
        (gateway.kinds[agent.kind]?.rights(agent) ?? []) + gateway.services.flatMap { $0.rights(of: agent) }
      return requests.map { request in
        var request = request
        request.field = "spec.agents[\(index)].template" + request.field.trimmingPrefix("spec")
        return request
      }
    }
  }

  /// Returns the access to other resources that declaring a new swarm with agents needs. It is broad, because a
  /// template may name any secret, volume, automaton or app.
  public static func accesses(of resource: Resource, previous: Resource?) -> [ResourceAccess] {
    guard let swarm = Typed<V1.Swarm>(resource), previous == nil, !swarm.spec.agents.isEmpty else { return [] }
    return [(.apply, "*", "*"), (.get, "*", "*"), (.send, "*", "*"), (.exec, V1.Volume.kind, "*")]
  }

  public func hasApprovers(of owner: String) -> Bool { !swarms.all(of: owner).isEmpty }

  public func require(_ change: GuardedChange, from approver: Resource, by caller: Caller?) async throws {
    guard settings.enforcesApprovals else { return }
    let owner = Caller(user: approver.metadata.owner, expiresAt: .now())
    let swarm = try await swarms.running(approver)
    if let caller, caller.isAdministrator, swarm.isOverridden(by: caller.account) {
      for target in change.auditDescriptions {
        audit.record("APPROVAL_OVERRIDDEN", "\(caller.account): \(target)", of: swarm.key)
      }
      return
    }
    try await swarm.approvals.hold(change, by: caller ?? owner)
  }

  public func supersedeChanges(of keys: Set<ResourceKey>, by caller: Caller) async throws -> [(
    key: ResourceKey, notice: String
  )] {
    var notices: [(key: ResourceKey, notice: String)] = []
    for swarm in swarms.all(of: caller.user) {
      notices += try await swarm.approvals.supersedeChanges(of: keys, by: caller)
    }
    return notices
  }
}

/// The section `swarms` of the daemon's configuration.
public struct SwarmSettings: ServiceSettings {
  public static let section = "swarms"

  var membersPerUser = 64
  /// Whether guarded changes need a vote. Turning it off is the way out for a node whose swarm can no longer decide.
  var enforcesApprovals = true

  public init() {}

  public mutating func read(_ section: JSON) throws(APIError) {
    var reader = try FieldReader(section, path: Self.section)
    if let count = try reader.optionalInteger("membersPerUser") {
      guard (0...1024).contains(count) else {
        throw .invalid(reader.path("membersPerUser"), "is \(count)", accepted: "0 to 1024")
      }
      membersPerUser = Int(count)
    }
    enforcesApprovals = try reader.optionalBool("approvals") ?? true
    try reader.refuseUnknown()
  }
}

/// The parts of the daemon through which swarms call its API.
package struct Node: Sendable {
  package let gateway: Gateway
  let router: Router
  let loop: EventLoop

  init(_ gateway: Gateway, loop: EventLoop) {
    self.gateway = gateway
    router = gateway.router()
    self.loop = loop
  }
}
