import Async
import CommonSchema
import ContainersSchema
import Gateway
import Images
import Model
import Store

/// Compares the images that an owner's workloads run with what their tags name in the registries.
struct ImageUpdateReport: Sendable {
  private static let concurrentLookupsMax = 8
  private static let lookupTimeout = Duration.seconds(20)

  /// An image that a workload runs under a tag.
  private struct Use: Hashable {
    var tag: String
    var digest: String
  }

  /// What a registry has said about a tag.
  private enum Answer: Sendable {
    case digest(String)
    case failure(String)
  }

  let service: ImageService
  let gateway: Gateway
  let caller: Caller

  /// Returns an item for each tag and running image of the selected workloads that the caller may read.
  func items(selector: LabelSelector) async throws -> [V1.ImageUpdate] {
    var workloads: [Use: [V1.Reference]] = [:]
    for kind in [V1.Pod.kind, V1.Deployment.kind, V1.Cell.kind] {
      for resource in try await gateway.store.all(kind: kind, owner: caller.user) {
        let name = resource.metadata.name
        guard !resource.isDeleting, selector.matches(resource.metadata.labels),
          gateway.allows(.get, kind: kind, name: name, by: caller)
        else { continue }
        for use in uses(of: resource) where Self.isTag(use.tag) {
          workloads[use, default: []].append(V1.Reference(kind: kind, name: name))
        }
      }
    }
    let answers = await lookUp(Set(workloads.keys.filter { !isLocal($0) }.map(\.tag)))
    return workloads.sorted { ($0.key.tag, $0.key.digest) < ($1.key.tag, $1.key.digest) }.map { use, users in
      var item = V1.ImageUpdate(name: use.tag, state: "local", running: use.digest, workloads: users)
      switch answers[use.tag] {
      case .digest(let latest):
        item.state = latest == use.digest ? "current" : "outdated"
        item.latest = latest
      case .failure(let message):
        item.state = "unknown"
        item.message = message
      case nil: break
      }
      return item
    }
  }

  /// Returns the images of a workload. The cells of replicas have none, since their pod or deployment stands for them.
  private func uses(of resource: Resource) -> [Use] {
    if let pod = Typed<V1.Pod>(resource) { return Self.uses(in: pod.status) }
    if let deployment = Typed<V1.Deployment>(resource) { return Self.uses(in: deployment.status) }
    let isReplica = ["aether/pod", "aether/deployment"].contains { resource.metadata.labels[$0] != nil }
    guard !isReplica, let tag = Typed<V1.Cell>(resource)?.spec.root.image else { return [] }
    // A cell that is stopped or on another node holds no image here.
    let digest =
      service.store.heldImage(of: resource.metadata.uid) ?? (try? service.store.image(tag, owner: caller.user).digest)
    return digest.map { [Use(tag: tag, digest: $0)] } ?? []
  }

  private static func uses(in status: some ReplicatedStatus) -> [Use] {
    let running = status.history.last { $0.revision == status.revision }
    return running?.images.map { Use(tag: $0.name, digest: $0.value) } ?? []
  }

  private static func isTag(_ name: String) -> Bool {
    !name.contains("@") && !name.hasPrefix("sha256:") && !name.allSatisfy(\.isHexDigit)
  }

  private func isLocal(_ use: Use) -> Bool {
    service.store.isLocal(use.tag, owner: caller.user) ?? service.store.isLocal(use.digest, owner: caller.user) ?? false
  }

  private func lookUp(_ tags: Set<String>) async -> [String: Answer] {
    await withTaskGroup(of: (tag: String, answer: Answer).self) { group in
      var answers: [String: Answer] = [:]
      for (index, tag) in tags.enumerated() {
        if index >= Self.concurrentLookupsMax, let done = await group.next() { answers[done.tag] = done.answer }
        group.addTask { (tag, await answer(for: tag)) }
      }
      for await done in group { answers[done.tag] = done.answer }
      return answers
    }
  }

  private func answer(for tag: String) async -> Answer {
    do {
      let digest = try await withTimeout(Self.lookupTimeout) {
        try await service.latestDigest(of: ImageReference(tag), for: caller)
      }
      let seconds = Self.lookupTimeout.components.seconds
      return digest.map(Answer.digest) ?? .failure("the registry has not answered within \(seconds) s")
    } catch {
      return .failure((error as? ImageError)?.message ?? APIError(wrapping: error).message)
    }
  }
}
