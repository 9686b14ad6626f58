import GuestProtocol
import Hypervisors
import Node
import System

extension MachineFleet {
  /// The folder of a machine or snapshot; `nil` if there is none.
  public func path(of workload: String) async -> String? {
    guard let machine = machine(workload) else { return await snapshots.folder(of: workload) }
    return folder(machine.id).path
  }

  /// A running machine is restored as after a power cut, without its memory. That of a cell is created again.
  public func scratchFiles(in path: String) async -> [String] {
    var files: [String] = []
    for machine in all() where (machine.folder.path + "/").hasPrefix(path + "/") {
      let record = await machine.record
      if record.isCell || record.isUp { files.append(record.isCell ? machine.folder.path : machine.folder.memory) }
    }
    return files
  }

  /// Gives a folder from a backup to another workload.
  public static func reassign(_ path: String, to workload: String, name: String) throws {
    let folder = Folder(path: path)
    guard var record = try folder.read() else { throw MachineError("the backup has no record of the machine") }
    if record.isUp {
      record.setStopped()
      try folder.discardSaved()
    }
    var cell = try record.cellConfiguration()
    cell.id = workload
    cell.name = name
    record.cell = cell.json.bytes()
    record.workload = workload
    record.name = name
    record.unsyncedIn = ""
    record.jailPid = 0
    // Its ports and its network are then taken from its specification.
    record.labels["network"] = nil
    try folder.write(record, isDurable: false)
  }
}
