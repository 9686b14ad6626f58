import Async
import ClusterAPI
import ContainersSchema
import Gateway
import HTTPServer
import JSON
import Logging
import Model
import Store

/// The leader's part in keeping the order of a project whose services are on several nodes.
///
/// It copies the dependencies of pods to their replicas, where workers find them. While a service waits on some node,
/// it tells that node how far the project has come on the others.
struct ClusterOrder: Sendable {
  private static let newsInterval = Duration.milliseconds(500)
  /// How long to wait for the answer of one node.
  private static let timeout = Duration.seconds(5)

  private let progressCall: NodeCall
  private let newsCall: NodeCall
  /// The processes that wait for a dependency, by uid.
  private let waiting = Monitor<[String: (project: ProjectKey, node: String)]>([:])

  init(_ gate: StartGate) {
    progressCall = NodeCall("project-progress") { request, _ in
      try await gate.localProgress(of: ProjectKey(json: request)).podsJSON
    }
    newsCall = NodeCall("project-news") { request, _ in
      gate.receive([String: PodProgress](pods: request["pods"]), of: try ProjectKey(json: request))
      return true
    }
  }

  var routes: [Route] { [progressCall.route, newsCall.route] }

  /// Runs from when this daemon leads a cluster until the task is cancelled.
  func run(_ gateway: Gateway) async {
    guard gateway.membership.node != nil, await gateway.membership.leadership() else { return }
    await withDiscardingTaskGroup { group in
      group.addTask { await copyDependencies(gateway) }
      group.addTask { await followWaitingProcesses(in: gateway.store) }
      group.addTask { await sendNews(gateway) }
    }
  }

  // MARK: Dependencies

  /// Copies the dependencies of a pod whenever it changes. That includes new replicas, which appear in its status.
  private func copyDependencies(_ gateway: Gateway) async {
    let store = gateway.store
    await store.follow(ChangeFilter(kind: V1.Pod.kind, selector: ProjectKey.anyProject), logger: Logger("cells")) {
      for pod in try await store.all(kind: V1.Pod.kind, selector: ProjectKey.anyProject) {
        try await copyDependencies(of: pod, in: store)
      }
    } take: { changes in
      let latest = Dictionary(changes.map { ($0.resource.key, $0.resource) }) { _, later in later }
      for pod in latest.values { try await copyDependencies(of: pod, in: store) }
    }
  }

  private func copyDependencies(of pod: Resource, in store: ResourceStore) async throws {
    let wanted = pod.metadata.annotations[PodDependency.annotation]
    for name in Typed<V1.Pod>(expecting: pod).status.replicas?.cells ?? [] {
      let key = V1.Cell.key(owner: pod.metadata.owner, name: name)
      while var cell = try await store.find(key), !cell.isDeleting,
        cell.metadata.annotations[PodDependency.annotation] != wanted
      {
        cell.metadata.annotations[PodDependency.annotation] = wanted
        do throws(StoreError) { _ = try await store.update(cell, expected: cell.metadata.revision) } catch {
          switch error {
          case .conflict, .notFound, .replaced: continue
          default: throw error
          }
        }
      }
    }
  }

  // MARK: News

  private func followWaitingProcesses(in store: ResourceStore) async {
    func note(_ process: Resource, isDeleted: Bool) {
      let waits = !isDeleted && process.phase == "Pending" && process.commonStatus.reason == StartGate.waitingReason
      waiting.update { waiting in
        waiting[process.metadata.uid] = nil
        guard waits, let project = ProjectKey(of: process), let node = process.metadata.node else { return }
        waiting[process.metadata.uid] = (project, node)
      }
    }
    await store.follow(ChangeFilter(kind: V1.Process.kind, selector: ProjectKey.anyProject), logger: Logger("cells")) {
      let processes = try await store.all(kind: V1.Process.kind, selector: ProjectKey.anyProject)
      waiting.update { $0 = [:] }
      for process in processes { note(process, isDeleted: false) }
    } take: { changes in
      for change in changes { note(change.resource, isDeleted: change.type == .deleted) }
    }
  }

  private func sendNews(_ gateway: Gateway) async {
    repeat {
      guard (try? await waiting.wait { !$0.isEmpty }) != nil else { return }
      await withDiscardingTaskGroup { group in
        for (project, processes) in Dictionary(grouping: waiting.value.values, by: \.project) {
          // A round that fails is made up for by the next.
          group.addTask { try? await sendNews(of: project, to: Set(processes.map(\.node)), gateway) }
        }
      }
    } while (try? await Task.sleep(for: Self.newsInterval)) != nil
  }

  private func sendNews(of project: ProjectKey, to receivers: Set<String>, _ gateway: Gateway) async throws {
    let dependencies = try await gateway.store.dependencies(of: project, cells: [])
    let processes = try await gateway.store.all(V1.Process.kind, of: project)
    let byNode = await withTaskGroup(of: (node: String?, pods: [String: PodProgress]).self) { group in
      for (node, placed) in Dictionary(grouping: processes, by: \.metadata.node) {
        group.addTask { (node, await progress(of: placed, in: project, on: node, gateway)) }
      }
      return await group.reduce(into: []) { $0.append($1) }
    }
    await withDiscardingTaskGroup { group in
      for receiver in receivers {
        var pods = dependencies.mapValues { PodProgress(dependencies: $0) }
        for (node, found) in byNode where node != receiver {
          for (name, pod) in found { pods[name]?.containers += pod.containers }
        }
        let request = project.json.with(["pods": pods.podsJSON])
        group.addTask {
          _ = try? await withTimeout(Self.timeout) { try await newsCall(request, on: receiver, gateway) }
        }
      }
    }
  }

  /// Asks a node for the progress of its processes, since their stored statuses may be from before it went down.
  private func progress(of processes: [Resource], in project: ProjectKey, on node: String?, _ gateway: Gateway) async
    -> [String: PodProgress]
  {
    var stored: [String: PodProgress] = [:]
    for process in processes {
      guard let pod = process.metadata.labels[PodTemplate.label] else { continue }
      stored[pod, default: PodProgress()].containers.append(.init(stored: Typed(expecting: process)))
    }
    guard let node, processes.allSatisfy({ gateway.backend(of: $0) == nil }) else { return stored }
    do {
      if let answer = try await withTimeout(Self.timeout, { try await progressCall(project.json, on: node, gateway) }) {
        return [String: PodProgress](pods: answer).filter { stored[$0.key] != nil }
      }
    } catch let error as APIError where error.code == .notFound {
      // A node of version 0.2.0 does not know the call.
      return stored
    } catch {}
    return stored.mapValues { pod in
      let containers = pod.containers.map { container in
        [.stopped, .completed, .failed].contains(container.stage)
          ? container : .init(name: container.name, stage: .pending, problem: "node \(node) does not answer")
      }
      return PodProgress(containers: containers)
    }
  }
}
