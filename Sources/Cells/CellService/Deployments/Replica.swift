import Control
import JSON
import Model

/// A cell of a deployment with its process, as they are stored.
struct Replica: Sendable {
  /// Its value is the name of the deployment.
  static let deploymentLabel = "aether/deployment"
  static let versionLabel = "aether/version"

  var key: ResourceKey
  var uid: String
  var version: String?
  var createdAt: Timestamp
  var isDeleting: Bool
  /// False if somebody has deleted it.
  var hasProcess: Bool
  /// `nil`: it is not ready.
  var readySince: Timestamp?
  /// Its process is not started again.
  var hasEnded: Bool
  /// Why it is not ready.
  var problem: String

  init(cell: Resource, process: Resource?) {
    (key, uid, createdAt, isDeleting) = (cell.key, cell.metadata.uid, cell.metadata.createdAt, cell.isDeleting)
    version = cell.metadata.labels[Replica.versionLabel]
    hasProcess = process?.isDeleting == false
    let ready = process?.status["conditions"]?.arrayValue?.first { $0["type"] == "Ready" && $0["status"] == "True" }
    let isCellReady = ["Running", "Degraded"].contains(cell.phase)
    readySince = hasProcess && isCellReady ? ready?["since"]?.stringValue.flatMap(Timestamp.init) : nil
    hasEnded = ["Completed", "Failed"].contains(process?.phase)
    let exit = process?.status["lastExit"]?["message"]?.stringValue
    let message = (isCellReady ? process : cell)?.status["message"]?.stringValue ?? ""
    problem = exit.map { $0 == message || message.isEmpty ? $0 : "\(message) (last run: \($0))" } ?? message
  }

  static func process(of cell: ResourceKey) -> ResourceKey {
    ResourceKey(owner: cell.owner, kind: "Process", name: "\(cell.name)/\(ReplicaTemplate.processName)")
  }

  func isReady(for duration: Duration, at now: Timestamp) -> Bool { readySince.map { $0 + duration <= now } ?? false }
}

/// The replicas of a deployment.
struct DeploymentObservation: WorkloadObservation {
  var workload: WorkloadID
  var key: ResourceKey
  /// Of the store, before they were read.
  var revision: Int64
  var replicas: [Replica]

  var isRunning: Bool { false }
  func isOlder(than other: DeploymentObservation) -> Bool { revision < other.revision }
  var removal: any NodeCommand { DeploymentCommand(workload: workload, key: key, step: .remove([])) }
}

struct DeploymentCommand: NodeCommand {
  enum Step {
    /// Cells and their processes.
    case create([Resource])
    case remove([Replica])
  }

  var workload: WorkloadID
  var key: ResourceKey
  var step: Step

  var name: String { if case .create = step { "createReplicas" } else { "removeReplicas" } }
  var isRemoval: Bool { false }
  var starter: String? { nil }
}
