import Control
import JSON
import KubernetesClient
import Model

/// The status of a process, in the form that the control loop of a daemon writes.
struct ProcessReport {
  var progress: Progress
  var members: JSON

  var isRunning: Bool { progress.phase == "Running" || progress.phase == "Unready" }

  /// For one that has no pod, and starts afresh when it gets one.
  init(_ container: Workload.Container, _ progress: Progress) {
    let process = container.process
    self.progress = progress
    members = process.status.members("lastExit").with([
      "restarts": .integer(process.status["restarts"].whole), "kubernetes": process.record.members("turn"),
    ])
  }

  /// As it is stored.
  init(ended container: Workload.Container) {
    members = container.process.status
    progress = Progress(phase: members["phase"].text, reason: members["reason"].text, message: members["message"].text)
  }
}

/// Reads the statuses of processes from their pod.
struct PodView {
  private static let pullProblems = ["ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName"]

  let workload: Workload
  let run: String
  /// `nil`: there is none, or one for an earlier specification.
  let pod: JSON?
  /// It has started in a pod that is gone or going, and must not start again.
  let isLost: Bool
  let warning: JSON?
  let now: Timestamp
  /// Why there is no pod, or why it has no node.
  let obstacle: Progress?
  /// Set while a pod has to go.
  let replacement: String?

  func report(on container: Workload.Container) -> ProcessReport {
    let (status, record) = (container.process.status, container.process.record)
    let isSameRun = record["run"].text == run
    if isSameRun, container.hasEnded, isLost || record["uid"].text == pod?.objectUID {
      return ProcessReport(ended: container)
    }
    var report = ProcessReport(container, obstacle ?? starting("waits for its pod"))
    var new = record.members("turn").with([
      "pod": .string(workload.key.name), "container": .string(container.name), "run": .string(run),
      "fingerprint": .string(container.fingerprint),
    ])
    var restarts = isSameRun ? status["restarts"].whole : 0
    if isLost {
      let message = "its pod is gone" + (pod?.disruption.map { ": \($0)" } ?? "; how it ended is unknown")
      let exit = JSON.object(["reason": "Lost", "summary": "Lost", "message": .string(message)])
      end(&report, "Failed", exit.with(["finishedAt": .string(now.description), "startedAt": status["startedAt"]]))
    } else if let pod {
      let all = (pod["status"]?["initContainerStatuses"]).items + (pod["status"]?["containerStatuses"]).items
      let own = all.first { $0["name"].text == container.name }
      let earlier =
        record["uid"].text == pod.objectUID
        ? record["earlierRestarts"].whole : isSameRun && record["uid"] != nil ? restarts + 1 : 0
      restarts = earlier + (own?["restartCount"]).whole
      new = new.with(["uid": .string(pod.objectUID), "earlierRestarts": .integer(earlier)])
      read(own, of: container, in: pod, &report)
    } else {
      if isSameRun { new = new.with(["uid": record["uid"], "earlierRestarts": record["earlierRestarts"]]) }
      if let replacement { report.progress = Progress(phase: "Starting", reason: "SpecChanged", message: replacement) }
    }
    report.members = report.members.with(["restarts": .integer(restarts), "kubernetes": new])
    return report
  }

  private func starting(_ message: String) -> Progress {
    Progress(phase: "Starting", reason: "Starting", message: message)
  }

  private func read(_ status: JSON?, of container: Workload.Container, in pod: JSON, _ report: inout ProcessReport) {
    let state = status?["state"]
    let ended: JSON? = state?["terminated"] ?? status?["lastState"]?["terminated"]
    let exit = ended.map { self.exit($0, of: container, in: pod) }
    if let exit { report.members = report.members.with(["lastExit": exit]) }
    // The pod of an init container that has failed is deleted by us, to run that again.
    let isRepeated = container.isInit && container.policy != "never" && (state?["terminated"]?["exitCode"]).whole != 0
    if let disruption = pod.disruption, !isRepeated {
      report.progress = Progress(phase: "Starting", reason: "Evicted", message: "\(disruption); " + (replacement ?? ""))
    } else if let running = state?["running"] {
      report.members = report.members.with(["startedAt": Self.time(running["startedAt"])])
      report.progress =
        if container.isInit {
          Progress(phase: "Running", reason: "Running")
        } else if pod.isOnLostNode {
          Progress(phase: "Unready", reason: "NodeLost", message: "the node of its pod does not answer")
        } else if status?["ready"] == true {
          Progress(phase: "Running", reason: "Running")
        } else {
          Progress(
            phase: "Unready", reason: "ProbeFailed",
            message: warning?["reason"] == "Unhealthy" ? (warning?["message"]).text : "its probes have not passed yet")
        }
    } else if let exit, state?["terminated"] != nil || state?["waiting"]?["reason"] == "CrashLoopBackOff" {
      let isSuccess = exit["reason"] == "Completed"
      let repeats = container.policy == "always" || (container.policy == "onFailure" && !isSuccess)
      let states = (pod["status"]?["containerStatuses"]).items
      if !repeats, !container.isInit, !pod.isFinished, states.allSatisfy({ $0["state"]?["terminated"] != nil }) {
        // Whether it was evicted is told only with the end of the pod.
        report.members = report.members.with(["startedAt": exit["startedAt"]])
        return report.progress = Progress(phase: "Unready", reason: "Ending", message: exit["message"].text)
      }
      end(&report, repeats ? "BackOff" : isSuccess ? "Completed" : "Failed", exit)
    } else if obstacle == nil {
      report.progress = waiting(state?["waiting"], of: container)
    }
  }

  private func waiting(_ state: JSON?, of container: Workload.Container) -> Progress {
    let (reason, message) = ((state?["reason"]).text, (state?["message"]).text)
    if Self.pullProblems.contains(reason) {
      let image = (container.cell.spec["root"]?["image"]).text
      return Progress(
        pending: "ImageUnavailable",
        "Kubernetes cannot pull \(image), which must be in a registry: \(reason): \(message)")
    }
    if !["", "ContainerCreating", "PodInitializing"].contains(reason) { return Progress(pending: reason, message) }
    // Such as a volume that cannot be attached. It may pass, and so is no failure.
    let hint = warning.flatMap { $0["reason"] == "FailedScheduling" ? nil : ": \($0["message"].text)" }
    return starting("Kubernetes is starting it" + (hint ?? ""))
  }

  private func end(_ report: inout ProcessReport, _ phase: String, _ exit: JSON) {
    report.progress = Progress(phase: phase, reason: exit["reason"].text, message: exit["message"].text)
    report.members = report.members.with([
      "lastExit": exit, "startedAt": exit["startedAt"], "finishedAt": exit["finishedAt"], "exitCode": exit["exitCode"],
      "signal": exit["signal"], "limit": exit["limit"],
    ])
  }

  /// `status.lastExit`.
  private func exit(_ state: JSON, of container: Workload.Container, in pod: JSON) -> JSON {
    let code = state["exitCode"].whole
    func record(_ reason: String, _ message: String) -> JSON {
      let finishedAt = Self.time(state["finishedAt"]) ?? Self.time(pod["metadata"]?["creationTimestamp"])
      return JSON.object(["reason": .string(reason), "summary": .string(reason), "message": .string(message)])
        .with(["startedAt": Self.time(state["startedAt"]), "finishedAt": finishedAt])
    }
    switch state["reason"].text {
    // With 0 only a child was killed, and for Kubernetes the container has succeeded.
    case "OOMKilled" where code != 0:
      // Limits that cannot be divided have been refused before there was a pod.
      guard let bytes = (try? workload.limits(of: container))?.memoryBytes else {
        return record("OOMKilled", "killed because its node ran out of memory").with(["signal": "SIGKILL"])
      }
      let limit: JSON = ["kind": "process", "field": "spec.limits.memory", "bytes": .integer(bytes)]
      return record("OOMKilled", "killed for reaching limits.memory of \(bytes) bytes")
        .with(["signal": "SIGKILL", "limit": limit])
    case "StartError", "ContainerCannotRun": return record("StartFailed", String(state["message"].text.prefix(1000)))
    case "ContainerStatusUnknown": return record("Lost", "its container is gone; how it ended is unknown")
    default:
      return record(code == 0 ? "Completed" : "Error", "exited with code \(code)")
        .with(["summary": .string("\(code)"), "exitCode": .integer(code)])
    }
  }

  /// A container that has never run has the time 0.
  private static func time(_ json: JSON?) -> JSON? {
    Timestamp(json.text).flatMap { $0.milliseconds > 0 ? .string($0.description) : .none }
  }
}

/// Of a pod.
extension JSON {
  var isFinished: Bool { ["Succeeded", "Failed"].contains((self["status"]?["phase"]).text) }
  var isDisrupted: Bool { disruption != nil }

  /// Why it ends although its programs have not; how they exit then says nothing about their work.
  var disruption: String? {
    let (status, target) = (self["status"], condition("DisruptionTarget").flatMap { $0["status"] == "True" ? $0 : nil })
    if isFinished, let reason = status?["reason"]?.stringValue { return "\(reason): \((status?["message"]).text)" }
    if let target, isFinished || deletionDeadline != nil {
      return "\(target["reason"].text): \(target["message"].text)"
    }
    if status?["phase"] == "Unknown" { return "the node of its pod does not answer" }
    return deletionDeadline.map { _ in "its pod was deleted" }
  }

  /// The controller of nodes changes only this condition, and leaves the containers as their kubelet last saw them.
  var isOnLostNode: Bool {
    condition("Ready")?["status"] != "True" && condition("ContainersReady")?["status"] == "True"
  }

  /// It is not a failure: a cluster may be about to grow.
  var schedulingProblem: Progress? {
    guard let condition = condition("PodScheduled"), condition["status"] == "False" else { return nil }
    return Progress(pending: "Unschedulable", "no node of Kubernetes takes it yet: \(condition["message"].text)")
  }

  /// Whether nothing more is to come of it, although its processes have not ended for good.
  func isSpent(_ workload: Workload) -> Bool {
    guard !isDisrupted else { return true }
    guard isFinished else { return false }
    if workload.policy == "always" { return true }
    guard self["status"]?["phase"] == "Failed" else { return false }
    let failed = (self["status"]?["initContainerStatuses"]).items.filter {
      ($0["state"]?["terminated"]?["exitCode"]).whole != 0
    }
    return workload.policy == "onFailure"
      || workload.containers.contains { own in own.policy != "never" && failed.contains { $0["name"].text == own.name }
      }
  }
}
