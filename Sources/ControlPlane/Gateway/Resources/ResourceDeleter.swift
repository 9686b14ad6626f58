import Model
import Store
import System

/// Deletes a resource together with the resources inside it, behind the approval gate.
final class ResourceDeleter: Sendable {
  private let store: ResourceStore
  private let kinds: KindRegistry
  private let approvals: ApprovalGate

  init(store: ResourceStore, kinds: KindRegistry, approvals: ApprovalGate) {
    self.store = store
    self.kinds = kinds
    self.approvals = approvals
  }

  /// Deletes a resource. The caller must have been authorized.
  ///
  /// - Parameters:
  ///   - expected: the revision that the resource must have; `nil` and 0 accept any.
  ///   - purges: whether its data is erased instead of moved to the trash.
  /// - Throws: ``StoreError`` `notFound`.
  @discardableResult
  func delete(_ key: ResourceKey, expected: Int64? = nil, purges: Bool = false, by caller: Caller) async throws
    -> WriteOutcome
  {
    let kind = try kinds.require(key.kind)
    try await approvals.requireApproval(toDelete: key, purges: purges, by: caller)
    while true {
      do {
        return try await deleteWithContents(key, kind, expected: expected == 0 ? nil : expected, purges: purges)
      } catch StoreError.notFound(let missing) where missing != key {
        // A resource inside it has been removed in the meantime.
        continue
      }
    }
  }

  /// Deletes a resource and those inside it, in several transactions if they do not fit into one. Returns the outcome
  /// for the resource itself.
  private func deleteWithContents(_ key: ResourceKey, _ kind: KindDefinition, expected: Int64?, purges: Bool)
    async throws -> WriteOutcome
  {
    var nested = try await nestedResources(of: key, kind)
    let containers = Set([key] + nested)
    let ownWriteCount = purges ? 2 : 1
    let contentsMax = StoreLimits.batchWritesMax - ownWriteCount
    while nested.count > contentsMax {
      _ = try await store.transaction(nested.suffix(contentsMax).map { .delete($0) })
      nested.removeLast(contentsMax)
    }
    var children: [ResourceKey] = []
    for childKind in kinds.kinds where childKind.parentKind == kind.kind {
      children += try await store.keys(of: childKind.kind, inside: key)
    }
    children.removeAll { kinds.container(of: $0).map(containers.contains) != true }
    // The control loop deletes the children that exceed the limit, since their parent is being deleted.
    var writes: [Write] = (nested.reversed() + children).prefix(contentsMax).map { .delete($0) }
    writes += try await ownWrites(toDelete: key, kind, expected: expected, purges: purges)
    let outcome = try await store.transaction(writes).last
    guard let outcome, outcome.resource != nil else { throw StoreError.notFound(key) }
    return outcome
  }

  /// Returns the resources of the same kind that are deleted with this one, each before those inside it.
  ///
  /// A longer name alone does not put a resource inside this one: each cell in between must exist, and be deleted too.
  private func nestedResources(of key: ResourceKey, _ kind: KindDefinition) async throws -> [ResourceKey] {
    guard kind.nests else { return [] }
    var nested: [ResourceKey] = []
    var containers: Set<ResourceKey> = [key]
    // The keys are in order, so a cell comes before those inside it.
    for inner in try await store.keys(of: kind.kind, inside: key) {
      guard kinds.container(of: inner).map(containers.contains) == true else { continue }
      // The parts of a replica are deleted by the pod or deployment that has made them.
      guard try await store.find(inner).flatMap(kinds.maker) == nil else { continue }
      nested.append(inner)
      containers.insert(inner)
    }
    return nested
  }

  /// Returns the deletion of the resource itself and, for a purge, the write that marks its data to be erased.
  private func ownWrites(toDelete key: ResourceKey, _ kind: KindDefinition, expected: Int64?, purges: Bool)
    async throws -> [Write]
  {
    guard purges, var marked = try await store.find(key), kind.hasData(marked) || kind.trashKeepsDefinition else {
      return [.delete(key, expected: expected)]
    }
    marked.metadata.skipsTrash = true
    // The control loop sees the two writes one after the other, so the mark normally comes first. A full store may
    // accept it only after the deletion, but then the trash keeps nothing anyway.
    if !marked.metadata.finalizers.isEmpty, DiskSpace(at: store.path)?.isFull == true {
      return [.delete(key, expected: expected), .update(marked)]
    }
    return [.update(marked, expected: expected), .delete(key)]
  }
}
