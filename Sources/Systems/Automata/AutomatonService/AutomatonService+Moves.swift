import ClusterAPI
import Model
import System

/// An automaton continues on another node as it does after a restart of the daemon: from its snapshot.
extension AutomatonService: DataKeeper {
  public func halt(_ resources: [Resource]) async throws -> [String: [String: String]] {
    let ids = resources.map(\.metadata.uid)
    try await host.suspend(ids)
    return ids.reduce(into: [:]) { parts, id in
      guard let paths = host.paths(of: id) else { return }
      parts[id] = ["snapshot": paths.snapshot, "traces": paths.traces].filter { Files.exists($0.value) }
    }
  }

  public func files(of resource: Resource) -> [String: String] {
    host.paths(of: resource.metadata.uid).map { ["snapshot" + $0.snapshot.suffix(fromLast: "/"): $0.snapshot] } ?? [:]
  }

  /// Renames the snapshot, whose file is named after the automaton's uid.
  public func reassign(_ folder: String, to resource: Resource) throws {
    let snapshots = folder + "/snapshot"
    guard let name = files(of: resource).keys.first, let original = try Files.names(in: snapshots).first else {
      throw APIError(.failedPrecondition, "the backup has no snapshot of the automaton")
    }
    try Files.move("\(snapshots)/\(original)", over: "\(folder)/\(name)")
  }

  public func retire(_ resource: Resource) async throws { try await host.save(resource.metadata.uid) }

  /// The host does not list a suspended automaton, so the control loop would leave its files.
  public func release(_ uid: String, hasLeft: Bool) async throws { if hasLeft { try await host.remove(uid) } }

  public func receive(_ resource: Resource, _ parts: [ArrivingPart], into folder: String) async throws {
    for part in parts {
      guard ["snapshot", "traces"].contains(part.name) else { throw part.unknown }
      try await part.unpack(into: "\(folder)/\(part.name)")
    }
  }

  public func adopt(_ resource: Resource, from folder: String) async throws {
    let id = resource.metadata.uid
    guard let paths = host.paths(of: id) else { return }
    // An earlier copy may still run.
    try await host.suspend([id])
    try Files.move(folder + "/traces", over: paths.traces)
    try Files.move(folder + "/snapshot" + paths.snapshot.suffix(fromLast: "/"), over: paths.snapshot)
  }
}

extension String {
  fileprivate func suffix(fromLast mark: Character) -> Substring { self[(lastIndex(of: mark) ?? startIndex)...] }
}
