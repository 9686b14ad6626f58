import Glibc
import HTTP
import Net

/// The server's interface to a connection.
protocol ServerConnection: AnyObject {
  /// Finish open requests, accept no new ones, then close.
  func drain()
  func abort()
}

/// State shared by the connections of a server on one loop; confined to it.
final class ServerLoop: @unchecked Sendable {
  // Sendable: constants are set once; everything else is used on `loop` only.
  let loop: EventLoop
  let configuration: HTTPServerConfiguration
  let accept: @Sendable (HTTPStream) -> Void
  private(set) var isDraining = false
  var keepsAlive = true
  private var connections: [ObjectIdentifier: any ServerConnection] = [:]
  private var dateSecond = 0
  private var dateBytes: [UInt8] = []

  init(loop: EventLoop, configuration: HTTPServerConfiguration, accept: @escaping @Sendable (HTTPStream) -> Void) {
    self.loop = loop
    self.configuration = configuration
    self.accept = accept
  }

  func add(_ connection: any ServerConnection) {
    connections[ObjectIdentifier(connection)] = connection
    if isDraining { connection.drain() }
  }

  func remove(_ connection: any ServerConnection) { connections[ObjectIdentifier(connection)] = nil }

  func drain() {
    isDraining = true
    for connection in Array(connections.values) { connection.drain() }
  }

  func abort() {
    for connection in Array(connections.values) { connection.abort() }
  }

  /// The value of a `date` header, updated once a second.
  var date: [UInt8] {
    let second = time(nil)
    if second != dateSecond {
      dateSecond = second
      dateBytes = Array(HTTPDate.format(second).utf8)
    }
    return dateBytes
  }

  /// The response for a failure that the server itself detected.
  func response(for failure: HTTPFailure, request: HTTPRequestHead?) -> (HTTPResponseHead, [UInt8]) {
    let response = configuration.renderFailure(failure, request)
    let content: [UInt8] = if case .bytes(let bytes) = response.body { bytes } else { [] }
    return (completed(HTTPResponseHead(status: response.status, headers: response.headers)), content)
  }

  /// The head with the headers that the server adds to every response.
  func completed(_ head: HTTPResponseHead) -> HTTPResponseHead {
    guard let name = configuration.serverName, !head.headers.contains("server") else { return head }
    var head = head
    head.headers.add("server", name)
    return head
  }
}
