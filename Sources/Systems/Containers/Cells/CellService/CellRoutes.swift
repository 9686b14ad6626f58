import CommonSchema
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import Model
import Node
import NodeAPI

/// API routes of cells and processes beyond their resources.
struct CellRoutes: Sendable {
  let gateway: Gateway
  let driver: CellDriver

  var node: NodeRuntime { driver.node }

  var all: [Route] {
    [Route(.get, "/v1/runs", run), Route(.get, "/v1/events", events)]
  }

  /// Serves a request to copy files into or out of a cell.
  @Sendable func copy(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let copy = try CopyRequest(request)
    let cell = try await startedCell(try gateway.key(kind: V1.Cell.kind, context)).metadata.uid
    let session: any CommandSession
    do throws(NodeError) { session = try await node.host(of: cell).exec(cell: cell, copy.process) } catch {
      throw APIError(node: error)
    }
    return try await copy.response(session)
  }

  @Sendable func forwardPort(_ request: HTTPRequest, _ context: HTTPContext) async throws -> HTTPResponse {
    let key = try gateway.key(kind: V1.Cell.kind, context)
    return try await PortRequest(request).response(in: gateway.store.get(key).metadata.uid, of: node)
  }

  /// Returns the cell in which a command is to run, or throws with the reason why it is not running.
  func startedCell(_ key: ResourceKey) async throws -> Resource {
    let resource = try await gateway.store.get(key)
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
