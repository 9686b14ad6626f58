import Control
import Model

/// Commands to the node about cells and processes.
public enum CellCommand: NodeCommand, Equatable {
  /// - Parameter inside: the cell that contains it.
  case createCell(WorkloadID, ResourceKey, inside: WorkloadID?, CellSpec)
  /// Applies limits, ports and network to a running cell.
  case updateCell(WorkloadID, ResourceKey, CellSpec)
  case setCellPaused(WorkloadID, Bool)
  /// Whether its ports take new clients.
  case setCellServing(WorkloadID, Bool)
  /// Brings mounted secrets and configs to ``CellSpec/filesVersion``.
  case replaceFiles(WorkloadID, ResourceKey, CellSpec)
  /// Kills what still runs in the cell, then removes it. ``WritableLayers`` decides about its files.
  case removeCell(WorkloadID)
  case startProcess(WorkloadID, ResourceKey, cell: WorkloadID, ProcessSpec)
  /// Starts its probes; without `health` it ends them.
  case probeProcess(WorkloadID, ResourceKey, cell: WorkloadID, ProcessSpec, health: ProcessHealth?)
  case signalProcess(WorkloadID, cell: WorkloadID, Int32)
  /// Completes when the process is gone.
  case stopProcess(WorkloadID, cell: WorkloadID, StopRule)
  /// Removes the record of an ended process and its log.
  case removeProcess(WorkloadID, cell: WorkloadID)

  public var name: String {
    switch self {
    case .createCell: "createCell"
    case .updateCell: "updateCell"
    case .setCellPaused(_, let paused): paused ? "pauseCell" : "resumeCell"
    case .setCellServing: "setCellServing"
    case .replaceFiles: "replaceFiles"
    case .removeCell: "removeCell"
    case .probeProcess: "probeProcess"
    case .signalProcess: "signalProcess"
    case .startProcess: "startProcess"
    case .stopProcess: "stopProcess"
    case .removeProcess: "removeProcess"
    }
  }

  public var isRemoval: Bool {
    switch self {
    case .removeCell, .removeProcess: true
    default: false
    }
  }

  public var workload: WorkloadID {
    switch self {
    case .createCell(let id, _, _, _), .updateCell(let id, _, _), .setCellPaused(let id, _), .removeCell(let id),
      .setCellServing(let id, _), .replaceFiles(let id, _, _), .probeProcess(let id, _, _, _, _),
      .signalProcess(let id, _, _),
      .startProcess(let id, _, _, _), .stopProcess(let id, _, _), .removeProcess(let id, _):
      id
    }
  }

  var cell: WorkloadID {
    switch self {
    case .startProcess(_, _, let cell, _), .stopProcess(_, let cell, _), .removeProcess(_, let cell),
      .probeProcess(_, _, let cell, _, _), .signalProcess(_, let cell, _):
      cell
    default: workload
    }
  }

  public var starter: String? {
    switch self {
    case .createCell(_, let key, _, _), .startProcess(_, let key, _, _): key.owner
    default: nil
    }
  }
}
