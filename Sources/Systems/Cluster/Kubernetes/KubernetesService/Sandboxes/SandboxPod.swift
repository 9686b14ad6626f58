import Control
import JSON
import Model
import Node
import NodeAPI

/// What the pod of a sandbox says about it.
struct SandboxPod {
  /// Reasons for waiting that do not pass by themselves.
  private static let failures: Set = [
    "ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "CreateContainerConfigError",
    "CreateContainerError", "RunContainerError",
  ]

  let json: JSON

  init(_ json: JSON) { self.json = json }

  var id: String { (json["metadata"]?["labels"]?[SandboxManifest.idLabel]).text }
  /// The name is empty until Kubernetes has chosen a node.
  var nodeName: String { (json["spec"]?["nodeName"]).text }
  private var status: JSON { json["status"] ?? [:] }
  private var main: JSON? { status["containerStatuses"].items.first?["state"] }
  private var states: [JSON] {
    (status["initContainerStatuses"].items + status["containerStatuses"].items).compactMap { $0["state"] }
  }

  var hasEnded: Bool { json.isFinished || main?["terminated"] != nil }
  var isRunning: Bool { !json.isDisrupted && !hasEnded && main?["running"] != nil }

  /// Whether this is the same pod as another, but from before that one began to run. Its container is never restarted.
  func precedes(_ other: SandboxPod?) -> Bool {
    guard let other, other.isRunning, other.json.objectUID == json.objectUID else { return false }
    return !isRunning && !hasEnded && !json.isDisrupted
  }

  var state: Sandbox.State {
    if let disruption = json.disruption { return .stopped(loss: "Kubernetes: " + disruption) }
    guard hasEnded else { return .up(main: isRunning ? .running(pid: 0, startedAt: 0) : .starting) }
    let end = main?["terminated"] ?? states.first?["terminated"]
    let bytes = Amount.parse((json["spec"]?["containers"]).items.first?["resources"]?["limits"]?["memory"]) ?? 0
    let reason: ExitReason =
      end?["reason"] == "OOMKilled"
      ? .outOfMemory(.cell(bytes: UInt64(bytes))) : .code(Int32(clamping: (end?["exitCode"]).whole))
    return .up(main: .exited(reason, startedAt: 0, at: 0))
  }

  /// Why it will not start.
  var failure: String? {
    if let waiting = states.compactMap({ $0["waiting"] }).first(where: { Self.failures.contains($0["reason"].text) }) {
      return "\(waiting["reason"].text): \(waiting["message"].text)"
    }
    guard hasEnded else { return nil }
    let end = states.compactMap { $0["terminated"] }.last
    return (main?["terminated"] == nil ? "the init container, from kubernetes.image," : "the runtime")
      + " exited with code \((end?["exitCode"]).whole) \((end?["message"] ?? end?["reason"]).text)"
  }

  var progress: String {
    if json.isDisrupted {
      return "waiting for its pod to end" + (json.isOnLostNode ? ", whose node does not answer" : "")
    }
    return json.schedulingProblem?.message ?? "Kubernetes is starting its pod"
  }

  /// It is being deleted, and its node will not confirm that.
  ///
  /// - Parameter isErasing: nothing will use its volume again, so there is no reason to wait for the node.
  func isAbandoned(at now: Timestamp, isErasing: Bool) -> Bool {
    guard let deadline = json.deletionDeadline, json.condition("Ready")?["status"] != "True" else { return false }
    let patience: Int32? = isErasing ? 0 : json.annotation(PodManifest.patienceAnnotation).flatMap { Int32($0) }
    guard let patience else { return false }
    // The taint manager has waited for the node already.
    if json.condition("DisruptionTarget")?["reason"] == "DeletionByTaintManager" { return true }
    // Missed heartbeats delete a pod sooner than its toleration allows.
    return now > deadline + .seconds(max(patience, 60))
  }
}
