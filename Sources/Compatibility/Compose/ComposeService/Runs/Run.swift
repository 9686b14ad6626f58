import Async
import ComposeSchema
import Gateway
import Model
import Synchronization

/// A run of a project that this daemon carries out, with what it has reported so far.
final class Run: Sendable {
  /// What the clients that follow a run wait for.
  struct Log: Sendable {
    var events: [V1.ComposeRunEvent] = []
    var activity: String?
    /// The last event, once the run has ended.
    var end: V1.ComposeRunEvent?
    /// Whether the daemon is stopping, and leaves the run to the next one.
    var isInterrupted = false

    var isOver: Bool { end != nil || isInterrupted }
  }

  /// How far a run has got with returning its project to an earlier revision.
  enum Undoing: Sendable {
    case notBegun
    /// Only a stop of the daemon interrupts this, since the project's data would be of two different times.
    case replacingData
    case replacingServices
  }

  /// The name of the project.
  let project: String
  let owner: String
  /// The run as it was stored when it began or was resumed.
  let record: V1.ProjectRun
  let plan: V1.ProjectPlan
  let log = Monitor(Log())
  /// Why the run is to end early, if somebody has asked for that.
  let cancellation = Monitor<String?>(nil)
  let undoing: Monitor<Undoing>
  private let cededServices = Mutex<Set<String>>([])

  var key: ResourceKey { ProjectKind.key(of: project, owner: owner) }
  var options: V1.ComposeRequest { plan.request }

  init(_ record: V1.ProjectRun, of project: String, owner: String) {
    self.record = record
    self.project = project
    self.owner = owner
    plan = record.plan ?? .empty
    let isResumedUndo = plan.failure != nil || (plan.request.action == .undo && plan.revision != nil)
    undoing = Monitor(isResumedUndo ? .replacingData : .notBegun)
  }

  func report(_ event: V1.ComposeRunEvent) { log.update { $0.events.append(event) } }

  func cancel(because reason: String) { cancellation.update { $0 = $0 ?? reason } }

  /// Leaves services to a later run, whose files are newer.
  func cede(_ services: [String]) { cededServices.withLock { $0.formUnion(services) } }

  func hasCeded(anyOf services: [String]) -> Bool { cededServices.withLock { !$0.isDisjoint(with: services) } }

  /// Returns the run's author as a caller with the permissions that they have now.
  func author(_ access: Access) throws(APIError) -> Caller {
    let name = record.author
    guard access.lasts(plan.tenure) else {
      throw APIError(.forbidden, "the permissions of \(name) have changed since the run began; start it again")
    }
    var roles = Set(plan.roles)
    if plan.isListed == true { roles.formIntersection(access.caller(owning: name).roles) }
    return Caller(user: name, expiresAt: .now() + ProjectRunner.timeMax, roles: roles, spiffeID: plan.spiffeID)
  }
}

extension V1.ProjectRun {
  /// Creates the record of a run that a caller has asked for.
  init(_ plan: V1.ProjectPlan, by caller: Caller, _ gateway: Gateway) {
    var plan = plan
    plan.roles = caller.roles.sorted()
    plan.isListed = caller.isAdministrator && gateway.access.isListedAdministrator(caller.account)
    plan.spiffeID = caller.spiffeID
    plan.tenure = gateway.tenure(of: caller)
    self.init(
      id: ProjectRecords.newID(), action: plan.request.action.rawValue, author: caller.account, startedAt: .now(),
      state: .running, plan: plan)
  }
}
