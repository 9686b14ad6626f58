import AppManager
import ClusterAPI
import Control
import Model
import System

/// An app's files and settings travel. The other node installs it from its specification, so that no node decides which
/// code another one trusts, or what it grants.
extension AppService: DataKeeper {
  public func checkArrival(of resource: Resource) async throws {
    do {
      _ = try await apps.checked(AppSpec(resource.spec), resource.metadata.name, owner: resource.metadata.owner)
    } catch {
      throw APIError(.failedPrecondition, NodeFailure(apps: error).message)
    }
  }

  public func halt(_ resources: [Resource]) async throws -> [String: [String: String]] {
    var parts: [String: [String: String]] = [:]
    for uid in resources.map(\.metadata.uid) {
      try await apps.setHalted(uid, true)
      parts[uid] = await apps.parts(of: uid).filter { Files.exists($0.value) }
    }
    return parts
  }

  public func files(of resource: Resource) async -> [String: String] {
    var files = await apps.parts(of: resource.metadata.uid)
    files["record/record"] = files.removeValue(forKey: "record")
    return files
  }

  /// Checks that the copy is complete. An app's files and settings do not name it, so they need no change.
  public func reassign(_ folder: String, to resource: Resource) throws {
    guard Files.exists(folder + "/record/record") else {
      throw APIError(
        .failedPrecondition, "from a backup of version 0.2.0, an app is restored only with its node (aetherd restore)")
    }
  }

  public func retire(_ resource: Resource) async throws { try await apps.setHalted(resource.metadata.uid, true) }

  public func release(_ uid: String, hasLeft: Bool) async throws {
    if !hasLeft { try await apps.setHalted(uid, false) }
  }

  public func receive(_ resource: Resource, _ parts: [ArrivingPart], into folder: String) async throws {
    for part in parts {
      guard ["data", "record", "settings"].contains(part.name) else { throw part.unknown }
      try await part.unpack(into: "\(folder)/\(part.name)")
    }
  }

  public func adopt(_ resource: Resource, from folder: String) async throws {
    do { try await apps.adopt(resource, from: folder) } catch {
      throw APIError(.failedPrecondition, NodeFailure(apps: error).message)
    }
  }
}

extension NodeApps {
  fileprivate func parts(of id: WorkloadID) async -> [String: String] {
    guard let (tenant, text) = await find(id), let name = AppName(text) else { return [:] }
    let paths = tenant.manager.paths(of: name)
    return ["data": paths.data, "record": paths.record, "settings": "\(tenant.folder)/settings/\(text)"]
  }

  fileprivate func setHalted(_ id: WorkloadID, _ isHalted: Bool) async throws {
    guard let (tenant, name) = await find(id), var record = records[id] else { return }
    record.isHalted = isHalted
    try write(record, tenant)
    records[id] = record
    if isHalted { await tenant.manager.halt(name) } else { await tenant.manager.resume(name, starts: true) }
  }

  /// The app stays halted.
  fileprivate func adopt(_ resource: Resource, from folder: String) async throws {
    let (id, key) = (resource.metadata.uid, resource.key)
    let tenant = try await tenant(key.owner)
    // The record is consumed by the installation, which removes all files of an earlier copy.
    if Files.exists(folder + "/record/record") {
      let desired = (try? AppRecord(encoded: Files.read(folder + "/record/record", limit: 4 << 20)))?.desired
      _ = try await remove(id).get()
      let spec = try AppSpec(resource.spec)
      _ = try await apply(spec, id, key, isHalted: true).get()
      await tenant.manager.halt(key.name)
      // `spec.stopped` may have been set or removed since the record was written.
      if let desired, !spec.isStopped {
        try await tenant.manager.setDesire(of: key.name, desired == .disabled ? .running : desired)
      }
      try Files.removeTree(folder + "/record")
    }
    try Files.makeDirectories(tenant.folder + "/settings", mode: 0o700)
    for (part, path) in await parts(of: id) where part != "record" { try Files.move("\(folder)/\(part)", over: path) }
  }
}
