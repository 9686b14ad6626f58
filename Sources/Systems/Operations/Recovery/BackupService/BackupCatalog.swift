import Async
import BackupFormat
import ClusterAPI
import Gateway
import JSON
import Model
import OperationsSchema

/// Lists and verifies the backups of all nodes. It runs on the leader.
struct BackupCatalog: Sendable {
  private static let listingTimeout = Duration.seconds(25)

  let sources: BackupSources
  let calls: BackupCalls
  let gateway: Gateway

  /// Lists the backups in the order in which they were made. A repository that fails is named among the problems.
  func list() async -> V1.BackupRuns {
    let listings = sources.all.map { source in (source, Task { try await list(source) }) }
    var lists: [[V1.BackupRuns.Item]] = []
    var problems: [String] = []
    for (source, listing) in listings {
      do { lists.append(try await listing.value) } catch {
        if !source.isEmpty(given: error) { problems.append(source.prefix + error.message) }
      }
    }
    return V1.BackupRuns(items: Self.merge(lists), problems: problems)
  }

  private func list(_ source: BackupSource) async throws -> [V1.BackupRuns.Item] {
    let answer = try await withDeadline(Self.listingTimeout, of: "listing the backups", report: { _ in }) { report in
      try await calls.list(source.reader.request.json, on: source.reader.node, gateway, onProgress: report)
    }
    return (answer.arrayValue ?? []).map { V1.BackupRuns.Item($0.with(["node": source.node.map(JSON.string)])) }
  }

  /// Merges lists that are each in the right order. Dates are compared only where the lists leave the order open.
  static func merge(_ lists: [[V1.BackupRuns.Item]]) -> [V1.BackupRuns.Item] {
    var queues = lists.map { $0[...] }
    // For each id, the number of its items that still have another item before them.
    var waiting: [String: Int] = [:]
    for item in queues.flatMap({ $0.dropFirst() }) { waiting[item.id, default: 0] += 1 }
    var merged: [V1.BackupRuns.Item] = []
    while true {
      let heads = queues.indices.compactMap { index in queues[index].first.map { (index: index, id: $0.id) } }
      let ready = heads.filter { waiting[$0.id, default: 0] == 0 }
      guard let next = (ready.isEmpty ? heads : ready).min(by: { $0.id < $1.id }) else { return merged }
      merged.append(queues[next.index].removeFirst())
      if let head = queues[next.index].first { waiting[head.id, default: 1] -= 1 }
    }
  }

  /// Reads and checks the repositories of the nodes that are in the cluster.
  func verify(_ report: @escaping NodeCall.ProgressHandler) async throws {
    try await withDeadline(sources.spec.timeout, of: "the verification", report: report) { report in
      for source in sources.members {
        do {
          try await calls.verify(source.reader.request.json, on: source.reader.node, gateway) {
            report(source.prefix + $0)
          }
        } catch let error as APIError {
          if !source.isEmpty(given: error) { throw APIError(error.code, source.prefix + error.message) }
        }
      }
    }
  }
}

/// Runs `work`, and cancels it after `timeout`. The error then gives the last difficulty that it has reported.
func withDeadline<Value: Sendable>(
  _ timeout: Duration, of activity: String, report: @escaping NodeCall.ProgressHandler,
  _ work: @escaping @Sendable (@escaping NodeCall.ProgressHandler) async throws -> Value
) async throws -> Value {
  let progress = RunProgress(report)
  guard let value = try await withTimeout(timeout, { try await work(progress.note) }) else {
    throw APIError(.requestTimeout, "\(activity) did not finish within \(timeout) (\(progress.text))")
  }
  return value
}
