import GRPC
import Images
import Linux
import Node
import NodeAPI

/// The cell for a container, without its layers, and its process. No I/O.
struct ContainerPlan: Sendable {
  static let processID = "main"

  var cell: CellConfiguration
  var process: ProcessConfiguration
  let config: CRI.ContainerConfig
  let sandbox: CRI.PodSandboxConfig

  var security: CRI.LinuxContainerSecurityContext { config.linux?.securityContext ?? .init() }

  /// - Parameter resolverFile: the pod's /etc/resolv.conf on the node, if it has one.
  init(
    id: String, _ config: CRI.ContainerConfig, in pod: Kept.Sandbox, image: ImageConfiguration, resolverFile: String?,
    on node: NodeTraits
  ) throws(GRPCError) {
    guard let name = config.metadata?.name, (1...1024).contains(name.utf8.count), !name.utf8.contains(0) else {
      throw .invalid("metadata.name", "expected 1 to 1024 bytes without NUL")
    }
    guard config.windows == nil else { throw .invalid("windows", "this node runs Linux") }
    self.config = config
    sandbox = pod.config ?? .init()
    cell = CellConfiguration(
      id: id, name: "\(sandbox.metadata?.namespace ?? "")/\(sandbox.metadata?.name ?? "")/\(name)")
    cell.role = .kubernetes
    cell.owner = node.owner
    cell.ancestors = [pod.id]
    cell.defaults = ProcessDefaults(image)
    cell.defaults.environment["HOSTNAME"] = sandbox.hasNodeNetwork ? node.hostname : sandbox.effectiveHostname
    process = ProcessConfiguration(id: Self.processID, arguments: config.command + config.args)
    let resources = try ContainerResources(config.linux?.resources ?? .init(), on: node)
    cell.limits = resources.limits
    // Not for the cell: the kernel would kill the supervisor as well.
    process.limits.diesTogether = resources.diesTogether
    try describeProcess()
    try placeInNamespaces(of: pod.id)
    try chooseUser()
    try confine(on: node)
    try mount(resolverFile: resolverFile)
    if pod.isInMachine { try moveIntoMachine() }
    do throws(NodeError) {
      try cell.validate()
      var whole = process
      if config.command.isEmpty {
        whole.arguments = cell.defaults.entryPoint + (config.args.isEmpty ? cell.defaults.arguments : config.args)
      }
      whole.environment = cell.defaults.environment.merging(process.secrets) { $1 }
      (whole.directory, whole.userName) = (cell.defaults.directory ?? "/", cell.defaults.user)
      try whole.validate()
    } catch { throw GRPCError(error) }
  }

  /// A further process, with the user, environment and confinement of the container's own.
  func command(_ arguments: [String], hasTerminal: Bool) -> ProcessConfiguration {
    var command = process
    command.arguments = arguments
    command.isMain = false
    command.inherited.remove(.entryPoint)
    command.terminal = hasTerminal ? .init() : nil
    command.limits = CgroupLimits()
    return command
  }

  private mutating func describeProcess() throws(GRPCError) {
    process.inherited = [.directory, .user, .stopSignal, .capabilities, config.command.isEmpty ? .entryPoint : []]
    // They hold the pod's secrets.
    process.secrets = Dictionary(config.envs.map { ($0.key, $0.value) }) { $1 }
    process.input = config.stdin ? .open : .none
    process.terminal = config.tty ? .init() : nil
    if !config.workingDir.isEmpty {
      guard config.workingDir.hasPrefix("/") else { throw .invalid("working_dir", "an absolute path is needed") }
      cell.defaults.directory = CleanPath.absolute(config.workingDir)
      cell.defaults.directories.append(CleanPath.absolute(config.workingDir))
    }
    if config.stopSignal != .runtimeDefault {
      guard let signal = config.stopSignal.posix else { throw .invalid("stop_signal", "is not known") }
      cell.defaults.stopSignal = signal
    }
    guard !config.logPath.isEmpty, !sandbox.logDirectory.isEmpty else { return }
    let path = sandbox.logDirectory + "/" + config.logPath
    guard !path.utf8.contains(0), CleanPath.parts(path).starts(with: CleanPath.parts(sandbox.logDirectory)) else {
      throw .invalid("log_path", "a path within log_directory is needed")
    }
    process.logFile = CleanPath.absolute(path)
  }

  /// Network, IPC, host name and users are those of the sandbox.
  private mutating func placeInNamespaces(of pod: String) throws(GRPCError) {
    let (modes, shared) = (security.namespaceOptions ?? .init(), sandbox.namespaces)
    for (name, own, pods) in [("network", modes.network, shared.network), ("ipc", modes.ipc, shared.ipc)]
    where own != .pod && own != pods {
      throw .invalid("namespace_options.\(name)", "must be that of the sandbox")
    }
    if let users = modes.usernsOptions, users != shared.usernsOptions ?? .init(mode: .node) {
      throw .invalid("namespace_options.userns_options", "must be those of the sandbox")
    }
    cell.namespaces = [.mount, security.privileged ? [] : .cgroup, shared.usernsOptions?.mode == .pod ? .user : []]
    switch modes.pid {
    case .container:
      cell.namespaces.insert(.pid)
      cell.isContainer = true
      process.isMain = true
    case .pod: cell.pidsOf = pod
    case .target where !modes.targetId.isEmpty: cell.pidsOf = modes.targetId
    case .node: break
    default: throw .invalid("namespace_options.pid", "expected POD, CONTAINER, NODE, and TARGET with target_id")
    }
  }

  private mutating func chooseUser() throws(GRPCError) {
    func id(_ number: Int64, _ field: String) throws(GRPCError) -> UInt32 {
      guard let id = UInt32(exactly: number), id != .max else { throw .invalid(field, "expected 0 to 4294967294") }
      return id
    }
    var user = security.runAsUsername.isEmpty ? nil : security.runAsUsername
    if let number = security.runAsUser?.value {
      guard user == nil else { throw .invalid("run_as_user", "excludes run_as_username") }
      user = "\(try id(number, "run_as_user"))"
    }
    if let group = security.runAsGroup?.value {
      guard let name = user else { throw .invalid("run_as_group", "needs run_as_user or run_as_username") }
      user = "\(name):\(try id(group, "run_as_group"))"
    }
    cell.defaults.user = user ?? cell.defaults.user ?? "0"
    for group in security.supplementalGroups {
      process.supplementaryGroups.append(try id(group, "supplemental_groups"))
    }
    process.hasListedGroups = security.supplementalGroupsPolicy == .merge
  }
}

extension CRI.Signal {
  /// Real-time signals count from 34, as in the C library of GNU.
  var posix: PosixSignal? {
    if (Self.sigrtmin.rawValue...Self.sigrtmax.rawValue).contains(rawValue) {
      return PosixSignal(rawValue: 34 + rawValue - Self.sigrtmin.rawValue)
    }
    return protobufName.flatMap(PosixSignal.init(name:))
  }

  init(_ signal: PosixSignal) { self = Self.allCases.first { $0.posix == signal } ?? .runtimeDefault }
}
