import Gateway
import JSON
import Model

/// One attempt of a job, which is one process; an item of `status.runs`.
struct Run: Sendable, Equatable {
  enum Trigger: String, Sendable { case apply, schedule, manual }
  enum Phase: String, Sendable {
    case running = "Running"
    case completed = "Completed"
    case failed = "Failed"
  }

  /// The label of a run's process, with the last component of its job's name.
  static let label = "aether/job"
  /// The annotation of a run's process, with the uid of its job.
  static let annotation = "aether/job-uid"

  var number: Int64
  var trigger: Trigger
  /// From 1.
  var attempt: Int64 = 1
  /// The number of the first attempt, and when that was created.
  var first: Int64
  var firstAt: Timestamp
  var dueAt: Timestamp
  var createdAt: Timestamp
  var phase = Phase.running
  var startedAt: Timestamp?
  var finishedAt: Timestamp?
  var exitCode: Int64?
  /// While it runs: why it is being stopped; else empty.
  var reason = ""
  var message = ""
  /// When the next attempt is due, until that starts.
  var retryAt: Timestamp?

  /// It runs, or another attempt will follow.
  var isActive: Bool { phase == .running || retryAt != nil }

  static func key(_ suffix: String, of job: ResourceKey) -> ResourceKey {
    ResourceKey(owner: job.owner, kind: "Process", name: "\(job.name)-\(suffix)")
  }

  func key(of job: ResourceKey) -> ResourceKey { Run.key(String(number), of: job) }

  /// Its process, as a client would declare it.
  func process(of job: Resource) -> Resource {
    var spec = JobSchema.processFields(of: job.spec)
    let environment = (spec["environment"] ?? [:]).with([
      "AETHER_JOB_RUN": .string(String(number)), "AETHER_JOB_ATTEMPT": .string(String(attempt)),
      "AETHER_JOB_DUE_AT": dueAt.json,
    ])
    spec = spec.with(["environment": environment, "restart": ["policy": "never"]])
    let metadata = Metadata(
      name: key(of: job.key).name, owner: job.metadata.owner,
      labels: [Run.label: ResourceName.leaf(job.metadata.name)],
      annotations: [Run.annotation: job.metadata.uid, Gateway.madeBy: "job/\(job.metadata.name)"])
    return Resource(kind: "Process", metadata: metadata, spec: spec)
  }
}

extension Run {
  init(number: Int64, _ trigger: Trigger, dueAt: Timestamp, at now: Timestamp) {
    self.init(number: number, trigger: trigger, first: number, firstAt: now, dueAt: dueAt, createdAt: now)
  }

  /// Reads what ``json(of:)`` writes.
  init?(_ json: JSON) {
    guard let trigger = Trigger(rawValue: json["trigger"].text), let phase = Phase(rawValue: json["phase"].text),
      let firstAt = json["firstAt"].time, let dueAt = json["dueAt"].time, let createdAt = json["createdAt"].time
    else { return nil }
    self.init(
      number: json["number"].whole, trigger: trigger, attempt: json["attempt"].whole, first: json["first"].whole,
      firstAt: firstAt, dueAt: dueAt, createdAt: createdAt, phase: phase, startedAt: json["startedAt"].time,
      finishedAt: json["finishedAt"].time, exitCode: json["exitCode"]?.integerValue, reason: json["reason"].text,
      message: json["message"].text, retryAt: json["retryAt"].time)
  }

  func json(of job: ResourceKey) -> JSON {
    JSON.object([:]).with([
      "number": .integer(number), "process": .string(key(of: job).name), "trigger": .string(trigger.rawValue),
      "attempt": .integer(attempt), "first": .integer(first), "firstAt": firstAt.json, "dueAt": dueAt.json,
      "createdAt": createdAt.json, "phase": .string(phase.rawValue), "startedAt": startedAt?.json,
      "finishedAt": finishedAt?.json, "exitCode": exitCode.map(JSON.integer),
      "reason": reason.isEmpty ? nil : JSON.string(reason), "message": message.isEmpty ? nil : JSON.string(message),
      "retryAt": retryAt?.json,
    ])
  }
}

extension Timestamp {
  var json: JSON { .string(description) }
}

extension JSON? {
  var time: Timestamp? { Timestamp(text) }
}
