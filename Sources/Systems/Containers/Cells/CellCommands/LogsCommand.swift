import NodeClient
import Arguments
import Client
import Glibc
import JSON
import Model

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
    var (name, selector) = (arguments.operand("PROCESS"), arguments.value("selector"))
    guard (name != nil) != arguments.flag("all") || (name == nil && selector != nil) else {
      throw UsageError("either PROCESS or --all is needed", path: arguments.path)
    }
    try LogOutput.check(arguments)
    let client = try APIClient(arguments)
    if let word = name, let pod = try await Target.pod(named: word, client: client) {
      (name, selector) = (pod.name, pod.selector + (selector.map { "," + $0 } ?? ""))
    }
    if let name, name.contains("/"), selector == nil {
      do { return try await LogOutput.run(arguments) { _ in route(name) } } catch let error as APIError
        where error.code == .notFound
      {
        if try await Workload.processes(in: name, client).isEmpty { throw error }
      }
    }
    let names = try await Workload.processes(in: name, selector: selector, client)
    // The only process of a cell; or the error that there is none.
    if let name, selector == nil, names.count <= 1, names.allSatisfy({ ResourceName.parent($0) == name }) {
      return try await LogOutput.run(arguments) { _ in route(names.first ?? name) }
    }
    guard arguments.flag("follow") else {
      for name in names { try await print(name, arguments, isNew: false) }
      return 0
    }
    try await follow(names, arguments) { try await Workload.processes(in: name, selector: selector, client) }
    return 0
  }

  private static func route(_ process: String) -> String { "/v1/processes/\(APIClient.segment(process))/logs?" }

  /// - Returns: false if it has no log, or no longer.
  @discardableResult
  private static func print(_ process: String, _ arguments: ParsedArguments, isNew: Bool) async throws -> Bool {
    do {
      _ = try await LogOutput.run(arguments, of: process, isWhole: isNew) { _ in route(process) }
      return true
    } catch let error as APIError where [.notFound, .failedPrecondition, .unavailable].contains(error.code) {
      return false
    }
  }

  /// Follows these processes, and those that appear later, until it is interrupted.
  private static func follow(_ first: [String], _ arguments: ParsedArguments, list: () async throws -> [String])
    async throws
  {
    var (names, followed) = (first, Set<String>())
    try await withThrowingDiscardingTaskGroup { group in
      while true {
        followed.formIntersection(names)
        for name in names where followed.insert(name).inserted {
          group.addTask {
            // One that is declared may not have started yet.
            for _ in 0..<3600 {
              if try await print(name, arguments, isNew: !first.contains(name)) { return }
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
