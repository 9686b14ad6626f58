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
      Route(.post, "/v1/processes/{name}/control") { try await control("Process", $0, $1) },
      Route(.post, "/v1/deployments/{name}/control") { try await control(DeploymentKind.name, $0, $1) },
      Route(.post, "/v1/pods/{name}/control") { try await control(PodKind.name, $0, $1) },
      Route(.get, "/v1/cells/{name}/exec", exec), Route(.post, "/v1/cells/{name}/exec", exec),
      Route(.get, "/v1/cells/{name}/port-forward", forwardPort),
      Route(.get, "/v1/cells/{name}/files", readFiles), Route(.put, "/v1/cells/{name}/files", writeFiles),
      Route(.get, "/v1/runs", run),
      Route(.get, "/v1/events", events),
    ]
  }
}
