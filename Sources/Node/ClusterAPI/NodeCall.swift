import ClusterSchema
import Gateway
import HTTP
import HTTPServer
import JSON
import Model
import Synchronization

/// A remote call from a service on the leader to the same service on any node. Clients cannot make it.
public struct NodeCall: Sendable {
  /// A function that receives a line of progress.
  public typealias ProgressHandler = @Sendable (String) -> Void
  public typealias Work = @Sendable (_ request: JSON, _ onProgress: @escaping ProgressHandler) async throws -> JSON

  private let path: String
  private let work: Work

  public init(_ name: String, _ work: @escaping Work) {
    path = "/node/" + name
    self.work = work
  }

  /// The route by which a node receives the call.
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

  /// Runs the work on a node and returns its result.
  ///
  /// - Parameter node: The name of the node, or `nil` outside a cluster.
  @discardableResult
  public func callAsFunction(
    _ request: JSON, on node: String?, _ gateway: Gateway, onProgress: @escaping ProgressHandler = { _ in }
  ) async throws -> JSON {
    guard let node, node != gateway.membership.node, let relay = gateway.relay else {
      return try await work(request, onProgress)
    }
    let head = HTTPRequestHead(method: .post, path: path, headers: ["content-type": "application/json"])
    let response = try await relay.ask(node, HTTPRequest(head: head, body: HTTPRequestBody(content: request.bytes())))
    let last = try await response.readLines {
      if case .progress(let text) = ProgressLine($0) { onProgress(String(text.prefix(500))) }
    }
    guard case .result(let result) = ProgressLine(last) else {
      throw APIError(.unavailable, "the response of node \(node) is incomplete")
    }
    return result
  }
}

/// A line of a response that reports progress. A failure is sent as the envelope of an `APIError` instead.
enum ProgressLine: Equatable {
  case progress(String)
  case result(JSON)

  /// Returns `nil` for a line that holds neither progress nor a result.
  init?(_ json: JSON) {
    if let result = json["result"] {
      self = .result(result)
    } else if let text = json["progress"]?.stringValue {
      self = .progress(text)
    } else {
      return nil
    }
  }

  var json: JSON {
    switch self {
    case .progress(let text): ["progress": .string(text)]
    case .result(let result): ["result": result]
    }
  }
}

extension Gateway {
  /// Returns the nodes that run a daemon, with this node last. Outside a cluster, the only node has no name.
  public func daemons() async throws -> [(name: String?, isWorker: Bool)] {
    guard let ownName = membership.node else { return [(nil, false)] }
    let others = try await store.all(V1.Node.self, owner: NodeRecord.owner).filter {
      !$0.isDeleting && $0.metadata.name != ownName && [.worker, .follower].contains($0.status.role)
    }
    return others.map { ($0.metadata.name, $0.status.role == .worker) } + [(ownName, false)]
  }
}

extension HTTPResponse {
  /// Returns a response that runs `work` and streams lines of JSON: any number with `progress`, then one with `result`
  /// or `error`. The work is cancelled when the client disconnects.
  public static func progress(_ work: @escaping @Sendable (@escaping NodeCall.ProgressHandler) async throws -> JSON)
    -> HTTPResponse
  {
    let body = Body.stream(length: nil) { writer in
      let (lines, sink) = AsyncStream.makeStream(of: JSON.self, bufferingPolicy: .bufferingNewest(16))
      let task = Task.detached {
        do {
          let result = try await work { sink.yield(ProgressLine.progress($0).json) }
          sink.yield(ProgressLine.result(result).json)
        } catch { sink.yield((error as? APIError ?? APIError(.failedPrecondition, "\(error)")).json()) }
        sink.finish()
      }
      defer { task.cancel() }
      for await line in lines { try await writer.write(line.bytes() + [UInt8(ascii: "\n")]) }
    }
    return HTTPResponse(headers: ["content-type": "application/x-ndjson"], body: body)
  }

  /// Passes each line of JSON in the body to `onLine`, and throws if a line holds an error.
  ///
  /// - Returns: The last line.
  public func readLines(_ onLine: @escaping @Sendable (JSON) -> Void) async throws -> JSON {
    let state = Mutex((rest: [UInt8](), last: JSON.null))
    @Sendable func read(_ piece: [UInt8]) throws {
      try state.withLock { state in
        let parts = piece.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false)
        for (index, part) in parts.enumerated() {
          if index > 0, !state.rest.isEmpty {
            state.last = try JSON.parse(exchange(&state.rest, with: []))
            if let error = APIError(envelope: state.last) { throw error }
            onLine(state.last)
          }
          state.rest += part
          guard state.rest.count <= 16 << 20 else { throw APIError(.tooLarge, "the answer is too long") }
        }
      }
    }
    switch body {
    case .bytes(let bytes): try read(bytes + [UInt8(ascii: "\n")])
    case .stream(_, let produce): try await produce(HTTPBodyWriter { try read($0) })
    case .none, .file, .upgrade: break
    }
    return state.withLock { $0.last }
  }
}
