import GRPC
import Gateway
import JSON
import MachinesSchema
import Model
import Net
import Node
import NodeAPI
import Protobuf
import Store

/// The loopback ports behind `auraed_address`, one for each machine until that is deleted.
///
/// For Aether's guest the node terminates TLS, authorizes each call and forwards it over the private channel: the guest
/// gets no key and no token, and opens no port. For other guests it forwards TCP.
actor GuestListeners {
  private let gateway: Gateway
  private let aurae: AuraeService
  private let guests: any GuestProvider
  private let tls: TLSContext
  private let group: EventLoopGroup
  private var open: [String: (address: String, closing: Task<Void, Never>)] = [:]

  init(_ gateway: Gateway, _ aurae: AuraeService, _ guests: any GuestProvider, tls: TLSContext, group: EventLoopGroup) {
    self.gateway = gateway
    self.aurae = aurae
    self.guests = guests
    self.tls = tls
    self.group = group
  }

  /// Listens, unless it does already; `nil` for a machine that is not Aurae's.
  @discardableResult
  func address(of machine: Resource) throws -> String? {
    let uid = machine.metadata.uid
    if let known = open[uid] { return known.address }
    guard machine.metadata.annotations[MachineTranslation.idAnnotation] != nil, let jail = guests.jail(ofMachine: uid)
    else { return nil }
    // The next daemon chooses the same one, which is above Linux's ephemeral ports.
    let usual = UInt16(61_000 + CellTranslation.hash(uid) % 4536)
    let (address, close) = try (try? listen(usual, machine, jail)) ?? listen(0, machine, jail)
    let closing = Task {
      // Throws when the daemon ends.
      _ = try? await gateway.store.wait(for: machine)
      await close()
      open[uid] = nil
    }
    open[uid] = (address, closing)
    return address
  }

  func close() async {
    let tasks = open.values.map(\.closing)
    for task in tasks { task.cancel() }
    for task in tasks { await task.value }
  }

  private func listen(_ port: UInt16, _ machine: Resource, _ jail: String) throws -> (
    String, @Sendable () async -> Void
  ) {
    if Typed<V1.Machine>(expecting: machine).spec.kernel != nil {
      let proxy = try GuestPort(port, to: 8080, jail: jail, node: aurae.node, loop: group.next())
      return ("127.0.0.1:\(proxy.hostPort)", { proxy.close() })
    }
    let services = aurae.services(GRPCHealth()).map {
      $0.forwarded { [gateway, guests, metadata = machine.metadata, key = machine.key] in
        var caller = try NodeResources.ofCall().caller
        if !caller.user.isExactly(metadata.owner) { caller = try gateway.caller(caller, actingFor: metadata.owner) }
        try gateway.authorize(.exec, kind: V1.Machine.kind, name: metadata.name, by: caller)
        try await gateway.requireApproval(toAccess: key, by: caller)
        do { return try await guests.client(ofMachine: metadata.uid) } catch {
          throw GRPCError(.unavailable, "\(error)")
        }
      }
    }
    let server = try GRPCServer.bind(
      SocketAddress(parsing: "127.0.0.1:\(port)"), group: group, tls: tls,
      services: services + GRPCReflection.services(for: services), interceptor: aurae.interceptor(gateway))
    return (server.address.description, { await server.shutdown(grace: .zero) })
  }
}

private struct Forwarded<Original: GRPCService>: GRPCService {
  static var serviceName: String { Original.serviceName }
  static var descriptors: [EmbeddedDescriptor] { Original.descriptors }
  let methods: [GRPCMethod]
}

extension GRPCService {
  /// The same methods, answered by another server. Each takes one request; metadata is not passed on.
  fileprivate func forwarded(to client: @escaping @Sendable () async throws -> GRPCClient) -> any GRPCService {
    // Keeps all fields as unknown ones.
    typealias Message = WellKnown.Empty
    return Forwarded<Self>(
      methods: methods.map { method in
        let path = "/\(Self.serviceName)/\(method.name)"
        if method.kind == .unary {
          return .unary(method.name) { (request: Message, _) -> Message in try await client().unary(path, request) }
        }
        return .serverStreaming(method.name) { (request: Message, responses: GRPCResponses<Message>, _) in
          let replies: GRPCReplies<Message> = try await client().serverStreaming(path, request)
          try await withTaskCancellationHandler {
            _ = try await replies.initialMetadata
            try await responses.begin()
            for try await reply in replies { try await responses.send(reply) }
          } onCancel: {
            replies.cancel()
          }
        }
      })
  }
}
