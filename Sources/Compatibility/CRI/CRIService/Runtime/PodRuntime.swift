import Bytes
import Crypto
import Dialer
import GRPC
import Gateway
import Images
import Linux
import Logging
import Model
import Node
import System

/// The sandboxes and containers of a kubelet. A cell exists only while its sandbox is ready or its container runs; the
/// record stays until the kubelet removes it.
actor PodRuntime {
  /// Events that a listener may fall behind before its stream is ended.
  private static let backlogMax = 1024

  nonisolated let node: NodeRuntime
  nonisolated let images: any ImageLibrary
  nonisolated let traits: NodeTraits
  nonisolated let cni: CNIFolders?
  nonisolated let folder: String
  private nonisolated let auditLog: AuditLog

  var sandboxes: Records<Kept.Sandbox>
  var containers: Records<Kept.Container>
  /// The node's pod CIDRs, which a kubelet sends after each of its starts.
  private(set) var ranges: [String] = []
  /// By container.
  var attachments: [String: [Attachment]] = [:]
  /// By container, of those in machines.
  var logCopies: [String: LogCopy] = [:]
  var samples = Samples()
  private var turns: [String: Task<Void, Never>] = [:]
  private var listeners: [Int: AsyncStream<CRI.ContainerEventResponse>.Continuation] = [:]
  private var listenerCount = 0
  private var watch: Task<Void, Never>?
  private(set) var isStopped = false

  private nonisolated let executor = QueueExecutor("cri")
  nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }

  init(_ settings: CRISettings, node: NodeRuntime, images: any ImageLibrary, audit: AuditLog, folder: String) {
    (self.node, self.images, self.folder, cni, auditLog) = (node, images, folder, settings.cni, audit)
    (sandboxes, containers) = (Records(in: folder), Records(in: folder))
    traits = NodeTraits(
      owner: settings.owner, capabilities: Capabilities.effective.intersection(.all),
      hasHugePages: (try? CgroupHierarchy.detect())?.offers("hugetlb") ?? false, usesCNI: settings.cni != nil,
      hostname: (try? Files.text("/proc/sys/kernel/hostname")) ?? "localhost")
  }

  static func newID() -> String { Hex.encode(SecureRandom.bytes(32)) }
  static var now: Int64 { Int64(clamping: wallTime()) }

  /// Brings the records in line with the cells that the node has found.
  func recover() async throws {
    try sandboxes.load()
    try containers.load()
    if Files.exists(folder + "/ranges") {
      ranges = try Files.text(folder + "/ranges").split(separator: ",").map(String.init)
    }
    let events = node.machineEvents()
    watch = Task { [weak self] in
      for await event in events { await self?.notice(event) }
    }
    let cells = await (node.list() + (node.machines?.list() ?? [])).filter { $0.configuration.role == .kubernetes }
    let byID = Dictionary(cells.map { ($0.configuration.id, $0) }) { $1 }
    for container in containers.items.values { try await recover(container, byID[container.id]) }
    for id in byID.keys where sandboxes[id] == nil && containers[id] == nil {
      try await node.host(of: id).removeCell(id)
    }
    for sandbox in sandboxes.items.values {
      if sandbox.phase == .creating {
        // Nobody knows its id. Plugins may be slow, which must not hold up the daemon.
        Task { await abandon(sandbox.id) }
      } else if byID[sandbox.id]?.phase != .running {
        noteLoss(ofSandbox: sandbox.id)
      }
    }
    for holder in images.holders where holder.hasPrefix(ImageHolder.kubernetesPrefix) {
      if containers[String(holder.dropFirst(ImageHolder.kubernetesPrefix.count))] == nil { images.release(holder) }
    }
  }

  private func notice(_ event: NodeEvent) {
    if case .cellLost(let id) = event { noteLoss(ofSandbox: id) }
    noticeInMachine(event)
  }

  func stop(endsWork: Bool) async {
    watch?.cancel()
    if endsWork {
      await withTaskGroup(of: Void.self) { group in
        // The node kills what this leaves.
        for id in containers.items.keys { group.addTask { try? await self.stopContainer(id, grace: .seconds(5)) } }
      }
    }
    for turn in turns.values { await turn.value }
    for copy in logCopies.values { copy.cancel() }
    isStopped = true
  }

  /// Runs the changes of one sandbox or container one after the other, each to its end even if its call is cancelled.
  func inTurn<Value: Sendable>(
    of id: String, _ work: @escaping @Sendable (isolated PodRuntime) async throws -> Value
  ) async throws(GRPCError) -> Value {
    let earlier = turns[id]
    let task = Task {
      await earlier?.value
      return try await work(self)
    }
    let turn = Task { _ = await task.result }
    turns[id] = turn
    defer { if turns[id] == turn { turns[id] = nil } }
    do { return try await task.value } catch { throw GRPCError(error) }
  }

  func setRanges(_ text: String) throws(GRPCError) {
    let wanted = text.split(separator: ",").map(String.init)
    guard wanted.allSatisfy({ $0.contains("/") && IPNetwork($0) != nil }) else {
      throw .invalid("pod_cidr", "expected networks such as 10.244.1.0/24, separated by commas")
    }
    guard !wanted.isEmpty, wanted != ranges else { return }
    do {
      try Files.makeDirectories(folder, mode: 0o700)
      try Files.replace(folder + "/ranges", with: Array(text.utf8), durable: false)
    } catch { throw GRPCError(error) }
    ranges = wanted
    guard cni == nil else { return }
    CRIService.logger.warning(
      "pods get addresses of network.pool, which other nodes cannot reach; the pod CIDR needs cri.cni",
      ["cidr": .string(text)])
  }

  nonisolated func audit(_ event: String, _ kind: String, _ name: String, detail: String) {
    auditLog.record(.init(time: .now(), user: traits.owner, kind: kind, name: name, event: event, detail: detail))
  }

  // MARK: Events

  func events() -> AsyncStream<CRI.ContainerEventResponse> {
    let (stream, continuation) = AsyncStream.makeStream(
      of: CRI.ContainerEventResponse.self, bufferingPolicy: .bufferingOldest(Self.backlogMax))
    listenerCount += 1
    listeners[listenerCount] = continuation
    continuation.onTermination = { [weak self, listenerCount] _ in Task { await self?.forget(listenerCount) } }
    return stream
  }

  private func forget(_ listener: Int) { listeners[listener] = nil }

  func endEvents() { for listener in listeners.values { listener.finish() } }

  /// - Parameter id: of a container, or of the sandbox itself.
  func announce(_ type: CRI.ContainerEventType, _ id: String, in sandbox: Kept.Sandbox?) {
    guard !listeners.isEmpty, let sandbox else { return }
    let event = CRI.ContainerEventResponse(
      containerId: id, containerEventType: type, createdAt: Self.now, podSandboxStatus: sandbox.status,
      containersStatuses: containers(of: sandbox.id).map(\.status))
    for listener in listeners.values { if case .dropped = listener.yield(event) { listener.finish() } }
  }

  // MARK: Lists

  func list(_ filter: CRI.PodSandboxFilter) -> [Kept.Sandbox] {
    sandboxes.items.values.filter { $0.matches(filter) }.sorted { $0.createdAt < $1.createdAt }
  }

  func list(_ filter: CRI.ContainerFilter) -> [Kept.Container] {
    containers.items.values.filter { $0.matches(filter) }.sorted { $0.createdAt < $1.createdAt }
  }

  func containers(of sandbox: String) -> [Kept.Container] { list(CRI.ContainerFilter(podSandboxId: sandbox)) }
  func sandbox(_ prefix: String) throws(GRPCError) -> Kept.Sandbox { try sandboxes.get(prefix) }
  func container(_ prefix: String) throws(GRPCError) -> Kept.Container { try containers.get(prefix) }

  func readySandbox(_ prefix: String) throws(GRPCError) -> Kept.Sandbox {
    let sandbox = try sandboxes.get(prefix)
    guard sandbox.phase == .ready else { throw GRPCError(.failedPrecondition, "sandbox \(sandbox.id) is not ready") }
    return sandbox
  }

  func runningContainer(_ prefix: String) throws(GRPCError) -> Kept.Container {
    let container = try containers.get(prefix)
    guard container.state == .containerRunning else {
      throw GRPCError(.failedPrecondition, "container \(container.id) is not running")
    }
    return container
  }
}
