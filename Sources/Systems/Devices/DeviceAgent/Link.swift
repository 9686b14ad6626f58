import DeviceRuntime
import Glibc
import Net
import WebSocket

/// One connection of a device to its server.
final class Link: @unchecked Sendable {
  // Sendable: confined to its loop; events from other threads are passed to it by `loop.execute`.

  enum Event {
    case opened
    case frame([UInt8])
    case stream([UInt8])
    case closed(reason: String)
  }

  let loop: EventLoop
  private var handler: ((Event) -> Void)?
  private var transmit: (([UInt8]) -> Void)?
  private var release: (() -> Void)?

  /// - Parameter handler: not called before this returns, nor after ``close()``.
  init(to server: ServerAddress, by ways: LinkWays, on loop: EventLoop, handler: @escaping (Event) -> Void) {
    self.loop = loop
    self.handler = handler
    Task(executorPreference: loop) { [self] in
      do {
        try await connect(to: server, by: ways)
      } catch WebSocketError.refused(status: 401, _) {
        post(.closed(reason: Self.reasonForStatus401(from: server, certificate: ways.certificate)))
      } catch {
        post(.closed(reason: "\(error)"))
      }
    }
  }

  func send(_ bytes: [UInt8]) { transmit?(bytes) }

  func close() {
    let release = release
    (handler, transmit, self.release) = (nil, nil, nil)
    release?()
  }

  func post(_ event: Event) {
    loop.execute {
      let handler = self.handler
      if case .closed = event { self.close() }
      handler?(event)
    }
  }

  /// Tells that the connection is there. Both closures are called on the loop.
  func attach(transmit: @escaping @Sendable ([UInt8]) -> Void, release: @escaping @Sendable () -> Void) {
    loop.execute {
      guard let handler = self.handler else { return release() }
      (self.transmit, self.release) = (transmit, release)
      handler(.opened)
    }
  }

  /// Explains a response with status 401. The port for devices sends it only to a device that has presented a
  /// credential, but the API's port sends it to every device.
  private static func reasonForStatus401(from server: ServerAddress, certificate: CertificateFile?) -> String {
    // A device with a certificate trusts only the port for devices.
    if server.scheme == .secureWebsocket, (try? certificate?.certificates())?.isEmpty == false {
      return "the server does not accept its certificate; it was replaced or revoked"
    }
    let setting = server.scheme == .secureWebsocket ? "devices.tls" : "devices.websocket"
    let remedy = "devices connect to the address in the daemon's setting \(setting)"
    guard String(decoding: server.path, as: UTF8.self).contains("token=") else {
      return "port \(server.port) asks for a login, so it is probably the API's; \(remedy)"
    }
    return "its token was replaced or revoked, or port \(server.port) is the API's; \(remedy)"
  }

  private func connect(to server: ServerAddress, by ways: LinkWays) async throws {
    let host = String(decoding: server.host, as: UTF8.self)
    switch server.scheme {
    case .udp: try await openDatagrams(host, server.port)
    case .websocket, .secureWebsocket: try await openWebSocket(host, server, certificate: ways.certificate)
    case .mqtt: try ways.brokers.attach(self, host: host, port: server.port)
    case .serial:
      guard let path = ways.serialPath else { return post(.closed(reason: "no serial line was named at enrolment")) }
      try await openSerial(path)
    }
  }

  private func openDatagrams(_ host: String, _ port: UInt16) async throws {
    let addresses = try await Resolver.addresses(of: host, port: port, by: .now + .seconds(10))
    guard let server = addresses.first(where: \.isIPv4) ?? addresses.first else { throw NetError.invalidAddress(host) }
    let local: SocketAddress = server.isIPv4 ? .anyIPv4(port: 0) : .anyIPv6(port: 0)
    let endpoint = try await UDPEndpoint.bind(local, on: loop) { bytes, peer, _ in
      // A server with several addresses may answer from another one; frames of version 2 prove their origin.
      if peer == server || bytes.starts(with: [0xAE, 2]) { self.post(.frame(Array(bytes))) }
    }
    attach(transmit: { _ = try? endpoint.send($0, to: server) }, release: { endpoint.close() })
  }

  private func openWebSocket(_ host: String, _ server: ServerAddress, certificate: CertificateFile?) async throws {
    var options = ConnectOptions()
    options.connection.outputBytesMax = 1 << 20
    if server.scheme == .secureWebsocket {
      if let certificate, certificate.exists {
        try certificate.configure(&options)
      } else {
        options.tls = try TLSContext(client: TLSConfiguration())
      }
    }
    var configuration = WebSocketConfiguration()
    configuration.messageBytes = 1 << 17
    // Sessions have their own signs of life.
    configuration.pingInterval = nil
    let socket = try await WebSocket.connect(
      to: .host(host, port: server.port), host: (host.contains(":") ? "[\(host)]" : host) + ":\(server.port)",
      target: server.path.isEmpty ? "/socket/device/websocket" : String(decoding: server.path, as: UTF8.self), on: loop,
      options: options, configuration: configuration)
    attach(transmit: { socket.connection.send(.binary($0)) }, release: { socket.connection.close() })
    for try await case .binary(let frame) in socket { post(.frame(frame)) }
    post(.closed(reason: "the server closed the connection"))
  }

  /// A Unix socket stands for a serial line, as with an emulated board.
  private func openSerial(_ path: String) async throws {
    var status = stat()
    if stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFSOCK {
      let stream = try await Connection.connect(to: .address(.unix(path)), on: loop) { _ in StreamReader(self) }
      return attach(transmit: { _ = stream.write($0) }, release: { stream.close() })
    }
    let port = try await SerialPort.open(path: path, on: loop) { event, _ in
      switch event {
      case .received(let bytes): self.post(.stream(Array(bytes)))
      case .closed(let error): self.post(.closed(reason: error.map { "\($0)" } ?? "closed"))
      }
    }
    attach(transmit: { _ = port.write($0) }, release: { port.close() })
  }
}

/// What the links of a device need besides the address of the server.
struct LinkWays: Sendable {
  var brokers = Brokers()
  var serialPath: String?
  var certificate: CertificateFile?
}

private final class StreamReader: ConnectionHandler {
  private let link: Link

  init(_ link: Link) { self.link = link }

  func received(_ bytes: UnsafeRawBufferPointer, on connection: Connection) { link.post(.stream(Array(bytes))) }
  func closed(_ reason: CloseReason, on connection: Connection) { link.post(.closed(reason: "\(reason)")) }
}

extension SocketAddress {
  var isIPv4: Bool { if case .ipv4 = self { true } else { false } }
}
