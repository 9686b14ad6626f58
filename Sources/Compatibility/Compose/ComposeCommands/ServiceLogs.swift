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

/// The output of services, each line with the name of its service.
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
  /// Empty: all.
  private let services: [String]
  private let arguments: ParsedArguments
  /// `nil`: as the options say.
  private let since: Timestamp?
  /// It only waits for the end of the services.
  var isSilent = false

  init(_ application: Application, _ services: [String], _ arguments: ParsedArguments, since: Timestamp? = nil) {
    (self.application, self.services, self.arguments, self.since) = (application, services, arguments, since)
  }

  /// - Returns: false if it has no log, or no longer.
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

  private struct Stage: Sendable, Equatable {
    var isWorking = true
    /// How often the daemon has reported a change, or a log has ended.
    var changeCount = 0
  }

  private enum Event {
    case worked
    /// - Parameter stage: as it was before they were read.
    case listed([Pod], stage: Stage)
    case ended(uid: String, at: Timestamp?)
  }

  /// Also takes up processes that start later. Ends when `work` is done, and all have ended.
  ///
  /// - Throws: also if the daemon refuses the caller, or stays down.
  func follow(while work: @escaping @Sendable () async throws -> Void) async throws {
    let monitor = Monitor(Stage())
    let list: @Sendable () async throws -> Event = {
      let stage = monitor.value
      return .listed(try await application.podsAfterOutage(), stage: stage)
    }
    try await withThrowingTaskGroup(of: Event.self) { group in
      group.addTask {
        try await work()
        return .worked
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
        case .worked: monitor.update { $0.isWorking = false }
        case .ended(let uid, let time):
          followed.remove(uid)
          if let time { printed[uid]?.until = time } else { printed[uid] = nil }
          monitor.update { $0.changeCount += 1 }
        case .listed(let pods, let stage):
          var isBusy = stage.isWorking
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
            try await monitor.wait { $0 != stage }
            return try await list()
          }
        }
      }
    }
  }
}
