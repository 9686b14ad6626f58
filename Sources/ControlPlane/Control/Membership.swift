import Async
import JSON
import Model
import Synchronization

/// The place of a daemon in its cluster. A single machine has no name, and leads.
///
/// Leadership is only ever gained: a daemon that loses it restarts in place, so that nothing goes on in its name.
public final class Membership: Sendable {
  private struct State {
    var isLeader: Bool
    var waiting: [Int: CheckedContinuation<Void, Never>] = [:]
    var waitCount = 0
    var represented: [String: Set<String>] = [:]
    var others: (any OtherNodes)?
    var preparations: [@Sendable () async throws -> Void] = []
  }

  /// The name of this node.
  public let node: String?
  public let files = SharedFiles()
  private let state: Mutex<State>
  /// Of moves that an earlier daemon has not finished. Set before the control loop starts.
  public let initialHolds = Mutex<[WorkloadID: Hold]>([:])
  /// On a worker, it opens once the leader has said what belongs here, or has not answered in time. No workload starts
  /// before, since it may have moved to another node. On other nodes it is `nil`.
  public let firstSync: Latch?

  public init(node: String? = nil, isLeader: Bool = true, isWorker: Bool = false) {
    self.node = node
    firstSync = isWorker ? Latch() : nil
    state = Mutex(State(isLeader: isLeader))
  }

  public var isLeader: Bool { state.withLock { $0.isLeader } }

  /// For what only the leader holds, such as listeners and what it has read from the store: done at once if this daemon
  /// leads, else just before it does, in the order of the calls. While the daemon starts its services.
  public func beforeLeading(_ prepare: @escaping @Sendable () async throws -> Void) async throws {
    if isLeader { return try await prepare() }
    state.withLock { $0.preparations.append(prepare) }
  }

  /// After an election, and before ``lead()``.
  public func prepareToLead() async throws {
    for prepare in state.withLock({ exchange(&$0.preparations, with: []) }) { try await prepare() }
  }

  public func lead() {
    let waiting = state.withLock { state in
      defer { (state.isLeader, state.waiting) = (true, [:]) }
      return state.waiting.values
    }
    for continuation in waiting { continuation.resume() }
  }

  /// Returns when this daemon leads. What must run once in a cluster starts after this.
  ///
  /// - Returns: false if the task was cancelled first.
  public func leadership() async -> Bool {
    let number = state.withLock { state in
      state.waitCount += 1
      return state.waitCount
    }
    await withTaskCancellationHandler {
      await withCheckedContinuation { continuation in
        state.withLock { state in
          if state.isLeader || Task.isCancelled { continuation.resume() } else { state.waiting[number] = continuation }
        }
      }
    } onCancel: {
      state.withLock { $0.waiting.removeValue(forKey: number) }?.resume()
    }
    return !Task.isCancelled
  }

  /// Lets the leader's drivers run these kinds for a node that has no daemon. Before the control loop starts.
  public func represent(_ node: String, kinds: Set<String>) { state.withLock { $0.represented[node] = kinds } }

  /// Whether this daemon's drivers are responsible for a resource of a kind that runs on nodes.
  public func hosts(_ resource: Resource) -> Bool {
    guard let node else { return true }
    guard let placed = resource.metadata.node else { return false }
    return placed == node || isLeader && wouldRepresent(resource)
  }

  /// Whether it is on a node without a daemon, and so the leader's.
  public func wouldRepresent(_ resource: Resource) -> Bool {
    state.withLock { $0.represented[resource.metadata.node ?? ""]?.contains(resource.kind) == true }
  }

  public var others: (any OtherNodes)? {
    get { state.withLock { $0.others } }
    set { state.withLock { $0.others = newValue } }
  }
}

/// What only the control loops of other nodes know. Nodes that do not answer in time are left out.
public protocol OtherNodes: Sendable {
  /// - Returns: the same resources, in the same order.
  func withLiveStatus(_ resources: [Resource]) async -> [Resource]
  func usage(owner: String) async -> [Controller.Usage]
  /// - Parameter key: `nil`: of all resources of the owner.
  func events(owner: String, of key: ResourceKey?) async -> [EventRecord]
}
