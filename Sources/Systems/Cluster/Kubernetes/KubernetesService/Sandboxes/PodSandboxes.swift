import AgentsSchema
import Async
import Gateway
import HTTPClient
import Images
import JSON
import JSONRPC
import KubernetesClient
import Logging
import Model
import Node
import NodeAPI
import Secrets
import Store

/// Sandboxes as pods. What lasts is a claim, so hibernating is stopping, and waking is a cold start.
///
/// The lifecycle of an agent does one thing at a time and repeats what fails, so these calls need no queue or ledger. One
/// watch follows all pods, so neither an idle nor a waiting agent makes requests.
final class PodSandboxes: RemoteSandboxHost {
  static let kind = V1.Agent.kind
  /// Less than the lifecycle's bounds, at which it would kill a pod that is only slow to start.
  private static let startTime = Duration.seconds(240)
  private static let stopTime = Duration.seconds(80)
  /// How often a wait looks at the clock, and reads its pod if the watch is broken.
  private static let recheckInterval = Duration.seconds(5)
  /// Each request in progress takes a connection, and a flood of them would delay the renewal of the Lease.
  private static let requestsAtOnceMax = 16
  /// How many operations that have not begun may have a place in the queue of requests.
  private static let newcomersMax = 4

  private let backend: Backend
  private let store: ResourceStore
  private let secrets: (any SecretSource)?
  private let pods = SandboxPodCache()
  private let requests = AsyncSemaphore(PodSandboxes.requestsAtOnceMax)
  private let newcomers = AsyncSemaphore(PodSandboxes.newcomersMax)
  private let execs = ExecQueue()
  private let news = AsyncStream.makeStream(of: String.self)

  init(_ backend: Backend, _ context: ServiceContext) {
    (self.backend, store, secrets) = (backend, context.store, context.service((any SecretSource).self))
  }

  var node: String { backend.settings.node }
  var changes: AsyncStream<String> { news.stream }

  /// Until the task is cancelled.
  func follow(_ session: Session) async {
    let informer = Informer(
      session.client, .pod, Selector(labels: session.tenancy.selector(part: SandboxManifest.part)))
    defer { pods.isWatched = false }
    await informer.run { event in
      switch event {
      case .changed(let json):
        // The events of a list come before `synced`. Each would otherwise make its agent read the pod again.
        pods.isWatched = true
        note(SandboxPod(json), of: SandboxPod(json).id)
      case .deleted(let json): note(nil, of: SandboxPod(json).id)
      case .synced:
        pods.isWatched = true
        let present = informer.objects.values.map(SandboxPod.init)
        for id in Set(pods.ids).subtracting(present.map(\.id)) { note(nil, of: id) }
        do { try await deleteStrays(present, session.client) } catch {
          Logger("kubernetes").warning("cannot delete the pods of agents that are gone", ["error": .init(error)])
        }
      case .failed: pods.isWatched = false
      case .resumed: pods.isWatched = true
      }
    }
  }

  private func note(_ pod: SandboxPod?, of id: String) {
    pods.observe(pod, of: id)
    news.continuation.yield(id)
  }

  /// Their claims stay: the store may be from an older backup.
  private func deleteStrays(_ present: [SandboxPod], _ client: KubernetesClient) async throws {
    let agents = try await store.all(kind: Self.kind).filter { $0.metadata.node == node }
    let known = Set(agents.map { Sandbox.prefix + $0.metadata.uid })
    for pod in present where !known.contains(pod.id) {
      try await client.delete(.pod, pod.json.objectName, uid: pod.json.objectUID)
    }
  }

  /// Passes through the queues of connections and of requests. Only a few newcomers do so at a time, so operations begin
  /// no faster than the API server answers, and one that only waits for its pod holds up no other.
  func waitForTurn(_ id: String) async {
    // The operation itself meets these failures again, and reports them.
    guard let client = try? await backend.held().client else { return }
    await newcomers.enter()
    defer { newcomers.leave() }
    await execs.waitForEarlierConnections()
    _ = try? await pod(id, client)
  }

  /// Makes a request after those that other sandboxes have asked for earlier.
  @discardableResult
  private func queued<Answer>(_ request: () async throws -> Answer) async rethrows -> Answer {
    await requests.enter()
    defer { requests.leave() }
    return try await request()
  }

  private func read(_ type: ResourceType, _ name: String, _ client: KubernetesClient) async throws -> JSON? {
    try await queued { try await client.get(type, name) }
  }

  /// From the API server, since the watch may not yet show what has just been written.
  private func pod(_ id: String, _ client: KubernetesClient) async throws -> SandboxPod? {
    let change = pods.subscribe(to: id)
    defer { pods.unsubscribe(change, from: id) }
    let pod = try await read(.pod, SandboxManifest.name(id), client).map(SandboxPod.init)
    pods.store(pod, of: id, readSince: change)
    return pod
  }

  func state(_ id: String) async -> Sandbox.State? {
    // Anything else is confirmed, since a late event may be about the predecessor of a pod that runs.
    if pods.isWatched, let pod = pods[id], pod.isRunning { return pod.state }
    // If that fails, it is as it was.
    if let client = backend.session?.client, let pod = try? await pod(id, client) { return pod.state }
    return pods[id]?.state ?? .stopped(loss: nil)
  }

  func progress(of id: String) -> String? { pods[id].flatMap { $0.isRunning ? nil : $0.progress } }

  func lackOfMachines() async throws -> String? {
    let name = backend.settings.runtimeClass
    do {
      guard try await read(.runtimeClass, name, backend.held().client) == nil else { return nil }
    } catch let error as KubernetesError where error.code == 403 {
      // Not being allowed to look is no reason for weaker isolation. If it is missing, the pod is refused.
      return nil
    }
    return "Kubernetes has no RuntimeClass \(name); install Kata Containers, or set kubernetes.runtimeClass"
  }

  // MARK: Starting

  func start(_ id: String, _ plan: Sandbox.Plan) async throws {
    // The time counts from here, since writes wait for their turn while many agents start.
    let deadline = ContinuousClock.now + Self.startTime
    let session = try await backend.held()
    let (client, boot) = (session.client, Names.digest(plan.boot))
    var found = try await pod(id, client)
    if let old = found, old.json.isDisrupted || old.hasEnded || old.json.annotation(PodManifest.runAnnotation) != boot {
      try await delete(id, client)
      found = nil
    }
    if found?.isRunning == true { return }
    if found == nil { try await create(id, plan, session) }
    try await wait(for: id, client, until: deadline) { pod in
      guard let pod, !pod.json.isDisrupted else { throw APIError.unavailable("its pod has been deleted") }
      if let failure = pod.failure { throw APIError.unavailable(failure) }
      return pod.isRunning
    }
  }

  private func create(_ id: String, _ plan: Sandbox.Plan, _ session: Session) async throws {
    let (client, agent) = (session.client, try await store.get(plan.resource))
    // A cut-off agent reaches nothing, and its claim is attached to one node at a time, so it need not wait by default.
    let placement = try agent.metadata.placement() ?? Placement()
    let patience = placement.onNodeLoss == .wait ? nil : placement.moveAfter.components.seconds
    let manifest = SandboxManifest(id: id, plan: plan, tenancy: session.tenancy, patience: patience)
    let secret = try await pullSecret(plan, session.tenancy)?.with(["metadata": manifest.metadata()])
    let pod = try manifest.pod(hasPullSecret: secret != nil)
    guard try await read(.networkPolicy, Networking.denial(session.tenancy).key.name, client) != nil else {
      throw APIError.unavailable("the network policy that confines its pod does not exist yet")
    }
    if try await read(.persistentVolumeClaim, SandboxManifest.name(id), client) == nil {
      try await queued { try await client.create(.persistentVolumeClaim, manifest.claim) }
    }
    if let secret { try await queued { try await client.apply(.secret, secret) } }
    try await queued { try await client.create(.pod, pod) }
  }

  private func pullSecret(_ plan: Sandbox.Plan, _ tenancy: Tenancy) async throws -> JSON? {
    let owner = plan.resource.owner
    guard let registry = try plan.image.map(ImageReference.init)?.registry,
      let found = try await secrets?.credentials(registry: registry, owner: owner)
    else { return nil }
    return Supply.credentials(username: found.username, password: found.password)
      .manifest(ResourceKey(owner: owner, kind: Supply.registry, name: registry), tenancy)?.whole
  }

  /// Waits until a condition holds for the pod of a sandbox. The pod is read at first, and then after each change.
  private func wait(
    for id: String, _ client: KubernetesClient, until deadline: ContinuousClock.Instant,
    _ isDone: (SandboxPod?) async throws -> Bool
  ) async throws {
    while true {
      let change = pods.subscribe(to: id)
      defer { pods.unsubscribe(change, from: id) }
      let seen = try await pod(id, client)
      repeat {
        if try await isDone(seen) { return }
        guard .now < deadline else { throw APIError.unavailable(seen?.progress ?? "its pod is missing") }
        _ = try await withTimeout(Self.recheckInterval) { try await change.wait() }
      } while !change.isOpen && pods.isWatched
    }
  }

  // MARK: Ending

  /// Returns when the pod is gone.
  private func delete(_ id: String, _ client: KubernetesClient, isErasing: Bool = false) async throws {
    try await wait(for: id, client, until: .now + Self.stopTime) { pod in
      guard let pod else { return true }
      let isAbandoned = pod.isAbandoned(at: .now(), isErasing: isErasing)
      if isAbandoned || pod.json.deletionDeadline == nil {
        let graceSeconds: Int? = isAbandoned ? 0 : nil
        try await queued {
          try await client.delete(.pod, pod.json.objectName, uid: pod.json.objectUID, graceSeconds: graceSeconds)
        }
      }
      return false
    }
  }

  func stop(_ id: String) async throws { try await delete(id, backend.held().client) }
  func hibernate(_ id: String) async throws { try await stop(id) }

  func kill(_ id: String) async {
    guard let client = backend.session?.client else { return }
    // With no grace period at all, the next pod could start beside it. The next step meets a failure again.
    _ = try? await client.delete(.pod, SandboxManifest.name(id), graceSeconds: 1)
    // Until the watch shows the deletion, the cache would say that the pod runs.
    _ = try? await pod(id, client)
  }

  func remove(_ id: String) async throws {
    let client = try await backend.held().client
    try await delete(id, client, isErasing: true)
    for type in [ResourceType.secret, .persistentVolumeClaim] {
      try await queued { try await client.delete(type, SandboxManifest.name(id)) }
    }
  }

  func copy(_ id: String, to target: String) throws {
    throw APIError(
      .failedPrecondition, "a pod of Kubernetes cannot be copied; only agents on other nodes have checkpoints and forks"
    )
  }

  // MARK: Commands and output

  func exec(_ id: String, _ command: ProcessConfiguration) async throws -> any CommandSession {
    let client = try await backend.held().client
    let address = ContainerAddress(pod: SandboxManifest.name(id), container: SandboxManifest.container, client)
    return try await execs.open(on: pods[id]?.nodeName ?? "") { try await ToolboxCommand(command, in: address) }
  }

  func readLog(_ id: String, _ query: LogQuery) async throws -> any LogSource {
    let client = try await backend.held().client
    let body = try await client.logs(
      pod: SandboxManifest.name(id), container: SandboxManifest.container, follow: query.follow, tailLines: query.tail,
      timestamps: true)
    return Lines(body)
  }

  private actor Lines: LogSource {
    private let body: HTTPClient.ResponseBody
    private var lines = LineSplitter(bytesMax: 64 << 10)

    init(_ body: HTTPClient.ResponseBody) { self.body = body }

    func next() async throws -> [LogEntry]? {
      var iterator = body.makeAsyncIterator()
      return try await iterator.next().map { lines.add($0).compactMap(ContainerLog.entry) }
    }
    func finish() {}
  }
}

extension APIError {
  fileprivate static func unavailable(_ message: String) -> APIError { APIError(.unavailable, message) }
}
