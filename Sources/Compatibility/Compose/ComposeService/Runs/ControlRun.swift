import ComposePlanning
import ComposeSchema
import ComposeTranslation
import ContainersSchema
import JSON
import Model

/// Carries out `start`, `stop` and `restart` in the order of the services' dependencies.
struct ControlRun: Sendable {
  private let options: V1.ComposeRequest
  private let api: CallersAPI

  init(_ options: V1.ComposeRequest, _ api: CallersAPI) {
    self.options = options
    self.api = api
  }

  /// Returns the pods that the request acts on in their start order, each with the services that it means.
  func targets(among all: [Pod]) -> [(pod: Pod, services: [String])] {
    let given = Set(all.filter(options.selects).map(\.name))
    let reachesOthers = options.action != .stop && options.noDependencies != true
    let chosen = reachesOthers ? all.reached(from: given, byRestart: options.action == .restart) : given
    return all.filter { chosen.contains($0.name) }.map { pod in
      let meansAll = options.services.isEmpty || !given.contains(pod.name)
      return (pod, pod.services.filter { meansAll || options.services.contains($0) })
    }
  }

  /// Stops services in reverse dependency order, also where one depends on another only through a third that goes on.
  ///
  /// - Parameter afterStartup: Whether this run has cancelled one that was starting services.
  func stop(_ services: [String], afterStartup: Bool = false) async throws {
    guard !services.isEmpty else { return }
    if afterStartup { try await api.waitUntilSettled() }
    try await api.stop(api.pods(), services: services, grace: options.graceSeconds)
  }

  /// Starts or restarts the services.
  func start() async throws {
    let all = try await api.pods()
    let targets = targets(among: all)
    let restarts = options.action == .restart
    let dependencies = all.dependencies(among: Set(targets.map(\.pod.name)))
    // A service stops before what it depends on restarts.
    let stopped = targets.filter { restarts && dependencies[$0.pod.name]?.isEmpty == false }
    try await stop(stopped.flatMap(\.services))
    let steps = targets.map { pod, services in
      let action = stopped.contains { $0.pod.name == pod.name } ? "start" : options.action.rawValue
      return Startup.Step(pod: pod.name, services: services, dependencies: dependencies[pod.name] ?? []) { _ in
        if pod.resource.spec.stopped == true {
          _ = try await api.call("POST", CallersAPI.path(V1.Pod.kind, pod.name) + "/control", body: ["action": "start"])
          return true
        }
        let processes = pod.processes(of: services, toRestart: restarts)
        try await api.control(action, processes, of: pod, grace: options.graceSeconds)
        return !processes.isEmpty
      }
    }
    var startup = Startup(api, timeout: options.timeoutSeconds)
    try await startup.run(steps, goal: options.wait == true ? .healthy : .started)
  }
}

extension V1.ComposeRequest {
  /// Returns whether the request means any of these services: those that it names, or else those of the client's file.
  func selects(anyOf candidates: [String]) -> Bool {
    if !services.isEmpty { return candidates.contains(where: services.contains) }
    let isLimitedToFile = has(.fileServices) && removeOrphans != true
    return !isLimitedToFile || candidates.contains(where: fileServices.contains)
  }

  func selects(_ pod: Pod) -> Bool { selects(anyOf: pod.services) }
}

extension CallersAPI {
  /// Gives pods that have just been applied up to 30 seconds to get their processes, which can be stopped only then.
  func waitUntilSettled() async throws {
    do { try await poll(.now + .seconds(30)) { (try await pods().allSatisfy(\.isSettled), "") } } catch let error
      as APIError where error.code == .requestTimeout
    {
      // The processes of the other pods are still stopped.
    }
  }
}

extension [Pod] {
  /// Returns the dependencies of the chosen pods on each other, by pod. They include those that lead through pods that
  /// are not chosen. The array must be in start order.
  fileprivate func dependencies(among chosen: Set<String>) -> [String: [Dependency]] {
    var found: [String: [Dependency]] = [:]
    for pod in self {
      var list: [Dependency] = []
      // A pod that comes later is in a cycle with this one, and is not waited for.
      for dependency in pod.dependencies where found[dependency.pod] != nil {
        for var next in chosen.contains(dependency.pod) ? [dependency] : found[dependency.pod] ?? [] {
          next.isRequired = next.isRequired && dependency.isRequired
          if !list.contains(next) { list.append(next) }
        }
      }
      found[pod.name] = list
    }
    return found
  }
}
