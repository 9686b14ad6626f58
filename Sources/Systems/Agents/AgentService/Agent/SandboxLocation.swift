import Model
import NodeAPI

/// Tells where an agent's sandbox is: in a machine or a cell of this node, or in a pod on a node without a daemon.
struct SandboxLocation {
  private let context: AgentContext
  private let declaration: Declaration
  private let recordFile: RecordFile

  init(_ context: AgentContext, _ declaration: Declaration, _ recordFile: RecordFile) {
    self.context = context
    self.declaration = declaration
    self.recordFile = recordFile
  }

  /// Returns the id of an agent's sandbox in a pod. It derives from the UID, so that every control plane knows it.
  static func remoteID(_ uid: String) -> String { Sandbox.prefix + uid }

  /// The id of the sandbox, or "" before it has been created.
  var sandboxID: String { recordFile.record.sandbox?.id ?? "" }

  /// Whether this daemon runs the agent, on its own node or in a pod.
  var isHere: Bool { context.fleet.membership.hosts(declaration.resource.untyped) }

  /// Whether the scheduler has placed the agent on the node without a daemon.
  var isPlacedRemotely: Bool {
    guard let remote = context.fleet.remote else { return false }
    return remote.node == declaration.resource.metadata.node
  }

  /// The host of a sandbox that is in a pod, or will be created in one.
  var remoteHost: (any RemoteSandboxHost)? {
    let isInPod = recordFile.record.sandbox.map { $0.id == Self.remoteID(context.uid) } ?? isPlacedRemotely
    return isInPod ? context.fleet.remote : nil
  }

  var isRemote: Bool { remoteHost != nil }
  var localHost: any SandboxHost { recordFile.record.isMachine ? context.fleet.machines : context.fleet.cells }
  var host: any SandboxRunner { remoteHost ?? localHost }

  /// Throws if the agent has been moved into or out of a pod, since its data cannot follow it.
  func checkPlacement() throws(APIError) {
    guard let sandbox = recordFile.record.sandbox else { return }
    let isInPod = sandbox.id == Self.remoteID(context.uid)
    guard isInPod != isPlacedRemotely else { return }
    throw APIError(
      .failedPrecondition, "its files cannot move to or from Kubernetes; place it where it was, or create it again")
  }
}
