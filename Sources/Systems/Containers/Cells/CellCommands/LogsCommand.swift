import Arguments
import Client
import CommonSchema
import ContainersSchema
import Glibc
import JSON
import Model
import NodeClient

/// `aether logs`
enum LogsCommand {
  static let command = Command(
    "logs", "Print the output of a process, with its history",
    discussion: """
      examples:
        aether logs hello/web --tail 20
        aether logs -f hello/web
        aether logs -f web                  all processes of a cell, deployment or pod, each line with the name
        aether logs shop/api                a container in all replicas of a pod
        aether logs agent/scout             also a job, machine, app or device
        aether logs -f --all -o json        all of yours, for a log shipper
      With -f it reconnects when the connection is lost. For one process it ends when that has ended for good or is
      deleted; for several it takes up new ones.
      """,
    options: LogOutput.options + [.flag("all", nil, "All processes"), ResourceCommands.selectorOption],
    operands: [
      Operand(
        "PROCESS", "such as hello/web; or a cell, deployment, pod or POD/CONTAINER", .optional,
        completion: .dynamic("processes"))
    ]
  ) { arguments in
    let (name, selector) = (arguments.operand("PROCESS"), arguments.value("selector"))
    guard (name != nil) != arguments.flag("all") || (name == nil && selector != nil) else {
      throw UsageError("either PROCESS or --all is needed", path: arguments.path)
    }
    try LogOutput.check(arguments)
    let client = try APIClient(arguments)
    guard let name else {
      return try await print(all: logs(selector, client), arguments) { try await logs(selector, client) }
    }
    let match: V1.WorkloadMatch
    do { match = try await client.workload(name, for: .logs) } catch let error as APIError
      where error.code == .notFound || error.code == .forbidden
    {
      // Rights on processes are enough to name what they are inside of.
      func inside() async throws -> [Log] { try await logs(selector, client).filter { $0.name.hasPrefix(name + "/") } }
      guard let first = try? await inside(), !first.isEmpty else { throw error }
      return try await print(all: first, arguments, list: inside)
    }
    if !match.several, selector == nil, let log = match.parts.first {
      return try await LogOutput.run(arguments) { _ in log.route + "?" }
    }
    guard !match.parts.isEmpty || arguments.flag("follow") else {
      throw APIError(.notFound, "\(match.kind.lowercased()) \(match.name) has no processes")
    }
    func chosen(_ match: V1.WorkloadMatch) async throws -> [Log] {
      let own = match.parts.map { Log(name: $0.name, route: $0.route) }
      return selector == nil ? own : try await logs(selector, client).filter(Set(own).contains)
    }
    return try await print(all: chosen(match), arguments) { try await chosen(client.workload(name, for: .logs)) }
  }

  private struct Log: Hashable {
    let name: String
    let route: String
  }

  /// Those of all processes that fit.
  private static func logs(_ selector: String?, _ client: APIClient) async throws -> [Log] {
    let kind = try await client.kind(V1.Process.kind)
    return try await client.list(kind, selector: selector).items.map {
      Log(name: $0.metadata.name, route: kind.path($0.metadata.name) + "/logs")
    }
  }

  private static func print(all logs: [Log], _ arguments: ParsedArguments, list: () async throws -> [Log]) async throws
    -> Int32
  {
    if arguments.flag("follow") { try await follow(logs, arguments, list: list) }
    var unreachable: APIError?
    for log in logs {
      if let error = try await print(log, arguments, isNew: false), error.code == .unavailable { unreachable = error }
    }
    if let unreachable { throw unreachable }
    return 0
  }

  /// - Returns: why it has no log now.
  private static func print(_ log: Log, _ arguments: ParsedArguments, isNew: Bool) async throws -> APIError? {
    do {
      _ = try await LogOutput.run(arguments, of: log.name, isWhole: isNew) { _ in log.route + "?" }
      return nil
    } catch let error as APIError where [.notFound, .failedPrecondition, .unavailable].contains(error.code) {
      return error
    }
  }

  /// Follows these processes, and those that appear later, until it is interrupted.
  private static func follow(_ first: [Log], _ arguments: ParsedArguments, list: () async throws -> [Log])
    async throws
  {
    var (names, followed) = (first, Set<Log>())
    try await withThrowingDiscardingTaskGroup { group in
      // The failure of one log cancels the group.
      while !group.isCancelled {
        followed.formIntersection(names)
        for name in names where followed.insert(name).inserted {
          group.addTask {
            // One that is declared may not have started yet.
            for _ in 0..<3600 {
              if try await print(name, arguments, isNew: !first.contains(name)) == nil { return }
              try await Task.sleep(for: .seconds(1))
            }
          }
        }
        try await Task.sleep(for: .seconds(1))
        // The daemon may be away.
        names = (try? await list()) ?? names
      }
    }
  }
}
