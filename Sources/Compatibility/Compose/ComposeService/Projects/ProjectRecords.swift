import Async
import Bytes
import ComposeFormat
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Control
import Crypto
import Gateway
import Logging
import Model
import Store

/// Reads and writes the resources of the kind `Project`. The writes to one project happen one after the other.
final class ProjectRecords: Sendable {
  private static let sourcesMax = 16

  let gateway: Gateway
  let vault: SourceVault
  private let locks = KeyLocks()

  init(_ gateway: Gateway, _ vault: SourceVault) {
    self.gateway = gateway
    self.vault = vault
  }

  func find(_ key: ResourceKey) async throws -> Typed<V1.Project>? {
    try await gateway.store.find(V1.Project.self, key)
  }

  /// Returns a stored source, and its entry in the project.
  func source(_ id: String, of key: ResourceKey) async throws -> (entry: StoredSource, source: ProjectSource) {
    try await locks.with(key) {
      guard let entry = try await find(key)?.spec.sources.first(where: { $0.id == id }) else {
        throw APIError(.notFound, "project \(key.name) has no source \"\(id.prefix(80))\"")
      }
      return (entry, try await vault.load(entry, of: key))
    }
  }

  // MARK: Writing

  /// Stores a source and the run that deploys it. The project changes in one transaction.
  ///
  /// - Parameter base: The id of the stored source that this one was made from.
  /// - Returns: The run, whose plan names the source.
  func store(
    _ source: ProjectSource, of loaded: Project, base: String?, with run: V1.ProjectRun, by caller: Caller
  ) async throws -> V1.ProjectRun {
    let key = ProjectKind.key(of: loaded.name, owner: caller.user)
    return try await locks.with(key) {
      var project = try await findOrAdopt(loaded.name, owner: caller.user)
      if project.status.history.isEmpty, try await !pods(of: loaded.name, owner: caller.user).isEmpty {
        project.recordExistingRevision()
      }
      var entry = StoredSource(
        id: Self.newID(), files: loaded.files.map { source.origin == nil ? source.shown($0) : $0 })
      entry.services = loaded.allServices.map(\.name)
      let replaced = project.spec.sources.filter { isReplaced($0, by: entry, base: base, in: project, by: caller) }
      entry.id = replaced.first?.id ?? entry.id
      if let last = replaced.first, (try? await vault.load(last, of: key)) == source {
        entry.secrets = last.secrets
        entry.digest = last.digest
      } else {
        let saved = try await vault.save({ source.request(.up).json }, of: key, by: caller)
        entry.secrets = saved.secrets
        entry.digest = saved.digest
      }
      let kept = project.spec.sources.filter { !replaced.contains($0) }
      project.spec.sources = kept.suffix(Self.sourcesMax - 1) + [entry]
      var stored = run
      stored.plan?.source = entry.id
      project.status.record(stored)
      try await write(project, by: caller)
      try await vault.removeUnused(of: key, keeping: project.keptSecrets)
      return stored
    }
  }

  /// Changes the status of a project. A project that has only pods so far gets its resource.
  func update(_ name: String, owner: String, _ edit: (inout V1.Project.Status) -> Void) async throws {
    try await locks.with(ProjectKind.key(of: name, owner: owner)) {
      var project = try await findOrAdopt(name, owner: owner)
      edit(&project.status)
      try await write(project, by: nil)
    }
  }

  /// Changes the automatic updates of a project or their results, and returns the project.
  ///
  /// - Parameter creates: Whether to create a project that does not exist, instead of throwing.
  @discardableResult
  func edit(
    _ name: String, owner: String, by caller: Caller? = nil, creates: Bool = false,
    _ change: (inout Typed<V1.Project>) -> Void
  ) async throws -> Typed<V1.Project> {
    let key = ProjectKind.key(of: name, owner: owner)
    return try await locks.with(key) {
      var project = try await creates ? findOrAdopt(name, owner: owner) : gateway.store.get(V1.Project.self, key)
      change(&project)
      try await write(project, by: caller, setsSuspend: caller != nil)
      return try await gateway.store.get(V1.Project.self, key)
    }
  }

  /// Changes a project, and deletes the secrets that it no longer needs. No other write to it happens meanwhile.
  func change(_ name: String, owner: String, _ edit: (inout Typed<V1.Project>) async throws -> Void) async throws {
    let key = ProjectKind.key(of: name, owner: owner)
    try await locks.with(key) {
      var project = try await findOrAdopt(name, owner: owner)
      try await edit(&project)
      try await write(project, by: nil)
      try await vault.removeUnused(of: key, keeping: project.keptSecrets)
    }
  }

  /// Stores a project from the trash with its secrets, and the run that brings back its resources.
  func restore(_ deleted: Typed<V1.Project>, secrets: [Resource], with run: V1.ProjectRun, by caller: Caller)
    async throws -> Resource
  {
    let key = deleted.key
    return try await locks.with(key) {
      guard try await find(key) == nil, try await pods(of: deleted.spec.name, owner: key.owner).isEmpty else {
        throw APIError(.alreadyExists, "another project is called \(deleted.spec.name); take it down first")
      }
      try await vault.removeUnused(of: key, keeping: [])
      for secret in secrets { try await vault.create(secret.key.name, spec: secret.spec, of: key, by: caller) }
      var project = try await findOrAdopt(deleted.spec.name, owner: key.owner)
      project.spec.sources = deleted.spec.sources
      project.status.history = deleted.status.history
      // Automatic updates come back suspended, since they would act with the permissions of whoever set them up.
      project.spec.imageUpdates = deleted.spec.imageUpdates
      project.spec.git = deleted.spec.git
      if project.spec.hasAutomaticUpdates { project.spec.suspend = true }
      project.status.record(run)
      try await write(project, by: caller)
      return try await gateway.store.get(key)
    }
  }

  /// Puts a project that is about to be deleted into the trash, if it can be restored from there. A failure is only
  /// logged, since removing a project is how one gets out of a full disk.
  private func moveToTrash(_ project: Typed<V1.Project>) async {
    guard project.status.history.last?.snapshot != nil, let trash = gateway.service((any DataTrash).self) else {
      return
    }
    var item = TrashItem(project.untyped)
    do {
      item.parts = try await vault.secrets(of: project.key)
      try await trash.keep(item)
    } catch {
      Logger("compose").warning(
        "a deleted project is not in the trash", ["resource": .init(project.key), "error": .init(error)])
    }
  }

  /// Records a run that has ended. It forgets the files whose services the run has removed, and the whole project if
  /// nothing is left of it.
  func finish(_ run: V1.ProjectRun, of name: String, owner: String, removed: Set<String>) async throws {
    let key = ProjectKind.key(of: name, owner: owner)
    try await locks.with(key) {
      guard var project = try await find(key) else { return }
      let before = project
      try await updateRevision(of: &project, after: run)
      project.status.endRevision(of: run.id, hasSucceeded: run.state == .succeeded)
      project.status.record(run)
      let inUse = Set(project.status.runs.compactMap(\.plan?.source))
      let hasRemoved = run.action == "down" && run.state == .succeeded
      guard hasRemoved || project.spec.sources.isEmpty else {
        try await write(project, by: nil)
        return try await vault.removeUnused(of: key, keeping: project.keptSecrets)
      }
      let existing = Set(try await pods(of: name, owner: owner).flatMap(Self.services))
      project.spec.sources.removeAll { source in
        !inUse.contains(source.id) && existing.isDisjoint(with: source.services)
          && !removed.isDisjoint(with: source.services)
      }
      let isBusy = project.status.runs.contains { $0.state == .running }
      if hasRemoved, existing.isEmpty {
        project.stopImageUpdates()
        project.stopFollowing()
      }
      if existing.isEmpty, project.spec.sources.isEmpty, !isBusy, project.spec.git == nil {
        await moveToTrash(before)
        try await vault.removeUnused(of: key, keeping: [])
        _ = try await gateway.store.transaction([.delete(key)])
      } else {
        try await write(project, by: nil)
        try await vault.removeUnused(of: key, keeping: project.keptSecrets)
      }
    }
  }

  /// Notes the images that a run has left with its revision. An `up` that needed no revision gives its files to the
  /// present one.
  private func updateRevision(of project: inout Typed<V1.Project>, after run: V1.ProjectRun) async throws {
    let plan = project.status.runs.first { $0.id == run.id }?.plan
    if let number = plan?.revision {
      let images = try await images(of: project.spec.name, owner: project.key.owner)
      project.status[revision: number]?.images = images
    } else if plan?.source != nil, run.state == .succeeded {
      let sources = project.spec.sources
      let number = project.status.history.last?.revision
      project.status[revision: number]?.storedSources = sources
    }
  }

  /// Returns the image that was last deployed for each service of a project.
  func images(of name: String, owner: String) async throws -> Members<String> {
    let images = try await pods(of: name, owner: owner).flatMap(Self.images)
    return Members(sorting: Dictionary(images.map { ($0.service, $0.image) }) { first, _ in first })
  }

  /// Gives a resource to each project that has only pods, as those of version 0.2.0 do.
  func adoptAll() async throws {
    var seen = Set<ResourceKey>()
    for pod in try await gateway.store.all(kind: V1.Pod.kind) where !pod.isDeleting {
      guard let name = pod.metadata.labels[Names.projectLabel], !name.isEmpty, name == Project.normalized(name) else {
        continue
      }
      let key = ProjectKind.key(of: name, owner: pod.metadata.owner)
      guard seen.insert(key).inserted, try await find(key) == nil else { continue }
      try await update(name, owner: key.owner) { _ in }
    }
  }

  /// Writes what has changed of a project.
  ///
  /// - Parameters:
  ///   - caller: The user whose quota applies. Without one, the write is for a project that exists already.
  ///   - setsSuspend: Whether to write `spec.suspend` too, which a client may have changed since the project was read.
  private func write(_ changed: Typed<V1.Project>, by caller: Caller?, setsSuspend: Bool = false) async throws {
    let before = try await find(changed.key)
    var project = changed
    if let before, !setsSuspend { project.spec[.suspend] = before.spec[.suspend] }
    var status = project.status
    status.summarize(at: .now())
    status.summarizeUpdates(at: .now())
    let hasNewSpec = before?.spec != project.spec
    status.observedGeneration = (before?.metadata.generation ?? 0) + (hasNewSpec ? 1 : 0)
    let writes: [Write] =
      (hasNewSpec ? [.apply(project.untyped)] : []) + [.updateStatus(project.key, status: status.json)]
    if let caller {
      try await gateway.commit(writes, by: caller)
    } else {
      _ = try await gateway.store.transaction(writes)
    }
  }

  // MARK: Parts

  /// Returns the stored project, or a new one with a source for each set of files that its pods name.
  private func findOrAdopt(_ name: String, owner: String) async throws -> Typed<V1.Project> {
    let key = ProjectKind.key(of: name, owner: owner)
    if let stored = try await find(key) { return stored }
    let podsByFiles = Dictionary(grouping: try await pods(of: name, owner: owner)) {
      $0.metadata.annotations[Metadata.projectFilesAnnotation] ?? ""
    }
    let sources = podsByFiles.sorted { $0.key < $1.key }.prefix(Self.sourcesMax).map { files, pods in
      StoredSource(
        id: Self.newID(), files: files.split(separator: ",").map(String.init), services: pods.flatMap(Self.services))
    }
    let metadata = Metadata(name: key.name, owner: owner, labels: [Names.projectLabel: name])
    return Typed(metadata: metadata, spec: V1.Project.Spec(name: name, sources: sources))
  }

  /// Returns whether a new source takes the place of a stored one: it is a later version of it, or has all its services.
  private func isReplaced(
    _ old: StoredSource, by new: StoredSource, base: String?, in project: Typed<V1.Project>, by caller: Caller
  ) -> Bool {
    let hasSameFile = old.files.first?.hasPrefix("/") == true && old.files.first == new.files.first
    guard old.id == base || hasSameFile || Set(old.services).isSubset(of: new.services) else { return false }
    return old.pods(in: project.spec.name).allSatisfy {
      gateway.allows(.apply, kind: V1.Pod.kind, name: $0, by: caller)
    }
  }

  func pods(of name: String, owner: String) async throws -> [Resource] {
    try await gateway.store.members(V1.Pod.kind, of: name, owner: owner).filter { !$0.isDeleting }
  }

  static func services(of pod: Resource) -> [String] {
    (pod.metadata.annotations[Names.servicesAnnotation] ?? "").split(separator: " ").map(String.init)
  }

  /// Returns the image of each service of a pod, as `NAME@DIGEST` if its digest is known.
  private static func images(of pod: Resource) -> [(service: String, image: String)] {
    let containers = V1.Pod.Spec(pod.spec).containers
    let digests = (pod.metadata.annotations[Names.imagesAnnotation] ?? "").split(separator: " ")
    return zip(services(of: pod), containers.indices).map { service, index in
      let name = containers[index].image ?? ""
      return (service, name.contains("@") || digests.count != containers.count ? name : "\(name)@\(digests[index])")
    }
  }

  static func newID() -> String { Hex.encode(SecureRandom.bytes(6)) }
}

extension StoredSource {
  /// Returns the names that the pods of the source's services have, if each has its own.
  func pods(in project: String) -> [String] { services.map { Names.resource("\(project)-\($0)") } }
}

/// A lock for each resource, which may be held across suspension points.
final class KeyLocks: Sendable {
  private let held = Monitor<Set<ResourceKey>>([])

  func with<Value>(_ key: ResourceKey, _ work: () async throws -> Value) async throws -> Value {
    try await held.when { $0.insert(key).inserted ? true : nil }
    defer { held.update { _ = $0.remove(key) } }
    return try await work()
  }
}
