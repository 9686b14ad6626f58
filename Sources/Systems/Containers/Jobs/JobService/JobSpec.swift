import Async
import Calendar
import ContainersSchema
import Control
import JSON
import Model
import Schedules
import TimeZones

/// The specification of a job, with every default filled in (schemas/job.json).
struct JobSpec: Sendable {
  /// Without `catchUp`, a run may still start this late: a restart of the daemon loses none.
  private static let tolerance = Duration.seconds(60)

  var schedule: Schedule?
  var zone: ZoneRule
  /// How late a run may start; `nil`: no limit.
  var latenessMax: Duration?
  var overlap: V1.Job.Spec.Overlap
  var isSuspended: Bool
  var retries: Int64
  var backoff: Backoff
  var timeout: Duration?
  var deadline: Duration?
  var history: Int
  /// Identifies the fields that say when it is due.
  var timing: String
  /// Identifies the fields that say what runs.
  var work: String

  /// Validates a spec. It reads the rules of its time zone from a file.
  init(_ json: JSON) throws(APIError) {
    let spec = V1.Job.Spec(json)
    for field in [V1.Job.Spec.Field.catchUp, .backoffMin, .backoffMax, .timeout, .deadline]
    where spec[field].flatMap(Duration.init(json:)) == .zero {
      throw .invalid("spec.\(field)", "is 0", accepted: "a time such as 30s")
    }
    do { zone = try TimeZones.rule(named: spec.timeZone) } catch {
      throw APIError(.invalid, "spec.timeZone: \(error)", field: "spec.timeZone")
    }
    if let text = spec.schedule { schedule = try Schedule(text, zone: zone) }
    latenessMax = spec.catchUp == false ? JobSpec.tolerance : Duration(json: spec.catchUp)
    overlap = spec.overlap
    isSuspended = spec.suspend
    retries = spec.retries
    backoff = Backoff(first: spec.backoffMin, last: max(spec.backoffMin, spec.backoffMax))
    timeout = spec.timeout
    deadline = spec.deadline
    history = Int(spec.history)
    timing = Fingerprint(V1.Job.Spec(schedule: spec.schedule, timeZone: spec.timeZone, suspend: spec.suspend).json).text
    work = Fingerprint(spec.process.without(.stop, .log).json).text
  }
}

extension V1.Job.Spec {
  /// The fields that it takes from the kind Process.
  var process: V1.Process.Spec {
    .init(object: JSONObject(uniqueMembers: object.members.filter { V1.Process.Spec.Field(rawValue: $0.name) != nil }))
  }
}
