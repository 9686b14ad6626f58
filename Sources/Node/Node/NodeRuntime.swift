import Async
import Dialer
import System
import Glibc
import Linux
import Model
import Net

/// Runs the cells and processes of one machine and reports their observed state.
///
/// Cells outlive this object: after `shutdown` or a crash they keep running, and the next runtime on the same
/// directories adopts them with their states, exit codes and logs.
public actor NodeRuntime {
  public struct Options: Sendable {
    public var directories: NodeDirectories
    /// Names the parent control group `aether-INSTANCE`; one per state directory.
    public var instance: String
    /// Number of threads for cells.
    public var loopCount: Int
    public var network: NetworkOptions
    /// Directories that no cell may see, in addition to those of the node.
    public var hidden: [String]
    /// False where no earlier runtime can have left cells or filter rules; looking for those starts `nft`.
    public var adopts = true
    /// The owner whose cells get nearly all user ids; nil: the first one to run a workload.
    public var allUsersFor: String?
    public var userFolders = UserFolders()

    public init(
      directories: NodeDirectories, instance: String = "main", loopCount: Int = 2, network: NetworkOptions = .init(),
      hidden: [String] = []
    ) {
      self.directories = directories
      self.instance = instance
      self.loopCount = loopCount
      self.network = network
      self.hidden = hidden
    }
  }

  /// What was found at the start.
  public struct Adoption: Sendable, Equatable {
    /// Running cells that were adopted.
    public var adopted: [String] = []
    /// Cells on disk whose supervisor is gone; their logs are kept until the id is reused or removed.
    public var lost: [String] = []
    /// Incomplete or unknown cells that were removed.
    public var removed: [String] = []
  }

  public nonisolated let adoption: Adoption
  let context: NodeContext
  private let group: EventLoopGroup
  /// For connections into cells.
  public nonisolated let portLoop: EventLoop
  private let logLoop: EventLoop
  private var cells: [String: Cell]
  private var users: UserAssignment
  private let sources: HostSources
  /// Of the few cells that have one, by id.
  private var mountNotices: [String: String]
  private var next = 0
  private var isShutDown = false

  public nonisolated var unownedExecutor: UnownedSerialExecutor { group.loops[0].asUnownedSerialExecutor() }

  /// Opens the node and adopts running cells.
  ///
  /// - Throws: `inUse` when another runtime uses the directories, and `unreadable` when the records of a running cell
  ///   cannot be read. In both cases all cells keep running.
  public static func start(_ options: Options) async throws(NodeError) -> NodeRuntime {
    let context = try makeContext(options)
    let found = options.adopts ? try FoundCells(in: context.directories) : nil
    let group: EventLoopGroup
    let portLoop: EventLoop
    let logLoop: EventLoop
    do {
      group = try EventLoopGroup(count: max(1, options.loopCount), name: "node")
      portLoop = try EventLoop(name: "node-ports")
      logLoop = try EventLoop(name: "node-logs")
    } catch {
      throw .supervisor("cannot start threads: \(error)")
    }
    var adoption = Adoption()
    var cells: [String: Cell] = [:]
    if let found { cells = await adopt(found, context, group: group, portLoop: portLoop, into: &adoption) }
    return NodeRuntime(
      context: context, group: group, portLoop: portLoop, logLoop: logLoop, cells: cells, adoption: adoption,
      users: UserAssignment(preferred: options.allUsersFor, options.directories),
      sources: HostSources(folders: options.userFolders, hidden: context.hidden.daemon))
  }

  private init(
    context: NodeContext, group: EventLoopGroup, portLoop: EventLoop, logLoop: EventLoop, cells: [String: Cell],
    adoption: Adoption, users: UserAssignment, sources: HostSources
  ) {
    self.context = context
    self.group = group
    self.portLoop = portLoop
    self.logLoop = logLoop
    self.cells = cells
    self.adoption = adoption
    self.users = users
    self.sources = sources
    mountNotices = cells.compactMapValues { $0.mountNotice() }
  }

  /// Keeps every other runtime from a run directory while the descriptor is open.
  public static func lock(_ directory: String) throws -> FileDescriptor {
    try Files.makeDirectories(directory, mode: 0o711)
    let lock = try FileDescriptor.open(directory + "/node.lock", O_RDWR | O_CREAT, mode: 0o600)
    if flock(lock.raw, LOCK_EX | LOCK_NB) != 0 { throw NodeError.inUse(directory) }
    return lock
  }

  private static func makeContext(_ options: Options) throws(NodeError) -> NodeContext {
    let directories = options.directories
    do {
      try Files.makeDirectories(directories.cells)
      try Files.makeDirectories(directories.namedLogs)
      try Files.makeDirectories(directories.runCells, mode: 0o711)
      let lock = try lock(directories.run)
      var groups: CgroupDriver?
      var favor: FileDescriptor?
      var reason = NodeFeatures.controlGroupsReason
      if reason == nil {
        do throws(SystemError) {
          let driver = CgroupDriver(hierarchy: try .detect(), parent: "aether-\(options.instance)")
          try driver.prepare()
          driver.cloneCpusets()
          groups = driver
          // One cgroup hierarchy serves all instances of the machine; without it, starting in a cgroup is slower but
          // still correct.
          favor = try? InitLauncher.favorDynamicGroups(name: "aether")
        } catch { reason = "\(error)" }
      }
      return NodeContext(
        directories: directories, hidden: options.hidden, groups: groups, groupsReason: reason ?? "",
        initExecutable: try InitProgram.find(), lock: lock, favor: favor,
        networks: CellNetworks(
          options.network, instance: options.instance, file: directories.state + "/networks.json",
          runFolder: directories.run))
    } catch {
      throw NodeError(error, step: "open node")
    }
  }

  private static func adopt(
    _ found: FoundCells, _ context: NodeContext, group: EventLoopGroup, portLoop: EventLoop,
    into adoption: inout Adoption
  ) async -> [String: Cell] {
    var cells: [String: Cell] = [:]
    let directories = context.directories
    context.networks.find()
    // Adopted cells make their links again.
    for name in (try? Files.names(in: directories.namedLogs)) ?? []
    where access("\(directories.namedLogs)/\(name)", F_OK) != 0 {
      unlink("\(directories.namedLogs)/\(name)")
    }
    adoption.lost += found.unreadable
    for id in found.incomplete {
      try? Files.removeTree(directories.cell(id))
      adoption.removed.append(id)
    }
    for (configuration, processes) in found.recorded {
      let id = configuration.id
      let cell = Cell(configuration, context: context, loop: group.next(), portLoop: portLoop)
      do throws(NodeError) {
        try await cell.adopt(processes)
        cells[id] = cell
        adoption.adopted.append(id)
      } catch {
        await cell.clear(keepState: true)
        adoption.lost.append(id)
      }
    }
    for cell in cells.values.sorted(by: { $0.configuration.ancestors.count < $1.configuration.ancestors.count }) {
      guard let outer = cell.configuration.ancestors.last.flatMap({ cells[$0] }) else { continue }
      await cell.setOuterLimits(outer.inheritableLimits)
    }
    context.networks.adopted()
    // No configuration: the daemon died while it created or removed the cell.
    let known = Set(found.withRunDirectory).union(context.groups?.children() ?? [])
    for id in known.subtracting(cells.keys).sorted() {
      let cell = Cell(CellConfiguration(id: id), context: context, loop: group.next(), portLoop: portLoop)
      await cell.clear(orphan: id)
      if !adoption.lost.contains(id) { adoption.removed.append(id) }
    }
    return cells
  }

  /// Releases all resources: cells and processes keep running, to be adopted by the next runtime.
  public func shutdown() async {
    guard !isShutDown else { return }
    isShutDown = true
    // This comes first, since a cell that is released no longer counts as ready.
    context.networks.leaveNames()
    for cell in cells.values { await cell.release() }
    cells = [:]
    context.events.finish()
    context.machineEvents.finish()
    context.groups?.removeParent()
    let loops = group.loops + [portLoop, logLoop] + context.networks.close()
    _ = flock(context.lock.raw, LOCK_UN)
    // A loop cannot wait for its own end, and this actor runs on one.
    await withCheckedContinuation { (done: CheckedContinuation<Void, Never>) in
      Task.detached {
        done.resume()
        for loop in loops { loop.shutdown() }
      }
    }
  }

  /// Stops every process with its own signal and grace period, then removes the cells. Their configurations and logs
  /// are kept.
  ///
  /// - Parameters:
  ///   - predecessors: The outermost cells that must have ended before another one is stopped, by the id of that one.
  ///   - timeout: The time after which all remaining cells are stopped, whatever they wait for.
  public func endWork(after predecessors: [String: [String]] = [:], waitingAtMost timeout: Duration = .zero) async {
    let inside = Dictionary(grouping: cells.values) { $0.configuration.ancestors.last.flatMap { cells[$0]?.id } }
    let outermost = inside[nil] ?? []
    let ended = Dictionary(uniqueKeysWithValues: outermost.map { ($0.id, Latch()) })
    await withDiscardingTaskGroup { group in
      for cell in outermost {
        let awaited = (predecessors[cell.id] ?? []).compactMap { ended[$0] }
        group.addTask {
          if !awaited.isEmpty {
            _ = try? await withTimeout(timeout) { for latch in awaited { try await latch.wait() } }
          }
          await [cell].endWork(inside: inside)
          ended[cell.id]?.open()
        }
      }
    }
    cells = [:]
  }

  // MARK: Cells

  /// Creates a cell. When it throws, nothing of it is left.
  public func createCell(_ configuration: CellConfiguration, secrets: [SecretFiles] = []) async throws(NodeError)
    -> CellStatus
  {
    var configuration = configuration
    var pod: Cell?
    if let parent = configuration.ancestors.last {
      guard try cell(parent).configuration.role != .jail else {
        throw .invalid(field: "metadata.name", message: "a cell with isolation: machine cannot contain other cells")
      }
      configuration.ancestors = try cell(parent).configuration.ancestors + [parent]
      configuration.groupParent = try cell(parent).configuration.groupParent
      if try cell(parent).configuration.isPod { pod = try cell(parent) }
    }
    if let pod { try configuration.join(pod.configuration) }
    try configuration.validate()
    if isShutDown { throw .notRunning("node") }
    if cells[configuration.id] != nil { throw .cellExists(configuration.id) }
    try checkFeatures(configuration)
    let pids = try configuration.pidsOf.map(cell)
    configuration = try placed(configuration)
    let cell = Cell(configuration, context: context, loop: group.loops[next % group.loops.count], portLoop: portLoop)
    next += 1
    cells[configuration.id] = cell
    if let outer = outer(of: cell) { await cell.setOuterLimits(outer.inheritableLimits) }
    do throws(NodeError) {
      try await cell.start(secrets: secrets, pod: pod, pids: pids)
    } catch {
      cells[configuration.id] = nil
      throw error
    }
    mountNotices[configuration.id] = cell.mountNotice()
    return await cell.status()
  }

  private func checkFeatures(_ configuration: CellConfiguration) throws(NodeError) {
    if context.isRoot { return }
    if configuration.exposure.isPrivileged {
      throw .unavailable(feature: "privileged", reason: "it needs a daemon that runs as root")
    }
    if !configuration.namespaces.contains(.user) {
      if configuration.namespaces.isEmpty { return }
      throw .unavailable(feature: "namespaces", reason: "without root they need a user namespace (namespaces.user)")
    }
    if case .overlay = configuration.root.mode, configuration.root.layers.contains("/") {
      throw .invalid(
        field: "root.path",
        message: "without root, / cannot be used in overlay mode: the kernel locks the mounts below it")
    }
  }

  /// The configuration with the values that depend on this node: user ids, device files, and mount sources with resolved links.
  private func placed(_ configuration: CellConfiguration) throws(NodeError) -> CellConfiguration {
    var placed = try sources.resolved(configuration)
    try placed.checkSharedMounts(hiding: sources.hidden, isRoot: context.isRoot)
    if context.isRoot, configuration.namespaces.contains(.user) { try users.assign(to: &placed, among: cells.values) }
    return placed
  }

  /// Replaces limits, ports and labels of a running cell.
  public func updateCell(
    _ id: String, limits: CgroupLimits, ports: [PublishedPort], labels: [String: String]
  ) async throws(NodeError) -> CellStatus {
    let cell = try cell(id)
    var wanted = cell.configuration
    wanted.limits = limits
    wanted.ports = ports
    try wanted.validate()
    // Outer ones first.
    var affected: [Cell] = []
    if await cell.limits != limits {
      affected = cells.values.filter { $0 === cell || $0.configuration.ancestors.contains(id) }
      affected.sort { $0.configuration.ancestors.count < $1.configuration.ancestors.count }
    }
    for inner in affected.reversed() { await inner.removeCopiedLimits() }
    var refusal: NodeError?
    do throws(NodeError) { try await cell.update(limits: limits, ports: ports, labels: labels) } catch {
      refusal = error
    }
    for inner in affected {
      if inner !== cell, context.groups?.hierarchy.isHybrid == true { await inner.restoreLimits() }
      await inner.copyLimits(of: outer(of: inner)?.inheritableLimits)
    }
    if let refusal { throw refusal }
    return await cell.status()
  }

  private func outer(of cell: Cell) -> Cell? { cell.configuration.ancestors.last.flatMap { cells[$0] } }

  /// Opens or closes the ports of a cell for new clients, who wait meanwhile or go to another replica.
  ///
  /// - Returns: the number of its open connections.
  @discardableResult
  public func setServing(cell id: String, _ isOn: Bool) async throws(NodeError) -> Int {
    try await cell(id).setServing(isOn)
  }

  /// Replaces the files that a cell was created with, and its labels.
  public func replaceFiles(cell id: String, _ files: [SecretFiles], labels: [String: String]) async throws(NodeError) {
    let cell = try cell(id)
    try await cell.replaceFiles(files)
    try await cell.update(limits: cell.limits, ports: cell.ports, labels: labels)
  }

  /// Replaces the network of a running cell.
  public func updateNetwork(cell id: String, _ network: CellNetwork?) async throws(NodeError) {
    try await cell(id).changeNetwork(to: network)
  }

  /// Kills the processes of a cell and removes it with its logs. For a cell that does not exist, remaining files are
  /// removed; that is not an error.
  public func removeCell(_ id: String) async throws(NodeError) {
    guard let cell = cells[id] else {
      guard (try? CellConfiguration(id: id).validate()) != nil else { throw .noSuchCell(id) }
      await EmptyDir.release(of: context.directories.cell(id), removes: true)
      try? Files.removeTree(context.directories.cell(id))
      return
    }
    // Without control groups they would run on, in namespaces that the next cell of the pod does not have.
    if cell.configuration.isPod {
      for container in cells.values where container.configuration.ancestors.last == id { await container.kill() }
    }
    await cell.remove()
    // The cell may have been recreated in the meantime.
    guard cells[id] === cell else { return }
    cells[id] = nil
    mountNotices[id] = nil
  }

  /// All cells with their processes, ordered by id.
  public func list() async -> [CellStatus] {
    var all: [CellStatus] = []
    for id in cells.keys.sorted() { if let cell = cells[id] { all.append(await cell.status()) } }
    return all
  }

  public func status(cell id: String) async throws(NodeError) -> CellStatus { try await cell(id).status() }

  public func status(cell id: String, process: String) async throws(NodeError) -> ProcessStatus {
    try await cell(id).status(process: process)
  }

  /// What the image of a cell says about its processes.
  public func defaults(cell id: String) throws(NodeError) -> ProcessDefaults { try cell(id).configuration.defaults }

  /// Opens a TCP socket in the network of a cell, not connected and non-blocking. The caller closes it.
  public func openSocket(cell id: String, family: Int32 = AF_INET) async throws(NodeError) -> Int32 {
    try await cell(machines?.jail(of: id) ?? id).openSocket(SOCK_STREAM, family: family)
  }

  /// The same for a stranger's connection, which must not come from loopback.
  public func openProxySocket(cell id: String, family: Int32 = AF_INET) async throws(NodeError) -> Int32 {
    try await networkOwner(of: id).openProxySocket(family: family)
  }

  /// A socket through which another process makes such connections to one port (aether-init/connectors.c).
  public func openConnector(cell id: String, port: UInt16) async throws(NodeError) -> Int32 {
    try await networkOwner(of: id).openConnector(port: port)
  }

  /// Only the supervisor of a pod may change its network.
  private func networkOwner(of id: String) throws(NodeError) -> Cell {
    let own = try cell(machines?.jail(of: id) ?? machines?.jail(ofMachine: id) ?? id)
    guard own.configuration.podNamespaces.contains(.network), let pod = own.configuration.ancestors.last else {
      return own
    }
    return try cell(pod)
  }

  /// Warnings about the published ports and the mounts of these cells. A pod has those of its containers.
  public func exposures(of ids: [String]) async -> [String: String] {
    var ofMounts = mountNotices
    for (id, notice) in mountNotices.sorted(by: { $0.key < $1.key }) {
      if let outer = cells[id]?.configuration.ancestors.last, cells[outer]?.configuration.isPod == true {
        ofMounts[outer] = notice
      }
    }
    var notices: [String: String] = [:]
    for id in ids {
      let all = [await cells[id]?.exposureWarning(), ofMounts[id]].compactMap { $0 }
      if !all.isEmpty { notices[id] = all.joined(separator: "; ") }
    }
    return notices
  }

  /// The warning about the mounts of a cell, from the moment in which it is reported as created.
  public func mountNotice(cell id: String) -> String? { cells[id]?.mountNotice() }

  /// For those who lead clients to such sockets.
  public nonisolated var clients: CellClients { context.clients }

  /// Replaces the services under whose names the cells of its network find a cell.
  public nonisolated func announce(_ services: [AnnouncedService], cell id: String) {
    context.networks.announce(services, of: id)
  }

  /// The addresses of a cell in its network; none if it has loopback only.
  public nonisolated func addresses(cell id: String) -> [IPNetwork] {
    context.networks.state.withLock { $0.members[id]?.rules.addresses ?? [] }
  }

  /// What the host name stands for in the containers of a pod, if not loopback.
  public nonisolated func hostAddress(pod id: String) -> IPNetwork? { context.networks.hostAddress(pod: id) }

  /// Whether an address is one of the node's own, or in the pools of its cells.
  public nonisolated func isInternalAddress(_ address: IPNetwork) -> Bool {
    context.networks.isInternalAddress(address)
  }

  /// Freezes or thaws every process of a cell.
  public func setPaused(cell id: String, _ paused: Bool) async throws(NodeError) {
    try await cell(id).setPaused(paused)
  }

  func cell(_ id: String) throws(NodeError) -> Cell {
    guard let cell = cells[id] else { throw .noSuchCell(id) }
    return cell
  }

  // MARK: Machines

  /// What runs cells that want a kernel of their own.
  public nonisolated var machines: (any MachineHost)? {
    get { context.machines.withLock { $0 } }
    set { context.machines.withLock { $0 = newValue } }
  }

  /// What runs the processes of a declared cell.
  public nonisolated func host(of id: String) -> any CellHost {
    if let machines, machines.jail(of: id) != nil { machines } else { self }
  }

  /// Tells listeners what has happened to a cell in a machine.
  public nonisolated func publish(_ event: NodeEvent, role: CellConfiguration.Role = .declared) {
    (role == .declared ? context.events : context.machineEvents).send(event)
  }

  /// The events of cells that are not ``CellConfiguration/Role/declared``, which ``events()`` leaves out.
  public nonisolated func machineEvents() -> AsyncStream<NodeEvent> { context.machineEvents.stream() }

  // MARK: Processes

  /// Starts a process and returns when its program runs. An ended process with that id is replaced; its log is
  /// continued. When it throws, nothing of the new process is left.
  @discardableResult
  public func startProcess(
    cell id: String, _ configuration: ProcessConfiguration
  ) async throws(NodeError) -> ProcessStatus {
    let cell = try cell(id)
    var moved: [String: String] = [:]
    if cell.configuration.isContainer, configuration.isMain {
      moved = try sources.moved(in: cell.configuration) { cells.values.map(\.configuration) }
    }
    return try await cell.startProcess(configuration, movedSources: moved)
  }

  /// Sends `signal`, waits for `grace`, then kills the process and everything it started. Returns how it ended. nil:
  /// the configured values.
  @discardableResult
  public func stopProcess(
    cell id: String, process: String, signal: PosixSignal? = nil, grace: Duration? = nil
  ) async throws(NodeError) -> ProcessState {
    try await cell(id).stop(process, signal: signal, grace: grace)
  }

  public func signal(cell id: String, process: String, _ signal: PosixSignal) async throws(NodeError) {
    try await cell(id).signal(process, signal)
  }

  /// Removes an ended process with its log.
  public func removeProcess(cell id: String, process: String) async throws(NodeError) {
    try await cell(id).removeProcess(process)
  }

  /// Waits until a process has ended.
  public func waitForExit(cell id: String, process: String) async throws(NodeError) -> ProcessState {
    try await cell(id).waitForExit(process)
  }

  /// Resource usage of a cell, or of one process in it.
  public func stats(cell id: String, process: String? = nil) async throws(NodeError) -> NodeStats {
    try await cell(id).stats(process: process)
  }

  /// Writes to the standard input or terminal of a process. Waits while its buffer is full.
  public func write(cell id: String, process: String, _ bytes: [UInt8]) async throws(NodeError) {
    let cell = try cell(id)
    let writer = StreamWriter(owning: try await cell.input(of: process), loop: cell.loop)
    try await writer.write(bytes)
    await writer.close()
  }

  /// Closes the standard input of a process.
  public func closeInput(cell id: String, process: String) async throws(NodeError) {
    try await cell(id).closeInput(of: process)
  }

  public func resize(
    cell id: String, process: String, _ size: ProcessConfiguration.Terminal
  ) async throws(NodeError) {
    try await cell(id).resize(process, size)
  }

  /// Runs another program in a cell, with its streams connected to the returned session. It is killed when this daemon
  /// ends. `id`, `input`, `log` and restart settings of the configuration are ignored.
  public func exec(cell id: String, _ configuration: ProcessConfiguration) async throws(NodeError) -> ExecSession {
    try await cell(id).exec(configuration)
  }

  // MARK: Watching

  /// Events from now on. A listener that lags far behind loses the oldest events.
  public nonisolated func events() -> AsyncStream<NodeEvent> { context.events.stream() }

  /// Signals, starts and ends of everything that runs in cells.
  public nonisolated var processEvents: ProcessEvents { context.processEvents }

  /// The log of a process, from its oldest kept entry, across rotations and restarts.
  ///
  /// - Parameters:
  ///   - since: only entries at or after this time.
  ///   - tail: of those, only the last ones that exist now.
  ///   - stream: only lines of this stream; `tail` counts only these.
  ///   - follow: continue with new lines until the cell is removed or the reader is closed.
  public nonisolated func logs(
    cell: String, process: String, since: WallTime = 0, tail: Int? = nil, stream: LogEntry.Stream? = nil,
    follow: Bool = false
  ) throws(NodeError) -> LogSequence {
    guard (try? CellConfiguration(id: cell).validate()) != nil, Files.isDirectory(context.directories.logs(cell)) else {
      throw .noSuchCell(cell)
    }
    return LogSequence(
      directory: context.directories.logs(cell), process: process, since: since, tail: tail, stream: stream,
      follow: follow, loop: logLoop)
  }

  /// Opens a log that another part of the daemon writes in the format of a process's log, as `NAME.log` in a folder.
  public nonisolated func readLog(named name: String, in folder: String, _ query: LogQuery) -> any LogSource {
    LogSequence(
      directory: folder, process: name, since: query.since, tail: query.tail, stream: query.stream,
      follow: query.follow, loop: logLoop
    ).open()
  }
}
