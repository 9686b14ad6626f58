import CellService
import GRPC
import Gateway
import Glibc
import HTTPServer
import Identity
import Logging
import MachinesSchema
import Model
import Net
import Node
import NodeAPI
import Store
import System

/// Aurae's gRPC services, with mutual TLS on a Unix socket or TCP.
public struct AuraeService: Service, GuestCallProvider {
  public static let contract: [UInt8] = []

  private let settings: AuraeSettings
  let node: NodeRuntime
  private let guests: (any GuestProvider)?
  /// CRI, which Aurae serves beside its own services.
  private let runtimeServices: [any GRPCService]
  /// Aurae's own for the daemon of the machine.
  private let usualSocket: String
  private let logger = Logger("aurae")

  public init(_ settings: AuraeSettings, _ context: ServiceContext) async throws {
    guard let cells = context.service(CellService.self) else { throw APIError(.internal, "Aurae's API needs cells") }
    self.settings = settings
    node = cells.node
    guests = context.service((any GuestProvider).self)
    runtimeServices = context.service((any ContainerRuntimeProvider).self)?.runtimeServices ?? []
    usualSocket = (context.folders.runtime == "/run/aether" ? "/run/aurae" : context.folders.runtime) + "/aurae.sock"
  }

  public func stop(endsWork: Bool) async {}

  public func serve(_ gateway: Gateway, on group: EventLoopGroup) async throws -> @Sendable () async -> Void {
    let health = GRPCHealth()
    let isNested = settings.auraed?.isNested == true
    let tls = try await tls(gateway.access, isNested ? nil : settings.certificates)
    let listeners = guests.map { GuestListeners(gateway, self, $0, tls: tls, group: group) }
    for machine in try await gateway.store.all(kind: V1.Machine.kind) where gateway.membership.hosts(machine) {
      try await listeners?.address(of: machine)
    }
    var services = services(health, listeners)
    // The older names of CRI have no schema.
    let described = runtimeServices.filter { !type(of: $0).descriptors.isEmpty }
    for service in described { health.set(.serving, for: type(of: service).serviceName) }
    services += GRPCReflection.services(for: services + described) + runtimeServices
    var configuration = HTTPServerConfiguration()
    // With TLS, certificates say who may call. Without it, the gateway identifies the caller's account.
    configuration.unixMode = isNested ? 0o600 : 0o666
    func bind(_ address: SocketAddress) throws -> GRPCServer {
      if case .unix(let path) = address, let slash = path.lastIndex(of: "/") {
        try Files.makeDirectories(String(path[..<slash]), mode: 0o755)
      }
      let server = try GRPCServer.bind(
        address, group: group, tls: isNested ? nil : tls, configuration: configuration, services: services,
        interceptor: interceptor(gateway))
      logger.info("Aurae's API is served", ["address": .string(server.address.description)])
      return server
    }
    var servers: [GRPCServer] = []
    if let addresses = try settings.addresses() {
      do { servers = try addresses.map(bind) } catch {
        throw APIError(.unavailable, "\(settings.auraed == nil ? "aurae.listen" : "--socket"): \(error)")
      }
    } else {
      // Aurae's own daemon may have the socket, which is no reason not to start.
      do { servers = [try bind(SocketAddress(parsing: "unix:" + usualSocket))] } catch {
        logger.warning("Aurae's API is not served; choose an address with aurae.listen", ["error": .init(error)])
      }
    }
    return { [servers] in
      health.shutDown()
      for server in servers { await server.shutdown(grace: .seconds(1)) }
      await listeners?.close()
    }
  }

  public func callsOfNode(_ gateway: Gateway, admit: @escaping @Sendable (HTTPPeer) -> Admission?) -> GRPCRouter {
    GRPCRouter(services(GRPCHealth()), interceptor: interceptor(gateway, admit: admit))
  }

  func services(_ health: GRPCHealth, _ listeners: GuestListeners? = nil) -> [any GRPCService] {
    let services: [any GRPCService] = [
      AuraeCells(node: node), AuraeObserve(node: node), AuraeDiscovery(), AuraeMachines(listeners: listeners),
    ]
    for service in services { health.set(.serving, for: type(of: service).serviceName) }
    // Aurae lists it, so its clients ask. It is serving only where CRI is added.
    health.set(.notServing, for: "runtime.v1.RuntimeService")
    return services + [health]
  }

  private func tls(_ access: Access, _ certificates: AuraeCertificates?) async throws -> TLSContext {
    var tls = access.tls.aurae
    guard let certificates else { return try access.tls.context(tls) }
    func unusable(_ flags: String, _ error: any Error, accepted: String) -> APIError {
      guard settings.auraed == nil else { return .invalid(flags, "cannot be used: \(error)", accepted: accepted) }
      return .invalid(
        "aurae.pki", "cannot be used: \(error)", accepted: "a directory with ca.crt, _signed.server.crt and server.key")
    }
    do {
      access.certificates.trust(try FurtherAuthority(file: certificates.authority, roles: [Caller.administrator]))
      try await access.renewCertificates()
    } catch { throw unusable("--ca-crt", error, accepted: "a PEM file with a self-signed CA certificate") }
    tls.identity = TLSConfiguration.Identity(chain: .file(certificates.server), key: .file(certificates.key))
    do { return try access.tls.context(tls) } catch {
      throw unusable("--server-crt or --server-key", error, accepted: "PEM files with a certificate and its key")
    }
  }

  /// Every call passes the gateway, which identifies the caller and writes the audit log.
  func interceptor(_ gateway: Gateway, admit: @escaping @Sendable (HTTPPeer) -> Admission? = { _ in nil })
    -> GRPCMethod.Interceptor
  {
    { [owner = settings.owner] context, kind, handler in
      let metadata = context.metadata
      do throws(APIError) {
        try await gateway.call(
          context.path, from: context.peer, authorization: metadata["authorization"], owner: metadata["aether-owner"],
          ownerForAdministrators: owner, admission: admit(context.peer), isStream: kind != .unary
        ) { caller in
          if context.path.hasPrefix("/runtime.") { try caller.requireAdministrator() }
          do {
            try await NodeResources.$current.withValue(NodeResources(gateway: gateway, caller: caller)) {
              try await handler()
            }
          } catch  where context.isCancelled {
            // The usual end of a stream.
          } catch let error as GRPCError {
            throw APIError(
              APIError.Code.allCases.first { $0.grpcStatus == error.code.rawValue } ?? .internal, error.message)
          } catch let error as APIError where error.code == .invalid {
            // Aurae's code for invalid fields.
            throw APIError(.failedPrecondition, error.message)
          }
        }
      } catch { throw GRPCError(GRPCStatusCode(rawValue: Int32(error.code.grpcStatus)) ?? .unknown, error.message) }
    }
  }
}

/// `aurae.discovery.v0.DiscoveryService`.
private struct AuraeDiscovery: AuraeDiscoveryV0.DiscoveryServiceService {
  func discover(
    _ request: AuraeDiscoveryV0.DiscoverRequest, _ context: GRPCContext
  ) async throws -> AuraeDiscoveryV0.DiscoverResponse {
    let gateway = try NodeResources.ofCall().gateway
    var response = AuraeDiscoveryV0.DiscoverResponse()
    response.healthy = gateway.isServing
    response.version = gateway.configuration.version
    return response
  }
}
