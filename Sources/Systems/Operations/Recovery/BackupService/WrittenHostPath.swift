import BackupFormat
import Gateway
import JSON
import Model
import Store

/// A directory or file of a node that a workload can write to, as the workload declares it.
struct WrittenHostPath: Sendable, Equatable {
  var path: String
  /// The workload, as messages name it.
  var user: String
  /// Whether the path is at or below the directory of the workload's project.
  var isInProject = false
  /// Whether the workload is on this node. A pod without replicas is on none, and may have left its data on any.
  var isPlaced = true
  /// The limit that the symbolic links of a user's path must keep to.
  var limit: PathLimit?

  var json: JSON {
    JSON.object([
      "path": .string(path), "user": .string(user), "inProject": .bool(isInProject), "placed": .bool(isPlaced),
    ]).with(["limit": limit?.json])
  }
}

extension WrittenHostPath {
  init(_ json: JSON) throws(APIError) {
    guard let path = json["path"]?.stringValue, let user = json["user"]?.stringValue,
      let isInProject = json["inProject"]?.boolValue, let isPlaced = json["placed"]?.boolValue
    else { throw APIError(.invalid, "a host path in the request is incomplete") }
    self.init(
      path: path, user: user, isInProject: isInProject, isPlaced: isPlaced, limit: json["limit"].map(PathLimit.init))
  }
}

/// The host paths that all workloads write to, by node. Only the leader knows the projects that they are part of.
struct HostPathInventory: Sendable {
  private var byNode: [String?: [WrittenHostPath]] = [:]
  private var unplaced: [WrittenHostPath] = []

  init(_ gateway: Gateway) async throws {
    var writers: [ResourceKey: (resource: Resource, paths: [String], runsOnNode: Bool)] = [:]
    for kind in gateway.kinds.kinds {
      guard let writtenHostPaths = kind.writtenHostPaths else { continue }
      for resource in try await gateway.store.all(kind: kind.kind) {
        let paths = writtenHostPaths(resource)
        if !paths.isEmpty { writers[resource.key] = (resource, paths, kind.site.isNode) }
      }
    }
    let makers = Set(writers.values.compactMap { gateway.kinds.maker(of: $0.resource) })
    for (resource, paths, runsOnNode) in writers.values where !makers.contains(resource.key) {
      let maker = gateway.kinds.maker(of: resource)
      var workload = resource
      if let maker, let stored = try await gateway.store.find(maker) { workload = stored }
      let projectDirectory = workload.metadata.projectDirectory.flatMap { ["", "/"].contains($0) ? nil : $0 }
      let node = gateway.membership.node == nil ? nil : resource.metadata.node
      let isPlaced = runsOnNode && (node != nil || gateway.membership.node == nil)
      for path in paths {
        let written = WrittenHostPath(
          path: path, user: workload.title, isInProject: projectDirectory.map(path.lies) ?? false, isPlaced: isPlaced,
          limit: resource.metadata.pathLimit)
        if isPlaced { byNode[node, default: []].append(written) } else { unplaced.append(written) }
      }
    }
  }

  /// Returns the paths that a node must look at, in a stable order.
  func paths(on node: String?) -> [WrittenHostPath] {
    (byNode[node, default: []] + unplaced).sorted { ($0.path, $0.user) < ($1.path, $1.user) }
  }
}
