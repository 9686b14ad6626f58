import GRPC
import Gateway
import Glibc
import HTTPServer
import Images
import Logging
import Model
import Net
import Node
import NodeAPI

/// The container runtime interface of Kubernetes.
public struct CRIService: Service, ContainerRuntimeProvider {
  public static let contract: [UInt8] = []
  static let logger = Logger("cri")

  public static func features() -> [ServiceFeature] {
    [ServiceFeature(name: "cri", reason: geteuid() == 0 ? nil : "a kubelet needs a daemon that runs as root")]
  }

  private let settings: CRISettings
  private let socket: String
  /// `nil`: turned off, or without root.
  private let runtime: PodRuntime?
  private let streams = StreamURLs()

  public init(_ settings: CRISettings, _ context: ServiceContext) async throws {
    self.settings = settings
    socket = settings.socket ?? context.folders.runtime + "/cri.sock"
    guard settings.isEnabled, geteuid() == 0, let node = context.service((any NodeProvider).self)?.node,
      let images = context.service((any ImageLibrary).self)
    else {
      if settings.isEnabled, settings.socket != nil || settings.cni != nil {
        throw APIError(.unavailable, "cri: a kubelet needs a daemon that runs as root")
      }
      runtime = nil
      return
    }
    runtime = PodRuntime(
      settings, node: node, images: images, audit: context.audit, folder: context.folders.state + "/cri")
    try await runtime?.recover()
  }

  public var runtimeServices: [any GRPCService] {
    guard let runtime else { return [] }
    let (calls, images) = (RuntimeCalls(runtime: runtime, streams: streams), ImageCalls(runtime: runtime))
    return [calls, images, Alpha(service: calls), Alpha(service: images)]
  }

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    guard let runtime else { return {} }
    await streams.allow(on: group)
    var configuration = HTTPServerConfiguration()
    // Whoever can call is root on the node.
    configuration.unixMode = 0o600
    // Older kubelets send the socket's path as `:authority`, where no slash is allowed.
    configuration.limits.http2.checksMessages = false
    var limits = GRPCLimits()
    limits.receivedMessageBytes = 16 << 20
    var server: GRPCServer?
    do {
      server = try GRPCServer.bind(
        SocketAddress(parsing: "unix:" + socket), group: group, configuration: configuration, limits: limits,
        services: runtimeServices)
    } catch {
      guard settings.socket == nil else { throw APIError(.unavailable, "cri.socket: \(error)") }
      Self.logger.warning("CRI is not served; choose a path with cri.socket", ["error": .init(error)])
    }
    return { [server] in
      await runtime.endEvents()
      await server?.shutdown(grace: .seconds(1))
      await streams.stop()
    }
  }

  public func stop(endsWork: Bool) async { await runtime?.stop(endsWork: endsWork) }
}

/// A service under the name that kubelets before 1.23 call.
private struct Alpha<Service: GRPCService>: GRPCService {
  let service: Service

  static var serviceName: String { Service.serviceName.replacing(".v1.", with: ".v1alpha2.") }
  static var descriptors: [EmbeddedDescriptor] { [] }
  var methods: [GRPCMethod] { service.methods }
}
