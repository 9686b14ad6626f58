// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Job: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Job","title":"Job","description":"A program that runs to completion in a cell, once or on a schedule. The job's name without its last component names the cell, or a deployment, a pod or a pod's container.","type":"object","additionalProperties":false,"properties":{"schedule":{"description":"A five-field cron expression, such as 30 2 * * mon-fri; @hourly, @daily, @weekly, @monthly or @yearly; or @every 90s. Without it, the job runs once, and again when its process fields change.","type":"string","minLength":1,"maxLength":1024},"timeZone":{"description":"Time zone of the schedule, such as Europe/Berlin.","type":"string","minLength":1,"maxLength":128,"default":"UTC"},"catchUp":{"description":"What to do about missed runs, for example after the node was off. true: run once for the latest. false: skip them. A duration: run once if the latest is no older than that.","oneOf":[{"type":"boolean"},{"type":["string","number"],"format":"duration"}],"default":true},"overlap":{"description":"What to do when a run is due while the previous one is still running. skip: skip the new run. queue: run after the previous one finishes. replace: stop the previous one, then run.","type":"string","enum":["skip","queue","replace"],"default":"skip"},"suspend":{"description":"Run the job only with aether job run. A run in progress continues.","type":"boolean","default":false},"retries":{"description":"Number of retries after a failure.","type":"integer","minimum":0,"maximum":1000,"default":0},"backoffMin":{"description":"Delay before the first retry.","type":["string","number"],"format":"duration","default":"10s"},"backoffMax":{"description":"Maximum delay; the delay doubles with each retry up to this value, or stays at backoffMin if that is greater.","type":["string","number"],"format":"duration","default":"5m"},"timeout":{"description":"Time after which an attempt is stopped and counts as failed. Default: no limit.","type":["string","number"],"format":"duration"},"deadline":{"description":"Time limit for all attempts, including the delays between them. Default: no limit.","type":["string","number"],"format":"duration"},"history":{"description":"Number of runs that are kept with their logs. The latest failed run is kept in addition.","type":"integer","minimum":1,"maximum":100,"default":5},"pod":{"description":"The pod that the job runs in. The daemon sets it from a name of the form POD/NAME or POD/CONTAINER/NAME.","type":"string","format":"resource-name","x-refers-to":"Pod"},"container":{"description":"The pod's container that the job runs in. The daemon sets it from a name of the form POD/CONTAINER/NAME. Default: the first one.","type":"string","minLength":1,"maxLength":63},"deployment":{"description":"The deployment that the job runs in. The daemon sets it from a name of the form DEPLOYMENT/NAME.","type":"string","format":"resource-name","x-refers-to":"Deployment"},"command":{"examples":[["sh","-c","echo hello"]],"description":"Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image.","type":"array","minItems":1,"maxItems":1024,"items":{"type":"string","maxLength":65536}},"args":{"examples":[["--verbose"]],"description":"Additional arguments. Without command, they replace the image's default arguments.","type":"array","maxItems":1024,"items":{"type":"string","maxLength":65536}},"environment":{"examples":[{"PORT":"80"}],"description":"Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.","type":"object","default":{},"additionalProperties":{"oneOf":[{"type":"string","maxLength":65536},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},{"type":"object","additionalProperties":false,"required":["config","key"],"properties":{"config":{"description":"Name of a config.","type":"string","format":"resource-name","x-refers-to":"Config"},"key":{"description":"Key within the config.","type":"string","minLength":1,"maxLength":253}}}]}},"directory":{"description":"Working directory. Default: the image's, or /.","type":"string","format":"absolute-path"},"user":{"description":"User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0.","oneOf":[{"type":"integer","minimum":0,"maximum":4294967294},{"type":"string","minLength":1,"maxLength":255}]},"group":{"description":"Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id.","type":"integer","minimum":0,"maximum":4294967294},"supplementaryGroups":{"description":"Supplementary group ids.","type":"array","default":[],"maxItems":64,"items":{"type":"integer","minimum":0,"maximum":4294967294}},"stdin":{"description":"Text passed on standard input, followed by end of file. Default: empty input.","type":"string"},"tty":{"description":"Allocate a terminal.","type":"boolean","default":false},"limits":{"description":"Limits for this process and its children, within those of the cell.","type":"object","additionalProperties":false,"default":{},"properties":{"cpu":{"description":"CPU time in cores, such as 0.5 or 500m.","type":["string","number"],"format":"cpu"},"cpuWeight":{"description":"Relative share of CPU time when the cores are busy.","type":"integer","minimum":1,"maximum":10000},"memory":{"description":"Maximum memory. Above it the kernel kills the process (OOM).","type":["string","integer"],"format":"bytes"},"swap":{"description":"Swap in addition to limits.memory, which must be set. Default: none.","type":["string","integer"],"format":"bytes"},"processes":{"description":"Maximum number of processes and threads.","type":"integer","minimum":1,"maximum":4194304},"openFiles":{"description":"Maximum number of open file descriptors (RLIMIT_NOFILE).","type":"integer","minimum":3,"maximum":1048576},"fileSize":{"description":"Maximum size of a written file (RLIMIT_FSIZE).","type":["string","integer"],"format":"bytes"},"coreSize":{"description":"Maximum size of a core dump (RLIMIT_CORE).","type":["string","integer"],"format":"bytes","default":0},"ulimits":{"description":"Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize.","type":"object","maxProperties":16,"additionalProperties":{"type":"object","additionalProperties":false,"required":["soft","hard"],"properties":{"soft":{"description":"The limit in effect; -1: unlimited.","type":"integer","minimum":-1},"hard":{"description":"How far the process may raise it; -1: unlimited.","type":"integer","minimum":-1}}}}}},"capabilities":{"description":"Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped.","type":"array","default":[],"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":64}},"seccomp":{"description":"Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter.","type":"string","enum":["default","unconfined"],"default":"default"},"stop":{"description":"How the process is stopped.","type":"object","additionalProperties":false,"default":{},"properties":{"signal":{"description":"Signal that is sent first.","oneOf":[{"type":"string","format":"signal"},{"type":"integer","minimum":1,"maximum":64}],"default":"SIGTERM"},"gracePeriod":{"description":"Time between the signal and SIGKILL.","type":["string","number"],"format":"duration","default":"5s"},"drainPeriod":{"description":"With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal.","type":["string","number"],"format":"duration","default":"5s"}}},"log":{"description":"Log retention.","type":"object","additionalProperties":false,"default":{},"properties":{"maxSize":{"description":"Size of one log file.","type":["string","integer"],"format":"bytes","default":"4Mi"},"maxFiles":{"description":"Number of log files, including the current one.","type":"integer","minimum":1,"maximum":100,"default":4}}},"restart":{"description":"Retries, spelled as for every kind.","type":"object","additionalProperties":false,"properties":{"limit":{"description":"Alias of retries.","x-alias":"../retries","type":"integer","minimum":0,"maximum":1000}}},"stopped":{"description":"Alias of suspend.","x-alias":"suspend","type":"boolean"}}}"##)
    /// A program that runs to completion in a cell, once or on a schedule. The job's name without its last component names the cell, or a deployment, a pod or a pod's container.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(schedule: String? = nil, timeZone: String? = nil, catchUp: JSON? = nil, overlap: V1.Job.Spec.Overlap? = nil, suspend: Bool? = nil, retries: Int64? = nil, backoffMin: JSON? = nil, backoffMax: JSON? = nil, timeout: JSON? = nil, deadline: JSON? = nil, history: Int64? = nil, pod: String? = nil, container: String? = nil, deployment: String? = nil, command: [String]? = nil, args: [String]? = nil, environment: Members<TextOr<V1.Job.Spec.EnvironmentValue>>? = nil, directory: String? = nil, user: TextOr<Int64>? = nil, group: Int64? = nil, supplementaryGroups: [Int64]? = nil, stdin: String? = nil, tty: Bool? = nil, limits: V1.Job.Spec.Limits? = nil, capabilities: [String]? = nil, seccomp: V1.Job.Spec.Seccomp? = nil, stop: V1.Job.Spec.Stop? = nil, log: V1.Job.Spec.Log? = nil) {
        object = [:]
        object.add("schedule", schedule)
        object.add("timeZone", timeZone)
        object.add("catchUp", catchUp)
        object.add("overlap", overlap)
        object.add("suspend", suspend)
        object.add("retries", retries)
        object.add("backoffMin", backoffMin)
        object.add("backoffMax", backoffMax)
        object.add("timeout", timeout)
        object.add("deadline", deadline)
        object.add("history", history)
        object.add("pod", pod)
        object.add("container", container)
        object.add("deployment", deployment)
        object.add("command", command)
        object.add("args", args)
        object.add("environment", environment)
        object.add("directory", directory)
        object.add("user", user)
        object.add("group", group)
        object.add("supplementaryGroups", supplementaryGroups)
        object.add("stdin", stdin)
        object.add("tty", tty)
        object.add("limits", limits)
        object.add("capabilities", capabilities)
        object.add("seccomp", seccomp)
        object.add("stop", stop)
        object.add("log", log)
      }
      public enum Field: String, CaseIterable, Sendable { case schedule, timeZone, catchUp, overlap, suspend, retries, backoffMin, backoffMax, timeout, deadline, history, pod, container, deployment, command, args, environment, directory, user, group, supplementaryGroups, stdin, tty, limits, capabilities, seccomp, stop, log }
      /// A five-field cron expression, such as 30 2 * * mon-fri; @hourly, @daily, @weekly, @monthly or @yearly; or @every 90s. Without it, the job runs once, and again when its process fields change.
      public var schedule: String? { get { object.value("schedule") } set { object.set("schedule", newValue) } }
      /// Time zone of the schedule, such as Europe/Berlin.
      public var timeZone: String { get { object.value("timeZone", or: "UTC") } set { object.set("timeZone", newValue) } }
      /// What to do about missed runs, for example after the node was off. true: run once for the latest. false: skip them. A duration: run once if the latest is no older than that.
      public var catchUp: JSON { get { object.value("catchUp", or: true) } set { object.set("catchUp", newValue) } }
      /// What to do when a run is due while the previous one is still running. skip: skip the new run. queue: run after the previous one finishes. replace: stop the previous one, then run.
      public var overlap: V1.Job.Spec.Overlap { get { object.value("overlap", or: "skip") } set { object.set("overlap", newValue) } }
      /// Run the job only with aether job run. A run in progress continues.
      public var suspend: Bool { get { object.value("suspend", or: false) } set { object.set("suspend", newValue) } }
      /// Number of retries after a failure.
      public var retries: Int64 { get { object.value("retries", or: 0) } set { object.set("retries", newValue) } }
      /// Delay before the first retry.
      public var backoffMin: Duration { object.value("backoffMin", or: "10s") }
      /// Maximum delay; the delay doubles with each retry up to this value, or stays at backoffMin if that is greater.
      public var backoffMax: Duration { object.value("backoffMax", or: "5m") }
      /// Time after which an attempt is stopped and counts as failed. Default: no limit.
      public var timeout: Duration? { object.value("timeout") }
      /// Time limit for all attempts, including the delays between them. Default: no limit.
      public var deadline: Duration? { object.value("deadline") }
      /// Number of runs that are kept with their logs. The latest failed run is kept in addition.
      public var history: Int64 { get { object.value("history", or: 5) } set { object.set("history", newValue) } }
      /// The pod that the job runs in. The daemon sets it from a name of the form POD/NAME or POD/CONTAINER/NAME.
      public var pod: String? { get { object.value("pod") } set { object.set("pod", newValue) } }
      /// The pod's container that the job runs in. The daemon sets it from a name of the form POD/CONTAINER/NAME. Default: the first one.
      public var container: String? { get { object.value("container") } set { object.set("container", newValue) } }
      /// The deployment that the job runs in. The daemon sets it from a name of the form DEPLOYMENT/NAME.
      public var deployment: String? { get { object.value("deployment") } set { object.set("deployment", newValue) } }
      /// Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image.
      public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
      /// Additional arguments. Without command, they replace the image's default arguments.
      public var args: [String] { get { object.value("args", or: nil) } set { object.set("args", newValue) } }
      /// Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.
      public var environment: Members<TextOr<V1.Job.Spec.EnvironmentValue>> { get { object.value("environment", or: [:]) } set { object.set("environment", newValue) } }
      /// Working directory. Default: the image's, or /.
      public var directory: String? { get { object.value("directory") } set { object.set("directory", newValue) } }
      /// User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0.
      public var user: TextOr<Int64>? { get { object.value("user") } set { object.set("user", newValue) } }
      /// Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id.
      public var group: Int64? { get { object.value("group") } set { object.set("group", newValue) } }
      /// Supplementary group ids.
      public var supplementaryGroups: [Int64] { get { object.value("supplementaryGroups", or: []) } set { object.set("supplementaryGroups", newValue) } }
      /// Text passed on standard input, followed by end of file. Default: empty input.
      public var stdin: String? { get { object.value("stdin") } set { object.set("stdin", newValue) } }
      /// Allocate a terminal.
      public var tty: Bool { get { object.value("tty", or: false) } set { object.set("tty", newValue) } }
      /// Limits for this process and its children, within those of the cell.
      public var limits: V1.Job.Spec.Limits { get { object.value("limits", or: [:]) } set { object.set("limits", newValue) } }
      /// Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped.
      public var capabilities: [String] { get { object.value("capabilities", or: []) } set { object.set("capabilities", newValue) } }
      /// Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter.
      public var seccomp: V1.Job.Spec.Seccomp { get { object.value("seccomp", or: "default") } set { object.set("seccomp", newValue) } }
      /// How the process is stopped.
      public var stop: V1.Job.Spec.Stop { get { object.value("stop", or: [:]) } set { object.set("stop", newValue) } }
      /// Log retention.
      public var log: V1.Job.Spec.Log { get { object.value("log", or: [:]) } set { object.set("log", newValue) } }
      public enum Overlap: String, StringEnum {
        case skip = "skip"
        case queue = "queue"
        case replace = "replace"
      }
      public typealias EnvironmentValue = V1.Process.Spec.EnvironmentValue
      public typealias Limits = V1.Process.Spec.Limits
      public typealias Seccomp = V1.Process.Spec.Seccomp
      public typealias Stop = V1.Process.Spec.Stop
      public typealias Log = V1.Process.Spec.Log
    }
    public static let kind = "Job"
    /// Phases: Pending, Scheduled, Suspended, Running, Completed, Failed, Terminating
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Job.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, nextRunAt: Timestamp? = nil, nextRun: String? = nil, lastSuccessAt: Timestamp? = nil, completed: Int64? = nil, failed: Int64? = nil, skipped: Int64? = nil, lastRun: V1.JobRun? = nil, runs: [V1.JobRun]? = nil, position: V1.Job.Status.Position? = nil) {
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
        object.add("nextRunAt", nextRunAt)
        object.add("nextRun", nextRun)
        object.add("lastSuccessAt", lastSuccessAt)
        object.add("completed", completed)
        object.add("failed", failed)
        object.add("skipped", skipped)
        object.add("lastRun", lastRun)
        object.add("runs", runs)
        object.add("position", position)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, nextRunAt, nextRun, lastSuccessAt, completed, failed, skipped, lastRun, runs, position }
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
      public var usage: V1.Job.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var nextRunAt: Timestamp? { get { object.value("nextRunAt") } set { object.set("nextRunAt", newValue) } }
      /// Time of the next run, in the schedule's time zone
      public var nextRun: String? { get { object.value("nextRun") } set { object.set("nextRun", newValue) } }
      public var lastSuccessAt: Timestamp? { get { object.value("lastSuccessAt") } set { object.set("lastSuccessAt", newValue) } }
      public var completed: Int64 { get { object.value("completed", or: 0) } set { object.set("completed", newValue) } }
      /// Runs that failed with no retry left
      public var failed: Int64 { get { object.value("failed", or: 0) } set { object.set("failed", newValue) } }
      /// Scheduled runs that were skipped
      public var skipped: Int64 { get { object.value("skipped", or: 0) } set { object.set("skipped", newValue) } }
      public var lastRun: V1.JobRun? { get { object.value("lastRun") } set { object.set("lastRun", newValue) } }
      /// Oldest first
      public var runs: [V1.JobRun] { get { object.value("runs", or: nil) } set { object.set("runs", newValue) } }
      /// Internal state that the daemon resumes from after a restart
      public var position: V1.Job.Status.Position? { get { object.value("position") } set { object.set("position", newValue) } }
      public typealias Usage = V1.Cell.Status.Usage
      public struct Position: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(handledUntil: Timestamp, timing: String, work: String) {
          object = [:]
          object.add("handledUntil", handledUntil)
          object.add("timing", timing)
          object.add("work", work)
        }
        public enum Field: String, CaseIterable, Sendable { case handledUntil, timing, work }
        /// Scheduled times up to this one have been run or skipped
        public var handledUntil: Timestamp { get { object.value("handledUntil", or: nil) } set { object.set("handledUntil", newValue) } }
        public var timing: String { get { object.value("timing", or: nil) } set { object.set("timing", newValue) } }
        public var work: String { get { object.value("work", or: nil) } set { object.set("work", newValue) } }
      }
    }
  }
}
