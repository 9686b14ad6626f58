import CommonSchema
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import Model
import Node

/// API routes of cells and processes beyond their resources.
struct CellRoutes: Sendable {
  let gateway: Gateway
  let driver: CellDriver

  var node: NodeRuntime { driver.node }

  var all: [Route] {
    [
      Route(.get, "/v1/processes/{name}/logs", logs),
      Route(.post, "/v1/processes/{name}/control") { try await control(V1.Process.kind, $0, $1) },
      Route(.post, "/v1/deployments/{name}/control") { try await control(V1.Deployment.kind, $0, $1) },
      Route(.post, "/v1/pods/{name}/control") { try await control(V1.Pod.kind, $0, $1) },
      Route(.get, "/v1/cells/{name}/exec", exec), Route(.post, "/v1/cells/{name}/exec", exec),
      Route(.get, "/v1/cells/{name}/port-forward", forwardPort),
      Route(.get, "/v1/cells/{name}/files", readFiles), Route(.put, "/v1/cells/{name}/files", writeFiles),
      Route(.get, "/v1/runs", run),
      Route(.get, "/v1/events", events),
    ]
  }

  /// The cell in which a command is to run; if the node does not have it, the error says why.
  func startedCell(_ key: ResourceKey) async throws -> Resource {
    let resource = try await gateway.find(key)
    let uid = resource.metadata.uid
    if resource.phase == "Running" { return resource }
    // The status may be older than the cell.
    if (try? await node.host(of: uid).status(cell: uid)) != nil { return resource }
    let message = resource.commonStatus.message ?? ""
    throw APIError(
      .failedPrecondition,
      "cell \(key.name) is not running: " + (message.isEmpty ? "`aether wait cell \(key.name)` waits for it" : message))
  }
}
