/// Decides which pods of a project may start again after their node has started. It has no I/O and no clock.
struct StartOrder {
  private typealias Container = PodProgress.Container

  private let pods: [String: PodProgress]
  private let graph: DependencyGraph
  private let isEarly: Bool
  private let mayBeIncomplete: Bool

  /// - Parameters:
  ///   - isEarly: Whether a container that has not been started yet may still be expected to start.
  ///   - mayBeIncomplete: Whether a pod that is missing may be on another node.
  init(_ pods: [String: PodProgress], isEarly: Bool = true, mayBeIncomplete: Bool = false) {
    self.pods = pods
    graph = DependencyGraph(pods.mapValues(\.dependencies))
    self.isEarly = isEarly
    self.mayBeIncomplete = mayBeIncomplete
  }

  /// Returns what a pod waits for, as a message for its owner, or `nil` if it may start.
  func obstacle(of pod: String) -> String? {
    graph.dependencies(of: pod, skipping: isAtRest).lazy.compactMap(obstacle).first
  }

  /// Returns whether a dependency will not run at this boot, because it is completed, stopped or deleted.
  private func isAtRest(_ dependency: PodDependency) -> Bool {
    guard let pod = pods[dependency.pod] else { return !mayBeIncomplete }
    return pod.containers(of: dependency.service).allSatisfy { $0.stage == .completed }
  }

  private func obstacle(_ dependency: PodDependency) -> String? {
    guard let pod = pods[dependency.pod] else {
      return "waiting for the control plane to report on service \(dependency.service)"
    }
    let containers = pod.containers(of: dependency.service)
    let open = containers.filter { !Self.meets($0, dependency.condition) }
    if let underWay = open.first(where: isUnderWay) { return Self.message(for: dependency, underWay) }
    // The others have failed. One replica that works is enough then.
    guard dependency.isRequired, open.count == containers.count, let failed = open.first else { return nil }
    return Self.message(for: dependency, failed)
  }

  private static func meets(_ container: Container, _ condition: PodDependency.Condition) -> Bool {
    switch condition {
    case .started: container.stage != .pending
    case .healthy: container.stage == .healthy || container.stage == .completed
    case .completed: container.stage == .completed
    }
  }

  private func isUnderWay(_ container: Container) -> Bool {
    container.stage == .starting || container.stage == .healthy || container.stage == .pending && isEarly
  }

  private static func message(for dependency: PodDependency, _ container: Container) -> String {
    let goal =
      switch dependency.condition {
      case .started: "start"
      case .healthy: "become healthy"
      case .completed: "complete"
      }
    let wait = "waiting for service \(dependency.service) to \(goal)"
    guard !container.problem.isEmpty else { return wait }
    let state = container.stage == .failed ? "has failed" : "is \(container.stage.rawValue)"
    return "\(wait); it \(state): \(container.problem)"
  }
}
