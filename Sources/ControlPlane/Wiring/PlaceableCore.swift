import Control
import JSON
import Model

public enum PlacementCommand: NodeCommand {
  /// Compiles the work and keeps it on its devices from now on; does not wait for them.
  case place(Resource)
  /// Removes it from its devices, from those that are away when they return; does not wait for them.
  case withdraw(WorkloadID)

  public var name: String { isRemoval ? "withdraw" : "place" }
  public var isRemoval: Bool { if case .withdraw = self { true } else { false } }
  public var starter: String? { if case .place(let work) = self { work.metadata.owner } else { nil } }

  public var workload: WorkloadID {
    switch self {
    case .place(let work): work.metadata.uid
    case .withdraw(let id): id
    }
  }
}

/// The state of an automaton or app on all its devices.
public struct PlacementObservation: WorkloadObservation {
  public var workload: WorkloadID
  /// ``revision(of:)`` the resource that was placed; empty until it has been compiled.
  public var revision: String
  /// Increases with each report.
  public var number: UInt64
  public var phase = "Pending"
  public var reason = ""
  public var message = ""
  /// Whether all devices that are online have this revision.
  public var isUpdated = false
  /// Further members of the status.
  public var members: JSONObject = [:]

  public init(workload: WorkloadID, revision: String, number: UInt64) {
    self.workload = workload
    self.revision = revision
    self.number = number
  }

  /// Those of ``members`` that change all the time.
  public static let counters: Set<String> = ["devices", "placements", "state", "outputs", "transitions", "errors"]

  public static func revision(of work: Resource) -> String {
    "\(work.metadata.generation) \(work.metadata.approval ?? "")"
  }

  public var isRunning: Bool { false }
  public func isOlder(than other: PlacementObservation) -> Bool { number < other.number }
  public var removal: any NodeCommand { PlacementCommand.withdraw(workload) }
}

/// Decides about work that runs on the node, or with `spec.device` on devices. Work that moves is first removed from
/// where it was.
public struct PlaceableCore<NodeCore: WorkloadCore>: WorkloadCore {
  private enum Place {
    case node(NodeCore)
    case devices(Declared<DeviceTarget>)
  }

  private var place: Place

  public init(resource: Resource) {
    place = resource.isPlaced ? .devices(Declared(resource)) : .node(NodeCore(resource: resource))
  }

  public mutating func update(_ resource: Resource) {
    switch place {
    case .node(var core) where !resource.isPlaced:
      core.update(resource)
      place = .node(core)
    case .devices(var declared) where resource.isPlaced:
      declared.update(resource)
      place = .devices(declared)
    default: self = PlaceableCore(resource: resource)
    }
  }

  public var summary: WorkloadSummary {
    switch place {
    case .node(let core): core.summary
    case .devices(let declared):
      WorkloadSummary(workload: declared.workload, isDeleting: declared.isDeleting, isRunning: false)
    }
  }

  public mutating func plan(_ view: WorkloadView) -> Plan {
    switch place {
    case .node(var core):
      var plan = core.plan(view)
      if let placed = view.observation as? PlacementObservation {
        plan.command = placed.removal
        plan.isReleased = false
      }
      place = .node(core)
      return plan
    case .devices(var declared):
      var plan = Plan()
      let placed = view.observation as? PlacementObservation
      let progress = declared.isDeleting ? plan.delete(view) : Self.decide(declared, placed, view, &plan)
      plan.status = declared.status(
        progress, isReady: progress.phase == "Running" && progress.isUpdated, view, members: placed?.members ?? [:])
      place = .devices(declared)
      return plan
    }
  }

  private static func decide(
    _ declared: Declared<DeviceTarget>, _ placed: PlacementObservation?, _ view: WorkloadView, _ plan: inout Plan
  ) -> Progress {
    guard declared.spec != nil else { return declared.invalid }
    if let placed, placed.revision == PlacementObservation.revision(of: view.resource) {
      return Progress(phase: placed.phase, reason: placed.reason, message: placed.message, isUpdated: placed.isUpdated)
    }
    let onNode = placed == nil ? view.observation : nil
    plan.command = onNode?.removal ?? PlacementCommand.place(view.resource)
    if let failure = view.failure {
      return Progress(phase: placed?.revision.isEmpty == false ? placed?.phase ?? "" : "Failed", failure)
    }
    plan.isTransient = true
    return Progress(
      phase: placed?.phase ?? "Pending", reason: "Placing", message: "it is being compiled for its devices",
      isUpdated: false)
  }
}
