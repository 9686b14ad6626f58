import Async
import Calendar
import Control
import JSON
import Model
import Schedules
import TimeZones

/// The specification of a job, with every default filled in (schemas/job.json).
struct JobSpec: Sendable {
  enum Overlap: String, Sendable { case skip, queue, replace }

  /// Without `catchUp`, a run may still start this late: a restart of the daemon loses none.
  private static let tolerance = Duration.seconds(60)

  var schedule: Schedule?
  var zone: ZoneRule
  /// How late a run may start; `nil`: no limit.
  var latenessMax: Duration?
  var overlap: Overlap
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

  /// Reads the file of the time zone.
  init(_ json: JSON) throws(APIError) {
    let spec = JobSchema.own.fillingDefaults(json)
    func duration(_ name: String) throws(APIError) -> Duration? {
      guard let milliseconds = spec.quantity(name, .duration) else { return nil }
      guard milliseconds > 0 else { throw .invalid("spec.\(name)", "is 0", accepted: "a time such as 30s") }
      return .milliseconds(milliseconds)
    }
    do { zone = try TimeZones.rule(named: spec["timeZone"].text) } catch {
      throw APIError(.invalid, "spec.timeZone: \(error)", field: "spec.timeZone")
    }
    if let text = spec["schedule"]?.stringValue { schedule = try Schedule(text, zone: zone) }
    latenessMax = spec["catchUp"] == false ? JobSpec.tolerance : try duration("catchUp")
    overlap = Overlap(rawValue: spec["overlap"].text) ?? .skip
    isSuspended = spec["suspend"] == true
    retries = spec["retries"].whole
    let first = try duration("backoffMin") ?? .zero
    backoff = Backoff(first: first, last: max(first, try duration("backoffMax") ?? .zero))
    (timeout, deadline) = (try duration("timeout"), try duration("deadline"))
    history = Int(spec["history"].whole)
    timing = Fingerprint(spec.members("schedule", "timeZone", "suspend")).text
    work = Fingerprint(JobSchema.processFields(of: json).with(["stop": nil, "log": nil])).text
  }
}

/// schemas/job.json, in which the fields of a process are references to the schema of that kind.
enum JobSchema {
  private static let json = (try? JSON.parse(PackageResources.job_json)) ?? [:]
  private static let properties = json["properties"]?.objectValue?.members ?? []
  private static let borrowed = Set(properties.filter { $0.value["$ref"] != nil }.map(\.name))

  /// Without the fields of a process.
  static let own = (try? Schema(json: resolved(with: [:]))) ?? .boolean

  static func resolved(with process: JSON) -> JSON {
    var resolved = JSONObject()
    for member in properties {
      resolved[member.name] = borrowed.contains(member.name) ? process["properties"]?[member.name] : member.value
    }
    return json.with(["properties": .object(resolved)])
  }

  static func processFields(of spec: JSON) -> JSON {
    .object(JSONObject(uniqueMembers: (spec.objectValue?.members ?? []).filter { borrowed.contains($0.name) }))
  }
}
