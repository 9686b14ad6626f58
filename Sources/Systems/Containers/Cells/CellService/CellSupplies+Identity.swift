import Control
import Model
import Node
import NodeAPI

extension CellSupplies {
  /// Gives a cell the Workload API, if the cell or its pod asks for an identity. The cell must already have its image.
  ///
  /// - Parameter pod: The id of the pod, if the cell is one of its containers.
  func addIdentity(to cell: inout CellConfiguration, _ spec: CellSpec, key: ResourceKey, pod: WorkloadID?)
    throws(NodeFailure)
  {
    guard let workloadSockets else { return }
    if let pod {
      if let directory = workloadSockets.socketDirectory(of: pod) { cell.addWorkloadSocket(in: directory) }
      return
    }
    guard spec.hasIdentity else { return }
    let directory: String
    do { directory = try workloadSockets.openSocket(for: cell.id, as: key, uid: cell.id) } catch {
      throw NodeFailure(.node, code: "NoIdentity", message: "spec.identity: \(error)")
    }
    cell.addWorkloadSocket(in: directory)
  }
}
