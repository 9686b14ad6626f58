import AgentsSchema
import Async
import Images
import JSON
import Model
import Node
import NodeAPI
import System

/// Creates and starts the sandbox of an agent in a pod, on a node without a daemon.
///
/// Another control plane may take such an agent over at any time. Everything that it needs for that follows from the
/// resource or is in the sandbox.
struct PodSandbox {
  /// The message for a pod that has lost data. Kata with Firecracker gives a guest a copy of a volume, unless the
  /// storage driver attaches it as a block device.
  static let volumeLoss =
    "its volume has not kept the end of its record; see whether the storage class works with the RuntimeClass"

  private let context: AgentContext
  private let declaration: Declaration
  private let recordFile: RecordFile
  private let location: SandboxLocation

  init(_ context: AgentContext, _ declaration: Declaration, _ recordFile: RecordFile, _ location: SandboxLocation) {
    self.context = context
    self.declaration = declaration
    self.recordFile = recordFile
    self.location = location
  }

  /// Rebuilds the record from the resource if this daemon has none, or if another daemon has run the agent since. What
  /// this one has kept is then out of date: URLs may have been revoked.
  func takeOver() throws {
    let status = declaration.resource.status
    guard location.isPlacedRemotely, let isolation = status.isolation else { return }
    if recordFile.exists, status.controlPlane == context.fleet.membership.node { return }
    try Files.removeTree(context.folder)
    try saveRecord(isMachine: isolation == .machine, isolationReason: status.isolationReason ?? "")
  }

  /// Chooses the isolation and writes the record. The pod itself is created by the first start.
  func create(on host: any RemoteSandboxHost, isolation: isolated (any Actor)? = #isolation) async throws {
    try checkSpec()
    var isMachine = declaration.spec.fields.isolation != .cell
    var isolationReason = ""
    if isMachine, let lack = try await host.lackOfMachines() {
      guard declaration.spec.fields.isolation == .auto else { throw APIError(.failedPrecondition, lack) }
      isMachine = false
      isolationReason = lack
    }
    try saveRecord(isMachine: isMachine, isolationReason: isolationReason)
    context.journal.add("created in a pod \(isMachine ? "with" : "without") a kernel of its own")
  }

  /// Starts the pod, and creates it if needed. If the agent runs its image's command, the first start pulls the image
  /// to read that command.
  func start(on host: any RemoteSandboxHost, isolation: isolated (any Actor)? = #isolation) async throws {
    try checkSpec()
    let spec = declaration.spec
    // Kubernetes does not tell which command an image would run, so the daemon reads the image itself.
    let runsImageCommand = spec.fields.speaks != nil && !spec.fields.has(.command)
    if let name = spec.fields.image, runsImageCommand, recordFile.record.lineage?.command == [] {
      let image = try await shieldedFromCancellation { [context] in
        try await context.fleet.images.image(name, owner: context.key.owner, pull: .missing)
      }
      let defaults = ProcessDefaults(image.configuration)
      try recordFile.save { $0.lineage?.command = defaults.entryPoint + defaults.arguments }
    }
    let plan = Sandbox.Plan(
      resource: context.key, image: spec.fields.image, isMachine: recordFile.record.isMachine, size: spec.size,
      diskBytes: spec.diskBytes, state: RuntimeLink.state, environment: RuntimeLink.main.environment,
      boot: spec.desired.boot + spec.desired.restartedAt)
    try await host.start(location.sandboxID, plan)
  }

  private func saveRecord(isMachine: Bool, isolationReason: String) throws {
    let spec = declaration.spec
    let id = SandboxLocation.remoteID(context.uid)
    let directory = spec.fields.image == nil ? "" : "."
    try recordFile.save {
      $0.sandbox = Kept.Copy(id: id, boot: spec.desired.boot, diskBytes: spec.diskBytes)
      $0.lineage = Kept.Lineage(isMachine: isMachine, reason: isolationReason, directory: directory)
      $0.restartedAt = spec.desired.restartedAt
    }
  }

  /// Throws if the specification uses a feature that a pod lacks.
  private func checkSpec() throws(APIError) {
    let fields = declaration.spec.fields
    let localServer = fields.tools?.servers.firstIndex { $0.url == nil }
    let refusals: [(field: String, applies: Bool, reason: String)] = [
      ("spec.from", fields.from != nil, "a pod cannot be copied"),
      ("spec.mounts", !fields.mounts.isEmpty, "its pod has only its own volume"),
      ("spec.network", declaration.spec.network != nil, "its pod has no network"),
      ("spec.identity", fields.identity == true, "its node has no daemon that serves the Workload API"),
      ("spec.e2b", fields.e2b != nil || fields.e2bProcess != nil, "the commands of E2B's clients need root"),
      ("spec.tools.servers[\(localServer ?? 0)]", localServer != nil, "only servers with a url can be used there"),
    ]
    for (field, applies, reason) in refusals where applies {
      throw APIError(
        .failedPrecondition, "\(field) is not possible on Kubernetes: \(reason); place the agent on another node",
        field: field)
    }
  }
}
