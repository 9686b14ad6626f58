import CAgent
import Glibc
import Synchronization
import System

/// Listens on local ports and sends their connections through the egress proxy, for programs that cannot use a proxy.
final class Forwards: Sendable {
  private struct State {
    /// The listening sockets by destination, such as `db.example:5432`.
    var listeners: [String: Stream] = [:]
    /// All host names so far. The index of a name determines its loopback address, which no other name ever gets.
    var names: [String] = []
  }

  private static let hostsFile = "/etc/hosts"
  /// The comment that ends each line that this type writes into the hosts file.
  private static let hostsLineSuffix = " # spec.egress"
  private static let connectTimeout = Duration.seconds(60)
  private static let addressesPerSubnet = 250
  private static let acceptRetryMicroseconds: UInt32 = 10_000

  private let agent: Agent
  private let state = Mutex(State())

  init(_ agent: Agent) { self.agent = agent }

  var destinations: [String] { state.withLock { $0.listeners.keys.sorted() } }

  /// Opens and closes listeners so that they match the request, and lists their names in the hosts file.
  func apply(_ request: ForwardRequest) {
    state.withLock { state in
      let hadNames = !state.names.isEmpty
      for (destination, listener) in state.listeners
      where !request.forwards.contains(where: { $0.destination == destination }) {
        shutdown(listener.descriptor.raw, Int32(SHUT_RDWR))
        state.listeners[destination] = nil
      }
      var hosts: Set<String> = []
      for forward in request.forwards {
        let destination = forward.destination
        let address = forward.name.map { Self.address(of: $0, among: &state.names) } ?? "127.0.0.1"
        if let name = forward.name { hosts.insert("\(address) \(name)\(Self.hostsLineSuffix)") }
        guard state.listeners[destination] == nil else { continue }
        do {
          state.listeners[destination] = try listen(at: "\(address):\(forward.port)", for: destination, request.proxy)
        } catch { agent.log("cannot forward connections to \(destination): \(error)", level: "warn") }
      }
      guard hadNames || !hosts.isEmpty else { return }
      do { try Self.write(hosts: hosts.sorted()) } catch {
        agent.log("the names of TCP rules do not resolve: \(error)", level: "warn")
      }
    }
  }

  /// Returns the loopback address of a host name, and adds the name to the list if it is new.
  private static func address(of name: String, among names: inout [String]) -> String {
    if !names.contains(name) { names.append(name) }
    let index = names.firstIndex(of: name) ?? 0
    return "127.77.\(index / addressesPerSubnet).\(index % addressesPerSubnet + 1)"
  }

  /// Replaces this type's lines in the hosts file. The file is a mount point, so it is overwritten in place.
  private static func write(hosts: [String]) throws {
    let lines = (try Files.readIfPresent(hostsFile) ?? []).split(separator: UInt8(ascii: "\n")).map(\.text)
    let others = lines.filter { !$0.hasSuffix(hostsLineSuffix) }
    let text = (others + hosts).map { $0 + "\n" }.joined()
    let file = try FileDescriptor.open(hostsFile, O_WRONLY | O_CREAT, mode: 0o644)
    try file.writeAll(text.utf8)
    if ftruncate(file.raw, text.utf8.count) != 0 { throw SystemError("write", hostsFile, errno: errno) }
  }

  /// Opens a listener, and accepts its connections on a new thread until it is shut down.
  private func listen(at address: String, for destination: String, _ proxy: String) throws -> Stream {
    let listener = Stream(owning: try Stream.socket(address, listens: true))
    try Thread.start(name: "forward", stackBytes: 1 << 20) {
      while true {
        let raw = cagent_accept(listener.descriptor.raw)
        if raw < 0, errno == EINVAL { return }
        guard raw >= 0 else {
          usleep(Self.acceptRetryMicroseconds)
          continue
        }
        let client = Stream(owning: raw)
        guard Self.isLocal(client) else { continue }
        // Without a thread, or if the proxy refuses and logs why, the client sees its connection end.
        try? Thread.start(name: "forward", stackBytes: 1 << 20) { try? Self.tunnel(client, to: destination, proxy) }
      }
    }
    return listener
  }

  /// Whether the client has a loopback address. Visitors of the sandbox's ports have another, and must not reach what
  /// the agent may reach.
  private static func isLocal(_ client: Stream) -> Bool {
    var address = sockaddr()
    var size = socklen_t(MemoryLayout<sockaddr>.size)
    guard getpeername(client.descriptor.raw, &address, &size) == 0 else { return false }
    return unsafeBitCast(address, to: sockaddr_in.self).sin_addr.s_addr.bigEndian >> 24 == 127
  }

  /// Asks the proxy for a tunnel with `CONNECT`, and copies bytes in both directions.
  private static func tunnel(_ client: Stream, to destination: String, _ proxy: String) throws {
    let server = Stream(owning: try Stream.socket(proxy))
    try server.write(Array("CONNECT \(destination) HTTP/1.1\r\nHost: \(destination)\r\n\r\n".utf8))
    var answer: [UInt8] = []
    let endOfHead = Array("\r\n\r\n".utf8)
    while answer.firstRange(of: endOfHead) == nil {
      guard try ready([(server.descriptor.raw, POLLIN)], within: connectTimeout)[0], let piece = try server.read()
      else {
        return
      }
      answer += piece
    }
    guard answer.starts(with: "HTTP/1.1 200".utf8), let head = answer.firstRange(of: endOfHead) else { return }
    try client.write(Array(answer[head.upperBound...]))
    try Thread.start(name: "forward", stackBytes: 1 << 20) { copy(from: client, to: server) }
    copy(from: server, to: client)
  }

  /// Copies one direction, and passes its end on to the target. A failure shuts down both directions.
  private static func copy(from source: Stream, to target: Stream) {
    do {
      while let piece = try source.read() { try target.write(piece) }
      shutdown(target.descriptor.raw, Int32(SHUT_WR))
    } catch {
      for stream in [source, target] { shutdown(stream.descriptor.raw, Int32(SHUT_RDWR)) }
    }
  }
}
