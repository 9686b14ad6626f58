import BackupFormat
import Gateway
import JSON
import Model
import Store

/// A directory or file of a node that a workload mounts, as the workload declares it.
struct MountedHostPath: Sendable, Equatable {
  var path: String
  /// The workload, as messages name it.
  var user: String
  /// Whether the path is at or below the directory of the workload's project.
  var isInProject = false
  var isWritable = true
  /// Whether the workload is on this node. A pod without replicas is on none, and may have left its data on any.
  var isPlaced = true
  /// The limit that the symbolic links of a user's path must keep to.
  var limit: PathLimit?

  var json: JSON {
    JSON.object([
      "path": .string(path), "user": .string(user), "inProject": .bool(isInProject), "placed": .bool(isPlaced),
      "writable": .bool(isWritable),
    ]).with(["limit": limit?.json])
  }
}

extension MountedHostPath {
  init(_ json: JSON) throws(APIError) {
    guard let path = json["path"]?.stringValue, let user = json["user"]?.stringValue,
      let isInProject = json["inProject"]?.boolValue, let isPlaced = json["placed"]?.boolValue,
      let isWritable = json["writable"]?.boolValue
    else { throw APIError(.invalid, "a host path in the request is incomplete") }
    self.init(
      path: path, user: user, isInProject: isInProject, isWritable: isWritable, isPlaced: isPlaced,
      limit: json["limit"].map(PathLimit.init))
  }
}

/// The host paths that workloads write to, and those that they read in their project's directory, by node. Only the
/// leader knows the projects that they are part of.
struct HostPathInventory: Sendable {
  private var byNode: [String?: [MountedHostPath]] = [:]
  private var unplaced: [MountedHostPath] = []

  init(_ gateway: Gateway) async throws {
    var users: [ResourceKey: (resource: Resource, paths: [String: Bool], runsOnNode: Bool)] = [:]
    for kind in gateway.kinds.kinds {
      guard let writtenHostPaths = kind.writtenHostPaths else { continue }
      for resource in try await gateway.store.all(kind: kind.kind) {
        var isWritableByPath: [String: Bool] = [:]
        for path in kind.readHostPaths?(resource) ?? [] { isWritableByPath[path] = false }
        for path in writtenHostPaths(resource) { isWritableByPath[path] = true }
        if !isWritableByPath.isEmpty { users[resource.key] = (resource, isWritableByPath, kind.site.isNode) }
      }
    }
    let makers = Set(users.values.compactMap { gateway.kinds.maker(of: $0.resource) })
    for (resource, paths, runsOnNode) in users.values where !makers.contains(resource.key) {
      let maker = gateway.kinds.maker(of: resource)
      var workload = resource
      if let maker, let stored = try await gateway.store.find(maker) { workload = stored }
      let projectDirectory = workload.metadata.projectDirectory.flatMap { ["", "/"].contains($0) ? nil : $0 }
      let node = gateway.membership.node == nil ? nil : resource.metadata.node
      let isPlaced = runsOnNode && (node != nil || gateway.membership.node == nil)
      for (path, isWritable) in paths {
        let mounted = MountedHostPath(
          path: path, user: workload.title, isInProject: projectDirectory.map(path.lies) ?? false,
          isWritable: isWritable, isPlaced: isPlaced, limit: resource.metadata.pathLimit)
        guard isWritable || mounted.isInProject else { continue }
        if isPlaced { byNode[node, default: []].append(mounted) } else { unplaced.append(mounted) }
      }
    }
  }

  /// Returns the paths that a node must look at, in a stable order.
  func paths(on node: String?) -> [MountedHostPath] {
    (byNode[node, default: []] + unplaced).sorted { ($0.path, $0.user) < ($1.path, $1.user) }
  }
}
