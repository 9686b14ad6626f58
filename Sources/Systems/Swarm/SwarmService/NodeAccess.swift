import Gateway
import HTTP
import JSON
import Model
import Synchronization

/// A swarm's access to the API of its daemon. It is available only while the daemon serves requests.
final class NodeAccess: Sendable {
  private let swarm: ResourceKey
  private let node = Mutex<Node?>(nil)

  init(for swarm: ResourceKey) { self.swarm = swarm }

  func connect(to node: Node) { self.node.withLock { $0 = node } }

  func disconnect() { node.withLock { $0 = nil } }

  /// The gateway, or `nil` while the daemon starts or stops.
  var connectedGateway: Gateway? { node.withLock { $0?.gateway } }

  func gateway() throws -> Gateway {
    guard let connectedGateway else { throw APIError(.unavailable, "the daemon is starting or stopping") }
    return connectedGateway
  }

  /// Sends a request to the daemon's API on behalf of the swarm's owner, and returns the body of the response.
  func call(_ method: HTTPMethod, _ path: String, _ body: JSON? = nil) async throws -> JSON {
    guard let node = node.withLock({ $0 }) else { throw CancellationError() }
    let answer = try await node.router.call(
      method, path, content: body?.bytes() ?? [], for: swarm.owner, from: "swarm/" + swarm.name, on: node.loop)
    let json = try JSON.parse(answer.content)
    guard answer.status.isSuccess else {
      throw APIError(envelope: json) ?? APIError(.unavailable, json["error"]?["message"]?.stringValue ?? json.text())
    }
    return json
  }
}
