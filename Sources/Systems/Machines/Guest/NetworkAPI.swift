import Async
import Crypto
import GRPC
import Gateway
import GuestProtocol
import HTTPServer
import Logging
import Model
import Net
import Node
import NodeAPI
import System
import WorkloadAPI

/// Serves the API of a guest's daemon on the guest's network, with mutual TLS.
///
/// The certificate and the roots come from the Workload API, as for any other program in the machine. The clients that
/// the machine's specification lists are administrators, and everybody else is refused.
struct NetworkAPI: Sendable {
  private struct Wanted: Sendable {
    /// The setup, or `nil` while the API is closed.
    var setup: Wire.IdentitySetup?
    /// Counts the changes of `setup`. Each ends all connections.
    var changeCount = 0
    /// The port of the last setup, on which this daemon may still be listening.
    var lastPort: UInt32 = 0
  }

  private static let wanted = Monitor(Wanted())
  private static let retryDelay = Duration.seconds(1)
  private static let keyAndChainPath = "/run/guest/api-svid.pem"
  private static let rootsPath = "/run/guest/api-bundle.pem"

  let gateway: Gateway
  let calls: (any GuestCallProvider)?
  let group: EventLoopGroup

  // MARK: Orders of the node

  /// Opens, changes or closes the API. It does not wait for the daemon to start, but refuses a port that is taken.
  static func configure(_ setup: Wire.IdentitySetup) throws {
    guard setup.apiPort != 0 else { return close() }
    if setup.apiPort != wanted.value.lastPort {
      for address in addresses(of: setup) {
        guard let problem = Listener.problem(binding: address) else { continue }
        throw NodeError.invalid(field: "api.port", message: "\(problem)")
      }
    }
    wanted.update { wanted in
      guard wanted.setup != setup else { return }
      wanted.setup = setup
      wanted.lastPort = setup.apiPort
      wanted.changeCount += 1
    }
    GuestDaemon.want()
  }

  static func close() {
    wanted.update { wanted in
      guard wanted.setup != nil else { return }
      wanted.setup = nil
      wanted.changeCount += 1
    }
  }

  private static func addresses(of setup: Wire.IdentitySetup) -> [SocketAddress] {
    ["0.0.0.0", "::"].compactMap { SocketAddress(literal: $0, port: UInt16(clamping: setup.apiPort)) }
  }

  // MARK: Serving

  /// Serves whatever the node has configured, until the task is cancelled.
  func run() async throws {
    while true {
      let current = Self.wanted.value
      try await race([
        { try await Self.wanted.wait { $0.changeCount != current.changeCount } },
        {
          guard let setup = current.setup else { return try await untilCancelled() }
          await self.serve(setup)
        },
      ])
      try Task.checkCancellation()
    }
  }

  /// Listens from the first SVID on, until the task is cancelled. It keeps its SVID while the node's daemon is down.
  private func serve(_ setup: Wire.IdentitySetup) async {
    let client = GRPCClient(.address(.unix(WorkloadListener.path)), on: group.next())
    let workloadAPI = SPIFFE.SpiffeWorkloadAPIClient(client)
    var tls: TLSContext?
    var servers: [HTTPServer] = []
    var lastProblem = ""
    repeat {
      do {
        let responses = try await workloadAPI.fetchX509SVID(SPIFFE.X509SVIDRequest(), options: SPIFFE.callOptions)
        while let svid = try await responses.next()?.svids.first {
          try Self.store(svid)
          try tls?.reload()
          let context = try tls ?? TLSContext(server: Self.tlsConfiguration)
          tls = context
          for address in Self.addresses(of: setup).dropFirst(servers.count) {
            servers.append(try listen(at: address, tls: context))
          }
        }
      } catch {
        let problem = "\(error)"
        if problem != lastProblem, !Task.isCancelled {
          Logger("guest").warning("cannot renew or serve the API's identity; trying again", ["error": .string(problem)])
        }
        lastProblem = problem
      }
    } while (try? await Task.sleep(for: Self.retryDelay)) != nil
    for server in servers { await server.shutdown(grace: .zero) }
    await client.close()
  }

  /// Serves the REST API and the gRPC services on one port.
  private func listen(at address: SocketAddress, tls: TLSContext) throws -> HTTPServer {
    let router = gateway.router()
    let grpc = calls?.callsOfNode(gateway) { peer in Self.admission(of: peer) }
    let rest = HTTPHandler { request, context in
      var context = context
      context[Admission.self] = Self.admission(of: context.peer)
      return try await router.respond(to: request, within: context)
    }
    let accept: @Sendable (HTTPStream) -> Void = { stream in
      if let grpc, GRPCRouter.isCall(stream.request) { grpc.accept(stream) } else { stream.answer(with: rest) }
    }
    return try HTTPServer.bind(
      address, group: group, tls: tls, configuration: gateway.serverConfiguration(), streams: accept)
  }

  /// Identifies a client by its certificate, which the handshake has verified. A connection can outlast the certificate
  /// and the list of clients, so both are checked for each request.
  private static func admission(of peer: HTTPPeer) -> Admission {
    let id = peer.certificate?.spiffeID
    let expiry = peer.certificate.flatMap { try? Certificate(der: $0.der) }?.notAfter
    return .session { () throws(APIError) -> Caller in
      guard let id, let expiry, UnixTime.now() <= expiry else {
        throw APIError(.unauthenticated, "the client certificate has no SPIFFE ID, or has expired")
      }
      guard wanted.value.setup?.admits(id) == true else {
        throw APIError(.forbidden, "\(id) is not in spec.api.clients of this machine")
      }
      var caller = Caller(user: id, expiresAt: Timestamp(expiry), roles: [Caller.administrator])
      // Clients see the same resources as `aether machine api`, and the audit log names each by its ID.
      caller.user = Access.ownAccount
      return caller
    }
  }

  // MARK: TLS

  private static var tlsConfiguration: TLSConfiguration {
    var tls = TLSConfiguration()
    tls.identity = TLSConfiguration.Identity(chain: .file(keyAndChainPath), key: .file(keyAndChainPath))
    tls.trustRoots = .file(rootsPath)
    tls.clientCertificates = .required
    tls.alpn = HTTPServer.alpn
    return tls
  }

  /// Writes the files of ``tlsConfiguration``, which are in memory.
  private static func store(_ svid: SPIFFE.X509SVID) throws {
    let key = try PrivateKey(der: Crypto.Secret(svid.x509SvidKey)).pem().exposed()
    let chain = try Certificate.sequence(der: svid.x509Svid).map(\.pem).joined()
    let roots = try Certificate.sequence(der: svid.bundle).map(\.pem).joined()
    try Files.replace(keyAndChainPath, with: key + Array(chain.utf8), mode: 0o600, durable: false)
    try Files.replace(rootsPath, with: Array(roots.utf8), mode: 0o600, durable: false)
  }
}
