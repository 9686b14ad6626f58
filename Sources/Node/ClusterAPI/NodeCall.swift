import ClusterSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Synchronization

/// Work that a service of the leader asks of the same service on any node. Clients cannot call it.
public struct NodeCall: Sendable {
  /// Takes a line about the progress.
  public typealias Tell = @Sendable (String) -> Void
  public typealias Work = @Sendable (_ request: JSON, _ tell: @escaping Tell) async throws -> JSON

  private let path: String
  private let work: Work

  public init(_ name: String, _ work: @escaping Work) {
    path = "/node/" + name
    self.work = work
  }

  public var route: Route {
    Route(.post, path) { request, context in
      let caller = try context.caller()
      guard caller.isRelayed, caller.isAdministrator else {
        throw APIError(.forbidden, "only a control plane may ask for this")
      }
      let document = try await request.document()
      return .progress { try await work(document, $0) }
    }
  }

  /// - Parameter node: `nil` on a single machine.
  @discardableResult
  public func callAsFunction(_ request: JSON, on node: String?, _ gateway: Gateway, tell: @escaping Tell = { _ in })
    async throws -> JSON
  {
    guard let node, node != gateway.membership.node, let relay = gateway.relay else {
      return try await work(request, tell)
    }
    let head = HTTPRequestHead(method: .post, path: path, headers: ["content-type": "application/json"])
    let response = try await relay.ask(node, HTTPRequest(head: head, body: HTTPRequestBody(content: request.bytes())))
    let last = try await response.readLines {
      if let text = $0["progress"]?.stringValue { tell(String(text.prefix(500))) }
    }
    guard let result = last["result"] else {
      throw APIError(.unavailable, "the response of node \(node) is incomplete")
    }
    return result
  }
}

extension Gateway {
  /// The nodes that have a daemon, this one last. A single machine has no name.
  public func daemons() async throws -> [(name: String?, isWorker: Bool)] {
    guard let own = membership.node else { return [(nil, false)] }
    let others = try await store.all(kind: NodeRecord.kind, owner: NodeRecord.owner).filter {
      !$0.isDeleting && $0.metadata.name != own && [.worker, .follower].contains($0.nodeStatus.role)
    }
    return others.map { ($0.metadata.name, $0.nodeStatus.role == .worker) } + [(own, false)]
  }
}

extension HTTPResponse {
  /// Lines of JSON: any number with `progress`, then one with `result` or `error`. The work ends when the client leaves.
  public static func progress(_ work: @escaping @Sendable (@escaping NodeCall.Tell) async throws -> JSON)
    -> HTTPResponse
  {
    let body = Body.stream(length: nil) { writer in
      let (lines, sink) = AsyncStream.makeStream(of: JSON.self, bufferingPolicy: .bufferingNewest(16))
      let working = Task.detached {
        do {
          sink.yield(["result": try await work { sink.yield(["progress": .string($0)]) }])
        } catch { sink.yield((error as? APIError ?? APIError(.failedPrecondition, "\(error)")).json()) }
        sink.finish()
      }
      defer { working.cancel() }
      for await line in lines { try await writer.write(line.bytes() + [10]) }
    }
    return HTTPResponse(headers: ["content-type": "application/x-ndjson"], body: body)
  }

  /// Reads lines of JSON, and throws the error that one of them has.
  ///
  /// - Returns: the last one.
  public func readLines(_ take: @escaping @Sendable (JSON) -> Void) async throws -> JSON {
    let state = Mutex((rest: [UInt8](), last: JSON.null))
    @Sendable func read(_ piece: [UInt8]) throws {
      try state.withLock { state in
        for (index, part) in piece.split(separator: 10, omittingEmptySubsequences: false).enumerated() {
          if index > 0, !state.rest.isEmpty {
            state.last = try JSON.parse(exchange(&state.rest, with: []))
            if let error = APIError(envelope: state.last) { throw error }
            take(state.last)
          }
          state.rest += part
          guard state.rest.count <= 16 << 20 else { throw APIError(.tooLarge, "the answer is too long") }
        }
      }
    }
    switch body {
    case .bytes(let bytes): try read(bytes + [10])
    case .stream(_, let produce): try await produce(HTTPBodyWriter { try read($0) })
    case .none, .file, .upgrade: break
    }
    return state.withLock { $0.last }
  }
}
