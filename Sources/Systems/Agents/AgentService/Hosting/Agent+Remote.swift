import AgentsSchema
import Async
import Images
import JSON
import Model
import Node
import NodeAPI
import System

/// Agents on a node without a daemon. Another control plane may take one over at any time, so all that it cannot do
/// without follows from its resource, or is in its sandbox.
extension Agent {
  /// Kata with Firecracker gives a guest a copy of a volume, unless the storage driver attaches it as a block device.
  static let volumeLoss =
    "its volume has not kept the end of its record; see whether the storage class works with the RuntimeClass"

  static func remoteID(_ uid: String) -> String { Sandbox.prefix + uid }

  private var isPlacedRemotely: Bool { fleet.remote.map { $0.node == resource.metadata.node } ?? false }

  /// The host of an agent that is on such a node.
  var remote: (any RemoteSandboxHost)? {
    record.sandbox.map { $0.id == Self.remoteID(uid) } ?? isPlacedRemotely ? fleet.remote : nil
  }

  /// What this daemon has kept is out of date if another has run the agent since: URLs may have been revoked.
  func takeOver() throws {
    guard isPlacedRemotely, let isolation = resource.agentStatus.isolation,
      !Files.exists(folder + "/record") || resource.agentStatus.controlPlane != fleet.membership.node
    else { return }
    try Files.removeTree(folder)
    try keepRemote(isMachine: isolation == .machine, reason: resource.agentStatus.isolationReason ?? "")
  }

  func createRemotely(on remote: any RemoteSandboxHost) async throws {
    try checkRemote()
    var (isMachine, reason) = (spec.fields.isolation != .cell, "")
    if isMachine, let lack = try await remote.lackOfMachines() {
      guard spec.fields.isolation == .auto else { throw APIError(.failedPrecondition, lack) }
      (isMachine, reason) = (false, lack)
    }
    try keepRemote(isMachine: isMachine, reason: reason)
    journal.add("created in a pod \(isMachine ? "with" : "without") a kernel of its own")
  }

  private func keepRemote(isMachine: Bool, reason: String) throws {
    try save {
      $0.sandbox = Kept.Copy(id: Self.remoteID(uid), boot: spec.wish.boot, diskBytes: spec.diskBytes)
      $0.lineage = Kept.Lineage(isMachine: isMachine, reason: reason, directory: spec.fields.image == nil ? "" : ".")
      $0.restartedAt = spec.wish.restartedAt
    }
  }

  func startRemotely(on remote: any RemoteSandboxHost) async throws {
    try checkRemote()
    let (spec, image) = (spec, spec.fields.image)
    // Kubernetes does not tell what an image would run.
    if let image, spec.fields.speaks != nil, !spec.fields.has(.command), record.lineage?.command == [] {
      let stored = try await leavable { [fleet, key] in
        try await fleet.images.image(image, owner: key.owner, pull: .missing)
      }
      let defaults = ProcessDefaults(stored.configuration)
      try save { $0.lineage?.command = defaults.entryPoint + defaults.arguments }
    }
    let plan = Sandbox.Plan(
      resource: key, image: image, isMachine: record.lineage?.isMachine == true, size: spec.size,
      diskBytes: spec.diskBytes, state: RuntimeLink.state, environment: RuntimeLink.main.environment,
      boot: spec.wish.boot + spec.wish.restartedAt)
    try await remote.start(link.sandbox, plan)
  }

  /// Its data does not follow an agent between a daemon and such a node.
  func checkPlacement() throws(APIError) {
    guard let sandbox = record.sandbox, (sandbox.id == Self.remoteID(uid)) != isPlacedRemotely else { return }
    throw APIError(
      .failedPrecondition, "its files cannot move to or from Kubernetes; place it where it was, or create it again")
  }

  private func checkRemote() throws(APIError) {
    let local = spec.fields.tools?.servers.firstIndex { $0.url == nil }
    let refusals: [(field: String, applies: Bool, reason: String)] = [
      ("spec.from", spec.fields.from != nil, "a pod cannot be copied"),
      ("spec.mounts", !spec.fields.mounts.isEmpty, "its pod has only its own volume"),
      ("spec.network", spec.network != nil, "its pod has no network"),
      ("spec.e2b", spec.fields.e2b != nil || spec.fields.e2bProcess != nil, "the commands of E2B's clients need root"),
      ("spec.tools.servers[\(local ?? 0)]", local != nil, "only servers with a url can be used there"),
    ]
    for (field, applies, reason) in refusals where applies {
      throw APIError(
        .failedPrecondition, "\(field) is not possible on Kubernetes: \(reason); place the agent on another node",
        field: field)
    }
  }
}
