import Control
import JSON
import Linux
import Model
import Node

/// How to stop a process: a signal, then SIGKILL when it has not ended within the timeout.
public struct StopRule: Sendable, Equatable {
  public var signal: Int32
  public var gracePeriod: Duration
  /// How long connections of the cell's ports may take to end first; `nil`: the ports stay as they are.
  var drainPeriod: Duration?
  /// No signal was declared, so that of the cell's image comes before `signal`.
  var prefersImageSignal = false

  public init(signal: Int32 = StopRule.terminate, gracePeriod: Duration = .seconds(5)) {
    self.signal = signal
    self.gracePeriod = gracePeriod
  }

  /// SIGTERM (signal(7)).
  public static let terminate: Int32 = 15
}

/// The specification of a process, validated and with every default filled in (schemas/process.json).
public struct ProcessSpec: WorkloadSpec, Equatable {
  public struct Limits: Sendable, Equatable {
    /// Thousandths of a core; `nil`: the limit of the cell.
    public var cpuMillicores: Int64?
    public var cpuWeight: Int64?
    public var memoryBytes: Int64?
    /// In addition to memory.
    public var swapBytes: Int64?
    /// Maximum number of processes and threads.
    public var processCount: Int64?
    public var openFiles: Int64?
    public var fileSizeBytes: Int64?
    public var coreSizeBytes: Int64
    var ulimits: [ResourceLimit] = []
  }

  /// What a change of secrets and configs leads to.
  enum OnChange: String { case ignore, reload, restart }

  public enum Seccomp: String, Sendable {
    case standard = "default"
    case unconfined
  }

  public struct Log: Sendable, Equatable {
    public var maxSizeBytes: Int64
    public var maxFiles: Int
  }

  /// Empty: the entry point of the cell's image.
  public var command: [String]
  public var arguments: [String]
  public var environment: [String: String]
  /// Variables with values of secrets and configs.
  public var secrets: [String: ValueReference]
  public var directory: String
  public var user: UInt32
  /// `USER` or `USER:GROUP`, instead of ``user``.
  public var userName: String?
  /// `nil`: the primary group of the user.
  public var group: UInt32?
  public var supplementaryGroups: [UInt32]
  /// `nil`: empty input.
  public var stdin: String?
  public var hasTerminal: Bool
  public var keepsDescendants: Bool?
  public var limits: Limits
  /// Names without the prefix `CAP_`.
  public var capabilities: [String]
  public var seccomp: Seccomp
  public var log: Log
  public var stop: StopRule
  var restart: RestartRule
  var drainPeriod: Duration
  var isStopped: Bool
  var reloadSignal: Int32
  var onChange: OnChange
  var probes: Probes?
  /// What it leaves to the cell's image.
  var inherited: ProcessConfiguration.Inherited = []
  /// Identifies the fields that only a new run can apply: all but those that say when and how it starts and ends.
  public var fingerprint: Fingerprint
  /// What `fingerprint` was when an absent `group` meant 0. Processes started then keep running. `nil`: the same.
  private var earlierFingerprint: Fingerprint?

  /// - Parameter json: `spec` of a resource, with or without defaults.
  /// - Throws: an error for the first field that does not match the schema.
  public init(_ json: JSON) throws(APIError) {
    let schema = ProcessKind.definition.schema
    try schema.validate(json, path: "spec")
    var spec = schema.fillingDefaults(json)
    command = spec["command"]?.arrayValue?.compactMap(\.stringValue) ?? []
    arguments = spec["args"]?.arrayValue?.compactMap(\.stringValue) ?? []
    if command.isEmpty { inherited.insert(.entryPoint) }
    if json["directory"] == nil { inherited.insert(.directory) }
    if json["user"] == nil { inherited.insert(.user) }
    if json["stop"]?["signal"] == nil { inherited.insert(.stopSignal) }
    if json["capabilities"] == nil { inherited.insert(.capabilities) }
    // These defaults were part of the schema, and so of the fingerprints of running processes.
    spec = spec.completed(["directory": "/", "user": 0])
    (environment, secrets) = ([:], [:])
    for member in spec["environment"]?.objectValue?.members ?? [] {
      environment[member.name] = member.value.stringValue
      secrets[member.name] = ValueReference(member.value)
    }
    directory = spec["directory"]?.stringValue ?? "/"
    user = UInt32(clamping: spec["user"]?.integerValue ?? 0)
    userName = spec["user"]?.stringValue
    group = spec["group"]?.integerValue.map { UInt32(clamping: $0) }
    supplementaryGroups = (spec["supplementaryGroups"]?.arrayValue ?? []).compactMap {
      $0.integerValue.map { UInt32(clamping: $0) }
    }
    stdin = spec["stdin"]?.stringValue
    keepsDescendants = spec.flag("keepDescendants")
    hasTerminal = spec.flag("tty") ?? false
    let limits = spec["limits"]
    self.limits = Limits(
      cpuMillicores: limits?.quantity("cpu", .cpu), cpuWeight: limits?["cpuWeight"]?.integerValue,
      memoryBytes: limits?.quantity("memory", .bytes), swapBytes: limits?.quantity("swap", .bytes),
      processCount: limits?["processes"]?.integerValue, openFiles: limits?["openFiles"]?.integerValue,
      fileSizeBytes: limits?.quantity("fileSize", .bytes),
      coreSizeBytes: limits?.quantity("coreSize", .bytes) ?? 0)
    self.limits.ulimits = try ResourceLimit.list(limits?["ulimits"], path: "spec.limits.ulimits")
    capabilities = (spec["capabilities"]?.arrayValue ?? []).compactMap(\.stringValue).map { LinuxCapability.plain($0) }
    seccomp = spec["seccomp"]?.stringValue.flatMap(Seccomp.init) ?? .standard
    log = Log(
      maxSizeBytes: spec["log"]?.quantity("maxSize", .bytes) ?? 4 << 20,
      maxFiles: Int(spec["log"]?["maxFiles"]?.integerValue ?? 4))
    let stop = spec["stop"]
    self.stop = StopRule(
      signal: stop?["signal"]?.stringValue.flatMap { SignalName.number($0) } ?? StopRule.terminate,
      gracePeriod: .milliseconds(stop?.quantity("gracePeriod", .duration) ?? 5000))
    self.stop.prefersImageSignal = inherited.contains(.stopSignal)
    restart = RestartRule(spec["restart"], policy: .always)
    drainPeriod = .milliseconds(stop?.quantity("drainPeriod", .duration) ?? 5000)
    isStopped = spec.flag("stopped") ?? false
    reloadSignal = SignalName.number(spec["reload"]?["signal"]?.stringValue ?? "SIGHUP") ?? 1
    onChange = spec["onChange"]?.stringValue.flatMap(OnChange.init) ?? .ignore
    probes = try Probes(spec["probes"])
    var identity = spec.objectValue ?? [:]
    for field in ["restart", "stop", "stopped", "reload", "onChange", "probes"] { identity[field] = nil }
    if group == nil, userName == nil {
      identity["group"] = 0
      // User 0 has group 0 in any case.
      if user != 0 {
        earlierFingerprint = Fingerprint(.object(identity))
        identity["group"] = nil
      }
    }
    fingerprint = Fingerprint(.object(identity))
  }

  /// The values that its variables have, ordered by variable.
  var references: [ValueReference] { secrets.sorted { $0.key < $1.key }.map(\.value) }

  /// The fingerprint in a cell with defaults of its own, where an absent field differs from one with the usual value.
  var imageFingerprint: Fingerprint {
    Fingerprint(text: "\(fingerprint.text)-\(inherited.subtracting(.stopSignal).rawValue)")
  }

  /// Whether a run with that fingerprint matches this specification.
  func describes(_ run: Fingerprint?) -> Bool {
    run == fingerprint || run == imageFingerprint || (run != nil && run == earlierFingerprint)
  }
}

extension JSON {
  /// This object with the members that it lacks.
  fileprivate func completed(_ members: JSONObject) -> JSON {
    guard var object = objectValue else { return self }
    for member in members.members where object[member.name] == nil { object[member.name] = member.value }
    return .object(object)
  }
}
