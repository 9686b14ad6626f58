import Arguments
import BackupFormat
import Gateway
import Glibc
import Model
import System

/// Implements `aetherd restore` for the restic repository of a Backup resource.
enum RepositoryRestore {
  static let options: [Option] = [
    .value(
      "password-file", nil, "FILE", "File with the repository password [default: $RESTIC_PASSWORD, or prompt]",
      completion: .files),
    .value("from", nil, "ID", "Backup to restore [default: the one made last]"),
    .value("node", nil, "NAME", "Node or host to restore, if the repository has several"),
    .value("option", "o", "KEY=VALUE", "Extended restic option, as in spec.options", isRepeatable: true),
    .value(
      "without", nil, "UID|PATH", "Skip the data of this resource or this host path, for example if it is damaged",
      isRepeatable: true),
    .flag("list", nil, "Only list the backups in the repository"),
    .flag("replace", nil, "Stop the existing workloads and move the existing state aside"),
    .flag("rehearse", nil, "Make a copy that runs no jobs, sends no alerts, joins no cluster and makes no backups"),
  ]

  /// What a restore prints on a control plane that runs its own etcd.
  static let newEtcdNotice = "at its next start, the daemon creates a new etcd and removes the other control planes"

  /// Returns whether the arguments refer to a restic repository.
  static func applies(to arguments: ParsedArguments) -> Bool {
    let source = arguments.operand("DIR") ?? ""
    let hasStoragePrefix = !source.hasPrefix("/") && RepositoryLocation(source) != nil
    return hasStoragePrefix || Files.exists(source + "/config")
      || options.contains { arguments.isGiven($0.name) }
  }

  /// Downloads a backup and makes it the state of this node, or with `--list`, only prints the backups. With
  /// `--replace`, it stops the existing workloads and moves the old state aside.
  static func run(_ arguments: ParsedArguments) async throws {
    let configuration = try Configuration(arguments)
    let paths = configuration.paths
    let (restic, snapshots) = try await open(arguments)
    guard !arguments.flag("list") else {
      for snapshot in snapshots {
        printOut("\(snapshot.run.id)  \(name(of: snapshot, among: snapshots))  \(snapshot.role.rawValue)")
      }
      return
    }
    let candidates = snapshots.filter { $0.run.id == arguments.value("from") ?? $0.run.id }
    let hosts = Set(candidates.map { name(of: $0, among: snapshots) }).sorted()
    guard hosts.count <= 1 else {
      let problem = arguments.isGiven("node") ? "names several hosts" : "is missing"
      throw UsageError("--node \(problem); accepted: \(hosts.joined(separator: ", "))", path: arguments.path)
    }
    if arguments.value("from") == nil, let latest = snapshots.last, latest.role != .complete {
      let complete = snapshots.last { $0.role == .complete }.map {
        ", or the last complete one with --from \($0.run.id)"
      }
      throw APIError(
        .failedPrecondition, "the latest backup is incomplete; restore it with --from \(latest.run.id)\(complete ?? "")"
      )
    }
    let restore = StateRestore(state: paths.state)
    func requireStoppedAndReplaceable() throws {
      guard ControlSocket.daemon(in: paths.runtime) == .none else {
        throw APIError(.failedPrecondition, "the daemon is running; stop it first (systemctl stop aetherd)")
      }
      guard try restore.existing().isEmpty || arguments.flag("replace") else {
        throw APIError(.failedPrecondition, "\(paths.state) is not empty; --replace moves its contents aside")
      }
    }
    try Daemon.makeDirectory(paths.state, mode: 0o711)
    let lock = try FileDescriptor.directory(paths.state).release()
    defer { close(lock) }
    guard flock(lock, LOCK_EX | LOCK_NB) == 0 else {
      throw APIError(.conflict, "another restore into \(paths.state) is running")
    }
    try requireStoppedAndReplaceable()
    try Files.removeTree(restore.work)
    defer { try? Files.removeTree(restore.work) }
    let download = try await fetch(restic, snapshots, arguments, into: restore.work + "/download")
    report("unpacking")
    let isRehearsal = arguments.flag("rehearse")
    let count = try await Thread.attempt(name: "restore") { try restore.prepare(download) }
    for service in configuration.services {
      try await service.prepareRestoredState(at: restore.assembled, of: download.snapshot.host)
    }
    try requireStoppedAndReplaceable()
    if try !restore.existing().isEmpty {
      // Failures are only reported, since damage to the old state may be the reason for the restore.
      for service in configuration.services.reversed() {
        do { try await service.endWork(paths.services) } catch { report("while stopping workloads: \(error)") }
      }
    }
    // Host paths are downloaded beside their targets, which no workload may be able to reach meanwhile.
    let hostPaths = try await HostPathsRestore(download, reserved: [paths.state, paths.runtime], report: report)
    defer { hostPaths.cleanUp() }
    let rehearsed = try restore.hostPathsOfRehearsal()
    let outcomes = try hostPaths.commit(replacing: rehearsed)
    if isRehearsal { try restore.markAsRehearsal(hostPaths: rehearsed.union(outcomes.filter(\.isInPlace).map(\.path))) }
    let aside = try restore.commit(download, configuration: paths.configuration)
    printOut(
      "backup \(download.snapshot.run.id) of \(download.snapshot.host) restored to \(paths.state): \(count) resources, with their data and keys"
    )
    if let aside { printOut("what was there before is in \(aside)") }
    for outcome in outcomes { printOut(outcome.sentence) }
    if isRehearsal {
      printOut(
        "this is a rehearsal: the daemon runs no jobs, sends no alerts, joins no cluster and makes no backups; "
          + "workloads start, and keep their own network access")
    } else if try Configuration(arguments).runsEtcd {
      printOut(newEtcdNotice)
    } else if try Configuration(arguments).etcd != nil {
      printOut("if etcd has lost the resources too, run `aetherd migrate --to etcd` on the first control plane")
      printOut("if etcd has them, or on any further control plane, move \(configuration.store.own) away instead")
    }
    for warning in download.manifest.warnings { report(warning) }
    guard download.manifest.problems.isEmpty else {
      throw APIError(
        .failedPrecondition,
        "this backup is incomplete (--list shows others): " + download.manifest.problems.joined(separator: "; "))
    }
  }

  /// Returns what `--node` calls the host of a backup. Hosts that use one name at the same time get a suffix.
  private static func name(of snapshot: Snapshot, among snapshots: [Snapshot]) -> String {
    snapshots.hasConcurrentHosts(named: snapshot.host) ? snapshot.qualifiedHost : snapshot.host
  }

  /// Downloads a backup. If that fails for the data of a resource, the error says how to skip it.
  private static func fetch(
    _ restic: Restic, _ snapshots: [Snapshot], _ arguments: ParsedArguments, into folder: String
  )
    async throws -> Download
  {
    var download = try await Download(restic, run: arguments.value("from"), among: snapshots, into: folder)
    for name in arguments.all("without") { try download.omit(name) }
    do { try await download.fetchState { report($0) } } catch let error as APIError {
      let advice = download.resources(in: error.message).map {
        "\nto restore all but \($0.kind.lowercased()) \($0.metadata.name), add --without \($0.metadata.uid)"
      }
      throw APIError(error.code, error.message + advice.joined())
    }
    return download
  }

  /// Opens the repository, and returns the part that belongs to the node, together with its backups.
  private static func open(_ arguments: ParsedArguments) async throws -> (Restic, [Snapshot]) {
    func variable(_ name: String) -> String? { getenv(name).map { String(cString: $0) } }
    var environment: [String: String] = [:]
    for name in Restic.variables + ["SSH_AUTH_SOCK"] { environment[name] = variable(name) }
    var password = environment["RESTIC_PASSWORD"].map { Array($0.utf8) }
    if let file = arguments.value("password-file") ?? variable("RESTIC_PASSWORD_FILE") {
      password = try Files.read(file)
    }
    if password == nil, isatty(STDIN_FILENO) == 1 {
      password = getpass("password of the repository: ").map { Array(String(cString: $0).utf8) }
    }
    guard let password else {
      throw UsageError("the password is missing; accepted: --password-file, RESTIC_PASSWORD", path: arguments.path)
    }
    environment["RESTIC_PASSWORD"] = try Restic.trimmedSecret(password, of: "the password")
    let source = arguments.operand("DIR") ?? ""
    var restic = Restic(
      repository: RepositoryLocation(source) != nil ? source : try Configuration.absolute(source),
      environment: environment,
      options: arguments.all("option"))
    restic.onWarning = { report($0) }
    guard let name = arguments.value("node") else {
      return (restic, try await restic.snapshots().filter(\.hasManifest))
    }
    let node = String(name.prefix { $0 != "@" })
    let isNamed = { (snapshot: Snapshot) in snapshot.hasManifest && (name == node || name == snapshot.qualifiedHost) }
    let worker = restic.forWorker(node)
    do { return (worker, try await worker.snapshots().filter(isNamed)) } catch {
      guard (error as? APIError)?.cause == .neverCreated else { throw error }
      return (restic, try await restic.snapshots().filter { isNamed($0) && $0.host == node })
    }
  }
}
