import CommonSchema
import ComposePlanning
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// Starts pods as soon as what they depend on allows it.
struct Startup: Sendable {
  struct Step: Sendable {
    var pod: String
    var services: [String]
    var dependencies: [Dependency]
    /// - Parameter restarts: something that it restarts with has changed.
    /// - Returns: whether it has changed.
    var start: @Sendable (_ restarts: Bool) async throws -> Bool
  }

  private let api: CallersAPI
  private let timeout: Duration?
  private var deadline: ContinuousClock.Instant?
  private var changed: Set<String>
  /// The project's cells, if they have been read in this round.
  private var cells: [V1.Resource]?
  /// Since when something has been in the same kind of state, by service and condition.
  private var waits: [String: (state: String, since: ContinuousClock.Instant)] = [:]
  private var reached: Set<String> = []
  /// The pods for which a warning has said that their replicas are refused.
  private var refusedPods: Set<String> = []
  /// Whether all steps are taken before a service that misses its goal ends the run.
  var takesAllSteps = false

  /// - Parameters:
  ///   - timeout: the seconds that ``run(_:goal:)`` may take; 0 and `nil`: no limit.
  ///   - changed: The pods that may have been changed before the daemon restarted.
  init(_ api: CallersAPI, timeout: Int64?, changed: Set<String> = []) {
    self.api = api
    self.changed = changed
    self.timeout = timeout.flatMap { $0 > 0 ? .seconds($0) : nil }
  }

  /// - Parameter goal: of every service in the end.
  mutating func run(_ steps: [Step], goal: Dependency.Condition) async throws {
    deadline = timeout.map { ContinuousClock.now + $0 }
    var open = steps
    let awaited = steps.flatMap(\.dependencies).filter { $0.condition == .completed && $0.isRequired }
    let completing = Set(awaited.map(\.service))
    var goals = steps.flatMap { step in
      // A migration is not ready while it runs, since it may still fail.
      step.services.map { service in
        let condition = goal == .healthy && completing.contains(service) ? .completed : goal
        return Dependency(service: service, pod: step.pod, condition: condition)
      }
    }
    var pause = Duration.milliseconds(20)
    while !open.isEmpty || !goals.isEmpty {
      let pods = Dictionary(try await api.pods().map { ($0.name, $0) }) { $1 }
      cells = nil
      // What is started in this round is judged in the next, by what is read then.
      let unstarted = Set(open.map(\.pod))
      for step in open {
        var isFree = !step.dependencies.contains { unstarted.contains($0.pod) }
        for dependency in step.dependencies where !unstarted.contains(dependency.pod) {
          if try await !has(reached: dependency, pods, for: step) { isFree = false }
        }
        guard isFree else { continue }
        if try await step.start(step.dependencies.contains { $0.restarts && changed.contains($0.pod) }) {
          changed.insert(step.pod)
        }
        open.removeAll { $0.pod == step.pod }
        pause = .milliseconds(20)
      }
      for goal in goals where takesAllSteps ? unstarted.isEmpty : !unstarted.contains(goal.pod) {
        if try await has(reached: goal, pods, for: nil) { goals.removeAll { $0 == goal } }
      }
      if !open.isEmpty || !goals.isEmpty { try await Task.sleep(for: pause) }
      // The pause grows slowly, since half of the last one is lost on average.
      pause = min(pause * 9 / 8, .milliseconds(500))
    }
  }

  /// - Parameter step: the one that waits; `nil`: only this command does.
  /// - Throws: if it will not be reached.
  private mutating func has(reached goal: Dependency, _ pods: [String: Pod], for step: Step?) async throws -> Bool {
    let dependent = step?.services.first
    let key = "\(goal.service) \(goal.condition)"
    if reached.contains(key) { return true }
    var wait = Wait(for: goal.service, in: pods[goal.pod], toBe: goal.condition, mayEnd: dependent == nil)
    if case .waiting(_, _, let process) = wait.verdict, waits[key]?.state != wait.stage {
      if process != nil {
        api.report("waiting for \(goal.service) to \(goal.condition == .completed ? "complete" : "become healthy")")
      }
      waits[key] = (wait.stage, .now)
    }
    try await wait.checkForFailure(after: ContinuousClock.now - (waits[key]?.since ?? .now)) {
      if cells == nil { cells = try await api.list(V1.Cell.kind) }
      return cells ?? []
    }
    switch wait.verdict {
    case .waiting(let state, _, _):
      // The wait goes on, since another update may be about to make room.
      if let refusal = pods[goal.pod]?.refusal, refusedPods.insert(goal.pod).inserted {
        api.warn("service \(goal.service) cannot start yet: \(refusal)")
      }
      if let deadline, deadline < .now {
        throw APIError(.requestTimeout, "timed out: service \(goal.service) \(state)")
      }
      return false
    case .reached:
      let word = goal.condition == .started ? "started" : goal.condition == .healthy ? "is ready" : "completed"
      if changed.contains(goal.pod) { api.report("service \(goal.service) \(word)") }
      if changed.contains(goal.pod), let notice = pods[goal.pod]?.resource.untyped.commonStatus.notice,
        reached.insert("notice of \(goal.pod)").inserted
      {
        api.warn("service \(goal.service): \(notice)")
      }
      reached.insert(key)
    case .failed(let state, let process):
      var text = "service \(goal.service) \(state.replacing("\n", with: "\\n"))"
      if let dependent, let step {
        let isRunning = pods[step.pod]?.processes(of: [dependent]).contains(where: \.isRunning) == true
        let outcome =
          switch (goal.isRequired, isRunning) {
          case (true, true): "keeps running as it was"
          case (true, false): "is not started"
          case (false, true): "runs without it"
          case (false, false): "starts without it"
          }
        text += "; \(dependent) \(outcome)"
      }
      if let process { text += await api.lastLines(of: process) }
      if goal.isRequired { throw APIError(.internal, text) }
      if reached.insert("\(key) \(dependent ?? "")").inserted { api.warn(text) }
    }
    return true
  }
}
