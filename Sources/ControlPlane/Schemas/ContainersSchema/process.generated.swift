// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum Process: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/Process","title":"Process","description":"A program that runs in a cell. The cell is the process's name without its last component.","type":"object","additionalProperties":false,"properties":{"command":{"examples":[["sh","-c","echo hello"]],"description":"Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image.","type":"array","minItems":1,"maxItems":1024,"items":{"type":"string","maxLength":65536}},"args":{"examples":[["--verbose"]],"description":"Additional arguments. Without command, they replace the image's default arguments.","type":"array","maxItems":1024,"items":{"type":"string","maxLength":65536}},"environment":{"examples":[{"PORT":"80"}],"description":"Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.","type":"object","default":{},"additionalProperties":{"oneOf":[{"type":"string","maxLength":65536},{"type":"object","additionalProperties":false,"required":["secret","key"],"properties":{"secret":{"description":"Name of a secret.","type":"string","format":"resource-name","x-refers-to":"Secret"},"key":{"description":"Key within the secret.","type":"string","minLength":1,"maxLength":253}}},{"type":"object","additionalProperties":false,"required":["config","key"],"properties":{"config":{"description":"Name of a config.","type":"string","format":"resource-name","x-refers-to":"Config"},"key":{"description":"Key within the config.","type":"string","minLength":1,"maxLength":253}}}]}},"directory":{"description":"Working directory. Default: the image's, or /.","type":"string","format":"absolute-path"},"user":{"description":"User ID, or USER or USER:GROUP with names from the cell's /etc/passwd and /etc/group. Default: the image's user, or 0.","oneOf":[{"type":"integer","minimum":0,"maximum":4294967294},{"type":"string","minLength":1,"maxLength":255}]},"group":{"description":"Group id. Default: the user's group in the cell's /etc/passwd, or the same number as the user id.","type":"integer","minimum":0,"maximum":4294967294},"supplementaryGroups":{"description":"Supplementary group ids.","type":"array","default":[],"maxItems":64,"items":{"type":"integer","minimum":0,"maximum":4294967294}},"stdin":{"description":"Text passed on standard input, followed by end of file. Default: empty input.","type":"string"},"stdinOpen":{"description":"Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty.","type":"boolean"},"tty":{"description":"Allocate a terminal.","type":"boolean","default":false},"keepDescendants":{"description":"Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits.","type":"boolean"},"limits":{"description":"Limits for this process and its children, within those of the cell.","type":"object","additionalProperties":false,"default":{},"properties":{"cpu":{"description":"CPU time in cores, such as 0.5 or 500m.","type":["string","number"],"format":"cpu"},"cpuWeight":{"description":"Relative share of CPU time when the cores are busy.","type":"integer","minimum":1,"maximum":10000},"memory":{"description":"Maximum memory. Above it the kernel kills the process (OOM).","type":["string","integer"],"format":"bytes"},"swap":{"description":"Swap in addition to limits.memory, which must be set. Default: none.","type":["string","integer"],"format":"bytes"},"processes":{"description":"Maximum number of processes and threads.","type":"integer","minimum":1,"maximum":4194304},"openFiles":{"description":"Maximum number of open file descriptors (RLIMIT_NOFILE).","type":"integer","minimum":3,"maximum":1048576},"fileSize":{"description":"Maximum size of a written file (RLIMIT_FSIZE).","type":["string","integer"],"format":"bytes"},"coreSize":{"description":"Maximum size of a core dump (RLIMIT_CORE).","type":["string","integer"],"format":"bytes","default":0},"ulimits":{"description":"Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize.","type":"object","maxProperties":16,"additionalProperties":{"type":"object","additionalProperties":false,"required":["soft","hard"],"properties":{"soft":{"description":"The limit in effect; -1: unlimited.","type":"integer","minimum":-1},"hard":{"description":"How far the process may raise it; -1: unlimited.","type":"integer","minimum":-1}}}}}},"capabilities":{"description":"Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped.","type":"array","default":[],"maxItems":64,"items":{"type":"string","minLength":1,"maxLength":64}},"setuidCapabilities":{"description":"In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":64}},"seccomp":{"description":"Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter.","type":"string","enum":["default","unconfined"],"default":"default"},"restart":{"examples":[{"policy":"onFailure","limit":3}],"description":"What happens when the process exits.","type":"object","additionalProperties":false,"default":{},"properties":{"policy":{"description":"always: restart it. onFailure: restart it only after a failure. never: do not restart it.","type":"string","enum":["always","onFailure","never"],"default":"always"},"backoffMin":{"description":"Delay before the first restart.","type":["string","number"],"format":"duration","default":"100ms"},"backoffMax":{"description":"Maximum delay; the delay doubles with each restart up to this value.","type":["string","number"],"format":"duration","default":"30s"},"resetAfter":{"description":"After running this long, the delay starts again at backoffMin.","type":["string","number"],"format":"duration","default":"60s"},"limit":{"description":"Maximum number of restarts, after which the process stays failed. Default: no limit.","type":"integer","minimum":0,"maximum":1000000}}},"stop":{"description":"How the process is stopped.","type":"object","additionalProperties":false,"default":{},"properties":{"signal":{"description":"Signal that is sent first.","oneOf":[{"type":"string","format":"signal"},{"type":"integer","minimum":1,"maximum":64}],"default":"SIGTERM"},"gracePeriod":{"description":"Time between the signal and SIGKILL.","type":["string","number"],"format":"duration","default":"5s"},"drainPeriod":{"description":"With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal.","type":["string","number"],"format":"duration","default":"5s"}}},"stopped":{"description":"Stops the process. Set by aether stop and aether start.","type":"boolean"},"reload":{"description":"How the process is told to reload its configuration.","type":"object","additionalProperties":false,"properties":{"signal":{"description":"Sent to the process itself, not to its children.","oneOf":[{"type":"string","format":"signal"},{"type":"integer","minimum":1,"maximum":64}],"default":"SIGHUP"}}},"onChange":{"description":"What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod.","type":"string","enum":["ignore","reload","restart"]},"probes":{"description":"Health checks, each with one of http, tcp, grpc or exec.","type":"object","additionalProperties":false,"properties":{"startup":{"description":"Must pass once before the other probes start. The process is restarted if it does not pass within failures times interval.","type":"object","additionalProperties":false,"properties":{"http":{"description":"Path for an HTTP GET on port, which must return a status from 200 to 399.","type":"string","maxLength":2048},"tcp":{"description":"Port that must accept a TCP connection.","type":"integer","minimum":1,"maximum":65535},"grpc":{"description":"Service that grpc.health.v1 on port must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0. It runs with the user and environment of the process.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"Port for http and grpc, on the cell's loopback interface.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which the probe fails.","type":"integer","minimum":1,"maximum":1000,"default":60}}},"holdClients":{"description":"If false, probes only report status: the cell's ports and names route to the process whether or not it is ready. Default: true.","type":"boolean"},"readiness":{"description":"While this probe fails, the cell's ports accept no new clients.","type":"object","additionalProperties":false,"properties":{"http":{"description":"Path for an HTTP GET on port, which must return a status from 200 to 399.","type":"string","maxLength":2048},"tcp":{"description":"Port that must accept a TCP connection.","type":"integer","minimum":1,"maximum":65535},"grpc":{"description":"Service that grpc.health.v1 on port must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0. It runs with the user and environment of the process.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"Port for http and grpc, on the cell's loopback interface.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which the probe fails.","type":"integer","minimum":1,"maximum":1000,"default":3},"startPeriod":{"description":"Time after the start in which failed checks do not count, until one passes. If set, even to 0s, checks are timed like Docker's HEALTHCHECK: each one waits for its whole interval, including the first.","type":["string","number"],"format":"duration"},"startInterval":{"description":"Interval between checks within startPeriod, until one passes. Default: 5s.","type":["string","number"],"format":"duration"}}},"liveness":{"description":"When this probe fails, the process is restarted.","type":"object","additionalProperties":false,"properties":{"http":{"description":"Path for an HTTP GET on port, which must return a status from 200 to 399.","type":"string","maxLength":2048},"tcp":{"description":"Port that must accept a TCP connection.","type":"integer","minimum":1,"maximum":65535},"grpc":{"description":"Service that grpc.health.v1 on port must report as serving; empty for the whole server.","type":"string","maxLength":512},"exec":{"description":"Command that must exit with status 0. It runs with the user and environment of the process.","type":"array","minItems":1,"maxItems":256,"items":{"type":"string","maxLength":65536}},"port":{"description":"Port for http and grpc, on the cell's loopback interface.","type":"integer","minimum":1,"maximum":65535},"interval":{"description":"Interval between checks.","type":["string","number"],"format":"duration","default":"5s"},"timeout":{"description":"Time after which a check fails.","type":["string","number"],"format":"duration","default":"2s"},"failures":{"description":"Consecutive failed checks after which the probe fails.","type":"integer","minimum":1,"maximum":1000,"default":3}}}}},"log":{"description":"Log retention.","type":"object","additionalProperties":false,"default":{},"properties":{"maxSize":{"description":"Size of one log file.","type":["string","integer"],"format":"bytes","default":"4Mi"},"maxFiles":{"description":"Number of log files, including the current one.","type":"integer","minimum":1,"maximum":100,"default":4}}}}}"##)
    /// A program that runs in a cell. The cell is the process's name without its last component.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(command: [String]? = nil, args: [String]? = nil, environment: Members<TextOr<V1.Process.Spec.EnvironmentValue>>? = nil, directory: String? = nil, user: TextOr<Int64>? = nil, group: Int64? = nil, supplementaryGroups: [Int64]? = nil, stdin: String? = nil, stdinOpen: Bool? = nil, tty: Bool? = nil, keepDescendants: Bool? = nil, limits: V1.Process.Spec.Limits? = nil, capabilities: [String]? = nil, setuidCapabilities: [String]? = nil, seccomp: V1.Process.Spec.Seccomp? = nil, restart: V1.Process.Spec.Restart? = nil, stop: V1.Process.Spec.Stop? = nil, stopped: Bool? = nil, reload: V1.Process.Spec.Reload? = nil, onChange: V1.Process.Spec.OnChange? = nil, probes: V1.Process.Spec.Probes? = nil, log: V1.Process.Spec.Log? = nil) {
        object = [:]
        object.add("command", command)
        object.add("args", args)
        object.add("environment", environment)
        object.add("directory", directory)
        object.add("user", user)
        object.add("group", group)
        object.add("supplementaryGroups", supplementaryGroups)
        object.add("stdin", stdin)
        object.add("stdinOpen", stdinOpen)
        object.add("tty", tty)
        object.add("keepDescendants", keepDescendants)
        object.add("limits", limits)
        object.add("capabilities", capabilities)
        object.add("setuidCapabilities", setuidCapabilities)
        object.add("seccomp", seccomp)
        object.add("restart", restart)
        object.add("stop", stop)
        object.add("stopped", stopped)
        object.add("reload", reload)
        object.add("onChange", onChange)
        object.add("probes", probes)
        object.add("log", log)
      }
      public enum Field: String, CaseIterable, Sendable { case command, args, environment, directory, user, group, supplementaryGroups, stdin, stdinOpen, tty, keepDescendants, limits, capabilities, setuidCapabilities, seccomp, restart, stop, stopped, reload, onChange, probes, log }
      /// Program and arguments. A program without a slash is looked up in PATH. Default: the entry point of the cell's image.
      public var command: [String] { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
      /// Additional arguments. Without command, they replace the image's default arguments.
      public var args: [String] { get { object.value("args", or: nil) } set { object.set("args", newValue) } }
      /// Environment variables, in addition to those of the image. PATH, HOME and TERM have defaults.
      public var environment: Members<TextOr<V1.Process.Spec.EnvironmentValue>> { get { object.value("environment", or: [:]) } set { object.set("environment", newValue) } }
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
      /// Keep standard input open and empty, for programs that exit at its end. Ignored with stdin or tty.
      public var stdinOpen: Bool? { get { object.value("stdinOpen") } set { object.set("stdinOpen", newValue) } }
      /// Allocate a terminal.
      public var tty: Bool { get { object.value("tty", or: false) } set { object.set("tty", newValue) } }
      /// Keep background child processes running until the process is deleted or restarted. By default, they are killed when it exits.
      public var keepDescendants: Bool? { get { object.value("keepDescendants") } set { object.set("keepDescendants", newValue) } }
      /// Limits for this process and its children, within those of the cell.
      public var limits: V1.Process.Spec.Limits { get { object.value("limits", or: [:]) } set { object.set("limits", newValue) } }
      /// Linux capabilities that the process keeps, such as NET_BIND_SERVICE. All others are dropped.
      public var capabilities: [String] { get { object.value("capabilities", or: []) } set { object.set("capabilities", newValue) } }
      /// In a container, with capabilities: those that the process gets in addition when a setuid program such as sudo makes it root.
      public var setuidCapabilities: [String] { get { object.value("setuidCapabilities", or: nil) } set { object.set("setuidCapabilities", newValue) } }
      /// Seccomp filter. default: allows the system calls that ordinary programs need. unconfined: no filter.
      public var seccomp: V1.Process.Spec.Seccomp { get { object.value("seccomp", or: "default") } set { object.set("seccomp", newValue) } }
      /// What happens when the process exits.
      public var restart: V1.Process.Spec.Restart { get { object.value("restart", or: [:]) } set { object.set("restart", newValue) } }
      /// How the process is stopped.
      public var stop: V1.Process.Spec.Stop { get { object.value("stop", or: [:]) } set { object.set("stop", newValue) } }
      /// Stops the process. Set by aether stop and aether start.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// How the process is told to reload its configuration.
      public var reload: V1.Process.Spec.Reload? { get { object.value("reload") } set { object.set("reload", newValue) } }
      /// What happens when a secret or config changes that the process uses as an environment variable, or that its cell mounts as files. For variables, reload restarts the process. Default: ignore, or restart in a deployment or pod.
      public var onChange: V1.Process.Spec.OnChange? { get { object.value("onChange") } set { object.set("onChange", newValue) } }
      /// Health checks, each with one of http, tcp, grpc or exec.
      public var probes: V1.Process.Spec.Probes? { get { object.value("probes") } set { object.set("probes", newValue) } }
      /// Log retention.
      public var log: V1.Process.Spec.Log { get { object.value("log", or: [:]) } set { object.set("log", newValue) } }
      public struct EnvironmentValue: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(secret: String? = nil, key: String, config: String? = nil) {
          object = [:]
          object.add("secret", secret)
          object.add("key", key)
          object.add("config", config)
        }
        public enum Field: String, CaseIterable, Sendable { case secret, key, config }
        /// Name of a secret.
        public var secret: String? { get { object.value("secret") } set { object.set("secret", newValue) } }
        /// Key within the secret.
        public var key: String { get { object.value("key", or: nil) } set { object.set("key", newValue) } }
        /// Name of a config.
        public var config: String? { get { object.value("config") } set { object.set("config", newValue) } }
      }
      public struct Limits: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(cpu: JSON? = nil, cpuWeight: Int64? = nil, memory: JSON? = nil, swap: JSON? = nil, processes: Int64? = nil, openFiles: Int64? = nil, fileSize: JSON? = nil, coreSize: JSON? = nil, ulimits: Members<V1.Process.Spec.Limits.UlimitsValue>? = nil) {
          object = [:]
          object.add("cpu", cpu)
          object.add("cpuWeight", cpuWeight)
          object.add("memory", memory)
          object.add("swap", swap)
          object.add("processes", processes)
          object.add("openFiles", openFiles)
          object.add("fileSize", fileSize)
          object.add("coreSize", coreSize)
          object.add("ulimits", ulimits)
        }
        public enum Field: String, CaseIterable, Sendable { case cpu, cpuWeight, memory, swap, processes, openFiles, fileSize, coreSize, ulimits }
        /// CPU time in cores, such as 0.5 or 500m. In thousandths of a core.
        public var cpu: Int64? { object.quantity("cpu", .cpu) }
        /// Relative share of CPU time when the cores are busy.
        public var cpuWeight: Int64? { get { object.value("cpuWeight") } set { object.set("cpuWeight", newValue) } }
        /// Maximum memory. Above it the kernel kills the process (OOM). In bytes.
        public var memory: Int64? { object.quantity("memory", .bytes) }
        /// Swap in addition to limits.memory, which must be set. Default: none. In bytes.
        public var swap: Int64? { object.quantity("swap", .bytes) }
        /// Maximum number of processes and threads.
        public var processes: Int64? { get { object.value("processes") } set { object.set("processes", newValue) } }
        /// Maximum number of open file descriptors (RLIMIT_NOFILE).
        public var openFiles: Int64? { get { object.value("openFiles") } set { object.set("openFiles", newValue) } }
        /// Maximum size of a written file (RLIMIT_FSIZE). In bytes.
        public var fileSize: Int64? { object.quantity("fileSize", .bytes) }
        /// Maximum size of a core dump (RLIMIT_CORE). In bytes.
        public var coreSize: Int64 { object.quantity("coreSize", .bytes, or: 0) }
        /// Resource limits by their names in getrlimit(2), such as memlock or nproc, in the kernel's units. They take precedence over openFiles, fileSize and coreSize.
        public var ulimits: Members<V1.Process.Spec.Limits.UlimitsValue> { get { object.value("ulimits", or: nil) } set { object.set("ulimits", newValue) } }
        public struct UlimitsValue: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(soft: Int64, hard: Int64) {
            object = [:]
            object.add("soft", soft)
            object.add("hard", hard)
          }
          public enum Field: String, CaseIterable, Sendable { case soft, hard }
          /// The limit in effect; -1: unlimited.
          public var soft: Int64 { get { object.value("soft", or: nil) } set { object.set("soft", newValue) } }
          /// How far the process may raise it; -1: unlimited.
          public var hard: Int64 { get { object.value("hard", or: nil) } set { object.set("hard", newValue) } }
        }
      }
      public enum Seccomp: String, StringEnum {
        case `default` = "default"
        case unconfined = "unconfined"
      }
      public struct Restart: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(policy: V1.Process.Spec.Restart.Policy? = nil, backoffMin: JSON? = nil, backoffMax: JSON? = nil, resetAfter: JSON? = nil, limit: Int64? = nil) {
          object = [:]
          object.add("policy", policy)
          object.add("backoffMin", backoffMin)
          object.add("backoffMax", backoffMax)
          object.add("resetAfter", resetAfter)
          object.add("limit", limit)
        }
        public enum Field: String, CaseIterable, Sendable { case policy, backoffMin, backoffMax, resetAfter, limit }
        /// always: restart it. onFailure: restart it only after a failure. never: do not restart it.
        public var policy: V1.Process.Spec.Restart.Policy { get { object.value("policy", or: "always") } set { object.set("policy", newValue) } }
        /// Delay before the first restart.
        public var backoffMin: Duration { object.value("backoffMin", or: "100ms") }
        /// Maximum delay; the delay doubles with each restart up to this value.
        public var backoffMax: Duration { object.value("backoffMax", or: "30s") }
        /// After running this long, the delay starts again at backoffMin.
        public var resetAfter: Duration { object.value("resetAfter", or: "60s") }
        /// Maximum number of restarts, after which the process stays failed. Default: no limit.
        public var limit: Int64? { get { object.value("limit") } set { object.set("limit", newValue) } }
        public enum Policy: String, StringEnum {
          case always = "always"
          case onFailure = "onFailure"
          case never = "never"
        }
      }
      public struct Stop: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(signal: TextOr<Int64>? = nil, gracePeriod: JSON? = nil, drainPeriod: JSON? = nil) {
          object = [:]
          object.add("signal", signal)
          object.add("gracePeriod", gracePeriod)
          object.add("drainPeriod", drainPeriod)
        }
        public enum Field: String, CaseIterable, Sendable { case signal, gracePeriod, drainPeriod }
        /// Signal that is sent first.
        public var signal: TextOr<Int64> { get { object.value("signal", or: "SIGTERM") } set { object.set("signal", newValue) } }
        /// Time between the signal and SIGKILL.
        public var gracePeriod: Duration { object.value("gracePeriod", or: "5s") }
        /// With a startup or readiness probe, or in a replica: how long to wait for open connections on the cell's ports to close before sending the signal.
        public var drainPeriod: Duration { object.value("drainPeriod", or: "5s") }
      }
      public struct Reload: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(signal: TextOr<Int64>? = nil) {
          object = [:]
          object.add("signal", signal)
        }
        public enum Field: String, CaseIterable, Sendable { case signal }
        /// Sent to the process itself, not to its children.
        public var signal: TextOr<Int64> { get { object.value("signal", or: "SIGHUP") } set { object.set("signal", newValue) } }
      }
      public enum OnChange: String, StringEnum {
        case ignore = "ignore"
        case reload = "reload"
        case restart = "restart"
      }
      public struct Probes: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(startup: V1.Process.Spec.Probes.Startup? = nil, holdClients: Bool? = nil, readiness: V1.Process.Spec.Probes.Readiness? = nil, liveness: V1.Process.Spec.Probes.Liveness? = nil) {
          object = [:]
          object.add("startup", startup)
          object.add("holdClients", holdClients)
          object.add("readiness", readiness)
          object.add("liveness", liveness)
        }
        public enum Field: String, CaseIterable, Sendable { case startup, holdClients, readiness, liveness }
        /// Must pass once before the other probes start. The process is restarted if it does not pass within failures times interval.
        public var startup: V1.Process.Spec.Probes.Startup? { get { object.value("startup") } set { object.set("startup", newValue) } }
        /// If false, probes only report status: the cell's ports and names route to the process whether or not it is ready. Default: true.
        public var holdClients: Bool? { get { object.value("holdClients") } set { object.set("holdClients", newValue) } }
        /// While this probe fails, the cell's ports accept no new clients.
        public var readiness: V1.Process.Spec.Probes.Readiness? { get { object.value("readiness") } set { object.set("readiness", newValue) } }
        /// When this probe fails, the process is restarted.
        public var liveness: V1.Process.Spec.Probes.Liveness? { get { object.value("liveness") } set { object.set("liveness", newValue) } }
        public struct Startup: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(http: String? = nil, tcp: Int64? = nil, grpc: String? = nil, exec: [String]? = nil, port: Int64? = nil, interval: JSON? = nil, timeout: JSON? = nil, failures: Int64? = nil) {
            object = [:]
            object.add("http", http)
            object.add("tcp", tcp)
            object.add("grpc", grpc)
            object.add("exec", exec)
            object.add("port", port)
            object.add("interval", interval)
            object.add("timeout", timeout)
            object.add("failures", failures)
          }
          public enum Field: String, CaseIterable, Sendable { case http, tcp, grpc, exec, port, interval, timeout, failures }
          /// Path for an HTTP GET on port, which must return a status from 200 to 399.
          public var http: String? { get { object.value("http") } set { object.set("http", newValue) } }
          /// Port that must accept a TCP connection.
          public var tcp: Int64? { get { object.value("tcp") } set { object.set("tcp", newValue) } }
          /// Service that grpc.health.v1 on port must report as serving; empty for the whole server.
          public var grpc: String? { get { object.value("grpc") } set { object.set("grpc", newValue) } }
          /// Command that must exit with status 0. It runs with the user and environment of the process.
          public var exec: [String] { get { object.value("exec", or: nil) } set { object.set("exec", newValue) } }
          /// Port for http and grpc, on the cell's loopback interface.
          public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
          /// Interval between checks.
          public var interval: Duration { object.value("interval", or: "5s") }
          /// Time after which a check fails.
          public var timeout: Duration { object.value("timeout", or: "2s") }
          /// Consecutive failed checks after which the probe fails.
          public var failures: Int64 { get { object.value("failures", or: 60) } set { object.set("failures", newValue) } }
        }
        public struct Readiness: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(http: String? = nil, tcp: Int64? = nil, grpc: String? = nil, exec: [String]? = nil, port: Int64? = nil, interval: JSON? = nil, timeout: JSON? = nil, failures: Int64? = nil, startPeriod: JSON? = nil, startInterval: JSON? = nil) {
            object = [:]
            object.add("http", http)
            object.add("tcp", tcp)
            object.add("grpc", grpc)
            object.add("exec", exec)
            object.add("port", port)
            object.add("interval", interval)
            object.add("timeout", timeout)
            object.add("failures", failures)
            object.add("startPeriod", startPeriod)
            object.add("startInterval", startInterval)
          }
          public enum Field: String, CaseIterable, Sendable { case http, tcp, grpc, exec, port, interval, timeout, failures, startPeriod, startInterval }
          /// Path for an HTTP GET on port, which must return a status from 200 to 399.
          public var http: String? { get { object.value("http") } set { object.set("http", newValue) } }
          /// Port that must accept a TCP connection.
          public var tcp: Int64? { get { object.value("tcp") } set { object.set("tcp", newValue) } }
          /// Service that grpc.health.v1 on port must report as serving; empty for the whole server.
          public var grpc: String? { get { object.value("grpc") } set { object.set("grpc", newValue) } }
          /// Command that must exit with status 0. It runs with the user and environment of the process.
          public var exec: [String] { get { object.value("exec", or: nil) } set { object.set("exec", newValue) } }
          /// Port for http and grpc, on the cell's loopback interface.
          public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
          /// Interval between checks.
          public var interval: Duration { object.value("interval", or: "5s") }
          /// Time after which a check fails.
          public var timeout: Duration { object.value("timeout", or: "2s") }
          /// Consecutive failed checks after which the probe fails.
          public var failures: Int64 { get { object.value("failures", or: 3) } set { object.set("failures", newValue) } }
          /// Time after the start in which failed checks do not count, until one passes. If set, even to 0s, checks are timed like Docker's HEALTHCHECK: each one waits for its whole interval, including the first.
          public var startPeriod: Duration? { object.value("startPeriod") }
          /// Interval between checks within startPeriod, until one passes. Default: 5s.
          public var startInterval: Duration? { object.value("startInterval") }
        }
        public struct Liveness: Fields {
          public var object: JSONObject
          public init(object: JSONObject) { self.object = object }
          public init(http: String? = nil, tcp: Int64? = nil, grpc: String? = nil, exec: [String]? = nil, port: Int64? = nil, interval: JSON? = nil, timeout: JSON? = nil, failures: Int64? = nil) {
            object = [:]
            object.add("http", http)
            object.add("tcp", tcp)
            object.add("grpc", grpc)
            object.add("exec", exec)
            object.add("port", port)
            object.add("interval", interval)
            object.add("timeout", timeout)
            object.add("failures", failures)
          }
          public enum Field: String, CaseIterable, Sendable { case http, tcp, grpc, exec, port, interval, timeout, failures }
          /// Path for an HTTP GET on port, which must return a status from 200 to 399.
          public var http: String? { get { object.value("http") } set { object.set("http", newValue) } }
          /// Port that must accept a TCP connection.
          public var tcp: Int64? { get { object.value("tcp") } set { object.set("tcp", newValue) } }
          /// Service that grpc.health.v1 on port must report as serving; empty for the whole server.
          public var grpc: String? { get { object.value("grpc") } set { object.set("grpc", newValue) } }
          /// Command that must exit with status 0. It runs with the user and environment of the process.
          public var exec: [String] { get { object.value("exec", or: nil) } set { object.set("exec", newValue) } }
          /// Port for http and grpc, on the cell's loopback interface.
          public var port: Int64? { get { object.value("port") } set { object.set("port", newValue) } }
          /// Interval between checks.
          public var interval: Duration { object.value("interval", or: "5s") }
          /// Time after which a check fails.
          public var timeout: Duration { object.value("timeout", or: "2s") }
          /// Consecutive failed checks after which the probe fails.
          public var failures: Int64 { get { object.value("failures", or: 3) } set { object.set("failures", newValue) } }
        }
      }
      public struct Log: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(maxSize: JSON? = nil, maxFiles: Int64? = nil) {
          object = [:]
          object.add("maxSize", maxSize)
          object.add("maxFiles", maxFiles)
        }
        public enum Field: String, CaseIterable, Sendable { case maxSize, maxFiles }
        /// Size of one log file. In bytes.
        public var maxSize: Int64 { object.quantity("maxSize", .bytes, or: "4Mi") }
        /// Number of log files, including the current one.
        public var maxFiles: Int64 { get { object.value("maxFiles", or: 4) } set { object.set("maxFiles", newValue) } }
      }
    }
    public static let kind = "Process"
    /// Phases: Pending, Starting, Unready, Running, BackOff, Stopping, Stopped, Completed, Failed, Terminating
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.Process.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, pid: Int64? = nil, startedAt: Timestamp? = nil, finishedAt: Timestamp? = nil, exitCode: Int64? = nil, signal: String? = nil, limit: V1.ReachedLimit? = nil, droppedOutputBytes: Int64? = nil, restarts: Int64? = nil, outOfMemoryKills: Int64? = nil, nextRestartAt: Timestamp? = nil, lastExit: V1.ProcessExit? = nil, history: V1.Process.Status.History? = nil) {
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
        object.add("pid", pid)
        object.add("startedAt", startedAt)
        object.add("finishedAt", finishedAt)
        object.add("exitCode", exitCode)
        object.add("signal", signal)
        object.add("limit", limit)
        object.add("droppedOutputBytes", droppedOutputBytes)
        object.add("restarts", restarts)
        object.add("outOfMemoryKills", outOfMemoryKills)
        object.add("nextRestartAt", nextRestartAt)
        object.add("lastExit", lastExit)
        object.add("history", history)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, pid, startedAt, finishedAt, exitCode, signal, limit, droppedOutputBytes, restarts, outOfMemoryKills, nextRestartAt, lastExit, history }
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
      public var usage: V1.Process.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      /// Process ID, while it is running
      public var pid: Int64? { get { object.value("pid") } set { object.set("pid", newValue) } }
      public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
      public var finishedAt: Timestamp? { get { object.value("finishedAt") } set { object.set("finishedAt", newValue) } }
      public var exitCode: Int64? { get { object.value("exitCode") } set { object.set("exitCode", newValue) } }
      public var signal: String? { get { object.value("signal") } set { object.set("signal", newValue) } }
      public var limit: V1.ReachedLimit? { get { object.value("limit") } set { object.set("limit", newValue) } }
      /// Bytes of output lost because the log could not be written
      public var droppedOutputBytes: Int64 { get { object.value("droppedOutputBytes", or: 0) } set { object.set("droppedOutputBytes", newValue) } }
      /// Restarts since the spec last changed
      public var restarts: Int64 { get { object.value("restarts", or: 0) } set { object.set("restarts", newValue) } }
      public var outOfMemoryKills: Int64 { get { object.value("outOfMemoryKills", or: 0) } set { object.set("outOfMemoryKills", newValue) } }
      public var nextRestartAt: Timestamp? { get { object.value("nextRestartAt") } set { object.set("nextRestartAt", newValue) } }
      public var lastExit: V1.ProcessExit? { get { object.value("lastExit") } set { object.set("lastExit", newValue) } }
      /// Internal state that the daemon resumes from after a restart
      public var history: V1.Process.Status.History? { get { object.value("history") } set { object.set("history", newValue) } }
      public typealias Usage = V1.Cell.Status.Usage
      public struct History: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(quickEnds: Int64, fingerprint: String? = nil, variables: String? = nil, files: String? = nil) {
          object = [:]
          object.add("quickEnds", quickEnds)
          object.add("fingerprint", fingerprint)
          object.add("variables", variables)
          object.add("files", files)
        }
        public enum Field: String, CaseIterable, Sendable { case quickEnds, fingerprint, variables, files }
        public var quickEnds: Int64 { get { object.value("quickEnds", or: nil) } set { object.set("quickEnds", newValue) } }
        public var fingerprint: String? { get { object.value("fingerprint") } set { object.set("fingerprint", newValue) } }
        public var variables: String? { get { object.value("variables") } set { object.set("variables", newValue) } }
        public var files: String? { get { object.value("files") } set { object.set("files", newValue) } }
      }
    }
  }
}
