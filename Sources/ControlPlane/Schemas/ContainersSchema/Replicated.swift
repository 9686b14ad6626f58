import CommonSchema
import JSON
import Model

/// The fields that the specs of deployments and pods have in common.
public protocol ReplicatedSpec: Fields {
  var replicas: Int64 { get }
  var everyNode: Bool? { get }
  var replicaVolumes: [V1.Deployment.Spec.ReplicaVolume] { get }
  var shareVolumes: Bool? { get }
  var stopped: Bool? { get }
  var rollout: V1.Deployment.Spec.Rollout { get }
}

/// The fields that the statuses of deployments and pods have in common.
public protocol ReplicatedStatus: Fields {
  var replicas: V1.ReplicaCounts? { get }
  var revision: Int64? { get }
  var restartCount: Int64 { get }
  var homes: Members<String> { get }
  var numbers: [Int64] { get }
  var ports: [V1.PortClaim] { get }
  var history: [V1.Revision] { get }
  var templates: Members<JSON> { get }
  var restoredFiles: [V1.RestoredFiles] { get }
}

extension V1.Deployment.Spec: ReplicatedSpec {}
extension V1.Deployment.Status: ReplicatedStatus {}
extension V1.Pod.Spec: ReplicatedSpec {}
extension V1.Pod.Status: ReplicatedStatus {}
