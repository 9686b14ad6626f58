import Arguments
import Client
import CommonSchema
import ContainersSchema
import JSON
import Model
import NodeClient

/// `aether logs`
enum LogsCommand {
  private typealias Log = MergedOutput.Log

  static let command = Command(
    "logs", "Print the logs of a workload",
    discussion: """
      The logs of several processes are merged by time, and each line names its process. --tail applies to each.
      --previous shows what ended last: a run that crashed, a revision that was rolled back or replaced, or a cell
      before it was recreated. For a job or automaton it shows the run before, for a machine its last console output.
      --follow reconnects after a lost connection and picks up new replicas. It ends when the workload is deleted, or
      when its only process has ended permanently.
      examples:
        aether logs web --tail 20
        aether logs -f shop -c api          one container, in all replicas of a pod
        aether logs --previous shop         why it crashed or was rolled back
        aether logs machine/dev             also a job, agent, app, automaton or device
        aether logs -f --all -o json        all your processes, for a log shipper
      """,
    options: LogOutput.workloadOptions + [
      .value("container", "c", "NAME", "Only this container of a pod"), .flag("all", nil, "All processes"),
      ResourceCommands.selectorOption,
    ],
    operands: [
      Operand("NAME", "NAME, KIND/NAME or POD/CONTAINER", .optional, completion: .dynamic("workloads:logs"))
    ]
  ) { arguments in
    let name = arguments.operand("NAME")
    let selector = arguments.value("selector")
    guard (name != nil) != arguments.flag("all") || (name == nil && selector != nil) else {
      throw UsageError("either NAME or --all is needed", path: arguments.path)
    }
    guard name != nil || !arguments.isGiven("container") else {
      throw UsageError("--container needs the NAME of a pod", path: arguments.path)
    }
    try LogOutput.check(arguments)
    let client = try APIClient(arguments)
    let output = try MergedOutput(arguments, client)
    guard let name else {
      try await output.print(logs(arguments, client)) { try await logs(arguments, client) }
      return 0
    }
    let match: V1.WorkloadMatch
    do { match = try await client.workload(name, for: .logs) } catch let error as APIError
      where error.code == .notFound || error.code == .forbidden
    {
      /// Returns the logs of the processes inside `name`. Permissions on those processes are enough for this, without
      /// any on the workload around them.
      func logsInside() async throws -> [Log] {
        try await logs(arguments, client).filter { $0.name.hasPrefix(name + "/") }
      }
      guard let first = try? await logsInside(), !first.isEmpty else { throw error }
      try await output.print(first, list: logsInside)
      return 0
    }
    return try await print(match, container: container(of: match, name, arguments, client), output, arguments, client)
  }

  /// Prints the logs of a workload, merged if it has several, and returns the command's exit status.
  private static func print(
    _ match: V1.WorkloadMatch, container: String?, _ output: MergedOutput, _ arguments: ParsedArguments,
    _ client: APIClient
  ) async throws -> Int32 {
    let hasSelector = arguments.isGiven("selector")
    if !match.several, !hasSelector, let log = match.parts.first {
      return try await LogOutput.run(arguments) { _ in log.route + "?" }
    }
    if arguments.flag("previous"), !hasSelector {
      // Only the daemon knows the processes that are gone.
      let query = container.map { "container=\(APIClient.segment($0))&" } ?? ""
      return try await LogOutput.run(arguments) { try await $0.kind(match.kind).path(match.name) + "/logs?" + query }
    }
    func parts() async throws -> [V1.WorkloadPart] {
      try await client.workload(match.name + (container.map { "/" + $0 } ?? ""), kind: match.kind, for: .logs).parts
    }
    /// Returns the logs of those parts that match `--selector`.
    func chosen(_ parts: [V1.WorkloadPart]) async throws -> [Log] {
      let own = parts.map { Log(name: $0.name, route: $0.route) }
      return hasSelector ? try await logs(arguments, client).filter(Set(own).contains) : own
    }
    let first = arguments.isGiven("container") ? try await parts() : match.parts
    guard !first.isEmpty || arguments.flag("follow") else {
      throw APIError(
        .notFound, "\(match.kind.lowercased()) \(match.name) has no processes; --previous shows those that it had")
    }
    try await output.print(chosen(first)) {
      do { return try await chosen(parts()) } catch let error as APIError where error.code == .notFound {
        // A pod that has lost the container may get it back.
        guard container != nil else { return nil }
        do { _ = try await client.workload(match.name, kind: match.kind, for: .logs) } catch let error as APIError
          where error.code == .notFound
        {
          return nil
        }
        return []
      }
    }
    return 0
  }

  /// Returns the container that `--container` or `POD/CONTAINER` names, if any.
  private static func container(
    of match: V1.WorkloadMatch, _ word: String, _ arguments: ParsedArguments, _ client: APIClient
  ) async throws -> String? {
    let given = arguments.value("container")
    guard match.kind == V1.Pod.kind else {
      guard given == nil else {
        throw UsageError(
          "--container is only for pods, not for \(match.kind.lowercased()) \(match.name)", path: arguments.path)
      }
      return nil
    }
    if word == match.name { return given }
    let words = word.split(separator: "/", maxSplits: 1).map(String.init)
    if words.last == match.name, (try? await client.kind(words[0]))?.kind == match.kind { return given }
    guard given == nil else { throw UsageError("use either POD/CONTAINER or --container", path: arguments.path) }
    return ResourceName.leaf(word)
  }

  /// Returns the logs of all processes that match the options.
  private static func logs(_ arguments: ParsedArguments, _ client: APIClient) async throws -> [Log] {
    let kind = try await client.kind(V1.Process.kind)
    let container = arguments.value("container")
    return try await client.list(kind, selector: arguments.value("selector")).items.filter { process in
      let labels = process.metadata.labels
      // The previous log of a job's run is that of another process.
      if arguments.flag("previous"), labels["aether/job"] != nil { return false }
      return container == nil || labels["aether/container"] == container
    }.map { Log(name: $0.metadata.name, route: kind.path($0.metadata.name) + "/logs") }
  }
}
