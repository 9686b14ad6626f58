import Confinement
import Model
import Net
import Synchronization

extension Role {
  /// The child process that speaks HTTP and TLS with the agents of one owner and with their servers, over sockets that
  /// the daemon has opened.
  public static let egress = Role(
    "egress", prepare: { _ = try? TLSContext(server: TLSConfiguration()) { _, _ in nil } },
    serve: { daemon in daemon.serve(try EgressProcess(daemon).handle) })
}

/// The child's side of the egress proxy. It serves the connections that the daemon hands to it.
final class EgressProcess: Sendable {
  private static let serverContextsMax = 1024

  let daemon: Channel
  let loop: EventLoop
  /// The task that serves each connection, by the number that the daemon has given it.
  private let connections = Mutex<[Int: Task<Void, Never>]>([:])
  /// The TLS context for connections to servers. It is a failure until the daemon has sent the trusted CAs.
  private let clientContext = Mutex<Result<TLSContext, any Error>>(.failure(CancellationError()))
  /// The TLS contexts for intercepted connections, by the certificate that they present.
  private let serverContexts = Mutex<[Leaf: TLSContext]>([:])

  fileprivate init(_ daemon: Channel) throws {
    self.daemon = daemon
    loop = try EventLoop(name: "egress")
  }

  fileprivate func handle(_ message: EgressMessage, _ call: Channel.Call) {
    switch message {
    case .trust(let pem):
      clientContext.withLock { $0 = Result { try TLSContext(client: .egress(trusting: .text(pem))) } }
    case .end(let number): connections.withLock { $0[number] }?.cancel()
    case .serve(let number, let socket, let rules, let intercepts):
      let daemonClient = DaemonClient(process: self, connection: number, rules: rules, intercepts: intercepts)
      connections.withLock { [raw = socket.duplicate()] in
        $0[number] = call.run(on: loop) { [self] in
          defer { connections.withLock { $0[number] = nil } }
          let client = try await ByteStream(adopting: raw, on: loop, options: EgressProxy.options)
          var connection = ProxyConnection(proxy: daemonClient, client: client)
          await withTaskCancellationHandler {
            await connection.run()
          } onCancel: {
            client.abort()
          }
          return true
        }
      }
    }
  }

  func clientTLS() throws -> TLSContext { try clientContext.withLock { $0 }.get() }

  /// Returns a TLS context that presents this certificate to an agent.
  func serverTLS(presenting leaf: Leaf) throws -> TLSContext {
    if let cached = serverContexts.withLock({ $0[leaf] }) { return cached }
    var configuration = TLSConfiguration.egress(trusting: nil)
    configuration.identity = .init(chain: .text(leaf.certificate), key: .text(leaf.key))
    let context = try TLSContext(server: configuration)
    serverContexts.withLock { contexts in
      if contexts.count >= Self.serverContextsMax { contexts = [:] }
      contexts[leaf] = context
    }
    return context
  }
}

/// Sends the requests of one proxy connection to the daemon, and holds the rules that the daemon has given it.
struct DaemonClient: Sendable {
  let process: EgressProcess
  let connection: Int
  let rules: [EgressRule]
  let intercepts: Bool

  /// Sends a request and waits for its answer.
  func ask<Answer: Codable & Sendable>(_ kind: EgressRequest.Kind) async throws -> Answer {
    try await process.daemon.ask(
      EgressRequest(connection: connection, kind: kind), for: Outcome<Answer, APIError>.self
    ).get()
  }

  /// Sends a request that has no answer.
  func post(_ kind: EgressRequest.Kind) {
    process.daemon.post(EgressRequest(connection: connection, kind: kind))
  }

  /// Writes an outbound call into the agent's log.
  func note(_ call: String, isRefused: Bool) { post(.note(call, isRefused: isRefused)) }

  /// Has the daemon connect to a destination. The TLS handshake, if there is one, happens in this process.
  func dial(_ destination: Destination, isTLS: Bool) async throws -> ByteStream {
    let socket: Descriptor = try await ask(.dial(destination: destination.description, isTLS: isTLS))
    var options = EgressProxy.options
    if isTLS {
      options.tls = try process.clientTLS()
      options.peerName = .host(destination.host)
    }
    return try await ByteStream(adopting: socket.duplicate(), on: process.loop, options: options)
  }
}

extension TLSConfiguration {
  /// Returns the TLS settings of the egress proxy: TLS 1.2 or later, and HTTP/1.1 only.
  public static func egress(trusting roots: PEM?) -> TLSConfiguration {
    var configuration = TLSConfiguration()
    configuration.trustRoots = roots
    configuration.minimumVersion = .tls12
    configuration.alpn = ["http/1.1"]
    return configuration
  }
}
