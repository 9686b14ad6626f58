import Glibc
import HTTP
import HTTPClient
import System

/// A connection to the daemon's Unix socket for one request. It avoids libcurl, which takes longer to load than most
/// commands take to run.
final class LocalConnection: Sendable {
  /// A request of this size fits into the buffer of a new socket, so sending it does not block.
  private static let shortRequestBytesMax = 4096
  /// How long the caller's own thread waits. Most responses come sooner, and starting a thread would delay them.
  private static let shortWaitMilliseconds: Int32 = 5
  /// After this much silence, a second request finds out whether the daemon is working on the first, or is frozen.
  private static let silenceMilliseconds: Int32 = 10_000
  private static let probeSeconds: Int32 = 40

  private let path: String
  private let socket: FileDescriptor

  init(_ path: String) throws(SystemError) {
    var address = sockaddr_un()
    address.sun_family = sa_family_t(AF_UNIX)
    guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else {
      throw SystemError("connect", errno: ENAMETOOLONG)
    }
    withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
    let raw = Glibc.socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
    guard raw >= 0 else { throw SystemError("socket", errno: errno) }
    self.path = path
    socket = FileDescriptor(owning: raw)
    // The timeout limits the wait for room in the backlog of a daemon that accepts no connections.
    setSendTimeout(seconds: 10)
    let status = withUnsafePointer(to: &address) {
      $0.withMemoryRebound(to: sockaddr.self, capacity: 1) {
        connect(raw, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
      }
    }
    guard status == 0 else { throw SystemError("connect", errno: errno) }
    setSendTimeout(seconds: 0)
  }

  private func setSendTimeout(seconds: Int) {
    var time = timeval(tv_sec: seconds, tv_usec: 0)
    setsockopt(socket.raw, SOL_SOCKET, SO_SNDTIMEO, &time, socklen_t(MemoryLayout<timeval>.size))
  }

  /// Encodes an HTTP/1.1 request. Returns `nil` if its head has bytes that cannot be sent unescaped.
  static func message(_ method: String, _ target: String, _ headers: HTTPClient.Headers, _ body: [UInt8]?) -> [UInt8]? {
    var lines = ["\(method) \(target) HTTP/1.1", "host: localhost", "user-agent: aether"]
    lines += headers.map { "\($0.name): \($0.value)" }
    if body != nil || method != "GET" { lines.append("content-length: \(body?.count ?? 0)") }
    guard !target.contains(" "), lines.joined().utf8.allSatisfy({ $0 >= 0x20 && $0 < 0x7F }) else { return nil }
    return Array((lines.joined(separator: "\r\n") + "\r\n\r\n").utf8) + (body ?? [])
  }

  /// Sends a ``message(_:_:_:_:)`` on a new connection, and reads the whole response.
  static func fetch(_ message: [UInt8], at path: String, bodyMax: Int) async throws -> (status: Int, body: [UInt8]) {
    let connection: LocalConnection
    do throws(SystemError) { connection = try LocalConnection(path) } catch {
      throw HTTPClientError(.connectionFailed, "\(error)")
    }
    let isShort = message.count <= shortRequestBytesMax && !Task.isCancelled
    let initialBytes: [UInt8] = try isShort ? connection.exchangeBriefly(message) : []
    if let response = completeResponse(in: initialBytes), response.body.count <= bodyMax { return response }
    return try await withTaskCancellationHandler {
      try await Thread.attempt(name: "request") {
        if !isShort { connection.send(message) }
        return try connection.receive(after: initialBytes, bodyMax: bodyMax)
      }
    } onCancel: {
      shutdown(connection.socket.raw, Int32(SHUT_RDWR))
    }
  }

  /// Sends the request, and returns the part of the response that arrives within a short wait.
  private func exchangeBriefly(_ message: [UInt8]) throws -> [UInt8] {
    send(message)
    var polled = pollfd(fd: socket.raw, events: Int16(POLLIN), revents: 0)
    guard poll(&polled, 1, LocalConnection.shortWaitMilliseconds) > 0, let bytes = try read() else { return [] }
    return bytes
  }

  /// Parses a response, or returns `nil` if it is incomplete or invalid.
  private static func completeResponse(in bytes: [UInt8]) -> (status: Int, body: [UInt8])? {
    let message = HTTP1Message(.responses)
    guard !bytes.isEmpty, (try? message.feed(bytes)) != nil, message.isComplete else { return nil }
    return (Int(message.response?.status.code ?? 0), message.takeContent() ?? [])
  }

  /// Sends the request. It returns early if the daemon stops reading, whose response then says why.
  private func send(_ message: [UInt8]) {
    var rest = message[...]
    while !rest.isEmpty {
      let count = rest.withUnsafeBytes { Glibc.send(socket.raw, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
      guard count >= 0 || errno == EINTR else { return }
      rest = rest.dropFirst(max(0, count))
    }
  }

  /// Blocks until the whole response has been read. `initialBytes` is the part of it that has arrived already.
  private func receive(after initialBytes: [UInt8], bodyMax: Int) throws(HTTPClientError) -> (
    status: Int, body: [UInt8]
  ) {
    let message = HTTP1Message(.responses)
    var body: [UInt8] = []
    var unparsed = initialBytes
    while !message.isComplete {
      var bytes: [UInt8]? = unparsed
      if unparsed.isEmpty {
        try waitWhileDaemonResponds()
        bytes = try read()
      }
      unparsed = []
      do throws(HTTP1Error) { try message.feed(bytes) } catch {
        guard bytes == nil else { throw HTTPClientError(.protocolViolation, "the response is not HTTP: \(error)") }
        throw HTTPClientError(.connectionLost, "the connection ended before the response did")
      }
      body += message.takeContent() ?? []
      guard body.count <= bodyMax else {
        throw HTTPClientError(.responseTooLarge, "the response is longer than \(bodyMax) bytes")
      }
    }
    return (Int(message.response?.status.code ?? 0), body)
  }

  /// Blocks until the socket is readable. A request may take any time, as long as the daemon still answers others.
  private func waitWhileDaemonResponds() throws(HTTPClientError) {
    while !Self.waitForInput(on: [self], milliseconds: Self.silenceMilliseconds) {
      // A daemon that is stopping takes no new connections, but still ends this one.
      guard let probe = try? LocalConnection(path), let request = Self.message("GET", "/healthz", [:], nil) else {
        continue
      }
      probe.send(request)
      guard Self.waitForInput(on: [self, probe], milliseconds: Self.probeSeconds * 1000) else {
        throw HTTPClientError(
          .connectionLost,
          "the daemon has answered nothing for \(Self.probeSeconds) s, and may still carry out the request later")
      }
    }
  }

  /// Returns false if none of the connections has become readable in time.
  private static func waitForInput(on connections: [LocalConnection], milliseconds: Int32) -> Bool {
    var polled = connections.map { pollfd(fd: $0.socket.raw, events: Int16(POLLIN), revents: 0) }
    return withExtendedLifetime(connections) {
      while true {
        let count = poll(&polled, nfds_t(connections.count), milliseconds)
        if count >= 0 || errno != EINTR { return count != 0 }
      }
    }
  }

  /// Returns the next bytes from the socket, or `nil` at the end of the stream.
  private func read() throws(HTTPClientError) -> [UInt8]? {
    var failure: Int32 = 0
    let bytes = [UInt8](unsafeUninitializedCapacity: 64 << 10) { buffer, count in
      repeat { count = recv(socket.raw, buffer.baseAddress, buffer.count, 0) } while count < 0 && errno == EINTR
      if count < 0 { failure = errno }
      count = max(0, count)
    }
    guard failure == 0 else { throw HTTPClientError(.connectionLost, String(cString: strerror(failure))) }
    return bytes.isEmpty ? nil : bytes
  }
}
