import CommonSchema
import JSON
import Model

/// A specification that a node can run: validated, with every default filled in.
public protocol WorkloadSpec: Sendable {
  init(_ spec: JSON) throws(APIError)
}

/// The progress of a workload, as shown in its status.
public struct Progress {
  public var phase: String
  public var reason = ""
  public var message = ""
  /// The specification is in effect.
  public var isUpdated = true

  public init(phase: String, reason: String = "", message: String = "", isUpdated: Bool = true) {
    self.phase = phase
    self.reason = reason
    self.message = message
    self.isUpdated = isUpdated
  }

  /// For a failed command of the node.
  public init(phase: String, _ failure: CommandFailure) {
    let message = "\(CommandFailure.summary(of: failure.command)): \(failure.failure.message)"
    self.init(phase: phase, reason: failure.failure.code, message: message, isUpdated: false)
  }
}

/// The declared state of one resource and the conditions of its previous status, as needed by every core.
public struct Declared<Spec: WorkloadSpec>: Sendable {
  public let workload: WorkloadID
  public let key: ResourceKey
  public private(set) var isDeleting = false
  /// `nil` when the stored specification is not valid in this version.
  public private(set) var spec: Spec?
  private var fault: APIError?
  private var generation: Int64
  public var conditions: [V1.Condition]

  public init(_ resource: Resource) {
    workload = resource.metadata.uid
    key = resource.key
    generation = resource.metadata.generation
    conditions = resource.commonStatus.conditions
    update(resource)
  }

  /// Updates it with a changed specification.
  public mutating func update(_ resource: Resource) {
    generation = resource.metadata.generation
    isDeleting = resource.isDeleting
    do {
      spec = try Spec(resource.spec)
      fault = nil
    } catch {
      spec = nil
      fault = error
    }
  }

  /// The progress of a resource whose specification cannot be read.
  public var invalid: Progress {
    Progress(phase: "Failed", reason: "InvalidSpec", message: fault?.message ?? "", isUpdated: false)
  }

  /// The part of a status that all kinds have: phase, reason, message, next retry and conditions.
  ///
  /// - Parameters:
  ///   - tellsUpdated: whether the kind reports the condition `Updated`.
  ///   - members: the additional fields of the kind.
  public mutating func status(
    _ progress: Progress, isReady: Bool, tellsUpdated: Bool = true, _ view: WorkloadView, members: JSONObject
  ) -> JSONObject {
    conditions.set(
      "Ready", isReady, reason: isReady ? "Running" : progress.reason, message: isReady ? "" : progress.message,
      at: view.now)
    if tellsUpdated {
      let isUpdated = progress.isUpdated
      conditions.set(
        "Updated", isUpdated, reason: isUpdated ? "UpToDate" : progress.reason,
        message: isUpdated ? "the specification is in effect" : progress.message, at: view.now)
    }
    var status = V1.ResourceStatus(phase: progress.phase, observedGeneration: generation)
    if !isReady || !progress.isUpdated || !progress.message.isEmpty {
      status.reason = progress.reason
      status.message = progress.message
    }
    for member in members.members { status.object[member.name] = member.value }
    if let failure = view.failure { status.nextRetryAt = failure.retryAt }
    status.conditions = conditions
    return status.object
  }
}
