import Async
import ClusterAPI
import Gateway
import JSON
import Model
import NodeProtocol
import Store

/// What the routes of a worker declare, such as that a process is stopped. The leader does not know who asked for it, so
/// it accepts only what gives the worker nothing that it does not have.
struct Declarations: Sendable {
  /// Start, stop and pause work. A route that sets them has asked for approval before.
  private static let controlFields: Set = ["stopped", "state", "restartedAt", "e2b"]
  /// Of the cell of `aether run`, which ends with its command.
  private static let runAnnotation = "aether/run"
  private static let placementWait = Duration.seconds(10)

  let node: String
  let gateway: Gateway
  let audit: AuditLog

  func carryOut(_ sent: [Link.Write]) async throws -> [WriteOutcome] {
    let owners = Set(sent.map { ExactString(ResourceKey($0.resource?.key).owner) })
    guard sent.count <= StoreLimits.batchWritesMax, owners.count == 1 else {
      throw APIError.invalid("writes", "are too many or too few", accepted: "1 to 256, of one owner")
    }
    var attempts = 0
    while true {
      var (writes, needsApproval) = ([Write](), false)
      for write in sent {
        let checked = try await check(write)
        writes.append(checked.write)
        needsApproval = needsApproval || checked.needsApproval
      }
      do {
        let outcomes =
          needsApproval
          ? try await gateway.commit(writes, by: nil)
          : try await gateway.store.transaction(writes, within: gateway.storeQuota(of: writes[0].key.owner))
        for outcome in outcomes { try await settle(outcome) }
        return outcomes
      } catch StoreError.conflict where attempts < 20 {
        // A status has been written in between.
        attempts += 1
      }
    }
  }

  private func settle(_ outcome: WriteOutcome) async throws {
    guard let resource = outcome.resource, outcome.action != .unchanged else { return }
    audit.record(
      AuditLog.WorkloadEntry(
        time: .now(), user: resource.metadata.owner, kind: resource.kind, name: resource.metadata.name,
        event: resource.isDeleting || outcome.action == .removed ? "deleted" : outcome.action.rawValue,
        detail: "by node \(node)"))
    guard outcome.action == .created else { return }
    try await withTimeout(Self.placementWait) {
      try await gateway.store.wait(for: resource) { $0.metadata.node != nil }
    }
  }

  private func check(_ write: Link.Write) async throws -> (write: Write, needsApproval: Bool) {
    let key = ResourceKey(write.resource?.key)
    guard let sent = write.resource, let kind = gateway.kinds.named(key.kind), kind.site.isNode else {
      throw APIError(.forbidden, "node \(node) cannot declare resources of the kind \(key.kind.prefix(80))")
    }
    var wanted = try Resource(sent, finalizers: kind.finalizers)
    if write.action == .create {
      wanted.metadata.declaredPlacement = nil
      var isTied = try await isHere(kind.container(of: key))
      for tie in kind.needs(of: wanted).ties where try await isHere(tie) { isTied = true }
      guard isTied else { throw APIError(.forbidden, "node \(node) can only add to what is placed on it") }
      return (.create(try await admit(wanted, kind, previous: nil)), true)
    }
    guard let stored = try await gateway.store.find(key), stored.metadata.node == node, stored.metadata.uid == sent.uid
    else { throw StoreError.notFound(key) }
    let revision = stored.metadata.revision
    guard sent.generation == 0 || sent.generation == stored.metadata.generation else {
      throw StoreError.conflict(key, expected: sent.generation, current: stored.metadata.generation)
    }
    let isRun = stored.metadata.annotations[Self.runAnnotation] != nil
    switch write.action {
    case .delete:
      var endsByItself = isRun || stored.removesItself
      if let parent = kind.container(of: key), try await gateway.store.find(parent)?.isDeleting == true {
        endsByItself = true
      }
      return (.delete(key, uid: sent.uid, expected: revision), !endsByItself)
    case .update:
      // Labels, placement and approval are not the node's to change.
      var changed = stored
      changed.spec = wanted.spec
      if wanted.metadata.annotations[Self.runAnnotation] == nil {
        changed.metadata.annotations[Self.runAnnotation] = nil
      }
      let names = (stored.spec.objectValue?.names ?? []) + (wanted.spec.objectValue?.names ?? [])
      let isControl = names.allSatisfy { name in
        stored.spec[name] == wanted.spec[name] || Self.controlFields.contains(name)
          || (isRun && name == "ports" && wanted.spec[name] == nil)
      }
      if isControl {
        try kind.check(changed, previous: stored)
        try await requireNothingNew(changed, kind, previous: stored)
      } else {
        changed.spec = try await admit(changed, kind, previous: stored).spec
      }
      return (.update(changed, expected: revision), !isControl)
    default: throw APIError(.unimplemented, "the control plane's version cannot do this; update it")
    }
  }

  /// The checks of `apply`, with ``requireNothingNew(_:_:previous:)`` in place of a user's rights.
  private func admit(_ resource: Resource, _ kind: KindDefinition, previous: Resource?) async throws -> Resource {
    var document = resource
    (document.metadata.createdAt, document.metadata.deletedAt) = (.now(), nil)
    try kind.check(document, previous: previous)
    try await requireNothingNew(document, kind, previous: previous)
    let caller = Caller(user: resource.metadata.owner, expiresAt: .now(), roles: [Caller.administrator])
    let whole = try await gateway.checked([document.json], by: caller).resources[0]
    try await requireNothingNew(whole, kind, previous: previous)
    return whole
  }

  private func requireNothingNew(_ resource: Resource, _ kind: KindDefinition, previous: Resource?) async throws {
    let rights = previous.map(kind.rights)?.map(\.right) ?? []
    if let added = kind.rights(resource).first(where: { !rights.contains($0.right) }) {
      throw refusal(resource, added.field)
    }
    let known = previous.map { gateway.related(to: $0) } ?? []
    for key in gateway.related(to: resource, previous: previous).subtracting(known) where key != resource.key {
      guard try await isHere(key) else { throw refusal(resource, "the use of \(key.kind) \(key.name.prefix(80))") }
    }
  }

  private func refusal(_ resource: Resource, _ what: String) -> APIError {
    APIError(
      .forbidden,
      "node \(node) cannot add \(what) to \(resource.kind) \(resource.metadata.name); declare it with aether apply")
  }

  private func isHere(_ key: ResourceKey?) async throws -> Bool {
    guard let key else { return false }
    return try await gateway.store.find(key)?.metadata.node == node
  }
}
