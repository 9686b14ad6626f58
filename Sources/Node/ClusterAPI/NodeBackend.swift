import Control
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Node
import NodeAPI
import Tunnels

/// A service that stands for a node without a daemon, such as a Kubernetes cluster. While its daemon leads, it keeps that
/// node's status, runs what is placed there, and writes the statuses of that.
public protocol NodeBackend: Sendable {
  /// `nil`: it is not configured.
  var node: String? { get }
  /// Answers a request about a resource on its node, such as for logs. The caller is authorized.
  ///
  /// - Returns: `nil` if this daemon's own route answers.
  func respond(
    to request: HTTPRequest, _ context: HTTPContext, route pattern: String, about resource: Resource, _ gateway: Gateway
  ) async throws -> HTTPResponse?
  /// A TCP connection to a port of a cell or machine on its node.
  func connect(toPort port: UInt16, of resource: Resource) async throws -> any Tunnel
  /// Current use of an owner's workloads on its node. It must not wait for that node.
  func usage(owner: String) async -> [Controller.Usage]
  /// Runs the command of `aether run` in its cell.
  ///
  /// - Parameter process: `CELL/main`, checked and not stored.
  /// - Returns: the content of the last message.
  func run(
    _ process: Resource, terminal: ProcessConfiguration.Terminal?, hasInput: Bool, _ client: any ExecClient,
    _ gateway: Gateway
  ) async throws -> JSON
}
