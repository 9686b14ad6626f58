import Arguments
import Async
import Client
import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import Model

/// `up --abort-on-container-exit` and its relatives: the first container that exits stops all services.
struct Abort: Sendable {
  private struct Exit: Sendable {
    var service: String
    var status: Int32
  }

  private struct Stage: Sendable, Equatable {
    /// The pods that have been brought up to date.
    var pods: Set<String> = []
    var isStarted = false
    /// How often the daemon has reported a change.
    var changeCount = 0
  }

  private let watched: [String]
  private let needsFailure: Bool
  /// The service whose status counts; `nil`: the one that exits first.
  private let judge: String?

  /// `nil` if no option asks for it.
  init?(_ arguments: ParsedArguments, watching services: [String]) {
    judge = arguments.value("exit-code-from")
    needsFailure = arguments.flag("abort-on-container-failure")
    watched = services + arguments.all("exit-code-from")
    guard judge != nil || needsFailure || arguments.flag("abort-on-container-exit") else { return nil }
  }

  /// - Parameter then: runs from the end of the startup until the abort.
  /// - Returns: the exit status of the command.
  func run(
    _ steps: [Startup.Step], _ startup: Startup, grace: Int64?, then: @escaping @Sendable () async throws -> Void
  )
    async throws -> Int32
  {
    let application = startup.application
    // Exits of earlier runs do not count. The clock of the node may differ from this one.
    let before = try await application.pods().flatMap(\.processes).compactMap { process in
      process.processStatus.lastExit.map { (process.metadata.uid, $0.finishedAt) }
    }
    let earlier = Dictionary(before) { $1 }
    let stage = Monitor(Stage())
    let noted = steps.map { step in
      var noting = step
      noting.start = { restarts in
        let hasChanged = try await step.start(restarts)
        stage.update { _ = $0.pods.insert(step.pod) }
        return hasChanged
      }
      return noting
    }
    let awaited = steps.flatMap(\.dependencies).filter { $0.condition == .completed }.map(\.service)
    let first: Exit? = try await race {
      var own = startup
      try await own.run(noted, goal: .started)
      stage.update { $0.isStarted = true }
      try await then()
      try await untilCancelled()
      return nil
    } against: {
      try await race {
        try await application.watch { stage.update { $0.changeCount += 1 } }
        return nil
      } against: {
        try await firstExit(after: earlier, stage, awaited: awaited, in: application)
      }
    }
    if let first {
      Progress.print("service \(first.service) exited with status \(first.status); stopping all services")
      try await stop(steps, grace: grace, in: application)
    }
    guard let judge, judge != first?.service else { return first?.status ?? 0 }
    let statuses = try await application.pods().flatMap { $0.processes(of: [judge]) }.compactMap {
      Self.exit(of: $0, after: earlier)?.status
    }
    // Tests that have never run have not passed.
    return statuses.max() ?? max(first?.status ?? 1, 1)
  }

  private static func exit(of process: V1.Resource, after earlier: [String: Timestamp]) -> V1.ProcessExit? {
    process.processStatus.lastExit.flatMap { $0.finishedAt == earlier[process.metadata.uid] ? .none : $0 }
  }

  /// - Parameter awaited: others wait for these to complete, so their success is a part of the startup.
  /// - Returns: `nil` if all have ended, and none in a way that counts.
  private func firstExit(
    after earlier: [String: Timestamp], _ monitor: Monitor<Stage>, awaited: [String], in application: Application
  ) async throws -> Exit? {
    while true {
      let stage = monitor.value
      var exits: [(time: Timestamp, exit: Exit)] = []
      var isOver = stage.isStarted
      for pod in try await application.podsAfterOutage() where stage.pods.contains(pod.name) {
        for process in pod.processes(of: watched) {
          isOver = isOver && process.isAtRest
          guard pod.resource.isObserved, process.name.hasPrefix("\(pod.name)/v\(pod.revision)-"),
            let end = Self.exit(of: process, after: earlier)
          else { continue }
          // The startup explains a program that cannot be started, and restarts are no exits.
          if end.reason == .startFailed && !stage.isStarted || end.reason == .stopped && process.phase != "Stopped" {
            continue
          }
          let service = pod.service(of: process)
          guard end.status != 0 || !needsFailure && (service == judge || !awaited.contains(service)) else { continue }
          exits.append((end.finishedAt, Exit(service: service, status: end.status)))
        }
      }
      if let first = exits.min(by: { $0.time < $1.time }) { return first.exit }
      if isOver { return nil }
      try await monitor.wait { $0 != stage }
    }
  }

  private func stop(_ steps: [Startup.Step], grace: Int64?, in application: Application) async throws {
    let names = Set(steps.map(\.pod))
    func pods() async throws -> [Pod] { try await application.pods().filter { names.contains($0.name) } }
    // A pod that has just been applied has no processes to stop yet. One that never gets any is no obstacle.
    try? await Waiting.poll(.now + .seconds(30)) { (try await pods().allSatisfy(\.isSettled), "") }
    try await application.stop(pods(), grace: grace)
  }
}
