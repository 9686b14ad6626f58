import JSON
import Model

/// Decides about one resource of a kind: a value without I/O, clock or randomness.
///
/// A plan depends only on the current declared and observed state, never on the order of events: a repeated or lost
/// event changes nothing once the state is known again. Whatever must survive a restart of the daemon is in the status.
public protocol WorkloadCore: Sendable {
  /// - Parameter resource: as stored; its status holds the state that an earlier daemon saved.
  init(resource: Resource)
  /// Updates it with a changed specification.
  mutating func update(_ resource: Resource)
  /// The next command and the status to report.
  mutating func plan(_ view: WorkloadView) -> Plan
  /// A start failed because of the workload itself, such as a missing program.
  ///
  /// - Returns: false if the kind does not count such runs: the command is retried with backoff.
  mutating func runFailed(_ failure: NodeFailure, at now: Timestamp) -> Bool
  /// What its parent and children need to know of it, as of the last plan.
  var summary: WorkloadSummary { get }
  /// Ports of the node that it declares for exclusive use, each with the time of its declaration.
  mutating func portClaims(at now: Timestamp) -> [PortClaim]
  /// The resources whose values it uses, such as secrets. It plans again when those change.
  var references: [ResourceKey] { get }
  /// A user asks for a restart. Not stored: the user sees whether it happens.
  mutating func restart()
}

extension WorkloadCore {
  public mutating func runFailed(_ failure: NodeFailure, at now: Timestamp) -> Bool { false }
  public mutating func portClaims(at now: Timestamp) -> [PortClaim] { [] }
  public var references: [ResourceKey] { [] }
  public mutating func restart() {}
}

/// A digest of each value of a resource, by name.
public typealias ValueDigests = [String: String]

/// Everything that a plan may depend on.
public struct WorkloadView {
  public var resource: Resource
  public var now: Timestamp
  public var observation: (any WorkloadObservation)?
  /// The command in progress on the node.
  public var inFlight: (any NodeCommand)?
  /// The failure of the last command; cleared by the next success and by a changed specification.
  public var failure: CommandFailure?
  /// `nil`: the kind has no parent, or the parent is not declared.
  public var parent: WorkloadSummary?
  /// Unordered.
  public var children: [WorkloadSummary]
  /// The workload that declared one of its ports earlier.
  public var portHolder: PortHolder?
  /// Of those of its references that exist, as far as is known.
  public var values: [ResourceKey: ValueDigests]
  /// The outermost resource that this one is part of, or its own key. It is set only for resources with references.
  public var workload: ResourceKey?
}

public struct CommandFailure: Sendable, Equatable {
  public var command: String
  public var failure: NodeFailure
  public var count: Int
  public var retryAt: Timestamp

  /// What failed, in words for users: `createCell` becomes "could not create the cell".
  static func summary(of command: String) -> String {
    if let phrase = phrases[command] { return "could not \(phrase)" }
    guard let noun = command.firstIndex(where: { $0.isUppercase }) else { return "could not \(command)" }
    return "could not \(command[..<noun]) the \(command[noun...].lowercased())"
  }

  /// For the commands whose names do not read as a verb and its object.
  private static let phrases: [String: String] = [
    "advance": "reconcile the agent", "allocate": "create the disks", "erase": "delete the agent",
    "free": "delete the machine", "place": "deploy to devices", "run": "start the process",
    "setAppAside": "stop the app", "setCellServing": "update the cell's ports", "snapshot": "take the snapshot",
    "withdraw": "remove from devices",
  ]
}

public struct Plan {
  /// The whole status.
  public var status: JSONObject = [:]
  public var command: (any NodeCommand)?
  /// Plan again at this time, unless an event comes first.
  public var wakeAt: Timestamp?
  /// For a resource that is being deleted: nothing of it is left on the node.
  public var isReleased = false
  /// Its work is done, and its specification asks for its deletion then.
  public var wantsDeletion = false
  /// The status is about to change anyway; it is reported only if it lasts.
  public var isTransient = false
  /// A warning for the resource's events. A core sets it in one plan only.
  public var warning: (reason: String, message: String)?

  public init() {}

  /// Plans the removal of what is observed of a resource that is being deleted.
  public mutating func delete(_ view: WorkloadView) -> Progress {
    command = view.observation?.removal
    isReleased = command == nil && view.inFlight == nil
    isTransient = view.failure == nil
    return Progress(phase: "Terminating", reason: "Deleted", message: view.failure?.failure.message ?? "")
  }
}

/// What the parent and the children of a workload know of it.
public struct WorkloadSummary: Sendable, Equatable {
  public enum Hosting: Sendable, Equatable {
    case ready
    case paused
    /// Wait: it will become ready.
    case notYet
    /// It is being removed: stop what runs in it.
    case leaving
  }

  /// How far a workload has come, for a parent that runs its children in order.
  public enum Stage: Sendable, Equatable {
    case unknown, waiting, started, failed
    /// It has completed, but its host has been created anew since.
    case completedEarlier
    case completed
  }

  /// What the order among its siblings asks of a workload at present.
  public struct Turn: Sendable, Equatable {
    /// The sibling for which its first start waits.
    public var startsAfter: String?
    /// The sibling for which its end waits.
    public var endsAfter: String?
    /// ``Stage/completedEarlier`` is not enough: it has to run again.
    public var isRepeated = false

    public init() {}
  }

  public var workload: WorkloadID
  public var isDeleting: Bool
  /// Whether children can run in it.
  public var hosting: Hosting
  /// Whether other workloads run in it.
  public var isHost: Bool
  /// Something of it runs, or is being started, on the node.
  public var isRunning: Bool
  /// It has ended and will not run again as it is declared now.
  public var hasEnded: Bool
  public var restarts: Int64
  public var memoryLimit: Int64?
  /// Why it cannot host anything at present; empty if nothing is wrong.
  public var problem: String
  /// The address for which the host name stands in its children; `nil`: loopback.
  public var hostAddress: String?
  /// Whether it can answer clients; `nil`: it does not say.
  public var isReady: Bool?
  /// Changes with the files that it gives to its children.
  public var filesVersion = ""
  /// What is inside it stops too.
  public var isStopped = false
  /// The last component of its name.
  public var name = ""
  public var stage = Stage.unknown
  /// Of the children that it runs in order, by name.
  public var turns: [String: Turn] = [:]
  /// Its own, which holds for all that runs in it.
  public var turn: Turn?

  public init(
    workload: WorkloadID, isDeleting: Bool, hosting: Hosting = .notYet, isHost: Bool = false, isRunning: Bool,
    hasEnded: Bool = false,
    restarts: Int64 = 0, memoryLimit: Int64? = nil, problem: String = ""
  ) {
    self.workload = workload
    self.isDeleting = isDeleting
    self.hosting = hosting
    self.isHost = isHost
    self.isRunning = isRunning
    self.hasEnded = hasEnded
    self.restarts = restarts
    self.memoryLimit = memoryLimit
    self.problem = problem
  }
}
