import Arguments
import Async
import Client
import CommonSchema
import ComposeFormat
import ComposePlanning
import ContainersSchema
import JSON
import Model
import NodeClient

/// Prints the output of services, with the name of its service before each line.
struct ServiceLogs: Sendable {
  static let styleOptions: [Option] = [
    .flag("no-log-prefix", nil, "Print the lines without the name of their service"),
    .flag("no-color", nil, "Accepted for compatibility; the names of services are never colored"),
  ]

  static let command = Command(
    "logs", "Print the logs of services",
    discussion: "Here -f means --follow. To name a Compose file, use --file, or put -f before logs.",
    options: LogOutput.options + styleOptions, operands: [ComposeCommands.services]
  ) { arguments in
    try LogOutput.check(arguments)
    let scope = try await Scope(arguments)
    let application = scope.application
    let logs = ServiceLogs(application, scope.named, arguments)
    let pods = try await scope.pods()
    if arguments.flag("follow") {
      try await logs.follow {}
    } else {
      let all = pods.flatMap { pod in
        pod.processes(of: logs.services).map {
          MergedOutput.Log(name: pod.title(of: $0), route: Application.path(V1.Process.kind, $0.name) + "/logs")
        }
      }
      try await MergedOutput(arguments, application.client).print(all) { all }
    }
    return 0
  }

  let application: Application
  /// The services whose output is printed. An empty list means all services.
  private let services: [String]
  private let arguments: ParsedArguments
  /// The time from which output is printed, or `nil` to let the options decide.
  private let since: Timestamp?
  /// Whether ``follow(while:)`` prints nothing, and only waits for the services to end.
  var isSilent = false

  init(_ application: Application, _ services: [String], _ arguments: ParsedArguments, since: Timestamp? = nil) {
    self.application = application
    self.services = services
    self.arguments = arguments
    self.since = since
  }

  /// Prints the log of one process until the log ends.
  ///
  /// - Returns: `false` if the process has no log, or the log has become unavailable.
  private func follow(_ process: Fetched<V1.Process>, of pod: Pod, since: Timestamp?) async throws -> Bool {
    let route = Application.path(V1.Process.kind, process.name) + "/logs?"
    do {
      _ = try await LogOutput.run(arguments, of: pod.title(of: process), follows: true, since: since, drains: true) {
        _ in route
      }
      return true
    } catch let error as APIError where [.notFound, .failedPrecondition, .unavailable].contains(error.code) {
      return false
    }
  }

  /// The state whose changes make ``follow(while:)`` list the pods again.
  private struct FollowState: Sendable, Equatable {
    /// Whether the caller's `work` is still running.
    var isWorking = true
    /// How often the daemon has reported a change, or a log has ended.
    var changeCount = 0
  }

  /// The result of one child task of ``follow(while:)``.
  private enum Event {
    case workFinished
    /// The pods have been listed. `state` is from before the listing.
    case listed([Pod], state: FollowState)
    /// The log of a process has ended. The time is `nil` if the log was unavailable.
    case ended(uid: String, at: Timestamp?)
  }

  /// Runs `work` and prints the logs of the services, including those of processes that start later. Returns when
  /// `work` is done and all processes have ended.
  ///
  /// - Throws: If `work` throws, or if the daemon refuses the caller or stays down.
  func follow(while work: @escaping @Sendable () async throws -> Void) async throws {
    let monitor = Monitor(FollowState())
    let list: @Sendable () async throws -> Event = {
      let state = monitor.value
      return .listed(try await application.podsAfterOutage(), state: state)
    }
    try await withThrowingTaskGroup(of: Event.self) { group in
      group.addTask {
        try await work()
        return .workFinished
      }
      group.addTask {
        try await application.watch { monitor.update { $0.changeCount += 1 } }
        throw CancellationError()
      }
      group.addTask(operation: list)
      var isFirst = true
      var followed = Set<String>()
      // A process that is started again is followed from where its last run ended.
      var printed: [String: (run: Timestamp?, until: Timestamp?)] = [:]
      while let event = try await group.next() {
        switch event {
        case .workFinished: monitor.update { $0.isWorking = false }
        case .ended(let uid, let time):
          followed.remove(uid)
          if let time { printed[uid]?.until = time } else { printed[uid] = nil }
          monitor.update { $0.changeCount += 1 }
        case .listed(let pods, let state):
          var isBusy = state.isWorking
          // The log of a stopped process stays open for its next start.
          var stopped = Set<String>()
          for pod in pods where services.isEmpty || pod.services.contains(where: services.contains) {
            let processes = pod.processes(of: services)
            isBusy = isBusy || !pod.resource.isObserved || pod.resource.phase == "Progressing" && processes.isEmpty
            for process in processes {
              let uid = process.metadata.uid
              let status = process.status
              let run = process.phase == "Stopped" ? status.lastExit?.startedAt : status.startedAt
              isBusy = isBusy || !process.isAtRest || !process.isObserved
              if process.phase == "Stopped" { stopped.insert(uid) }
              guard !isSilent, run != nil, printed[uid]?.run != run, followed.insert(uid).inserted else { continue }
              let begin = printed[uid]?.until ?? since ?? (isFirst ? nil : Timestamp(milliseconds: 0))
              printed[uid] = (run, begin)
              group.addTask {
                .ended(uid: uid, at: try await follow(process, of: pod, since: begin) ? .now() : nil)
              }
            }
          }
          isFirst = false
          guard isBusy || !followed.isSubset(of: stopped) else { return group.cancelAll() }
          group.addTask {
            // Changes come in bursts.
            try await Task.sleep(for: .milliseconds(300))
            try await monitor.wait { $0 != state }
            return try await list()
          }
        }
      }
    }
  }
}
