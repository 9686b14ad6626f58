import Gateway
import Governance
import System

extension SwarmSettings {
  /// Returns a warning that lists the swarms that still had version 1 of the protocol when they last ran on this node.
  public func diagnoses(of folders: ServiceFolders) -> [Diagnosis] {
    let directory = folders.state + "/swarms"
    var titles: [String] = []
    for name in (try? Files.names(in: directory)) ?? [] {
      let folder = SwarmFolder(path: "\(directory)/\(name)")
      // The status of a swarm reports a record that cannot be read.
      guard let record = try? folder.read(), record.version == 1 else { continue }
      titles.append(record.title ?? "the swarm in \(folder.path)")
    }
    guard !titles.isEmpty else { return [] }
    let message = titles.sorted().joined(separator: ", ") + ": " + SwarmState.versionOneWeakness
    let fix = "aether swarm upgrade NAME --owner OWNER  # on the node of every member"
    return [Diagnosis("swarms", message, .warning(fix: fix))]
  }
}
