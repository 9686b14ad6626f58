// Written by scripts/generate from schemas/; do not edit.
// swift-format-ignore-file
import CommonSchema
import JSON
import Model

extension V1 {
  public struct AppState: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, version: String? = nil, device: String? = nil, state: String, message: String? = nil, sha256: String, size: Int64? = nil, signed: Bool? = nil, source: String? = nil, autostart: Bool? = nil, priority: Int64? = nil, starts: Int64? = nil, crashes: Int64? = nil, crashesInARow: Int64? = nil, capabilities: V1.AppCapabilities, restart: V1.AppState.Restart? = nil, commands: [JSON]? = nil, previousVersion: String? = nil, onTrial: Bool? = nil, statistics: V1.AppStatistics? = nil) {
      object = [:]
      object.add("name", name)
      object.add("version", version)
      object.add("device", device)
      object.add("state", state)
      object.add("message", message)
      object.add("sha256", sha256)
      object.add("size", size)
      object.add("signed", signed)
      object.add("source", source)
      object.add("autostart", autostart)
      object.add("priority", priority)
      object.add("starts", starts)
      object.add("crashes", crashes)
      object.add("crashesInARow", crashesInARow)
      object.add("capabilities", capabilities)
      object.add("restart", restart)
      object.add("commands", commands)
      object.add("previousVersion", previousVersion)
      object.add("onTrial", onTrial)
      object.add("statistics", statistics)
    }
    public enum Field: String, CaseIterable, Sendable { case name, version, device, state, message, sha256, size, signed, source, autostart, priority, starts, crashes, crashesInARow, capabilities, restart, commands, previousVersion, onTrial, statistics }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var version: String? { get { object.value("version") } set { object.set("version", newValue) } }
    public var device: String? { get { object.value("device") } set { object.set("device", newValue) } }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// On a device: why the app is not running
    public var message: String? { get { object.value("message") } set { object.set("message", newValue) } }
    public var sha256: String { get { object.value("sha256", or: nil) } set { object.set("sha256", newValue) } }
    public var size: Int64? { get { object.value("size") } set { object.set("size", newValue) } }
    public var signed: Bool? { get { object.value("signed") } set { object.set("signed", newValue) } }
    public var source: String? { get { object.value("source") } set { object.set("source", newValue) } }
    public var autostart: Bool? { get { object.value("autostart") } set { object.set("autostart", newValue) } }
    public var priority: Int64? { get { object.value("priority") } set { object.set("priority", newValue) } }
    public var starts: Int64? { get { object.value("starts") } set { object.set("starts", newValue) } }
    public var crashes: Int64? { get { object.value("crashes") } set { object.set("crashes", newValue) } }
    public var crashesInARow: Int64? { get { object.value("crashesInARow") } set { object.set("crashesInARow", newValue) } }
    public var capabilities: V1.AppCapabilities { get { object.value("capabilities", or: nil) } set { object.set("capabilities", newValue) } }
    public var restart: V1.AppState.Restart? { get { object.value("restart") } set { object.set("restart", newValue) } }
    public var commands: [JSON] { get { object.value("commands", or: nil) } set { object.set("commands", newValue) } }
    public var previousVersion: String? { get { object.value("previousVersion") } set { object.set("previousVersion", newValue) } }
    public var onTrial: Bool? { get { object.value("onTrial") } set { object.set("onTrial", newValue) } }
    public var statistics: V1.AppStatistics? { get { object.value("statistics") } set { object.set("statistics", newValue) } }
    public struct Restart: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(policy: String, maxRetries: Int64, delayMilliseconds: Int64) {
        object = [:]
        object.add("policy", policy)
        object.add("maxRetries", maxRetries)
        object.add("delayMilliseconds", delayMilliseconds)
      }
      public enum Field: String, CaseIterable, Sendable { case policy, maxRetries, delayMilliseconds }
      public var policy: String { get { object.value("policy", or: nil) } set { object.set("policy", newValue) } }
      public var maxRetries: Int64 { get { object.value("maxRetries", or: nil) } set { object.set("maxRetries", newValue) } }
      public var delayMilliseconds: Int64 { get { object.value("delayMilliseconds", or: nil) } set { object.set("delayMilliseconds", newValue) } }
    }
  }
  public struct AppStatistics: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(executionMicroseconds: Int64, calls: Int64, memoryBytes: Int64, loadMicroseconds: Int64? = nil, memoryPeakBytes: Int64? = nil, storageBytes: Int64? = nil, handles: Int64? = nil, denied: Int64? = nil, rateLimited: Int64? = nil, droppedMessages: Int64? = nil, logLines: Int64? = nil, droppedLogLines: Int64? = nil, fuelUsed: Int64? = nil) {
      object = [:]
      object.add("executionMicroseconds", executionMicroseconds)
      object.add("calls", calls)
      object.add("memoryBytes", memoryBytes)
      object.add("loadMicroseconds", loadMicroseconds)
      object.add("memoryPeakBytes", memoryPeakBytes)
      object.add("storageBytes", storageBytes)
      object.add("handles", handles)
      object.add("denied", denied)
      object.add("rateLimited", rateLimited)
      object.add("droppedMessages", droppedMessages)
      object.add("logLines", logLines)
      object.add("droppedLogLines", droppedLogLines)
      object.add("fuelUsed", fuelUsed)
    }
    public enum Field: String, CaseIterable, Sendable { case executionMicroseconds, calls, memoryBytes, loadMicroseconds, memoryPeakBytes, storageBytes, handles, denied, rateLimited, droppedMessages, logLines, droppedLogLines, fuelUsed }
    public var executionMicroseconds: Int64 { get { object.value("executionMicroseconds", or: nil) } set { object.set("executionMicroseconds", newValue) } }
    public var calls: Int64 { get { object.value("calls", or: nil) } set { object.set("calls", newValue) } }
    public var memoryBytes: Int64 { get { object.value("memoryBytes", or: nil) } set { object.set("memoryBytes", newValue) } }
    public var loadMicroseconds: Int64 { get { object.value("loadMicroseconds", or: 0) } set { object.set("loadMicroseconds", newValue) } }
    public var memoryPeakBytes: Int64 { get { object.value("memoryPeakBytes", or: 0) } set { object.set("memoryPeakBytes", newValue) } }
    public var storageBytes: Int64 { get { object.value("storageBytes", or: 0) } set { object.set("storageBytes", newValue) } }
    public var handles: Int64 { get { object.value("handles", or: 0) } set { object.set("handles", newValue) } }
    public var denied: Int64 { get { object.value("denied", or: 0) } set { object.set("denied", newValue) } }
    public var rateLimited: Int64 { get { object.value("rateLimited", or: 0) } set { object.set("rateLimited", newValue) } }
    public var droppedMessages: Int64 { get { object.value("droppedMessages", or: 0) } set { object.set("droppedMessages", newValue) } }
    public var logLines: Int64 { get { object.value("logLines", or: 0) } set { object.set("logLines", newValue) } }
    public var droppedLogLines: Int64 { get { object.value("droppedLogLines", or: 0) } set { object.set("droppedLogLines", newValue) } }
    /// Approximate number of instructions; only for apps with a fuel limit
    public var fuelUsed: Int64? { get { object.value("fuelUsed") } set { object.set("fuelUsed", newValue) } }
  }
  public struct AppCrashList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.AppCrash]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.AppCrash] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct AppAuditList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [JSON]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [JSON] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct AppControl: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(action: String) {
      object = [:]
      object.add("action", action)
    }
    public enum Field: String, CaseIterable, Sendable { case action }
    public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
  }
  public struct AppCommand: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(command: String, arguments: JSON? = nil, timeoutSeconds: Int64? = nil) {
      object = [:]
      object.add("command", command)
      object.add("arguments", arguments)
      object.add("timeoutSeconds", timeoutSeconds)
    }
    public enum Field: String, CaseIterable, Sendable { case command, arguments, timeoutSeconds }
    public var command: String { get { object.value("command", or: nil) } set { object.set("command", newValue) } }
    /// A string, or any other JSON value
    public var arguments: JSON? { get { object.value("arguments") } set { object.set("arguments", newValue) } }
    public var timeoutSeconds: Int64 { get { object.value("timeoutSeconds", or: 5) } set { object.set("timeoutSeconds", newValue) } }
  }
  public struct AppAnswer: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(answer: JSON? = nil, answerBase64: String? = nil) {
      object = [:]
      object.add("answer", answer)
      object.add("answerBase64", answerBase64)
    }
    public enum Field: String, CaseIterable, Sendable { case answer, answerBase64 }
    /// A string, or the JSON value that the app sent
    public var answer: JSON? { get { object.value("answer") } set { object.set("answer", newValue) } }
    /// Any other answer, in Base64
    public var answerBase64: String? { get { object.value("answerBase64") } set { object.set("answerBase64", newValue) } }
  }
  public struct AppButtons: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(held: [String]? = nil) {
      object = [:]
      object.add("held", held)
    }
    public enum Field: String, CaseIterable, Sendable { case held }
    public var held: [String] { get { object.value("held", or: nil) } set { object.set("held", newValue) } }
  }
  public struct AppRights: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(grant: [String]? = nil, revoke: [String]? = nil) {
      object = [:]
      object.add("grant", grant)
      object.add("revoke", revoke)
    }
    public enum Field: String, CaseIterable, Sendable { case grant, revoke }
    public var grant: [String] { get { object.value("grant", or: nil) } set { object.set("grant", newValue) } }
    public var revoke: [String] { get { object.value("revoke", or: nil) } set { object.set("revoke", newValue) } }
  }
  public struct AppArtifact: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(artifact: String, size: Int64) {
      object = [:]
      object.add("artifact", artifact)
      object.add("size", size)
    }
    public enum Field: String, CaseIterable, Sendable { case artifact, size }
    public var artifact: String { get { object.value("artifact", or: nil) } set { object.set("artifact", newValue) } }
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
  }
  public struct AppArtifactList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(items: [V1.AppArtifact]) {
      object = [:]
      object.add("items", items)
    }
    public enum Field: String, CaseIterable, Sendable { case items }
    public var items: [V1.AppArtifact] { get { object.value("items", or: nil) } set { object.set("items", newValue) } }
  }
  public struct AppUploadRequest: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(size: Int64, sha256: String? = nil) {
      object = [:]
      object.add("size", size)
      object.add("sha256", sha256)
    }
    public enum Field: String, CaseIterable, Sendable { case size, sha256 }
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
    public var sha256: String? { get { object.value("sha256") } set { object.set("sha256", newValue) } }
  }
  public struct AppUpload: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: String, received: Int64, size: Int64? = nil, sha256: String? = nil) {
      object = [:]
      object.add("id", id)
      object.add("received", received)
      object.add("size", size)
      object.add("sha256", sha256)
    }
    public enum Field: String, CaseIterable, Sendable { case id, received, size, sha256 }
    public var id: String { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var received: Int64 { get { object.value("received", or: nil) } set { object.set("received", newValue) } }
    public var size: Int64? { get { object.value("size") } set { object.set("size", newValue) } }
    public var sha256: String? { get { object.value("sha256") } set { object.set("sha256", newValue) } }
  }
  public struct DeviceInfo: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(name: String, fwVersion: String, chip: String) {
      object = [:]
      object.add("name", name)
      object.add("fw_version", fwVersion)
      object.add("chip", chip)
    }
    public enum Field: String, CaseIterable, Sendable { case name, fwVersion = "fw_version", chip }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var fwVersion: String { get { object.value("fw_version", or: nil) } set { object.set("fw_version", newValue) } }
    public var chip: String { get { object.value("chip", or: nil) } set { object.set("chip", newValue) } }
  }
  public struct DeviceStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(storageFree: Int64, storageTotal: Int64, uptimeS: Int64) {
      object = [:]
      object.add("storage_free", storageFree)
      object.add("storage_total", storageTotal)
      object.add("uptime_s", uptimeS)
    }
    public enum Field: String, CaseIterable, Sendable { case storageFree = "storage_free", storageTotal = "storage_total", uptimeS = "uptime_s" }
    public var storageFree: Int64 { get { object.value("storage_free", or: nil) } set { object.set("storage_free", newValue) } }
    public var storageTotal: Int64 { get { object.value("storage_total", or: nil) } set { object.set("storage_total", newValue) } }
    public var uptimeS: Int64 { get { object.value("uptime_s", or: nil) } set { object.set("uptime_s", newValue) } }
  }
  public struct OlderDeviceStatus: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(ip: String, uptime: Int64, mem: Int64) {
      object = [:]
      object.add("ip", ip)
      object.add("uptime", uptime)
      object.add("mem", mem)
    }
    public enum Field: String, CaseIterable, Sendable { case ip, uptime, mem }
    public var ip: String { get { object.value("ip", or: nil) } set { object.set("ip", newValue) } }
    public var uptime: Int64 { get { object.value("uptime", or: nil) } set { object.set("uptime", newValue) } }
    /// Available bytes
    public var mem: Int64 { get { object.value("mem", or: nil) } set { object.set("mem", newValue) } }
  }
  public struct DeviceTelemetry: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(batteryPct: Int64?, batteryMv: Int64?, currentMa: Int64?, charging: Bool?, load: [Double], memoryTotal: Int64, memoryAvailable: Int64, uptimeS: Int64, temperatureC: Double?, temperatures: [V1.DeviceTelemetry.Temperature]) {
      object = [:]
      object.add("battery_pct", batteryPct?.json ?? .null)
      object.add("battery_mv", batteryMv?.json ?? .null)
      object.add("current_ma", currentMa?.json ?? .null)
      object.add("charging", charging?.json ?? .null)
      object.add("load", load)
      object.add("memory_total", memoryTotal)
      object.add("memory_available", memoryAvailable)
      object.add("uptime_s", uptimeS)
      object.add("temperature_c", temperatureC?.json ?? .null)
      object.add("temperatures", temperatures)
    }
    public enum Field: String, CaseIterable, Sendable { case batteryPct = "battery_pct", batteryMv = "battery_mv", currentMa = "current_ma", charging, load, memoryTotal = "memory_total", memoryAvailable = "memory_available", uptimeS = "uptime_s", temperatureC = "temperature_c", temperatures }
    public var batteryPct: Int64? { get { object.value("battery_pct") } set { object.set("battery_pct", newValue) } }
    public var batteryMv: Int64? { get { object.value("battery_mv") } set { object.set("battery_mv", newValue) } }
    /// Positive while charging
    public var currentMa: Int64? { get { object.value("current_ma") } set { object.set("current_ma", newValue) } }
    public var charging: Bool? { get { object.value("charging") } set { object.set("charging", newValue) } }
    /// Load averages over 1, 5 and 15 minutes
    public var load: [Double] { get { object.value("load", or: nil) } set { object.set("load", newValue) } }
    /// Bytes
    public var memoryTotal: Int64 { get { object.value("memory_total", or: nil) } set { object.set("memory_total", newValue) } }
    /// Bytes
    public var memoryAvailable: Int64 { get { object.value("memory_available", or: nil) } set { object.set("memory_available", newValue) } }
    public var uptimeS: Int64 { get { object.value("uptime_s", or: nil) } set { object.set("uptime_s", newValue) } }
    /// The highest of all sensors
    public var temperatureC: Double? { get { object.value("temperature_c") } set { object.set("temperature_c", newValue) } }
    public var temperatures: [V1.DeviceTelemetry.Temperature] { get { object.value("temperatures", or: nil) } set { object.set("temperatures", newValue) } }
    public struct Temperature: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(sensor: String, celsius: Double) {
        object = [:]
        object.add("sensor", sensor)
        object.add("celsius", celsius)
      }
      public enum Field: String, CaseIterable, Sendable { case sensor, celsius }
      public var sensor: String { get { object.value("sensor", or: nil) } set { object.set("sensor", newValue) } }
      public var celsius: Double { get { object.value("celsius", or: nil) } set { object.set("celsius", newValue) } }
    }
  }
  public struct DeviceSettings: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(displayBrightness: Int64? = nil, displayTimeoutEn: Bool? = nil, displayTimeoutS: Int64? = nil, powerDispoffS: Int64? = nil, powerSleepS: Int64? = nil, devmodeEnabled: Bool? = nil) {
      object = [:]
      object.add("display_brightness", displayBrightness)
      object.add("display_timeout_en", displayTimeoutEn)
      object.add("display_timeout_s", displayTimeoutS)
      object.add("power_dispoff_s", powerDispoffS)
      object.add("power_sleep_s", powerSleepS)
      object.add("devmode_enabled", devmodeEnabled)
    }
    public enum Field: String, CaseIterable, Sendable { case displayBrightness = "display_brightness", displayTimeoutEn = "display_timeout_en", displayTimeoutS = "display_timeout_s", powerDispoffS = "power_dispoff_s", powerSleepS = "power_sleep_s", devmodeEnabled = "devmode_enabled" }
    public var displayBrightness: Int64? { get { object.value("display_brightness") } set { object.set("display_brightness", newValue) } }
    public var displayTimeoutEn: Bool? { get { object.value("display_timeout_en") } set { object.set("display_timeout_en", newValue) } }
    public var displayTimeoutS: Int64? { get { object.value("display_timeout_s") } set { object.set("display_timeout_s", newValue) } }
    public var powerDispoffS: Int64? { get { object.value("power_dispoff_s") } set { object.set("power_dispoff_s", newValue) } }
    public var powerSleepS: Int64? { get { object.value("power_sleep_s") } set { object.set("power_sleep_s", newValue) } }
    /// Whether unsigned apps are accepted
    public var devmodeEnabled: Bool? { get { object.value("devmode_enabled") } set { object.set("devmode_enabled", newValue) } }
  }
  public struct DeviceSettingsChange: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(status: String, updated: Int64) {
      object = [:]
      object.add("status", status)
      object.add("updated", updated)
    }
    public enum Field: String, CaseIterable, Sendable { case status, updated }
    public var status: String { get { object.value("status", or: nil) } set { object.set("status", newValue) } }
    public var updated: Int64 { get { object.value("updated", or: nil) } set { object.set("updated", newValue) } }
  }
  public struct DevicePower: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(action: String) {
      object = [:]
      object.add("action", action)
    }
    public enum Field: String, CaseIterable, Sendable { case action }
    public var action: String { get { object.value("action", or: nil) } set { object.set("action", newValue) } }
  }
  public struct DeviceAppListItem: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(id: Int64, name: String, version: String, state: String, size: Int64, crashes: Int64) {
      object = [:]
      object.add("id", id)
      object.add("name", name)
      object.add("version", version)
      object.add("state", state)
      object.add("size", size)
      object.add("crashes", crashes)
    }
    public enum Field: String, CaseIterable, Sendable { case id, name, version, state, size, crashes }
    public var id: Int64 { get { object.value("id", or: nil) } set { object.set("id", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var version: String { get { object.value("version", or: nil) } set { object.set("version", newValue) } }
    public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    /// Bytes of the module
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
    /// Consecutive failures
    public var crashes: Int64 { get { object.value("crashes", or: nil) } set { object.set("crashes", newValue) } }
  }
  public typealias DeviceAppList = [V1.DeviceAppListItem]
  public struct OlderDeviceAppList: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(apps: [V1.OlderDeviceAppList.App]) {
      object = [:]
      object.add("apps", apps)
    }
    public enum Field: String, CaseIterable, Sendable { case apps }
    public var apps: [V1.OlderDeviceAppList.App] { get { object.value("apps", or: nil) } set { object.set("apps", newValue) } }
    public struct App: Fields {
      public var object: JSONObject
      public init(object: JSONObject) { self.object = object }
      public init(name: String, state: String) {
        object = [:]
        object.add("name", name)
        object.add("state", state)
      }
      public enum Field: String, CaseIterable, Sendable { case name, state }
      public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
      public var state: String { get { object.value("state", or: nil) } set { object.set("state", newValue) } }
    }
  }
  public struct DeviceResult: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(status: String, name: String) {
      object = [:]
      object.add("status", status)
      object.add("name", name)
    }
    public enum Field: String, CaseIterable, Sendable { case status, name }
    public var status: String { get { object.value("status", or: nil) } set { object.set("status", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
  }
  public struct DeviceInstalled: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(status: String, name: String, size: Int64) {
      object = [:]
      object.add("status", status)
      object.add("name", name)
      object.add("size", size)
    }
    public enum Field: String, CaseIterable, Sendable { case status, name, size }
    public var status: String { get { object.value("status", or: nil) } set { object.set("status", newValue) } }
    public var name: String { get { object.value("name", or: nil) } set { object.set("name", newValue) } }
    public var size: Int64 { get { object.value("size", or: nil) } set { object.set("size", newValue) } }
  }
  public struct DeviceLogs: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(logs: [String]) {
      object = [:]
      object.add("logs", logs)
    }
    public enum Field: String, CaseIterable, Sendable { case logs }
    public var logs: [String] { get { object.value("logs", or: nil) } set { object.set("logs", newValue) } }
  }
  public struct DeviceError: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(error: JSON) {
      object = [:]
      object.add("error", error)
    }
    public enum Field: String, CaseIterable, Sendable { case error }
    /// A string, as in AkiraOS, or the error object of `Error`
    public var error: JSON { get { object.value("error", or: nil) } set { object.set("error", newValue) } }
  }
  public struct AppCapabilities: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(requested: [String]? = nil, granted: [String], denied: [String]) {
      object = [:]
      object.add("requested", requested)
      object.add("granted", granted)
      object.add("denied", denied)
    }
    public enum Field: String, CaseIterable, Sendable { case requested, granted, denied }
    public var requested: [String] { get { object.value("requested", or: nil) } set { object.set("requested", newValue) } }
    public var granted: [String] { get { object.value("granted", or: nil) } set { object.set("granted", newValue) } }
    /// Requested, but not granted
    public var denied: [String] { get { object.value("denied", or: nil) } set { object.set("denied", newValue) } }
  }
  public struct AppCrash: Fields {
    public var object: JSONObject
    public init(object: JSONObject) { self.object = object }
    public init(at: Timestamp, kind: String, reason: String, version: String, uptimeMilliseconds: Int64, exitCode: Int64? = nil, backTrace: [String]? = nil) {
      object = [:]
      object.add("at", at)
      object.add("kind", kind)
      object.add("reason", reason)
      object.add("version", version)
      object.add("uptimeMilliseconds", uptimeMilliseconds)
      object.add("exitCode", exitCode)
      object.add("backTrace", backTrace)
    }
    public enum Field: String, CaseIterable, Sendable { case at, kind, reason, version, uptimeMilliseconds, exitCode, backTrace }
    public var at: Timestamp { get { object.value("at", or: nil) } set { object.set("at", newValue) } }
    public var kind: String { get { object.value("kind", or: nil) } set { object.set("kind", newValue) } }
    public var reason: String { get { object.value("reason", or: nil) } set { object.set("reason", newValue) } }
    public var version: String { get { object.value("version", or: nil) } set { object.set("version", newValue) } }
    public var uptimeMilliseconds: Int64 { get { object.value("uptimeMilliseconds", or: nil) } set { object.set("uptimeMilliseconds", newValue) } }
    public var exitCode: Int64? { get { object.value("exitCode") } set { object.set("exitCode", newValue) } }
    public var backTrace: [String] { get { object.value("backTrace", or: nil) } set { object.set("backTrace", newValue) } }
  }
}
