import ClusterAPI
import ContainersSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Synchronization
import WebSocket

/// Routes whose answer is that of all nodes together.
extension Forwarding {
  private static let servicesBytesMax = 4 << 20
  private static let eventBytesMax = 64 << 10
  /// How soon a stream of events includes a node that has connected.
  private static let rejoinInterval = Duration.seconds(1)

  @Sendable func allServices(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws
    -> HTTPResponse
  {
    var items = try await Self.items(of: next(request, context))
    let (owner, copy) = (try context.caller().user, HTTPRequest(head: request.head))
    let answers = await gather(from: peers()) { [self] peer in
      try await Self.items(of: respond(to: copy, context, on: peer))
    }
    for (peer, found) in answers {
      let names = try await names(of: V1.Cell.kind, owner: owner, on: peer)
      items += found.filter { names.contains($0.cell) }
    }
    return .json(V1.ServicesAnswer(items: items.sorted { ($0.name, $0.cell) < ($1.name, $1.cell) }).json)
  }

  private static func items(of response: HTTPResponse) async throws -> [V1.ServicesAnswer.Item] {
    let content = Mutex<[UInt8]>([])
    try await response.readSuccess { piece in
      try content.withLock {
        guard $0.count + piece.count <= servicesBytesMax else { throw APIError(.tooLarge, "too many services") }
        $0 += piece
      }
    }
    return V1.ServicesAnswer(try JSON.parse(content.withLock { $0 })).items
  }

  @Sendable func allProcessEvents(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws
    -> HTTPResponse
  {
    var response = try await next(request, context)
    guard membership.isLeader, case .stream(_, let local) = response.body else { return response }
    let copy = HTTPRequest(head: request.head)
    response.body = .stream(length: nil) { [self] writer in
      try await besideEveryNode {
        try await local(writer)
      } follow: { [self] peer in
        let unfinished = Mutex<[UInt8]>([])
        try await respond(to: copy, context, on: peer).readSuccess { piece in
          let lines = try unfinished.withLock { rest in
            var lines = (rest + piece).split(separator: 10, omittingEmptySubsequences: false)
            rest = Array(lines.removeLast())
            guard rest.count <= Self.eventBytesMax else { throw APIError(.tooLarge, "an event is too long") }
            return lines
          }
          for line in lines {
            let event = try JSON.parse(Array(line))
            if V1.ProcessEvent(event).type != "listening" {
              try await writer.write(event.with(["node": peer.nodeName.map(JSON.string)]).bytes() + [10])
            }
          }
        }
      }
    }
    return response
  }

  @Sendable func allAppEvents(_ request: HTTPRequest, _ context: HTTPContext, _ next: HTTPHandler) async throws
    -> HTTPResponse
  {
    let local = try await next(request, context)
    guard membership.isLeader else { return local }
    let (gateway, caller) = (try serving().gateway, try context.caller())
    return try WebSocketUpgrade.response(to: request) { [self] client in
      @Sendable func copy(_ response: HTTPResponse) async throws {
        let source = try await WebSocket.client(of: response, on: client.loop)
        defer { client.loop.execute { source.connection.abort() } }
        for try await event in source { try await client.send(event) }
      }
      try await gateway.withExpiry(of: caller, client) { [self] in
        try await besideEveryNode {
          try await copy(local)
        } follow: { [self] peer in
          try await copy(respond(to: HTTPRequest(webSocket: request.path), context, on: peer))
        }
      }
    }
  }

  /// For as long as `local` runs, keeps `follow` running for each node that is connected.
  private func besideEveryNode(
    _ local: @escaping @Sendable () async throws -> Void, follow: @escaping @Sendable (Peer) async throws -> Void
  ) async throws {
    let followers = Task {
      let followed = Followed()
      await withDiscardingTaskGroup { group in
        repeat {
          for peer in await peers() where followed.titles.withLock({ $0.insert(peer.title).inserted }) {
            group.addTask {
              // A node that fails, or does not have the cell in question, is asked again.
              try? await follow(peer)
              followed.titles.withLock { _ = $0.remove(peer.title) }
            }
          }
        } while (try? await Task.sleep(for: Self.rejoinInterval)) != nil
      }
    }
    defer { followers.cancel() }
    try await local()
  }
}

private final class Followed: Sendable { let titles = Mutex<Set<String>>([]) }

extension HTTPResponse {
  /// Gives the content of a successful response to `take`.
  fileprivate func readSuccess(_ take: @escaping @Sendable ([UInt8]) async throws -> Void) async throws {
    guard status.isSuccess else { throw HTTPFailure(status) }
    try await read(take)
  }
}
