import Arguments
import Client
import CommonSchema
import Glibc
import JSON
import Model
import Net
import NodeClient
import Tunnels
import WebSocket

/// `aether port-forward`
enum PortForwardCommand {
  static let command = Command(
    "port-forward", "Forward local TCP ports into a workload",
    discussion: """
      examples:
        aether port-forward shop 8080
        aether port-forward db 15432:5432 :9187
      """,
    options: [
      .value("address", nil, "ADDRESS", "IP addresses to listen on, comma-separated [default: 127.0.0.1 and ::1]")
    ],
    operands: [
      Operand("NAME", "NAME or KIND/NAME", completion: .dynamic("workloads:ports")),
      Operand("PORT", "PORT, LOCAL:REMOTE, or :REMOTE for any free local port", .atLeastOne),
    ]
  ) { arguments in
    let ports = try arguments.allOperands("PORT").map { try pair($0, arguments) }
    let hosts = try arguments.value("address")?.split(separator: ",", omittingEmptySubsequences: false).map { text in
      guard let host = SocketAddress(literal: text == "localhost" ? "127.0.0.1" : String(text), port: 0) else {
        throw UsageError("--address is \"\(text)\"; accepted: an IP address, such as 0.0.0.0", path: arguments.path)
      }
      return host
    }
    let target = try await Destination(arguments.operand("NAME") ?? "", SocketClient(APIClient(arguments)))
    let group = try EventLoopGroup(count: 1, name: "aether-forward")
    var listeners: [(listener: Listener, remote: UInt16)] = []
    for (local, remote) in ports {
      var port = local
      for host in hosts ?? [.loopback(port: 0), .ipv6(high: 0, low: 1, port: 0, scope: 0)] {
        do throws(NetError) {
          let listener = try listen(on: host.with(port: port), group, for: remote, of: target)
          port = listener.address.port
          listeners.append((listener, remote))
        } catch .system(_, let code) where hosts == nil && [EADDRNOTAVAIL, EAFNOSUPPORT].contains(code) {
          // This machine has no IPv6.
        } catch {
          throw APIError(
            .unavailable, "cannot listen on \(host.with(port: port)): \(error); :\(remote) picks any free port")
        }
      }
    }
    try Output.write(listeners.map { "Forwarding from \($0.listener.address) -> \($0.remote)\n" }.joined())
    defer { withExtendedLifetime(listeners) {} }
    // Until a signal ends the program.
    while true { try await Task.sleep(for: .seconds(3600)) }
  }

  private static func pair(_ text: String, _ arguments: ParsedArguments) throws -> (local: UInt16, remote: UInt16) {
    let parts = text.split(separator: ":", omittingEmptySubsequences: false)
    guard parts.count <= 2, let remote = parts.last.flatMap({ UInt16($0) }), remote > 0,
      let local = parts[0].isEmpty ? 0 : UInt16(parts[0])
    else {
      throw UsageError(
        "PORT is \"\(text)\"; accepted: 8080, 9000:8080 or :8080, with ports from 1 to 65535", path: arguments.path)
    }
    return (local, remote)
  }

  private static func listen(
    on address: SocketAddress, _ group: EventLoopGroup, for port: UInt16, of target: Destination
  )
    throws(NetError) -> Listener
  {
    var options = ListenerOptions()
    options.connection = TCPStream.options
    return try Listener.bind(address, group: group, options: options) { connection in
      let local = ByteStream(on: connection.loop)
      let host = connection.remoteAddress.host.trimmingPrefix("::ffff:")
      let isOutside = host != "::1" && !host.hasPrefix("127.")
      Task(executorPreference: connection.loop) {
        do {
          let socket = try await target.connect(to: port, isOutside: isOutside)
          await socket.close(await local.relay(through: PortTunnel(socket)) ? .normal : .goingAway)
        } catch {
          Output.error("\(target.name): \((error as? APIError)?.message ?? "\(error)")")
          local.abort()
        }
      }
      return local.handler(of: connection)
    }
  }
}

/// Stays with one cell for as long as that accepts connections, then looks the name up again.
private actor Destination {
  let name: String
  private let sockets: SocketClient
  private var current: V1.WorkloadPart

  init(_ name: String, _ sockets: SocketClient) async throws {
    (self.name, self.sockets) = (name, sockets)
    current = try await sockets.client.part(of: name, for: .ports)
    // Without an upgrade nothing is connected, but a wrong name or a lack of rights shows now.
    do { _ = try await sockets.client.call("GET", Self.path(current, 1)) } catch let error as APIError {
      if error.code == .forbidden || error.code == .notFound { throw error }
    }
  }

  /// - Parameter isOutside: the client is on another machine, and must not look local.
  func connect(to port: UInt16, isOutside: Bool) async throws -> WebSocket {
    let tried = current
    do { return try await connect(to: port, in: tried, isOutside: isOutside) } catch {
      let cell = try await sockets.client.part(of: name, for: .ports)
      guard cell != tried else { throw error }
      if exchange(&current, with: cell) != cell { Output.error("\(name): now forwarding to \(cell.name)") }
      return try await connect(to: port, in: cell, isOutside: isOutside)
    }
  }

  private func connect(to port: UInt16, in cell: V1.WorkloadPart, isOutside: Bool) async throws -> WebSocket {
    let path = Self.path(cell, port) + (isOutside ? "&outside=true" : "")
    let socket = try await sockets.connect(path, subprotocol: PortTunnel.subprotocol)
    if case .text(let text) = try await socket.receive() {
      guard let error = APIError(envelope: try JSON.parse(text)) else { return socket }
      await socket.close()
      throw error
    }
    await socket.close()
    throw APIError(.unavailable, "the daemon has closed the connection")
  }

  private static func path(_ cell: V1.WorkloadPart, _ port: UInt16) -> String {
    "\(cell.route)?port=\(port)"
  }
}
