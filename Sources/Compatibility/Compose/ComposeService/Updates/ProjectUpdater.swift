import Async
import BuildService
import ComposeSchema
import Gateway
import HTTPServer
import Logging
import Model
import Net
import Secrets
import Store
import Synchronization

/// Keeps an ``UpdateLoop`` running for each project that has automatic updates. It runs on the leader.
final class ProjectUpdater: Sendable {
  private struct Worker {
    /// The settings that the loop was started with.
    var settings: V1.Project.Spec
    var task: Task<Void, Never>
    var isFetchRequested: Monitor<Bool>
  }

  let gateway: Gateway
  let runner: ProjectRunner
  let secrets: any SecretSource
  let builds: BuildService
  let logger = Logger("compose")
  private let router: Router
  private let loop: EventLoop
  private let workers = Mutex<[ResourceKey: Worker]>([:])
  /// Keeps a project's new loop from starting before the earlier one has ended.
  private let turns = KeyLocks()
  private let runningLoops = Monitor(0)

  var records: ProjectRecords { runner.records }

  init(
    _ runner: ProjectRunner, _ gateway: Gateway, _ router: Router, secrets: any SecretSource, builds: BuildService,
    loop: EventLoop
  ) {
    self.runner = runner
    self.gateway = gateway
    self.router = router
    self.secrets = secrets
    self.builds = builds
    self.loop = loop
  }

  /// Follows the projects until the task is cancelled, and then waits for their loops to end.
  func run() async {
    await gateway.store.follow(ChangeFilter(kind: V1.Project.kind), logger: logger) {
      let projects = try await gateway.store.all(V1.Project.self)
      let existing = Set(projects.map(\.key))
      for key in workers.withLock({ Array($0.keys) }) where !existing.contains(key) { stopWorker(of: key) }
      for project in projects { reconcile(project) }
    } take: { changes in
      for change in changes {
        if change.type == .deleted {
          stopWorker(of: change.resource.key)
        } else {
          reconcile(Typed(expecting: change.resource))
        }
      }
    }
    for key in workers.withLock({ Array($0.keys) }) { stopWorker(of: key) }
    await Task { try? await runningLoops.wait { $0 == 0 } }.value
  }

  /// Makes a project fetch its repository as soon as it can. Requests that arrive meanwhile count as one.
  func requestFetch(of key: ResourceKey) {
    workers.withLock { $0[key]?.isFetchRequested }?.update { $0 = true }
  }

  /// Returns a client of the API that acts for a project's owner, with the present permissions of an author.
  func api(of project: String, owner: String, as author: UpdateAuthor) -> CallersAPI {
    let admission = Admission.session { [access = gateway.access] () throws(APIError) in try author.caller(access) }
    let client = InProcessClient(router, as: admission, source: "compose", on: loop)
    return CallersAPI(name: project, client: client, owner: owner)
  }

  /// Starts, replaces or stops the loop of a project.
  private func reconcile(_ project: Typed<V1.Project>) {
    let key = project.key
    let settings = project.spec.updateSettings
    guard project.spec.hasAutomaticUpdates || project.status.update != nil else { return stopWorker(of: key) }
    guard workers.withLock({ $0[key]?.settings }) != settings else { return }
    stopWorker(of: key)
    // A push may have been missed while no loop was running.
    let isFetchRequested = Monitor(settings.git != nil)
    let updates = UpdateLoop(updater: self, settings: settings, owner: key.owner, isFetchRequested: isFetchRequested)
    runningLoops.update { $0 += 1 }
    let task = Task {
      try? await turns.with(key) { await updates.run() }
      runningLoops.update { $0 -= 1 }
    }
    workers.withLock { $0[key] = Worker(settings: settings, task: task, isFetchRequested: isFetchRequested) }
  }

  private func stopWorker(of key: ResourceKey) { workers.withLock { $0.removeValue(forKey: key) }?.task.cancel() }
}

extension V1.Project.Spec {
  /// The name of the project, and those of its automatic updates that are in effect.
  var updateSettings: V1.Project.Spec {
    suspend ? V1.Project.Spec(name: name) : V1.Project.Spec(name: name, imageUpdates: imageUpdates, git: git)
  }
}
