import ClusterAPI
import Control
import Gateway
import Glibc
import HTTP
import HTTPServer
import JSON
import KubernetesClient
import MachinesSchema
import Model
import Net
import Node
import NodeAPI
import System
import Tunnels

/// A Kubernetes cluster as a node.
public struct KubernetesService: Service, NodeBackend, RemoteSandboxProvider {
  public typealias Settings = KubernetesSettings

  public static var contract: [UInt8] { [] }

  /// `nil` without the section `kubernetes`.
  private let configured: (backend: Backend, cluster: ClusterConfiguration)?
  private var pods: PodSandboxes?

  public init(_ settings: Settings, _ context: ServiceContext) throws {
    // The pods there belong to the original, and a rehearsal would change and delete them.
    guard settings.isOn, !context.isRehearsal else {
      configured = nil
      return
    }
    guard let daemon = context.membership.node else {
      throw APIError(.invalid, "kubernetes needs the section cluster, since a Kubernetes cluster is one more node")
    }
    guard daemon != settings.node else {
      throw APIError.invalid("kubernetes.node", "is the name of this daemon's node")
    }
    var cluster =
      try settings.kubeconfig.map { try ClusterConfiguration(kubeconfig: $0, context: settings.context) }
      ?? .inCluster { getenv($0).map { String(cString: $0) } }
    cluster.namespace = settings.namespace ?? cluster.namespace
    // A copy of this daemon, as from a backup, has its name but another machine or directory.
    let machine = String(decoding: (try? Files.read("/proc/sys/kernel/hostname")) ?? [], as: UTF8.self)
    let backend = Backend(settings, identity: Names.object(daemon, machine, context.folders.state))
    configured = (backend, cluster)
    pods = PodSandboxes(backend, context)
    context.membership.represent(settings.node, kinds: [PodSandboxes.kind])
  }

  public var sandboxes: (any RemoteSandboxHost)? { pods }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    guard let (backend, cluster) = configured else { return {} }
    let client = try KubernetesClient(cluster, loops: group)
    let task = Task { await backend.run(client, gateway) { [pods] in await pods?.follow($0) } }
    return {
      task.cancel()
      await task.value
      client.close()
    }
  }

  /// Pods are not this machine's work, and go on.
  public func stop(endsWork: Bool) {}

  // MARK: NodeBackend

  public var node: String? { configured?.backend.settings.node }

  private func client() async throws(APIError) -> KubernetesClient {
    guard let backend = configured?.backend else { throw APIError(.unavailable, "kubernetes is not configured") }
    return try await backend.held().client
  }

  public func respond(
    to request: HTTPRequest, _ context: HTTPContext, route pattern: String, about resource: Resource, _ gateway: Gateway
  ) async throws -> HTTPResponse? {
    guard BackendCore.kinds.contains(resource.kind) else { return nil }
    return try await ContainerRequests(request: request, resource: resource, client: client(), store: gateway.store)
      .response(route: pattern)
  }

  public func connect(toPort port: UInt16, of resource: Resource) async throws -> any Tunnel {
    let address = try await ContainerAddress(resource, client())
    // Port-forward does not enter the guest of a Kata pod.
    return resource.kind == V1.Machine.kind
      ? try await address.exec([Sandbox.runtime, "forward", "\(port)"], hasInput: true)
      : try await address.connect(toPort: port)
  }

  public func usage(owner: String) -> [Controller.Usage] { configured?.backend.usage.of(owner) ?? [] }

  public func run(
    _ process: Resource, terminal: ProcessConfiguration.Terminal?, hasInput: Bool, _ client: any ExecClient,
    _ gateway: Gateway
  ) async throws -> JSON {
    let run = try await AttachedRun(
      Typed(expecting: process), terminal: terminal, hasInput: hasInput, self.client(), gateway)
    return await ExecConnection.run(run, client)
  }
}
