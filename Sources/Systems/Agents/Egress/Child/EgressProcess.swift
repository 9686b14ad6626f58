import Confinement
import Model
import Net
import Synchronization

extension Role {
  /// Speaks HTTP and TLS with the agents of one owner and with their servers, over sockets that the daemon has opened.
  public static let egress = Role(
    "egress", prepare: { _ = try? TLSContext(server: TLSConfiguration()) { _, _ in nil } },
    serve: { daemon in daemon.serve(try EgressProcess(daemon).handle) })
}

final class EgressProcess: Sendable {
  private static let contextsMax = 1024

  let daemon: Channel
  let loop: EventLoop
  private let connections = Mutex<[Int: Task<Void, Never>]>([:])
  private let client = Mutex<Result<TLSContext, any Error>>(.failure(CancellationError()))
  private let servers = Mutex<[Leaf: TLSContext]>([:])

  fileprivate init(_ daemon: Channel) throws {
    self.daemon = daemon
    loop = try EventLoop(name: "egress")
  }

  fileprivate func handle(_ message: EgressMessage, _ call: Channel.Call) {
    switch message {
    case .trust(let pem): client.withLock { $0 = Result { try TLSContext(client: .ofEgress(trusting: .text(pem))) } }
    case .end(let number): connections.withLock { $0[number] }?.cancel()
    case .serve(let number, let socket, let rules, let intercepts):
      let way = WayOut(process: self, connection: number, rules: rules, intercepts: intercepts)
      connections.withLock { [raw = socket.duplicate()] in
        $0[number] = call.run(on: loop) { [self] in
          defer { connections.withLock { $0[number] = nil } }
          let client = try await ByteStream(adopting: raw, on: loop, options: EgressProxy.options)
          var connection = ProxyConnection(proxy: way, client: client)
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

  func clientTLS() throws -> TLSContext { try client.withLock { $0 }.get() }

  func context(showing leaf: Leaf) throws -> TLSContext {
    if let known = servers.withLock({ $0[leaf] }) { return known }
    var configuration = TLSConfiguration.ofEgress(trusting: nil)
    configuration.identity = .init(chain: .text(leaf.certificate), key: .text(leaf.key))
    let context = try TLSContext(server: configuration)
    servers.withLock { servers in
      if servers.count >= Self.contextsMax { servers = [:] }
      servers[leaf] = context
    }
    return context
  }
}

/// What one connection gets from the daemon.
struct WayOut: Sendable {
  let process: EgressProcess
  let connection: Int
  let rules: [EgressRule]
  let intercepts: Bool

  func ask<Answer: Codable & Sendable>(_ subject: EgressQuestion.Subject) async throws -> Answer {
    try await process.daemon.ask(
      EgressQuestion(connection: connection, subject: subject), for: Outcome<Answer, APIError>.self
    ).get()
  }

  func post(_ subject: EgressQuestion.Subject) {
    process.daemon.post(EgressQuestion(connection: connection, subject: subject))
  }
  func note(_ call: String, isRefused: Bool) { post(.note(call, isRefused: isRefused)) }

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
  public static func ofEgress(trusting roots: PEM?) -> TLSConfiguration {
    var configuration = TLSConfiguration()
    configuration.trustRoots = roots
    configuration.minimumVersion = .tls12
    configuration.alpn = ["http/1.1"]
    return configuration
  }
}
