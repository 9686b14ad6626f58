import Linux

/// A program that runs in a cell.
public struct ProcessConfiguration: Sendable, Equatable {
  public enum Input: Sendable, Equatable {
    /// Empty input.
    case none
    /// These bytes, then end of file.
    case bytes([UInt8])
    /// A pipe that stays open until `closeInput`, even across restarts of the daemon.
    case open
  }

  public enum Seccomp: String, Sendable, Equatable {
    case standard = "default"
    case unconfined
  }

  public struct Terminal: Sendable, Equatable {
    public var rows: UInt16
    public var columns: UInt16

    public init(rows: UInt16 = 24, columns: UInt16 = 80) {
      self.rows = rows
      self.columns = columns
    }
  }

  public struct Log: Sendable, Equatable {
    /// Maximum size of one file in bytes.
    public var sizeMax: UInt64
    /// Number of files, including the current one; at least 1.
    public var filesMax: UInt32

    public init(sizeMax: UInt64 = 4 << 20, filesMax: UInt32 = 4) {
      self.sizeMax = sizeMax
      self.filesMax = filesMax
    }
  }

  /// Fields that the cell's `defaults` fill in, if it has any.
  public struct Inherited: OptionSet, Sendable {
    public var rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// `arguments` follow the entry point; without any, the default arguments do.
    public static let entryPoint = Inherited(rawValue: 1)
    public static let directory = Inherited(rawValue: 2)
    public static let user = Inherited(rawValue: 4)
    public static let stopSignal = Inherited(rawValue: 8)
    public static let capabilities = Inherited(rawValue: 16)
  }

  /// Unique in its cell; same format as `CellConfiguration.id`.
  public var id: String
  public var name: String
  /// Stored and returned unchanged.
  public var labels: [String: String] = [:]
  /// Program and arguments. A program without a slash is looked up in the `PATH` of `environment`.
  public var arguments: [String]
  /// `PATH`, `HOME` and, with a terminal, `TERM` have defaults.
  public var environment: [String: String]
  /// Further variables, which are not stored.
  public var secrets: [String: String] = [:]
  public var directory: String
  public var user: UInt32
  /// `USER` or `USER:GROUP`, each a name or a number of the cell's /etc/passwd and /etc/group, instead of `user` and
  /// `group`.
  public var userName: String?
  /// nil: the user's group in the cell's /etc/passwd, or the same number as the user id.
  public var group: UInt32?
  public var supplementaryGroups: [UInt32]
  /// Whether `userName` adds the groups that list the user in /etc/group; nil: unless it names a group. Not stored.
  public var hasListedGroups: Bool?
  /// A file of the node for its output, which somebody else rotates, instead of `log`. Not stored.
  public var logFile: String?
  public var input: Input
  /// nil: no terminal; standard output and standard error are separate.
  public var terminal: Terminal?
  /// Limits below those of the cell.
  public var limits: CgroupLimits
  public var resourceLimits: [ResourceLimit]
  /// The capabilities that it keeps; all others are dropped. Users other than root get them as ambient capabilities.
  public var capabilities: Capabilities
  /// Users other than root get none of them.
  var areCapabilitiesForRoot = false
  /// Those that it gets in addition when a set-user-id program makes it root.
  public var setuidCapabilities: Capabilities = []
  public var seccomp: Seccomp
  /// In a container, the cell decides.
  public var noNewPrivileges: Bool
  public var log: Log
  public var stopSignal: PosixSignal
  public var stopGracePeriod: Duration
  public var inherited: Inherited = []
  /// Whether what it leaves in the background stays when it ends; nil: only for `exec`, as with other container tools.
  public var keepsDescendants: Bool?
  /// It is the command of a cell with ``CellConfiguration/isContainer``; without effect in other cells.
  public var isMain = false

  public init(id: String, name: String? = nil, arguments: [String]) {
    self.id = id
    self.name = name ?? id
    self.arguments = arguments
    environment = [:]
    directory = "/"
    user = 0
    supplementaryGroups = []
    input = .none
    limits = CgroupLimits()
    resourceLimits = []
    capabilities = []
    seccomp = .standard
    noNewPrivileges = true
    log = Log()
    stopSignal = .terminate
    stopGracePeriod = .seconds(5)
  }

  /// This configuration with the cell's defaults filled in.
  func completed(by defaults: ProcessDefaults) -> ProcessConfiguration {
    var whole = self
    whole.inherited = []
    whole.environment = defaults.environment.merging(environment) { $1 }
    if inherited.contains(.entryPoint) {
      whole.arguments = defaults.entryPoint + (arguments.isEmpty ? defaults.arguments : arguments)
    }
    if inherited.contains(.directory), let directory = defaults.directory { whole.directory = directory }
    if inherited.contains(.user), userName == nil {
      whole.userName = defaults.user.map { name in group.map { "\(name.prefix { $0 != ":" }):\($0)" } ?? name }
    }
    if inherited.contains(.capabilities) {
      whole.capabilities = defaults.capabilities
      whole.areCapabilitiesForRoot = true
    }
    if inherited.contains(.stopSignal), let signal = defaults.stopSignal { whole.stopSignal = signal }
    return whole
  }

  public static let defaultPath = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"

  /// `NAME=value` with defaults filled in, sorted by name.
  ///
  /// - Parameter knowsHomes: whether the supervisor replaces an empty `HOME` by the user's home from the cell's
  ///   /etc/passwd.
  func environmentList(knowsHomes: Bool) -> [String] {
    var all = environment.merging(secrets) { $1 }
    if all["PATH"] == nil { all["PATH"] = ProcessConfiguration.defaultPath }
    if all["HOME"] == nil { all["HOME"] = knowsHomes ? "" : user == 0 ? "/root" : "/" }
    if terminal != nil, all["TERM"] == nil { all["TERM"] = "xterm" }
    return all.sorted { $0.key < $1.key }.map { "\($0.key)=\($0.value)" }
  }
}
