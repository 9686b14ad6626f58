import Async
import Bytes
import ClusterAPI
import Gateway
import HTTPServer
import JSON
import Model
import Node

/// The remote calls that reach the kept logs on any node. A `node` of `nil` means this node.
struct KeptLogCalls: Sendable {
  /// How long to wait for the answer of one node.
  private static let timeout = Duration.seconds(5)
  private static let invalidAnswer = APIError(.unavailable, "a node has sent an invalid answer about kept logs")

  private let listCall: NodeCall
  private let readCall: NodeCall
  private let holdersCall: NodeCall
  private let removeCall: NodeCall

  init(_ files: KeptLogFiles) {
    listCall = NodeCall("kept-logs") { request, _ in .array(files.logs(of: try Self.holder(in: request)).map(\.json)) }
    readCall = NodeCall("kept-log") { request, _ in
      guard let process = request["process"]?.stringValue else { throw APIError.invalid("process", "is missing") }
      return .string(Base64.encode(try await files.read(process, Self.holder(in: request))))
    }
    holdersCall = NodeCall("kept-log-holders") { _, _ in .array(files.holders.map(\.json)) }
    removeCall = NodeCall("kept-log-removal") { request, _ in
      try await files.remove(Self.holder(in: request))
      return true
    }
  }

  private static func holder(in request: JSON) throws(APIError) -> LogHolder {
    guard let holder = LogHolder(json: request) else { throw APIError(.invalid, "the request names no workload") }
    return holder
  }

  var routes: [Route] { [listCall, readCall, holdersCall, removeCall].map(\.route) }

  /// The logs that the nodes have reported.
  struct SearchResult: Sendable {
    var logs: [(log: KeptLog, node: String?)] = []
    /// The error of a node that did not answer and may have more logs.
    var failure: APIError?
  }

  /// Returns the kept logs of a holder. The leader asks every node about replicas, which may have run anywhere.
  /// Otherwise only this node is asked.
  func find(_ holder: LogHolder, _ gateway: Gateway) async throws -> SearchResult {
    let asksAll = gateway.membership.isLeader && holder.isReplicated
    let nodes = asksAll ? try await gateway.daemons().map(\.name) : [nil]
    return await withTaskGroup(of: SearchResult.self) { group in
      for node in nodes {
        group.addTask {
          do {
            let answer = try await ask(listCall, holder.json, on: node, gateway)
            guard let logs = answer?.decodedItems(KeptLog.init(json:)) else { throw Self.invalidAnswer }
            return SearchResult(logs: logs.map { ($0, node) })
          } catch { return SearchResult(failure: APIError(wrapping: error)) }
        }
      }
      var all = SearchResult()
      for await found in group {
        all.logs += found.logs
        all.failure = all.failure ?? found.failure
      }
      return all
    }
  }

  func lines(of process: String, _ holder: LogHolder, on node: String?, _ gateway: Gateway) async throws -> [LogEntry] {
    let answer = try await ask(readCall, holder.json.with(["process": .string(process)]), on: node, gateway)
    guard let encoded = answer?.stringValue else { throw Self.invalidAnswer }
    return try Base64.decode(encoded).split(separator: 0x0A).compactMap(LogEntry.init(line:))
  }

  func holders(on node: String?, _ gateway: Gateway) async throws -> [LogHolder] {
    let answer = try await ask(holdersCall, [:], on: node, gateway)
    guard let holders = answer?.decodedItems(LogHolder.init(json:)) else { throw Self.invalidAnswer }
    return holders
  }

  func remove(_ holder: LogHolder, on node: String?, _ gateway: Gateway) async throws {
    _ = try await ask(removeCall, holder.json, on: node, gateway)
  }

  /// Makes a call to a node, and throws if it does not answer within the timeout.
  private func ask(_ call: NodeCall, _ request: JSON, on node: String?, _ gateway: Gateway) async throws -> JSON? {
    guard let answer = try await withTimeout(Self.timeout, { try await call(request, on: node, gateway) }) else {
      throw APIError(.unavailable, "\(node.map { "node \($0)" } ?? "the node") does not answer")
    }
    return answer
  }
}
