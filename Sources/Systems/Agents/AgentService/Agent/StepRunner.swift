import AgentsSchema
import Model
import NodeAPI

/// Runs the steps of an agent one at a time, each within its time limit, and refreshes the observed state after each.
final class StepRunner {
  /// How long a start that is no longer wanted may go on. Cancelling a step kills the sandbox.
  private static let unwantedStartGrace = Duration.seconds(5)

  /// Whether the agent's files are being copied to another node. Steps that could change them are refused meanwhile.
  var isHalted = false
  /// The task of the step in progress.
  private var task: Task<Void, any Error>?
  /// Whether the sandbox has changed by itself during the step in progress.
  private var needsRefresh = false

  private let context: AgentContext
  private let recordFile: RecordFile
  private let location: SandboxLocation
  private let tracker: StateTracker
  private let controller: SandboxController

  init(
    _ context: AgentContext, _ recordFile: RecordFile, _ location: SandboxLocation, _ tracker: StateTracker,
    _ controller: SandboxController
  ) {
    self.context = context
    self.recordFile = recordFile
    self.location = location
    self.tracker = tracker
    self.controller = controller
  }

  /// Waits for the step in progress, and then runs this one. Once begun, it goes on even if the caller is cancelled.
  ///
  /// - Parameter desired: The state that a failure counts against, or `nil` if a failure is only thrown.
  func run(
    _ step: Step, for desired: DesiredState? = nil, isolation: isolated (any Actor)? = #isolation,
    _ body: @escaping @Sendable () async throws -> Void
  ) async throws {
    try await tracker.wait { tracker.observed.step == nil }
    if tracker.isLeaving, step != .erase { throw context.beingDeletedError }
    if isHalted, ![.stop, .refresh, .erase].contains(step) {
      throw APIError(.unavailable, "agent \(context.key.name) is moving to another node")
    }
    let task = Self.launch(body, timeout: step.bound, sandbox: location.sandboxID, on: location.host)
    self.task = task
    tracker.apply(.stepBegan(step))
    tracker.publish()

    let result = await task.result
    self.task = nil
    if case .failure(let error) = result, let desired, !task.isCancelled {
      tracker.fail(step == .kill ? error.reason : "\(step): \(error.reason)", against: desired)
    }
    repeat { await controller.refresh() } while exchange(&needsRefresh, with: false)
    tracker.apply(.stepEnded)
    recordFile.updateInMemory { $0.changedAt = Timestamp.now().milliseconds }
    tracker.publish()
    do { try result.get() } catch  where tracker.isLeaving && step != .erase { throw context.beingDeletedError }
  }

  /// Refreshes the observed state after the sandbox has changed by itself, now or at the end of the step in progress.
  func sandboxChanged(isolation: isolated (any Actor)? = #isolation) async {
    guard tracker.observed.step == nil else {
      needsRefresh = true
      return
    }
    // An empty step is enough, since every step ends with a refresh. A pod may be found only after its agent has been
    // adopted.
    if tracker.observed.isUp || location.isRemote { try? await run(.refresh) {} }
  }

  /// Cancels the step in progress, which kills the sandbox.
  func cancel() { task?.cancel() }

  /// Cancels a step that a new specification has made useless. A start gets a moment to end by itself.
  func cancelIfUnwanted(by desired: DesiredState, isDeleting: Bool) {
    let observed = tracker.observed
    if isDeleting, observed.step != .erase { cancel() }
    let needsReboot = desired.boot != observed.boot || desired.restartedAt != observed.restartedAt
    guard observed.step == .start, desired.state == .stopped || needsReboot else { return }
    Task { [task] in
      try await Task.sleep(for: StepRunner.unwantedStartGrace)
      task?.cancel()
    }
  }

  /// Runs `body` in a new task. A timeout or a cancellation of that task kills the sandbox.
  private static func launch(
    _ body: @escaping @Sendable () async throws -> Void, timeout: Duration, sandbox: String, on host: any SandboxRunner
  ) -> Task<Void, any Error> {
    Task {
      try await within(timeout) {
        try await withTaskCancellationHandler {
          try await body()
        } onCancel: {
          // Calls that wait for a guest end only when the guest does.
          Task { await host.kill(sandbox) }
        }
      }
    }
  }
}
