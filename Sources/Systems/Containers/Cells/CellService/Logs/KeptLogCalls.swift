import Async
import Bytes
import ClusterAPI
import Gateway
import HTTPServer
import JSON
import Model
import Node

/// The kept logs of any node. A node of `nil` is this one.
struct KeptLogCalls: Sendable {
  /// For the answer of one node.
  private static let patience = Duration.seconds(5)

  private let listing: NodeCall
  private let reading: NodeCall
  private let holding: NodeCall
  private let removing: NodeCall

  init(_ files: KeptLogFiles) {
    listing = NodeCall("kept-logs") { request, _ in .array(files.logs(of: LogHolder(request)).map(\.json)) }
    reading = NodeCall("kept-log") { request, _ in
      .string(Base64.encode(try await files.read(request["process"].text, LogHolder(request))))
    }
    holding = NodeCall("kept-log-holders") { _, _ in .array(files.holders.map(\.json)) }
    removing = NodeCall("kept-log-removal") { request, _ in
      try await files.remove(LogHolder(request))
      return true
    }
  }

  var routes: [Route] { [listing, reading, holding, removing].map(\.route) }

  struct Found: Sendable {
    var logs: [(log: KeptLog, node: String?)] = []
    /// Why a node that may have more has not answered.
    var failure: APIError?
  }

  /// Replicas may have run on any node; the logs of other processes are asked for on their own node.
  func find(_ holder: LogHolder, _ gateway: Gateway) async throws -> Found {
    let asksAll = gateway.membership.isLeader && holder.isReplicated
    let nodes = asksAll ? try await gateway.daemons().map(\.name) : [nil]
    return await withTaskGroup(of: Found.self) { group in
      for node in nodes {
        group.addTask {
          do {
            return Found(logs: try await ask(listing, holder.json, on: node, gateway).items.map { (KeptLog($0), node) })
          } catch { return Found(failure: APIError(wrapping: error)) }
        }
      }
      var all = Found()
      for await found in group {
        all.logs += found.logs
        all.failure = all.failure ?? found.failure
      }
      return all
    }
  }

  func lines(of process: String, _ holder: LogHolder, on node: String?, _ gateway: Gateway) async throws -> [LogEntry] {
    let answer = try await ask(reading, holder.json.with(["process": .string(process)]), on: node, gateway)
    return try Base64.decode(answer.text).split(separator: 0x0A).compactMap(LogEntry.init(line:))
  }

  func holders(on node: String?, _ gateway: Gateway) async throws -> [LogHolder] {
    try await ask(holding, [:], on: node, gateway).items.map { LogHolder($0) }
  }

  func remove(_ holder: LogHolder, on node: String?, _ gateway: Gateway) async throws {
    _ = try await ask(removing, holder.json, on: node, gateway)
  }

  private func ask(_ call: NodeCall, _ request: JSON, on node: String?, _ gateway: Gateway) async throws -> JSON? {
    guard let answer = try await atMost(Self.patience, { try await call(request, on: node, gateway) }) else {
      throw APIError(.unavailable, "\(node.map { "node \($0)" } ?? "the node") does not answer")
    }
    return answer
  }
}
