// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Backup: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Backup","title":"Backup","description":"Encrypted, incremental backups of all nodes, stored by restic. Only administrators can create one.","type":"object","additionalProperties":false,"required":["repository","secret"],"properties":{"repository":{"description":"/FOLDER, sftp:USER@HOST:/FOLDER, s3:https://HOST/BUCKET, rest:https://HOST/NAME, azure:CONTAINER:/FOLDER, gs:BUCKET:/FOLDER, b2:BUCKET:FOLDER, swift:CONTAINER:/FOLDER or rclone:REMOTE:FOLDER. The first backup creates it.","type":"string","minLength":1,"maxLength":1024},"secret":{"description":"A secret with RESTIC_PASSWORD, and with the login of the storage under the names of restic's variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.","type":"string","minLength":1,"maxLength":255,"x-refers-to":"Secret"},"options":{"description":"Extended restic options, such as s3.region=eu-west-1.","type":"array","maxItems":32,"items":{"type":"string","minLength":3,"maxLength":1024}},"include":{"description":"Directories and files of the hosts to save. Those that a Compose project writes to below its own directory are saved anyway.","type":"array","maxItems":256,"items":{"type":"string","minLength":1,"maxLength":1024}},"exclude":{"description":"Directories and files of the hosts that are neither saved nor reported. node/NAME leaves out a whole node.","type":"array","maxItems":256,"items":{"type":"string","minLength":1,"maxLength":1024}},"stopped":{"description":"Suspends the schedule. Backups can still be run and restored by hand.","type":"boolean"},"schedule":{"description":"Schedule in the same format as for jobs, such as \"0 2 * * *\" or @daily. Default: manual backups only.","type":"string","minLength":1,"maxLength":255},"timeZone":{"description":"The time zone of the schedule, and of the days in keep.","type":"string","minLength":1,"maxLength":255,"default":"UTC"},"keep":{"description":"Retention policy for complete backups.","type":"object","additionalProperties":false,"minProperties":1,"default":{"last":3,"daily":7,"weekly":4,"monthly":6},"properties":{"last":{"description":"Number of most recent backups to keep.","type":"integer","minimum":1,"maximum":100000},"hourly":{"description":"Number of hourly backups to keep: the last one of each hour.","type":"integer","minimum":1,"maximum":100000},"daily":{"description":"Number of daily backups to keep: the last one of each day.","type":"integer","minimum":1,"maximum":100000},"weekly":{"description":"Number of weekly backups to keep: the last one of each week.","type":"integer","minimum":1,"maximum":100000},"monthly":{"description":"Number of monthly backups to keep: the last one of each month.","type":"integer","minimum":1,"maximum":100000},"yearly":{"description":"Number of yearly backups to keep: the last one of each year.","type":"integer","minimum":1,"maximum":100000}}},"verifyPercent":{"description":"Percentage of the repository's data that is read back after each backup. Its structure is always checked.","type":"integer","minimum":0,"maximum":100,"default":2},"pauseLimit":{"description":"How long a workload may be frozen while its changed files are copied. If copying takes longer, the workload resumes and the backup is incomplete.","type":["string","number"],"format":"duration","default":"1m"},"timeout":{"description":"A backup, restore or verification that takes longer is cancelled and fails. The after hooks still run.","type":["string","number"],"format":"duration","default":"24h"},"lateAfter":{"description":"A scheduled backup that has not finished this long after it was due counts as failed, for alerts.","type":["string","number"],"format":"duration","default":"6h"},"hooks":{"description":"Commands to run in workloads, for example to dump a database to its volume.","type":"array","maxItems":64,"items":{"type":"object","additionalProperties":false,"required":["in"],"properties":{"in":{"description":"A cell, a deployment, a pod, or POD/CONTAINER.","type":"string","minLength":1,"maxLength":255},"owner":{"description":"Owner of the workload. Default: the backup's owner.","type":"string","minLength":1,"maxLength":255},"before":{"description":"Runs before the backup. If it fails, the backup is incomplete.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":4096}},"after":{"description":"Runs after the backup, even if it failed or was cancelled.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":4096}},"timeout":{"description":"Timeout of each command.","type":["string","number"],"format":"duration","default":"10m"}}}}}}"##)
    /// Encrypted, incremental backups of all nodes, stored by restic. Only administrators can create one.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(repository: String, secret: String, options: [String]? = nil, include: [String]? = nil, exclude: [String]? = nil, stopped: Bool? = nil, schedule: String? = nil, timeZone: String? = nil, keep: V1.Backup.Spec.Keep? = nil, verifyPercent: Int64? = nil, pauseLimit: JSON? = nil, timeout: JSON? = nil, lateAfter: JSON? = nil, hooks: [V1.Backup.Spec.Hook]? = nil) {
        object = [:]
        object.add("repository", repository)
        object.add("secret", secret)
        object.add("options", options)
        object.add("include", include)
        object.add("exclude", exclude)
        object.add("stopped", stopped)
        object.add("schedule", schedule)
        object.add("timeZone", timeZone)
        object.add("keep", keep)
        object.add("verifyPercent", verifyPercent)
        object.add("pauseLimit", pauseLimit)
        object.add("timeout", timeout)
        object.add("lateAfter", lateAfter)
        object.add("hooks", hooks)
      }
      public enum Field: String, CaseIterable, Sendable { case repository, secret, options, include, exclude, stopped, schedule, timeZone, keep, verifyPercent, pauseLimit, timeout, lateAfter, hooks }
      /// /FOLDER, sftp:USER@HOST:/FOLDER, s3:https://HOST/BUCKET, rest:https://HOST/NAME, azure:CONTAINER:/FOLDER, gs:BUCKET:/FOLDER, b2:BUCKET:FOLDER, swift:CONTAINER:/FOLDER or rclone:REMOTE:FOLDER. The first backup creates it.
      public var repository: String { get { object.value("repository", or: nil) } set { object.set("repository", newValue) } }
      /// A secret with RESTIC_PASSWORD, and with the login of the storage under the names of restic's variables, such as AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY.
      public var secret: String { get { object.value("secret", or: nil) } set { object.set("secret", newValue) } }
      /// Extended restic options, such as s3.region=eu-west-1.
      public var options: [String] { get { object.value("options", or: nil) } set { object.set("options", newValue) } }
      /// Directories and files of the hosts to save. Those that a Compose project writes to below its own directory are saved anyway.
      public var include: [String] { get { object.value("include", or: nil) } set { object.set("include", newValue) } }
      /// Directories and files of the hosts that are neither saved nor reported. node/NAME leaves out a whole node.
      public var exclude: [String] { get { object.value("exclude", or: nil) } set { object.set("exclude", newValue) } }
      /// Suspends the schedule. Backups can still be run and restored by hand.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// Schedule in the same format as for jobs, such as "0 2 * * *" or @daily. Default: manual backups only.
      public var schedule: String? { get { object.value("schedule") } set { object.set("schedule", newValue) } }
      /// The time zone of the schedule, and of the days in keep.
      public var timeZone: String { get { object.value("timeZone", or: "UTC") } set { object.set("timeZone", newValue) } }
      /// Retention policy for complete backups.
      public var keep: V1.Backup.Spec.Keep { get { object.value("keep", or: ["last": 3, "daily": 7, "weekly": 4, "monthly": 6]) } set { object.set("keep", newValue) } }
      /// Percentage of the repository's data that is read back after each backup. Its structure is always checked.
      public var verifyPercent: Int64 { get { object.value("verifyPercent", or: 2) } set { object.set("verifyPercent", newValue) } }
      /// How long a workload may be frozen while its changed files are copied. If copying takes longer, the workload resumes and the backup is incomplete.
      public var pauseLimit: Duration { object.value("pauseLimit", or: "1m") }
      /// A backup, restore or verification that takes longer is cancelled and fails. The after hooks still run.
      public var timeout: Duration { object.value("timeout", or: "24h") }
      /// A scheduled backup that has not finished this long after it was due counts as failed, for alerts.
      public var lateAfter: Duration { object.value("lateAfter", or: "6h") }
      /// Commands to run in workloads, for example to dump a database to its volume.
      public var hooks: [V1.Backup.Spec.Hook] { get { object.value("hooks", or: nil) } set { object.set("hooks", newValue) } }
      public struct Keep: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(last: Int64? = nil, hourly: Int64? = nil, daily: Int64? = nil, weekly: Int64? = nil, monthly: Int64? = nil, yearly: Int64? = nil) {
          object = [:]
          object.add("last", last)
          object.add("hourly", hourly)
          object.add("daily", daily)
          object.add("weekly", weekly)
          object.add("monthly", monthly)
          object.add("yearly", yearly)
        }
        public enum Field: String, CaseIterable, Sendable { case last, hourly, daily, weekly, monthly, yearly }
        /// Number of most recent backups to keep.
        public var last: Int64? { get { object.value("last") } set { object.set("last", newValue) } }
        /// Number of hourly backups to keep: the last one of each hour.
        public var hourly: Int64? { get { object.value("hourly") } set { object.set("hourly", newValue) } }
        /// Number of daily backups to keep: the last one of each day.
        public var daily: Int64? { get { object.value("daily") } set { object.set("daily", newValue) } }
        /// Number of weekly backups to keep: the last one of each week.
        public var weekly: Int64? { get { object.value("weekly") } set { object.set("weekly", newValue) } }
        /// Number of monthly backups to keep: the last one of each month.
        public var monthly: Int64? { get { object.value("monthly") } set { object.set("monthly", newValue) } }
        /// Number of yearly backups to keep: the last one of each year.
        public var yearly: Int64? { get { object.value("yearly") } set { object.set("yearly", newValue) } }
      }
      public struct Hook: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(in: String, owner: String? = nil, before: [String]? = nil, after: [String]? = nil, timeout: JSON? = nil) {
          object = [:]
          object.add("in", `in`)
          object.add("owner", owner)
          object.add("before", before)
          object.add("after", after)
          object.add("timeout", timeout)
        }
        public enum Field: String, CaseIterable, Sendable { case `in`, owner, before, after, timeout }
        /// A cell, a deployment, a pod, or POD/CONTAINER.
        public var `in`: String { get { object.value("in", or: nil) } set { object.set("in", newValue) } }
        /// Owner of the workload. Default: the backup's owner.
        public var owner: String? { get { object.value("owner") } set { object.set("owner", newValue) } }
        /// Runs before the backup. If it fails, the backup is incomplete.
        public var before: [String] { get { object.value("before", or: nil) } set { object.set("before", newValue) } }
        /// Runs after the backup, even if it failed or was cancelled.
        public var after: [String] { get { object.value("after", or: nil) } set { object.set("after", newValue) } }
        /// Timeout of each command.
        public var timeout: Duration { object.value("timeout", or: "10m") }
      }
    }
    public static let kind = "Backup"
    /// Phases: Ready, Running, Degraded, Stopped
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Backup.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, lastRun: V1.BackupRun? = nil, lastSuccessAt: Timestamp? = nil, nextRunAt: Timestamp? = nil, runningSince: Timestamp? = nil, repositories: [String]? = nil) {
        object = [:]
        object.add("phase", phase)
        object.add("observedGeneration", observedGeneration)
        object.add("reason", reason)
        object.add("message", message)
        object.add("notice", notice)
        object.add("stillUsedBy", stillUsedBy)
        object.add("nextRetryAt", nextRetryAt)
        object.add("dataOn", dataOn)
        object.add("usage", usage)
        object.add("kubernetes", kubernetes)
        object.add("conditions", conditions)
        object.add("lastRun", lastRun)
        object.add("lastSuccessAt", lastSuccessAt)
        object.add("nextRunAt", nextRunAt)
        object.add("runningSince", runningSince)
        object.add("repositories", repositories)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, lastRun, lastSuccessAt, nextRunAt, runningSince, repositories }
      /// Such as Pending, Running, Failed, Terminating
      public var phase: String? { get { object.value("phase") } set { object.set("phase", newValue) } }
      /// The `metadata.generation` that this status reflects
      public var observedGeneration: Int64? { get { object.value("observedGeneration") } set { object.set("observedGeneration", newValue) } }
      /// One word in CamelCase, for programs
      public var reason: String? { get { object.value("reason") } set { object.set("reason", newValue) } }
      public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      public var notice: String? { get { object.value("notice") } set { object.set("notice", newValue) } }
      /// Only in the answer to a deletion: the first of the resources that still use it
      public var stillUsedBy: String? { get { object.value("stillUsedBy") } set { object.set("stillUsedBy", newValue) } }
      /// When a failed operation on the node will be retried
      public var nextRetryAt: Timestamp? { get { object.value("nextRetryAt") } set { object.set("nextRetryAt", newValue) } }
      /// The node on which its data has been created
      public var dataOn: String? { get { object.value("dataOn") } set { object.set("dataOn", newValue) } }
      /// Current usage while it is running; omitted in watches
      public var usage: V1.Backup.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var lastRun: V1.BackupRun? { get { object.value("lastRun") } set { object.set("lastRun", newValue) } }
      public var lastSuccessAt: Timestamp? { get { object.value("lastSuccessAt") } set { object.set("lastSuccessAt", newValue) } }
      public var nextRunAt: Timestamp? { get { object.value("nextRunAt") } set { object.set("nextRunAt", newValue) } }
      /// The start of the run that is in progress
      public var runningSince: Timestamp? { get { object.value("runningSince") } set { object.set("runningSince", newValue) } }
      /// Repositories that have been written to
      public var repositories: [String] { get { object.value("repositories", or: nil) } set { object.set("repositories", newValue) } }
      public typealias Usage = V1.Alert.Status.Usage
    }
  }
}
