import Arguments
import Async
import Client
import CommonSchema
import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import Model

/// Implements `up --abort-on-container-exit` and the related options: the first container that exits stops all
/// services.
struct AbortOnExit: Sendable {
  private struct Exit: Sendable {
    var service: String
    var status: Int32
  }

  /// The progress of the startup, which the task that looks for exits waits on.
  private struct StartupState: Sendable, Equatable {
    /// The pods that have been updated so far.
    var pods: Set<String> = []
    var isStarted = false
    /// The number of changes that the daemon has reported.
    var changeCount = 0
  }

  private let watchedServices: [String]
  /// Whether only an exit with a non-zero status stops the services.
  private let needsFailure: Bool
  /// The service whose exit status the command returns. If it is `nil`, that is the service that exits first.
  private let exitCodeService: String?

  /// Returns `nil` if no option asks for an abort.
  init?(_ arguments: ParsedArguments, watching services: [String]) {
    exitCodeService = arguments.value("exit-code-from")
    needsFailure = arguments.flag("abort-on-container-failure")
    watchedServices = services + arguments.all("exit-code-from")
    guard exitCodeService != nil || needsFailure || arguments.flag("abort-on-container-exit") else { return nil }
  }

  /// Returns the time of each process's last exit, by its UID. Those of earlier runs do not count, and are recognized in
  /// this way because the node's clock may differ from this host's.
  func lastExits(in application: Application) async throws -> [String: Timestamp] {
    let exits = try await application.pods().flatMap(\.processes).compactMap { process in
      process.status.lastExit.map { (process.metadata.uid, $0.finishedAt) }
    }
    return Dictionary(exits) { $1 }
  }

  /// Follows the startup, waits for the first exit that counts, and then stops all services.
  ///
  /// - Parameters:
  ///   - stop: The request that stops the services.
  ///   - then: Runs from the end of the startup until the abort.
  /// - Returns: The exit status of the command.
  func run(
    _ startup: ProjectRun, of workloads: [Translation.Workload], after earlierExits: [String: Timestamp],
    stopping stop: V1.ComposeRequest, then: @escaping @Sendable () async throws -> Void
  ) async throws -> Int32 {
    let application = startup.application
    let state = Monitor(StartupState())
    let awaitedServices = workloads.flatMap(\.dependencies).filter { $0.condition == .completed }.map(\.service)
    let first: Exit? = try await race {
      try await startup.follow { pod in state.update { _ = $0.pods.insert(pod) } }
      state.update { state in
        state.pods.formUnion(workloads.map(\.name))
        state.isStarted = true
      }
      try await then()
      try await untilCancelled()
      return nil
    } against: {
      try await race {
        try await application.watch { state.update { $0.changeCount += 1 } }
        return nil
      } against: {
        try await firstExit(after: earlierExits, state, awaitedServices: awaitedServices, in: application)
      }
    }
    if let first {
      Progress.print("service \(first.service) exited with status \(first.status); stopping all services")
      try await application.perform(stop)
    }
    guard let exitCodeService, exitCodeService != first?.service else { return first?.status ?? 0 }
    let statuses = try await application.pods().flatMap { $0.processes(of: [exitCodeService]) }.compactMap {
      Self.exit(of: $0, after: earlierExits)?.status
    }
    // A service that has never run, such as a test suite, counts as failed.
    return statuses.max() ?? max(first?.status ?? 1, 1)
  }

  /// Returns the last exit of a process, unless it is one of `earlierExits`.
  private static func exit(of process: Fetched<V1.Process>, after earlierExits: [String: Timestamp]) -> V1.ProcessExit?
  {
    process.status.lastExit.flatMap { $0.finishedAt == earlierExits[process.metadata.uid] ? .none : $0 }
  }

  /// Waits for the first exit that should stop the services.
  ///
  /// - Parameter awaitedServices: The services that others wait for to complete. Their success is part of the startup.
  /// - Returns: `nil` if all watched processes have ended without such an exit.
  private func firstExit(
    after earlierExits: [String: Timestamp], _ monitor: Monitor<StartupState>, awaitedServices: [String],
    in application: Application
  ) async throws -> Exit? {
    while true {
      let state = monitor.value
      var exits: [(time: Timestamp, exit: Exit)] = []
      var haveAllEnded = state.isStarted
      for pod in try await application.podsAfterOutage() where state.pods.contains(pod.name) {
        for process in pod.processes(of: watchedServices) {
          haveAllEnded = haveAllEnded && process.isAtRest
          guard pod.resource.isObserved, process.name.hasPrefix("\(pod.name)/v\(pod.revision)-"),
            let processExit = Self.exit(of: process, after: earlierExits)
          else { continue }
          // The startup reports a program that cannot be started, and a restart does not count as an exit.
          let isStartupFailure = processExit.reason == .startFailed && !state.isStarted
          let isRestart = processExit.reason == .stopped && process.phase != "Stopped"
          if isStartupFailure || isRestart { continue }
          let service = pod.service(of: process)
          let successCounts = !needsFailure && (service == exitCodeService || !awaitedServices.contains(service))
          guard processExit.status != 0 || successCounts else { continue }
          exits.append((processExit.finishedAt, Exit(service: service, status: processExit.status)))
        }
      }
      if let first = exits.min(by: { $0.time < $1.time }) { return first.exit }
      if haveAllEnded { return nil }
      try await monitor.wait { $0 != state }
    }
  }
}
