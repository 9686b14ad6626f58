import ClusterAPI
import ContainersSchema
import Gateway
import Model
import Store

/// Finds what an application can write to, and on which nodes that is. It runs on the leader.
struct ApplicationData: Sendable {
  private let members: [Resource]
  private let gateway: Gateway
  private let caller: Caller

  /// - Parameter members: The pods and cells of the application.
  init(_ members: [Resource], _ gateway: Gateway, by caller: Caller) {
    self.members = members
    self.gateway = gateway
    self.caller = caller
  }

  private var cells: [Resource] { members.filter { $0.kind == V1.Cell.kind } }
  var cellUIDs: [String] { cells.map(\.metadata.uid) }

  private func node(of resource: Resource) -> String? { gateway.membership.node == nil ? nil : resource.metadata.node }

  /// Returns a request for each node that has data or cells of the application.
  ///
  /// - Parameter excepted: The names of volumes, and the host paths, that are left out.
  func saveRequests(except excepted: [String]) async throws -> [String?: SaveRequest] {
    let volumes = Set(members.flatMap(writtenVolumes)).sorted()
    try Self.check(excepted, volumes: volumes, paths: Set(members.flatMap(writtenHostPaths)))
    var requests: [String?: SaveRequest] = [:]
    let empty = SaveRequest(owner: caller.user, cells: cellUIDs)
    for cell in cells where gateway.membership.node == nil || cell.metadata.node != nil {
      guard gateway.backend(of: cell) == nil else {
        throw APIError(.failedPrecondition, "\(cell.key.label) is on a node without a daemon")
      }
      requests[node(of: cell)] = empty
    }
    if gateway.membership.node == nil { requests[nil] = empty }
    for member in members {
      // A pod that is not placed yet may use its paths on any of the application's nodes.
      let nodes = member.kind == V1.Cell.kind ? [node(of: member)] : Array(requests.keys)
      for path in writtenHostPaths(of: member) where !excepted.contains(path) {
        let mounted = MountedHostPath(path: path, user: member.title, limit: member.metadata.pathLimit)
        for node in nodes { requests[node]?.hostPaths.append(mounted) }
      }
    }
    for name in volumes where !excepted.contains(name) {
      guard let volume = try await volumeWithData(name) else { continue }
      requests[node(of: volume), default: empty].volumes.append(name)
    }
    return requests
  }

  /// Throws unless each exception names a volume or a mounted path that can be left out by itself.
  private static func check(_ excepted: [String], volumes: [String], paths: Set<String>) throws(APIError) {
    for name in excepted where !volumes.contains(name) {
      guard paths.contains(name) else {
        let accepted = (volumes + paths.sorted()).joined(separator: ", ")
        throw .invalid("except", "has \"\(name.prefix(200))\", which no service mounts for writing", accepted: accepted)
      }
      guard let outer = paths.subtracting(excepted).first(where: name.lies) else { continue }
      throw .invalid("except", "has \(name), but \(outer) around it is saved as a whole", accepted: "both, or neither")
    }
  }

  /// Returns a volume unless it has no files yet. It throws if the volume cannot be saved.
  private func volumeWithData(_ name: String) async throws -> Resource? {
    guard let volume = try await gateway.store.find(V1.Volume.key(owner: caller.user, name: name)),
      gateway.membership.node == nil || volume.metadata.node != nil
    else { return nil }
    guard gateway.backend(of: volume) == nil else {
      throw APIError(.failedPrecondition, "volume \(name): it is on a node without a daemon")
    }
    try gateway.authorize(.apply, kind: V1.Volume.kind, name: name, by: caller)
    if let writer = try await otherUsers(of: volume.key).first(where: { writtenVolumes(of: $0).contains(name) }) {
      throw APIError(.failedPrecondition, "volume \(name): \(writer.key.label) writes to it too")
    }
    return volume
  }

  /// Throws unless the caller may delete a volume and restore another under its name, and nothing else has it mounted.
  func requireReplaceable(volume name: String) async throws {
    let key = V1.Volume.key(owner: caller.user, name: name)
    try gateway.authorize(.apply, kind: key.kind, name: name, by: caller)
    guard try await gateway.store.find(key) != nil else { return }
    try gateway.authorize(.delete, kind: key.kind, name: name, by: caller)
    if let user = try await otherUsers(of: key).first {
      throw APIError(.failedPrecondition, "volume \(name) is in use by \(user.key.label); stop that first")
    }
    try await gateway.requireApproval(toDelete: key, by: caller)
  }

  /// Returns the cells and machines outside the application that have a volume mounted.
  private func otherUsers(of volume: ResourceKey) async throws -> [Resource] {
    let own = Set(members.map(\.key))
    return try await gateway.store.users(of: volume).filter { user in
      gateway.kinds[user.kind]?.site.isNode == true && !own.contains(user.key) && user.phase != "Stopped"
    }
  }

  private func writtenVolumes(of resource: Resource) -> [String] {
    gateway.kinds.references(of: resource).filter { $0.isWritable && $0.target.kind == V1.Volume.kind }.map(
      \.target.name)
  }

  private func writtenHostPaths(of resource: Resource) -> [String] {
    gateway.kinds[resource.kind]?.writtenHostPaths?(resource) ?? []
  }
}
