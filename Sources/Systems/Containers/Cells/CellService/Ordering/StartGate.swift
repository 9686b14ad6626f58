import ContainersSchema
import Control
import Logging
import Model
import Node
import Store
import Synchronization

/// Keeps the services of Compose projects from starting with the node until their `depends_on` allows it.
///
/// It looks at the processes that are not on the node when the daemon starts, and ends when it has let all of them go.
/// Their cores get its decisions from the control loop, as the values of ``keys(for:)``.
final class StartGate: Sendable {
  /// The reason in the status of a process that waits.
  static let waitingReason = "WaitingForDependency"
  /// How long a dependency that has not been started counts as under way. After that, only a required one is awaited.
  private static let earlyPeriod = Duration.seconds(120)
  /// How long a node waits for news from the leader about other nodes. Services must run without a control plane too.
  private static let leaderTimeout = Duration.seconds(60)
  private static let pauses = Duration.milliseconds(20)...Duration.milliseconds(500)

  private let store: ResourceStore
  private let node: NodeRuntime
  private let membership: Membership
  private let startedAt = ContinuousClock.now
  /// The leader's last news about the projects whose pods wait here.
  private let news = Mutex<[ProjectKey: News]>([:])

  private struct News {
    /// All pods of the project, with their containers on other nodes.
    var pods: [String: PodProgress]
    var receivedAt = ContinuousClock.now
  }

  init(store: ResourceStore, node: NodeRuntime, membership: Membership) {
    self.store = store
    self.node = node
    self.membership = membership
  }

  // MARK: Decisions

  private static let kind = "StartOrder"
  /// This key has values once every pod that must wait has been reported.
  private static let decidedKey = ResourceKey(owner: "", kind: kind, name: "")
  private static let messageName = "message"

  private static func key(ofPod pod: String, owner: String) -> ResourceKey {
    ResourceKey(owner: owner, kind: kind, name: pod)
  }

  /// Returns the keys that a process must refer to, which are none unless it is a service of a project.
  static func keys(for process: Resource) -> [ResourceKey] {
    guard ProjectKey(of: process) != nil, let pod = process.metadata.labels[PodTemplate.label] else { return [] }
    return [decidedKey, key(ofPod: pod, owner: process.metadata.owner)]
  }

  /// Returns what the view's process waits for, or `nil` if it may start.
  static func obstacle(in view: WorkloadView) -> Progress? {
    guard let key = keys(for: view.resource).last else { return nil }
    guard view.values[decidedKey] != nil else {
      return Progress(phase: "Pending", reason: "Starting", message: "its dependencies are being checked")
    }
    return view.values[key]?[messageName].map { Progress(phase: "Pending", reason: waitingReason, message: $0) }
  }

  /// Reports what each pod waits for, until none waits or the task is cancelled.
  func run(_ report: (NodeReport) -> Void) async {
    defer { news.withLock { $0 = [:] } }
    // The last message of each waiting pod, by project. It is `nil` before the first round.
    var waiting: [ProjectKey: [String: String]]?
    var pause = Self.pauses.lowerBound
    repeat {
      do throws(StoreError) {
        let before = if let waiting { waiting } else { try await pendingPods() }
        var after: [ProjectKey: [String: String]] = [:]
        for (project, pods) in before { after[project] = try await obstacles(of: pods.keys, in: project) }
        for (project, pods) in before {
          for (pod, message) in pods where after[project]?[pod] != message {
            let values = after[project]?[pod].map { [Self.messageName: $0] }
            report(.values(Self.key(ofPod: pod, owner: project.owner.text), values))
          }
        }
        if waiting == nil { report(.values(Self.decidedKey, [:])) }
        pause = after == before ? min(pause * 3 / 2, Self.pauses.upperBound) : Self.pauses.lowerBound
        waiting = after.filter { !$0.value.isEmpty }
      } catch {
        Logger("cells").error("cannot read the dependencies of services", ["error": .init(error)])
        pause = Self.pauses.upperBound
      }
      if waiting?.isEmpty == true { return }
    } while (try? await Task.sleep(for: pause)) != nil
  }

  /// Returns the pods that have dependencies, and a container on this node that has not been started. Their messages
  /// are still empty.
  private func pendingPods() async throws(StoreError) -> [ProjectKey: [String: String]] {
    let processes = try await store.all(kind: V1.Process.kind, selector: ProjectKey.anyProject)
    var pending: [ProjectKey: [String: String]] = [:]
    for project in Set(processes.filter(isLocal).compactMap(ProjectKey.init(of:))) {
      let pods = try await localProgress(of: project).filter { _, pod in
        !pod.dependencies.isEmpty && pod.containers.contains { $0.stage == .pending }
      }
      if !pods.isEmpty { pending[project] = pods.mapValues { _ in "" } }
    }
    return pending
  }

  /// Returns what the given pods wait for. Those that may start, or have started, are left out.
  private func obstacles(of names: some Sequence<String>, in project: ProjectKey) async throws(StoreError)
    -> [String: String]
  {
    let local = try await localProgress(of: project)
    let now = ContinuousClock.now
    var pods = local
    var mayBeIncomplete = false
    if membership.node != nil {
      if let news = news.withLock({ $0[project] }), now - news.receivedAt < Self.leaderTimeout {
        pods = news.pods
        for (name, pod) in local { pods[name, default: PodProgress()].containers += pod.containers }
      } else if now - startedAt < Self.leaderTimeout {
        pods = local.filter { !$0.value.containers.isEmpty }
        mayBeIncomplete = true
      }
    }
    let order = StartOrder(pods, isEarly: now - startedAt < Self.earlyPeriod, mayBeIncomplete: mayBeIncomplete)
    var obstacles: [String: String] = [:]
    for name in names where local[name]?.containers.contains(where: { $0.stage == .pending }) == true {
      obstacles[name] = order.obstacle(of: name)
    }
    return obstacles
  }

  // MARK: Progress

  /// Takes the leader's news about a project.
  func receive(_ pods: [String: PodProgress], of project: ProjectKey) {
    news.withLock { $0[project] = News(pods: pods) }
  }

  /// Returns the pods of a project that this node knows, with the containers that they have here.
  func localProgress(of project: ProjectKey) async throws(StoreError) -> [String: PodProgress] {
    let cells = try await store.all(V1.Cell.kind, of: project)
    var pods = try await store.dependencies(of: project, cells: cells).mapValues { PodProgress(dependencies: $0) }
    let cellIDs = Dictionary(cells.map { ($0.metadata.name, $0.metadata.uid) }) { first, _ in first }
    for process in try await store.all(V1.Process.kind, of: project) where isLocal(process) {
      guard let pod = process.metadata.labels[PodTemplate.label] else { continue }
      let run = await run(
        of: process.metadata.uid, in: ResourceName.parent(process.metadata.name).flatMap { cellIDs[$0] })
      pods[pod, default: PodProgress()].containers.append(.init(Typed(expecting: process), run: run))
    }
    return pods
  }

  private func isLocal(_ process: Resource) -> Bool {
    membership.node == nil || process.metadata.node == membership.node
  }

  private func run(of process: String, in cell: String?) async -> PodProgress.Container.Run {
    guard let cell, let status = try? await node.host(of: cell).status(cell: cell, process: process) else {
      return .none
    }
    switch status.state {
    case .starting: return .none
    case .running(_, let startedAt): return .running(startedAt: Timestamp(wall: startedAt))
    case .exited: return .exited
    }
  }
}

extension ResourceStore {
  func all(_ kind: String, of project: ProjectKey) async throws(StoreError) -> [Resource] {
    try await all(kind: kind, owner: project.owner.text, selector: project.selector)
  }

  /// Returns the dependencies of the pods of a project, by name. A worker has only the copies in its replicas.
  ///
  /// - Parameter cells: The cells of the project.
  func dependencies(of project: ProjectKey, cells: [Resource]) async throws(StoreError) -> [String: [PodDependency]] {
    var dependencies: [String: [PodDependency]] = [:]
    for cell in cells {
      if let pod = cell.podOfReplica { dependencies[pod] = PodDependency.list(of: cell) }
    }
    for pod in try await all(V1.Pod.kind, of: project) { dependencies[pod.metadata.name] = PodDependency.list(of: pod) }
    return dependencies
  }
}

extension Resource {
  /// The name of the pod, if this is the outer cell of one of its replicas.
  var podOfReplica: String? {
    guard kind == V1.Cell.kind, let pod = metadata.labels[PodTemplate.label] else { return nil }
    return ResourceName.parent(metadata.name) == pod ? pod : nil
  }
}
