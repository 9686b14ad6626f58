import Client
import CommonSchema
import ContainersSchema
import JSON
import Model

/// Finds what commands such as `exec` and `logs` mean by a name: a cell, a deployment, a pod, or a container of a pod.
///
/// `pod/NAME`, `deployment/NAME` and `cell/NAME` say the kind. What the caller may not read is passed over, so that
/// rights on a cell are enough to name that.
public enum Target {
  /// A pod, or one container in all of its replicas.
  public struct Pod: Sendable {
    public var name: String
    public var container: String?
    var resource: V1.Resource

    /// Selects its cells and processes.
    public var selector: String { "aether/pod=\(name)" + (container.map { ",aether/container=\($0)" } ?? "") }
  }

  /// The name of a cell in which commands can run: of a pod's first container unless one is named, and in a replica that
  /// runs if there is one. If nothing has that name it is the name itself, about which the daemon then answers.
  public static func cell(named word: String, client: APIClient) async throws -> String {
    if let cell = try await cell(word, kind: nil, client) { return cell }
    let parts = word.split(separator: "/", maxSplits: 1).map(String.init)
    guard parts.count == 2, ["cell", "deployment", "pod"].contains(parts[0]) else { return word }
    return try await cell(parts[1], kind: parts[0], client) ?? (parts[0] == "cell" ? parts[1] : word)
  }

  /// - Parameter word: `shop`, `shop/api`, or either after `pod/`.
  /// - Returns: `nil` if there is no such pod, or it has no such container.
  public static func pod(named word: String, client: APIClient) async throws -> Pod? {
    for name in [word] + (word.hasPrefix("pod/") ? [String(word.dropFirst("pod/".count))] : []) {
      if let pod = try await read("pods", name, client) { return Pod(name: name, resource: pod) }
      if let parent = ResourceName.parent(name), let pod = try await read("pods", parent, client),
        containers(of: pod).contains(ResourceName.leaf(name))
      {
        return Pod(name: parent, container: ResourceName.leaf(name), resource: pod)
      }
    }
    return nil
  }

  private static func cell(_ name: String, kind: String?, _ client: APIClient) async throws -> String? {
    if kind ?? "cell" == "cell", let cell = try await read("cells", name, client) {
      return cell.cellSpec.containers.first.map { "\(name)/\($0)" } ?? name
    }
    if kind ?? "pod" == "pod" {
      if let pod = try await pod(named: name, client: client) {
        return try await replica(
          of: pod.resource, container: pod.container ?? containers(of: pod.resource).first, client)
      }
      // A replica may have been meant, whose cell the caller may not read.
      if let parent = ResourceName.parent(name), let pod = try await read("pods", parent, client),
        pod.podStatus.replicas?.cells.contains(name) != true
      {
        throw APIError(
          .notFound,
          "pod \(parent) has no container \(ResourceName.leaf(name)); it has \(containers(of: pod).joined(separator: ", "))"
        )
      }
    }
    guard kind ?? "deployment" == "deployment", let deployment = try await read("deployments", name, client) else {
      return nil
    }
    return try await replica(of: deployment, container: nil, client)
  }

  private static func containers(of pod: V1.Resource) -> [String] {
    pod.podSpec.containers.map(\.name) + pod.podSpec.initContainers.map(\.name)
  }

  /// - Parameter resource: a deployment or a pod.
  private static func replica(of resource: V1.Resource, container: String?, _ client: APIClient) async throws -> String
  {
    let status = resource.deploymentStatus
    let name = resource.metadata.name
    let cells = (status.replicas?.cells ?? []).map { replica in container.map { "\(replica)/\($0)" } ?? replica }
    // Those of the current revision stay longest.
    let current = "\(name)/v\(status.revision ?? 0)-"
    var idle: String?
    for cell in cells.filter({ $0.hasPrefix(current) }) + cells.filter({ !$0.hasPrefix(current) }) {
      let process = try await read("processes", cell + "/main", client)
      guard process?.metadata.deletedAt == nil else { continue }
      if process?.commonStatus.phase == "Running" { return cell }
      idle = idle ?? cell
    }
    guard let idle else {
      throw APIError(
        .failedPrecondition, "\(resource.kind.lowercased()) \(name) has no replica; it is \(status.phase ?? "")")
    }
    return idle
  }

  private static func read(_ plural: String, _ name: String, _ client: APIClient) async throws -> V1.Resource? {
    guard ResourceName.isValid(name) else { return nil }
    do { return try await client.resource("/v1/\(plural)/\(APIClient.segment(name))") } catch let error as APIError
      where error.code == .notFound || error.code == .forbidden
    {
      return nil
    }
  }
}
