import Async
import ContainersSchema
import Control
import JSON
import Linux
import Model
import Node
import NodeAPI

/// How to stop a process: a signal, then SIGKILL when it has not ended within the timeout.
public struct StopRule: Sendable, Equatable {
  public var signal: Int32
  public var gracePeriod: Duration
  /// How long connections of the cell's ports may take to end first; `nil`: the ports stay as they are.
  var drainPeriod: Duration?
  /// Whether the stop signal of the cell's image takes precedence over `signal`, because none was declared.
  var prefersImageSignal = false

  public init(signal: Int32 = StopRule.terminate, gracePeriod: Duration = .seconds(5)) {
    self.signal = signal
    self.gracePeriod = gracePeriod
  }

  /// SIGTERM (signal(7)).
  public static let terminate: Int32 = 15
  /// The annotation on a process that is stopped or replaced, with the seconds that this may take instead of
  /// `stop.gracePeriod`.
  static let graceAnnotation = "aether/grace-seconds"
  static let graceSeconds: ClosedRange<Int64> = 0...86_400
}

/// The specification of a process, validated and with every default filled in (schemas/process.json).
public struct ProcessSpec: WorkloadSpec, Equatable {
  /// The command. If it is empty, the entry point of the cell's image is used.
  public var command: [String]
  public var arguments: [String]
  public var environment: [String: String]
  /// Variables with values of secrets and configs.
  public var secrets: [String: ValueReference]
  public var directory: String
  public var user: UInt32
  /// `USER` or `USER:GROUP`, instead of ``user``.
  public var userName: String?
  /// The group ID, or `nil` for the primary group of the user.
  public var group: UInt32?
  public var supplementaryGroups: [UInt32]
  /// The text for standard input, or `nil` for empty input.
  public var stdin: String?
  var isInputOpen: Bool
  public var hasTerminal: Bool
  public var keepsDescendants: Bool?
  public var limits: V1.Process.Spec.Limits
  var ulimits: [ResourceLimit]
  /// Names without the prefix `CAP_`.
  public var capabilities: [String]
  var setuidCapabilities: [String]
  public var seccomp: V1.Process.Spec.Seccomp
  public var log: V1.Process.Spec.Log
  public var stop: StopRule
  var restart: RestartRule
  var drainPeriod: Duration
  var isStopped: Bool
  var reloadSignal: Int32
  /// What a change of secrets and configs leads to.
  var onChange: V1.Process.Spec.OnChange
  var probes: Probes?
  /// The settings that the process takes from the cell's image.
  var inherited: ProcessConfiguration.Inherited = []
  /// Identifies the fields that only a new run can apply: all but those that say when and how it starts and ends.
  public var fingerprint: Fingerprint
  /// What `fingerprint` was when an absent `group` meant 0. Processes started then keep running. `nil`: the same.
  private var earlierFingerprint: Fingerprint?

  /// - Parameter json: `spec` of a resource, with or without defaults.
  /// - Throws: an error for the first field that does not match the schema.
  public init(_ json: JSON) throws(APIError) {
    let declared = try V1.Process.schema.validated(json, as: V1.Process.Spec.self)
    var spec = V1.Process.schema.completed(declared)
    command = spec.command
    arguments = spec.args
    if command.isEmpty { inherited.insert(.entryPoint) }
    if declared.directory == nil { inherited.insert(.directory) }
    if declared.user == nil { inherited.insert(.user) }
    if !declared.stop.has(.signal) { inherited.insert(.stopSignal) }
    if !declared.has(.capabilities) { inherited.insert(.capabilities) }
    // These defaults were part of the schema, and so of the fingerprints of running processes.
    directory = spec.directory ?? "/"
    spec.directory = directory
    if spec.user == nil { spec.user = .value(0) }
    let variables = spec.environment.dictionary
    environment = variables.compactMapValues(\.text)
    secrets = variables.compactMapValues(ValueReference.init)
    user = UInt32(clamping: spec.user?.value ?? 0)
    userName = spec.user?.text
    group = spec.group.map { UInt32(clamping: $0) }
    supplementaryGroups = spec.supplementaryGroups.map { UInt32(clamping: $0) }
    stdin = spec.stdin
    isInputOpen = spec.stdinOpen == true && !spec.tty
    keepsDescendants = spec.keepDescendants
    hasTerminal = spec.tty
    limits = spec.limits
    ulimits = try ResourceLimit.list(limits.ulimits, path: "spec.limits.ulimits")
    capabilities = spec.capabilities.map { LinuxCapability.plain($0) }
    setuidCapabilities = spec.setuidCapabilities.map { LinuxCapability.plain($0) }
    seccomp = spec.seccomp
    log = spec.log
    stop = StopRule(
      signal: SignalName.number(spec.stop.signal) ?? StopRule.terminate, gracePeriod: spec.stop.gracePeriod)
    stop.prefersImageSignal = inherited.contains(.stopSignal)
    restart = RestartRule(
      policy: .init(rawValue: spec.restart.policy.rawValue) ?? .always,
      backoff: Backoff(first: spec.restart.backoffMin, last: spec.restart.backoffMax),
      resetAfter: spec.restart.resetAfter, limit: spec.restart.limit)
    drainPeriod = spec.stop.drainPeriod
    isStopped = spec.stopped == true
    reloadSignal = SignalName.number((spec.reload ?? .empty).signal) ?? 1
    onChange = spec.onChange ?? .ignore
    probes = try Probes(spec.probes)
    var identity = spec.without(.restart, .stop, .stopped, .reload, .onChange, .probes)
    if group == nil, userName == nil {
      identity.group = 0
      // User 0 has group 0 in any case.
      if user != 0 {
        earlierFingerprint = Fingerprint(identity.json)
        identity.group = nil
      }
    }
    fingerprint = Fingerprint(identity.json)
  }

  /// The secrets and configs that the environment variables refer to, ordered by variable.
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
