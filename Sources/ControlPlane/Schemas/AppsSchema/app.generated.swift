// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public enum App: ResourceKind {
    public static let schema = SpecSchema(##"{"$schema":"https://json-schema.org/draft/2020-12/schema","$id":"aether/v1/App","title":"App","description":"A WebAssembly app that runs on a node or on devices, in a sandbox with the capabilities that it was granted.","type":"object","additionalProperties":false,"required":["source"],"properties":{"source":{"description":"The app: a module (.wasm) or a package (.akpkg). A change updates the app in place; if the new version does not start, the previous one is restored.","type":"object","additionalProperties":false,"properties":{"artifact":{"description":"SHA-256 of an uploaded artifact (aether app install, POST /v1/app-artifacts): 64 hexadecimal digits, optionally after sha256:.","type":"string","minLength":64,"maxLength":71},"data":{"description":"The app itself in Base64, up to 256 KiB of decoded data.","type":"string","minLength":8,"maxLength":349528},"file":{"description":"A file next to the resource's manifest, which aether apply uploads. The daemon itself reads no local files.","type":"string","minLength":1,"maxLength":4096}}},"manifest":{"description":"Manifest for a module without an embedded one; ignored for other modules and for packages.","type":"object","maxProperties":64},"node":{"description":"The node to run on: local is the node of this daemon.","type":"string","enum":["local"],"default":"local"},"device":{"description":"Runs it on devices instead of the node: the device with this name, or all devices whose labels match.","type":"object","additionalProperties":false,"properties":{"name":{"description":"The name of a device.","type":"string","minLength":1,"maxLength":253,"x-refers-to":"Device"},"label":{"description":"A label selector, such as site=a.","type":"string","minLength":1,"maxLength":1024}}},"capabilities":{"description":"Upper limit of the app's capabilities: names, PREFIX.* or *. The app gets those that its manifest requests. Default: everything that its manifest requests except privileged capabilities. A change takes effect immediately.","type":"array","maxItems":64,"items":{"type":"string","minLength":1,"maxLength":63}},"quotas":{"description":"Resource limits. Default: the node's limits, lowered by the manifest. A change restarts the app.","type":"object","additionalProperties":false,"properties":{"memory":{"description":"Linear memory, and memory that the host holds for the app, including handles: 64Ki to 4Gi.","type":["string","integer"],"format":"bytes"},"storage":{"description":"Total size of its files, up to 64Gi.","type":["string","integer"],"format":"bytes"},"cpu":{"description":"Share of one processor core, from 10m to 1.","type":["string","number"],"format":"cpu"},"handles":{"description":"Open files, sockets, timers and similar handles at a time.","type":"integer","minimum":1,"maximum":65536},"executionTimeout":{"description":"Processor time between two waits, from 10ms to 10m.","type":["string","number"],"format":"duration"},"logLines":{"description":"Log lines per second.","type":"integer","minimum":1,"maximum":1000000},"network":{"description":"Network traffic in bytes per second, both directions together.","type":["string","integer"],"format":"bytes"},"fuel":{"description":"Approximate number of instructions for one run; every start gets the full amount. The app then runs on an engine that counts instructions, about a third slower, and stops at the same instruction in every run and on every processor. When the fuel is used up, the app fails with \"fuel exhausted\", and restart determines what follows.","type":"integer","minimum":1,"maximum":1000000000000000}}},"restart":{"description":"What happens after the app traps or exits with a non-zero status. Default: the setting in its manifest.","type":"object","additionalProperties":false,"properties":{"policy":{"description":"never: it stays stopped. onFailure: it is restarted.","type":"string","enum":["never","onFailure"],"default":"onFailure"},"limit":{"description":"Maximum number of restarts in a row, after which the app stays failed. Default: 2.","type":"integer","minimum":0,"maximum":999},"maxRetries":{"description":"Instead of limit: consecutive failures after which the app stays failed, which is limit plus 1.","type":"integer","minimum":1,"maximum":1000,"default":3},"delay":{"description":"Delay before the first restart, up to 24h; doubles with each further one.","type":["string","number"],"format":"duration","default":"1s"}}},"stopped":{"description":"Stops the app and keeps it from starting. Its files and settings are kept. Removing the field starts it.","type":"boolean"},"autostart":{"description":"Start the app after its installation and when the node boots. Otherwise use aether app start.","type":"boolean","default":true},"priority":{"description":"Apps with a higher priority start first when the node boots.","type":"integer","minimum":1,"maximum":10},"arguments":{"description":"Arguments after the app's name. A change restarts the app.","type":"array","default":[],"maxItems":256,"items":{"type":"string","maxLength":4096}},"environment":{"description":"Environment variables, and defaults for settings_get. A change restarts the app.","type":"object","default":{},"maxProperties":256,"additionalProperties":{"type":"string","maxLength":4096}},"network":{"description":"Addresses that the app may connect to, within the hosts and ports that its manifest allows.","type":"object","additionalProperties":false,"default":{},"properties":{"allowLocal":{"description":"Also allow loopback, link-local and cloud metadata addresses. Needs the admin role or a policy with namespaces: [network], unless the daemon accepts unsigned apps. Private networks are allowed without it, except those in outbound.deny. A change restarts the app.","type":"boolean","default":false}}},"trust":{"description":"Requirements for the app's signature.","type":"object","additionalProperties":false,"default":{},"properties":{"unsigned":{"description":"allow: accept an unsigned app if the node accepts unsigned apps. refuse: one of the node's trusted keys must have signed it.","type":"string","enum":["allow","refuse"],"default":"allow"}}},"limits":{"description":"CPU and memory, spelled as for every kind.","type":"object","additionalProperties":false,"properties":{"cpu":{"description":"Alias of quotas.cpu.","x-alias":"../quotas/cpu","type":["string","number"],"format":"cpu"},"memory":{"description":"Alias of quotas.memory.","x-alias":"../quotas/memory","type":["string","integer"],"format":"bytes"}}}}}"##)
    /// A WebAssembly app that runs on a node or on devices, in a sandbox with the capabilities that it was granted.
    public struct Spec: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(source: V1.App.Spec.Source, manifest: JSON? = nil, node: V1.App.Spec.Node? = nil, device: V1.App.Spec.Device? = nil, capabilities: [String]? = nil, quotas: V1.App.Spec.Quotas? = nil, restart: V1.App.Spec.Restart? = nil, stopped: Bool? = nil, autostart: Bool? = nil, priority: Int64? = nil, arguments: [String]? = nil, environment: Members<String>? = nil, network: V1.App.Spec.Network? = nil, trust: V1.App.Spec.Trust? = nil) {
        object = [:]
        object.add("source", source)
        object.add("manifest", manifest)
        object.add("node", node)
        object.add("device", device)
        object.add("capabilities", capabilities)
        object.add("quotas", quotas)
        object.add("restart", restart)
        object.add("stopped", stopped)
        object.add("autostart", autostart)
        object.add("priority", priority)
        object.add("arguments", arguments)
        object.add("environment", environment)
        object.add("network", network)
        object.add("trust", trust)
      }
      public enum Field: String, CaseIterable, Sendable { case source, manifest, node, device, capabilities, quotas, restart, stopped, autostart, priority, arguments, environment, network, trust }
      /// The app: a module (.wasm) or a package (.akpkg). A change updates the app in place; if the new version does not start, the previous one is restored.
      public var source: V1.App.Spec.Source { get { object.value("source", or: nil) } set { object.set("source", newValue) } }
      /// Manifest for a module without an embedded one; ignored for other modules and for packages.
      public var manifest: JSON? { get { object.value("manifest") } set { object.set("manifest", newValue) } }
      /// The node to run on: local is the node of this daemon.
      public var node: V1.App.Spec.Node { get { object.value("node", or: "local") } set { object.set("node", newValue) } }
      /// Runs it on devices instead of the node: the device with this name, or all devices whose labels match.
      public var device: V1.App.Spec.Device? { get { object.value("device") } set { object.set("device", newValue) } }
      /// Upper limit of the app's capabilities: names, PREFIX.* or *. The app gets those that its manifest requests. Default: everything that its manifest requests except privileged capabilities. A change takes effect immediately.
      public var capabilities: [String] { get { object.value("capabilities", or: nil) } set { object.set("capabilities", newValue) } }
      /// Resource limits. Default: the node's limits, lowered by the manifest. A change restarts the app.
      public var quotas: V1.App.Spec.Quotas? { get { object.value("quotas") } set { object.set("quotas", newValue) } }
      /// What happens after the app traps or exits with a non-zero status. Default: the setting in its manifest.
      public var restart: V1.App.Spec.Restart? { get { object.value("restart") } set { object.set("restart", newValue) } }
      /// Stops the app and keeps it from starting. Its files and settings are kept. Removing the field starts it.
      public var stopped: Bool? { get { object.value("stopped") } set { object.set("stopped", newValue) } }
      /// Start the app after its installation and when the node boots. Otherwise use aether app start.
      public var autostart: Bool { get { object.value("autostart", or: true) } set { object.set("autostart", newValue) } }
      /// Apps with a higher priority start first when the node boots.
      public var priority: Int64? { get { object.value("priority") } set { object.set("priority", newValue) } }
      /// Arguments after the app's name. A change restarts the app.
      public var arguments: [String] { get { object.value("arguments", or: []) } set { object.set("arguments", newValue) } }
      /// Environment variables, and defaults for settings_get. A change restarts the app.
      public var environment: Members<String> { get { object.value("environment", or: [:]) } set { object.set("environment", newValue) } }
      /// Addresses that the app may connect to, within the hosts and ports that its manifest allows.
      public var network: V1.App.Spec.Network { get { object.value("network", or: [:]) } set { object.set("network", newValue) } }
      /// Requirements for the app's signature.
      public var trust: V1.App.Spec.Trust { get { object.value("trust", or: [:]) } set { object.set("trust", newValue) } }
      public struct Source: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(artifact: String? = nil, data: String? = nil, file: String? = nil) {
          object = [:]
          object.add("artifact", artifact)
          object.add("data", data)
          object.add("file", file)
        }
        public enum Field: String, CaseIterable, Sendable { case artifact, data, file }
        /// SHA-256 of an uploaded artifact (aether app install, POST /v1/app-artifacts): 64 hexadecimal digits, optionally after sha256:.
        public var artifact: String? { get { object.value("artifact") } set { object.set("artifact", newValue) } }
        /// The app itself in Base64, up to 256 KiB of decoded data.
        public var data: String? { get { object.value("data") } set { object.set("data", newValue) } }
        /// A file next to the resource's manifest, which aether apply uploads. The daemon itself reads no local files.
        public var file: String? { get { object.value("file") } set { object.set("file", newValue) } }
      }
      public enum Node: String, StringEnum {
        case local = "local"
      }
      public struct Device: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(name: String? = nil, label: String? = nil) {
          object = [:]
          object.add("name", name)
          object.add("label", label)
        }
        public enum Field: String, CaseIterable, Sendable { case name, label }
        /// The name of a device.
        public var name: String? { get { object.value("name") } set { object.set("name", newValue) } }
        /// A label selector, such as site=a.
        public var label: String? { get { object.value("label") } set { object.set("label", newValue) } }
      }
      public struct Quotas: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: JSON? = nil, storage: JSON? = nil, cpu: JSON? = nil, handles: Int64? = nil, executionTimeout: JSON? = nil, logLines: Int64? = nil, network: JSON? = nil, fuel: Int64? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("storage", storage)
          object.add("cpu", cpu)
          object.add("handles", handles)
          object.add("executionTimeout", executionTimeout)
          object.add("logLines", logLines)
          object.add("network", network)
          object.add("fuel", fuel)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, storage, cpu, handles, executionTimeout, logLines, network, fuel }
        /// Linear memory, and memory that the host holds for the app, including handles: 64Ki to 4Gi. In bytes.
        public var memory: Int64? { object.quantity("memory", .bytes) }
        /// Total size of its files, up to 64Gi. In bytes.
        public var storage: Int64? { object.quantity("storage", .bytes) }
        /// Share of one processor core, from 10m to 1. In thousandths of a core.
        public var cpu: Int64? { object.quantity("cpu", .cpu) }
        /// Open files, sockets, timers and similar handles at a time.
        public var handles: Int64? { get { object.value("handles") } set { object.set("handles", newValue) } }
        /// Processor time between two waits, from 10ms to 10m.
        public var executionTimeout: Duration? { object.value("executionTimeout") }
        /// Log lines per second.
        public var logLines: Int64? { get { object.value("logLines") } set { object.set("logLines", newValue) } }
        /// Network traffic in bytes per second, both directions together. In bytes.
        public var network: Int64? { object.quantity("network", .bytes) }
        /// Approximate number of instructions for one run; every start gets the full amount. The app then runs on an engine that counts instructions, about a third slower, and stops at the same instruction in every run and on every processor. When the fuel is used up, the app fails with "fuel exhausted", and restart determines what follows.
        public var fuel: Int64? { get { object.value("fuel") } set { object.set("fuel", newValue) } }
      }
      public struct Restart: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(policy: V1.App.Spec.Restart.Policy? = nil, limit: Int64? = nil, maxRetries: Int64? = nil, delay: JSON? = nil) {
          object = [:]
          object.add("policy", policy)
          object.add("limit", limit)
          object.add("maxRetries", maxRetries)
          object.add("delay", delay)
        }
        public enum Field: String, CaseIterable, Sendable { case policy, limit, maxRetries, delay }
        /// never: it stays stopped. onFailure: it is restarted.
        public var policy: V1.App.Spec.Restart.Policy { get { object.value("policy", or: "onFailure") } set { object.set("policy", newValue) } }
        /// Maximum number of restarts in a row, after which the app stays failed. Default: 2.
        public var limit: Int64? { get { object.value("limit") } set { object.set("limit", newValue) } }
        /// Instead of limit: consecutive failures after which the app stays failed, which is limit plus 1.
        public var maxRetries: Int64 { get { object.value("maxRetries", or: 3) } set { object.set("maxRetries", newValue) } }
        /// Delay before the first restart, up to 24h; doubles with each further one.
        public var delay: Duration { object.value("delay", or: "1s") }
        public enum Policy: String, StringEnum {
          case never = "never"
          case onFailure = "onFailure"
        }
      }
      public struct Network: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(allowLocal: Bool? = nil) {
          object = [:]
          object.add("allowLocal", allowLocal)
        }
        public enum Field: String, CaseIterable, Sendable { case allowLocal }
        /// Also allow loopback, link-local and cloud metadata addresses. Needs the admin role or a policy with namespaces: [network], unless the daemon accepts unsigned apps. Private networks are allowed without it, except those in outbound.deny. A change restarts the app.
        public var allowLocal: Bool { get { object.value("allowLocal", or: false) } set { object.set("allowLocal", newValue) } }
      }
      public struct Trust: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(unsigned: V1.App.Spec.Trust.Unsigned? = nil) {
          object = [:]
          object.add("unsigned", unsigned)
        }
        public enum Field: String, CaseIterable, Sendable { case unsigned }
        /// allow: accept an unsigned app if the node accepts unsigned apps. refuse: one of the node's trusted keys must have signed it.
        public var unsigned: V1.App.Spec.Trust.Unsigned { get { object.value("unsigned", or: "allow") } set { object.set("unsigned", newValue) } }
        public enum Unsigned: String, StringEnum {
          case allow = "allow"
          case refuse = "refuse"
        }
      }
    }
    public static let kind = "App"
    /// Phases: Installed, Starting, Running, Stopping, Stopped, Completed, BackOff, Failed
    public struct Status: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(phase: String? = nil, observedGeneration: Int64? = nil, reason: String? = nil, message: String? = nil, notice: String? = nil, stillUsedBy: String? = nil, nextRetryAt: Timestamp? = nil, dataOn: String? = nil, usage: V1.App.Status.Usage? = nil, kubernetes: V1.KubernetesPlace? = nil, conditions: [V1.Condition]? = nil, version: String? = nil, sha256: String? = nil, signed: Bool? = nil, capabilities: V1.AppCapabilities? = nil, restarts: Int64? = nil, crashes: Int64? = nil, lastCrash: V1.AppCrash? = nil, startedAt: Timestamp? = nil, devices: Members<Int64>? = nil, placements: [V1.App.Status.Placement]? = nil) {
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
        object.add("version", version)
        object.add("sha256", sha256)
        object.add("signed", signed)
        object.add("capabilities", capabilities)
        object.add("restarts", restarts)
        object.add("crashes", crashes)
        object.add("lastCrash", lastCrash)
        object.add("startedAt", startedAt)
        object.add("devices", devices)
        object.add("placements", placements)
      }
      public enum Field: String, CaseIterable, Sendable { case phase, observedGeneration, reason, message, notice, stillUsedBy, nextRetryAt, dataOn, usage, kubernetes, conditions, version, sha256, signed, capabilities, restarts, crashes, lastCrash, startedAt, devices, placements }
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
      public var usage: V1.App.Status.Usage? { get { object.value("usage") } set { object.set("usage", newValue) } }
      public var kubernetes: V1.KubernetesPlace? { get { object.value("kubernetes") } set { object.set("kubernetes", newValue) } }
      public var conditions: [V1.Condition] { get { object.value("conditions", or: nil) } set { object.set("conditions", newValue) } }
      public var version: String? { get { object.value("version") } set { object.set("version", newValue) } }
      public var sha256: String? { get { object.value("sha256") } set { object.set("sha256", newValue) } }
      public var signed: Bool? { get { object.value("signed") } set { object.set("signed", newValue) } }
      public var capabilities: V1.AppCapabilities? { get { object.value("capabilities") } set { object.set("capabilities", newValue) } }
      public var restarts: Int64 { get { object.value("restarts", or: 0) } set { object.set("restarts", newValue) } }
      public var crashes: Int64 { get { object.value("crashes", or: 0) } set { object.set("crashes", newValue) } }
      public var lastCrash: V1.AppCrash? { get { object.value("lastCrash") } set { object.set("lastCrash", newValue) } }
      public var startedAt: Timestamp? { get { object.value("startedAt") } set { object.set("startedAt", newValue) } }
      /// On devices: device counts, in total and by phase
      public var devices: Members<Int64> { get { object.value("devices", or: nil) } set { object.set("devices", newValue) } }
      /// On devices: the first few placements, those with problems first
      public var placements: [V1.App.Status.Placement] { get { object.value("placements", or: nil) } set { object.set("placements", newValue) } }
      public struct Usage: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(memory: Int64, cpu: Int64? = nil, pressure: Members<Double>? = nil) {
          object = [:]
          object.add("memory", memory)
          object.add("cpu", cpu)
          object.add("pressure", pressure)
        }
        public enum Field: String, CaseIterable, Sendable { case memory, cpu, pressure }
        /// Bytes
        public var memory: Int64 { get { object.value("memory", or: nil) } set { object.set("memory", newValue) } }
        /// Thousandths of a core
        public var cpu: Int64? { get { object.value("cpu") } set { object.set("cpu", newValue) } }
        /// Percent of the last ten seconds in which some process waited for cpu, memory or io
        public var pressure: Members<Double> { get { object.value("pressure", or: nil) } set { object.set("pressure", newValue) } }
      }
      public struct Placement: Fields {
        public var object: JSONObject
        public init(object: JSONObject) { self.object = object }
        public init(device: String, phase: String, updated: Bool, state: String? = nil, message: String? = nil) {
          object = [:]
          object.add("device", device)
          object.add("phase", phase)
          object.add("updated", updated)
          object.add("state", state)
          object.add("message", message)
        }
        public enum Field: String, CaseIterable, Sendable { case device, phase, updated, state, message }
        public var device: String { get { object.value("device", or: nil) } set { object.set("device", newValue) } }
        public var phase: String { get { object.value("phase", or: nil) } set { object.set("phase", newValue) } }
        public var updated: Bool { get { object.value("updated", or: nil) } set { object.set("updated", newValue) } }
        public var state: String? { get { object.value("state") } set { object.set("state", newValue) } }
        public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
      }
    }
  }
}
